import { addSeenKeys } from '../../preflight/warning-keys.ts';
import { shouldDrainForStep } from '../../upgrade-k8s/images.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getLeftoverCordons } from '../preflight/leftovers.ts';
import { findUnseenWarning, listWarningKeys } from '../preflight/question-warnings.ts';
import { toUnkeyedReasons } from '../stop/reasons.ts';
import type {
  PendingConfirmation,
  RunEffect,
  RunEventOfType,
  RunPlan,
  RunPlanNode,
  RunState,
  RunTransition,
  StateBeforeStep,
  StepAttempt,
} from '../types.ts';
import { withSnapshotWarning } from '../undo/missing-snapshot.ts';
import { getActionDirection } from './direction.ts';
import {
  getCurrentStep,
  getKubeUpgrade,
  getTaskAt,
  haltForUser,
  resumeWatchingNode,
  shouldAwaitStorage,
  toRefusals,
  withNodeState,
  withoutEffects,
  withStorageWait,
} from './transitions.ts';
import { withKeepBlockers } from './trial.ts';
import { noLeaseKey } from './unattended.ts';
import { isCoveredByRow, listRowWorkers } from './worker-row.ts';

/** Returns the word that confirms the node. It is "y" only if the node is known to be a worker. */
export function getConfirmationWord(
  { confirmation, role, name }: RunPlanNode,
  { clusterName }: Pick<RunPlan, 'clusterName'>,
): string {
  if (confirmation === 'cluster') return clusterName;
  return confirmation === 'y' && role === 'worker' ? 'y' : name;
}

/** Asks the user to confirm the step, unless the check found a blocker. */
export function handleChecked(checked: RunState, event: RunEventOfType<'checked'>): RunTransition {
  const state = withKeepBlockers(checked, event.blocked);
  const { found } = event;
  const blocked = toRefusals(state, event.blocked, event.isByJudge);
  const turn = getCurrentStep(state);
  // A blocked `keep` does not halt the run. The trial ends by itself, and the node is watched until then.
  if (state.action === 'keep' && event.blocked.length > 0) return resumeWatchingNode(state, blocked);
  if (!turn || event.blocked.length > 0) return haltForUser(state, blocked);
  const { node } = turn;
  if (!found)
    return haltForUser(
      state,
      toUnkeyedReasons('check', [`${node.name} could not be checked, or there is no command for it`], node.name),
    );
  const reason = findConfirmationBlocker(state, node, found);
  if (reason !== null) return haltForUser(state, toUnkeyedReasons('check', [reason], node.name));
  const ticket = state.ticket + 1;
  const ask: RunEffect = { type: 'ask', address: node.address, action: state.action, ticket };
  const pendingConfirmation: PendingConfirmation = {
    ...withSnapshotWarning(state, node, found),
    before: { ...found.before, ...getOriginalState(state, turn, found) },
  };
  return { state: { ...state, phase: 'confirming', ticket, reasons: [], pendingConfirmation }, effects: [ask] };
}

/** A cordon or a lost etcd member caused by a failed attempt is not part of the node's original state. */
function getOriginalState(
  state: RunState,
  turn: CurrentStep,
  { before }: PendingConfirmation,
): Partial<StateBeforeStep> {
  const { node, nodeState } = turn;
  // Follow-up actions concern the same configuration, so it is carried over.
  const configuration = before.configuration ?? nodeState.before?.configuration;
  const replacement = configuration && { configuration };
  if (nodeState.before && (nodeState.starts > 0 || shouldDrainForStep(getKubeUpgrade(turn.task)))) {
    const { cordoned, memberId } = nodeState.before;
    return { cordoned, memberId, ...replacement };
  }
  return { ...(getLeftoverCordons(state).get(node.address) && { cordoned: false }), ...replacement };
}

/** Explains why the step cannot be confirmed although no check blocks it, or returns null. */
function findConfirmationBlocker({ action }: RunState, node: RunPlanNode, found: PendingConfirmation): string | null {
  const { name, address, toVersion } = node;
  if (found.command.node !== address && !found.isAimed) return `the command for ${name} targets ${found.command.node}`;
  const isAtTarget = action !== 'rollback' && isAlreadyAtTarget(node, found.before);
  return isAtTarget ? `${name} already runs ${toVersion}` : null;
}

/** It does not matter who upgraded the node. If only the image changes, the version proves nothing. */
function isAlreadyAtTarget(node: RunPlanNode, before: StateBeforeStep): boolean {
  const isSameImage = node.schematic === null || before.schematic === node.schematic;
  return node.fromVersion !== node.toVersion && before.version === node.toVersion && isSameImage;
}

/** The previous step's confirmation also covers a step that does the same thing to the next node. */
function isCoveredByPreviousStep(plan: RunPlan, at: number): boolean {
  const [before, upgrade] = [at - 1, at].map((index) => getKubeUpgrade(getTaskAt(plan, index)));
  if (!upgrade?.part || before?.part !== upgrade.part) return false;
  const areWorkers = [plan.nodes[at - 1], plan.nodes[at]].every((node) => node?.role === 'worker');
  return upgrade.part !== 'kubelet' || (upgrade.workersInRow === true && areWorkers);
}

