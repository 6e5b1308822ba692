import { mayStillRun } from '../health/hook-result.ts';
import { isRebuilt } from '../inventory/index.ts';
import type { Observed } from './observed.ts';
import type { State } from './state.ts';

/**
 * Reports whether a state's action is safe for a Release that may have been changed, suspended or deleted meanwhile.
 * Such an action deletes nothing and leaves the target cluster alone, and its write to the Release fails on a conflict.
 */
export function toleratesStaleView(state: State, { entries, pages }: Observed): boolean {
  switch (state.kind) {
    case 'FinalizerMissing':
    case 'SourceDue':
    case 'RenderDue':
    case 'PhaseDone':
    case 'HealthUnrecorded':
    case 'Waiting':
    case 'Idle':
      return true;
    case 'AttemptDue':
      return state.cause === 'NewRender' && !entries.some(mayStillRun);
    case 'AttemptDone':
      return state.leftovers.length === 0 && !isRebuilt(pages);
    default:
      return false;
  }
}
