/** `repository[:tag][@digest]`, each part as it was written. */
export interface ImageReference {
  /** Includes the registry and its port. */
  readonly repository: string;
  readonly tag: string | undefined;
  readonly digest: string | undefined;
}

// The grammar of the OCI distribution specification.
const TAG = /^\w[\w.-]{0,127}$/;
const DIGEST = /^[a-z0-9]+(?:[.+_-][a-z0-9]+)*:[0-9a-fA-F]{32,}$/;
const REGISTRY = /^(?:[A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9a-fA-F:]+\])(?::\d+)?$/;
const PATH = /^[a-z0-9]+(?:(?:[./]|__?|-+)[a-z0-9]+)*$/;
const MAX_PATH = 255;

const DEFAULT_REGISTRY = 'docker.io';

export function isTag(text: string): boolean {
  return TAG.test(text);
}

/** Returns undefined if the text is not a valid reference. */
export function parseImage(text: string): ImageReference | undefined {
  const [name = '', digest, ...rest] = text.split('@');
  const colon = name.lastIndexOf(':');
  const hasTag = colon > name.lastIndexOf('/');
  const [repository, tag] = hasTag ? [name.slice(0, colon), name.slice(colon + 1)] : [name, undefined];
  const { registry, path } = splitRepository(repository);
  const isValid =
    rest.length === 0 &&
    REGISTRY.test(registry) &&
    path.length <= MAX_PATH &&
    PATH.test(path) &&
    (tag === undefined || isTag(tag)) &&
    (digest === undefined || DIGEST.test(digest));
  return isValid ? { repository, tag, digest } : undefined;
}

/** Returns the repository as a container runtime resolves it, with the default registry and its `library/` prefix. */
export function fullRepository({ repository }: ImageReference): string {
  const { registry, path } = splitRepository(repository);
  const host = registry.toLowerCase();
  if (host !== DEFAULT_REGISTRY && host !== `index.${DEFAULT_REGISTRY}`) return `${host}/${path}`;
  return `${DEFAULT_REGISTRY}/${path.includes('/') ? path : `library/${path}`}`;
}

/** Returns the tag that a reference stands for; undefined if it has only a digest. */
export function effectiveTag({ tag, digest }: ImageReference): string | undefined {
  return tag ?? (digest === undefined ? 'latest' : undefined);
}

function splitRepository(repository: string): { readonly registry: string; readonly path: string } {
  const slash = repository.indexOf('/');
  const first = repository.slice(0, slash);
  const isRegistry = slash >= 0 && (/[.:]/.test(first) || first === 'localhost');
  return isRegistry
    ? { registry: first, path: repository.slice(slash + 1) }
    : { registry: DEFAULT_REGISTRY, path: repository };
}
