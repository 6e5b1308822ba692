import type { Fleet, FleetSpec } from '../../core/api/index.ts';
import { type ClusterSecret, type Element, elementsOf } from '../../core/fleet/elements.ts';
import { type ExpandedRelease, expandTemplate } from '../../core/fleet/expand-template.ts';
import { FleetError } from '../../core/fleet/fleet-error.ts';
import type { Generated } from '../../core/fleet/member.ts';
import type { FleetPlan, LiveReleases } from '../../core/fleet/plan.ts';
import { planRollout } from '../../core/fleet/plan-rollout.ts';
import { canonicalJson } from '../../core/object/canonical-json.ts';
import { ApiError } from '../../ports/errors.ts';
import { SourceError } from '../../ports/renderer.ts';
import { inThrottledSlices, mapSteps } from '../../runtime/in-slices.ts';
import { sha256 } from '../../runtime/sha256.ts';
import { FleetSources, type FleetSourcesOptions } from './fleet-sources.ts';
import { listFolders } from './list-folders.ts';

/**
 * Returns all Releases of a Fleet, never a part of them. The controller and the preview both use it.
 * @throws FleetError or TransportError
 */
export async function generate(
  spec: FleetSpec,
  secrets: readonly ClusterSecret[],
  options: FleetSourcesOptions,
): Promise<Generated> {
  const sources = new FleetSources(options);
  const elements: Element[] = [];
  let emptyGenerator: string | undefined;
  for (const [index, generator] of spec.generators.entries()) {
    const path = `spec.generators[${index}]`;
    const found = await withErrorPrefix(path, async () =>
      elementsOf(generator, generator.folders && (await listFolders(generator.folders, sources)), secrets),
    );
    if (found.length === 0) emptyGenerator ??= path;
    elements.push(...found);
  }
  const expanded = await inThrottledSlices(expandTemplate(spec, elements));
  const releases = spec.waves?.length ? await pinSources(expanded, sources) : expanded;
  const members = await inThrottledSlices(
    mapSteps(releases, (one) => ({
      ...one,
      digest: sha256(canonicalJson([one.metadata, one.spec])).slice(-32),
    })),
  );
  return { members, emptyGenerator };
}

/** Returns the plan for the generated Releases without blocking the event loop. */
export function planFleet(fleet: Fleet, generated: Generated, live: LiveReleases, now: number): Promise<FleetPlan> {
  return inThrottledSlices(planRollout(fleet, generated, live, now));
}

/** Pins the sources, so that a new commit reaches a Release only as a change of its spec, which waves hold back. */
async function pinSources(
  releases: readonly ExpandedRelease[],
  sources: FleetSources,
): Promise<readonly ExpandedRelease[]> {
  const result: ExpandedRelease[] = [];
  for (const release of releases) {
    const source = await withErrorPrefix(`source of Release ${release.metadata.name}`, () =>
      sources.pin(release.spec.source),
    );
    result.push({ ...release, spec: { ...release.spec, source } });
  }
  return result;
}

/** Rethrows the failures that a user can fix as a FleetError that starts with `where`. */
async function withErrorPrefix<Result>(where: string, work: () => Promise<Result>): Promise<Result> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof FleetError || error instanceof SourceError || error instanceof ApiError)) throw error;
    throw new FleetError(`${where}: ${error.message}`, { cause: error });
  }
}
