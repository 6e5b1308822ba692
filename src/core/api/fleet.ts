import { asMap, isMap, type JsonMap } from '../object/fields.ts';
import { conditions, duration, labelSelector } from './common-fields.ts';
import { gitRepository, type ReleaseSpec, releaseSpec } from './release.ts';
import {
  anyMap,
  boolean,
  enumOf,
  type Infer,
  integer,
  list,
  object,
  optional,
  type Schema,
  stringMap,
  text,
  time,
} from './schema.ts';

export const MAX_FLEET_RELEASES = 1000;

/** A reference to a variable can be longer than its value, so even short fields of a template allow this length. */
const TEMPLATE_TEXT_LENGTH = 1024;

/** Returns the schema without the formats of its strings. The API server checks them on the generated Releases. */
function allowingVariables(schema: JsonMap): JsonMap {
  const { items, properties, maxLength } = schema;
  if (isMap(items)) return { ...schema, items: allowingVariables(items) };
  if (isMap(properties)) {
    const fields = Object.entries(properties).map(([name, property]) => [name, allowingVariables(asMap(property))]);
    return { ...schema, properties: Object.fromEntries(fields) };
  }
  if (typeof maxLength !== 'number') return schema;
  const { pattern: _, 'x-kubernetes-validations': __, ...rest } = schema;
  return { ...rest, maxLength: Math.max(maxLength, TEMPLATE_TEXT_LENGTH) };
}

/** `suspend` is left to whoever operates a Release. */
export type TemplateSpec = Omit<ReleaseSpec, 'suspend'>;

function templateSpecSchema(): Schema<TemplateSpec> {
  const { suspend: _, ...properties } = asMap(releaseSpec.openApi['properties']);
  const description = 'Spec of each Release: every field of a Release except `suspend`.';
  return { openApi: allowingVariables({ ...releaseSpec.openApi, description, properties }), optional: false };
}

export const templateSpec = templateSpecSchema();

const patterns = (description: string) =>
  list(text('A path in which `*` matches any part of one folder name.', { minLength: 1 }), description, {
    maxItems: 16,
  });

const generator = object(
  {
    list: optional(
      list(anyMap('Variables by name.'), 'One Release for each element. Its keys are the variables.', {
        maxItems: MAX_FLEET_RELEASES,
      }),
    ),
    folders: optional(
      object(
        {
          ...gitRepository,
          include: patterns('Folders to match, e.g. `envs/*`.'),
          exclude: optional(patterns('Folders to leave out.')),
        },
        'One Release for each matching folder of a Git repository. Variables: `folder.path`, `folder.name`, `folder.segments.N` (from 0).',
      ),
    ),
    clusters: optional(
      object(
        { selector: labelSelector('Selects kubeconfig Secrets in the namespace of the Fleet. Must not be empty.') },
        'One Release for each matching Secret, which is the default of its `target.kubeConfig`. Variables: `cluster.name`, `cluster.labels.KEY`, and `cluster.vars.KEY` for the annotation `vars.convoy.kumodo.io/KEY`.',
      ),
    ),
  },
  '',
  {
    rules: [
      {
        rule: 'has(self.list) || has(self.folders) || has(self.clusters)',
        message: 'set at least one of list, folders and clusters',
      },
    ],
  },
);

const wave = object({
  name: text('Name of the wave.', { minLength: 1, maxLength: 63 }),
  selector: labelSelector('Selects Releases by the labels from the template. {} selects all that remain.'),
  maxParallel: optional(integer('Maximum number of Releases that are updated but not yet healthy.', { minimum: 1 })),
  soak: duration('Time that a Release must stay healthy before the rollout moves on.', '10s', '1s'),
});

export const fleetTemplate = object(
  {
    metadata: object({
      name: text('Name of each Release. It is created in the namespace of the Fleet.', {
        maxLength: TEMPLATE_TEXT_LENGTH,
      }),
      labels: optional(stringMap('Labels of each Release.', { maxProperties: 64 })),
      annotations: optional(stringMap('Annotations of each Release.', { maxProperties: 64 })),
    }),
    spec: templateSpec,
  },
  `The Release to generate. \`\${{ NAME }}\` in a string value is replaced with the variable.`,
);

export const fleetSpec = object(
  {
    generators: list(
      generator,
      'Sources of variables. The Releases of all generators add up. A generator with several fields yields every combination of them.',
      { maxItems: 16 },
    ),
    defaults: optional(anyMap('Values of the variables that a generator does not set, by name.')),
    template: fleetTemplate,
    waves: optional(
      list(
        wave,
        'Order in which changes of the template and of the source roll out. A Release belongs to the first wave that selects it, or else to a final wave. If unset, all Releases change at once.',
        { maxItems: 32 },
      ),
    ),
    prune: optional(
      object(
        {
          limit: integer('If more Releases than this are obsolete, none is deleted.', { minimum: 1, default: 1 }),
          delay: duration('Time that a Release must be obsolete before it is deleted.', '5m', '1s'),
        },
        'Deletes Releases that are no longer generated. If unset, they are kept and reported as Obsolete.',
      ),
    ),
    interval: duration('Interval at which folders and, with waves, the sources are checked.', '5m', '1s'),
    suspend: boolean('Stops creating, updating and deleting Releases. The Releases keep running.', { default: false }),
  },
  '',
  {
    rules: [
      {
        rule: '!has(self.waves) || size(self.waves) == 0 || has(self.template.spec.healthAssessment)',
        message: 'waves wait for health; set template.spec.healthAssessment',
      },
    ],
  },
);

export const fleetStatus = object({
  observedGeneration: optional(integer('Last generation that was reconciled.')),
  conditions: optional(conditions),
  total: optional(integer('Number of generated Releases.')),
  ready: optional(integer('Number of generated Releases that are up to date and healthy.')),
  releases: optional(
    list(
      object({
        name: text('Name of the Release.'),
        wave: optional(text('Name of its wave.')),
        state: enumOf(
          ['Ready', 'Progressing', 'Waiting', 'Suspended', 'Failed', 'Obsolete'],
          'State of the Release in the rollout.',
        ),
        message: optional(text('Details of the state.', { maxLength: 512 })),
        obsoleteSince: optional(time('Time since which the Release is no longer generated.')),
      }),
      'Releases in rollout order, followed by the obsolete ones.',
      { maxItems: 2 * MAX_FLEET_RELEASES },
    ),
  ),
});

export type FleetSpec = Infer<typeof fleetSpec>;
export type FleetStatus = Infer<typeof fleetStatus>;
