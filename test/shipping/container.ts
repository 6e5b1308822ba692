/** Runs programs in the unpacked image, with a read-only root and an empty /tmp, on this machine's network. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { inject } from 'vitest';

interface ContainerOptions {
  /** Defaults to the image's user. */
  readonly uid?: number;
  /** A file to mount over the image's CA bundle. */
  readonly caBundle?: string;
}

/** Starts the command. Each step replaces the process, so signals reach the command itself. */
export function startInImage(
  command: readonly string[],
  options: ContainerOptions = {},
): ChildProcessWithoutNullStreams {
  const { root, config } = inject('built');
  const { uid = Number.parseInt(config.User, 10), caBundle } = options;
  // Without root, the uid is only another name for the caller, who owns all files.
  const isRoot = process.getuid?.() === 0;
  const user = isRoot ? [`--setuid=${uid}`, `--setgid=${uid}`] : [`--map-user=${uid}`, `--map-group=${uid}`];
  const script = [
    'mount --bind "$0" "$0"',
    'mount -o remount,bind,ro "$0"',
    'mount --rbind /dev "$0/dev"',
    'mount --rbind /proc "$0/proc"',
    'mount -t tmpfs tmpfs "$0/tmp"',
    ...(caBundle ? ['mount --bind "$CA_BUNDLE" "$0/etc/ssl/certs/ca-certificates.crt"'] : []),
    'exec env -i "$@"',
  ].join(' && ');
  const enter = [...config.Env, 'unshare', `--root=${root}`, `--wd=${config.WorkingDir}`, ...user, ...command];
  const namespaces = isRoot ? ['--mount'] : ['--mount', '--map-root-user'];
  return spawn('unshare', [...namespaces, 'sh', '-c', script, root, ...enter], {
    env: { ...process.env, CA_BUNDLE: caBundle },
  });
}

/** Runs the command and returns its exit code and all its output. */
export async function runInImage(
  command: readonly string[],
  options?: ContainerOptions,
): Promise<{ code: number; output: string }> {
  const child = startInImage(command, options);
  const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code, output: stdout + stderr };
}
