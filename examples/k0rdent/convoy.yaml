# Installs convoy on every child cluster that has the label convoy.kumodo.io/enabled=true. Apply it to the management cluster.
# Replace registry.example.com with the registry that has your chart and image (docs/releasing.md).
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata:
  name: convoy
  namespace: kcm-system
  labels:
    k0rdent.mirantis.com/managed: "true"
spec:
  type: oci
  url: oci://registry.example.com/charts
---
apiVersion: k0rdent.mirantis.com/v1beta1
kind: ServiceTemplate
metadata:
  name: convoy-0-1-0
  namespace: kcm-system
spec:
  helm:
    chartSpec:
      chart: convoy
      version: 0.1.0
      interval: 10m
      sourceRef:
        kind: HelmRepository
        name: convoy
---
apiVersion: k0rdent.mirantis.com/v1beta1
kind: MultiClusterService
metadata:
  name: convoy
spec:
  clusterSelector:
    matchLabels:
      convoy.kumodo.io/enabled: "true"
  serviceSpec:
    services:
      - name: convoy
        namespace: convoy-system
        template: convoy-0-1-0
        values: |
          image:
            repository: registry.example.com/convoy
