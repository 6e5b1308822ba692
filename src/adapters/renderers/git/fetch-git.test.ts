import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type Server } from 'node:http';
import { BlockList } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Artifact, SourceCredentials } from '../../../ports/renderer.ts';
import type { ArtifactCache, ArtifactWriter, RunProgram } from '../../../ports/source-tools.ts';
import { startHttpServer, type TestHttpServer } from '../../../testing/http-server/http-server.ts';
import { localAddresses } from '../../network/local-addresses.ts';
import { DiskArtifactCache } from '../artifact-cache/artifact-cache.ts';
import { scratchIn } from '../artifact-cache/scratch.ts';
import { runProgram } from '../programs/run-program.ts';
import { pickVersion } from '../versions/pick-version.ts';
import { GitFetcher } from './fetch-git.ts';
import type { GitSource } from './git-refs.ts';

const base = mkdtempSync(join(tmpdir(), 'convoy-git-'));
afterAll(() => rmSync(base, { recursive: true, force: true }));

const env = {
  PATH: process.env['PATH'] ?? '',
  HOME: base,
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'a',
  GIT_AUTHOR_EMAIL: 'a@example.com',
  GIT_COMMITTER_NAME: 'a',
  GIT_COMMITTER_EMAIL: 'a@example.com',
};
const bare = join(base, 'app.git');
const tree = join(base, 'tree');
const url = `file://${bare}`;
const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: tree, env, encoding: 'utf8', stdio: 'pipe' }).trim();

function write(path: string, text: string): void {
  mkdirSync(dirname(join(tree, path)), { recursive: true });
  writeFileSync(join(tree, path), text);
}

function commit(message: string): string {
  git('add', '-A');
  git('commit', '--quiet', '--allow-empty', '-m', message);
  git('push', '--quiet', '--all', url);
  git('push', '--quiet', '--tags', url);
  return git('rev-parse', 'HEAD');
}

let first: string;
beforeAll(() => {
  mkdirSync(tree);
  execFileSync('git', ['init', '--quiet', '--bare', '-b', 'main', bare], { env });
  git('init', '--quiet', '-b', 'main');
  write('deploy/app.yaml', 'kind: First\n');
  write('.gitattributes', '*.yaml text eol=crlf\nsecret.yaml export-ignore\n');
  first = commit('first');
  git('tag', '-a', 'v1.0.0', '-m', 'one');
  write('deploy/app.yaml', 'kind: Second\n');
  write('deploy/secret.yaml', 'kind: Secret\n');
  write('overlays/prod/kustomization.yaml', 'resources: [../../base]\n');
  write('overlays/kustomization.yaml', 'resources: [../base]\n');
  write('overlays/list/kustomization.yaml', 'resources:\n- ..\n');
  write('overlays/lone/kustomization.yaml', 'resources: [app..yaml]\n');
  write('base/kustomization.yaml', 'resources: []\n');
  commit('second');
  git('tag', 'v1.1.0');
  git('tag', 'v2.0.0-rc.1');
  git('checkout', '--quiet', '-b', 'links');
  mkdirSync(join(tree, 'out'));
  symlinkSync('../../etc/passwd', join(tree, 'out', 'passwd'));
  mkdirSync(join(tree, 'in'));
  write('in/a.yaml', 'a');
  symlinkSync('a.yaml', join(tree, 'in', 'b.yaml'));
  commit('links');
  git('checkout', '--quiet', 'main');
});

const signal = new AbortController().signal;
let count = 0;

interface Setup {
  fetch(source: Partial<GitSource>, credentials?: SourceCredentials): Promise<Artifact>;
  readonly calls: { readonly args: readonly string[]; readonly env: Readonly<Record<string, string>> }[];
  readonly folder: string;
}

/** Wraps a cache to simulate a disk that fills up. */
function onSmallDisk(cache: ArtifactCache, freeBytes: number): ArtifactCache {
  return {
    use: (key, stop, fill) =>
      cache.use(key, stop, (writer, signal) => {
        let left = freeBytes;
        const small: ArtifactWriter = {
          limits: writer.limits,
          folder: (path) => writer.folder(path),
          link: (path, target) => writer.link(path, target),
          file: (path, content) =>
            writer.file(
              path,
              (async function* () {
                for await (const chunk of content) {
                  left -= chunk.length;
                  if (left < 0) throw Object.assign(new Error('write'), { code: 'ENOSPC' });
                  yield chunk;
                }
              })(),
            ),
        };
        return fill(small, signal);
      }),
  };
}

