import type { JsonMap } from '../../src/core/object/fields.ts';
import type { KubernetesObject } from '../../src/core/object/kubernetes-object.ts';

export const REPOSITORY = 'registry.example.com:5000/shop/web';

export interface DeploymentShape {
  readonly name?: string;
  readonly image?: string;
  readonly metadata?: JsonMap;
  readonly spec?: JsonMap;
  readonly container?: JsonMap;
  readonly podSpec?: JsonMap;
}

/** Returns a Deployment as a pipeline applies it: the version is its image tag and its label. */
export function webDeployment(version: string, shape: DeploymentShape = {}): KubernetesObject {
  const { name = 'web', image = `${REPOSITORY}:${version}` } = shape;
  const labels = { app: name, version };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, labels, ...shape.metadata },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels }, spec: { containers: [{ name, image, ...shape.container }], ...shape.podSpec } },
      ...shape.spec,
    },
  };
}
