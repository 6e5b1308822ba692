import { Type } from 'typebox';
import type { App, RouteContext } from './app.ts';
import { Reason, ServiceParams, Version } from './request-schemas.ts';
import { Flag, responses } from './response-schemas.ts';

const PATH = '/services/:namespace/:deployment_name';
const COMMON = { params: ServiceParams, response: responses(Type.Ref('Service')) };
const config = { scopes: ['admin'] } as const;

const ACTIONS = [
  ['hold', 'Suspend automatic retries and rollbacks of a service'],
  ['release', 'Resume automatic retries and rollbacks of a service'],
  ['reset', 'Forget the retry counts, known-bad versions and last rollback of a service'],
] as const;

export function addServiceRoute(app: App, { api }: RouteContext, scope: 'read' | 'admin' = 'read'): void {
  const schema = { ...COMMON, summary: 'Get the versions and the hold of a service' };
  app.get(scope === 'admin' ? `/admin${PATH}` : PATH, { schema, config: { scopes: [scope] } }, ({ params, caller }) =>
    api.service(caller.requireService(params.namespace, params.deployment_name)),
  );
}

export function addAdminRoutes(app: App, context: RouteContext): void {
  addServiceRoute(app, context, 'admin');
  addKnownBadRoute(app, context);
  for (const [action, summary] of ACTIONS) {
    const schema = { ...COMMON, summary, body: Type.Object({ reason: Reason }) };
    app.post(`/admin${PATH}/${action}`, { schema, config }, ({ params, body, caller }) => {
      const service = caller.requireService(params.namespace, params.deployment_name);
      return context.api.administer(service, { action, reason: body.reason }, caller.sender.name);
    });
  }
}

function addKnownBadRoute(app: App, { api }: RouteContext): void {
  const schema = {
    ...COMMON,
    summary: 'Exclude a version as a rollback target, or admit it again',
    body: Type.Object({ version: Version, clear: Type.Optional(Flag), reason: Reason }),
  };
  app.post(`/admin${PATH}/known-bad`, { schema, config }, ({ params, body: { version, clear, reason }, caller }) => {
    const service = caller.requireService(params.namespace, params.deployment_name);
    return api.administer(service, { action: 'known-bad', version, clear, reason }, caller.sender.name);
  });
}
