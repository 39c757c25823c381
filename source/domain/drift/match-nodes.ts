import type { ConfigurationFacts } from './facts-of.ts';

export interface FolderEntry extends ConfigurationFacts {
  /** A path relative to the folder, or the name of the program that printed the configuration. */
  readonly file: string;
}

export interface MatchedNode {
  readonly address: string;
  readonly hostname: string | null;
  readonly role: 'controlplane' | 'worker' | null;
  readonly addresses: readonly string[];
}

export interface Matches<T extends FolderEntry> {
  /** The keys are node addresses. */
  readonly entries: Readonly<Record<string, T>>;
  /** The files for each node that several configurations match. */
  readonly ambiguous: Readonly<Record<string, readonly string[]>>;
  /** The files that match none of the nodes. */
  readonly unmatched: readonly string[];
}

/** The domain is dropped because only some sources know it. */
export const firstLabel = (name: string): string => name.toLowerCase().split('.', 1)[0] ?? '';

/** Turns "nodes/attic-ryzen.yaml" into "attic-ryzen". */
const getFileStem = (file: string): string =>
  (file.split(/[\\/]/).at(-1) ?? '').replace(/\.(ya?ml|json)$/i, '').toLowerCase();

const isCalled = ({ hostname }: MatchedNode, name: string): boolean =>
  hostname !== null && firstLabel(hostname) === firstLabel(name);

/** A configuration is for a node if it has the node's name or address, or if its file is named after it. */
const isFor = (entry: FolderEntry, node: MatchedNode): boolean =>
  entry.hostname === null ? isForItsPlace(entry, node) : isCalled(node, entry.hostname);

function isForItsPlace({ addresses, file }: FolderEntry, node: MatchedNode): boolean {
  const own = node.hostname === null ? null : firstLabel(node.hostname);
  if (addresses.length > 0) return addresses.some((one) => one === node.address || node.addresses.includes(one));
  const stem = getFileStem(file);
  return own !== null && (stem === own || stem.endsWith(`-${own}`));
}

const namesMachine = (entry: FolderEntry, nodes: readonly MatchedNode[]): boolean =>
  entry.hostname !== null || entry.addresses.length > 0 || nodes.some((node) => isFor(entry, node));

/** Matches by name and address. A configuration that names no machine applies to all nodes of its role. */
export function matchNodes<T extends FolderEntry>(entries: readonly T[], nodes: readonly MatchedNode[]): Matches<T> {
  const [named, shared] = [true, false].map((wanted) => entries.filter((one) => namesMachine(one, nodes) === wanted));
  // The host name itself may be the setting that has changed.
  const renamed = named?.filter(({ hostname }) => hostname && !nodes.some((node) => isCalled(node, hostname)));
  const matches = nodes.map((node) => {
    const candidates = [
      named?.filter((one) => isFor(one, node)),
      renamed?.filter((one) => isForItsPlace(one, node)),
      shared?.filter(({ role }) => role === node.role),
    ];
    return { node, own: candidates.find((some) => some?.length) ?? [] };
  });
  const used = new Set(matches.flatMap(({ own }) => own));
  return {
    entries: Object.fromEntries(
      matches.flatMap(({ node, own: [one, ...more] }) => (one && more.length === 0 ? [[node.address, one]] : [])),
    ),
    ambiguous: Object.fromEntries(
      matches.flatMap(({ node, own }) => (own.length > 1 ? [[node.address, own.map(({ file }) => file)]] : [])),
    ),
    unmatched: entries.filter((one) => !used.has(one)).map(({ file }) => file),
  };
}
