apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: shop
  namespace: shop
  generation: 2
  creationTimestamp: "2026-03-02T09:00:00Z"
spec:
  source: {configMap: {name: shop}}
  suspend: true
  healthAssessment: {}
status:
  observedGeneration: 1
  conditions:
    - type: Ready
      status: "True"
      reason: Succeeded
      message: 'applied 1.2.0'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
    - type: Healthy
      status: "True"
      reason: Healthy
      message: '2 resources healthy'
      observedGeneration: 1
      lastTransitionTime: "2026-03-02T09:58:00Z"
