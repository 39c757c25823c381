import type { ConfigurationDocument } from './difference.ts';

/** Returns the value at `path` in the first document of this kind, or undefined if there is none. */
export function valueAt(
  documents: readonly ConfigurationDocument[],
  kind: string,
  ...path: readonly string[]
): unknown {
  return path.reduce<unknown>(
    (value, key) =>
      typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined,
    documents.find((one) => one.kind === kind)?.value,
  );
}

const textOf = (value: unknown): string | null => (typeof value === 'string' && value !== '' ? value : null);
const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const fieldOf = (value: unknown, key: string): unknown =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined;

/** The non-secret information that a configuration gives about its machine and its cluster. */
export interface ConfigurationFacts {
  readonly role: 'controlplane' | 'worker' | null;
  readonly hostname: string | null;
  /** The machine's own addresses, without their prefix length. Shared addresses are left out. */
  readonly addresses: readonly string[];
  readonly installImage: string | null;
  readonly kubeletImage: string | null;
}

function addressesOf(documents: readonly ConfigurationDocument[]): readonly string[] {
  const interfaces = listOf(valueAt(documents, 'v1alpha1', 'machine', 'network', 'interfaces'));
  const written = interfaces.flatMap((one) => listOf(fieldOf(one, 'addresses')));
  const linked = documents
    .filter(
      ({ kind }) =>
        kind.endsWith('LinkConfig') || ['LinkConfig', 'BondConfig', 'VLANConfig', 'BridgeConfig'].includes(kind),
    )
    .flatMap(({ value }) => listOf(value.addresses).map((one) => fieldOf(one, 'address')));
  return [...written, ...linked].flatMap((one) => (typeof one === 'string' ? [one.replace(/\/\d+$/, '')] : []));
}

export function factsOf(documents: readonly ConfigurationDocument[]): ConfigurationFacts {
  const type = valueAt(documents, 'v1alpha1', 'machine', 'type');
  return {
    role: type === 'worker' ? 'worker' : type === 'controlplane' || type === 'init' ? 'controlplane' : null,
    hostname:
      textOf(valueAt(documents, 'HostnameConfig', 'hostname')) ??
      textOf(valueAt(documents, 'v1alpha1', 'machine', 'network', 'hostname')),
    addresses: addressesOf(documents),
    installImage:
      textOf(valueAt(documents, 'UnattendedInstallConfig', 'installer', 'image')) ??
      textOf(valueAt(documents, 'v1alpha1', 'machine', 'install', 'image')),
    kubeletImage:
      textOf(valueAt(documents, 'KubeletConfig', 'image')) ??
      textOf(valueAt(documents, 'v1alpha1', 'machine', 'kubelet', 'image')),
  };
}
