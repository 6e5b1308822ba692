import { request } from 'undici';
import type { Environment } from '../../src/apps/recovery/environment.ts';
import { readRecoverySettings } from '../../src/apps/recovery/settings.ts';
import type { RecoveryApi } from '../../src/controllers/recovery/recovery-api.ts';
import { asMap } from '../../src/core/object/fields.ts';
import { PrometheusTelemetry } from '../../src/http/operations/prometheus-telemetry.ts';
import { PrometheusRecoveryMetrics } from '../../src/http/recovery/metrics.ts';
import type { RecoveryApiOptions } from '../../src/http/recovery/options.ts';
import { serveRecoveryApi } from '../../src/http/recovery/serve.ts';
import { NO_LOG } from '../../src/ports/logger.ts';
import { FakeClock } from '../../src/testing/fake-clock.ts';
import { checkResponse } from './openapi.ts';

export interface Setup extends Partial<Pick<RecoveryApiOptions, 'onPush' | 'log'>> {
  readonly env?: Environment;
  /** The content of AUTH_FILE. */
  readonly senders?: readonly object[];
}

export type Headers = Readonly<Record<string, string>>;

export const SERVICE = { namespace: 'shop', deployment_name: 'web' };
export const EVENT = { deployment_id: 'd1', namespace: 'shop', app_name: 'web', version: 'v2', status: 'in_progress' };
export const FAILURE = {
  ...EVENT,
  status: 'failed',
  failure_type: 'health_check_failure',
  metadata: { workflow_run_id: '7' },
};

export const bearer = (token: string): Headers => ({ authorization: `Bearer ${token}` });

/** A client that checks every JSON response against the OpenAPI document. */
function clientOf(port: number) {
  const url = `http://127.0.0.1:${port}`;
  const send = async (method: string, path: string, headers: Headers, payload: string | Buffer | null) => {
    const response = await request(url + path, { method, headers, body: payload });
    const text = await response.body.text();
    const isJson = response.headers['content-type']?.includes('json');
    const body = asMap(isJson && JSON.parse(text));
    if (isJson) checkResponse(method, path, response.statusCode, body);
    return { status: response.statusCode, body, text, retryAfter: response.headers['retry-after'] };
  };
  return {
    url,
    get: (path: string, headers: Headers = {}) => send('GET', path, headers, null),
    post(path: string, body: object | string, headers: Headers = {}) {
      const payload = typeof body === 'string' || Buffer.isBuffer(body) ? body : JSON.stringify(body);
      return send('POST', path, { 'content-type': 'application/json', ...headers }, payload);
    },
  };
}

export async function startServer(api: RecoveryApi, { env, senders, ...options }: Setup = {}) {
  const environment = { PORT: '0', ADMIN_PORT: '0', LISTEN_ADDRESS: '127.0.0.1', GITHUB_REPO: 'acme/shop', ...env };
  const settings = readRecoverySettings({ ...environment, AUTH_FILE: senders && 'file' }, () =>
    JSON.stringify(senders),
  );
  const clock = new FakeClock();
  const telemetry = new PrometheusTelemetry('1.2.3');
  const metrics = new PrometheusRecoveryMetrics(telemetry.registry);
  const { port, adminPort, close } = await serveRecoveryApi({
    api,
    settings,
    clock,
    telemetry,
    metrics,
    log: NO_LOG,
    version: '1.2.3',
    ownNamespace: 'convoy-system',
    ...options,
  });
  const { url, get, post } = clientOf(port);
  const report = (event: object | string, headers?: Headers) => post('/webhook/deployment', event, headers);
  return { url, port, get, post, admin: clientOf(adminPort), report, api, clock, close };
}
