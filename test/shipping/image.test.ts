import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, readFileSync, statSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, expect, inject, it, onTestFinished } from 'vitest';
import { filesIn } from '../../scripts/release/archive.ts';
import { CLUSTER_TOOLS } from '../../scripts/release/cluster-tools.ts';
import { ROOT, run } from '../../scripts/release/run.ts';
import { runInImage, startInImage } from './container.ts';

const { root, layout, config, version, scratch } = inject('built');

/** Listens on loopback until the test ends, and returns the port. */
async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

describe('the image', () => {
  it('is at most 130 MB compressed', () => {
    const bytes = filesIn(layout).reduce((sum, { content }) => sum + (content?.length ?? 0), 0);
    expect(bytes).toBeLessThanOrEqual(130e6);
  });

  it('has no setuid file, package manager, Perl or apt configuration', () => {
    expect(String(run('find', [root, '-type', 'f', '-perm', '/6000']))).toBe('');
    expect(
      ['usr/bin/apt', 'usr/bin/dpkg', 'usr/bin/perl', 'etc/apt'].filter((path) => existsSync(join(root, path))),
    ).toEqual([]);
  });

  it.each(['tmp', 'cache', 'data', 'proc', 'dev', 'var/run/secrets'])('has the mount point /%s', (path) => {
    expect(statSync(join(root, path)).isDirectory()).toBe(true);
  });

  it('has the licence of each program', () => {
    for (const name of ['convoy', 'node', 'helm', 'kubectl', 'git', 'openssh-client', 'libstdc++6']) {
      expect(readFileSync(join(root, 'usr/share/doc', name, 'copyright'), 'utf8')).toMatch(/licen[cs]e/i);
    }
    expect(readFileSync(join(root, 'opt/convoy/THIRD-PARTY-NOTICES'), 'utf8')).toMatch(
      /^fastify \S+ \(MIT\)\n\nMIT License/m,
    );
  });

  it('has the same settings as the Dockerfile', () => {
    const dockerfile = readFileSync(join(ROOT, 'deploy/image/Dockerfile'), 'utf8');
    const instruction = (name: string): string => dockerfile.match(new RegExp(`^${name} (.*)`, 'm'))?.[1] ?? '';
    expect(config).toMatchObject({
      User: instruction('USER'),
      Env: instruction('ENV').split(' '),
      WorkingDir: instruction('WORKDIR'),
      Entrypoint: JSON.parse(instruction('ENTRYPOINT')),
    });
  });
});

describe('a container with a read-only root', () => {
  it('runs as 65532 and can write only to its volumes', async () => {
    const script = 'node -p "[process.getuid(), process.getgid()].join()" && : >/tmp/a && echo written && : >/etc/a';
    const { output } = await runInImage(['sh', '-c', script]);
    expect(output).toMatch(/^65532,65532\nwritten\n.*Read-only file system/);
  });

  it('passes its arguments to convoy', async () => {
    expect(await runInImage([...config.Entrypoint, 'version'])).toEqual({ code: 0, output: `convoy ${version}\n` });
  });

  it('keeps the code cache in /tmp', async () => {
    const { output } = await runInImage(['sh', '-c', 'convoy version && echo /tmp/.cache/convoy/*']);
    expect(output).toMatch(/version-\S+\.code/);
  });

  it('lets convoy shut down on SIGTERM', async () => {
    const child = startInImage([...config.Entrypoint, 'sandbox']);
    onTestFinished(() => void child.kill());
    const exit = once(child, 'exit');
    for await (const line of createInterface(child.stdout)) if (line.startsWith('sandbox ready')) child.kill('SIGTERM');
    expect(await exit).toEqual([0, null]);
    expect(child.killed).toBe(true);
  });

  it.each(CLUSTER_TOOLS)('runs $name $version', async ({ name, version }) => {
    const command = name === 'helm' ? [name, 'version'] : [name, 'version', '--client'];
    expect(await runInImage(command)).toEqual({ code: 0, output: expect.stringContaining(version) });
  });

  it('lets git trust the public CAs and no others', async () => {
    const bundle = readFileSync(join(root, 'etc/ssl/certs/ca-certificates.crt'), 'utf8');
    const subjects = bundle.split(/(?=-----BEGIN)/).map((pem) => new X509Certificate(pem).subject);
    expect(subjects).toContainEqual(expect.stringContaining('CN=ISRG Root X1'));

    const [key, cert] = [join(scratch, 'key.pem'), join(scratch, 'cert.pem')];
    const subject = ['-subj', '/CN=git', '-addext', 'subjectAltName=IP:127.0.0.1'];
    run('openssl', ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', key, '-out', cert, ...subject]);
    chmodSync(cert, 0o644);
    const refs = `${'a'.repeat(40)}\trefs/heads/main\n`;
    const server = createHttpsServer({ key: readFileSync(key), cert: readFileSync(cert) }, (request, response) =>
      response.end(request.url?.includes('info/refs') ? refs : 'ref: refs/heads/main\n'),
    );
    const command = ['git', 'ls-remote', '--heads', `https://127.0.0.1:${await listen(server)}/shop.git`];
    expect((await runInImage(command)).output).toMatch(/certificate verification failed/);
    expect(await runInImage(command, { caBundle: cert })).toEqual({ code: 0, output: refs });
  });

  it.for([65532, 1000650000])('lets git start ssh as uid %i', async (uid) => {
    let greeting = '';
    const server = createServer((socket) =>
      socket.once('data', (data) => {
        greeting = String(data);
        socket.end();
      }),
    );
    const { output } = await runInImage(['git', 'ls-remote', `ssh://git@127.0.0.1:${await listen(server)}/shop.git`], {
      uid,
    });
    expect(greeting, output).toMatch(/^SSH-2\.0-OpenSSH/);
  });
});
