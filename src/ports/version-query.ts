import type { SourceSpecs } from '../core/source/source-kinds.ts';
import type { RemoteSource } from './renderer.ts';

/** Returns the part of a source that determines its version, without the directory, values or Secret name. */
export function versionQueryOf(source: RemoteSource): RemoteSource {
  switch (source.kind) {
    case 'git':
      return { kind: 'git', git: repositoryOf(source.git) };
    case 'oci': {
      const { path: _path, secretRef: _secretRef, ...oci } = source.oci;
      return { kind: 'oci', oci };
    }
    case 'helm': {
      const { chart, version } = source.helm;
      const { secretRef: _, ...repo } = source.helm.repo;
      if (repo.git !== undefined) return { kind: 'git', git: repositoryOf(repo.git) };
      // Namespaces don't share this poll, because an index waits for its namespace's turn to be parsed.
      const { namespace } = source;
      return { kind: 'helm', namespace, helm: { chart, repo, ...(version === undefined ? {} : { version }) } };
    }
  }
}

function repositoryOf({ url, ref }: SourceSpecs['git']): SourceSpecs['git'] {
  return ref === undefined ? { url } : { url, ref };
}
