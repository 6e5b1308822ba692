import { conditions, duration, labelSelector } from './common-fields.ts';
import { anyMap, boolean, enumOf, type Infer, integer, list, object, optional, text, time } from './schema.ts';

const secretRef = optional(
  object({ name: text('A Secret in the namespace of the Release.') }, 'Credentials for the source.'),
);
const path = optional(text('Directory within the source. Defaults to its root.', { maxLength: 1024 }));

const git = {
  url: text('URL of the repository (https:// or ssh://).', { maxLength: 2048, minLength: 1 }),
  ref: optional(
    object(
      {
        branch: optional(text('Branch whose latest commit is used.')),
        tag: optional(text('Tag to check out.')),
        semver: optional(text('Version range, e.g. `~1.4`. The highest matching tag is used.')),
        commit: optional(text('Commit SHA, 40 or 64 hex digits.', { pattern: '^[0-9a-f]{40}([0-9a-f]{24})?$' })),
      },
      'Git reference to check out. Defaults to the head of the default branch.',
      {
        rules: [
          {
            rule: '[has(self.branch), has(self.tag), has(self.semver), has(self.commit)].filter(set, set).size() <= 1',
            message: 'set at most one of branch, tag, semver and commit',
          },
        ],
      },
    ),
  ),
  path,
  secretRef,
};

const ociVersion = {
  tag: optional(text('Tag of the artifact.', { maxLength: 128 })),
  semver: optional(text('Version range, e.g. `^2`. The highest matching tag is used.')),
  digest: optional(text('Digest of the artifact: `sha256:…`.', { pattern: '^sha256:[0-9a-f]{64}$' })),
};

const source = object(
  {
    inline: optional(
      object(
        {
          manifests: optional(text('YAML documents.', { maxLength: 1_000_000 })),
          objects: optional(list(anyMap('A Kubernetes object.'), 'Objects to apply.', { maxItems: 5000 })),
        },
        'Manifests embedded in the Release.',
        {
          rules: [{ rule: 'has(self.manifests) != has(self.objects)', message: 'set either manifests or objects' }],
        },
      ),
    ),
    configMap: optional(
      object(
        {
          name: text('A ConfigMap in the namespace of the Release.'),
          key: optional(text('Key to read. Defaults to all keys that end in .yaml, .yml or .json, in sorted order.')),
        },
        'Manifests in a ConfigMap.',
      ),
    ),
    git: optional(object(git, 'Manifests or a kustomization in a Git repository.')),
    oci: optional(
      object(
        {
          url: text('URL of the repository: oci://registry/repository.', { maxLength: 2048, pattern: '^oci://.+' }),
          ...ociVersion,
          path,
          secretRef,
        },
        'Manifests or a kustomization in an OCI artifact with one tar+gzip layer.',
        {
          rules: [
            {
              rule: '[has(self.tag), has(self.semver), has(self.digest)].filter(set, set).size() == 1',
              message: 'set exactly one of tag, semver and digest',
            },
          ],
        },
      ),
    ),
    helm: optional(
      object(
        {
          chart: text('Name of the chart in a chart repository, or its directory in a Git repository.', {
            maxLength: 1024,
            minLength: 1,
          }),
          version: optional(text('Chart version or range, e.g. `~1.4`. Defaults to the latest version.')),
          repo: object(
            {
              url: optional(
                text('URL of a chart repository (https://) or registry (oci://registry/path).', { maxLength: 2048 }),
              ),
              git: optional(object(git, 'A Git repository that holds the chart.')),
              secretRef,
            },
            'Repository of the chart.',
            { rules: [{ rule: 'has(self.url) != has(self.git)', message: 'set either url or git' }] },
          ),
          releaseName: optional(
            text('Value of `.Release.Name`. Defaults to the name of the Release.', { maxLength: 53 }),
          ),
          values: optional(
            anyMap('Helm values. They override those of valueFiles and valuesFrom, except for a targetPath.'),
          ),
          valueFiles: optional(
            list(
              text('Path of a YAML file.', { maxLength: 1024, minLength: 1 }),
              'Files with Helm values: `values-prod.yaml` or `../prod.yaml` relative to the chart, `/envs/prod.yaml` from the root of its Git repository, or `$values/prod.yaml` in valuesRepo. Later files override earlier ones.',
              { maxItems: 32 },
            ),
          ),
          valuesRepo: optional(object(git, 'A Git repository that holds the valueFiles that start with `$values/`.')),
          ignoreMissingValueFiles: optional(boolean('Skips valueFiles that do not exist.')),
          valuesFrom: optional(
            list(
              object({
                kind: enumOf(['ConfigMap', 'Secret'], 'Kind of the object that holds the values.'),
                name: text('Name of the object, in the namespace of the Release.'),
                key: text('Key that holds the values as YAML.', { default: 'values.yaml' }),
                targetPath: optional(
                  text(
                    'Sets this one value from the key, as `helm --set` does, e.g. `auth.password` or `hosts[0].name`. A backslash escapes a dot.',
                    { minLength: 1 },
                  ),
                ),
                optional: boolean('Whether the values may be missing.', { default: false }),
              }),
              'References to Helm values. They override valueFiles, and later entries override earlier ones.',
              { maxItems: 32 },
            ),
          ),
          dependencyRepos: optional(
            list(
              object({
                url: text('URL of the repository, as in Chart.yaml.', { maxLength: 2048, minLength: 1 }),
                secretRef: object(
                  { name: text('A Secret in the namespace of the Release.') },
                  'Credentials for the repository.',
                ),
              }),
              'Credentials for the dependencies of a chart in Git. Public repositories need no entry.',
              { maxItems: 16 },
            ),
          ),
          skipCrds: optional(boolean('Leaves out the `crds/` directories of the chart and its subcharts.')),
        },
        'A Helm chart.',
      ),
    ),
  },
  'Source of the objects. Set exactly one field.',
  {
    rules: [
      {
        rule: '[has(self.inline), has(self.configMap), has(self.git), has(self.oci), has(self.helm)].filter(set, set).size() == 1',
        message: 'set exactly one of inline, configMap, git, oci and helm',
      },
    ],
  },
);

