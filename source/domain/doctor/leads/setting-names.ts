import type { ConfigDifference, ConfigDocument, ConfigDocuments, KeyPathSegment } from '../../drift/difference.ts';
import type { FolderLocation } from '../../drift/drift-state.ts';
import { listPlaces } from '../../talos/setting-places.ts';
import { memoizeByLog } from '../kernel/kernel-log.ts';

// The names in a machine configuration that an error may repeat: hosts, addresses, paths, devices, images and flags.

/** A setting that holds a name. Its configuration has been through `withoutSecrets`, so its value may be shown. */
export interface NamedSetting extends Pick<ConfigDifference, 'kind' | 'name' | 'path'> {
  readonly holds: string;
  readonly value: unknown;
  /** Only a setting from the user's folder has it. */
  readonly place?: FolderLocation | undefined;
}

/** These only accept or describe something, or are in errors of all kinds. */
const ignoredKeys = ['apiVersion', 'kind', 'certSANs', 'hostname', 'clusterName', 'dnsDomain', 'addresses', 'id'];
/** Each key below these is the user's own, however plain it looks. */
const freeFormKeys = ['extraArgs', 'featureGates'];
const namingKeys = ['name', 'interface', 'parent', 'link'];
const localPattern = /^(?:localhost|127\.|0\.0\.0\.0|\[?::1?\]?(?:$|:))/;
const addressPattern = /^(?:\d+(?:\.\d+){3}|\[?[\da-f]*:[\da-f]*:[\da-f:]*\]?)$/i;

/** A plain word, such as "data", would be found in unrelated errors. */
const isDistinctive = (word: string): boolean => /^[\w./-]{3,}$/.test(word) && /[\d._/-]|[a-z][A-Z]/.test(word);

/** A machine's address is in the errors of all its ports, so a URL with an address keeps its port. */
function getUrlName({ hostname, port, protocol }: URL): string {
  return addressPattern.test(hostname) ? `${hostname}:${port || (protocol === 'http:' ? 80 : 443)}` : hostname;
}

function findNameInValue(key: string, value: string): string | undefined {
  const url = value.includes('://') && URL.parse(value);
  if (url) return getUrlName(url);
  if (addressPattern.test(value) || /^(?:\/[\w.@:-]+){2,}\/?$/.test(value)) return value.replace(/\/$/, '');
  // A host, perhaps with a port, or an image without its tag.
  const host = /^((?:[a-z\d-]+\.)+[a-z]{2,}(?::\d+(?=\/))?(?:\/[\w./-]+)?)(?:$|[:@])/i.exec(value)?.[1];
  return host ?? (namingKeys.includes(key) && isDistinctive(value) ? value : undefined);
}

const kernelParameterKeys = [...listPlaces('sysctls'), ...listPlaces('sysfs')].map(({ path }) => path.at(-1));

/** The kernel's errors name a sysctl by its path. */
function listNamesOfKey(key: string, parent: string): readonly string[] {
  if (kernelParameterKeys.includes(parent)) return [key, key.replaceAll('.', '/')];
  return isDistinctive(key) || (freeFormKeys.includes(parent) && key.length > 2) ? [key] : [];
}

function listInValue(document: ConfigDocument, value: unknown, path: readonly KeyPathSegment[]): NamedSetting[] {
  const key = path.findLast((step) => typeof step === 'string') ?? '';
  const about = { kind: document.kind, name: document.name, path, value };
  if (typeof value === 'string') {
    const holds = findNameInValue(key, value);
    return holds && !localPattern.test(holds) ? [{ ...about, holds }] : [];
  }
  if (Array.isArray(value))
    return value.flatMap((item, index) => listInValue(document, item, [...path, { label: String(index), index }]));
  return Object.entries(value ?? {})
    .filter(([own]) => !ignoredKeys.includes(own))
    .flatMap(([own, inner]) => [
      ...listNamesOfKey(own, key).map((holds) => ({ ...about, path: [...path, own], value: inner, holds })),
      ...listInValue(document, inner, [...path, own]),
    ]);
}

/** @param documents - without secrets */
export const listNamedSettings = memoizeByLog((documents: ConfigDocuments): readonly NamedSetting[] =>
  documents.flatMap((document) => listInValue(document, document.value, [])),
);

/** Whether the text has the whole name. A flag may have its dashes, and a path may go on. */
export function mentions(text: string, name: string): boolean {
  const escaped = RegExp.escape(name);
  return text.includes(name) && new RegExp(String.raw`(?<![\w.])(?<!\w-)${escaped}(?![\w-]|\.\w)`).test(text);
}
