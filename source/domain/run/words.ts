import { wipedText } from '../power/wiped.ts';
import { formatCountOfTotal, listed } from '../words.ts';
import { getConfirmationWord, rowAfter } from './choices.ts';
import { conditionLabel, describeStepCondition } from './condition-words.ts';
import type { Turn } from './kinds/kind.ts';
import { rollbackResult, wentForward } from './kinds/power.ts';
import { actions, getRunUnit, kinds, nounFor, participleFor, staysAway, stepName } from './kinds.ts';
import {
  getCurrentStep,
  hasSucceeded,
  isAwaitingStorage,
  isComplete,
  isInFinalCheck,
  taskAt,
  upgradeIn,
} from './turn.ts';
import type { Before, NodeState, Observation, RunNode, RunState, RunTask, StepEnd } from './types.ts';

/** The screen and `--plain` share these texts about a run. */
export { describeDrainDelay, describeRunChoice, lateEvictions } from './choice-words.ts';
export { describeStepCondition } from './condition-words.ts';

/** Returns e.g. "exited with code 143". */
function describeTalosctlExit(end: StepEnd): string {
  if (end.kind === 'unknown') return 'disappeared';
  return end.code === 0 ? 'is done' : `exited with code ${end.code}`;
}

function describeWorkingPhase({ node }: Turn, { plan, step, action, pauseWanted }: RunState): string {
  const isGone = step !== null && step.end !== null;
  const text = isGone
    ? `talosctl ${describeTalosctlExit(step.end)}: checking the node`
    : `${node.name} is being ${participleFor(step?.action ?? action, plan)}`;
  return pauseWanted ? `${text}; pauses afterwards: ${pauseWanted.join('; ')}` : text;
}

function describeBetweenPhase({ node }: Turn, state: RunState): string {
  if (isInFinalCheck(state)) return 'checking the cluster after the last node';
  if (isAwaitingStorage(state)) return `${node.name} is next: waiting for storage`;
  const { plan } = state;
  const soak = plan.soak > 0 ? ['the soak time'] : [];
  const gate = plan.gateCommand === null ? [] : ['the gate command'];
  const until = [...soak, ...gate].join(' and ');
  return `${node.name} is next${until ? `: ${until} first` : ''}`;
}

/** Returns e.g. " (vm-2 went forward to v1.13.4)" after a rollback, or "" if no node went forward. */
function formatRolledForwardNote({ plan, nodes }: RunState): string {
  const forward = plan.nodes.flatMap(({ name, fromVersion }, index) => {
    const seen = nodes[index]?.seen ?? null;
    const isForward = plan.task.kind === 'rollback' && wentForward(fromVersion, seen);
    return isForward ? [`${name} ${rollbackResult(fromVersion, seen)}`] : [];
  });
  return forward.length === 0 ? '' : ` (${forward.join(', ')})`;
}

function describeEndedRun(state: RunState): string {
  const { outcome, reasons, nodes, plan } = state;
  const done = nodes.filter((own) => own.state === 'done').length;
  const unit = getRunUnit(plan.nodes);
  const count = `${formatCountOfTotal(done, nodes.length, unit)} ${unit === 'step' ? 'done' : participleFor(plan.task.kind, plan)}${formatRolledForwardNote(state)}`;
  if (hasSucceeded(state)) return `complete: ${count}`;
  if (isComplete(state)) return `ended with problems: ${count}`;
  if (outcome === 'complete') return `ended: ${count}, ${nodes.length - done} skipped`;
  return `ended early: ${[count, ...reasons].join('; ')}`;
}

function describeStepFailure({ task, own }: Turn, { plan }: RunState): string {
  if (own.condition === kinds[task.kind].wanted) return `is ${participleFor(task.kind, plan)} now`;
  if (own.starts === 0) return 'was not started';
  return own.condition === 'on its way' ? 'is not finished' : 'failed';
}

/** Describes the state of the run in one line, naming the node if that is not obvious. */
export function describeRunPhase(state: RunState): string {
  const turn = getCurrentStep(state);
  if (state.phase === 'ended' || !turn) return describeEndedRun(state);
  switch (state.phase) {
    case 'preparing':
      return state.plan.nodes.some(({ image }) => image !== null)
        ? 'preparing: etcd snapshot, images on all nodes'
        : 'preparing: etcd snapshot';
    case 'checking':
      if (upgradeIn(turn.task)) return `checking ${turn.node.name}: ${stepName(turn.task, state.plan)}`;
      if (state.action === 'keep') return `comparing ${turn.node.name} with its state before the trial`;
      return `checking ${turn.node.name} before its ${nounFor(state.action, state.plan)}`;
    case 'confirming':
      return 'waiting for confirmation';
    case 'working':
      return describeWorkingPhase(turn, state);
    case 'between':
      return describeBetweenPhase(turn, state);
    case 'paused':
      return ['paused', state.reasons.join('; ')].filter(Boolean).join(': ');
    case 'failed':
      return `${turn.node.name} ${describeStepFailure(turn, state)}; choose what to do next`;
  }
}

