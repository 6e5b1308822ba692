import { CORE_SCHEMA, DUMP_SCHEMA, defineScalarTag, dump, loadAll, NOT_RESOLVED, realMapTag } from 'js-yaml';
import { canonicalJson } from '../../../core/object/canonical-json.ts';
import { asList, asString, type JsonMap } from '../../../core/object/fields.ts';
import { terminalError } from '../../../ports/renderer.ts';

/** The part of a file's metadata that is used. The addresses of KMS and Vault keys are never read. */
export interface SopsMetadata {
  /** The data key, encrypted for each age recipient. */
  readonly ageKeys: readonly string[];
  readonly hasKeyGroups: boolean;
  readonly lastModified: string;
  readonly mac: string;
  readonly macOnlyEncrypted: boolean;
}

/** A map in the order of the file, on which the MAC depends. An object would move numeric keys to the front. */
export type Branch = ReadonlyMap<unknown, unknown>;

export interface SopsFile {
  /** The documents without their metadata. */
  readonly documents: readonly Branch[];
  readonly metadata: SopsMetadata;
  /** Whether the file may be an envelope around arbitrary bytes in `data`. */
  readonly isEnvelope?: boolean;
}

interface Format {
  /** Throws if the text is malformed. */
  read(text: string): SopsFile;
  write(documents: readonly JsonMap[], name: string): Uint8Array | string;
}

/** Keeps 64-bit integers exact. SOPS writes all integers in decimal. */
const integerTag = defineScalarTag('tag:yaml.org,2002:int', {
  implicit: true,
  resolve: (source) => (/^-?\d{1,20}$/.test(source) ? BigInt(source) : NOT_RESOLVED),
  identify: (value) => typeof value === 'bigint' || Number.isSafeInteger(value),
  represent: String,
});

function entry(branch: unknown, key: string): unknown {
  return branch instanceof Map ? branch.get(key) : undefined;
}

function readYaml(text: string): SopsFile {
  // SOPS expands aliases, and treats the merge key as an ordinary key.
  const options = { schema: CORE_SCHEMA.withTags(realMapTag, integerTag), maxAliases: 0 };
  const documents = loadAll(text.replaceAll('!!merge <<:', '<<:'), options).filter((one) => one instanceof Map);
  const sops = documents.find((document) => document.has('sops'))?.get('sops');
  for (const document of documents) document.delete('sops');
  const metadata = {
    ageKeys: asList(entry(sops, 'age')).map((key) => asString(entry(key, 'enc'))),
    hasKeyGroups: asList(entry(sops, 'key_groups')).length > 0,
    lastModified: asString(entry(sops, 'lastmodified')),
    mac: asString(entry(sops, 'mac')),
    macOnlyEncrypted: entry(sops, 'mac_only_encrypted') === true,
  };
  return { documents, metadata };
}

const YAML: Format = {
  // SOPS writes YAML 1.1, in which these characters are line breaks and are followed by indentation.
  read: (text) => readYaml(text.replace(/(?<=[\u2028\u2029]) +/g, '')),
  write: (documents) => {
    // Parsers disagree on which unquoted strings are numbers or Booleans.
    const schema = DUMP_SCHEMA.withTags(integerTag);
    return documents
      .filter((document) => Object.keys(document).length > 0)
      .map((document) => dump(document, { schema, forceQuotes: true, lineWidth: -1 }))
      .join('---\n');
  },
};

const JSON_OR_BINARY: Format = {
  read: (text) => {
    const file = readYaml(text);
    const [document] = file.documents;
    return { ...file, isEnvelope: document?.size === 1 && typeof document.get('data') === 'string' };
  },
  write: ([document = {}], name) => {
    const { data } = document;
    if (!Buffer.isBuffer(data)) return `${canonicalJson(document)}\n`;
    // As in SOPS, only the extension tells an envelope from a JSON file with that one field.
    return name.endsWith('.json') ? `${canonicalJson({ data: data.toString() })}\n` : data;
  },
};

const DOTENV: Format = {
  read: (text) => {
    const lines = text.split(/\r?\n/).filter((line) => line !== '' && !line.startsWith('#'));
    const pairs = lines.map((line): [string, string] => {
      const [name = '', ...value] = line.split('=');
      return [name, value.join('=').replaceAll('\\n', '\n')];
    });
    const all = new Map(pairs);
    const metadata = {
      ageKeys: pairs.filter(([name]) => /^sops_age__list_\d+__map_enc$/.test(name)).map(([, value]) => value),
      hasKeyGroups: pairs.some(([name]) => name.startsWith('sops_key_groups_')),
      lastModified: all.get('sops_lastmodified') ?? '',
      mac: all.get('sops_mac') ?? '',
      macOnlyEncrypted: all.get('sops_mac_only_encrypted') === 'true',
    };
    // One document per line, because a name can repeat.
    return { documents: pairs.filter(([name]) => !name.startsWith('sops_')).map((pair) => new Map([pair])), metadata };
  },
  write: (documents) =>
    documents
      .flatMap((document) => Object.entries(document))
      .map(([name, value]) => `${name}=${String(value).replaceAll('\n', '\\n')}\n`)
      .join(''),
};

/**
 * Returns the format of a text with ciphertext, or undefined if it isn't a SOPS file but only quotes one.
 *
 * @throws SourceError with the end of a sentence about the file
 */
export function formatOf(text: string): Format | undefined {
  if (/^\s*\{/.test(text) && /"mac": ?"ENC\[/.test(text)) return JSON_OR_BINARY;
  if (/^sops:/m.test(text)) return YAML;
  if (/^sops_mac=/m.test(text)) return DOTENV;
  if (!/^\[sops\]/m.test(text)) return undefined;
  throw terminalError('as INI, which is not supported; encrypt it with `--input-type binary --output-type binary`');
}
