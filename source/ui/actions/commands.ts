import { isActionInProgress } from '../../domain/actions/machine.ts';
import type { ActionRequest, ActionState, ServiceTarget } from '../../domain/actions/types.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { serviceLogSource } from '../../domain/logs/source.ts';
import { actionKeyLabel } from '../../domain/own-keys.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { explainUnsupportedVerb, type ServiceVerb } from '../../domain/service-verbs.ts';
import { planned, type Screen } from '../core/screen.ts';
import { noServicesText } from '../core/services.ts';
import { changePage, openPage, openPageField } from '../pages/commands.ts';
import { readOnly } from '../pages/upgrade-view.ts';
import { showTabLog } from '../tabs/commands.ts';
import { sheetRowAtCursor } from '../tabs/tab-state.ts';
import { listActionSteps, logOfStep, openRequest, stepAtCursor, stepAtTurn } from './action-view.ts';
import { serviceAtCursor, targetNodes } from './marks.ts';

export function findRunningActionBlocker(screen: Screen): string | null {
  const state = openRequest(screen);
  return state === null
    ? null
    : `${state.plan.title} is in progress; press ${actionKeyLabel('actions', 'a')} to see it`;
}

/** Starts a request and opens its page. Nothing runs until the user confirms it. */
export function beginAction(screen: Screen, request: ActionRequest): void {
  const { actions } = screen.sources;
  // A finished request does not block a new one.
  if (actions.getState() !== null && openRequest(screen) === null) actions.close();
  const problem = actions.begin(request);
  if (problem === null) openPage(screen, 'action');
  else screen.showNote(problem);
}

/** Shows the list of actions, or the request that is still open. */
export function openActionsPage(screen: Screen): void {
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
  const turn = state && stepAtTurn(state);
  if (!turn) return 'nothing to confirm';
  const isReadOnly = readOnly(screen);
  if (isReadOnly !== null) return isReadOnly;
  const { question, isHeld } = screen.view.getState().action;
  return question !== null && !isHeld ? null : confirmBlockerByState[turn.progress.state];
}

export function openActionConfirm(screen: Screen): void {
  const { question } = screen.view.getState().action;
  if (question === null) return;
  changePage(screen, 'action', { cursor: null, isWhole: false, top: 0 });
  openPageField(screen, 'action', 'confirm', '', question);
}

/** Opens the confirmation field only if the question already accepts keys. */
export function tryOpenActionConfirm(screen: Screen): void {
  if (findActionConfirmBlocker(screen) === null) openActionConfirm(screen);
}

/** Enter either confirms or, if the action has finished, closes the page. */
export function findActionEnterBlocker(screen: Screen): string | null {
  return openRequest(screen) === null ? null : findActionConfirmBlocker(screen);
}

/** Builds the behaviour of a key that retries or skips the current step and shows its details. */
const toTurn = (act: 'retry' | 'skip', findBlocker: (screen: Screen, state: ActionState) => string | null) =>
  planned((screen) => {
    const state = openRequest(screen);
    if (!state) return 'nothing left to do';
    return (
      findBlocker(screen, state) ??
      (() => {
        changePage(screen, 'action', { cursor: null });
        screen.sources.actions[act]();
      })
    );
  });

export const retryStep = toTurn('retry', (screen, state) =>
  stepAtTurn(state)?.progress.state === 'failed' ? readOnly(screen) : 'nothing was refused or failed',
);

export const skipStep = toTurn('skip', (_screen, state) => {
  if (isActionInProgress(state)) return 'in progress, so it cannot be skipped';
  return state.plan.steps.length === 1 ? 'this is the only step; Esc goes back' : null;
});

export const copyCommand = planned((screen) => {
  const { command, instead } = stepAtCursor(screen)?.step ?? {};
  const text = command ? screen.upgrade.shown(command) : instead;
  return text ? async () => screen.showNote(await screen.exporter.copy(`${text}\n`)) : 'no command to copy';
});

/** This shows the selected step's log and leaves the request unchanged. */
export const showActionLog = planned((screen) => {
  const log = logOfStep(screen);
  if (!log) return 'this step has no log';
  return () => {
    // The page is removed directly, because closing it would discard a finished request.
    screen.view.setState(({ pages }) => ({ pages: pages.filter((name) => name !== 'action') }));
    showTabLog(screen, serviceLogSource(log.address, log.service), 'action');
  };
});

/** Running steps continue, waiting ones are canceled, and a finished request is closed. */
export function leaveAction(screen: Screen): void {
  const { actions } = screen.sources;
  const state = actions.getState();
  if (!state) return;
  const turn = stepAtTurn(state);
  if (turn && isActionInProgress(state)) {
    screen.showNote(`${state.plan.title} continues; press ${actionKeyLabel('actions', 'a')} to see it`);
    return;
  }
  const left = turn ? listActionSteps(state).length - turn.index - Number(turn.progress.state === 'failed') : 0;
  actions.close();
  if (left > 0)
    screen.showNote(`${state.plan.title}: canceled, ${left} of ${listActionSteps(state).length} not started`);
}

/** Returns the marked services, or else the selected one. */
export function targetServices(screen: Screen): readonly string[] {
  const { markedServices, pages } = screen.view.getState();
  // In a node's tab the selected service is used, regardless of the marks in the pane.
  const isTab = pages.includes('node-services');
  if (!isTab && markedServices.length > 0) return markedServices;
  const service = isTab ? (sheetRowAtCursor(screen, 'services')?.key ?? null) : serviceAtCursor(screen);
  return service === null ? [] : [service];
}

/** Returns true if the node has the service or its services are still unknown. */
function mayHave(screen: Screen, address: string, service: string): boolean {
  const node = screen.cluster().nodes.byId[address];
  const services = node ? getLastValue(node.facts.services) : null;
  return services === null || services.some(({ id }) => id === service);
}

/** Pairs each target node with the target services, skipping those that the node does not have. */
function serviceTargets(screen: Screen): readonly ServiceTarget[] {
  const services = targetServices(screen);
  return targetNodes(screen).flatMap((address) =>
    services.filter((service) => mayHave(screen, address, service)).map((service) => ({ address, service })),
  );
}

/** Returns null if the verb can be applied to at least one of the services. */
export function findServiceActionBlocker(screen: Screen, verb: ServiceVerb): string | null {
  const forbidden = findPermissionBlocker(screen.cluster(), 'service') ?? findRunningActionBlocker(screen);
  if (forbidden !== null) return forbidden;
  const services = [...new Set(serviceTargets(screen).map(({ service }) => service))];
  if (services.length === 0) return noServicesText(screen, targetNodes(screen)[0]);
  const reasons = services.map((service) => explainUnsupportedVerb(service, verb));
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

const serviceRequest = (screen: Screen, verb: ServiceVerb): ActionRequest => ({
  kind: 'service',
  verb,
  targets: serviceTargets(screen),
});

export function beginService(screen: Screen, verb: ServiceVerb): void {
  beginAction(screen, serviceRequest(screen, verb));
}
