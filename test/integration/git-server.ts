import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';
import { type Exchange, startHttpServer } from '../../src/testing/http-server/http-server.ts';

export interface GitServer {
  readonly url: string;
  /** Commits an object to `main` as the only manifest, and returns the revision. */
  commit(object: KubernetesObject): string;
  close(): Promise<void>;
}

/** Creates a repository in a folder and serves it over HTTP, under any path. Requires the bearer token, if set. */
export async function startGitServer(folder: string, token?: string): Promise<GitServer> {
  const env = { ...process.env, GIT_PROTOCOL: 'version=2' };
  const git = (command: string, input = '') => execFileSync('git', command.split(' '), { cwd: folder, input, env });
  const handle = ({ headers, method, body, text, write, end }: Exchange): void => {
    if (token !== undefined && headers.authorization !== `Bearer ${token}`) {
      text(401, '');
    } else if (method === 'GET') {
      text(200, String(git('upload-pack --advertise-refs .')), {
        'content-type': 'application/x-git-upload-pack-advertisement',
      });
    } else {
      write(git('upload-pack --stateless-rpc .', body));
      end();
    }
  };
  const commit = (object: KubernetesObject): string => {
    writeFileSync(join(folder, 'a.yaml'), JSON.stringify(object));
    git('add a.yaml');
    git('-c user.name=a -c user.email=a@example.com commit --allow-empty -m change');
    return `main@sha1:${String(git('rev-parse HEAD')).trim()}`;
  };
  git('init -b main');
  const { url, close } = await startHttpServer({ protocol: 'plain', handle });
  return { url, commit, close };
}
