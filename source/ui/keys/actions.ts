import type { ActionRequest } from '../../domain/actions/types.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { ServiceVerb } from '../../domain/talos/service-verbs.ts';
import { isNodeCordoned } from '../../domain/upgraders/outside-upgrade.ts';
import { getUnfinishedAction } from '../actions/action-view.ts';
import { findSelectedActionBlocker, runSelectedAction } from '../actions/actions-page.ts';
import {
  copyStepCommandAction,
  defineServiceAction,
  findActionConfirmBlocker,
  findActionEnterBlocker,
  findRunningActionBlocker,
  openActionConfirm,
  openActionListOrProgress,
  retryStepAction,
  showStepLogAction,
  skipStepAction,
  startAction,
} from '../actions/commands.ts';
import { getSingleTargetNode, markAllVisibleNodes, toggleNodeMark, toggleServiceMark } from '../actions/marks.ts';
import { tabPages } from '../core/page-names.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { findServicesBlocker } from '../core/services.ts';
import type { KeyName } from '../input/keys.ts';
import { closePage } from '../pages/commands.ts';

/** Builds the key behaviour of an action that applies to only one node at a time. */
const defineSingleNodeAction = (
  kind: 'cordon' | 'uncordon' | 'drain',
  requestFor: (node: NodeRecord) => ActionRequest | string,
) =>
  defineKeyAction((screen) => {
    const reason =
      findPermissionBlocker(screen.cluster(), kind) ??
      findRunningActionBlocker(screen) ??
      findEmptyTableBlocker(screen);
    const node = getSingleTargetNode(screen);
    if (reason !== null) return reason;
    const request = node ? requestFor(node) : `several nodes are marked; ${kind} one at a time`;
    return typeof request === 'string' ? request : () => startAction(screen, request);
  });

/** A cordoned node is uncordoned, no matter who cordoned it. */
const buildUncordonRequest = (node: NodeRecord): ActionRequest | string =>
  isNodeCordoned(node)
    ? { kind: 'uncordon', addresses: [node.address], includesManualCordons: true }
    : `${nodeName(node)} is not cordoned`;

const buildCordonToggleRequest = (node: NodeRecord): ActionRequest | string =>
  isNodeCordoned(node) ? buildUncordonRequest(node) : { kind: 'cordon', address: node.address };

const deleteNodeAction = defineKeyAction((screen) => {
  const reason = findPermissionBlocker(screen.cluster(), 'delete node') ?? findRunningActionBlocker(screen);
  if (reason !== null) return reason;
  // If the cluster cannot be read, it is impossible to know which node is gone.
  if (screen.cluster().accessFailure !== null) return 'the cluster cannot be read now';
  const node = getSingleTargetNode(screen);
  if (!node)
    return screen.shownIds().length === 0 ? 'no nodes to show' : 'several nodes are marked; delete one at a time';
  if (node.contact.state !== 'failing') return `${nodeName(node)} is not gone; it responds`;
  const name = getLastValue(node.facts.kubernetes)?.name ?? nodeName(node);
  return () => startAction(screen, { kind: 'delete node', name });
});

const findEmptyTableBlocker = (screen: Screen): string | null =>
  screen.shownIds().length === 0 ? 'no nodes to show' : null;

