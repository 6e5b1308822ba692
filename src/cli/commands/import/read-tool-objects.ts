import { TOOL_KINDS, type Tool } from '../../../core/import/convert.ts';
import { SOURCE_GROUP, SOURCE_KINDS } from '../../../core/import/flux-source.ts';
import { asMap, asString, fieldAt, refOf } from '../../../core/object/fields.ts';
import type { KubernetesObject } from '../../../core/object/kubernetes-object.ts';
import { flatten } from '../../../core/release/normalise.ts';
import type { CommandContext } from '../../command-context.ts';
import type { ClusterFlags } from '../../options/cluster-flags.ts';
import { readRuleDocuments } from '../../read-inputs.ts';
import { failWithProblems } from '../../terminal.ts';
import { type ClusterSession, withCluster } from '../with-cluster.ts';

/** Raw flags of `import argocd` and `import flux`. */
export interface ConvertFlags extends ClusterFlags {
  readonly filename?: readonly string[];
  readonly allNamespaces?: boolean;
}

/** Reads a tool's objects and the sources that they refer to. Returns the exit code if a file is unreadable. */
export async function readToolObjects(
  tool: Tool,
  flags: ConvertFlags,
  context: CommandContext,
): Promise<readonly KubernetesObject[] | number> {
  if (flags.filename === undefined) {
    return withCluster(`import ${tool}`, flags, context, (session) =>
      readCluster(session, tool, flags.allNamespaces === true ? '' : session.connection.namespace),
    );
  }
  // A repository also holds documents that aren't objects, such as Helm values.
  const { documents, problems } = await readRuleDocuments(flags.filename, context.io.files);
  if (problems.length > 0) return failWithProblems(context.io, problems);
  const namespace = flags.namespace || (tool === 'argocd' ? 'argocd' : 'default');
  return documents
    .flatMap(({ value }) => [...flatten(asMap(value))])
    .map((object) => ({
      ...object,
      metadata: { ...asMap(object['metadata']), namespace: refOf(object).namespace || namespace },
    }));
}

async function readCluster(
  session: ClusterSession,
  tool: Tool,
  namespace: string,
): Promise<readonly KubernetesObject[]> {
  const objects = (await Promise.all(TOOL_KINDS[tool].map((kind) => listKind(session, kind, namespace)))).flat();
  if (tool === 'argocd') return objects;
  const refs = objects.flatMap(({ spec }) =>
    [['sourceRef'], ['chartRef'], ['chart', 'spec', 'sourceRef']].map((path) => fieldAt(spec, ...path, 'namespace')),
  );
  const namespaces = namespace === '' ? [''] : [...new Set(refs.map((one) => asString(one) || namespace))];
  const lists = namespaces.flatMap((one) =>
    SOURCE_KINDS.map((kind) => listKind(session, { group: SOURCE_GROUP, kind }, one)),
  );
  return [...objects, ...(await Promise.all(lists)).flat()];
}

/** Lists the objects of a kind in its preferred version; none if it isn't served. */
export async function listKind(
  { connection, call }: ClusterSession,
  { group, kind }: Readonly<Record<'group' | 'kind', string>>,
  namespace: string,
): Promise<readonly KubernetesObject[]> {
  const type = await connection.cluster.discovery.kind(group, kind);
  return type === undefined ? [] : connection.listAll({ type, namespace }, call);
}
