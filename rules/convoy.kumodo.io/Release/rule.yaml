group: convoy.kumodo.io
kind: Release
resource: releases
versions: [v1alpha1]
name: release-ready
preamble: None
links:
  - https://github.com/kubernetes/community/blob/master/contributors/devel/sig-architecture/api-conventions.md#typical-status-properties
variables:
  - name: current
    expression: 'conditions.filter(c, c.?observedGeneration.orValue(0) == metadata.?generation.orValue(0))'
  - name: ready
    expression: 'variables.current.filter(c, c.type == "Ready")'
  - name: deleting
    expression: has(metadata.deletionTimestamp)
  - name: suspended
    expression: 'spec.?suspend.orValue(false) == true && !variables.deleting'
  - name: applied
    expression: 'variables.ready.exists(c, c.status == "True")'
  - name: health
    expression: 'variables.current.filter(c, c.type == "Healthy")'
# No preamble: status.observedGeneration is the last generation that was attempted, and stays behind if the source fails.
healthy: |
  variables.applied && !variables.deleting && !variables.suspended
    && (!has(spec.healthAssessment) || variables.health.exists(c, c.status == "True"))
message: |
  variables.deleting ? "being deleted" + variables.ready.filter(c, c.status != "True").map(c, ": " + c.message).join("")
  : variables.ready.exists(c, c.status == "False") ? variables.ready[0].reason + ": " + variables.ready[0].message
  : variables.suspended ? "suspended" + conditions.filter(c, c.type == "Healthy" && c.status == "False").map(c, ": " + c.message).join("")
  : size(variables.ready) == 0 ? "not observed by the convoy operator yet"
  : !variables.applied ? variables.ready[0].message
  : size(variables.health) == 0 ? "applied, but not assessed yet"
  : variables.health[0].message
# Other failures, such as an unreachable source, often pass with a retry.
failed: |
  variables.current.exists(c, c.type == "Stalled" && c.status == "True")
    || variables.ready.exists(c, c.reason in ["WaveDegraded", "WaveTimedOut", "HookFailed", "RolledBack"])
    || variables.applied && variables.health.exists(c, c.reason == "Degraded")
suspended: variables.suspended
reason: 'size(status) == 0 ? "NoStatus" : ""'
