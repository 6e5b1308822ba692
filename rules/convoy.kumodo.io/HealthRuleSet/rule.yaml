group: convoy.kumodo.io
kind: HealthRuleSet
resource: healthrulesets
versions: [v1alpha1]
name: rule-set-compiles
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
healthy: '!variables.deleting && variables.ready.exists(c, c.status == "True")'
message: |
  variables.deleting ? "being deleted"
  : size(variables.ready) == 0 ? "not observed by the convoy operator yet"
  : variables.ready[0].message
failed: 'variables.ready.exists(c, c.status == "False")'
reason: 'size(status) == 0 ? "NoStatus" : ""'
