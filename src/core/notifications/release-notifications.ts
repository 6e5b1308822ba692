import type { Release } from '../api/index.ts';
import { assertNever } from '../object/assert-never.ts';
import { gitSourceOf, repositoryId } from '../release/git-source.ts';
import type { Notification } from './notification.ts';
import { type ReleaseOutcome, type RenderId, releaseOutcome } from './release-outcome.ts';

/** The last notified state of a Release. Empty for a new one. */
export interface Notified {
  readonly state?: ReleaseOutcome['state'];
  readonly renderRef?: string | undefined;
  /** ms since 1970. Grows with each transition, which makes ids unique. */
  readonly at?: number;
  /** The render that was last deployed or restored. */
  readonly running?: RenderId | undefined;
  /** Set from a failure until the recovery. */
  readonly incidentId?: string | undefined;
}

export interface Transition {
  readonly notified: Notified;
  readonly notifications: readonly Notification[];
}

/** Returns what to notify about a Release; undefined if nothing has changed since `last`. */
export function releaseTransition(release: Release, last: Notified, now: number): Transition | undefined {
  const outcome = releaseOutcome(release, last.state === 'failed' || last.state === 'rolledBack', now);
  if (outcome === undefined) return undefined;
  const { state, render, reason, message } = outcome;
  if (state === last.state && render?.renderRef === last.renderRef) return undefined;
  // Suspending a Release clears a source failure from Ready, but that isn't a recovery.
  const wasBlocked = last.state === 'failed' && last.renderRef === undefined;
  if (wasBlocked && state === 'healthy' && release.spec.suspend) return undefined;
  const { uid, namespace, name } = release.metadata;
  const at = Math.max(now, (last.at ?? 0) + 1);
  const incidentId = last.incidentId ?? (state === 'failed' ? `${uid}-${at}` : undefined);
  const subject = { kind: 'Release', namespace, name } as const;
  const common = {
    at,
    subject,
    reason,
    message,
    incidentId,
    version: render?.revision,
    commit: commitOf(release, render),
  };
  return {
    notified: {
      state,
      renderRef: render?.renderRef,
      at,
      running: state === 'failed' ? last.running : render,
      incidentId: state === 'healthy' ? undefined : incidentId,
    },
    notifications: eventsOf(release, outcome, last).map((event) => ({
      id: `${uid}-${at}-${event.type}`,
      ...common,
      ...event,
    })),
  };
}

/** Returns the state in which everything that has happened to a Release so far counts as notified. */
export function alreadyNotified(release: Release, now: number): Notified {
  const { spec, status } = release;
  const past = { running: spec.healthAssessment === undefined ? status.lastApplied : status.lastHealthy };
  return releaseTransition(release, past, now)?.notified ?? past;
}

type Event = Pick<Notification, 'type' | 'severity' | 'previousVersion' | 'commit'>;

function eventsOf(release: Release, { state, render }: ReleaseOutcome, last: Notified): readonly Event[] {
  const { held, history } = release.status;
  switch (state) {
    case 'failed':
      return [{ type: 'failed', severity: render === undefined ? 'warning' : 'critical' }];
    case 'rolledBack': {
      const rejected = history?.find(({ renderRef }) => renderRef === held?.from);
      return [
        {
          type: 'rolledBack',
          severity: 'warning',
          previousVersion: rejected?.revision,
          commit: commitOf(release, rejected),
        },
      ];
    }
    case 'healthy': {
      const events: Event[] = [];
      if (render?.renderRef !== last.running?.renderRef) {
        events.push({ type: 'deployed', severity: 'info', previousVersion: last.running?.revision });
      }
      if (last.incidentId !== undefined) events.push({ type: 'recovered', severity: 'info' });
      return events;
    }
    default:
      return assertNever(state);
  }
}

function commitOf({ spec }: Release, render: RenderId | undefined): Notification['commit'] {
  const repository = repositoryId(gitSourceOf(spec)?.url ?? '');
  // The revision of a chart's values may follow.
  const sha = /(?:^|@)sha(?:1|256):([0-9a-f]{40,64})(?: |$)/.exec(render?.revision ?? '')?.[1];
  return repository === undefined || sha === undefined ? undefined : { repository, sha };
}