/** Returns the names of the nodes that follow the current one without another prompt, as long as all goes well. */
export function listAutoConfirmedNodes({ plan, at }: RunState): readonly string[] {
  const after = plan.nodes.slice(at + 1);
  const end = after.findIndex((_, index) => !isCoveredByPreviousStep(plan, at + 1 + index));
  return (end === -1 ? after : after.slice(0, end)).map(({ name }) => name);
}

const canReuseConfirmation = ({ plan, nodes, at }: RunState): boolean =>
  isCoveredByPreviousStep(plan, at) && nodes[at - 1]?.state === 'done';

/** Whether the step began on the previous node's confirmation. A retry, or a warning about the lease, needs a new one. */
export function isStepUnasked(state: RunState): boolean {
  const turn = getCurrentStep(state);
  if (state.action !== 'apply' || turn?.nodeState.confirmations !== 1 || !canReuseConfirmation(state)) return false;
  return !state.accepted?.some(({ id, node }) => id === noLeaseKey && node === turn.node.address);
}

/**
 * Counts the steps that have not begun and will need no confirmation, as long as all goes well.
 * @param isUserPresent - see `getAutoConfirmation`
 */
export function countUnaskedSteps(state: RunState, isUserPresent: boolean): number {
  const { phase, action, row, pauseWanted, nodes, at } = state;
  if (!isUserPresent || pauseWanted || ['paused', 'failed', 'ended'].includes(phase)) return 0;
  const isWaiting = nodes[at]?.state === 'waiting';
  if (row) return Math.max(0, listRowWorkers(state).length - Number(!isWaiting));
  if (phase === 'confirming') return 0;
  const following = listAutoConfirmedNodes(state).length;
  if (phase === 'working' || action === 'keep') return following;
  return isWaiting && canReuseConfirmation(state) ? following + 1 : 0;
}

/**
 * Confirms a worker in a row, or a Kubernetes upgrade step, unless it has new warnings. A healthy trial is kept without asking.
 * For a control plane component (optionally also the workers' kubelet), the user confirms only the first node.
 * @param isUserPresent - whether the user has confirmed anything since this program started
 */
export function getAutoConfirmation(state: RunState, isUserPresent: boolean): RunEventOfType<'confirmed'> | null {
  const { plan, phase, action, pendingConfirmation, ticket } = state;
  const turn = getCurrentStep(state);
  const upgrade = turn && getKubeUpgrade(turn.task);
  if (phase !== 'confirming' || !turn || !pendingConfirmation) return null;
  const confirmed = {
    type: 'confirmed',
    ticket,
    address: turn.node.address,
    typed: getConfirmationWord(turn.node, plan),
  } as const;
  if (!upgrade?.part) return isUserPresent && isCoveredByRow(state) ? confirmed : null;
  // Warnings about the whole upgrade recur before each step, so only new ones count.
  if (findUnseenWarning(pendingConfirmation, state.accepted ?? [])) return null;
  const isNext = isUserPresent && action === 'apply' && turn.nodeState.starts === 0 && canReuseConfirmation(state);
  return action === 'keep' || isNext ? confirmed : null;
}

/** After the confirmation the step may be running, so a run resumed from the journal must not start it again. */
export function handleConfirmed(state: RunState, { typed }: RunEventOfType<'confirmed'>): RunTransition {
  const turn = getCurrentStep(state);
  if (!turn || !state.pendingConfirmation || typed === '' || typed !== getConfirmationWord(turn.node, state.plan))
    return withoutEffects(state);
  const { node, nodeState } = turn;
  const ticket = state.ticket + 1;
  const { action } = state;
  const { before, command } = state.pendingConfirmation;
  const step: StepAttempt = {
    ticket,
    action,
    command,
    isStarted: false,
    end: null,
    installed: 'not known',
    isSequenceDone: false,
    // A reboot revives the kubelet, but the stop after it must still say why the trial failed.
    ...(action === 'reboot' && nodeState.condition === 'reverted' && { saveProblem: state.step?.saveProblem }),
    prior: { step: state.step, node: nodeState },
  };
  const next = withNodeState(shouldAwaitStorage(state) ? withStorageWait(state, { wasNodeDown: true }) : state, {
    state: 'working',
    starts: nodeState.starts + 1,
    ...(nodeState.mayBeCordoned && { mayBeCordoned: false }),
    confirmations: nodeState.confirmations + 1,
    direction: getActionDirection(turn, action),
    condition: 'on its way',
    reasons: [],
    ownReasons: undefined,
    before,
    observation: null,
  });
  const about = { address: node.address, ticket };
  const accepted = addSeenKeys(state.accepted ?? [], listWarningKeys(state.pendingConfirmation));
  return {
    state: {
      ...next,
      phase: 'working',
      ticket,
      step,
      pendingConfirmation: null,
      accepted,
      ...(state.failedDrain && { failedDrain: undefined }),
    },
    effects: [
      { type: 'start', ...about, action },
      { type: 'watch', ...about },
    ],
  };
}
