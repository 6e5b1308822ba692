import { onTestFinished } from 'vitest';
import { idleEngine } from './engine.ts';
import { type Setup, startServer } from './server.ts';

/** Serves a new engine until the test ends. */
export async function serve(setup?: Setup) {
  const { engine, store } = await idleEngine();
  onTestFinished(() => store.close());
  const server = await startServer(engine, setup);
  onTestFinished(() => server.close());
  return server;
}
