# Application argocd/web → Release shop/web
#   dropped metadata.annotations.notifications.argoproj.io/subscribe.on-sync-failed.slack: no counterpart; it configures the old tool
#   dropped spec.project: no counterpart; limit the Release with its ServiceAccount's RBAC
#   check   spec.syncPolicy.syncOptions[0]: on a new cluster, create the namespace first
#   dropped spec.syncPolicy.syncOptions[2]: no counterpart; Replace=true has no effect
#   dropped spec.syncPolicy.retry.limit: no counterpart; failed attempts are retried until they succeed, unless remediation is set
#   check   spec.syncPolicy.retry.backoff.maxDuration: the delay doubles up to 10m
#   dropped spec.source.kustomize.commonLabels: no counterpart; move it into the kustomization.yaml
#   check   spec.source.kustomize.images: if the kustomization.yaml gives an image a newName, use that as the name here
#   check   spec.source.repoURL: add a secretRef to a Secret with identity and known_hosts
#   check   spec.source.targetRevision: taken for a tag; otherwise correct ref
#   dropped spec.ignoreDifferences[1].jqPathExpressions[1]: no counterpart; write it as JSON pointers
#   dropped spec.ignoreDifferences[1].managedFieldsManagers: no counterpart; list their fields as JSON pointers if the source sets them too
#   check   spec.revisionHistoryLimit: set to 1, because it must be between 1 and 50
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: web
  namespace: shop
  labels:
    team: shop
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: Application/argocd/web
spec:
  source:
    git:
      url: ssh://git@git.example.com/team/shop.git
      ref:
        tag: v1.4.2
      path: overlays/prod
  kustomize:
    namePrefix: prod-
    images:
      - name: app
        newName: registry.example.com:5000/app
        newTag: '2'
      - name: redis
        digest: sha256:abc
    patches:
      - target:
          kind: Deployment|StatefulSet|ReplicaSet
          name: web
        patch: |
          - op: add
            path: /spec/replicas
            value: 3
  target:
    namespace: shop
  syncPolicy:
    interval: 3m
    retryInterval: 5s
    prune: true
    drift:
      mode: Correct
      ignore:
        - kind: Deployment
          paths:
            - /spec/replicas
        - group: ''
          kind: Secret
          paths:
            - /data/token
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
  historyLimit: 1
---
# Application argocd/cache → Release argocd/cache
#   check   spec.destination: create the Secret east-kubeconfig with this cluster's kubeconfig in the key value
#   check   spec.syncPolicy.automated: sync is manual, but a Release applies every change unless it is suspended
#   dropped spec.sources[0].helm.valueFiles[1]: no counterpart; name a file beside the chart or in one other repository, without variables or wildcards
#   check   spec.sources[0].helm.parameters[2].value: Argo CD's build variables are not substituted
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: cache
  namespace: argocd
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: Application/argocd/cache
    convoy.kumodo.io/orphan: 'true'
spec:
  source:
    helm:
      chart: redis
      version: 19.*
      repo:
        url: oci://registry.example.com/charts
      releaseName: redis
      valuesRepo:
        url: https://git.example.com/config.git
      valueFiles:
        - $values/redis/prod.yaml
      values:
        auth:
          enabled: false
          user: shop
        image:
          tag: '7'
        labels:
          example.com/app: $ARGOCD_APP_NAME
        ports:
          - 1
          - '2.0'
  target:
    kubeConfig:
      secretRef:
        name: east-kubeconfig
    namespace: cache
  suspend: true
  syncPolicy:
    interval: 3m
    prune: false
    drift:
      mode: Warn
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
---
# Application argocd/detected-chart → Release shop/detected-chart
apiVersion: convoy.kumodo.io/v1alpha1
kind: Release
metadata:
  name: detected-chart
  namespace: shop
  annotations:
    convoy.kumodo.io/take-over: Check
    convoy.kumodo.io/imported-from: Application/argocd/detected-chart
    convoy.kumodo.io/orphan: 'true'
