import { type FleetSpec, fleetTemplate } from '../api/fleet.ts';
import { read } from '../api/read.ts';
import type { Steps } from '../object/steps.ts';
import { truncate } from '../object/text.ts';
import { checkCount, type Element, matcherOf } from './elements.ts';
import { FleetError } from './fleet-error.ts';
import { Substitution } from './variables.ts';

type Template = FleetSpec['template'];

/** The template with the variables of one element. */
export interface ExpandedRelease extends Template {
  /** Index in `spec.waves`, or its length for the final wave. */
  readonly wave: number;
  /** Approximate size (characters). */
  readonly size: number;
}

/** Maximum size (characters) of all Releases of a Fleet, which the operator keeps in memory. */
const MAX_TOTAL_SIZE = 8_000_000;
const RELEASE_NAME = /^(?=.{1,200}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/;

/** Returns a Release for each element, ordered by wave and name. Throws FleetError if any of them is invalid. */
export function* expandTemplate(spec: FleetSpec, elements: readonly Element[]): Steps<readonly ExpandedRelease[]> {
  checkCount(elements.length);
  if (/\{\{ *folder\./.test(spec.template.spec.serviceAccountName ?? '')) {
    throw new FleetError(
      'spec.template.spec.serviceAccountName uses a folder variable, so anyone who can push could choose it; take it from a list',
    );
  }
  const waves = (spec.waves ?? []).map(({ selector }, index) => matcherOf(selector, `spec.waves[${index}].selector`));
  const origins = new Map<string, string>();
  const releases: ExpandedRelease[] = [];
  let size = 0;
  for (const element of elements) {
    const origin = element.origin.join(', ');
    const substitution = new Substitution([...element.variables, spec.defaults ?? {}]);
    const release = withCluster(expand(spec.template, substitution, origin), element);
    const { name, labels = {} } = release.metadata;
    if (origins.has(name)) {
      throw new FleetError(
        `${origins.get(name)} and ${origin} both generate Release ${name}; add a variable to spec.template.metadata.name`,
      );
    }
    origins.set(name, origin);
    size += substitution.size;
    if (size > MAX_TOTAL_SIZE)
      throw new FleetError('the Releases are too large in total; move manifests and values to a repository');
    const wave = waves.findIndex((matches) => matches(labels));
    releases.push({ ...release, wave: wave < 0 ? waves.length : wave, size: substitution.size });
    yield;
  }
  return releases.sort((a, b) => a.wave - b.wave || (a.metadata.name < b.metadata.name ? -1 : 1));
}

function expand(template: Template, substitution: Substitution, origin: string): Template {
  try {
    const result = read(fleetTemplate, substitution.apply(template, 'spec.template'), 'spec.template');
    if ('problem' in result) throw new FleetError(`${result.problem}; quote the value of the variable`);
    const { name, labels = {} } = result.value.metadata;
    if (!RELEASE_NAME.test(name)) {
      throw new FleetError(
        `spec.template.metadata.name: "${truncate(name, 210)}" is not a valid name; use up to 200 lower-case letters, digits, dashes and dots`,
      );
    }
    matcherOf({ matchLabels: labels }, 'spec.template.metadata.labels');
    return result.value;
  } catch (error) {
    throw error instanceof FleetError ? new FleetError(`${origin}: ${error.message}`) : error;
  }
}

/** Targets the element's cluster unless the template names one. Otherwise all Releases would deploy to the home cluster. */
function withCluster({ metadata, spec }: Template, { cluster }: Element): Template {
  if (cluster === undefined) return { metadata, spec };
  return { metadata, spec: { ...spec, target: { kubeConfig: { secretRef: { name: cluster } }, ...spec.target } } };
}
