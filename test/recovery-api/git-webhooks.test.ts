import { createHmac } from 'node:crypto';
import { createRequire } from 'node:module';
import { expect, it, vi } from 'vitest';
import { asMap, field, type JsonMap } from '../../src/core/object/fields.ts';
import type { RecoveryApiOptions } from '../../src/http/recovery/options.ts';
import { serve } from './serve.ts';
import { bearer } from './server.ts';

const require = createRequire(import.meta.url);
const EVENTS: { name: string; examples: JsonMap[] }[] = require('@octokit/webhooks-examples');
const examplesOf = (event: string) => EVENTS.find(({ name }) => name === event)!.examples;

async function start(sender: object = {}) {
  const onPush = vi.fn<NonNullable<RecoveryApiOptions['onPush']>>(async () => 2);
  const server = await serve({
    onPush,
    senders: [{ name: 'git', tokens: ['t'], githubSecrets: ['s'], scopes: ['report', 'push'], ...sender }],
  });
  const deliver = (event: string, payload: object) => {
    const signature = createHmac('sha256', 's').update(JSON.stringify(payload)).digest('hex');
    return server.post('/webhook/github', payload, {
      'x-github-event': event,
      'x-hub-signature-256': `sha256=${signature}`,
    });
  };
  return { ...server, onPush, deliver };
}

it('pushes from GitHub sync Releases, even at a megabyte', async () => {
  const { deliver, onPush } = await start();
  for (const [index, push] of examplesOf('push').entries()) {
    const { clone_url, ssh_url, html_url } = asMap(push['repository']);
    expect((await deliver('push', { ...push, more: 'x'.repeat(index === 0 ? 2 ** 20 : 0) })).body['releases']).toBe(2);
    expect(onPush.mock.lastCall?.[0]).toEqual({ urls: [clone_url, ssh_url, html_url], ref: push['ref'] });
  }
});

it("only a completed run of the sender's repository wakes retries", async () => {
  const run = examplesOf('workflow_run').find(({ action }) => action === 'completed')!;
  const repository = field(run['repository'], 'full_name');
  const { deliver, api } = await start({ repositories: [repository] });
  const woken = vi.spyOn(api, 'runCompleted');
  for (const change of [{}, { action: 'requested' }, { repository: { full_name: 'a/b' } }]) {
    expect((await deliver('workflow_run', { ...run, ...change })).status).toBe(200);
  }
  expect(woken.mock.calls).toEqual([[{ repository, id: String(field(run['workflow_run'], 'id')) }]]);
});

it('every other event of GitHub gets 200 and syncs nothing', async () => {
  const { deliver, onPush } = await start();
  for (const { name, examples } of EVENTS.filter((event) => event.name !== 'push')) {
    expect((await deliver(name, examples[0] ?? {})).status, name).toBe(200);
  }
  expect(onPush).not.toHaveBeenCalled();
});

it('a sender without the scope push cannot sync', async () => {
  const { deliver } = await start({ scopes: ['report'] });
  expect((await deliver('push', examplesOf('push')[0]!)).status).toBe(403);
});

it.each([
  [
    '/webhook/gitlab',
    { object_kind: 'tag_push', project: { git_http_url: 'https://git/a' } },
    { 'x-gitlab-token': 't' },
  ],
  ['/webhook/push', { url: 'https://git/a' }, bearer('t')],
])("%s syncs only the sender's namespaces", async (path, body, headers) => {
  const { post, onPush } = await start({ namespaces: ['shop'] });
  await post(path, { ...body, ref: 'refs/tags/v1' }, headers);
  const [push, mayTouch] = onPush.mock.lastCall!;
  expect(push).toEqual({ urls: ['https://git/a'], ref: 'refs/tags/v1' });
  expect(['shop', 'bank'].filter(mayTouch)).toEqual(['shop']);
});
