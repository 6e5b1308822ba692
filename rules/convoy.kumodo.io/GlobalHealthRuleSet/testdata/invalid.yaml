apiVersion: convoy.kumodo.io/v1alpha1
kind: GlobalHealthRuleSet
metadata:
  name: shop
  uid: 6f1c2a52-8d0e-4b57-9a43-2f7d1e5c9b10
  generation: 2
  creationTimestamp: "2026-03-02T09:00:00Z"
spec:
  rules: [{apiVersion: example.com/v1, resources: [databases], healthy: has(status.endpoint)}]
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "False"
      reason: RuleInvalid
      message: 'rule 0 does not compile'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
