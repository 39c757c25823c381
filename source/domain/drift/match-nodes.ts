import type { ConfigFacts } from './configuration-facts.ts';

export interface FolderConfigEntry extends ConfigFacts {
  /** A path relative to the folder, or the name of the program that printed the configuration. */
  readonly file: string;
}

export interface NodeToMatch {
  readonly address: string;
  readonly hostname: string | null;
  readonly role: 'controlplane' | 'worker' | null;
  readonly addresses: readonly string[];
}

export interface NodeMatchResult<T extends FolderConfigEntry> {
  /** The keys are node addresses. */
  readonly entries: Readonly<Record<string, T>>;
  /** The files for each node that several configurations match. */
  readonly ambiguous: Readonly<Record<string, readonly string[]>>;
  readonly unmatched: readonly string[];
}

/** The domain is dropped because only some sources know it. */
export const getShortHostname = (name: string): string => name.toLowerCase().split('.', 1)[0] ?? '';

/** Turns "nodes/attic-ryzen.yaml" into "attic-ryzen". */
const getFileStem = (file: string): string =>
  (file.split(/[\\/]/).at(-1) ?? '').replace(/\.(ya?ml|json)$/i, '').toLowerCase();

const hasHostname = ({ hostname }: NodeToMatch, name: string): boolean =>
  hostname !== null && getShortHostname(hostname) === getShortHostname(name);

/** A configuration is for a node if it has the node's name or address, or if its file is named after it. */
const isEntryForNode = (entry: FolderConfigEntry, node: NodeToMatch): boolean =>
  entry.hostname === null ? isAddressOrFileMatch(entry, node) : hasHostname(node, entry.hostname);

function isAddressOrFileMatch({ addresses, file }: FolderConfigEntry, node: NodeToMatch): boolean {
  const own = node.hostname === null ? null : getShortHostname(node.hostname);
  if (addresses.length > 0) return addresses.some((one) => one === node.address || node.addresses.includes(one));
  const stem = getFileStem(file);
  return own !== null && (stem === own || stem.endsWith(`-${own}`));
}

const isMachineSpecific = (entry: FolderConfigEntry, nodes: readonly NodeToMatch[]): boolean =>
  entry.hostname !== null || entry.addresses.length > 0 || nodes.some((node) => isEntryForNode(entry, node));

/** Matches by name and address. A configuration that names no machine applies to all nodes of its role. */
export function matchConfigsToNodes<T extends FolderConfigEntry>(
  entries: readonly T[],
  nodes: readonly NodeToMatch[],
): NodeMatchResult<T> {
  const [named, shared] = [true, false].map((isSpecific) =>
    entries.filter((one) => isMachineSpecific(one, nodes) === isSpecific),
  );
  // A configuration whose host name matches no node may rename one, so it is matched by address or file name.
  const renamed = named?.filter(({ hostname }) => hostname && !nodes.some((node) => hasHostname(node, hostname)));
  const matches = nodes.map((node) => {
    const candidates = [
      named?.filter((one) => isEntryForNode(one, node)),
      renamed?.filter((one) => isAddressOrFileMatch(one, node)),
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
