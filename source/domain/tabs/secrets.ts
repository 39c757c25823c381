import type { PlainObject } from '../base/plain-object.ts';
import { isSecretFieldName, isSecretFlag } from '../secrets/secret-names.ts';
import { containsSecret, isLikelySecret } from '../secrets/secret-values.ts';
import { getFieldsForDocuments, type KnownConfigField } from './known-fields.ts';

export const hiddenSecretText = '●●● hidden';

/**
 * From Talos 1.15 on, a resource with `redactedAnnotation` has the word REDACTED in place of each secret that the role
 * may not read (pkg/machinery/redactable in siderolabs/talos).
 */
export const replaceRedactedMarkers = (text: string): string => text.replaceAll('REDACTED', hiddenSecretText);

export const redactedAnnotation = 'talos.dev/redacted';

/** The value of an unknown field is hidden because it may be secret. */
const hiddenUnknownFieldText = `${hiddenSecretText}: unknown field`;

const isFieldMap = (value: unknown): value is PlainObject =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Date);

/** Hides every value except booleans and empty ones. */
function hideAllValues(value: unknown, placeholder = hiddenSecretText): unknown {
  if (Array.isArray(value)) return value.map((item) => hideAllValues(item, placeholder));
  if (isFieldMap(value)) return mapFields(value, (_, fieldValue) => hideAllValues(fieldValue, placeholder));
  return value === null || value === '' || typeof value === 'boolean' ? value : placeholder;
}

/** Applies `change` to the value of each field, and hides any field name that looks like a secret. */
function mapFields(fields: PlainObject, change: (key: string, value: unknown) => unknown): PlainObject {
  return Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [isLikelySecret(key) ? hiddenSecretText : key, change(key, value)]),
  );
}

/** Keeps the name visible, both in `NAME=value` and in a container's `{name: NAME, value: …}`. */
function hideEnvVariableValue(variable: unknown): unknown {
  if (isFieldMap(variable) && typeof variable.name === 'string')
    return { ...(hideAllValues(variable) as PlainObject), name: variable.name };
  // The `=` must be followed by a value. A text that ends with `=` is a base64 key, not a variable name.
  const name = typeof variable === 'string' ? /^[A-Z_]\w{0,200}=(?!=|$)/i.exec(variable)?.[0] : undefined;
  return name === undefined ? hideAllValues(variable) : `${name}${hiddenSecretText}`;
}

const isEnvVariableList = (key: string, value: unknown): value is readonly unknown[] =>
  /^env(ironment)?$/.test(key) && Array.isArray(value);

/** Detects pairs such as `{name: X-Api-Key, value: …}`, at any level. */
const isNamedSecret = ({ name }: PlainObject, key: string): boolean =>
  key === 'value' && typeof name === 'string' && isSecretFieldName(name);

/** Hides secrets in free-form data, e.g. a Kubernetes component's configuration, judging by field names and values. */
export function withoutLikelySecrets(value: unknown): unknown {
  if (typeof value === 'string') return isLikelySecret(value) ? hiddenSecretText : value;
  if (Array.isArray(value))
    return value.map((item, at) => (isSecretFlag(value[at - 1]) ? hideAllValues(item) : withoutLikelySecrets(item)));
  if (!isFieldMap(value)) return value;
  return mapFields(value, (key, fieldValue) => {
    if (isEnvVariableList(key, fieldValue)) return fieldValue.map(hideEnvVariableValue);
    return isSecretFieldName(key) || isNamedSecret(value, key)
      ? hideAllValues(fieldValue)
      : withoutLikelySecrets(fieldValue);
  });
}

function redactSubfields(value: unknown, field: KnownConfigField, placeholder: string): unknown {
  if (Array.isArray(value)) return value.map((item) => redactSubfields(item, field, placeholder));
  if (!isFieldMap(value)) return hideAllValues(value, placeholder);
  return mapFields(value, (key, fieldValue) => {
    const known = field.fields?.get(key) ?? field.fields?.get('*');
    if (known === undefined) return hideAllValues(fieldValue, placeholder);
    return known.rule === 'secret' && isEnvVariableList(key, fieldValue)
      ? fieldValue.map(hideEnvVariableValue)
      : redactValue(fieldValue, known, placeholder);
  });
}

/** @param placeholder - replaces the values of unknown fields */
function redactValue(value: unknown, field: KnownConfigField, placeholder: string): unknown {
  if (field.hasSecretKeys) return hiddenSecretText;
  if (field.rule === 'any') return withoutLikelySecrets(value);
  if (field.fields !== null)
    return redactSubfields(value, field, field.rule === 'secret' ? hiddenSecretText : placeholder);
  if (field.rule === 'secret') return hideAllValues(value);
  if (Array.isArray(value)) return value.map((item) => redactValue(item, field, placeholder));
  if (isFieldMap(value)) return hideAllValues(value, placeholder);
  // Even a harmless field is hidden if its value contains a secret, e.g. a URL with a password.
  return typeof value === 'string' && containsSecret(value) ? hiddenSecretText : value;
}

/** Returns `value` without its secrets, treating it as the field `key` of `parent`. */
export function redactField(parent: KnownConfigField, key: string, value: unknown): unknown {
  const whole = redactValue({ [key]: value }, parent, hiddenUnknownFieldText);
  return isFieldMap(whole) ? Object.values(whole)[0] : whole;
}

/**
 * Keeps only the fields of a machine configuration document that are known to be harmless. Unknown fields and documents
 * stay hidden.
 */
export function withoutSecrets(document: unknown): unknown {
  const kind = isFieldMap(document) && 'kind' in document ? document.kind : null;
  return redactValue(document, getFieldsForDocuments(kind, [document]), hiddenUnknownFieldText);
}

/** Holds a machine configuration as lines, with and without its secrets. Neither has control characters. */
export interface FullAndRedactedConfig {
  /** The text as Talos stores it, with comments and secrets. */
  readonly whole: readonly string[];
  /** This omits comments and secrets. If the YAML is invalid or too long, it is null and nothing may be shown. */
  readonly hidden: readonly string[] | null;
}
