import { actionKeyLabel } from '../../domain/own-keys.ts';
import type { Screen } from '../core/screen.ts';
import { changePage, openPageField } from '../pages/commands.ts';
import { changeChoices, getUpgradeView, readOnly } from '../pages/upgrade-view.ts';
import { takeBackPowerOverride } from '../power/override.ts';
import { chosenKubernetes } from './kubernetes/chosen.ts';
import { hasBothRoles, plannedNode } from './nodes-page.ts';
import { checkAtCursor, listCheckOverrideWords, selectedOfKubernetes } from './preflight-page.ts';

/** Returns the addresses of the nodes to upgrade, in order. */
const upgraded = (screen: Screen): readonly string[] =>
  screen
    .plan()
    .nodes.filter(({ part }) => part === 'upgrade')
    .map(({ address }) => address);

export function findMoveBlocker(screen: Screen, direction: 1 | -1): string | null {
  const node = plannedNode(screen);
  if (node?.part !== 'upgrade') return 'this node is not upgraded, so it has no place in the order';
  const { canary } = getUpgradeView(screen).choices;
  const order = upgraded(screen);
  const to = order.indexOf(node.address) + direction;
  if (to < 0 || to >= order.length) return direction === 1 ? 'already the last' : 'already the first';
  if (canary !== null && (canary === node.address || canary === order[to])) {
    return `the canary goes first; press ${actionKeyLabel('canary', 'c')} to change that`;
  }
  return null;
}

/** Moves the selected node by one position. The resulting order is saved as a manual order. */
export function moveInOrder(screen: Screen, direction: 1 | -1): void {
  const node = plannedNode(screen);
  if (!node) return;
  const order = upgraded(screen);
  const at = order.indexOf(node.address);
  const others = order.filter((address) => address !== node.address);
  const sequence = [...others.slice(0, at + direction), node.address, ...others.slice(at + direction)];
  changeChoices(screen, { sequence });
  changePage(screen, 'plan', { cursor: node.address });
}

export function findExcludeBlocker(screen: Screen): string | null {
  const node = plannedNode(screen);
  if (!node) return 'no nodes found yet';
  if (getUpgradeView(screen).choices.leftOut.includes(node.address)) return null;
  return node.part === 'at target' || node.part === 'newer' ? 'this node needs no upgrade' : null;
}

export function toggleLeftOut(screen: Screen): void {
  const node = plannedNode(screen);
  if (!node) return;
  const { leftOut, canary } = getUpgradeView(screen).choices;
  const others = leftOut.filter((address) => address !== node.address);
  const isOut = others.length < leftOut.length;
  changePage(screen, 'plan', { cursor: node.address });
  changeChoices(screen, {
    leftOut: isOut ? others : [...leftOut, node.address],
    canary: canary === node.address ? null : canary,
  });
}

export function findCanaryBlocker(screen: Screen): string | null {
  if (plannedNode(screen)?.part !== 'upgrade') return 'this node is not upgraded';
  const isSet = getUpgradeView(screen).choices.canary !== null;
  return isSet || upgraded(screen).length > 1 ? null : 'no other node is upgraded';
}

export function toggleCanary(screen: Screen): void {
  const node = plannedNode(screen);
  if (!node) return;
  const { canary } = getUpgradeView(screen).choices;
  changePage(screen, 'plan', { cursor: node.address });
  changeChoices(screen, { canary: canary === node.address ? null : node.address });
}

export function findRoleOrderBlocker(screen: Screen): string | null {
  const isOwn = getUpgradeView(screen).choices.sequence.length > 0;
  return isOwn || hasBothRoles(screen.plan()) ? null : 'all nodes to upgrade have the same role';
}

/** Switches between control planes first and workers first, and discards any manual order. */
export function switchOrder(screen: Screen): void {
  const { order, sequence } = getUpgradeView(screen).choices;
  changeChoices(screen, {
    order: order === 'workers-first' ? 'controlplanes-first' : 'workers-first',
    sequence: [],
  });
  if (sequence.length > 0) screen.showNote('your manual order was reset');
}

export function findCheckOverrideBlocker(screen: Screen): string | null {
  const isReadOnly = readOnly(screen);
  if (isReadOnly !== null) return isReadOnly;
  return listCheckOverrideWords(screen).length > 0 ? null : 'this check cannot be overridden';
}

export function openOverride(screen: Screen): void {
  const check = checkAtCursor(screen);
  if (!check) return;
  changePage(screen, 'preflight', { cursor: check.id });
  openPageField(screen, 'preflight', check.id);
}

const overridesHere = (screen: Screen): boolean => {
  const check = checkAtCursor(screen);
  const { overrides } = chosenKubernetes(screen)?.request ?? getUpgradeView(screen).choices;
  return overrides.some((one) => one.check === check?.id);
};

export function findUndoOverrideBlocker(screen: Screen): string | null {
  return overridesHere(screen) ? null : 'no override to undo for this check';
}

export function takeBack(screen: Screen): void {
  if (chosenKubernetes(screen)) {
    takeBackPowerOverride(screen, selectedOfKubernetes(screen));
    return;
  }
  const id = checkAtCursor(screen)?.id;
  const { overrides } = getUpgradeView(screen).choices;
  changeChoices(screen, { overrides: overrides.filter(({ check }) => check !== id) });
}
