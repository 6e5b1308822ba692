# Kustomization shop/web → Release shop/web
#   dropped spec.postBuild: no counterpart; variables are not substituted, so set their values with patches
#   check   spec.decryption: only age keys are supported
#   check   spec.serviceAccountName: add it to `convoy install --service-accounts`
#   dropped GitRepository flux-system/shop: spec.verify: no counterpart; signatures are not verified
#   check   GitRepository flux-system/shop: spec.secretRef: copy the Secret deploy-key to the namespace shop
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: web
  namespace: shop
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: Kustomization/shop/web
    convoy.kumodo.io/orphan: 'true'
spec:
  source:
    git:
      url: ssh://git@git.example.com/shop
      secretRef:
        name: deploy-key
      ref:
        branch: master
  kustomize:
    namespace: prod
    images:
      - name: app
        newTag: '2'
  decryption:
    secretRef:
      name: age
  target:
    namespace: prod
  serviceAccountName: shop
  dependsOn:
    - name: infra
      namespace: flux-system
  syncPolicy:
    interval: 1m
    timeout: 2m
    prune: true
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
---
# HelmRelease shop/web → Release shop/web-chart
#   check   spec.chart.spec.valuesFiles: they override the chart's values.yaml instead of replacing it
#   check   spec.chart.spec.valuesFiles: Flux adds a suffix to the chart version, so drift.ignore keeps the label helm.sh/chart; remove that rule with your next upgrade
#   dropped spec.driftDetection.ignore[1]: no counterpart; name the fields, and select objects by their exact group, kind, namespace or name
#   dropped spec.test.enable: no counterpart; turn the tests into postSync hooks
#   check   spec.install.createNamespace: on a new cluster, create the namespace first
#   check   spec.install.remediation: a failed install is retried like an upgrade, and never uninstalled
#   check   spec.upgrade.remediation.retries: set to 10, because it must be between 0 and 10
#   dropped spec.upgrade.disableHooks: no counterpart
#   check   spec.values: `kubectl apply` drops values that are null; add --server-side
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: web-chart
  namespace: shop
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: HelmRelease/shop/web
spec:
  source:
    helm:
      chart: web
      version: ~1.4
      repo:
        url: https://charts.example.com
      valueFiles:
        - values-prod.yaml
      releaseName: prod-web
      skipCrds: true
      valuesFrom:
        - kind: Secret
          name: db
          targetPath: db.password
          key: password
          optional: true
      values:
        tolerations: []
        resources: null
  kustomize:
    patches:
      - target:
          kind: Deployment
        patch: '- {op: remove, path: /spec/replicas}'
  target:
    kubeConfig:
      secretRef:
        name: east
    namespace: prod
  syncPolicy:
    interval: 90s
    drift:
      mode: Correct
      ignore:
        - kind: Deployment
          paths:
            - /spec/replicas
        - paths:
            - /metadata/labels/helm.sh~1chart
            - /spec/template/metadata/labels/helm.sh~1chart
            - /spec/jobTemplate/spec/template/metadata/labels/helm.sh~1chart
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
  remediation:
    retries: 10
    rollback: true
---
# HelmRelease shop/cache → Release shop/cache
#   check   spec.chartRef: Flux adds a suffix to the chart version, so drift.ignore keeps the label helm.sh/chart; remove that rule with your next upgrade
#   dropped OCIRepository shop/redis: spec.provider: no counterpart; put static credentials in a Secret, and set secretRef
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: cache
  namespace: shop
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: HelmRelease/shop/cache
spec:
  source:
    helm:
      chart: redis
      version: 19.x
      repo:
        url: oci://registry.example.com/charts
      releaseName: cache
  suspend: true
  dependsOn:
    - name: web-chart
  syncPolicy:
    drift:
      mode: Warn
      ignore:
        - paths:
            - /metadata/labels/helm.sh~1chart
            - /spec/template/metadata/labels/helm.sh~1chart
            - /spec/jobTemplate/spec/template/metadata/labels/helm.sh~1chart
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
  remediation:
    retries: 0
    rollback: false
