import { keyLabel } from '../../domain/base/custom-keys.ts';
import { withNodeToggled } from '../../domain/preflight/plan.ts';
import { getUpgradeTargets } from '../../domain/upgrade/preflight/check.ts';
import type { Screen } from '../core/screen.ts';
import { updatePageView } from '../pages/commands.ts';
import { getUpgradeView, updateUpgradeChoices } from '../pages/upgrade-view.ts';
import { getSelectedNodePlan, hasBothRoles } from './nodes-page.ts';

/** Returns the addresses of the nodes to upgrade, in order. */
const getUpgradeOrder = (screen: Screen): readonly string[] =>
  getUpgradeTargets(screen.plan()).map(({ address }) => address);

export function findMoveBlocker(screen: Screen, direction: 1 | -1): string | null {
  const node = getSelectedNodePlan(screen);
  if (node?.part !== 'upgrade') return 'this node is not upgraded, so it has no place in the order';
  const { canary } = getUpgradeView(screen).choices;
  const order = getUpgradeOrder(screen);
  const to = order.indexOf(node.address) + direction;
  if (to < 0 || to >= order.length) return direction === 1 ? 'already the last' : 'already the first';
  if (canary !== null && (canary === node.address || canary === order[to])) {
    return `the canary goes first; press ${keyLabel('canary', 'c')} to change that`;
  }
  return null;
}

/** Moves the selected node by one position. The resulting order is saved as a manual order. */
export function moveNodeInOrder(screen: Screen, direction: 1 | -1): void {
  const node = getSelectedNodePlan(screen);
  if (!node) return;
  const order = getUpgradeOrder(screen);
  const at = order.indexOf(node.address);
  const sequence = order.toSpliced(at, 1).toSpliced(at + direction, 0, node.address);
  updateUpgradeChoices(screen, { sequence });
  updatePageView(screen, 'plan', { cursor: node.address });
}

export function findExcludeBlocker(screen: Screen): string | null {
  const node = getSelectedNodePlan(screen);
  if (!node) return 'no nodes found yet';
  return node.part === 'at target' || node.part === 'newer' ? 'this node needs no upgrade' : null;
}

export function toggleExcluded(screen: Screen): void {
  const node = getSelectedNodePlan(screen);
  if (!node) return;
  // An excluded node moves to the end. If the cursor followed it, the next key would act on other excluded nodes.
  const order = getUpgradeOrder(screen);
  const at = order.indexOf(node.address);
  const neighbour = at < 0 ? undefined : (order[at + 1] ?? order[at - 1]);
  updatePageView(screen, 'plan', { cursor: neighbour ?? node.address });
  updateUpgradeChoices(screen, withNodeToggled(getUpgradeView(screen).choices, node.address));
}

export function findCanaryBlocker(screen: Screen): string | null {
  if (getSelectedNodePlan(screen)?.part !== 'upgrade') return 'this node is not upgraded';
  const isSet = getUpgradeView(screen).choices.canary !== null;
  return isSet || getUpgradeOrder(screen).length > 1 ? null : 'no other node is upgraded';
}

export function toggleCanary(screen: Screen): void {
  const node = getSelectedNodePlan(screen);
  if (!node) return;
  const { canary } = getUpgradeView(screen).choices;
  updatePageView(screen, 'plan', { cursor: node.address });
  updateUpgradeChoices(screen, { canary: canary === node.address ? null : node.address });
}

export function findRoleOrderBlocker(screen: Screen): string | null {
  const isManualOrder = getUpgradeView(screen).choices.sequence.length > 0;
  return isManualOrder || hasBothRoles(screen.plan()) ? null : 'all nodes to upgrade have the same role';
}

/** Switches between control planes first and workers first, and discards any manual order. */
export function toggleRoleOrder(screen: Screen): void {
  const { order, sequence } = getUpgradeView(screen).choices;
  updateUpgradeChoices(screen, {
    order: order === 'workers-first' ? 'controlplanes-first' : 'workers-first',
    sequence: [],
  });
  if (sequence.length > 0) screen.showNote('your manual order was reset');
}
