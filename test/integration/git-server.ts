import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { type Exchange, startHttpServer } from '../../src/testing/http-server/http-server.ts';

export interface GitServer {
  readonly url: string;
  /** Commits an object to `main` as the only manifest, and returns the revision. */
  commit(object: KubernetesObject): string;
  /** Adds or replaces files on `main`, and returns the revision. */
  commitFiles(files: Readonly<Record<string, string | Buffer>>): string;
  /** Returns the number of polls and fetches so far. */
  requests(): number;
  close(): Promise<void>;
}

/** Creates a repository in a folder and serves it over HTTP, under any path. Requires the bearer token, if set. */
export async function startGitServer(folder: string, token?: string): Promise<GitServer> {
  const env = { ...process.env, GIT_PROTOCOL: 'version=2' };
  const git = (command: string, input = '') => execFileSync('git', command.split(' '), { cwd: folder, input, env });
  let requests = 0;
  const handle = ({ headers, method, body, text, write, end }: Exchange): void => {
    if (token !== undefined && headers.authorization !== `Bearer ${token}`) {
      text(401, '');
    } else if (method === 'GET') {
      requests += 1;
      text(200, String(git('upload-pack --advertise-refs .')), {
        'content-type': 'application/x-git-upload-pack-advertisement',
      });
    } else {
      write(git('upload-pack --stateless-rpc .', body));
      end();
    }
  };
  const commitFiles: GitServer['commitFiles'] = (files) => {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
    git(`add ${Object.keys(files).join(' ')}`);
    git('-c user.name=a -c user.email=a@example.com commit --allow-empty -m change');
    return `main@sha1:${String(git('rev-parse HEAD')).trim()}`;
  };
  git('init -b main');
  const { url, close } = await startHttpServer({ protocol: 'plain', handle });
  return {
    url,
    commit: (object) => commitFiles({ 'a.yaml': JSON.stringify(object) }),
    commitFiles,
    requests: () => requests,
    close,
  };
}