interface SetupOptions {
  readonly allowFiles?: boolean;
  readonly bytes?: number;
  readonly files?: number;
  readonly program?: string;
  readonly searchPath?: string;
  /** Free disk space (bytes). */
  readonly fillDisk?: number;
  readonly blockList?: BlockList;
}

function setUp(more: SetupOptions = {}): Setup {
  count += 1;
  const folder = join(base, `cache-${count}`);
  const calls: Setup['calls'] = [];
  const run: RunProgram = (program, args, call) => {
    calls.push({ args, env: call.env });
    return runProgram(program, args, call);
  };
  const limits = { bytes: more.bytes ?? 2e6, files: more.files ?? 100 };
  const cache = new DiskArtifactCache({ folder, maxBytes: 1e7, limits });
  const fetcher = new GitFetcher({
    run,
    program: more.program ?? 'git',
    env: { PATH: more.searchPath ?? process.env['PATH'] ?? '' },
    cache: more.fillDisk === undefined ? cache : onSmallDisk(cache, more.fillDisk),
    scratch: scratchIn(join(folder, 'scratch')),
    pickVersion,
    allowFiles: more.allowFiles ?? true,
    blockList: more.blockList,
  });
  return {
    calls,
    folder,
    fetch: (source, credentials = {}) => fetcher.fetch({ url, ...source }, 'source.git', credentials, signal),
  };
}

const app = ({ path }: Artifact) => readFileSync(join(path, 'app.yaml'), 'utf8');

describe('a commit of a repository', () => {
  it.each([
    ['the head of the default branch', undefined, /^main@sha1:[0-9a-f]{40}$/, 'kind: Second\n'],
    ['a branch', { branch: 'main' }, /^main@sha1:/, 'kind: Second\n'],
    ['an annotated tag', { tag: 'v1.0.0' }, /^v1.0.0@sha1:/, 'kind: First\n'],
    ['a tag', { tag: 'v1.1.0' }, /^v1.1.0@sha1:/, 'kind: Second\n'],
    ['the highest tag in a range', { semver: '>=1.0' }, /^v1.1.0@sha1:/, 'kind: Second\n'],
    ['an annotated tag in a range', { semver: '~1.0' }, /^v1.0.0@sha1:/, 'kind: First\n'],
  ] satisfies [string, GitSource['ref'], RegExp, string][])('is found by %s', async (_what, ref, revision, text) => {
    const artifact = await setUp().fetch({ path: './deploy', ...(ref ? { ref } : {}) });
    expect(artifact.revision).toMatch(revision);
    expect(app(artifact)).toBe(text);
  });

  it('is found by its digest', async () => {
    const artifact = await setUp().fetch({ ref: { commit: first }, path: 'deploy' });
    expect([artifact.revision, app(artifact)]).toEqual([`sha1:${first}`, 'kind: First\n']);
  });

  it('is fetched once; later fetches only resolve the branch', async () => {
    const { fetch, calls } = setUp();
    (await fetch({ path: 'deploy' })).release();
    calls.length = 0;
    (await fetch({ path: 'deploy' })).release();
    expect(calls.map(({ args }) => args[0])).toEqual(['ls-remote']);
  });

  it('is fetched once for all of its folders', async () => {
    const { fetch, calls } = setUp();
    for (const path of ['deploy', 'base', '']) (await fetch({ path })).release();
    expect(calls.filter(({ args }) => args.includes('fetch'))).toHaveLength(1);
  });

  it('is exported with the same four processes for any number of folders', async () => {
    const { fetch, calls } = setUp();
    await Promise.all(['deploy', 'base', 'overlays/prod'].map((path) => fetch({ path })));
    await fetch({ path: 'overlays/lone' });
    expect(calls.filter(({ args }) => args[0] !== 'ls-remote')).toHaveLength(4);
  });

  it('is exported with the files that are too large for its snapshot', async () => {
    git('checkout', '--quiet', '-b', 'mixed', 'main');
    write('deploy/large.txt', 'x'.repeat(9e6));
    commit('mixed');
    git('checkout', '--quiet', 'main');
    const source = { path: 'deploy', ref: { branch: 'mixed' } };
    const artifact = await setUp({ bytes: 1e7 }).fetch(source);
    expect([app(artifact), readFileSync(join(artifact.path, 'large.txt')).length]).toEqual(['kind: Second\n', 9e6]);
    await expect(setUp({ bytes: 1e7, fillDisk: 1e6 }).fetch(source)).rejects.toThrow('cache is full');
  });

  it('has the same digest as another commit with an identical directory', async () => {
    const { fetch } = setUp();
    const [one, two] = [await fetch({ path: 'deploy' }), await fetch({ path: 'deploy', ref: { branch: 'links' } })];
    expect(one.digest).toBe(two.digest);
    expect(one.revision).not.toBe(two.revision);
  });

  it('is exported as committed, ignoring attributes, and only the requested directory', async () => {
    const artifact = await setUp().fetch({ path: 'deploy' });
    expect(readdirSync(artifact.root).sort()).toEqual(['app.yaml', 'secret.yaml']);
    expect(artifact.path).toBe(artifact.root);
  });

  it('is exported in full only if a kustomization refers to a parent directory', async () => {
    const { fetch } = setUp();
    for (const path of ['overlays/prod', 'overlays', 'overlays/list']) {
      const artifact = await fetch({ path });
      expect(artifact.path).toBe(join(artifact.root, path));
      expect(existsSync(join(artifact.root, 'base', 'kustomization.yaml'))).toBe(true);
    }
    const lone = await fetch({ path: 'overlays/lone' });
    expect(lone.path).toBe(lone.root);
  });

  it('can contain internal symlinks', async () => {
    const artifact = await setUp().fetch({ path: 'in', ref: { branch: 'links' } });
    expect(readFileSync(join(artifact.path, 'b.yaml'), 'utf8')).toBe('a');
  });
});

