import type { CompiledRules } from '../../core/health/index.ts';
import type { Policy } from '../../core/recovery/policy.ts';
import type { CiProvider } from '../../ports/ci-provider.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { EventRecorder } from '../../ports/events.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Outbox } from '../../ports/outbox.ts';
import type { PodProbe } from '../../ports/pod-probe.ts';
import type { RecoveryMetrics } from '../../ports/recovery-metrics.ts';
import type { RecoveryStore } from '../../ports/recovery-store.ts';

export interface RecoveryOptions {
  readonly policy: Policy;
  readonly clock: Clock;
  readonly store: RecoveryStore;
  readonly cluster: Cluster;
  /** Undefined: retries are not possible. */
  readonly ci: CiProvider | undefined;
  /** The repository of the retries that MANA left in the store. */
  readonly repository: string | undefined;
  readonly probe: PodProbe;
  /** For `healthSource` cel or both. */
  readonly rules: CompiledRules;
  readonly outbox: Outbox;
  readonly events: EventRecorder;
  readonly metrics: RecoveryMetrics;
  readonly log: Logger;
  /** Whether audit records are logged as well as stored. */
  readonly logsAudit: boolean;
}
