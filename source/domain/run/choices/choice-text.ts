import { formatCountOfTotal } from '../../base/count-text.ts';
import { formatCoarseDuration } from '../../base/duration.ts';
import { getEvictionRemedy } from '../../preflight/disruptions.ts';
import type { BlockedEviction } from '../../preflight/survey.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getRunUnit, infoByAction, stepDefinitionByKind } from '../kinds.ts';
import { isBeforeReboot } from '../machine/installation.ts';
import type { PendingEviction, ProgressStepName, ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import { getNodeConditionLabel } from '../overview/condition-text.ts';
import { describeAbortLeftovers, describeStepLeftovers, isRunDrainingNode } from '../preflight/leftovers.ts';
import type { RunState } from '../types.ts';

const hasStepStarted = (progress: ReportedProgress, name: ProgressStepName): boolean =>
  progress.steps.some((step) => step.name === name && step.state !== 'waiting');

const isStepDone = (progress: ReportedProgress, name: ProgressStepName): boolean =>
  progress.steps.some((step) => step.name === name && step.state === 'done');

/** talosctl 1.13 and newer performs every step itself, so the result depends on how far it got. */
function describeClientDrivenStop(name: string, progress: ReportedProgress, isCordonLifted = false): string {
  if (hasStepStarted(progress, 'reboot')) {
    const cordon =
      hasStepStarted(progress, 'drain') && !isCordonLifted ? '; it stays cordoned until you uncordon it' : '';
    const reboot = isStepDone(progress, 'down')
      ? 'has already rebooted'
      : 'is rebooting or about to, and continues on its own';
    return `${name} ${reboot}${cordon}.`;
  }
  if (isStepDone(progress, 'install')) {
    const cordon = hasStepStarted(progress, 'drain') ? ' It stays cordoned, without its evicted pods.' : '';
    return `The new system is installed, but ${name} has not rebooted; its next boot starts it.${cordon}`;
  }
  if (hasStepStarted(progress, 'install')) {
    return `${name} is installing, which continues on its own; its next boot may start the new system.`;
  }
  const isUpgrade = progress.steps.some((step) => step.name === 'install');
  const cordon = hasStepStarted(progress, 'drain') ? ` ${name} may stay cordoned.` : '';
  return `${isUpgrade ? 'Nothing is installed' : `${name} is not rebooted`}.${cordon}`;
}

/** Describes what stopping talosctl now would leave behind. `progress` is null if it is unknown. */
export function describeStoppingTalosctl(state: RunState, progress: ReportedProgress | null = null): string {
  const turn = getCurrentStep(state);
  const { step } = state;
  if (!turn || !step) return 'No talosctl is running.';
  const { name } = turn.node;
  if (turn.nodeState.condition === stepDefinitionByKind[turn.task.kind].wanted)
    return `${name} is already done; only talosctl hangs.`;
  if (isBeforeReboot(step))
    return `${name} does not reboot. If its installer has started, its next boot starts the new system.`;
  if (isRunDrainingNode(state)) return `It has not started yet, so this stops the drain and uncordons ${name}.`;
  if (progress === null) {
    return `Its progress is unknown: ${name} may stay cordoned, be installed but not rebooted, or still be in progress.`;
  }
  if (progress.generation === 'client-driven') return describeClientDrivenStop(name, progress, step.isCordonLifted);
  if (step.action !== 'upgrade') {
    return `talosctl only watches: if ${name} has already accepted the ${infoByAction[step.action].noun}, it continues on its own.`;
  }
  const isAccepted = progress.steps.some(({ name: step, state: how }) => step === 'pull' && how === 'done');
  return isAccepted || hasStepStarted(progress, 'drain') || hasStepStarted(progress, 'stop')
    ? `talosctl only watches: ${name} continues the upgrade on its own.`
    : `talosctl only watches: if ${name} has already accepted the upgrade, it continues on its own.`;
}

interface DrainDelayText {
  /** There is one line per pod, starting with the one that has waited longest. */
  readonly pods: readonly string[];
  /** Each sentence is one thing that the user can do. The list is empty if no pod delays the drain. */
  readonly options: readonly string[];
}

/** Pods that stop within this time are not reported. */
const slowEvictionThresholdMs = 30_000;

/** Returns the evictions that are taking long or have failed. `now` is in ms since the epoch. */
export const filterSlowEvictions = (evictions: readonly PendingEviction[], now: number): readonly PendingEviction[] =>
  evictions.filter(({ since, reason }) => reason !== null || now - since >= slowEvictionThresholdMs);

const stuckDrainHints: readonly string[] = [
  'Either wait: the pods may still stop, or their disruption budgets may allow it. talosctl gives up when the drain times out.',
  'Or stop talosctl and reboot. The pods that are left stop with the node.',
  'Or stop talosctl and uncordon. The node keeps running the old system; its next boot starts the new one.',
];

/** `evictions` come from talosctl's output and `blocked` from the Kubernetes API. `now` is in ms since the epoch. */
export function describeDrainDelay(
  evictions: readonly PendingEviction[],
  blocked: readonly BlockedEviction[],
  now: number,
): DrainDelayText {
  const budgets = new Map(blocked.map(({ pod, budget }) => [pod, budget]));
  const pods = evictions
    .toSorted((a, b) => a.since - b.since)
    .map(({ namespace, name, since, reason }) => {
      const pod = `${namespace}/${name}`;
      const budget = budgets.get(pod);
      const reasons = [
        ...(budget === undefined ? [] : [`disruption budget ${budget} allows no eviction`]),
        ...(reason === null ? [] : [reason]),
      ];
      const wait = reason === null ? `has been waiting for ${formatCoarseDuration(now - since)}` : 'was not evicted';
      return `${pod} ${wait}${reasons.length > 0 ? `: ${reasons.join('; ')}` : ''}`;
    });
  const stuck = blocked.find(
    ({ pod, isIrreversible }) =>
      isIrreversible && evictions.some(({ namespace, name }) => `${namespace}/${name}` === pod),
  );
  const [wait = '', ...others] = stuckDrainHints;
  const first = stuck ? `Waiting does not help: ${getEvictionRemedy(stuck)}.` : wait;
  return { pods, options: pods.length > 0 ? [first, ...others] : [] };
}

export function describeSkip(state: RunState, { node, nodeState }: CurrentStep): string {
  const { plan, at, phase } = state;
  const left = describeStepLeftovers(state, at).join('; ');
  const leaves =
    nodeState.starts === 0 || (nodeState.condition === 'untouched' && left === '')
      ? `Leaves ${node.name} as it is`
      : `Leaves ${node.name} as it is (${getNodeConditionLabel(node, nodeState)})${left === '' ? '' : `: ${left}`}`;
  const next = plan.nodes[at + 1];
  if (!next) return `${leaves}, and the run ends: it is the last ${getRunUnit(plan.nodes)}.`;
  if (next.address === node.address) return `${leaves}; its next step waits until you continue.`;
  if (phase === 'paused') return `${leaves}; ${next.name} is next, and the run stays paused.`;
  return `${leaves}; you are asked about ${next.name} next.`;
}

export function describeAbort(state: RunState): string {
  const left = describeAbortLeftovers(state).map((sentence) => ` ${sentence}.`);
  const { task, step, nodes } = state.plan;
  const isOne = nodes.length === 1;
  const unit = getRunUnit(nodes);
  const to = unit === 'step' ? null : (step?.to ?? null);
  // A node that was left cordoned also counts if it runs the new version.
  const done = state.nodes.filter((own) => own.state === 'done' || (to !== null && own.observation?.version === to));
  const are =
    to === null
      ? `${isOne ? 'is' : 'are'} ${unit === 'step' ? 'done' : infoByAction[task.kind].participle}`
      : `run${isOne ? 's' : ''} ${to}`;
  const count = formatCountOfTotal(done.length, nodes.length, unit);
  return `You cannot resume it later. So far, ${count} ${are}.${left.join('')}`;
}
