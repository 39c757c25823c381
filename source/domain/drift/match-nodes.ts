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
  /** The files for each node that several configurations match, or whose one file fits a namesake too. */
  readonly ambiguous: Readonly<Record<string, readonly string[]>>;
  readonly unmatched: readonly string[];
}

/** The domain is dropped because only some sources know it. */
export const getShortHostname = (name: string): string => name.toLowerCase().split('.', 1)[0] ?? '';

/** Turns "nodes/attic-ryzen.yaml" into "attic-ryzen". */
const getFileStem = (file: string): string =>
  (file.split(/[\\/]/).at(-1) ?? '').replace(/\.(ya?ml|json)$/i, '').toLowerCase();

type NamedNode = Pick<NodeToMatch, 'address' | 'hostname'>;

/**
 * Returns the machines that a name or address may mean. A name without a domain fits any domain, unless a machine has
 * exactly that name. Two different domains never fit.
 */
export function findMachinesByName<Node extends NamedNode>(nodes: readonly Node[], typed: string): readonly Node[] {
  const name = typed.toLowerCase();
  const exact = nodes.filter(({ address, hostname }) => address === typed || hostname?.toLowerCase() === name);
  if (exact.length > 0) return exact;
  return nodes.filter(
    ({ hostname }) =>
      hostname !== null && (getShortHostname(hostname) === name || hostname.toLowerCase() === getShortHostname(name)),
  );
}

/** Returns the shortest name that means this machine and no other. */
export function getUniqueNodeName(node: NamedNode, nodes: readonly NamedNode[]): string {
  const { address, hostname } = node;
  const names = hostname === null ? [] : [getShortHostname(hostname), hostname.toLowerCase()];
  const isUnique = (name: string): boolean =>
    findMachinesByName(nodes, name).every((found) => found.address === address);
  return names.find(isUnique) ?? address;
}

const hasAddressOf = ({ addresses }: FolderConfigEntry, node: NodeToMatch): boolean =>
  addresses.some((address) => address === node.address || node.addresses.includes(address));

function findNodesByAddressOrFile(entry: FolderConfigEntry, nodes: readonly NodeToMatch[]): readonly NodeToMatch[] {
  if (entry.addresses.length > 0) return nodes.filter((node) => hasAddressOf(entry, node));
  const stem = getFileStem(entry.file);
  const named = findMachinesByName(nodes, stem);
  if (named.length > 0) return named;
  const suffixes = [...stem.matchAll(/-/g)].map(({ index }) => stem.slice(index + 1));
  return suffixes.map((suffix) => findMachinesByName(nodes, suffix)).find((found) => found.length > 0) ?? [];
}

interface EntryTargets<T> {
  readonly entry: T;
  /** A configuration whose host name matches no node may rename one, so it is matched by address or file name. */
  readonly kind: 'named' | 'renamed' | 'shared';
  readonly nodes: readonly NodeToMatch[];
  /** It is for one machine, but its name fits several. */
  readonly isAmbiguous: boolean;
}

/** A configuration is for a node if it has the node's name or address, or if its file is named after it. */
function findEntryTargets<T extends FolderConfigEntry>(entry: T, all: readonly NodeToMatch[]): EntryTargets<T> {
  const { hostname, addresses, role } = entry;
  const byName = hostname === null ? [] : findMachinesByName(all, hostname);
  const confirmed = findNodesByAddressOrFile(entry, byName.length > 0 ? byName : all);
  const nodes = confirmed.length > 0 ? confirmed : byName;
  if (hostname === null && addresses.length === 0 && nodes.length === 0)
    return { entry, kind: 'shared', nodes: all.filter((node) => node.role === role), isAmbiguous: false };
  const kind = hostname !== null && byName.length === 0 ? 'renamed' : 'named';
  return { entry, kind, nodes, isAmbiguous: nodes.length > 1 && (hostname !== null || addresses.length === 0) };
}

/** Matches by name and address. A configuration that names no machine applies to all nodes of its role. */
export function matchConfigsToNodes<T extends FolderConfigEntry>(
  entries: readonly T[],
  nodes: readonly NodeToMatch[],
): NodeMatchResult<T> {
  const targets = entries.map((entry) => findEntryTargets(entry, nodes));
  const matches = nodes.map((node) => {
    const byKind = Object.groupBy(
      targets.filter((target) => target.nodes.includes(node)),
      ({ kind }) => kind,
    );
    const own = byKind.named ?? byKind.renamed ?? byKind.shared ?? [];
    const isAmbiguous = own.length > 1 || own.some((target) => target.isAmbiguous);
    return { address: node.address, own: own.map(({ entry }) => entry), isAmbiguous };
  });
  const used = new Set(matches.flatMap(({ own }) => own));
  return {
    entries: Object.fromEntries(
      matches.flatMap(({ address, own: [entry], isAmbiguous }) => (entry && !isAmbiguous ? [[address, entry]] : [])),
    ),
    ambiguous: Object.fromEntries(
      matches.flatMap(({ address, own, isAmbiguous }) => (isAmbiguous ? [[address, own.map(({ file }) => file)]] : [])),
    ),
    unmatched: entries.filter((entry) => !used.has(entry)).map(({ file }) => file),
  };
}

/** @param files - a node's entry in `ambiguous` */
export const describeAmbiguousFiles = (files: readonly string[]): string =>
  files.length === 1
    ? `${files[0]} fits another machine of that name too`
    : `several files match it: ${files.join(', ')}`;
