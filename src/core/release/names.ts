/** Labels, annotations, finalizers and field managers of Releases and their objects. */

const PREFIX = 'convoy.kumodo.io/';

// Annotations that users set on rendered objects.
export const SYNC_WAVE = `${PREFIX}sync-wave`;
export const HOOK = `${PREFIX}hook`;
export const HOOK_RUN_AFTER = `${PREFIX}hook-run-after`;
export const HOOK_DELETE_POLICY = `${PREFIX}hook-delete-policy`;
export const HOOK_ON_ROLLBACK = `${PREFIX}hook-on-rollback`;
export const IGNORE_HEALTH = `${PREFIX}ignore-health`;
export const DEADLINE = `${PREFIX}deadline`;
export const PRUNE = `${PREFIX}prune`;
export const ADOPT = `${PREFIX}adopt`;

// Equivalent annotations of other tools.
export const ARGO_SYNC_WAVE = 'argocd.argoproj.io/sync-wave';
export const ARGO_HOOK = 'argocd.argoproj.io/hook';
export const ARGO_HOOK_DELETE_POLICY = 'argocd.argoproj.io/hook-delete-policy';
export const ARGO_SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';
export const ARGO_TRACKING_ID = 'argocd.argoproj.io/tracking-id';
export const FLUX_PRUNE = 'kustomize.toolkit.fluxcd.io/prune';
export const HELM_HOOK = 'helm.sh/hook';
export const HELM_HOOK_WEIGHT = 'helm.sh/hook-weight';
export const HELM_HOOK_DELETE_POLICY = 'helm.sh/hook-delete-policy';
export const HELM_RESOURCE_POLICY = 'helm.sh/resource-policy';

// Labels and annotations that convoy sets on applied objects.
export const MANAGED_BY_LABEL = 'app.kubernetes.io/managed-by';
export const MANAGED_BY = 'convoy';
/** Label with 16 hex digits, for server-side filtering. Only RELEASE_ID proves ownership. */
export const RELEASE_LABEL = `${PREFIX}release`;
/** Annotation: `<installation>/<namespace>/<name>`. */
export const RELEASE_ID = `${PREFIX}release-id`;
/** Annotation of a hook object: `<render12>-<attempt>`. Identifies the run after a restart. */
export const HOOK_RUN = `${PREFIX}hook-run`;

// Annotations of a Release.
export const ROLLBACK_TO = `${PREFIX}rollback-to`;
export const SYNC_REQUESTED = `${PREFIX}sync-requested`;
/** Each new value triggers a fetch. Separate from SYNC_REQUESTED, so that a push can't overwrite a pending sync. */
export const FETCH_REQUESTED = `${PREFIX}fetch-requested`;
export const SKIP_HOOKS = `${PREFIX}skip-hooks`;
export const ORPHAN = `${PREFIX}orphan`;
/** Marks a Release whose objects another tool has installed. */
export const TAKE_OVER = `${PREFIX}take-over`;
/** Overrides TAKE_OVER. It is separate, so that applying the Release's manifest again doesn't undo a hand-over. */
export const HANDED_OVER = `${PREFIX}handed-over`;
/** `<kind>/<namespace>/<name>` of the Application, Kustomization or HelmRelease that the Release replaces. */
export const IMPORTED_FROM = `${PREFIX}imported-from`;
/** Annotation of that object: the settings that the hand-over has replaced, as JSON. */
export const PAUSED_SETTINGS = `${PREFIX}paused-settings`;
/** Annotation of that object: another namespace whose Releases may replace it. */
export const HAND_OVER_TO = `${PREFIX}hand-over-to`;

// Annotations and type of the Secrets that store renders.
export const RENDER_SECRET_PREFIX = 'convoy-render-';
export const RENDER_SECRET_TYPE = `${PREFIX}render`;
/** The uid of the Release that the render is stored for. */
export const RELEASE_UID = `${PREFIX}release-uid`;
export const RENDER_REF = `${PREFIX}render-ref`;
/** `<chunk>/<count>`, 1-based. */
export const RENDER_CHUNK = `${PREFIX}render-chunk`;
/** Digest of the inputs that last produced the render. The source isn't rendered again until it changes. */
export const RENDER_INPUTS = `${PREFIX}render-inputs`;
/** Size of the render in characters, used to estimate its memory before loading it. */
export const RENDER_SIZE = `${PREFIX}render-size`;
/** Human-readable source revision. */
export const RENDER_REVISION = `${PREFIX}render-revision`;

export const RELEASE_FINALIZER = `${PREFIX}release`;
export const INVENTORY_FINALIZER = `${PREFIX}inventory`;

// Field managers. An apply removes the fields that its manager no longer sends, so each controller has its own.
export const CONTROLLER_MANAGER = 'convoy-controller';
export const OBSERVER_MANAGER = 'convoy-observer';
export const DRIFT_MANAGER = 'convoy-observer-drift';
