apiVersion: convoy.kumodo.io/v1alpha1
kind: HealthRuleSet
metadata:
  name: shop
  namespace: shop
  uid: 6f1c2a52-8d0e-4b57-9a43-2f7d1e5c9b10
  generation: 2
  creationTimestamp: "2026-03-02T09:00:00Z"
spec:
  rules: [{apiVersion: example.com/v1, resources: [databases], healthy: has(status.endpoint)}]
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "True"
      reason: RulesCompile
      message: '1 rule compiles'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