const kustomize = object(
  {
    path: optional(text('Directory of the kustomization. Defaults to the path of the source.', { maxLength: 1024 })),
    patches: optional(
      list(
        object({
          patch: text('A strategic-merge or JSON 6902 patch, as YAML.', { maxLength: 65_536 }),
          target: optional(
            object({
              group: optional(text('API group.')),
              version: optional(text('API version.')),
              kind: optional(text('Kind.')),
              name: optional(text('Name.')),
              namespace: optional(text('Namespace.')),
              labelSelector: optional(text('Label selector in kubectl syntax.', { maxLength: 1024 })),
              annotationSelector: optional(text('Selector for annotations, in the same syntax.', { maxLength: 1024 })),
            }),
          ),
        }),
        'Patches, applied in order.',
        { maxItems: 100 },
      ),
    ),
    images: optional(
      list(
        object({
          name: text('Image name as it appears in the source.', { maxLength: 512 }),
          newName: optional(text('Replacement for the image name.', { maxLength: 512 })),
          newTag: optional(text('Replacement for the tag.', { maxLength: 128 })),
          digest: optional(text('Digest that replaces the tag.', { maxLength: 128 })),
        }),
        'Images to replace.',
        { maxItems: 100 },
      ),
    ),
    namePrefix: optional(text('Prefix added to all object names.')),
    nameSuffix: optional(text('Suffix added to all object names.')),
    namespace: optional(text('Namespace set on all objects.', { maxLength: 63 })),
  },
  'Overrides applied with `kubectl kustomize` to a git or oci source, or to the output of a chart.',
);

const drift = object(
  {
    mode: enumOf(
      ['Correct', 'Warn', 'Off'],
      'Correct reverts drift, Warn only reports it, and Off disables detection.',
      { default: 'Correct' },
    ),
    ignore: optional(
      list(
        object({
          group: optional(text('API group to match. Defaults to any.')),
          kind: optional(text('Kind to match. Defaults to any.', { maxLength: 63 })),
          namespace: optional(text('Namespace to match. Defaults to any.', { maxLength: 63 })),
          name: optional(text('Name to match. Defaults to any.')),
          paths: list(
            text('A JSON pointer, e.g. /spec/replicas.', { maxLength: 1024, pattern: '^/' }),
            'Fields to ignore.',
            {
              maxItems: 50,
            },
          ),
        }),
        'Fields excluded from drift detection, such as those that another controller manages.',
        { maxItems: 50 },
      ),
    ),
  },
  'Detection and correction of changes made outside the Release.',
  { default: {} },
);

const kubeConfigSecret = object({
  name: text('A Secret in the namespace of the Release.'),
  key: optional(text('Key that holds the kubeconfig. Defaults to `value`, then `value.yaml`.')),
});

