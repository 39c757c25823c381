import { getLastValue } from '../base/loaded.ts';
import { getBootMarker, isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';

/** A read of everything that the rules need from one node. */
export interface NodeCheck {
  /** From `getBootPhase`. The check says nothing about any other phase. */
  readonly phase: string;
  /** When it ended, in ms since the epoch. */
  readonly at: number;
  /** Some readings were left out, because the node struggled. */
  readonly isSpared: boolean;
}

/** Each node's latest check, by address. */
export type NodeChecks = ReadonlyMap<string, NodeCheck>;

/** Changes with each boot, and when the boot is over, because only then does a node have all its links and volumes. */
export const getBootPhase = (node: NodeRecord): string =>
  `${getBootMarker(node)} ${getLastValue(node.facts.machineStatus)?.stage === 'running'}`;

export function findCurrentCheck(node: NodeRecord, checks: NodeChecks): NodeCheck | null {
  const check = checks.get(node.address);
  return check?.phase === getBootPhase(node) ? check : null;
}

/** Returns since when every node that responds has been checked, or null if one has not. */
export function findFullCheckTime(nodes: readonly NodeRecord[], checks: NodeChecks): number | null {
  let oldestAt: number | null = null;
  for (const node of nodes) {
    if (isUnresponsive(node)) continue;
    const check = findCurrentCheck(node, checks);
    if (!check) return null;
    oldestAt = Math.min(check.at, oldestAt ?? check.at);
  }
  return oldestAt;
}
