import { isSameHostName } from '../base/address.ts';
import type { RunState } from './types.ts';

/** Names and addresses. An empty `nodes` means all. */
export interface NodeSelection {
  readonly nodes: readonly string[];
  readonly leaveOut?: readonly string[];
}

/** Returns the names of the nodes that the run has yet to change, although the selection leaves them out. */
export function listNodesOutsideSelection(
  { plan, at, phase }: RunState,
  { nodes, leaveOut = [] }: NodeSelection,
): readonly string[] {
  if (phase === 'ended') return [];
  const outside = plan.nodes.slice(at).filter(({ name, address }) => {
    const isNamed = (word: string): boolean => isSameHostName(name, word) || isSameHostName(address, word);
    return leaveOut.some(isNamed) || (nodes.length > 0 && !nodes.some(isNamed));
  });
  return [...new Set(outside.map(({ name }) => name))];
}
