import type { CurrentStep } from '../kinds/kind.ts';
import { hasUnverifiedWipe } from '../kinds/power.ts';
import { infoByAction } from '../kinds.ts';
import { getCurrentStep, isFinishingUpgrade, isInFinalCheck, isStopped } from '../machine/transitions.ts';
import { describeStepCondition } from '../overview/condition-text.ts';
import { joinReasons } from '../stop/reasons.ts';
import { isGoingOn } from '../stop/remedies.ts';
import type { RunNodeState, RunPlanNode, RunState, StepAttempt } from '../types.ts';
import { hasRebooted } from '../verify/health.ts';

/**
 * Describes what happened while nobody was watching, oldest first. `before` is the state in the journal, and `now` is
 * the state after the step was settled and the node checked.
 */
export function describeChangesWhileAway(before: RunState, now: RunState): readonly string[] {
  if (before.phase === 'ended') return [];
  const node = before.plan.nodes[before.at];
  const then = before.nodes[before.at];
  const own = now.nodes[before.at];
  const nodeChanges = node && then && own && before.step ? describeNodeChange(node, then, own, now) : [];
  return [
    ...(node ? describeTalosctlChange(node, before, now) : []),
    ...nodeChanges,
    ...(lacksBaseline(now)
      ? ['an older talos-tui began this run without a baseline, so the nodes that it started are not compared']
      : []),
    ...describeHowRunContinues(before, now),
  ];
}

/** Before journal version 5, a plan had no baseline either. */
const lacksBaseline = ({ plan, nodes }: RunState): boolean =>
  nodes.some(
    ({ starts, before }) =>
      starts > 0 && (before?.workloads ? !before.workloads.baseline : plan.task.kind === 'upgrade' && !plan.baseline),
  );

/** Describes what happened to a talosctl that may have been running. */
function describeTalosctlChange(node: RunPlanNode, before: RunState, now: RunState): readonly string[] {
  const { step } = before;
  if (!step || step.end !== null) return [];
  const talosctl = `talosctl ${step.install && step.isStarted ? 'reboot' : infoByAction[step.action].noun} of ${node.name}`;
  if (now.at !== before.at) {
    const isLeft = now.nodes[before.at]?.isTalosctlLeft === true;
    return isLeft ? [`${talosctl} hangs and was left running`] : [`${talosctl} has exited`];
  }
  return [describeTalosctlStatus(talosctl, step, now)];
}

function describeTalosctlStatus(talosctl: string, { ticket }: StepAttempt, { step, reasons }: RunState): string {
  if (step?.ticket !== ticket) {
    return [`${talosctl} was never started`, joinReasons(reasons)].filter(Boolean).join(': ');
  }
  if (step.end === null) {
    return step.isStarted || step.install ? `${talosctl} was still running` : `unknown whether ${talosctl} is running`;
  }
  if (step.end.isStopped) return `${talosctl} was stopped by talos-tui`;
  return step.end.kind === 'code' ? `${talosctl} exited with code ${step.end.code}` : `unknown how ${talosctl} exited`;
}

function describeNodeChange(
  node: RunPlanNode,
  then: RunNodeState,
  own: RunNodeState,
  now: RunState,
): readonly string[] {
  const { name } = node;
  const { observation } = own;
  if (own.state === 'failed' && then.state !== 'failed') {
    return [`${name}: ${describeStepCondition(now, now.at).heading}`];
  }
  const proof = hasUnverifiedWipe(own) ? ', but its wipe is not verified' : ' and verified';
  const isDone = own.state === 'done' ? [`${name} is done${proof}`] : [];
  // An unresponsive node is not mentioned here, because its row already shows that.
  if (observation?.answers === false) return [];
  if (!observation || !own.before || hasRebooted(own.before, observation) !== true) return isDone;
  const wasKnown =
    then.observation !== null && then.before !== null && hasRebooted(then.before, then.observation) === true;
  const runs = observation.version === null ? '' : ` and runs ${observation.version}`;
  return [...(wasKnown ? [] : [`${name} has rebooted${runs}`]), ...isDone];
}

/** The text says explicitly if nothing was started, to reassure the user. */
function describeHowRunContinues(before: RunState, now: RunState): readonly string[] {
  const name = now.plan.nodes[now.at]?.name ?? '';
  if (isFinishingUpgrade(now) && !isStopped(now) && now.phase !== 'working')
    return [`${name} reboots only after new checks and your confirmation`];
  switch (now.phase) {
    case 'preparing':
      return [
        now.snapshot === null ? 'taking the snapshot again' : 'the snapshot exists; pulling the missing images again',
      ];
    case 'checking':
      return [`nothing was started: ${name} is being checked again`];
    case 'confirming':
      return [`nothing was started: ${name} is waiting for confirmation`];
    case 'between':
      if (isInFinalCheck(now)) return ['every step is over: the cluster is checked once more'];
      return [`nothing was started: the wait before ${name} starts again`];
    case 'paused':
      return [`nothing was started: still paused${formatReasonsSuffix(now)}`];
    case 'failed':
      return before.phase === 'failed' ? [`nothing was started: choose what to do with ${name}`] : [];
    default:
      return [];
  }
}

const formatReasonsSuffix = ({ reasons }: RunState): string => (reasons.length > 0 ? `: ${joinReasons(reasons)}` : '');

interface PendingQuestion {
  readonly key: string;
  readonly text: string;
}

function describePendingQuestion(state: RunState, { task, node: { name } }: CurrentStep): string | null {
  const { phase, action, reasons, disturbances } = state;
  const { noun } = infoByAction[task.kind];
  switch (phase) {
    case 'confirming':
      return action === 'keep'
        ? `keep the new configuration of ${name}? Otherwise it reverts`
        : `${infoByAction[action].noun} of ${name} waits for your confirmation`;
    case 'failed':
      return `${noun} of ${name} failed; choose what to do next`;
    case 'paused':
      return reasons.length > 0 && disturbances.length === 0 ? null : `${noun} is paused before ${name}`;
    default:
      return null;
  }
}

/** Returns null if the run continues on its own, has ended, or was paused by the user. */
export function getPendingQuestion(state: RunState): PendingQuestion | null {
  const turn = getCurrentStep(state);
  const text = turn && describePendingQuestion(state, turn);
  if (text === null) return null;
  const key = `${state.phase} ${state.at} ${state.action}`;
  const { status, remedy = null } = state.diagnosis ?? {};
  return status === 'ready' && isGoingOn(remedy)
    ? { key: `${key} ready`, text: `${text}; it can go on now` }
    : { key, text };
}
