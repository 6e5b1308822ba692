apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: web
  labels: {team: shop, app.kubernetes.io/instance: root}
  annotations: {notifications.argoproj.io/subscribe.on-sync-failed.slack: shop}
  finalizers: [resources-finalizer.argocd.argoproj.io]
spec:
  project: shop
  source:
    repoURL: git@git.example.com:team/shop.git
    targetRevision: v1.4.2
    path: ./overlays/prod/
    kustomize:
      namePrefix: prod-
      images: ["app=registry.example.com:5000/app:2", "redis@sha256:abc"]
      replicas: [{name: web, count: 3}]
      commonLabels: {env: prod}
  destination: {server: https://kubernetes.default.svc, namespace: shop}
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    syncOptions: [CreateNamespace=true, ServerSideApply=true, Replace=true]
    retry: {limit: 5, backoff: {duration: "5", factor: 2, maxDuration: 3m}}
  ignoreDifferences:
    - {group: "*", kind: Deployment, jsonPointers: [/spec/replicas]}
    - {kind: Secret, jqPathExpressions: [.data.token, ".data[]"], managedFieldsManagers: [vault]}
  revisionHistoryLimit: 0
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: cache}
spec:
  project: default
  sources:
    - repoURL: registry.example.com/charts
      chart: redis
      targetRevision: 19.*
      helm:
        releaseName: redis
        valueFiles: [$config/redis/prod.yaml, "https://example.com/values.yaml"]
        values: "auth: {enabled: true, user: shop}"
        parameters:
          - {name: auth.enabled, value: "false"}
          - {name: image.tag, value: "7", forceString: true}
          - {name: 'labels.example\.com/app', value: $ARGOCD_APP_NAME}
          - {name: ports, value: "{1,2.0}"}
    - {repoURL: https://git.example.com/config.git, targetRevision: HEAD, ref: config}
  destination: {name: east, namespace: cache}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: detected-chart}
spec:
  source: {repoURL: https://git.example.com/shop.git, targetRevision: refs/heads/1.0, path: chart}
  destination: {name: in-cluster, namespace: shop}
  syncPolicy: {automated: {}}
status: {sourceType: Helm}
---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: addons}
spec:
  goTemplate: true
  generators:
    - matrix:
        generators:
          - clusters: {selector: {matchLabels: {tier: edge}}, values: {branch: main}}
          - git:
              repoURL: https://git.example.com/addons.git
              directories: [{path: addons/*}, {path: addons/old, exclude: true}]
  strategy:
    type: RollingSync
    rollingSync:
      steps: [{matchExpressions: [{key: env, operator: In, values: [dev]}], maxUpdate: 2}, {maxUpdate: 10%}]
  template:
    metadata:
      name: "{{.name}}-{{.path.basename}}"
      labels: {env: '{{ index .metadata.labels "env" }}'}
    spec:
      source: {repoURL: https://git.example.com/addons.git, targetRevision: "{{.values.branch}}", path: "{{.path.path}}"}
      destination: {server: "{{.server}}", namespace: "{{index .path.segments 1}}"}
      syncPolicy: {automated: {prune: true}}
---
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: regions}
spec:
  generators: [{list: {elements: [{region: east, url: "https://east.example.com:6443"}]}}]
  syncPolicy: {preserveResourcesOnDeletion: true}
  template:
    metadata: {name: "web-{{region}}"}
    spec:
      source: {repoURL: oci://registry.example.com/web, targetRevision: ^1, path: ., directory: {recurse: true}}
      destination: {server: "{{url}}", namespace: shop}
