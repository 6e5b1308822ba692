// Preloaded into the operator: counts its API requests on the wire, and serves the counts on a Unix socket.
const { subscribe } = require('node:diagnostics_channel');
const { createServer } = require('node:net');
const { join } = require('node:path');
const { isMainThread } = require('node:worker_threads');

const RESOURCE = /^\/(?:api\/v1|apis\/[^/]+\/[^/]+)(?:\/namespaces\/[^/]+(?=\/))?\/([^/]+)(\/[^/]+)?(\/.+)?$/;
const VERBS = { POST: 'create', PUT: 'update', DELETE: 'delete', PATCH: 'patch' };
const requests = {};

function verbOf(method, query, named, contentType) {
  if (query.includes('dryRun=')) return 'dry run';
  if (query.includes('watch=')) return 'watch';
  if (contentType?.includes('apply')) return 'apply';
  return VERBS[method] ?? (named ? 'get' : 'list');
}

function count(method, url, contentType) {
  const [path, query = ''] = url.split('?');
  const [, resource, name, subresource = ''] = RESOURCE.exec(path) ?? [];
  const key = resource ? `${verbOf(method, query, name, contentType)} ${resource}${subresource}` : 'discovery';
  requests[key] = (requests[key] ?? 0) + 1;
}

if (isMainThread && process.argv.includes('operator')) {
  subscribe('http2.client.stream.created', ({ headers }) =>
    count(headers[':method'], headers[':path'], headers['content-type']),
  );
  subscribe('http.client.request.start', ({ request }) =>
    count(request.method, request.path, request.getHeader('content-type')),
  );
  subscribe('undici:request:create', ({ request }) => count(request.method, request.path, request.contentType));
  const path = join(process.env.HOME, `probe-${process.pid}.sock`);
  createServer((socket) => socket.end(JSON.stringify({ pid: process.pid, requests })))
    .listen(path)
    .unref();
  console.error(JSON.stringify({ probe: path }));
}
