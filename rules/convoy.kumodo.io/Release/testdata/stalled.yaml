apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: shop
  namespace: shop
  generation: 2
  creationTimestamp: "2026-03-02T09:00:00Z"
spec:
  source: {configMap: {name: shop}}
  healthAssessment: {}
status:
  observedGeneration: 1
  conditions:
    - type: Ready
      status: "False"
      reason: RenderFailed
      message: 'no objects'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
    - type: Stalled
      status: "True"
      reason: RenderFailed
      message: 'no objects'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
