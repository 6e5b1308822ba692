import type { JsonMap } from '../object/fields.ts';
import { fleetSpec, fleetStatus } from './fleet.ts';
import { FLEETS, GLOBAL_HEALTH_RULE_SETS, GROUP, HEALTH_RULE_SETS, INVENTORIES, RELEASES, VERSION } from './group.ts';
import { ruleSetSpec, ruleSetStatus } from './health-rule-set.ts';
import { releaseSpec, releaseStatus } from './release.ts';
import { inventorySpec } from './release-inventory.ts';
import type { Schema } from './schema.ts';

/** A column that `kubectl get` shows. */
interface Column {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'date';
  readonly jsonPath: string;
  readonly description: string;
  /** 1: only in `-o wide`. */
  readonly priority?: number;
}

/** Description of one of convoy's kinds. */
export interface OwnKind {
  readonly kind: string;
  readonly plural: string;
  readonly singular: string;
  readonly shortNames: readonly string[];
  readonly scope: 'Namespaced' | 'Cluster';
  readonly description: string;
  readonly spec: Schema<unknown>;
  readonly status?: Schema<unknown>;
  /** Maximum length of a name, if less than the API server's 253. */
  readonly nameLength?: number;
  readonly columns: readonly Column[];
}

const condition = (type: string, what: 'status' | 'message'): string =>
  `.status.conditions[?(@.type=="${type}")].${what}`;
const AGE: Column = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'Time since creation.',
};

const ruleSetColumns: readonly Column[] = [
  {
    name: 'Ready',
    type: 'string',
    jsonPath: condition('Ready', 'status'),
    description: 'Whether every rule compiles.',
  },
  {
    name: 'Message',
    type: 'string',
    jsonPath: condition('Ready', 'message'),
    description: 'Message of the Ready condition.',
    priority: 1,
  },
  AGE,
];

export const OWN_KINDS: readonly OwnKind[] = [
  {
    kind: 'Release',
    plural: RELEASES.resource,
    singular: 'release',
    shortNames: ['rel'],
    scope: 'Namespaced',
    description: 'A set of objects that convoy renders from a source, applies in waves and monitors.',
    spec: releaseSpec,
    status: releaseStatus,
    // Leaves space for the suffixes of object names derived from it.
    nameLength: 200,
    columns: [
      {
        name: 'Ready',
        type: 'string',
        jsonPath: condition('Ready', 'status'),
        description: 'Whether the Release is applied.',
      },
      {
        name: 'Healthy',
        type: 'string',
        jsonPath: condition('Healthy', 'status'),
        description: 'Whether its objects are healthy.',
      },
      {
        name: 'Revision',
        type: 'string',
        jsonPath: '.status.lastApplied.revision',
        description: 'Last applied revision.',
      },
      {
        name: 'Status',
        type: 'string',
        jsonPath: condition('Ready', 'message'),
        description: 'Message of the Ready condition.',
      },
      {
        name: 'Health',
        type: 'string',
        jsonPath: condition('Healthy', 'message'),
        description: 'Message of the Healthy condition.',
        priority: 1,
      },
      AGE,
    ],
  },
  {
    kind: 'ReleaseInventory',
    plural: INVENTORIES.resource,
    singular: 'releaseinventory',
    shortNames: ['relinv'],
    scope: 'Namespaced',
    description: 'The objects that a Release applied, and their health. Managed by convoy.',
    spec: inventorySpec,
    columns: [
      { name: 'Release', type: 'string', jsonPath: '.spec.release', description: 'Name of the Release.' },
      { name: 'Page', type: 'integer', jsonPath: '.spec.page', description: 'Page number.' },
      AGE,
    ],
  },
  {
    kind: 'HealthRuleSet',
    plural: HEALTH_RULE_SETS.resource,
    singular: 'healthruleset',
    shortNames: ['hrs'],
    scope: 'Namespaced',
    description: 'Health rules for the Releases of a namespace.',
    spec: ruleSetSpec,
    status: ruleSetStatus,
    columns: ruleSetColumns,
  },
  {
    kind: 'GlobalHealthRuleSet',
    plural: GLOBAL_HEALTH_RULE_SETS.resource,
    singular: 'globalhealthruleset',
    shortNames: ['ghrs'],
    scope: 'Cluster',
    description: 'Health rules for the Releases of every namespace.',
    spec: ruleSetSpec,
    status: ruleSetStatus,
    columns: ruleSetColumns,
  },
  {
    kind: 'Fleet',
    plural: FLEETS.resource,
    singular: 'fleet',
    shortNames: ['flt'],
    scope: 'Namespaced',
    description: 'Generates a Release for each cluster, folder or list element, and updates them in waves.',
    spec: fleetSpec,
    status: fleetStatus,
    // The name is a label value on its Releases.
    nameLength: 63,
    columns: [
      {
        name: 'Ready',
        type: 'string',
        jsonPath: condition('Ready', 'status'),
        description: 'Whether every Release is up to date and healthy.',
      },
      { name: 'Releases', type: 'integer', jsonPath: '.status.total', description: 'Number of generated Releases.' },
      {
        name: 'Status',
        type: 'string',
        jsonPath: condition('Ready', 'message'),
        description: 'Message of the Ready condition.',
      },
      AGE,
    ],
  },
];

/** Returns the CRD of a kind, as `convoy install` applies it. */
export function crdOf(own: OwnKind): JsonMap {
  const { kind, plural, singular, shortNames, scope, description, spec, status, nameLength, columns } = own;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${GROUP}` },
    spec: {
      group: GROUP,
      names: { kind, listKind: `${kind}List`, plural, singular, shortNames, categories: ['convoy'] },
      scope,
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          ...(status === undefined ? {} : { subresources: { status: {} } }),
          additionalPrinterColumns: columns,
          schema: {
            openAPIV3Schema: {
              type: 'object',
              description,
              required: ['spec'],
              properties: {
                apiVersion: { type: 'string' },
                kind: { type: 'string' },
                metadata: {
                  type: 'object',
                  ...(nameLength === undefined
                    ? {}
                    : { properties: { name: { type: 'string', maxLength: nameLength } } }),
                },
                spec: spec.openApi,
                ...(status === undefined ? {} : { status: status.openApi }),
              },
            },
          },
        },
      ],
    },
  };
}
