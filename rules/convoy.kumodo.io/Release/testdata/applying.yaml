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
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "Unknown"
      reason: Progressing
      message: 'applying 1.2.1'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
    - type: Healthy
      status: "False"
      reason: Degraded
      message: '1 of 2 resources Degraded'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
