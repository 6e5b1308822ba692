import { type KeyObject, randomUUID } from 'node:crypto';
import { jwtVerify } from 'jose';
import { HOUR, MINUTE, SECOND } from '../../core/object/time-units.ts';
import type { Clock } from '../../ports/clock.ts';
import { timestamp } from './bodies.ts';
import { errorResponse, type FakeResponse, type RecordedRequest } from './requests.ts';

export interface FakeGitHubOptions {
  readonly clock: Clock;
  /** The token to accept. Without it and without `app`, any token is accepted. */
  readonly token?: string;
  readonly app?: { readonly appId: string; readonly installationId: string; readonly publicKey: KeyObject };
}

/** Checks tokens, and issues them to a GitHub App. */
export class Credentials {
  readonly #options: FakeGitHubOptions;
  readonly #expiries = new Map<string, number>();

  constructor(options: FakeGitHubOptions) {
    this.#options = options;
  }

  accepts(request: RecordedRequest): boolean {
    const { token, app, clock } = this.#options;
    const bearer = bearerOf(request);
    if (token === undefined && app === undefined) return bearer !== '';
    return bearer === token || clock.now() < (this.#expiries.get(bearer) ?? 0);
  }

  async issueToken(request: RecordedRequest): Promise<FakeResponse> {
    const { app, clock } = this.#options;
    if (!app || app.installationId !== request.parameters['id']) return errorResponse(404, 'Not Found');
    const now = clock.now();
    const checks = { algorithms: ['RS256'], issuer: app.appId, currentDate: new Date(now), maxTokenAge: '10m' };
    const expiry = (await jwtVerify(bearerOf(request), app.publicKey, checks).catch(() => undefined))?.payload.exp;
    if (!expiry || expiry * SECOND > now + 10 * MINUTE) return errorResponse(401, 'Bad credentials');
    const token = `ghs_${randomUUID()}`;
    this.#expiries.set(token, now + HOUR);
    return { status: 201, body: { token, expires_at: timestamp(now + HOUR) } };
  }
}

function bearerOf({ headers }: RecordedRequest): string {
  return headers.authorization?.match(/^Bearer (.+)$/)?.[1] ?? '';
}
