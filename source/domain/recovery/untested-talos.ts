import { type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { describeUntestedTalos, untestedTalosKey } from '../talos/tested-minor.ts';
import type { RecoveryUiMode } from './guide.ts';

const describeNode = (node: NodeRecord): string | null => describeUntestedTalos(nodeName(node), getTalosVersion(node));

export const hasUntestedTalos = (node: NodeRecord): boolean => describeNode(node) !== null;

/** Explains why a restore or replacement does not begin. On the screen, a question offers the override. */
export function explainUntestedTalos(nodes: readonly NodeRecord[], uiMode: RecoveryUiMode): string {
  const reason = nodes.map(describeNode).find((text) => text !== null);
  const override = uiMode === 'shell' ? `, or add --override ${untestedTalosKey} to continue anyway` : '';
  return `${reason}, so it might destroy data and then be unable to finish. Update talos-tui${override}.`;
}