describe('a source that cannot be fetched', () => {
  it.each<[string, Partial<GitSource>, string]>([
    ['no such branch', { ref: { branch: 'gone' } }, 'app.git has no branch gone; check ref.branch'],
    ['no such tag', { ref: { tag: 'v9' } }, 'app.git has no tag v9; check ref.tag'],
    ['no tag in the range', { ref: { semver: '^9' } }, 'has no tag in the range ^9; check ref.semver'],
    ['no range', { ref: { semver: 'new' } }, 'new is not a valid semver range'],
    ['no such path', { path: 'gone' }, 'there is no folder gone at main@sha1:'],
    ['a file as path', { path: 'deploy/app.yaml' }, 'deploy/app.yaml is not a folder at main@sha1:'],
    ['a path outside', { path: '../x' }, 'source.git.path points outside the repository'],
    ['a link outside', { path: 'out', ref: { branch: 'links' } }, 'the link passwd points outside the source'],
    ['no such repository', { url: `file://${base}/none.git` }, 'repository not found'],
    ['an option as branch', { ref: { branch: '--upload-pack=touch x' } }, 'has no branch --upload-pack=touch x'],
    ['a pattern as branch', { ref: { branch: 'm*' } }, 'has no branch m*'],
    ['a program as address', { url: 'ext::sh -c id' }, 'is not a supported URL'],
  ])('has a one-line error: %s', async (_what, source, message) => {
    await expect(setUp().fetch(source)).rejects.toMatchObject({
      name: 'SourceError',
      retry: 'terminal',
      message: expect.stringContaining(message),
    });
  });

  it('a file:// URL, unless allowed', async () => {
    await expect(setUp({ allowFiles: false }).fetch({})).rejects.toThrow(
      'source.git.url is not a supported URL; it must start with one of https://, http://, ssh://',
    );
  });

  it('a commit that is missing even after fetching all refs', async () => {
    await expect(setUp().fetch({ ref: { commit: `${'0'.repeat(39)}1` } })).rejects.toMatchObject({
      message: expect.stringContaining(`has no commit ${'0'.repeat(39)}1; check ref`),
    });
  });

  it('too many bytes or files, detected before writing', async () => {
    await expect(setUp({ files: 3 }).fetch({})).rejects.toThrow(/more than the 3 files/);
    await expect(setUp({ bytes: 20 }).fetch({})).rejects.toMatchObject({
      retry: 'terminal',
      message: expect.stringMatching(/exceeds the size limit|more than the/),
    });
  });

  it('an oversized pack, detected during the fetch', async () => {
    git('checkout', '--quiet', '-b', 'large', 'main');
    // Incompressible data.
    writeFileSync(join(tree, 'large.bin'), execFileSync('head', ['-c', '400000', '/dev/urandom']));
    commit('large');
    git('checkout', '--quiet', 'main');
    await expect(setUp({ bytes: 100_000 }).fetch({ ref: { branch: 'large' }, path: 'deploy' })).rejects.toMatchObject({
      retry: 'terminal',
      message: expect.stringContaining('exceeds the size limit'),
    });
  });

  it('a full disk, which aborts the export immediately', async () => {
    git('checkout', '--quiet', '-b', 'long', 'main');
    for (let n = 0; n < 20; n += 1) write(`long/${n}.txt`, 'x'.repeat(50_000));
    git('add', '-A');
    git('commit', '--quiet', '-m', 'long');
    git('push', '--quiet', '--all', url);
    git('checkout', '--quiet', 'main');
    const { fetch } = setUp({ fillDisk: 60_000 });
    await expect(fetch({ path: 'long', ref: { branch: 'long' } })).rejects.toMatchObject({
      retry: 'retry',
      message: expect.stringContaining('the disk of the source cache is full'),
    });
  });

  it('a missing git binary, with a hint', async () => {
    await expect(setUp({ program: 'no-git-here' }).fetch({})).rejects.toMatchObject({
      retry: 'retry',
      message: 'git was not found (no-git-here); install it where convoy runs',
    });
  });

  it('SSH without a key and known_hosts', async () => {
    await expect(setUp().fetch({ url: 'ssh://git@127.0.0.1:1/x' }, { identity: 'k' })).rejects.toThrow(
      'ssh://git@127.0.0.1:1/x needs a Secret with identity and known_hosts, named by secretRef; known_hosts is missing',
    );
  });
});

