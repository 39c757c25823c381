import { getLastValue } from '../../base/loaded.ts';
import { type NodeRecord, nodeName } from '../nodes/node.ts';
import { getTalosVersion } from '../nodes/node-facts.ts';

/** What can change about a node without being a problem. Null means that it was never read. */
export interface KnownNode {
  readonly address: string;
  readonly name: string;
  readonly version: string | null;
  readonly isCordoned: boolean | null;
}

export type NodeChange =
  | { readonly name: string; readonly kind: 'added' | 'removed' | 'cordoned' | 'uncordoned' }
  | { readonly name: string; readonly kind: 'version'; readonly from: string; readonly to: string };

function listChanges(before: KnownNode | undefined, { name, version, isCordoned }: KnownNode): readonly NodeChange[] {
  if (!before) return [{ name, kind: 'added' }];
  const changes: NodeChange[] = [];
  if (version && before.version && version !== before.version)
    changes.push({ name, kind: 'version', from: before.version, to: version });
  if (Boolean(isCordoned) !== Boolean(before.isCordoned))
    changes.push({ name, kind: isCordoned ? 'cordoned' : 'uncordoned' });
  return changes;
}

/** @param moved - the new address of each machine that has moved, by its old one */
export function compareNodes(
  before: readonly KnownNode[],
  nodes: readonly NodeRecord[],
  moved: Readonly<Record<string, string>>,
): { readonly known: readonly KnownNode[]; readonly changes: readonly NodeChange[] } {
  const listed = new Set(nodes.map(({ address }) => address));
  const old = new Map(
    before.map((node) => [listed.has(node.address) ? node.address : (moved[node.address] ?? node.address), node]),
  );
  const known = nodes.map((node) => ({
    address: node.address,
    name: nodeName(node),
    version: getTalosVersion(node) ?? old.get(node.address)?.version ?? null,
    isCordoned: getLastValue(node.facts.kubernetes)?.cordoned ?? old.get(node.address)?.isCordoned ?? null,
  }));
  const removed = [...old].flatMap(([address, { name }]) =>
    listed.has(address) ? [] : ({ name, kind: 'removed' } as const),
  );
  return {
    known,
    changes: [...known.flatMap((knownNode) => listChanges(old.get(knownNode.address), knownNode)), ...removed],
  };
}
