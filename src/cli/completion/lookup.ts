export interface Candidate {
  readonly value: string;
  readonly description?: string;
}

export type ClusterLookup =
  | { readonly of: 'types' | 'namespaces' | 'releases' | 'fleets' | 'serviceSets' }
  /** `type` is any name that kubectl accepts. */
  | { readonly of: 'objects'; readonly type: string }
  | { readonly of: 'renders'; readonly release: string };

/** A request for candidates from the cluster, the kubeconfig or the recovery API. */
export type Lookup = ClusterLookup | { readonly of: 'contexts' } | { readonly of: 'apps' };

/** Values of the flags typed so far, by their long names. */
export type TypedFlags = ReadonlyMap<string, string>;

/** Returns the candidates of a lookup, or none on a timeout or error. */
export type CandidateSource = (lookup: Lookup, flags: TypedFlags) => Promise<readonly Candidate[]>;
