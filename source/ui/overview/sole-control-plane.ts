import { getNodeRole, nodeName } from '../../domain/node.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getTaskAt } from '../../domain/run/transitions.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { selectNodes } from '../../state/selectors.ts';
import { getActiveRunNode } from '../pages/run-view.ts';

/**
 * Returns a notice while this program's run is rebooting the only control plane, when read errors are expected. At
 * other times, returns null.
 */
export function getSoleControlPlaneNotice(view: RunView, { nodes }: ClusterState): string | null {
  if (view.kind !== 'ours' || view.run.state.phase !== 'working') return null;
  const { plan, at } = view.run.state;
  if (isDownAfterTask(getTaskAt(plan, at))) return null;
  const node = nodes.byId[getActiveRunNode(view)?.address ?? ''];
  if (node?.contact.state !== 'failing') return null;
  const isOnly = selectNodes(nodes).every((one) => one === node || getNodeRole(one) === 'worker');
  if (!isOnly || getNodeRole(node) === 'worker') return null;
  return `${nodeName(node)} is rebooting: nothing can be read until it is back`;
}
