# Generated from src/core/api by scripts/generate-crds.ts. Do not edit: change the schema and run the script.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: releases.convoy.kumodo.io
spec:
  group: convoy.kumodo.io
  names:
    kind: Release
    listKind: ReleaseList
    plural: releases
    singular: release
    shortNames:
      - rel
    categories:
      - convoy
  scope: Namespaced
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the Release is applied.
        - name: Healthy
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].status
          description: Whether its objects are healthy.
        - name: Revision
          type: string
          jsonPath: .status.lastApplied.revision
          description: Last applied revision.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: Message of the Ready condition.
        - name: Health
          type: string
          jsonPath: .status.conditions[?(@.type=="Healthy")].message
          description: Message of the Healthy condition.
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation.
      schema:
        openAPIV3Schema:
          type: object
          description: A set of objects that convoy renders from a source, applies in waves and monitors.
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 200
            spec:
              type: object
              x-kubernetes-validations:
                - rule: '!has(self.kustomize) || has(self.source.git) || has(self.source.oci) || has(self.source.helm)'
                  message: kustomize requires a git, oci or helm source
                - rule: '!has(self.kustomize) || !has(self.kustomize.path) || !has(self.source.helm)'
                  message: kustomize.path does not apply to a helm source; remove it
              properties:
                source:
                  description: Source of the objects. Set exactly one field.
                  type: object
                  x-kubernetes-validations:
                    - rule: >-
                        [has(self.inline), has(self.configMap), has(self.git), has(self.oci),
                        has(self.helm)].filter(set, set).size() == 1
                      message: set exactly one of inline, configMap, git, oci and helm
                  properties:
                    inline:
                      description: Manifests embedded in the Release.
                      type: object
                      x-kubernetes-validations:
                        - rule: has(self.manifests) != has(self.objects)
                          message: set either manifests or objects
                      properties:
                        manifests:
                          description: YAML documents.
                          type: string
                          maxLength: 1000000
                        objects:
                          description: Objects to apply.
                          type: array
                          maxItems: 5000
                          items:
                            description: A Kubernetes object.
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          x-kubernetes-list-type: atomic
                    configMap:
                      description: Manifests in a ConfigMap.
                      type: object
                      properties:
                        name:
                          description: A ConfigMap in the namespace of the Release.
                          type: string
                          maxLength: 253
                        key:
                          description: Key to read. Defaults to all keys that end in .yaml, .yml or .json, in sorted order.
                          type: string
                          maxLength: 253
                      required:
                        - name
                    git:
                      description: Manifests or a kustomization in a Git repository.
                      type: object
                      properties:
                        url:
                          description: URL of the repository (https:// or ssh://).
                          type: string
                          maxLength: 2048
                          minLength: 1
                        ref:
                          description: Git reference to check out. Defaults to the head of the default branch.
                          type: object
                          x-kubernetes-validations:
                            - rule: >-
                                [has(self.branch), has(self.tag), has(self.semver), has(self.commit)].filter(set,
                                set).size() <= 1
                              message: set at most one of branch, tag, semver and commit
                          properties:
                            branch:
                              description: Branch whose latest commit is used.
                              type: string
                              maxLength: 253
                            tag:
                              description: Tag to check out.
                              type: string
                              maxLength: 253
                            semver:
                              description: Version range, e.g. `~1.4`. The highest matching tag is used.
                              type: string
                              maxLength: 253
                            commit:
                              description: Commit SHA, 40 or 64 hex digits.
                              type: string
                              maxLength: 253
                              pattern: ^[0-9a-f]{40}([0-9a-f]{24})?$
                        path:
                          description: Directory within the source. Defaults to its root.
                          type: string
                          maxLength: 1024
                        secretRef:
                          description: Credentials for the source.
                          type: object
                          properties:
                            name:
                              description: A Secret in the namespace of the Release.
                              type: string
                              maxLength: 253
                          required:
                            - name
                      required:
                        - url
                    oci:
                      description: Manifests or a kustomization in an OCI artifact with one tar+gzip layer.
                      type: object
                      x-kubernetes-validations:
                        - rule: '[has(self.tag), has(self.semver), has(self.digest)].filter(set, set).size() == 1'
                          message: set exactly one of tag, semver and digest
                      properties:
                        url:
                          description: 'URL of the repository: oci://registry/repository.'
                          type: string
                          maxLength: 2048
                          pattern: ^oci://.+
                        tag:
                          description: Tag of the artifact.
                          type: string
                          maxLength: 128
                        semver:
                          description: Version range, e.g. `^2`. The highest matching tag is used.
                          type: string
                          maxLength: 253
                        digest:
                          description: 'Digest of the artifact: `sha256:…`.'
                          type: string
                          maxLength: 253
                          pattern: ^sha256:[0-9a-f]{64}$
                        path:
                          description: Directory within the source. Defaults to its root.
                          type: string
                          maxLength: 1024
                        secretRef:
                          description: Credentials for the source.
                          type: object
                          properties:
                            name:
                              description: A Secret in the namespace of the Release.
                              type: string
                              maxLength: 253
                          required:
                            - name
                      required:
                        - url
                    helm:
                      description: A Helm chart.
                      type: object
                      properties:
                        chart:
                          description: Name of the chart in a chart repository, or its directory in a Git repository.
                          type: string
                          maxLength: 1024
                          minLength: 1
                        version:
                          description: Chart version or range, e.g. `~1.4`. Defaults to the latest version.
                          type: string
                          maxLength: 253
                        repo:
                          description: Repository of the chart.
                          type: object
                          x-kubernetes-validations:
                            - rule: has(self.url) != has(self.git)
                              message: set either url or git
                          properties:
                            url:
                              description: URL of a chart repository (https://) or registry (oci://registry/path).
                              type: string
                              maxLength: 2048
                            git:
                              description: A Git repository that holds the chart.
                              type: object
                              properties:
                                url:
                                  description: URL of the repository (https:// or ssh://).
                                  type: string
                                  maxLength: 2048
                                  minLength: 1
                                ref:
                                  description: Git reference to check out. Defaults to the head of the default branch.
                                  type: object
                                  x-kubernetes-validations:
                                    - rule: >-
                                        [has(self.branch), has(self.tag), has(self.semver),
                                        has(self.commit)].filter(set, set).size() <= 1
                                      message: set at most one of branch, tag, semver and commit
                                  properties:
                                    branch:
                                      description: Branch whose latest commit is used.
                                      type: string
                                      maxLength: 253
                                    tag:
                                      description: Tag to check out.
                                      type: string
                                      maxLength: 253
                                    semver:
                                      description: Version range, e.g. `~1.4`. The highest matching tag is used.
                                      type: string
                                      maxLength: 253
                                    commit:
                                      description: Commit SHA, 40 or 64 hex digits.
                                      type: string
                                      maxLength: 253
                                      pattern: ^[0-9a-f]{40}([0-9a-f]{24})?$
                                path:
                                  description: Directory within the source. Defaults to its root.
                                  type: string
                                  maxLength: 1024
                                secretRef:
                                  description: Credentials for the source.
                                  type: object
                                  properties:
                                    name:
                                      description: A Secret in the namespace of the Release.
                                      type: string
                                      maxLength: 253
                                  required:
                                    - name
                              required:
                                - url
                            secretRef:
                              description: Credentials for the source.
                              type: object
                              properties:
                                name:
                                  description: A Secret in the namespace of the Release.
                                  type: string
                                  maxLength: 253
                              required:
                                - name
                        releaseName:
                          description: Value of `.Release.Name`. Defaults to the name of the Release.
                          type: string
                          maxLength: 53
                        values:
                          description: Helm values. They override those of valueFiles and valuesFrom, except for a targetPath.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        valueFiles:
                          description: >-
                            Files with Helm values: `values-prod.yaml` or `../prod.yaml` relative to the chart,
                            `/envs/prod.yaml` from the root of its Git repository, or `$values/prod.yaml` in valuesRepo.
                            Later files override earlier ones.
                          type: array
                          maxItems: 32
                          items:
                            description: Path of a YAML file.
                            type: string
                            maxLength: 1024
                            minLength: 1
                          x-kubernetes-list-type: atomic
                        valuesRepo:
                          description: A Git repository that holds the valueFiles that start with `$values/`.
                          type: object
                          properties:
                            url:
                              description: URL of the repository (https:// or ssh://).
                              type: string
                              maxLength: 2048
                              minLength: 1
                            ref:
                              description: Git reference to check out. Defaults to the head of the default branch.
                              type: object
                              x-kubernetes-validations:
                                - rule: >-
                                    [has(self.branch), has(self.tag), has(self.semver), has(self.commit)].filter(set,
                                    set).size() <= 1
                                  message: set at most one of branch, tag, semver and commit
                              properties:
                                branch:
                                  description: Branch whose latest commit is used.
                                  type: string
                                  maxLength: 253
                                tag:
                                  description: Tag to check out.
                                  type: string
                                  maxLength: 253
                                semver:
                                  description: Version range, e.g. `~1.4`. The highest matching tag is used.
                                  type: string
                                  maxLength: 253
                                commit:
                                  description: Commit SHA, 40 or 64 hex digits.
                                  type: string
                                  maxLength: 253
                                  pattern: ^[0-9a-f]{40}([0-9a-f]{24})?$
                            path:
                              description: Directory within the source. Defaults to its root.
                              type: string
                              maxLength: 1024
                            secretRef:
                              description: Credentials for the source.
                              type: object
                              properties:
                                name:
                                  description: A Secret in the namespace of the Release.
                                  type: string
                                  maxLength: 253
                              required:
                                - name
                          required:
                            - url
                        ignoreMissingValueFiles:
                          description: Skips valueFiles that do not exist.
                          type: boolean
                        valuesFrom:
                          description: >-
                            References to Helm values. They override valueFiles, and later entries override earlier
                            ones.
                          type: array
                          maxItems: 32
                          items:
                            type: object
                            properties:
                              kind:
                                description: Kind of the object that holds the values.
                                type: string
                                enum:
                                  - ConfigMap
                                  - Secret
                              name:
                                description: Name of the object, in the namespace of the Release.
                                type: string
                                maxLength: 253
                              key:
                                description: Key that holds the values as YAML.
                                type: string
                                maxLength: 253
                                default: values.yaml
                              targetPath:
                                description: >-
                                  Sets this one value from the key, as `helm --set` does, e.g. `auth.password` or
                                  `hosts[0].name`. A backslash escapes a dot.
                                type: string
                                maxLength: 253
                                minLength: 1
                              optional:
                                description: Whether the values may be missing.
                                type: boolean
                                default: false
                            required:
                              - kind
                              - name
                          x-kubernetes-list-type: atomic
                        dependencyRepos:
                          description: Credentials for the dependencies of a chart in Git. Public repositories need no entry.
                          type: array
                          maxItems: 16
                          items:
                            type: object
                            properties:
                              url:
                                description: URL of the repository, as in Chart.yaml.
                                type: string
                                maxLength: 2048
                                minLength: 1
                              secretRef:
                                description: Credentials for the repository.
                                type: object
                                properties:
                                  name:
                                    description: A Secret in the namespace of the Release.
                                    type: string
                                    maxLength: 253
                                required:
                                  - name
                            required:
                              - url
                              - secretRef
                          x-kubernetes-list-type: atomic
                        skipCrds:
                          description: Leaves out the `crds/` directories of the chart and its subcharts.
                          type: boolean
                      required:
                        - chart
                        - repo
                kustomize:
                  description: Overrides applied with `kubectl kustomize` to a git or oci source, or to the output of a chart.
                  type: object
                  properties:
                    path:
                      description: Directory of the kustomization. Defaults to the path of the source.
                      type: string
                      maxLength: 1024
                    patches:
                      description: Patches, applied in order.
                      type: array
                      maxItems: 100
                      items:
                        type: object
                        properties:
                          patch:
                            description: A strategic-merge or JSON 6902 patch, as YAML.
                            type: string
                            maxLength: 65536
                          target:
                            type: object
                            properties:
                              group:
                                description: API group.
                                type: string
                                maxLength: 253
                              version:
                                description: API version.
                                type: string
                                maxLength: 253
                              kind:
                                description: Kind.
                                type: string
                                maxLength: 253
                              name:
                                description: Name.
                                type: string
                                maxLength: 253
                              namespace:
                                description: Namespace.
                                type: string
                                maxLength: 253
                              labelSelector:
                                description: Label selector in kubectl syntax.
                                type: string
                                maxLength: 1024
                              annotationSelector:
                                description: Selector for annotations, in the same syntax.
                                type: string
                                maxLength: 1024
                        required:
                          - patch
                      x-kubernetes-list-type: atomic
                    images:
                      description: Images to replace.
                      type: array
                      maxItems: 100
                      items:
                        type: object
                        properties:
                          name:
                            description: Image name as it appears in the source.
                            type: string
                            maxLength: 512
                          newName:
                            description: Replacement for the image name.
                            type: string
                            maxLength: 512
                          newTag:
                            description: Replacement for the tag.
                            type: string
                            maxLength: 128
                          digest:
                            description: Digest that replaces the tag.
                            type: string
                            maxLength: 128
                        required:
                          - name
                      x-kubernetes-list-type: atomic
                    namePrefix:
                      description: Prefix added to all object names.
                      type: string
                      maxLength: 253
                    nameSuffix:
                      description: Suffix added to all object names.
                      type: string
                      maxLength: 253
                    namespace:
                      description: Namespace set on all objects.
                      type: string
                      maxLength: 63
                decryption:
                  description: Decrypts manifests, Kustomize inputs and Helm values. If unset, encrypted files are rejected.
                  type: object
                  properties:
                    provider:
                      description: Tool that encrypted the files.
                      type: string
                      enum:
                        - sops
                      default: sops
                    secretRef:
                      description: Secret with age identities, in keys that end in `.agekey`.
                      type: object
                      properties:
                        name:
                          description: A Secret in the namespace of the Release.
                          type: string
                          maxLength: 253
                          minLength: 1
                      required:
                        - name
                  required:
                    - secretRef
                target:
                  description: Cluster to deploy to. Defaults to the cluster that the operator runs in.
                  type: object
                  properties:
                    kubeConfig:
                      type: object
                      properties:
                        secretRef:
                          type: object
                          properties:
                            name:
                              description: A Secret in the namespace of the Release.
                              type: string
                              maxLength: 253
                            key:
                              description: Key that holds the kubeconfig. Defaults to `value`, then `value.yaml`.
                              type: string
                              maxLength: 253
                          required:
                            - name
                      required:
                        - secretRef
                    namespace:
                      description: Namespace for objects that have none. Defaults to the namespace of the Release.
                      type: string
                      maxLength: 63
                serviceAccountName:
                  description: >-
                    ServiceAccount in the namespace of the Release to impersonate on the target cluster. If unset, empty
                    or null, defaults to `deployer`, or to the user of the kubeconfig.
                  type: string
                  maxLength: 253
                  nullable: true
                  pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                suspend:
                  description: Suspends fetching, attempts and drift correction. Health and drift are still reported.
                  type: boolean
                  default: false
                dependsOn:
                  description: Releases that must be ready before this one is applied.
                  type: array
                  maxItems: 100
                  items:
                    type: object
                    properties:
                      name:
                        description: Name of the Release to wait for.
                        type: string
                        maxLength: 200
                      namespace:
                        description: Its namespace. Defaults to the namespace of this Release.
                        type: string
                        maxLength: 63
                    required:
                      - name
                  x-kubernetes-list-type: atomic
                syncPolicy:
                  description: When and how to apply.
                  type: object
                  default: {}
                  properties:
                    interval:
                      description: Interval at which the source and a healthy Release are checked.
                      type: string
                      maxLength: 64
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                      default: 5m
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                    retryInterval:
                      description: Delay before a failed attempt is retried. Doubles up to 10m.
                      type: string
                      maxLength: 64
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                      default: 30s
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                    timeout:
                      description: Timeout of a whole attempt.
                      type: string
                      maxLength: 64
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                      default: 10m
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                    prune:
                      description: Deletes objects that are no longer in the render.
                      type: boolean
                      default: true
                    allowEmpty:
                      description: Allows a render without objects.
                      type: boolean
                      default: false
                    force:
                      description: Recreates an object if an immutable field changes.
                      type: boolean
                      default: false
                    conflicts:
                      description: Action to take if another field manager owns a field.
                      type: string
                      enum:
                        - Abort
                        - Force
                      default: Force
                    drift:
                      description: Detection and correction of changes made outside the Release.
                      type: object
                      default: {}
                      properties:
                        mode:
                          description: Correct reverts drift, Warn only reports it, and Off disables detection.
                          type: string
                          enum:
                            - Correct
                            - Warn
                            - 'Off'
                          default: Correct
                        ignore:
                          description: Fields excluded from drift detection, such as those that another controller manages.
                          type: array
                          maxItems: 50
                          items:
                            type: object
                            properties:
                              group:
                                description: API group to match. Defaults to any.
                                type: string
                                maxLength: 253
                              kind:
                                description: Kind to match. Defaults to any.
                                type: string
                                maxLength: 63
                              namespace:
                                description: Namespace to match. Defaults to any.
                                type: string
                                maxLength: 63
                              name:
                                description: Name to match. Defaults to any.
                                type: string
                                maxLength: 253
                              paths:
                                description: Fields to ignore.
                                type: array
                                maxItems: 50
                                items:
                                  description: A JSON pointer, e.g. /spec/replicas.
                                  type: string
                                  maxLength: 1024
                                  pattern: ^/
                                x-kubernetes-list-type: atomic
                            required:
                              - paths
                          x-kubernetes-list-type: atomic
                healthAssessment:
                  description: Health rules and deadline. If unset, health is not assessed.
                  type: object
                  properties:
                    globalRuleSetSelector:
                      description: Selects GlobalHealthRuleSets. Unset selects none, and {} selects all.
                      type: object
                      x-kubernetes-map-type: atomic
                      properties:
                        matchLabels:
                          description: Labels that an object must have.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 4096
                        matchExpressions:
                          description: Requirements that must all be met.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              key:
                                description: Label key.
                                type: string
                                maxLength: 317
                              operator:
                                description: In, NotIn, Exists or DoesNotExist.
                                type: string
                                maxLength: 64
                              values:
                                description: Values for In and NotIn.
                                type: array
                                maxItems: 100
                                items:
                                  description: Label value.
                                  type: string
                                  maxLength: 63
                                x-kubernetes-list-type: atomic
                            required:
                              - key
                              - operator
                          x-kubernetes-list-type: atomic
                    localRuleSetSelector:
                      description: Selects HealthRuleSets in the namespace of the Release. Unset selects none, and {} selects all.
                      type: object
                      x-kubernetes-map-type: atomic
                      properties:
                        matchLabels:
                          description: Labels that an object must have.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 4096
                        matchExpressions:
                          description: Requirements that must all be met.
                          type: array
                          maxItems: 64
                          items:
                            type: object
                            properties:
                              key:
                                description: Label key.
                                type: string
                                maxLength: 317
                              operator:
                                description: In, NotIn, Exists or DoesNotExist.
                                type: string
                                maxLength: 64
                              values:
                                description: Values for In and NotIn.
                                type: array
                                maxItems: 100
                                items:
                                  description: Label value.
                                  type: string
                                  maxLength: 63
                                x-kubernetes-list-type: atomic
                            required:
                              - key
                              - operator
                          x-kubernetes-list-type: atomic
                    deadline:
                      description: Time that an object may be unhealthy before it is Degraded, e.g. `5m`.
                      type: string
                      maxLength: 64
                    failFast:
                      description: Marks an object Degraded immediately if a rule reports that it will not recover.
                      type: boolean
                      default: false
                remediation:
                  description: Automatic remediation of failures. Disabled if unset.
                  type: object
                  properties:
                    retries:
                      description: Number of retries after the first attempt.
                      type: integer
                      format: int64
                      minimum: 0
                      maximum: 10
                      default: 0
                    rollback:
                      description: Rolls back to the last healthy render when no retries remain.
                      type: boolean
                      default: false
                    settle:
                      description: Time that a state must persist before remediation acts on it.
                      type: string
                      maxLength: 64
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                      default: 30s
                historyLimit:
                  description: Maximum number of entries in status.history.
                  type: integer
                  format: int64
                  minimum: 1
                  maximum: 50
                  default: 10
              required:
                - source
            status:
              type: object
              properties:
                observedGeneration:
                  description: Last generation that was attempted.
                  type: integer
                  format: int64
                conditions:
                  description: Current conditions of the object.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    properties:
                      type:
                        description: Type of the condition.
                        type: string
                        maxLength: 316
                      status:
                        description: Status of the condition.
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      observedGeneration:
                        description: Generation that the condition is based on.
                        type: integer
                        format: int64
                        minimum: 0
                      lastTransitionTime:
                        description: Time of the last change of the status.
                        type: string
                        format: date-time
                      reason:
                        description: Machine-readable reason, in CamelCase.
                        type: string
                        maxLength: 1024
                      message:
                        description: Human-readable details.
                        type: string
                        maxLength: 32768
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                lastAttempted:
                  type: object
                  properties:
                    renderRef:
                      description: The digest of the render.
                      type: string
                      maxLength: 80
                    revision:
                      description: Human-readable revision of the source.
                      type: string
                      maxLength: 1024
                    time:
                      description: Time at which the render reached this stage.
                      type: string
                      format: date-time
                    attempt:
                      description: Number of the attempt, starting at 1 for each render.
                      type: integer
                      format: int64
                      minimum: 1
                    total:
                      description: Number of objects in the render, excluding hooks.
                      type: integer
                      format: int64
                      minimum: 0
                    phase:
                      description: Current phase of the attempt.
                      type: string
                      enum:
                        - PreSync
                        - Waves
                        - PostSync
                        - Prune
                        - Done
                    wave:
                      description: Current wave.
                      type: integer
                      format: int64
                    outcome:
                      description: Outcome of the attempt. Unset while it is in progress.
                      type: string
                      enum:
                        - Succeeded
                        - ApplyFailed
                        - HookFailed
                        - WaveDegraded
                        - WaveTimedOut
                        - PruneFailed
                        - Conflict
                        - Superseded
                    failures:
                      description: Consecutive failed attempts of this render. Determines the back-off.
                      type: integer
                      format: int64
                      minimum: 0
                    skipHooks:
                      description: >-
                        The attempt retries a render that has succeeded or takes over unchanged objects, so it runs no
                        hooks.
                      type: boolean
                    upgrade:
                      description: >-
                        The Release was installed by another tool or before it lost its status, so install hooks do not
                        run.
                      type: boolean
                    rejected:
                      description: The server rejected an object, so remediation does not retry the attempt.
                      type: boolean
                    endedAt:
                      description: Time at which the attempt ended. The back-off counts from here.
                      type: string
                      format: date-time
                  required:
                    - renderRef
                    - revision
                    - time
                    - attempt
                    - total
                    - phase
                lastApplied:
                  description: Last render that was fully applied.
                  type: object
                  properties:
                    renderRef:
                      description: The digest of the render.
                      type: string
                      maxLength: 80
                    revision:
                      description: Human-readable revision of the source.
                      type: string
                      maxLength: 1024
                    time:
                      description: Time at which the render reached this stage.
                      type: string
                      format: date-time
                  required:
                    - renderRef
                    - revision
                    - time
                lastHealthy:
                  description: Last render whose objects were all healthy.
                  type: object
                  properties:
                    renderRef:
                      description: The digest of the render.
                      type: string
                      maxLength: 80
                    revision:
                      description: Human-readable revision of the source.
                      type: string
                      maxLength: 1024
                    time:
                      description: Time at which the render reached this stage.
                      type: string
                      format: date-time
                  required:
                    - renderRef
                    - revision
                    - time
                held:
                  description: Set while a rollback is in effect.
                  type: object
                  properties:
                    renderRef:
                      description: Digest of the render that was restored.
                      type: string
                      maxLength: 80
                    from:
                      description: Digest of the render that was rolled back and is not applied again.
                      type: string
                      maxLength: 80
                  required:
                    - renderRef
                    - from
                remediation:
                  description: Progress of spec.remediation for the desired render.
                  type: object
                  properties:
                    renderRef:
                      description: Digest of the render that failed.
                      type: string
                      maxLength: 80
                    retries:
                      description: Number of retries that this render has used.
                      type: integer
                      format: int64
                      minimum: 0
                    cause:
                      description: Failure that led to the action, or to the rollback in effect.
                      type: string
                      maxLength: 1024
                    action:
                      description: Next action. Repeat is a retry that is not counted, and Stop means that remediation has stopped.
                      type: string
                      enum:
                        - Retry
                        - Repeat
                        - Rollback
                        - Stop
                    dueAt:
                      description: Time at which the action is due.
                      type: string
                      format: date-time
                    message:
                      description: Details of the action.
                      type: string
                      maxLength: 2048
                  required:
                    - renderRef
                    - retries
                healthSummary:
                  type: object
                  properties:
                    total:
                      description: Total number of objects.
                      type: integer
                      format: int64
                    healthy:
                      description: Number of Healthy objects.
                      type: integer
                      format: int64
                    progressing:
                      description: Number of Progressing objects.
                      type: integer
                      format: int64
                    degraded:
                      description: Number of Degraded objects.
                      type: integer
                      format: int64
                    unknown:
                      description: Number of Unknown objects, including those not yet assessed.
                      type: integer
                      format: int64
                    suspended:
                      description: Never set.
                      type: integer
                      format: int64
                  required:
                    - total
                    - healthy
                    - progressing
                    - degraded
                    - unknown
                history:
                  description: Recently attempted renders, newest first.
                  type: array
                  maxItems: 50
                  items:
                    type: object
                    properties:
                      renderRef:
                        description: The digest of the render.
                        type: string
                        maxLength: 80
                      revision:
                        description: Human-readable revision of the source.
                        type: string
                        maxLength: 1024
                      generation:
                        description: Generation of the Release when the attempt started.
                        type: integer
                        format: int64
                      secretValues:
                        description: The render used values from Secrets, so diffs mask its objects.
                        type: boolean
                      appliedAt:
                        description: Time at which the attempt started.
                        type: string
                        format: date-time
                      healthyAt:
                        description: Time at which all objects were first healthy.
                        type: string
                        format: date-time
                      outcome:
                        description: Outcome of the attempt. Unset while it is in progress.
                        type: string
                        enum:
                          - Succeeded
                          - ApplyFailed
                          - HookFailed
                          - WaveDegraded
                          - WaveTimedOut
                          - PruneFailed
                          - Conflict
                          - Superseded
                    required:
                      - renderRef
                      - revision
                      - appliedAt
                  x-kubernetes-list-type: atomic
                hooks:
                  description: Hooks of the last attempt.
                  type: array
                  maxItems: 200
                  items:
                    type: object
                    properties:
                      name:
                        description: Kind and name of the hook.
                        type: string
                        maxLength: 512
                      phase:
                        description: Phase in which the hook runs.
                        type: string
                        enum:
                          - preSync
                          - postSync
                          - syncFail
                          - preDelete
                          - postDelete
                      renderRef:
                        description: The digest of the render.
                        type: string
                        maxLength: 80
                      state:
                        description: State of the hook.
                        type: string
                        enum:
                          - Running
                          - Succeeded
                          - Failed
                      startedAt:
                        description: Time at which the hook was created.
                        type: string
                        format: date-time
                      completedAt:
                        description: Time at which the hook finished.
                        type: string
                        format: date-time
                      message:
                        description: Details of the state.
                        type: string
                        maxLength: 1024
                    required:
                      - name
                      - phase
                      - renderRef
                      - state
                      - startedAt
                  x-kubernetes-list-type: atomic
                target:
                  description: >-
                    Cluster that the Release is applied to. Follows `spec.target.kubeConfig` as long as that names the
                    same cluster.
                  type: object
                  properties:
                    type:
                      description: Whether the cluster is the one that the operator runs in.
                      type: string
                      enum:
                        - Home
                        - Remote
                    secretRef:
                      type: object
                      properties:
                        name:
                          description: A Secret in the namespace of the Release.
                          type: string
                          maxLength: 253
                        key:
                          description: Key that holds the kubeconfig. Defaults to `value`, then `value.yaml`.
                          type: string
                          maxLength: 253
                      required:
                        - name
                    clusterUid:
                      description: UID of the namespace kube-system on a remote cluster, if the kubeconfig can read it.
                      type: string
                      maxLength: 253
                    unreachableSince:
                      description: Start of the outage that delays the deletion of the Release.
                      type: string
                      format: date-time
                  required:
                    - type
                blockedSyncRequest:
                  description: Value of the sync-requested annotation whose attempt could not start.
                  type: string
                  maxLength: 253
                lastSyncRequest:
                  description: Last handled value of the sync-requested annotation.
                  type: string
                  maxLength: 253
