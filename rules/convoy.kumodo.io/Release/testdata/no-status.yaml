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
