import { request } from 'undici';
import { asString, field } from '../../core/object/fields.ts';
import type { SecretText } from '../../core/object/secret-text.ts';
import { SECOND } from '../../core/object/time-units.ts';
import type { Clock } from '../../ports/clock.ts';
import type { SendResult } from '../../ports/notifier.ts';

/** A longer response closes the connection. */
const MAX_RESPONSE_BYTES = 64 << 10;

type Headers = Readonly<Record<string, string | string[] | undefined>>;

export interface Endpoint {
  /** The URL of a webhook is its credential. */
  readonly url: SecretText;
  readonly clock: Pick<Clock, 'now'>;
}

/** Posts once, without following redirects. Never throws. */
export async function postJson(
  { url, clock }: Endpoint,
  message: { readonly body: string; readonly headers?: Headers },
  signal: AbortSignal,
): Promise<SendResult> {
  try {
    const { statusCode, headers, body } = await request(url.reveal(), {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'user-agent': 'convoy', ...message.headers },
      body: message.body,
      signal,
    });
    await body.dump({ limit: MAX_RESPONSE_BYTES });
    if (statusCode >= 200 && statusCode < 300) return { kind: 'delivered' };
    return { kind: 'failed', detail: `HTTP ${statusCode}`, retryAfter: retryAfter(headers, clock.now()) };
  } catch (error) {
    // Only the code: the message may quote the URL.
    return { kind: 'failed', detail: asString(field(error, 'code')) || 'no response' };
  }
}

/** Returns the ms to wait according to Retry-After (seconds or a date), or to GitHub's rate limit headers. */
function retryAfter(headers: Headers, now: number): number | undefined {
  const text = asString(headers['retry-after']);
  const waits = [
    /^\d+$/.test(text) ? Number(text) * SECOND : Date.parse(text) - now,
    headers['x-ratelimit-remaining'] === '0' ? Number(headers['x-ratelimit-reset']) * SECOND - now : 0,
  ];
  return waits.find((ms) => ms > 0);
}
