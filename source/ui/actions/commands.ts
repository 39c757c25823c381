import { isServiceActive } from '../../domain/actions/plan-service.ts';
import { isActionInProgress } from '../../domain/actions/state-machine.ts';
import type { ActionRequest, ActionState, ServiceTarget } from '../../domain/actions/types.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { createServiceLogSource } from '../../domain/logs/source.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import { explainUnsupportedVerb, type ServiceVerb } from '../../domain/talos/service-verbs.ts';
import { answerStopOffer, getOpenStopOffer } from '../../state/actions/stop-offer.ts';
import { defineKeyAction, type Screen } from '../core/screen.ts';
import { explainNoServices } from '../core/services.ts';
import { openPage, openPageField, updatePageView } from '../pages/commands.ts';
import { findReadOnlyBlocker } from '../pages/upgrade-view.ts';
import { showTabLog } from '../tabs/commands.ts';
import { getSelectedSheetRow } from '../tabs/tab-state.ts';
import {
  findSelectedStepLog,
  getCurrentActionStep,
  getSelectedActionStep,
  getUnfinishedAction,
  listActionSteps,
} from './action-view.ts';
import { getSelectedServiceId, getTargetAddresses } from './marks.ts';

export function findRunningActionBlocker(screen: Screen): string | null {
  const state = getUnfinishedAction(screen);
  return state === null ? null : `${state.plan.title} is in progress; press ${keyLabel('actions', 'a')} to see it`;
}

/** Starts a request and opens its page. Nothing runs until the user confirms it. */
export function startAction(screen: Screen, request: ActionRequest): void {
  const { actions } = screen.sources;
  // A finished request does not block a new one.
  if (actions.getState() !== null && getUnfinishedAction(screen) === null) actions.close();
  const problem = actions.begin(request);
  if (problem === null) openPage(screen, 'action');
  else screen.showNote(problem);
}

export function openActionListOrProgress(screen: Screen): void {
  openPage(screen, screen.sources.actions.getState() === null ? 'actions' : 'action');
}

const confirmBlockerByState = {
  waiting: 'the previous step comes first',
  checking: 'nothing to confirm yet; still checking',
  confirming: 'the question is not shown yet',
  working: 'in progress; nothing to confirm',
  watching: 'in progress; nothing to confirm',
  done: 'already done',
  failed: 'refused or failed; retry it first',
  skipped: 'skipped',
} as const;

export function findActionConfirmBlocker(screen: Screen): string | null {
  const state = screen.sources.actions.getState();
  const current = state && getCurrentActionStep(state);
  if (!current) return 'nothing to confirm';
  const readOnlyReason = findReadOnlyBlocker(screen);
  if (readOnlyReason !== null) return readOnlyReason;
  const { question, isHeld } = screen.view.getState().action;
  return question !== null && !isHeld ? null : confirmBlockerByState[current.progress.state];
}

export function openActionConfirm(screen: Screen): void {
  const { question } = screen.view.getState().action;
  if (question === null) return;
  updatePageView(screen, 'action', { cursor: null, isWhole: false, top: 0 });
  openPageField(screen, 'action', 'confirm', '', question);
}

/** Opens the confirmation field only if the question already accepts keys. */
export function tryOpenActionConfirm(screen: Screen): void {
  if (findActionConfirmBlocker(screen) === null) openActionConfirm(screen);
}

/** Returns why Enter cannot confirm now, or null. Once the action has finished, Enter is allowed and closes the page. */
export function findActionEnterBlocker(screen: Screen): string | null {
  return getUnfinishedAction(screen) === null ? null : findActionConfirmBlocker(screen);
}

/** Builds the behaviour of a key that retries or skips the current step and shows its details. */
const defineCurrentStepAction = (
  operation: 'retry' | 'skip',
  findBlocker: (screen: Screen, state: ActionState) => string | null,
) =>
  defineKeyAction((screen) => {
    const state = getUnfinishedAction(screen);
    if (!state) return 'nothing left to do';
    return (
      findBlocker(screen, state) ??
      (() => {
        updatePageView(screen, 'action', { cursor: null });
        const { actions } = screen.sources;
        if (!getOpenStopOffer(state)) return actions[operation]();
        const problem = answerStopOffer(actions, false);
        if (problem !== null) screen.showNote(problem);
      })
    );
  });

