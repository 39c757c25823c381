import * as z from 'zod';
import { limitLines } from '../domain/base/count-text.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { findSimilarName, formatValueForMessage, normalizeSpelling } from './names.ts';
import { configSchema } from './schema.ts';

/** The subset of JSON Schema that zod generates for config.json. */
export interface JsonSchemaNode {
  readonly type?: string;
  /** Describes the allowed values. schema.ts sets it for every string that has a pattern. */
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly JsonSchemaNode[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, JsonSchemaNode>>;
  readonly items?: JsonSchemaNode;
  readonly additionalProperties?: JsonSchemaNode | false;
  readonly propertyNames?: JsonSchemaNode;
}

let cachedJsonSchema: JsonSchemaNode | undefined;

/** Returns the content of config.schema.json, from which the error messages also take their wording. */
export function getConfigJsonSchema(): JsonSchemaNode {
  cachedJsonSchema ??= {
    ...z.toJSONSchema(configSchema, {
      io: 'input',
      // A group's default of `{}` is removed, because the defaults of its keys are more informative.
      override: ({ jsonSchema }) => {
        if (jsonSchema.properties !== undefined) delete jsonSchema.default;
      },
    }),
  } as JsonSchemaNode;
  return cachedJsonSchema;
}

/** Takes a path as zod reports it, e.g. `['poll', 'etcd']` or `['nodes', 0]`. Returns null for an unknown key. */
export function getSchemaAtPath(path: readonly PropertyKey[]): JsonSchemaNode | null {
  let here: JsonSchemaNode = getConfigJsonSchema();
  for (const step of path) {
    const next = getChildSchema(here, step);
    if (!next) return null;
    here = next;
  }
  return here;
}

export function getChildSchema(schema: JsonSchemaNode, step: PropertyKey): JsonSchemaNode | false | undefined {
  if (typeof step === 'number') return schema.items;
  if (schema.properties && Object.hasOwn(schema.properties, step)) return schema.properties[String(step)];
  return schema.additionalProperties;
}

/** Lists all keys that hold a value in schema order, as dotted paths such as `poll.etcd`. */
export function listLeafKeys(schema: JsonSchemaNode = getConfigJsonSchema(), prefix = ''): [string, JsonSchemaNode][] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
    child.properties ? listLeafKeys(child, `${prefix}${name}.`) : [[`${prefix}${name}`, child]],
  );
}

/** Returns text such as "a whole number from 1 to 1024" or "true or false". */
export function describeAllowedValues(schema: JsonSchemaNode): string {
  if (schema.title) return schema.title;
  if (schema.enum) return schema.enum.map((value) => `"${value}"`).join(' or ');
  switch (schema.type) {
    case 'integer':
      return `a whole number from ${schema.minimum} to ${schema.maximum}`;
    case 'number':
      return `a number from ${schema.minimum} to ${schema.maximum}`;
    case 'boolean':
      return 'true or false';
    case 'array':
      return `a list of one or more, each ${describeAllowedValues(schema.items ?? {})}`;
    case 'object':
      return schema.properties
        ? `an object with the keys ${Object.keys(schema.properties).join(', ')}`
        : `an object, each value ${describeAllowedValues(schema.additionalProperties || {})}`;
    default:
      return 'a string';
  }
}

/** At most this many problems are described. The rest are only counted. */
const maxReportedProblems = 20;

/**
 * Returns one line per zod issue, with the key, the actual value, and the allowed values or a suggested key. The lines
 * are safe to print.
 */
export function describeConfigProblems(issues: readonly z.core.$ZodIssue[], value: unknown): string[] {
  const lines = issues.flatMap((issue) => describeIssue(issue, value)).map(sanitizeLine);
  return limitLines(lines, maxReportedProblems);
}

function describeIssue(issue: z.core.$ZodIssue, root: unknown): string[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => describeUnknownKey(issue.path, key));
  }
  const key = formatKeyPath(issue.path);
  if (issue.code === 'invalid_key')
    return [`${key}: the key must be ${describeAllowedValues(getKeyNameSchema(issue.path))}`];
  if (issue.code === 'custom' && issue.params?.isExplained) return [`${key}: ${issue.message}`];
  const schema = getSchemaAtPath(issue.path);
  const allowed = schema ? describeAllowedValues(schema) : issue.message;
  const actual = getValueAtPath(root, issue.path);
  return [`${key}: ${actual === undefined ? 'missing' : `found ${formatValueForMessage(actual)}`}, must be ${allowed}`];
}

/** Returns the schema for the key names of the object that contains this key. */
function getKeyNameSchema(path: readonly PropertyKey[]): JsonSchemaNode {
  return getSchemaAtPath(path.slice(0, -1))?.propertyNames ?? {};
}

function describeUnknownKey(path: readonly PropertyKey[], key: string): string {
  const actions = getSchemaAtPath(path)?.propertyNames?.enum;
  if (actions) {
    const similar = findSimilarName(key, actions);
    const remedy = similar ? `did you mean \`${similar}\`?` : '`talos-tui docs keys` lists all';
    return `${formatKeyPath([...path, key])}: unknown action, ${remedy}`;
  }
  const suggestion = suggestKey(path, key);
  const remedy = suggestion
    ? `did you mean \`${suggestion}\`?`
    : `known keys here: ${listSiblingKeys(path).join(', ')}`;
  return `${formatKeyPath([...path, key])}: unknown key, ${remedy}`;
}

/** Suggests a similar key of the same object, or a key with the same name in another object. */
function suggestKey(path: readonly PropertyKey[], key: string): string | null {
  const similar = findSimilarName(key, listSiblingKeys(path));
  if (similar) return similar;
  const elsewhere = listLeafKeys().find(
    ([dotted]) => normalizeSpelling(dotted.split('.').at(-1) ?? '') === normalizeSpelling(key),
  );
  return elsewhere?.[0] ?? null;
}

function listSiblingKeys(path: readonly PropertyKey[]): string[] {
  return Object.keys((getSchemaAtPath(path) ?? getConfigJsonSchema()).properties ?? {});
}

/** Returns e.g. `nodes[1]` or `talosctl.perMinor["1.12"]`, or "the file" for an empty path. */
function formatKeyPath(path: readonly PropertyKey[]): string {
  const text = path.map((step) => {
    if (typeof step === 'number') return `[${step}]`;
    return /^[A-Za-z_$][\w$]*$/.test(String(step)) ? `.${String(step)}` : `[${JSON.stringify(String(step))}]`;
  });
  return text.join('').replace(/^\./, '') || 'the file';
}

function getValueAtPath(root: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (value, step) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, step)
        ? (value as Record<PropertyKey, unknown>)[step]
        : undefined,
    root,
  );
}
