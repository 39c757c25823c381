import type { ConfigurationDocument } from './difference.ts';

/** The value at this path of the document of this kind; undefined if there is none. */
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

/** What a configuration says of the machine that it is for, and of its cluster. Secrets are not among it. */
export interface ConfigurationFacts {
  readonly role: 'controlplane' | 'worker' | null;
  readonly hostname: string | null;
  /** Addresses of its own, without the length of their network; shared ones are not among them. */
  readonly addresses: readonly string[];
  /** The image that installs Talos. */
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
