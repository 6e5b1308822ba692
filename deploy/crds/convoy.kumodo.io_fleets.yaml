# Generated from src/core/api by scripts/generate-crds.ts. Do not edit: change the schema and run the script.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: fleets.convoy.kumodo.io
spec:
  group: convoy.kumodo.io
  names:
    kind: Fleet
    listKind: FleetList
    plural: fleets
    singular: fleet
    shortNames:
      - flt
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
          description: Whether every Release is up to date and healthy.
        - name: Releases
          type: integer
          jsonPath: .status.total
          description: Number of generated Releases.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: Message of the Ready condition.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Time since creation.
      schema:
        openAPIV3Schema:
          type: object
          description: Generates a Release for each cluster, folder or list element, and updates them in waves.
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
                  maxLength: 63
            spec:
              type: object
              x-kubernetes-validations:
                - rule: '!has(self.waves) || size(self.waves) == 0 || has(self.template.spec.healthAssessment)'
                  message: waves wait for health; set template.spec.healthAssessment
              properties:
                generators:
                  description: >-
                    Sources of variables. The Releases of all generators add up. A generator with several fields yields
                    every combination of them.
                  type: array
                  maxItems: 16
                  items:
                    type: object
                    x-kubernetes-validations:
                      - rule: has(self.list) || has(self.folders) || has(self.clusters)
                        message: set at least one of list, folders and clusters
                    properties:
                      list:
                        description: One Release for each element. Its keys are the variables.
                        type: array
                        maxItems: 1000
                        items:
                          description: Variables by name.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        x-kubernetes-list-type: atomic
                      folders:
                        description: >-
                          One Release for each matching folder of a Git repository. Variables: `folder.path`,
                          `folder.name`, `folder.segments.N` (from 0).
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
                          include:
                            description: Folders to match, e.g. `envs/*`.
                            type: array
                            maxItems: 16
                            items:
                              description: A path in which `*` matches any part of one folder name.
                              type: string
                              maxLength: 253
                              minLength: 1
                            x-kubernetes-list-type: atomic
                          exclude:
                            description: Folders to leave out.
                            type: array
                            maxItems: 16
                            items:
                              description: A path in which `*` matches any part of one folder name.
                              type: string
                              maxLength: 253
                              minLength: 1
                            x-kubernetes-list-type: atomic
                        required:
                          - url
                          - include
                      clusters:
                        description: >-
                          One Release for each matching Secret, which is the default of its `target.kubeConfig`.
                          Variables: `cluster.name`, `cluster.labels.KEY`, and `cluster.vars.KEY` for the annotation
                          `vars.convoy.kumodo.io/KEY`.
                        type: object
                        properties:
                          selector:
                            description: Selects kubeconfig Secrets in the namespace of the Fleet. Must not be empty.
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
                        required:
                          - selector
                  x-kubernetes-list-type: atomic
                defaults:
                  description: Values of the variables that a generator does not set, by name.
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                template:
                  description: The Release to generate. `${{ NAME }}` in a string value is replaced with the variable.
                  type: object
                  properties:
                    metadata:
                      type: object
                      properties:
                        name:
                          description: Name of each Release. It is created in the namespace of the Fleet.
                          type: string
                          maxLength: 1024
                        labels:
                          description: Labels of each Release.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 4096
                        annotations:
                          description: Annotations of each Release.
                          type: object
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            maxLength: 4096
                      required:
                        - name
                    spec:
                      type: object
                      x-kubernetes-validations:
                        - rule: >-
                            !has(self.kustomize) || has(self.source.git) || has(self.source.oci) ||
                            has(self.source.helm)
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
                                  maxLength: 1024
                                key:
                                  description: Key to read. Defaults to all keys that end in .yaml, .yml or .json, in sorted order.
                                  type: string
                                  maxLength: 1024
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
                                        [has(self.branch), has(self.tag), has(self.semver),
                                        has(self.commit)].filter(set, set).size() <= 1
                                      message: set at most one of branch, tag, semver and commit
                                  properties:
                                    branch:
                                      description: Branch whose latest commit is used.
                                      type: string
                                      maxLength: 1024
                                    tag:
                                      description: Tag to check out.
                                      type: string
                                      maxLength: 1024
                                    semver:
                                      description: Version range, e.g. `~1.4`. The highest matching tag is used.
                                      type: string
                                      maxLength: 1024
                                    commit:
                                      description: Commit SHA, 40 or 64 hex digits.
                                      type: string
                                      maxLength: 1024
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
                                      maxLength: 1024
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
                                tag:
                                  description: Tag of the artifact.
                                  type: string
                                  maxLength: 1024
                                semver:
                                  description: Version range, e.g. `^2`. The highest matching tag is used.
                                  type: string
                                  maxLength: 1024
                                digest:
                                  description: 'Digest of the artifact: `sha256:…`.'
                                  type: string
                                  maxLength: 1024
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
                                      maxLength: 1024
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
                                  maxLength: 1024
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
                                              maxLength: 1024
                                            tag:
                                              description: Tag to check out.
                                              type: string
                                              maxLength: 1024
                                            semver:
                                              description: Version range, e.g. `~1.4`. The highest matching tag is used.
                                              type: string
                                              maxLength: 1024
                                            commit:
                                              description: Commit SHA, 40 or 64 hex digits.
                                              type: string
                                              maxLength: 1024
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
                                              maxLength: 1024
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
                                          maxLength: 1024
                                      required:
                                        - name
                                releaseName:
                                  description: Value of `.Release.Name`. Defaults to the name of the Release.
                                  type: string
                                  maxLength: 1024
                                values:
                                  description: >-
                                    Helm values. They override those of valueFiles and valuesFrom, except for a
                                    targetPath.
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                valueFiles:
                                  description: >-
                                    Files with Helm values: `values-prod.yaml` or `../prod.yaml` relative to the chart,
                                    `/envs/prod.yaml` from the root of its Git repository, or `$values/prod.yaml` in
                                    valuesRepo. Later files override earlier ones.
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
                                            [has(self.branch), has(self.tag), has(self.semver),
                                            has(self.commit)].filter(set, set).size() <= 1
                                          message: set at most one of branch, tag, semver and commit
                                      properties:
                                        branch:
                                          description: Branch whose latest commit is used.
                                          type: string
                                          maxLength: 1024
                                        tag:
                                          description: Tag to check out.
                                          type: string
                                          maxLength: 1024
                                        semver:
                                          description: Version range, e.g. `~1.4`. The highest matching tag is used.
                                          type: string
                                          maxLength: 1024
                                        commit:
                                          description: Commit SHA, 40 or 64 hex digits.
                                          type: string
                                          maxLength: 1024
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
                                          maxLength: 1024
                                      required:
                                        - name
                                  required:
                                    - url
                                ignoreMissingValueFiles:
                                  description: Skips valueFiles that do not exist.
                                  type: boolean
                                valuesFrom:
                                  description: >-
                                    References to Helm values. They override valueFiles, and later entries override
                                    earlier ones.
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
                                        maxLength: 1024
                                      key:
                                        description: Key that holds the values as YAML.
                                        type: string
                                        maxLength: 1024
                                        default: values.yaml
                                      targetPath:
                                        description: >-
                                          Sets this one value from the key, as `helm --set` does, e.g. `auth.password`
                                          or `hosts[0].name`. A backslash escapes a dot.
                                        type: string
                                        maxLength: 1024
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
                                  description: >-
                                    Credentials for the dependencies of a chart in Git. Public repositories need no
                                    entry.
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
                                            maxLength: 1024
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
                          description: >-
                            Overrides applied with `kubectl kustomize` to a git or oci source, or to the output of a
                            chart.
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
                                        maxLength: 1024
                                      version:
                                        description: API version.
                                        type: string
                                        maxLength: 1024
                                      kind:
                                        description: Kind.
                                        type: string
                                        maxLength: 1024
                                      name:
                                        description: Name.
                                        type: string
                                        maxLength: 1024
                                      namespace:
                                        description: Namespace.
                                        type: string
                                        maxLength: 1024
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
                                    maxLength: 1024
                                  newName:
                                    description: Replacement for the image name.
                                    type: string
                                    maxLength: 1024
                                  newTag:
                                    description: Replacement for the tag.
                                    type: string
                                    maxLength: 1024
                                  digest:
                                    description: Digest that replaces the tag.
                                    type: string
                                    maxLength: 1024
                                required:
                                  - name
                              x-kubernetes-list-type: atomic
                            namePrefix:
                              description: Prefix added to all object names.
                              type: string
                              maxLength: 1024
                            nameSuffix:
                              description: Suffix added to all object names.
                              type: string
                              maxLength: 1024
                            namespace:
                              description: Namespace set on all objects.
                              type: string
                              maxLength: 1024
                        decryption:
                          description: >-
                            Decrypts manifests, Kustomize inputs and Helm values. If unset, encrypted files are
                            rejected.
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
                                  maxLength: 1024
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
                                      maxLength: 1024
                                    key:
                                      description: Key that holds the kubeconfig. Defaults to `value`, then `value.yaml`.
                                      type: string
                                      maxLength: 1024
                                  required:
                                    - name
                              required:
                                - secretRef
                            namespace:
                              description: Namespace for objects that have none. Defaults to the namespace of the Release.
                              type: string
                              maxLength: 1024
                        serviceAccountName:
                          description: >-
                            ServiceAccount in the namespace of the Release to impersonate on the target cluster. If
                            unset, empty or null, defaults to `deployer`, or to the user of the kubeconfig.
                          type: string
                          maxLength: 1024
                          nullable: true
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
                                maxLength: 1024
                              namespace:
                                description: Its namespace. Defaults to the namespace of this Release.
                                type: string
                                maxLength: 1024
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
                              maxLength: 1024
                              default: 5m
                            retryInterval:
                              description: Delay before a failed attempt is retried. Doubles up to 10m.
                              type: string
                              maxLength: 1024
                              default: 30s
                            timeout:
                              description: Timeout of a whole attempt.
                              type: string
                              maxLength: 1024
                              default: 10m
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
                                        maxLength: 1024
                                      kind:
                                        description: Kind to match. Defaults to any.
                                        type: string
                                        maxLength: 1024
                                      namespace:
                                        description: Namespace to match. Defaults to any.
                                        type: string
                                        maxLength: 1024
                                      name:
                                        description: Name to match. Defaults to any.
                                        type: string
                                        maxLength: 1024
                                      paths:
                                        description: Fields to ignore.
                                        type: array
                                        maxItems: 50
                                        items:
                                          description: A JSON pointer, e.g. /spec/replicas.
                                          type: string
                                          maxLength: 1024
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
                                        maxLength: 1024
                                      operator:
                                        description: In, NotIn, Exists or DoesNotExist.
                                        type: string
                                        maxLength: 1024
                                      values:
                                        description: Values for In and NotIn.
                                        type: array
                                        maxItems: 100
                                        items:
                                          description: Label value.
                                          type: string
                                          maxLength: 1024
                                        x-kubernetes-list-type: atomic
                                    required:
                                      - key
                                      - operator
                                  x-kubernetes-list-type: atomic
                            localRuleSetSelector:
                              description: >-
                                Selects HealthRuleSets in the namespace of the Release. Unset selects none, and {}
                                selects all.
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
                                        maxLength: 1024
                                      operator:
                                        description: In, NotIn, Exists or DoesNotExist.
                                        type: string
                                        maxLength: 1024
                                      values:
                                        description: Values for In and NotIn.
                                        type: array
                                        maxItems: 100
                                        items:
                                          description: Label value.
                                          type: string
                                          maxLength: 1024
                                        x-kubernetes-list-type: atomic
                                    required:
                                      - key
                                      - operator
                                  x-kubernetes-list-type: atomic
                            deadline:
                              description: Time that an object may be unhealthy before it is Degraded, e.g. `5m`.
                              type: string
                              maxLength: 1024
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
                              maxLength: 1024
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
                      description: 'Spec of each Release: every field of a Release except `suspend`.'
                  required:
                    - metadata
                    - spec
                waves:
                  description: >-
                    Order in which changes of the template and of the source roll out. A Release belongs to the first
                    wave that selects it, or else to a final wave. If unset, all Releases change at once.
                  type: array
                  maxItems: 32
                  items:
                    type: object
                    properties:
                      name:
                        description: Name of the wave.
                        type: string
                        maxLength: 63
                        minLength: 1
                      selector:
                        description: Selects Releases by the labels from the template. {} selects all that remain.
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
                      maxParallel:
                        description: Maximum number of Releases that are updated but not yet healthy.
                        type: integer
                        format: int64
                        minimum: 1
                      soak:
                        description: Time that a Release must stay healthy before the rollout moves on.
                        type: string
                        maxLength: 64
                        pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                        default: 10s
                        x-kubernetes-validations:
                          - rule: duration(self) >= duration('1s')
                            message: must be at least 1s
                    required:
                      - name
                      - selector
                  x-kubernetes-list-type: atomic
                prune:
                  description: Deletes Releases that are no longer generated. If unset, they are kept and reported as Obsolete.
                  type: object
                  properties:
                    limit:
                      description: If more Releases than this are obsolete, none is deleted.
                      type: integer
                      format: int64
                      minimum: 1
                      default: 1
                    delay:
                      description: Time that a Release must be obsolete before it is deleted.
                      type: string
                      maxLength: 64
                      pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                      default: 5m
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s')
                          message: must be at least 1s
                interval:
                  description: Interval at which folders and, with waves, the sources are checked.
                  type: string
                  maxLength: 64
                  pattern: ^([0-9]+(\.[0-9]+)?(ns|us|ms|s|m|h))+$
                  default: 5m
                  x-kubernetes-validations:
                    - rule: duration(self) >= duration('1s')
                      message: must be at least 1s
                suspend:
                  description: Stops creating, updating and deleting Releases. The Releases keep running.
                  type: boolean
                  default: false
              required:
                - generators
                - template
            status:
              type: object
              properties:
                observedGeneration:
                  description: Last generation that was reconciled.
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
                total:
                  description: Number of generated Releases.
                  type: integer
                  format: int64
                ready:
                  description: Number of generated Releases that are up to date and healthy.
                  type: integer
                  format: int64
                releases:
                  description: Releases in rollout order, followed by the obsolete ones.
                  type: array
                  maxItems: 2000
                  items:
                    type: object
                    properties:
                      name:
                        description: Name of the Release.
                        type: string
                        maxLength: 253
                      wave:
                        description: Name of its wave.
                        type: string
                        maxLength: 253
                      state:
                        description: State of the Release in the rollout.
                        type: string
                        enum:
                          - Ready
                          - Progressing
                          - Waiting
                          - Suspended
                          - Failed
                          - Obsolete
                      message:
                        description: Details of the state.
                        type: string
                        maxLength: 512
                      obsoleteSince:
                        description: Time since which the Release is no longer generated.
                        type: string
                        format: date-time
                    required:
                      - name
                      - state
                  x-kubernetes-list-type: atomic
