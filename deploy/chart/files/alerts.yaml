# Prometheus alerts for convoy. Each has a runbook: docs/runbooks/NAME.md.
# Every replica reports every Release, so the queries take the maximum.
groups:
  - name: convoy
    rules:
      - alert: ConvoyReleaseBroken
        expr: max by (namespace, name) (convoy_release_info{healthy="False"}) == 1
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: A Release is unhealthy.
          description: >-
            Release {{ $labels.namespace }}/{{ $labels.name }} has been unhealthy for 15 minutes.
            For the cause, run `convoy release health {{ $labels.name }} -n {{ $labels.namespace }}`.
      - alert: ConvoyReleaseNotReady
        expr: max by (namespace, name) (convoy_release_info{ready!="True", suspended="false"}) == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A Release is not applied.
          description: >-
            Release {{ $labels.namespace }}/{{ $labels.name }} has not been ready for 30 minutes.
            For the cause, run `convoy release get {{ $labels.name }} -n {{ $labels.namespace }}`.
      - alert: ConvoyDown
        expr: absent(convoy_build_info)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The convoy operator is down.
          description: Prometheus has not been able to scrape any replica for 5 minutes. Run `convoy doctor`.
      - alert: ConvoyStuck
        expr: |
          max by (pod, controller) (label_replace(
            min_over_time(convoy_workqueue_depth[10m]) > 0 and convoy_workqueue_depth offset 10m > 0,
            "controller", "$1", "name", "(.+)"
          ))
          unless
          sum by (pod, controller) (increase(convoy_reconcile_seconds_count[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: A controller of convoy makes no progress.
          description: >-
            The controller {{ $labels.controller }} in pod {{ $labels.pod }} has queued work,
            but has not finished a reconcile for 10 minutes.
      - alert: ConvoyRuleErrors
        expr: max by (ruleset, rule) (convoy_rule_error_objects) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A health rule cannot be evaluated.
          description: >-
            The rule {{ $labels.rule }} of the rule set {{ $labels.ruleset }} has been failing for 10 minutes,
            so the health of its objects is unknown.
      - alert: ConvoyClusterUnreachable
        expr: min by (cluster) (convoy_cluster_reachable) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A target cluster is unreachable.
          description: convoy has not been able to reach the cluster {{ $labels.cluster }} for 10 minutes.
      - alert: ConvoySlowVerdicts
        expr: histogram_quantile(0.99, sum by (le) (rate(convoy_verdict_latency_seconds_bucket[5m]))) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Health conditions lag behind the cluster.
          description: For 15 minutes, more than 1 % of changes have taken over 5 seconds to reach the Healthy condition.
