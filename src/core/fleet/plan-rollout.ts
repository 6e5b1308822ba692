import { type Fleet, GROUP } from '../api/index.ts';
import { fieldAt } from '../object/fields.ts';
import type { Steps } from '../object/steps.ts';
import { millisecondsOf } from '../release/attempt/sync-timings.ts';
import type { Generated, Member } from './member.ts';
import { type MemberState, type MemberStatus, memberState, NOT_RECONCILED } from './member-state.ts';
import type { FleetPlan, LiveReleases } from './plan.ts';
import { planPrune } from './plan-prune.ts';

/** Annotation of a Release: if "true", the rollout doesn't wait for it. */
const FLEET_SKIP = `${GROUP}/fleet-skip`;

interface Assessed extends MemberState {
  readonly member: Member;
  readonly skipped: boolean;
}

interface Wave {
  readonly name?: string;
  readonly maxParallel?: number;
  readonly soak?: string;
}

/** Decides which Releases change now. The position of a rollout isn't stored: it follows from the Releases. */
export function* planRollout(fleet: Fleet, generated: Generated, live: LiveReleases, now: number): Steps<FleetPlan> {
  const { waves: named = [] } = fleet.spec;
  const waves: readonly Wave[] = [...named, named.length === 0 ? {} : { name: '(rest)' }];
  const rows: MemberStatus[] = [];
  const writes: Member[] = [];
  let until = Number.POSITIVE_INFINITY;
  let problem: FleetPlan['problem'];
  let blocker: Wave | undefined;
  for (const [index, wave] of waves.entries()) {
    const options = { fleet: fleet.metadata.name, soak: millisecondsOf(wave.soak ?? '', 0), now };
    const assessed: Assessed[] = [];
    for (const member of generated.members.filter((one) => one.wave === index)) {
      const object = live.get(member.metadata.name);
      const skipped = fieldAt(object, 'metadata', 'annotations', FLEET_SKIP) === 'true';
      assessed.push({ ...memberState(member, object, options), member, skipped });
      yield;
    }
    const due = blocker === undefined ? dueIn(wave, assessed) : [];
    const waiting =
      blocker === undefined
        ? `waiting for its turn (maxParallel is ${wave.maxParallel})`
        : `waiting for wave ${blocker.name}`;
    writes.push(...due.map(({ member }) => member));
    rows.push(
      ...assessed.map((one) =>
        rowOf(due.includes(one) ? { ...one, state: 'Progressing', message: NOT_RECONCILED } : one, wave, waiting),
      ),
    );
    until = Math.min(until, ...assessed.flatMap((one) => one.until ?? []));
    // Skipping an empty wave would let a typo in a selector remove the canary.
    const isEmpty = assessed.length === 0 && generated.members.some((one) => one.wave > index);
    if (isEmpty)
      problem ??= {
        reason: 'WaveEmpty',
        message: `wave ${wave.name} selects no Release and holds back later waves; fix or remove spec.waves[${index}]`,
      };
    if (isEmpty || assessed.some(isAwaited)) blocker ??= wave;
  }
  const prune = planPrune(fleet, { ...generated, isRolledOut: blocker === undefined }, live, now);
  return {
    rows: [...rows, ...prune.rows],
    writes,
    deletions: prune.deletions,
    problem: problem ?? prune.problem,
    until: Math.min(until, prune.until),
  };
}

function isAwaited({ state, skipped }: Assessed): boolean {
  return state !== 'Ready' && !skipped;
}

/** Returns the Releases of an open wave to write. The order is fixed, so a stale cache selects the same ones again. */
function dueIn({ maxParallel = Number.POSITIVE_INFINITY }: Wave, assessed: readonly Assessed[]): readonly Assessed[] {
  let running = assessed.filter((one) => isAwaited(one) && one.state !== 'Waiting').length;
  const due: Assessed[] = [];
  for (const one of assessed.filter(({ state }) => state === 'Waiting')) {
    if (running >= maxParallel) break;
    due.push(one);
    if (!one.skipped) running += 1;
  }
  return due;
}

function rowOf({ member, state, message: detail, skipped }: Assessed, wave: Wave, waiting: string): MemberStatus {
  const message = [skipped && '(skipped)', state === 'Waiting' ? waiting : detail].filter(Boolean).join(' ');
  return {
    name: member.metadata.name,
    ...(wave.name === undefined ? {} : { wave: wave.name }),
    state,
    ...(message === '' ? {} : { message }),
  };
}