export interface RunConfirmationText {
  /** The user must type exactly this word. */
  readonly word: string;
  /** The prompt reads like "Type intel to reboot it". */
  readonly prompt: string;
  /** This is the end of the prompt, e.g. "reboot it". */
  readonly purpose: string;
  readonly why: string;
}

function typeNameHint({ role, confirmation }: RunNode): string {
  if (confirmation === 'cluster') return 'To confirm the last control plane, type the cluster name.';
  return `To confirm ${role === 'worker' ? 'it' : 'a control plane'}, type its name.`;
}

/** Returns null if nothing needs to be confirmed. */
export function getRunConfirmationText(state: RunState): RunConfirmationText | null {
  const turn = getCurrentStep(state);
  if (state.phase !== 'confirming' || !turn) return null;
  const { node, task } = turn;
  const word = getConfirmationWord(node, state.plan);
  const row = state.action === 'apply' ? rowAfter(state) : [];
  const what =
    row.length === 0
      ? `Only ${node.name} will be ${participleFor(state.action, state.plan)}.`
      : `After ${node.name}, the same follows on ${listed(row)}, unless something fails.`;
  const reason =
    word === 'y' && node.role === 'worker' ? `To confirm a worker, type y. ${what}` : `${typeNameHint(node)} ${what}`;
  const purpose =
    task.kind === 'reset' && state.action === 'reset'
      ? `wipe ${wipedText(task)}`
      : (kinds[task.kind].repairs?.[state.action]?.purpose?.(node) ?? actions[state.action].purpose);
  return { word, prompt: `Type ${word} to ${purpose}`, purpose, why: reason };
}

const wellParts = (seen: Observation, before: Before | null): readonly string[] => [
  ...(seen.servicesDown?.length === 0 ? ['services'] : []),
  ...(seen.member === 'healthy' ? ['etcd in sync'] : []),
  ...(seen.kubernetesReady === true ? ['Ready'] : []),
  ...(seen.workloads?.state === 'steady' && before?.workloads?.ready.some(({ kind }) => kind === 'DaemonSet pod')
    ? ['pods']
    : []),
  ...(seen.servesKubernetes ? ['API server serves'] : []),
];

/** Returns e.g. "verified: version, boot id, schematic, services, Ready" from a finished node's last observation. */
export function describeVerifiedFacts(node: RunNode, seen: Observation | null, before: Before | null = null): string {
  if (seen === null) return 'verified';
  const isBootIdKnown = seen.bootId !== null && before?.bootId !== null;
  const isConfigured = before?.configuration !== undefined;
  const verified = [
    ...(isConfigured ? ['configuration'] : []),
    ...(seen.version === node.toVersion && !isConfigured ? ['version'] : []),
    ...(isConfigured ? [] : [isBootIdKnown ? 'boot id' : 'new boot']),
    ...(node.schematic !== null && seen.schematic === node.schematic ? ['schematic'] : []),
    ...(node.extensions.length > 0 && seen.extensions !== null ? ['extensions'] : []),
    ...wellParts(seen, before),
  ];
  return `verified: ${verified.join(', ')}`;
}

function describeDoneStep(
  node: RunNode,
  { seen, before, isTalosctlLeft, condition }: NodeState,
  task: RunTask,
): string {
  const left = isTalosctlLeft ? '; its talosctl was left running' : '';
  if (staysAway(task)) return `${condition}, now offline${left}`;
  const result = task.kind === 'rollback' ? rollbackResult(node.fromVersion, seen) : null;
  return `${result === null ? '' : `${result}, `}${describeVerifiedFacts(node, seen, before)}${left}`;
}

/**
 * Returns the one-line status shown after a node's name. `index` is that of the step in the plan.
 * @param isBrief - true if the current failure is explained elsewhere on the page
 */
export function describeRunNode(state: RunState, index: number, isBrief = false): string {
  const text = describeStepStatus(state, index, isBrief);
  const { plan } = state;
  return getRunUnit(plan.nodes) === 'step' ? `${stepName(taskAt(plan, index), plan)}: ${text}` : text;
}

function describeStepStatus(state: RunState, index: number, isBrief: boolean): string {
  const { plan, phase, at } = state;
  const [node, own, task] = [plan.nodes[index], state.nodes[index], taskAt(plan, index)];
  if (!node || !own) return '';
  const isOver = phase === 'ended';
  if (own.state === 'done') return describeDoneStep(node, own, task);
  if (own.state === 'skipped') return own.starts === 0 ? 'skipped' : `skipped: ${conditionLabel(own.condition)}`;
  if (index === at && !isOver && phase !== 'failed') return describeRunPhase(state);
  if (own.starts === 0) return isOver || own.state === 'failed' ? `not ${participleFor(task.kind, plan)}` : 'waiting';
  return isBrief && index === at && !isOver
    ? conditionLabel(own.condition)
    : describeStepCondition(state, index).heading;
}