const specFields = {
  source,
  kustomize: optional(kustomize),
  decryption: optional(
    object(
      {
        provider: enumOf(['sops'], 'Tool that encrypted the files.', { default: 'sops' }),
        secretRef: object(
          { name: text('A Secret in the namespace of the Release.', { minLength: 1 }) },
          'Secret with age identities, in keys that end in `.agekey`.',
        ),
      },
      'Decrypts manifests, Kustomize inputs and Helm values. If unset, encrypted files are rejected.',
    ),
  ),
  target: optional(
    object(
      {
        kubeConfig: optional(object({ secretRef: kubeConfigSecret })),
        namespace: optional(
          text('Namespace for objects that have none. Defaults to the namespace of the Release.', { maxLength: 63 }),
        ),
      },
      'Cluster to deploy to. Defaults to the cluster that the operator runs in.',
    ),
  ),
  serviceAccountName: optional(
    text(
      'ServiceAccount in the namespace of the Release to impersonate on the target cluster. If unset, empty or null, defaults to `deployer`, or to the user of the kubeconfig.',
      { nullable: true, pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$' },
    ),
  ),
  suspend: boolean('Suspends fetching, attempts and drift correction. Health and drift are still reported.', {
    default: false,
  }),
  dependsOn: optional(
    list(
      object({
        name: text('Name of the Release to wait for.', { maxLength: 200 }),
        namespace: optional(text('Its namespace. Defaults to the namespace of this Release.', { maxLength: 63 })),
      }),
      'Releases that must be ready before this one is applied.',
      { maxItems: 100 },
    ),
  ),
  syncPolicy: object(
    {
      interval: duration('Interval at which the source and a healthy Release are checked.', '5m', '1s'),
      retryInterval: duration('Delay before a failed attempt is retried. Doubles up to 10m.', '30s', '1s'),
      timeout: duration('Timeout of a whole attempt.', '10m', '1s'),
      prune: boolean('Deletes objects that are no longer in the render.', { default: true }),
      allowEmpty: boolean('Allows a render without objects.', { default: false }),
      force: boolean('Recreates an object if an immutable field changes.', { default: false }),
      conflicts: enumOf(['Abort', 'Force'], 'Action to take if another field manager owns a field.', {
        default: 'Force',
      }),
      drift,
    },
    'When and how to apply.',
    { default: {} },
  ),
  healthAssessment: optional(
    object(
      {
        globalRuleSetSelector: optional(
          labelSelector('Selects GlobalHealthRuleSets. Unset selects none, and {} selects all.'),
        ),
        localRuleSetSelector: optional(
          labelSelector(
            'Selects HealthRuleSets in the namespace of the Release. Unset selects none, and {} selects all.',
          ),
        ),
        deadline: optional(
          text('Time that an object may be unhealthy before it is Degraded, e.g. `5m`.', { maxLength: 64 }),
        ),
        failFast: boolean('Marks an object Degraded immediately if a rule reports that it will not recover.', {
          default: false,
        }),
      },
      'Health rules and deadline. If unset, health is not assessed.',
    ),
  ),
  remediation: optional(
    object(
      {
        retries: integer('Number of retries after the first attempt.', { minimum: 0, maximum: 10, default: 0 }),
        rollback: boolean('Rolls back to the last healthy render when no retries remain.', { default: false }),
        settle: duration('Time that a state must persist before remediation acts on it.', '30s'),
      },
      'Automatic remediation of failures. Disabled if unset.',
    ),
  ),
  historyLimit: integer('Maximum number of entries in status.history.', { minimum: 1, maximum: 50, default: 10 }),
};

const spec = object(specFields, '', {
  rules: [
    {
      rule: '!has(self.kustomize) || has(self.source.git) || has(self.source.oci) || has(self.source.helm)',
      message: 'kustomize requires a git, oci or helm source',
    },
    {
      rule: '!has(self.kustomize) || !has(self.kustomize.path) || !has(self.source.helm)',
      message: 'kustomize.path does not apply to a helm source; remove it',
    },
  ],
});

const rendered = {
  renderRef: text('The digest of the render.', { maxLength: 80 }),
  revision: text('Human-readable revision of the source.', { maxLength: 1024 }),
  time: time('Time at which the render reached this stage.'),
};

const phase = enumOf(['PreSync', 'Waves', 'PostSync', 'Prune', 'Done'], 'Current phase of the attempt.');

const outcome = enumOf(
  ['Succeeded', 'ApplyFailed', 'HookFailed', 'WaveDegraded', 'WaveTimedOut', 'PruneFailed', 'Conflict', 'Superseded'],
  'Outcome of the attempt. Unset while it is in progress.',
);

const status = object({
  observedGeneration: optional(integer('Last generation that was attempted.')),
  conditions: optional(conditions),
  lastAttempted: optional(
    object({
      ...rendered,
      attempt: integer('Number of the attempt, starting at 1 for each render.', { minimum: 1 }),
      total: integer('Number of objects in the render, excluding hooks.', { minimum: 0 }),
      phase,
      wave: optional(integer('Current wave.')),
      outcome: optional(outcome),
      failures: optional(
        integer('Consecutive failed attempts of this render. Determines the back-off.', { minimum: 0 }),
      ),
      skipHooks: optional(
        boolean(
          'The attempt retries a render that has succeeded or takes over unchanged objects, so it runs no hooks.',
        ),
      ),
      upgrade: optional(
        boolean('The Release was installed by another tool or before it lost its status, so install hooks do not run.'),
      ),
      rejected: optional(boolean('The server rejected an object, so remediation does not retry the attempt.')),
      endedAt: optional(time('Time at which the attempt ended. The back-off counts from here.')),
    }),
  ),
  lastApplied: optional(object(rendered, 'Last render that was fully applied.')),
  lastHealthy: optional(object(rendered, 'Last render whose objects were all healthy.')),
  held: optional(
    object(
      {
        renderRef: text('Digest of the render that was restored.', { maxLength: 80 }),
        from: text('Digest of the render that was rolled back and is not applied again.', { maxLength: 80 }),
      },
      'Set while a rollback is in effect.',
    ),
  ),
  remediation: optional(
    object(
      {
        renderRef: text('Digest of the render that failed.', { maxLength: 80 }),
        retries: integer('Number of retries that this render has used.', { minimum: 0 }),
        cause: optional(text('Failure that led to the action, or to the rollback in effect.', { maxLength: 1024 })),
        action: optional(
          enumOf(
            ['Retry', 'Repeat', 'Rollback', 'Stop'],
            'Next action. Repeat is a retry that is not counted, and Stop means that remediation has stopped.',
          ),
        ),
        dueAt: optional(time('Time at which the action is due.')),
        message: optional(text('Details of the action.', { maxLength: 2048 })),
      },
      'Progress of spec.remediation for the desired render.',
    ),
  ),
  healthSummary: optional(
    object({
      total: integer('Total number of objects.'),
      healthy: integer('Number of Healthy objects.'),
      progressing: integer('Number of Progressing objects.'),
      degraded: integer('Number of Degraded objects.'),
      unknown: integer('Number of Unknown objects, including those not yet assessed.'),
      suspended: optional(integer('Never set.')),
    }),
  ),
  history: optional(
    list(
      object({
        renderRef: rendered.renderRef,
        revision: rendered.revision,
        generation: optional(integer('Generation of the Release when the attempt started.')),
        secretValues: optional(boolean('The render used values from Secrets, so diffs mask its objects.')),
        appliedAt: time('Time at which the attempt started.'),
        healthyAt: optional(time('Time at which all objects were first healthy.')),
        outcome: optional(outcome),
      }),
      'Recently attempted renders, newest first.',
      { maxItems: 50 },
    ),
  ),
  hooks: optional(
    list(
      object({
        name: text('Kind and name of the hook.', { maxLength: 512 }),
        phase: enumOf(['preSync', 'postSync', 'syncFail', 'preDelete', 'postDelete'], 'Phase in which the hook runs.'),
        renderRef: rendered.renderRef,
        state: enumOf(['Running', 'Succeeded', 'Failed'], 'State of the hook.'),
        startedAt: time('Time at which the hook was created.'),
        completedAt: optional(time('Time at which the hook finished.')),
        message: optional(text('Details of the state.', { maxLength: 1024 })),
      }),
      'Hooks of the last attempt.',
      { maxItems: 200 },
    ),
  ),
  target: optional(
    object(
      {
        type: enumOf(['Home', 'Remote'], 'Whether the cluster is the one that the operator runs in.'),
        secretRef: optional(kubeConfigSecret),
        clusterUid: optional(
          text('UID of the namespace kube-system on a remote cluster, if the kubeconfig can read it.'),
        ),
        unreachableSince: optional(time('Start of the outage that delays the deletion of the Release.')),
      },
      'Cluster that the Release is applied to. Follows `spec.target.kubeConfig` as long as that names the same cluster.',
    ),
  ),
  blockedSyncRequest: optional(text('Value of the sync-requested annotation whose attempt could not start.')),
  lastSyncRequest: optional(text('Last handled value of the sync-requested annotation.')),
});

/** The fields that identify a commit of a Git repository. */
export const gitRepository = { url: git.url, ref: git.ref, secretRef };
export const releaseSpec = spec;
export const releaseStatus = status;
export type ReleaseSpec = Infer<typeof spec>;
export type ReleaseStatus = Infer<typeof status>;
