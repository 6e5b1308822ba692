import { expect, it } from 'vitest';
import { proxyFor } from './proxy.ts';

it.each([
  ['other.test, 10.96.0.0/12', '10.111.255.1:6443', true],
  ['10.96.0.0/12', '10.112.0.1', false],
  ['10.96.3.4/12', '10.96.0.1', true],
  ['0.0.0.0/0', 'api.example.test', false],
  ['::/0', '10.0.0.1', false],
  ['FD00::/8', '[fd12::1]:6443', true],
  ['fd00::/8', '[fe00::1]', false],
  ['fd00:0::1', '[fd00::1]:6443', true],
  ['[fd00::1]:6443', '[fd00::1]:6443', true],
  ['[fd00::1]:6443', '[fd00::1]', false],
  ['10.0.0.1/33,10.0.0.1/,/8,10.0.0.1/x,10.0.0.0/8/8', '10.0.0.1', false],
])('NO_PROXY=%s exempts %s: %s', (list, server, exempt) => {
  const environment = { HTTPS_PROXY: 'proxy.test:3128', NO_PROXY: list };
  const proxy = proxyFor(new URL(`https://${server}`), '', environment, 'cluster');
  expect(proxy?.host).toBe(exempt ? undefined : 'proxy.test:3128');
});
