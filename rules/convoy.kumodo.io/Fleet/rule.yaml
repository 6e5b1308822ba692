group: convoy.kumodo.io
kind: Fleet
resource: fleets
versions: [v1alpha1]
name: fleet-ready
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
healthy: '!variables.deleting && !variables.suspended && variables.ready.exists(c, c.status == "True")'
message: |
  variables.deleting ? "being deleted"
  : variables.suspended ? "suspended"
  : size(variables.ready) == 0 ? "not observed by the convoy operator yet"
  : (variables.ready[0].status == "False" ? variables.ready[0].reason + ": " : "") + variables.ready[0].message
failed: |
  variables.current.exists(c, c.type == "Stalled" && c.status == "True")
    || variables.ready.exists(c, c.reason == "ReleaseFailed")
suspended: variables.suspended
reason: 'size(status) == 0 ? "NoStatus" : ""'
