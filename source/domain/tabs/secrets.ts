import { fieldsOfKind, type KnownField } from './known-fields.ts';
import { isSecretFlag, isSecretKey, isSecretText } from './resources.ts';

export const hiddenMark = '●●● hidden';

/**
 * From Talos 1.15 on, a resource with `redactedAnnotation` has the word REDACTED in place of each secret that the role
 * may not read (pkg/machinery/redactable in siderolabs/talos).
 */
export const withHiddenMarks = (text: string): string => text.replaceAll('REDACTED', hiddenMark);

export const redactedBy = 'talos.dev/redacted';

/** The value of an unknown field is hidden because it may be secret. */
const unknownMark = `${hiddenMark}: unknown field`;

/** Matches keys and hashes, on one or more lines. Of such texts, only certificates are worth showing. */
const base64 = /^\s*[A-Za-z0-9+/_-]{40,}={0,2}(?:\s|$)/;
const certificate = 'LS0tLS1CRUdJTiBDRVJUSUZJQ0FUR';

/** A certificate is public, unless its key follows it. */
function isPublic(encoded: string): boolean {
  if (!encoded.startsWith(certificate)) return false;
  try {
    return !atob(encoded).includes('PRIVATE KEY');
  } catch {
    return false;
  }
}

export const isLikelySecret = (text: string): boolean =>
  isSecretText(text) || (base64.test(text) && !isPublic(text.trimStart()));

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);

/** Hides every value except booleans and empty ones. */
function hideAll(value: unknown, mark = hiddenMark): unknown {
  if (Array.isArray(value)) return value.map((one) => hideAll(one, mark));
  if (isFields(value)) return mapFields(value, (_, one) => hideAll(one, mark));
  return value === null || value === '' || typeof value === 'boolean' ? value : mark;
}

/** Replaces the value of each field, and hides names that are secrets themselves. */
function mapFields(fields: Fields, change: (key: string, value: unknown) => unknown): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [isLikelySecret(key) ? hiddenMark : key, change(key, value)]),
  );
}

/** Keeps the name visible, both in `NAME=value` and in a container's `{name: NAME, value: …}`. */
function hideVariable(variable: unknown): unknown {
  if (isFields(variable) && typeof variable.name === 'string')
    return { ...(hideAll(variable) as Fields), name: variable.name };
  // A text that ends with `=` is not a name but a base64 key.
  const name = typeof variable === 'string' ? /^[A-Z_]\w{0,200}=(?!=|$)/i.exec(variable)?.[0] : undefined;
  return name === undefined ? hideAll(variable) : `${name}${hiddenMark}`;
}

const isEnvironment = (key: string, value: unknown): value is readonly unknown[] =>
  /^env(ironment)?$/.test(key) && Array.isArray(value);

/** Detects pairs such as `{name: X-Api-Key, value: …}`, at any level. */
const isNamedSecret = ({ name }: Fields, key: string): boolean =>
  key === 'value' && typeof name === 'string' && isSecretKey(name);

/** Detects secrets by name and value in free-form data, e.g. the configuration of a Kubernetes component. */
export function withoutLikelySecrets(value: unknown): unknown {
  if (typeof value === 'string') return isLikelySecret(value) ? hiddenMark : value;
  if (Array.isArray(value))
    return value.map((one, at) => (isSecretFlag(value[at - 1]) ? hideAll(one) : withoutLikelySecrets(one)));
  if (!isFields(value)) return value;
  return mapFields(value, (key, one) => {
    if (isEnvironment(key, one)) return one.map(hideVariable);
    return isSecretKey(key) || isNamedSecret(value, key) ? hideAll(one) : withoutLikelySecrets(one);
  });
}

function withoutFields(value: unknown, field: KnownField, mark: string): unknown {
  if (Array.isArray(value)) return value.map((one) => withoutFields(one, field, mark));
  if (!isFields(value)) return hideAll(value, mark);
  return mapFields(value, (key, one) => {
    const known = field.fields?.get(key) ?? field.fields?.get('*');
    if (known === undefined) return hideAll(one, mark);
    return known.rule === 'secret' && isEnvironment(key, one) ? one.map(hideVariable) : shown(one, known, mark);
  });
}

/** @param placeholder - replaces the values of unknown fields */
function shown(value: unknown, field: KnownField, mark: string): unknown {
  if (field.rule === 'any') return withoutLikelySecrets(value);
  if (field.fields !== null) return withoutFields(value, field, field.rule === 'secret' ? hiddenMark : mark);
  if (field.rule === 'secret') return hideAll(value);
  if (Array.isArray(value)) return value.map((one) => shown(one, field, mark));
  if (isFields(value)) return hideAll(value, mark);
  // A URL may contain a password.
  return typeof value === 'string' && isSecretText(value) ? hiddenMark : value;
}

/** Returns `value` without its secrets, treating it as the field `key` of `parent`. */
export function shownField(holder: KnownField, key: string, value: unknown): unknown {
  const whole = shown({ [key]: value }, holder, unknownMark);
  return isFields(whole) ? Object.values(whole)[0] : whole;
}

/**
 * Keeps only the fields of a machine configuration document that are known to be harmless. Unknown fields and documents
 * stay hidden.
 */
export function withoutSecrets(document: unknown): unknown {
  const kind = isFields(document) && 'kind' in document ? document.kind : null;
  return shown(document, fieldsOfKind(kind), unknownMark);
}

/** Holds two versions of a machine configuration as lines. Both are free of control characters. */
export interface ConfigurationText {
  /** This is the text as Talos stores it, with comments and secrets. */
  readonly whole: readonly string[];
  /** This omits comments and secrets. If the YAML is invalid or too long, it is null and nothing may be shown. */
  readonly hidden: readonly string[] | null;
}
