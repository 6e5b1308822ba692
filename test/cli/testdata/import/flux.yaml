apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: shop, namespace: flux-system}
spec: {url: ssh://git@git.example.com/shop, interval: 1m, secretRef: {name: deploy-key}, verify: {mode: HEAD}}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: shop}
spec: {url: https://charts.example.com, interval: 1h}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: OCIRepository
metadata: {name: redis, namespace: shop}
spec: {url: oci://registry.example.com/charts/redis, ref: {semver: 19.x}, provider: aws, suspend: true}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: web, namespace: shop}
spec:
  sourceRef: {kind: GitRepository, name: shop, namespace: flux-system}
  path: ./
  interval: 10m
  timeout: 2m
  prune: true
  wait: true
  deletionPolicy: Orphan
  targetNamespace: prod
  serviceAccountName: shop
  dependsOn: [{name: infra, namespace: flux-system}]
  decryption: {provider: sops, secretRef: {name: age}}
  images: [{name: app, newTag: "2"}]
  postBuild: {substitute: {token: hunter2}}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: web, namespace: shop}
spec:
  chart:
    spec: {chart: web, version: ~1.4, interval: 90s, valuesFiles: [values-prod.yaml], sourceRef: {kind: HelmRepository, name: charts}}
  interval: 10m
  targetNamespace: prod
  kubeConfig: {secretRef: {name: east}}
  install: {crds: Skip, createNamespace: true, remediation: {retries: 3}}
  upgrade: {remediation: {retries: -1}, disableHooks: true}
  test: {enable: true}
  values: {tolerations: [], resources: null}
  valuesFrom: [{kind: Secret, name: db, valuesKey: password, targetPath: db.password, optional: true}]
  postRenderers:
    - kustomize: {patches: [{target: {kind: Deployment}, patch: "- {op: remove, path: /spec/replicas}"}]}
  driftDetection:
    mode: enabled
    ignore: [{paths: [/spec/replicas], target: {kind: Deployment}}, {paths: [/data], target: {labelSelector: a=b}}]
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: cache, namespace: shop}
spec:
  chartRef: {kind: OCIRepository, name: redis}
  dependsOn: [{name: web}]
---
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [flux.yaml]
