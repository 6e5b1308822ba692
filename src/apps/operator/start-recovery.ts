import { gitHubProvider } from '../../adapters/ci/github/index.ts';
import { cdEventsNotifier } from '../../adapters/notifiers/cdevents.ts';
import { commitStatusNotifier } from '../../adapters/notifiers/commit-status.ts';
import { slackNotifier } from '../../adapters/notifiers/slack.ts';
import { webhookNotifier } from '../../adapters/notifiers/webhook.ts';
import { podProbe } from '../../adapters/pod-probe/index.ts';
import { catalogue } from '../../catalogue/index.ts';
import { createOutbox } from '../../controllers/notifications/outbox.ts';
import { releaseNotificationController } from '../../controllers/notifications/release-notifications.ts';
import { auditDelivery } from '../../controllers/recovery/records.ts';
import { RecoveryEngine } from '../../controllers/recovery/recovery-engine.ts';
import { pushHandler } from '../../controllers/release/push.ts';
import { compileRuleSets } from '../../core/health/index.ts';
import { PrometheusRecoveryMetrics } from '../../http/recovery/metrics.ts';
import { serveRecoveryApi } from '../../http/recovery/serve.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Notifier } from '../../ports/notifier.ts';
import type { Informer } from '../../runtime/informer.ts';
import { aborted } from '../../runtime/pause.ts';
import { openStore } from '../recovery/open-store.ts';
import type { RecoveryConfig } from '../recovery/recovery-config.ts';
import type { RecoverySettings } from '../recovery/settings.ts';
import { version } from '../version.ts';
import type { ModuleRunnables, OperatorContext } from './operator-module.ts';

/** Opens the recovery engine's store and listeners, and returns its runnables. Throws ConvoyError. */
export async function startRecovery(
  operator: OperatorContext,
  config: RecoveryConfig,
  releases: Informer | undefined,
  fleets?: Informer,
): Promise<ModuleRunnables> {
  const { clock, log, cluster, telemetry } = operator;
  const { settings, ownNamespace } = config;
  const { policy, github, probe } = settings;
  const metrics = new PrometheusRecoveryMetrics(telemetry.registry);
  const shared = { clock, log, metrics };
  const ci =
    github.credentials &&
    gitHubProvider({ ...shared, apiUrl: github.url, auth: github.credentials, proxy: config.httpProxy });
  const notifiers = [...notifiersOf(settings, clock)];
  const { store, isDurable } = await openStore(settings.store, shared);
  const { outbox, workers, pending } = createOutbox({
    ...shared,
    store,
    notifiers,
    onDelivered: auditDelivery,
    leaseDuration: policy.leaseDuration,
  });
  const engine = new RecoveryEngine({
    ...shared,
    policy,
    store,
    cluster,
    ci,
    outbox,
    repository: github.repository,
    probe: podProbe({
      ...probe,
      denied: config.denied,
      proxy: probe.via === 'apiserver' ? config.apiServerProxy : undefined,
    }),
    rules: compileRuleSets(catalogue()),
    events: operator.events('convoy.kumodo.io/recovery'),
    logsAudit: settings.logging.audit,
  });
  metrics.addGauges({
    gauges: () => engine.gauges(),
    outboxPending: pending,
    isStoreDurable: isDurable,
    isUnauthenticated: settings.http.main.anonymous === 'anybody',
  });
  const onPush = releases && pushHandler(cluster, releases, fleets);
  const server = await serveRecoveryApi({
    ...shared,
    api: engine,
    settings,
    telemetry,
    ownNamespace,
    onPush,
    version: version(),
  }).catch(async (error: unknown) => {
    await store.close();
    throw error;
  });
  const { port, adminPort } = server;
  operator.onListening?.('recovery admin API', adminPort);
  operator.onListening?.('recovery API', port);
  log.info(
    { address: settings.http.main.address, port, adminPort, store: settings.store },
    'the recovery API is listening',
  );
  if (policy.strictMana) log.warn({}, 'STRICT_MANA is set: most guards against harmful retries and rollbacks are off');
  if (notifiers.length === 0) log.warn({}, 'alerts go to the log only; set SLACK_WEBHOOK_URL or NOTIFY_WEBHOOK_URL');
  // Intake stops with the controllers, and the store closes after them.
  return {
    controllers: [
      { name: 'recovery API', run: (signal) => aborted(signal).then(() => server.close()) },
      engine,
      ...workers,
      ...(releases && notifiers.length > 0
        ? [releaseNotificationController(operator, { cluster, releases, store, outbox })]
        : []),
    ],
    servers: [{ name: 'recovery store', run: (signal) => aborted(signal).then(() => store.close()) }],
  };
}

function* notifiersOf({ notifications, github }: RecoverySettings, clock: Clock): Generator<Notifier> {
  const { slackUrl, webhookUrl, webhookSecret, cdeventsUrl, commitStatus: repositories } = notifications;
  if (slackUrl) yield slackNotifier({ url: slackUrl, clock });
  if (webhookUrl && webhookSecret) yield webhookNotifier({ url: webhookUrl, secret: webhookSecret, clock });
  if (cdeventsUrl) yield cdEventsNotifier({ url: cdeventsUrl, clock });
  if (repositories.length > 0 && github.credentials?.kind === 'token') {
    yield commitStatusNotifier({ apiUrl: github.url, token: github.credentials.token, clock, repositories });
  }
}
