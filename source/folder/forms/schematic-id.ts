import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import { isPlainObject, type PlainObject } from '../../domain/base/plain-object.ts';

/** The Image Factory writes a schematic's fields in this order. */
const schematicFieldOrder = [
  'overlay',
  'image',
  'name',
  'customization',
  'extraKernelArgs',
  'systemExtensions',
  'officialExtensions',
  'secureboot',
];

const compareSchematicFields = (first: { key: unknown }, other: { key: unknown }): number =>
  schematicFieldOrder.indexOf(String(first.key)) - schematicFieldOrder.indexOf(String(other.key));

/** Returns true for a string that no YAML writer would quote. */
const isPlainScalar = (value: unknown): boolean =>
  typeof value === 'string' &&
  /^-?[A-Za-z][\w./=,-]*$/.test(value) &&
  !/^(true|false|yes|no|on|off|null|[yn])$/i.test(value);

/** Returns null if any field is unknown, and undefined if no fields remain. */
function normalizeFields(fields: PlainObject): unknown {
  const entries = Object.entries(fields)
    .map(([key, fieldValue]) => [key, schematicFieldOrder.includes(key) ? normalizeValue(fieldValue) : null] as const)
    .filter(([, fieldValue]) => fieldValue !== undefined);
  if (entries.some(([, fieldValue]) => fieldValue === null)) return null;
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Returns the value as the factory would write it, undefined if the factory omits it, and null if that is unknown. */
function normalizeValue(value: unknown): unknown {
  if (isPlainObject(value)) return normalizeFields(value);
  if (Array.isArray(value) && value.length > 0) return value.every(isPlainScalar) ? value : null;
  if (isPlainScalar(value)) return value;
  if (value === true) return true;
  return value === null || value === false || Array.isArray(value) ? undefined : null;
}

/** Computes the Image Factory's ID for a schematic, a hash of its text. Returns null if it has unknown fields. */
export function computeSchematicId(schematic: unknown): string | null {
  const normalized = isPlainObject(schematic) ? normalizeFields(schematic) : null;
  if (normalized === null) return null;
  const text = stringify(
    { customization: {}, ...(normalized as PlainObject) },
    { indent: 4, lineWidth: 0, sortMapEntries: compareSchematicFields },
  );
  return createHash('sha256').update(text).digest('hex');
}
