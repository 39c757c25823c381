import * as z from 'zod';
import { limitLines } from '../domain/words.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { didYouMean, fold, showValue } from './names.ts';
import { configSchema } from './schema.ts';

/** The subset of JSON Schema that zod generates for config.json. */
export interface KeySchema {
  readonly type?: string;
  /** Describes the allowed values. schema.ts sets it for every string that has a pattern. */
  readonly title?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly enum?: readonly string[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, KeySchema>>;
  readonly items?: KeySchema;
  readonly additionalProperties?: KeySchema | false;
  readonly propertyNames?: KeySchema;
}

let generated: KeySchema | undefined;

/** Returns the content of config.schema.json, from which the error messages also take their wording. */
export function configKeySchema(): KeySchema {
  generated ??= {
    ...z.toJSONSchema(configSchema, {
      io: 'input',
      // A group's default of `{}` is removed, because the defaults of its keys are more informative.
      override: ({ jsonSchema }) => {
        if (jsonSchema.properties !== undefined) delete jsonSchema.default;
      },
    }),
  } as KeySchema;
  return generated;
}

/** Takes a path as zod reports it, e.g. `['poll', 'etcd']` or `['nodes', 0]`. Returns null for an unknown key. */
export function schemaAt(path: readonly PropertyKey[]): KeySchema | null {
  let here: KeySchema = configKeySchema();
  for (const step of path) {
    const next = getChildSchema(here, step);
    if (!next) return null;
    here = next;
  }
  return here;
}

function getChildSchema(schema: KeySchema, step: PropertyKey): KeySchema | false | undefined {
  if (typeof step === 'number') return schema.items;
  if (schema.properties && Object.hasOwn(schema.properties, step)) return schema.properties[String(step)];
  return schema.additionalProperties;
}

/** Lists all keys that hold a value in schema order, as dotted paths such as `poll.etcd`. */
export function leafKeys(schema: KeySchema = configKeySchema(), prefix = ''): [string, KeySchema][] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, child]) =>
    child.properties ? leafKeys(child, `${prefix}${name}.`) : [[`${prefix}${name}`, child]],
  );
}

/** Returns text such as "a whole number from 1 to 1024" or "true or false". */
export function allowedIn(schema: KeySchema): string {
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
      return `a list of one or more, each ${allowedIn(schema.items ?? {})}`;
    case 'object':
      return schema.properties
        ? `an object with the keys ${Object.keys(schema.properties).join(', ')}`
        : `an object, each value ${allowedIn(schema.additionalProperties || {})}`;
    default:
      return 'a string';
  }
}

/** Further problems are only counted. */
const maxReportedProblems = 20;

/**
 * Returns one line per zod issue, with the key, the actual value, and the allowed values or a suggested key. The lines
 * are safe to print.
 */
export function describeProblems(issues: readonly z.core.$ZodIssue[], value: unknown): string[] {
  const lines = issues.flatMap((issue) => describeIssue(issue, value)).map(sanitizeLine);
  return limitLines(lines, maxReportedProblems);
}

function describeIssue(issue: z.core.$ZodIssue, root: unknown): string[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map((key) => unknownKey(issue.path, key));
  }
  const key = showPath(issue.path);
  if (issue.code === 'invalid_key') return [`${key}: the key must be ${allowedIn(keyNames(issue.path))}`];
  if (issue.code === 'custom' && issue.params?.isExplained) return [`${key}: ${issue.message}`];
  const schema = schemaAt(issue.path);
  const allowed = schema ? allowedIn(schema) : issue.message;
  const actual = valueAt(root, issue.path);
  return [`${key}: ${actual === undefined ? 'missing' : `found ${showValue(actual)}`}, must be ${allowed}`];
}

/** Returns the schema for the key names of the object that contains this key. */
function keyNames(path: readonly PropertyKey[]): KeySchema {
  return schemaAt(path.slice(0, -1))?.propertyNames ?? {};
}

function unknownKey(path: readonly PropertyKey[], key: string): string {
  const actions = schemaAt(path)?.propertyNames?.enum;
  if (actions) {
    const near = didYouMean(key, actions);
    const remedy = near ? `did you mean \`${near}\`?` : '`talos-tui docs keys` lists all';
    return `${showPath([...path, key])}: unknown action, ${remedy}`;
  }
  const meant = meantKey(path, key);
  const remedy = meant ? `did you mean \`${meant}\`?` : `known keys here: ${siblings(path).join(', ')}`;
  return `${showPath([...path, key])}: unknown key, ${remedy}`;
}

/** Suggests a similar key of the same object, or a key with the same name in another object. */
function meantKey(path: readonly PropertyKey[], key: string): string | null {
  const near = didYouMean(key, siblings(path));
  if (near) return near;
  const elsewhere = leafKeys().find(([dotted]) => fold(dotted.split('.').at(-1) ?? '') === fold(key));
  return elsewhere?.[0] ?? null;
}

function siblings(path: readonly PropertyKey[]): string[] {
  return Object.keys((schemaAt(path) ?? configKeySchema()).properties ?? {});
}

/** Returns e.g. `nodes[1]` or `talosctl.perMinor["1.12"]`, or "the file" for an empty path. */
function showPath(path: readonly PropertyKey[]): string {
  const text = path.map((step) => {
    if (typeof step === 'number') return `[${step}]`;
    return /^[A-Za-z_$][\w$]*$/.test(String(step)) ? `.${String(step)}` : `[${JSON.stringify(String(step))}]`;
  });
  return text.join('').replace(/^\./, '') || 'the file';
}

function valueAt(root: unknown, path: readonly PropertyKey[]): unknown {
  return path.reduce<unknown>(
    (value, step) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, step)
        ? (value as Record<PropertyKey, unknown>)[step]
        : undefined,
    root,
  );
}