describe('a repository over HTTP', () => {
  let server: Server;
  const seen: string[] = [];
  beforeAll(async () => {
    const execPath = execFileSync('git', ['--exec-path'], { encoding: 'utf8' }).trim();
    // Runs Git's HTTP backend as a CGI program.
    server = createServer((request, response) => {
      const {
        authorization = '-',
        'content-type': type = '',
        'git-protocol': protocol = '',
        'content-encoding': encoding = '',
      } = request.headers;
      seen.push(`${request.method} ${authorization}`);
      if (authorization !== `Basic ${Buffer.from('bob:hunter2').toString('base64')}`) {
        response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
        return;
      }
      const [path = '', query = ''] = (request.url ?? '').split('?');
      const cgi = spawn(join(execPath, 'git-http-backend'), {
        env: {
          ...env,
          GIT_PROJECT_ROOT: base,
          GIT_HTTP_EXPORT_ALL: '1',
          PATH_INFO: path,
          QUERY_STRING: query,
          REQUEST_METHOD: request.method,
          CONTENT_TYPE: type,
          HTTP_CONTENT_ENCODING: String(encoding),
          GIT_PROTOCOL: String(protocol),
        },
      });
      request.pipe(cgi.stdin);
      const chunks: Buffer[] = [];
      cgi.stdout.on('data', (chunk: Buffer) => chunks.push(chunk));
      cgi.on('close', () => {
        const cgiOutput = Buffer.concat(chunks);
        const end = cgiOutput.indexOf('\r\n\r\n');
        const headers = Object.fromEntries(
          cgiOutput
            .toString('latin1', 0, end)
            .split('\r\n')
            .map((line) => line.split(': ')),
        );
        response.writeHead(200, headers).end(cgiOutput.subarray(end + 4));
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
  });
  afterAll(() => {
    server.close();
  });

  it('is fetched with the password of the Secret', async () => {
    const address = server.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const { fetch, calls } = setUp();
    const artifact = await fetch(
      { url: `http://127.0.0.1:${port}/app.git`, path: 'deploy' },
      { username: 'bob', password: 'hunter2' },
    );
    expect(app(artifact)).toBe('kind: Second\n');
    expect(seen.filter((request) => request.startsWith('POST Basic')).length).toBeGreaterThan(0);
    expect(JSON.stringify(calls)).not.toContain('hunter2');
  });
});

describe('a repository with a block list', () => {
  const elsewhere = new BlockList();
  elsewhere.addAddress('127.0.0.2');
  let server: TestHttpServer;
  beforeAll(async () => {
    server = await startHttpServer({ protocol: 'plain', handle: () => undefined });
  });
  afterAll(() => server.close());

  it.each([
    'http://127.0.0.1:1/x',
    'http://localhost:1/x',
    'https://0x7f.1/x',
    'https://[::ffff:127.0.0.1]/x',
    'https://169.254.169.254/x',
  ])('is blocked at %s', async (address) => {
    const { fetch, calls } = setUp({ blockList: localAddresses() });
    await expect(fetch({ url: address })).rejects.toThrow('the host has a loopback, link-local or metadata address');
    await expect(fetch({ url: address, ref: { commit: first } })).rejects.toThrow(
      'has a loopback, link-local or metadata address',
    );
    expect(calls.filter(({ args }) => args.some((word) => word === 'ls-remote' || word === 'fetch'))).toEqual([]);
  });

  it('is pinned to the checked address, even if DNS changes', async () => {
    server.handle = (exchange) => exchange.text(404, '');
    const { fetch, calls } = setUp({ blockList: elsewhere });
    const { port } = new URL(server.url);
    await expect(fetch({ url: `http://localhost:${port}/x` })).rejects.toThrow('repository not found');
    expect(calls[0]?.args[1]).toMatch(new RegExp(`^http\\.curloptResolve=localhost:${port}:.*127\\.0\\.0\\.1`));
  });

  it('is pinned for SSH too, with the host key looked up by name', async () => {
    const identity = { identity: 'k', knownHosts: 'k' };
    const { fetch, calls } = setUp({ blockList: elsewhere, program: 'true' });
    await fetch({ url: 'ssh://git@localhost:2222/x' }, identity).catch(() => undefined);
    expect(calls[0]?.env['GIT_SSH_COMMAND']).toMatch(
      / -o 'HostName=(127\.0\.0\.1|::1)' -o 'HostKeyAlias=\[localhost\]:2222'$/,
    );
  });

  it('does not follow redirects', async () => {
    server.handle = (exchange) => exchange.text(301, '', { location: 'http://127.0.0.2/x.git/info/refs' });
    await expect(setUp().fetch({ url: `${server.url}/x` })).rejects.toMatchObject({
      retry: 'terminal',
      message: expect.stringContaining(
        'redirects to another address, which is not followed; set url to the new address',
      ),
    });
  });

  it.each([
    [500, 'text/plain', 'hunter2'],
    [200, 'text/plain', 'hunter2'],
    [200, 'application/x-git-upload-pack-advertisement', '001fERR hunter2 is the password'],
    [200, 'application/x-git-upload-pack-advertisement', 'hunter2'],
  ])('does not quote a response that is not from Git: %i %s %s', async (status, type, text) => {
    server.handle = (exchange) => exchange.text(status, text, { 'content-type': type });
    const detail = await setUp()
      .fetch({ url: `${server.url}/x` })
      .catch(String);
    expect(detail).toContain(`${server.url}/x`);
    expect(detail).not.toMatch(/hunt/);
  });
});

describe('a repository over SSH', () => {
  it('uses only the key and known_hosts from the Secret', async () => {
    const bin = join(base, 'bin');
    mkdirSync(bin);
    // Fake ssh: records its arguments and fails like the real one.
    const script = `#!/bin/sh\nfor word; do echo "$word" >> ${base}/ssh.log; done\nstat -c %a "$4" >> ${base}/ssh.log\ncat "$4" >> ${base}/ssh.log\necho 'Host key verification failed.' >&2\nexit 255\n`;
    writeFileSync(join(bin, 'ssh'), script, { mode: 0o755 });
    const fetching = setUp({ searchPath: `${bin}:${process.env['PATH']}` }).fetch(
      { url: 'ssh://git@git.example.test:2222/app.git' },
      { identity: 'PRIVATE KEY', knownHosts: 'git.example.test ssh-ed25519 AAAA' },
    );
    await expect(fetching).rejects.toMatchObject({
      retry: 'retry',
      message:
        'ssh://git@git.example.test:2222/app.git: the host key is not in known_hosts in the Secret; verify and add it',
    });
    const log = readFileSync(join(base, 'ssh.log'), 'utf8');
    for (const word of [
      '/dev/null',
      'StrictHostKeyChecking=yes',
      'BatchMode=yes',
      'IdentityAgent=none',
      '2222',
      'git@git.example.test',
    ]) {
      expect(log.split('\n')).toContain(word);
    }
    expect(log).toMatch(/\n600\nPRIVATE KEY\n/);
  });
});

describe('untrusted hooks, submodules and settings', () => {
  it('have no effect', async () => {
    git('checkout', '--quiet', '-b', 'modules', 'main');
    write('.gitmodules', `[submodule "m"]\n\tpath = m\n\turl = file://${base}/none.git\n`);
    git('update-index', '--add', '--cacheinfo', `160000,${first},m`);
    git('commit', '--quiet', '-m', 'module');
    git('push', '--quiet', '--all', url);
    git('checkout', '--quiet', '-f', 'main');
    const { fetch, calls } = setUp();
    const artifact = await fetch({ ref: { branch: 'modules' } });
    expect(readdirSync(join(artifact.path, 'm'))).toEqual([]);
    for (const call of calls) expect(Object.keys(call.env)).not.toContain('SSH_AUTH_SOCK');
  });
});

describe('a server that requires authentication', () => {
  let server: TestHttpServer;
  const seen: string[] = [];
  beforeAll(async () => {
    const line = (text: string) => (text.length + 4).toString(16).padStart(4, '0') + text;
    const refs = `${line('# service=git-upload-pack\n')}0000${line(`${'1'.repeat(40)} refs/heads/main\0\n`)}0000`;
    server = await startHttpServer({
      protocol: 'plain',
      handle: (exchange) => {
        const { authorization } = exchange.headers;
        seen.push(String(authorization));
        const login = `Basic ${Buffer.from('bob:hunter2/@').toString('base64')}`;
        if (authorization !== login && authorization !== 'Bearer abc"\\d') {
          return exchange.text(401, 'who?', { 'www-authenticate': 'Basic realm="git"' });
        }
        exchange.text(200, refs, { 'content-type': 'application/x-git-upload-pack-advertisement' });
      },
    });
  });
  afterAll(() => server.close());

  it.each<[string, SourceCredentials]>([
    ['a password', { username: 'bob', password: 'hunter2/@' }],
    ['a token', { bearerToken: 'abc"\\d' }],
  ])('receives %s, which appears in no argument, variable or leftover file', async (_what, credentials) => {
    const { fetch, calls, folder } = setUp();
    await expect(fetch({ url: `${server.url}/x`, ref: { branch: 'gone' } }, credentials)).rejects.toThrow(
      'has no branch gone',
    );
    const secret = credentials.password ?? credentials.bearerToken ?? '';
    expect(JSON.stringify(calls)).not.toContain(JSON.stringify(secret).slice(1, -1));
    expect(readdirSync(join(folder, 'scratch'))).toEqual([]);
  });

  it('rejects a wrong password, which the error does not quote', async () => {
    const wrong = setUp().fetch({ url: `${server.url}/x` }, { username: 'bob', password: 'wrong-one' });
    await expect(wrong).rejects.toMatchObject({
      retry: 'retry',
      message: `${server.url}/x denied access; check the Secret in secretRef`,
    });
  });

  it('rejects a client without credentials', async () => {
    await expect(setUp().fetch({ url: `${server.url}/x` })).rejects.toThrow('denied access');
  });
});

describe('an unreachable server', () => {
  it('causes a retryable error', async () => {
    await expect(setUp().fetch({ url: 'http://127.0.0.1:1/x' })).rejects.toMatchObject({ retry: 'retry' });
  });
});

describe('a server that returns an HTML page', () => {
  it('is not a repository', async () => {
    const server = await startHttpServer({
      protocol: 'plain',
      handle: (exchange) => exchange.text(200, '<html>hello</html>'),
    });
    await expect(setUp().fetch({ url: `${server.url}/x` })).rejects.toMatchObject({
      name: 'SourceError',
      message: expect.stringContaining(`${server.url}/x`),
    });
    await server.close();
  });
});

describe('credentials', () => {
  it('are part of the cache key', async () => {
    const { fetch, calls } = setUp();
    const ref = { commit: first };
    (await fetch({ ref, path: 'deploy' }, { username: 'a', password: 'one' })).release();
    calls.length = 0;
    (await fetch({ ref, path: 'deploy' }, { username: 'a', password: 'one' })).release();
    expect(calls).toEqual([]);
    (await fetch({ ref, path: 'deploy' })).release();
    expect(calls.length).toBeGreaterThan(0);
  });
});
