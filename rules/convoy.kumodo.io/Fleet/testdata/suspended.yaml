apiVersion: convoy.kumodo.io/v1alpha1
kind: Fleet
metadata:
  name: shop
  namespace: shop
  generation: 2
  creationTimestamp: "2026-03-02T09:00:00Z"
spec:
  generators: [{list: [{env: test}, {env: prod}]}]
  template:
    metadata: {name: 'shop-${{ env }}'}
    spec: {source: {configMap: {name: 'shop-${{ env }}'}}}
  suspend: true
status:
  observedGeneration: 2
  conditions:
    - type: Ready
      status: "Unknown"
      reason: Suspended
      message: 'suspended'
      observedGeneration: 2
      lastTransitionTime: "2026-03-02T09:58:00Z"