spec:
  source:
    helm:
      chart: chart
      repo:
        git:
          url: https://git.example.com/shop.git
          ref:
            branch: '1.0'
  target:
    namespace: shop
  syncPolicy:
    interval: 3m
    prune: false
    drift:
      mode: Warn
  healthAssessment:
    globalRuleSetSelector:
      matchLabels:
        convoy.kumodo.io/default: 'true'
---
# ApplicationSet argocd/addons → Fleet argocd/addons
#   check   spec.template.spec.destination: create the Secret ${{ cluster.name }} with this cluster's kubeconfig in the key value
#   check   spec.template.spec.source.path: without a kustomization.yaml, subdirectories are read too; if this is a chart, add `helm: {}` and import it again
#   check   spec.template.spec.source.targetRevision: taken for a branch; otherwise correct ref
#   check   spec.generators[0].matrix.generators[0].clusters: for each cluster, create a kubeconfig Secret that has the cluster's name and matches the Fleet's selector
#   check   spec.syncPolicy: Releases that are no longer generated stay until you set prune
#   dropped spec.strategy.rollingSync.steps[1].maxUpdate: no counterpart; set maxParallel to a positive number
apiVersion: convoy.kumodo.io/v1alpha1
kind: Fleet
metadata:
  name: addons
  namespace: argocd
spec:
  generators:
    - clusters:
        selector:
          matchLabels:
            tier: edge
            convoy.kumodo.io/cluster: 'true'
      list:
        - values.branch: main
      folders:
        url: https://git.example.com/addons.git
        include:
          - addons/*
        exclude:
          - addons/old
  template:
    metadata:
      name: ${{ cluster.name }}-${{ folder.name }}
      labels:
        env: ${{ cluster.labels.env }}
      annotations:
        convoy.kumodo.io/take-over: Check
        convoy.kumodo.io/imported-from: Application/argocd/${{ cluster.name }}-${{ folder.name }}
    spec:
      source:
        git:
          url: https://git.example.com/addons.git
          ref:
            branch: ${{ values.branch }}
          path: ${{ folder.path }}
      target:
        kubeConfig:
          secretRef:
            name: ${{ cluster.name }}
        namespace: ${{ folder.segments.1 }}
      syncPolicy:
        interval: 3m
        prune: true
        drift:
          mode: Warn
      healthAssessment:
        globalRuleSetSelector:
          matchLabels:
            convoy.kumodo.io/default: 'true'
  waves:
    - name: step-1
      selector:
        matchExpressions:
          - key: env
            operator: In
            values:
              - dev
      maxParallel: 2
    - name: step-2
      selector:
        matchExpressions: []
---
# ApplicationSet argocd/regions → Fleet argocd/regions
#   check   spec.template: a Fleet cannot create suspended Releases; suspend them after the hand-over
#   check   spec.template.spec.destination: create the Secret ${{ kubeconfig }} with this cluster's kubeconfig in the key value
#   check   spec.template.spec.syncPolicy.automated: sync is manual, but a Release applies every change unless it is suspended
#   check   spec.syncPolicy: Releases that are no longer generated stay until you set prune
apiVersion: convoy.kumodo.io/v1alpha1
kind: Fleet
metadata:
  name: regions
  namespace: argocd
spec:
  generators:
    - list:
        - region: east
          url: https://east.example.com:6443
          kubeconfig: east-example-com-6443-kubeconfig
  template:
    metadata:
      name: web-${{ region }}
      annotations:
        convoy.kumodo.io/take-over: Check
        convoy.kumodo.io/imported-from: Application/argocd/web-${{ region }}
        convoy.kumodo.io/orphan: 'true'
    spec:
      source:
        oci:
          url: oci://registry.example.com/web
          semver: ^1
      target:
        kubeConfig:
          secretRef:
            name: ${{ kubeconfig }}
        namespace: shop
      syncPolicy:
        interval: 3m
        prune: false
        drift:
          mode: Warn
      healthAssessment:
        globalRuleSetSelector:
          matchLabels:
            convoy.kumodo.io/default: 'true'
