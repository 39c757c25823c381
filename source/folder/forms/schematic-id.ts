import { createHash } from 'node:crypto';
import { stringify } from 'yaml';
import { type Fields, isFields } from '../../domain/fields.ts';

/** The fields of a schematic, in the order in which the Image Factory writes them. */
const order = [
  'overlay',
  'image',
  'name',
  'customization',
  'extraKernelArgs',
  'systemExtensions',
  'officialExtensions',
  'secureboot',
];

const sortMapEntries = (one: { key: unknown }, other: { key: unknown }): number =>
  order.indexOf(String(one.key)) - order.indexOf(String(other.key));

/** Words that need no quotes in any writer of YAML. */
const isPlain = (value: unknown): boolean =>
  typeof value === 'string' &&
  /^-?[A-Za-z][\w./=,-]*$/.test(value) &&
  !/^(true|false|yes|no|on|off|null|[yn])$/i.test(value);

/** null if one of them is not known here; undefined for none. */
function writtenFields(fields: Fields): unknown {
  const entries = Object.entries(fields)
    .map(([key, one]) => [key, order.includes(key) ? written(one) : null] as const)
    .filter(([, one]) => one !== undefined);
  if (entries.some(([, one]) => one === null)) return null;
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** The value as the factory writes it; undefined for nothing, null if unknown. */
function written(value: unknown): unknown {
  if (isFields(value)) return writtenFields(value);
  if (Array.isArray(value) && value.length > 0) return value.every(isPlain) ? value : null;
  if (isPlain(value)) return value;
  if (value === true) return true;
  return value === null || value === false || Array.isArray(value) ? undefined : null;
}

/** The id that the Image Factory gives this schematic: a hash of its text. null for one with fields that are not known here. */
export function schematicId(schematic: unknown): string | null {
  const made = isFields(schematic) ? writtenFields(schematic) : null;
  if (made === null) return null;
  const text = stringify({ customization: {}, ...(made as Fields) }, { indent: 4, lineWidth: 0, sortMapEntries });
  return createHash('sha256').update(text).digest('hex');
}
