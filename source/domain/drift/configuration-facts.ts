import { readOldSetting, readSetting } from '../talos/setting-places.ts';
import type { ConfigDocument } from './difference.ts';
import { toUsualSpelling } from './spellings.ts';

/** Returns the value at `path` in the first document of this kind, or undefined if there is none. */
export function getDocumentValue(
  documents: readonly ConfigDocument[],
  kind: string,
  ...path: readonly string[]
): unknown {
  return path.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined,
    documents.find((document) => document.kind === kind)?.value,
  );
}

const asNonEmptyString = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null);
const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const getField = (value: unknown, key: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined;

/** The non-secret information that a configuration gives about its machine and its cluster. */
export interface ConfigFacts {
  readonly role: 'controlplane' | 'worker' | null;
  readonly hostname: string | null;
  /** The machine's own addresses, without their prefix length. Shared addresses are left out. */
  readonly addresses: readonly string[];
  readonly installImage: string | null;
  readonly kubeletImage: string | null;
}

function listStaticAddresses(documents: readonly ConfigDocument[]): readonly string[] {
  const interfaces = asArray(readOldSetting(documents, 'interfaces'));
  const written = interfaces.flatMap((link) => asArray(getField(link, 'addresses')));
  const linked = documents
    .filter(
      ({ kind }) =>
        kind.endsWith('LinkConfig') || ['LinkConfig', 'BondConfig', 'VLANConfig', 'BridgeConfig'].includes(kind),
    )
    .flatMap(({ value }) => asArray(value.addresses).map((item) => getField(item, 'address')));
  return [...written, ...linked].flatMap((listed) =>
    typeof listed === 'string' ? [listed.replace(/\/\d+$/, '')] : [],
  );
}

export function getConfigFacts(documents: readonly ConfigDocument[]): ConfigFacts {
  const type = toUsualSpelling('v1alpha1.machine.type', getDocumentValue(documents, 'v1alpha1', 'machine', 'type'));
  return {
    role: type === 'worker' ? 'worker' : type === 'controlplane' || type === 'init' ? 'controlplane' : null,
    hostname: asNonEmptyString(readSetting(documents, 'hostname')),
    addresses: listStaticAddresses(documents),
    installImage: asNonEmptyString(readSetting(documents, 'installImage')),
    kubeletImage: asNonEmptyString(readSetting(documents, 'kubeletImage')),
  };
}
