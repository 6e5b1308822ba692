#!/bin/sh
# Reports a deployment to convoy from a GitHub Actions job: report-deployment.sh in_progress|success|failed [FAILURE_TYPE]
set -eu

# convoy answers 503 while it can't store the event. Repeating is safe: a duplicate counts once.
curl --silent --show-error --fail-with-body --retry 8 --retry-connrefused --max-time 30 \
  --header "Authorization: Bearer $CONVOY_RECOVERY_TOKEN" --header 'Content-Type: application/json' \
  --data @- "$CONVOY_RECOVERY_URL/webhook/deployment" <<EVENT
{
  "deployment_id": "$NAMESPACE-$APP_NAME-$GITHUB_RUN_ID",
  "namespace": "$NAMESPACE",
  "app_name": "$APP_NAME",
  "version": "$VERSION",
  "status": "$1",
  "failure_type": "${2-}",
  "metadata": {
    "repository": "$GITHUB_REPOSITORY",
    "commit": "$GITHUB_SHA",
    "workflow_run_id": "$GITHUB_RUN_ID",
    "run_attempt": $GITHUB_RUN_ATTEMPT,
    "timestamp": "$(date -u +%Y-%m-%dT%H:%M:%SZ)"
  }
}
EVENT
