import { getFieldsForKind, type KnownConfigField } from '../tabs/known-fields.ts';

// Many fields are named like a top-level domain: network, name, id, link, ca.

function hasPath(field: KnownConfigField, [key, ...rest]: readonly string[]): boolean {
  if (key === undefined) return true;
  const known = field.fields?.get(key);
  if (known) return hasPath(known, rest);
  // The user names these keys, but one label cannot be their domain.
  return rest.length === 0 && (field.rule === 'any' || field.fields?.has('*') === true);
}

/** As in `VethConfig veth0: peer.name`. */
const documentPattern = /\b([A-Z]\w+Config)(?: \S+)?: $/;
/** As in `interfaces[0].vip.ip`. */
const indexPattern = /\w\[(?:\d+|"[^"]+"|[\w=.-]+)\]\.$/;
const kernelKeyPattern = /(?:\.sysctls|\.sysfs|Sys(?:ctl|fs)Config: params)\["$/;

const hasPathAtAnyDepth = (field: KnownConfigField, keys: readonly string[]): boolean =>
  hasPath(field, keys) || [...(field.fields?.values() ?? [])].some((inner) => hasPathAtAnyDepth(inner, keys));

/**
 * Whether a dotted name is the path of a setting in the machine config.
 * @param before - the text that precedes it
 */
export function isSettingPath(name: string, before: string): boolean {
  const keys = name.split('.');
  const main = getFieldsForKind(null);
  if (hasPath(main, keys) || kernelKeyPattern.test(before)) return true;
  if (indexPattern.test(before)) return hasPathAtAnyDepth(main, keys);
  const kind = documentPattern.exec(before)?.[1];
  return kind !== undefined && hasPath(getFieldsForKind(kind), keys);
}