const nodeTableBindings = bindKeys('table', [
  {
    name: 'actions',
    keys: ['a'],
    focus: ['table', 'services', ...tabPages],
    footer: 'actions',
    description: 'list all actions, or show the one in progress',
    urgent: (screen) => screen.sources.actions.getState() !== null,
    unavailable: (screen) => (screen.cluster().nodes.ids.length === 0 ? 'no nodes found yet' : null),
    run: openActionListOrProgress,
  },
  {
    keys: [' '],
    description: 'mark the node; keys act on all marked nodes',
    searchNames: ['mark', 'select'],
    unavailable: findEmptyTableBlocker,
    run: toggleNodeMark,
  },
  {
    name: 'mark-all',
    keys: ['*', 'ctrl+a'],
    description: 'mark all nodes shown',
    unavailable: findEmptyTableBlocker,
    run: markAllVisibleNodes,
  },
  {
    name: 'cordon',
    keys: ['o'],
    description: 'cordon the node, or undo that; asks first',
    searchNames: ['cordon'],
    isRowAction: true,
    ...defineSingleNodeAction('cordon', buildCordonToggleRequest),
  },
  {
    name: 'uncordon-node',
    keys: ['U'],
    footerNow: () => 'uncordon',
    description: 'uncordon the node; asks first',
    searchNames: ['uncordon'],
    isRowAction: true,
    ...defineSingleNodeAction('uncordon', buildUncordonRequest),
  },
  {
    name: 'drain',
    keys: ['O'],
    description: 'drain the node: cordon it and evict its pods; asks first',
    searchNames: ['drain', 'evict'],
    isRowAction: true,
    ...defineSingleNodeAction('drain', ({ address }) => ({ kind: 'drain', address })),
  },
  {
    name: 'delete-node',
    keys: ['D'],
    description: 'delete the Node object (of a dead machine); asks first',
    isRowAction: true,
    ...deleteNodeAction,
  },
]);

function createServiceBinding(keys: readonly KeyName[], verb: ServiceVerb): KeyBinding {
  return {
    ...defineServiceAction(verb),
    keys,
    focus: ['services'],
    isRowAction: true,
    description: `${verb} the service, or all marked ones on all marked nodes; asks before each`,
  };
}

const serviceBindings: readonly KeyBinding[] = [
  {
    keys: [' '],
    focus: ['services'],
    footer: null,
    description: 'mark the service and move down',
    searchNames: ['mark service'],
    unavailable: findServicesBlocker,
    run: toggleServiceMark,
  },
  // Restart is also bound to `T`, which the list of actions uses because `R` means reboot there.
  { ...createServiceBinding(['R', 'T'], 'restart'), searchNames: ['restart service', 'restart'] },
  createServiceBinding(['U'], 'start'),
  createServiceBinding(['x'], 'stop'),
];

const actionListBindings: readonly KeyBinding[] = [
  {
    keys: ['enter'],
    focus: ['actions'],
    footer: 'run',
    description: 'run the selected action, like its own key',
    unavailable: findSelectedActionBlocker,
    run: runSelectedAction,
  },
];

const actionPageBindings = bindKeys('action', [
  {
    name: 'confirm',
    keys: ['c'],
    footer: 'confirm',
    description: 'open the confirmation field',
    urgent: (screen) => findActionConfirmBlocker(screen) === null,
    unavailable: findActionConfirmBlocker,
    run: openActionConfirm,
  },
  {
    keys: ['enter'],
    description: 'open the confirmation field; when everything is finished, go back',
    searchNames: ['open the confirmation field'],
    unavailable: findActionEnterBlocker,
    run: (screen) => (getUnfinishedAction(screen) === null ? closePage(screen) : openActionConfirm(screen)),
  },
  {
    name: 'retry',
    keys: ['r'],
    footer: 'retry',
    description: 'retry a refused or failed step; checks and asks again',
    urgent: (screen) => retryStepAction.unavailable(screen) === null,
    ...retryStepAction,
  },
  {
    name: 'skip',
    keys: ['s'],
    footer: 'skip',
    description: 'skip this one',
    ...skipStepAction,
  },
  {
    name: 'service-log',
    keys: ['l', 'L'],
    footer: 'log',
    description: 'open the service’s log; the list of actions leads back here',
    ...showStepLogAction,
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy the command',
    ...copyStepCommandAction,
  },
]);

export const actionsBindings: readonly KeyBinding[] = [
  ...nodeTableBindings,
  ...serviceBindings,
  ...actionListBindings,
  ...actionPageBindings,
];
