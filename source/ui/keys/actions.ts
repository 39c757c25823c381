import type { ActionRequest } from '../../domain/actions/types.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { type NodeRecord, nodeName } from '../../domain/node.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import type { ServiceVerb } from '../../domain/service-verbs.ts';
import { openRequest } from '../actions/action-view.ts';
import { doAtCursor, findSelectedActionBlocker } from '../actions/actions-page.ts';
import {
  beginAction,
  beginService,
  copyCommand,
  findActionConfirmBlocker,
  findActionEnterBlocker,
  findRunningActionBlocker,
  findServiceActionBlocker,
  openActionConfirm,
  openActionsPage,
  retryStep,
  showActionLog,
  skipStep,
} from '../actions/commands.ts';
import { markAllShown, onlyTarget, toggleNodeMark, toggleServiceMark } from '../actions/marks.ts';
import { tabPages } from '../core/page-names.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { findServicesBlocker } from '../core/services.ts';
import type { Key } from '../input/keys.ts';
import { closePage } from '../pages/commands.ts';

const isCordoned = (node: NodeRecord | undefined): boolean =>
  node !== undefined && getLastValue(node.facts.kubernetes)?.cordoned === true;

/** Builds the key behaviour of an action that applies to only one node at a time. */
const toOneNode = (kind: 'cordon' | 'drain', requestFor: (node: NodeRecord) => ActionRequest) =>
  planned((screen) => {
    const reason = findPermissionBlocker(screen.cluster(), kind) ?? findRunningActionBlocker(screen) ?? noNodes(screen);
    const node = onlyTarget(screen);
    if (reason !== null) return reason;
    return node ? () => beginAction(screen, requestFor(node)) : `several nodes are marked; ${kind} one at a time`;
  });

/** A cordoned node is uncordoned, no matter who cordoned it. */
const cordonRequest = (node: NodeRecord): ActionRequest =>
  isCordoned(node)
    ? { kind: 'uncordon', addresses: [node.address], includesManualCordons: true }
    : { kind: 'cordon', address: node.address };

/** This deletes the Node object of a machine that is gone. */
const deleteNode = planned((screen) => {
  const reason = findPermissionBlocker(screen.cluster(), 'delete node') ?? findRunningActionBlocker(screen);
  if (reason !== null) return reason;
  // If the cluster cannot be read, it is impossible to know which node is gone.
  if (screen.cluster().trouble !== null) return 'the cluster cannot be read now';
  const node = onlyTarget(screen);
  if (!node)
    return screen.shownIds().length === 0 ? 'no nodes to show' : 'several nodes are marked; delete one at a time';
  if (node.contact.state !== 'failing') return `${nodeName(node)} is not gone; it responds`;
  const name = getLastValue(node.facts.kubernetes)?.name ?? nodeName(node);
  return () => beginAction(screen, { kind: 'delete node', name });
});

const noNodes = (screen: Screen): string | null => (screen.shownIds().length === 0 ? 'no nodes to show' : null);

const onNodes: readonly Binding[] = [
  {
    name: 'actions',
    keys: ['a'],
    focus: ['table', 'services', ...tabPages],
    footer: 'actions',
    description: 'list all actions, or show the one in progress',
    urgent: (screen) => screen.sources.actions.getState() !== null,
    unavailable: (screen) => (screen.cluster().nodes.ids.length === 0 ? 'no nodes found yet' : null),
    run: openActionsPage,
  },
  {
    keys: [' '],
    focus: ['table'],
    footer: null,
    description: 'mark the node; keys act on all marked nodes',
    unavailable: noNodes,
    run: toggleNodeMark,
  },
  {
    name: 'mark-all',
    keys: ['*', 'ctrl+a'],
    focus: ['table'],
    footer: null,
    description: 'mark all nodes shown',
    unavailable: noNodes,
    run: markAllShown,
  },
  {
    name: 'cordon',
    keys: ['o'],
    focus: ['table'],
    yields: true,
    footer: null,
    description: 'cordon the node, or uncordon it; asks first',
    isRowAction: true,
    ...toOneNode('cordon', cordonRequest),
  },
  {
    name: 'drain',
    keys: ['O'],
    focus: ['table'],
    yields: true,
    footer: null,
    description: 'drain the node: cordon it and evict its pods; asks first',
    isRowAction: true,
    ...toOneNode('drain', ({ address }) => ({ kind: 'drain', address })),
  },
  {
    name: 'delete-node',
    keys: ['D'],
    focus: ['table'],
    footer: null,
    description: 'delete the Node object (of a dead machine); asks first',
    isRowAction: true,
    ...deleteNode,
  },
];

function onServices(keys: readonly Key[], verb: ServiceVerb): Binding {
  return {
    name: `${verb}-service`,
    keys,
    focus: ['services'],
    yields: true,
    footer: verb,
    isRowAction: true,
    description: `${verb} the service, or all marked ones on all marked nodes; asks before each`,
    unavailable: (screen) => findServiceActionBlocker(screen, verb),
    run: (screen) => beginService(screen, verb),
  };
}

const servicesKeys: readonly Binding[] = [
  {
    keys: [' '],
    focus: ['services'],
    footer: null,
    description: 'mark the service and move down',
    unavailable: findServicesBlocker,
    run: toggleServiceMark,
  },
  // The list of actions uses `T` for this, because `R` means reboot there.
  onServices(['R', 'T'], 'restart'),
  onServices(['U'], 'start'),
  onServices(['x'], 'stop'),
];

const onActions: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['actions'],
    footer: 'run',
    description: 'run the selected action, like its own key',
    unavailable: findSelectedActionBlocker,
    run: doAtCursor,
  },
];

const onAction: readonly Binding[] = [
  {
    name: 'confirm',
    keys: ['c'],
    focus: ['action'],
    footer: 'confirm',
    description: 'open the confirmation field',
    urgent: (screen) => findActionConfirmBlocker(screen) === null,
    unavailable: findActionConfirmBlocker,
    run: openActionConfirm,
  },
  {
    keys: ['enter'],
    focus: ['action'],
    footer: null,
    description: 'open the confirmation field; when everything is finished, go back',
    unavailable: findActionEnterBlocker,
    run: (screen) => (openRequest(screen) === null ? closePage(screen) : openActionConfirm(screen)),
  },
  {
    name: 'retry',
    keys: ['r'],
    focus: ['action'],
    footer: 'retry',
    description: 'retry a refused or failed step; checks and asks again',
    urgent: (screen) => retryStep.unavailable(screen) === null,
    ...retryStep,
  },
  {
    name: 'skip',
    keys: ['s'],
    focus: ['action'],
    footer: 'skip',
    description: 'skip this one',
    ...skipStep,
  },
  {
    name: 'service-log',
    keys: ['l', 'L'],
    focus: ['action'],
    footer: 'log',
    description: 'open the service’s log; the list of actions leads back here',
    ...showActionLog,
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['action'],
    footer: 'copy',
    description: 'copy the command',
    ...copyCommand,
  },
];

export const actionsBindings: readonly Binding[] = [...onNodes, ...servicesKeys, ...onActions, ...onAction];
