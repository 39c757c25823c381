import type { ConfigurationFacts } from './facts-of.ts';

/** A machine configuration of the folder. */
export interface FolderEntry extends ConfigurationFacts {
  /** Below the folder, or what printed it. */
  readonly file: string;
}

export interface MatchedNode {
  readonly address: string;
  /** null while it is unknown. */
  readonly hostname: string | null;
  readonly role: 'controlplane' | 'worker' | null;
  /** All addresses that it has. */
  readonly addresses: readonly string[];
}

export interface Matches<T extends FolderEntry> {
  /** By the node's address. */
  readonly entries: Readonly<Record<string, T>>;
  /** Nodes that several configurations are for, with their files. */
  readonly ambiguous: Readonly<Record<string, readonly string[]>>;
  /** Files that are for none of the nodes. */
  readonly unmatched: readonly string[];
}

/** The name without its domain, which only some sources know. */
export const firstLabel = (name: string): string => name.toLowerCase().split('.', 1)[0] ?? '';

/** The name of a file without folder and ending: "attic-ryzen" of "nodes/attic-ryzen.yaml". */
const stemOf = (file: string): string =>
  (file.split(/[\\/]/).at(-1) ?? '').replace(/\.(ya?ml|json)$/i, '').toLowerCase();

const isCalled = ({ hostname }: MatchedNode, name: string): boolean =>
  hostname !== null && firstLabel(hostname) === firstLabel(name);

/** Whether the configuration is made for this one machine: it has its name or address, or its file is called like it. */
const isFor = (entry: FolderEntry, node: MatchedNode): boolean =>
  entry.hostname === null ? isForItsPlace(entry, node) : isCalled(node, entry.hostname);

function isForItsPlace({ addresses, file }: FolderEntry, node: MatchedNode): boolean {
  const own = node.hostname === null ? null : firstLabel(node.hostname);
  if (addresses.length > 0) return addresses.some((one) => one === node.address || node.addresses.includes(one));
  const stem = stemOf(file);
  return own !== null && (stem === own || stem.endsWith(`-${own}`));
}

const namesMachine = (entry: FolderEntry, nodes: readonly MatchedNode[]): boolean =>
  entry.hostname !== null || entry.addresses.length > 0 || nodes.some((node) => isFor(entry, node));

/** Which configuration is for which node: by name and address; one that names no machine is for all of its type. */
export function matchNodes<T extends FolderEntry>(entries: readonly T[], nodes: readonly MatchedNode[]): Matches<T> {
  const [named, shared] = [true, false].map((wanted) => entries.filter((one) => namesMachine(one, nodes) === wanted));
  // The host name may be what has changed.
  const renamed = named?.filter(({ hostname }) => hostname && !nodes.some((node) => isCalled(node, hostname)));
  const found = nodes.map((node) => {
    const candidates = [
      named?.filter((one) => isFor(one, node)),
      renamed?.filter((one) => isForItsPlace(one, node)),
      shared?.filter(({ role }) => role === node.role),
    ];
    return { node, own: candidates.find((some) => some?.length) ?? [] };
  });
  const used = new Set(found.flatMap(({ own }) => own));
  return {
    entries: Object.fromEntries(
      found.flatMap(({ node, own: [one, ...more] }) => (one && more.length === 0 ? [[node.address, one]] : [])),
    ),
    ambiguous: Object.fromEntries(
      found.flatMap(({ node, own }) => (own.length > 1 ? [[node.address, own.map(({ file }) => file)]] : [])),
    ),
    unmatched: entries.filter((one) => !used.has(one)).map(({ file }) => file),
  };
}