export const retryStepAction = defineCurrentStepAction('retry', (screen, state) =>
  getCurrentActionStep(state)?.progress.state === 'failed'
    ? findReadOnlyBlocker(screen)
    : 'nothing was refused or failed',
);

export const skipStepAction = defineCurrentStepAction('skip', (_screen, state) => {
  if (isActionInProgress(state)) return 'in progress, so it cannot be skipped';
  return state.plan.steps.length === 1 && !getOpenStopOffer(state) ? 'this is the only step; Esc goes back' : null;
});

export const copyStepCommandAction = defineKeyAction((screen) => {
  const { command, instead } = getSelectedActionStep(screen)?.step ?? {};
  const text = command ? screen.upgrade.shown(command) : instead;
  return text ? async () => screen.showNote(await screen.exporter.copy(`${text}\n`)) : 'no command to copy';
});

/** This shows the selected step's log and leaves the request unchanged. */
export const showStepLogAction = defineKeyAction((screen) => {
  const log = findSelectedStepLog(screen);
  if (!log) return 'this step has no log';
  return () => {
    // The page is removed directly, because closing it would discard a finished request.
    screen.view.setState(({ pages }) => ({ pages: pages.filter((name) => name !== 'action') }));
    showTabLog(screen, createServiceLogSource(log.address, log.service), 'action');
  };
});

/** Running steps continue, waiting ones are canceled, and a finished request is closed. */
export function onActionPageClose(screen: Screen): void {
  const { actions } = screen.sources;
  const state = actions.getState();
  if (!state) return;
  const current = getCurrentActionStep(state);
  if (current && isActionInProgress(state)) {
    screen.showNote(`${state.plan.title} continues; press ${keyLabel('actions', 'a')} to see it`);
    return;
  }
  const remaining = current
    ? listActionSteps(state).length - current.index - Number(current.progress.state === 'failed')
    : 0;
  actions.close();
  if (remaining > 0)
    screen.showNote(`${state.plan.title}: canceled, ${remaining} of ${listActionSteps(state).length} not started`);
}

/** Returns the marked services, or the selected service if none is marked. */
export function getTargetServiceIds(screen: Screen): readonly string[] {
  const { markedServices, pages } = screen.view.getState();
  // In a node's tab the selected service is used, regardless of the marks in the pane.
  const isTab = pages.includes('node-services');
  if (!isTab && markedServices.length > 0) return markedServices;
  const service = isTab ? (getSelectedSheetRow(screen, 'services')?.key ?? null) : getSelectedServiceId(screen);
  return service === null ? [] : [service];
}

/** Returns true if the node has the service or its services are still unknown. */
function mayHaveService(screen: Screen, address: string, service: string): boolean {
  const node = screen.cluster().nodes.byId[address];
  const services = node ? getLastValue(node.facts.services) : null;
  return services === null || services.some(({ id }) => id === service);
}

/** Pairs each target node with the target services, skipping those that the node does not have. */
function listServiceTargets(screen: Screen): readonly ServiceTarget[] {
  const services = getTargetServiceIds(screen);
  return getTargetAddresses(screen).flatMap((address) =>
    services.filter((service) => mayHaveService(screen, address, service)).map((service) => ({ address, service })),
  );
}

export function areTargetServicesActive(screen: Screen): boolean {
  return listServiceTargets(screen).every(({ address, service }) => {
    const node = screen.cluster().nodes.byId[address];
    const current = node && getLastValue(node.facts.services)?.find(({ id }) => id === service);
    return current !== undefined && isServiceActive(current);
  });
}

/** Returns null if the verb can be applied to at least one of the services. */
function findServiceActionBlocker(screen: Screen, verb: ServiceVerb): string | null {
  const blocker = findPermissionBlocker(screen.cluster(), 'service') ?? findRunningActionBlocker(screen);
  if (blocker !== null) return blocker;
  const services = [...new Set(listServiceTargets(screen).map(({ service }) => service))];
  if (services.length === 0) return explainNoServices(screen, getTargetAddresses(screen)[0]);
  const reasons = services.map((service) => explainUnsupportedVerb(service, verb));
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

export const defineServiceAction = (verb: ServiceVerb) => ({
  name: `${verb}-service`,
  footer: verb,
  unavailable: (screen: Screen) => findServiceActionBlocker(screen, verb),
  run: (screen: Screen) => startAction(screen, { kind: 'service', verb, targets: listServiceTargets(screen) }),
});
