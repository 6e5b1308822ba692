import { field } from '../../core/object/fields.ts';
import { readMetadata } from '../../core/object/metadata.ts';
import {
  exclusiveSelector,
  isReconciledByK0rdent,
  selectsServiceSet,
  serviceSetLabels,
} from '../../core/services/index.ts';
import type { ResourceType } from '../../ports/cluster.ts';
import { isAccessDenied } from '../../ports/errors.ts';
import { ADAPTER_LABEL } from '../install/k0rdent-provider.ts';
import { NAME } from '../install/names.ts';
import type { ClusterConnection } from '../live/connection.ts';
import type { Check } from '../printers/doctor.ts';
import type { CheckScope } from './check-installation.ts';

const SUBJECT = 'services';

/**
 * Checks that exactly one adapter reconciles the ServiceSets of each provider: two would write the same status and
 * Profiles.
 */
export async function* checkServices(
  { listAll }: ClusterConnection,
  types: readonly ResourceType[],
  { timeout }: CheckScope,
): AsyncGenerator<Check> {
  const type = types.find(({ group, kind }) => group === 'k0rdent.mirantis.com' && kind === 'StateManagementProvider');
  if (type === undefined) return;
  let providers: Awaited<ReturnType<typeof listAll>>;
  try {
    providers = await listAll({ type, namespace: '' }, timeout === undefined ? {} : { timeout });
  } catch (error) {
    if (!isAccessDenied(error)) throw error;
    const text = 'you cannot list statemanagementproviders, so the adapters of k0rdent were not checked';
    yield { state: 'warning', subject: SUBJECT, text };
    return;
  }
  const own = providers.filter((provider) => field(field(provider['spec'], 'adapter'), 'name') === NAME);
  const shared = own.filter(isReconciledByK0rdent);
  for (const provider of shared) {
    const { name } = readMetadata(provider);
    const labels = serviceSetLabels(provider);
    const selector = exclusiveSelector(Object.keys(labels).length === 0 ? { [ADAPTER_LABEL]: name } : labels);
    const text =
      `k0rdent's own adapter also reconciles the ServiceSets of the provider ${name}; to prevent that, set spec.selector of the provider to ` +
      JSON.stringify(selector);
    yield { state: 'problem', subject: SUBJECT, text };
  }
  for (const provider of providers.filter((one) => !own.includes(one) && !isReconciledByK0rdent(one))) {
    const text = `no adapter reconciles the ServiceSets of the provider ${readMetadata(provider).name}; remove the expression that contradicts matchLabels from its spec.selector`;
    if (selectsServiceSet(provider, serviceSetLabels(provider))) yield { state: 'problem', subject: SUBJECT, text };
  }
  if (own.length > 0 && shared.length === 0) {
    yield { state: 'ok', subject: SUBJECT, text: "k0rdent's own adapter ignores the ServiceSets of convoy" };
  }
}
