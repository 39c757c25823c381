import { listDecisiveDifferences } from '../compare/patience.ts';
import { formatCountOfTotal, formatNameList, pluralize } from '../count-text.ts';
import { formatCoarseDuration } from '../duration.ts';
import { getEvictionRemedy } from '../preflight/disruptions.ts';
import type { BlockedEviction } from '../preflight/survey.ts';
import { summarizeBlockers } from '../storage/blockers.ts';
import { getConditionLabel } from './condition-text.ts';
import type { CurrentStep } from './kinds/kind.ts';
import { getRunUnit, infoByAction, stepDefinitionByKind } from './kinds.ts';
import { describeLeaseHolder } from './lease.ts';
import { describeRunLeftovers, describeStepLeftovers, isRunDrainingNode } from './leftovers.ts';
import { findEarlierRollback } from './move-back.ts';
import { describeMoveBack } from './move-back-text.ts';
import type { PendingEviction, ProgressStepName, ReportedProgress } from './progress.ts';
import { getCurrentStep, isInFinalCheck } from './transitions.ts';
import { isStoppedAsUntried } from './tried.ts';
import type { RunState, RunUserChoice } from './types.ts';
import { listRowWorkers } from './worker-row.ts';

const hasStepStarted = (progress: ReportedProgress, name: ProgressStepName): boolean =>
  progress.steps.some((step) => step.name === name && step.state !== 'waiting');

const isStepDone = (progress: ReportedProgress, name: ProgressStepName): boolean =>
  progress.steps.some((step) => step.name === name && step.state === 'done');

/** talosctl 1.13 and newer performs every step itself, so the result depends on how far it got. */
function describeClientDrivenStop(name: string, progress: ReportedProgress): string {
  if (hasStepStarted(progress, 'reboot')) {
    const cordon = hasStepStarted(progress, 'drain') ? '; it stays cordoned until you uncordon it' : '';
    return `${name} is rebooting or about to, and continues on its own${cordon}.`;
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
  if (isRunDrainingNode(state)) return `It has not started yet, so this stops the drain and uncordons ${name}.`;
  if (progress === null) {
    return `Its progress is unknown: ${name} may stay cordoned, be installed but not rebooted, or still be in progress.`;
  }
  if (progress.generation === 'client-driven') return describeClientDrivenStop(name, progress);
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
  'Wait: the pods may still stop, or their disruption budgets may allow it. talosctl gives up when the drain times out.',
  'Stop talosctl, then reboot to finish. A cordoned node is not drained again; its pods stop with it.',
  'Stop talosctl and uncordon. The node keeps running the old system; its next boot starts the new one.',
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

interface ChoiceText {
  /** Shown in the list of choices, e.g. "retry". */
  readonly label: string;
  /** This explains what the choice does and what it leaves behind. */
  readonly does: string;
}

type ChoiceDescriber = (turn: CurrentStep, state: RunState, progress: ReportedProgress | null) => string;

const choiceLabels: Readonly<Record<Exclude<RunUserChoice, 'skip'>, string>> = {
  retry: 'retry',
  watch: 'check again',
  'stop waiting': 'stop waiting',
  reboot: 'reboot',
  uncordon: 'uncordon',
  rollback: 'roll back',
  'end talosctl': 'stop talosctl',
  keep: 'keep it',
  revert: 'let it revert',
  override: 'override the wait',
  'take over': 'take over the lease',
  'move back': 'move the pods back',
  'skip watch': 'skip the watch',
  'skip jobs': 'stop waiting for the Jobs',
  'all workers': 'upgrade the remaining workers in a row',
  'rollback earlier': 'roll back',
  accept: 'accept',
  'accept all': 'accept on all nodes',
  abort: 'abort the run',
};

function describeSkip({ node, nodeState }: CurrentStep, state: RunState): string {
  const { plan, at, phase } = state;
  const left = describeStepLeftovers(state, at).join('; ');
  const leaves =
    nodeState.starts === 0
      ? `Leaves ${node.name} as it is`
      : `Leaves ${node.name} "${getConditionLabel(nodeState.condition)}"${left === '' ? '' : `: ${left}`}`;
  const next = plan.nodes[at + 1];
  if (!next) return `${leaves}, and the run ends: it is the last ${getRunUnit(plan.nodes)}.`;
  if (next.address === node.address) return `${leaves}; its next step waits until you continue.`;
  if (phase === 'paused') return `${leaves}; ${next.name} is next, and the run stays paused.`;
  return `${leaves}; ${next.name} is checked next, and asks for confirmation.`;
}

function describeAbort(state: RunState): string {
  const left = describeRunLeftovers(state).map((sentence) => ` ${sentence}.`);
  const { task, step, nodes } = state.plan;
  const [isOne, unit] = [nodes.length === 1, getRunUnit(nodes)];
  const to = unit === 'step' ? null : (step?.to ?? null);
  // A node that was left cordoned also counts if it runs the new version.
  const done = state.nodes.filter((own) => own.state === 'done' || (to !== null && own.observation?.version === to));
  const are =
    to === null
      ? `${isOne ? 'is' : 'are'} ${unit === 'step' ? 'done' : infoByAction[task.kind].participle}`
      : `run${isOne ? 's' : ''} ${to}`;
  const count = formatCountOfTotal(done.length, nodes.length, unit);
  return `Ends the run permanently, without rolling back: ${count} ${are}.${left.join('')}`;
}

const createRepairDescriber =
  (action: 'reboot' | 'rollback'): ChoiceDescriber =>
  (turn) =>
    `Checks ${turn.node.name} and asks for confirmation; then ${stepDefinitionByKind[turn.task.kind].repairs?.[action]?.does(turn) ?? `starts a ${action}.`}`;

const describerByChoice: Readonly<Record<RunUserChoice, ChoiceDescriber>> = {
  retry: ({ task, node }) =>
    `Checks ${node.name} again and asks for confirmation; then starts the ${infoByAction[task.kind].noun} again from the beginning.`,
  watch: ({ node }, { step }) => {
    const suffix = step !== null && step.end === null ? '; talosctl continues' : '';
    return `Checks ${node.name} until its state is known. Nothing is started${suffix}.`;
  },
  'stop waiting': ({ node }, state) =>
    isInFinalCheck(state)
      ? 'Ends the run now. Its summary names what is still wrong.'
      : `Assesses ${node.name} from what was seen so far, and shows what you can do. Nothing is started or stopped.`,
  reboot: createRepairDescriber('reboot'),
  uncordon: ({ node }) =>
    `Lets Kubernetes schedule pods on ${node.name} again, then checks it. Nothing else on it changes.`,
  rollback: createRepairDescriber('rollback'),
  'end talosctl': (_turn, state, progress) =>
    `Stops the running talosctl. ${describeStoppingTalosctl(state, progress)}`,
  keep: ({ node }) => `Checks ${node.name} and asks for confirmation; then makes its new configuration permanent.`,
  revert: ({ node }) =>
    `Stops asking, and watches ${node.name} until its previous configuration is back. Nothing is started.`,
  override: ({ node }, { storage, phase }) =>
    phase === 'failed'
      ? `Leaves the drain to Talos, which ignores disruption budgets and stops the pods that are left. ${node.name} is checked next, and asks for confirmation.`
      : `Stops waiting, although the storage is not ready: ${summarizeBlockers(storage?.awaited ?? [])}. If ${node.name} goes down now, data may become unavailable or be lost. ${node.name} is checked next, and asks for confirmation.`,
  accept: (_turn, state) =>
    isStoppedAsUntried(state)
      ? 'Goes on untried, and does not ask again. The report will say so.'
      : `Goes on despite ${pluralize(listDecisiveDifferences(state.comparison).length, 'difference')}, which the report will list.`,
  'accept all': () => 'Goes on, and does not stop for the same on another node.',
  'take over': ({ node }, { awaitedLease }) =>
    `${awaitedLease ? `${describeLeaseHolder(awaitedLease)}. ` : ''}Take over only if that run has ended and its talosctl has exited, or two nodes may go down together. ${node.name} is checked next, and asks for confirmation.`,
  'move back': (_turn, state) => describeMoveBack(state),
  'skip watch': ({ node }) => `Goes on with ${node.name} without watching the moved pods any longer.`,
  'skip jobs': ({ node }) => `Stops waiting. The Jobs on ${node.name} will be interrupted.`,
  'all workers': (_turn, state) =>
    `Upgrades ${formatNameList(listRowWorkers(state).map(({ name }) => name))}, one at a time and with every check. It stops at any difference, and asks before a warning or an outage that is not shown here.`,
  'rollback earlier': (turn, state) =>
    createRepairDescriber('rollback')(findEarlierRollback(state) ?? turn, state, null),
  skip: describeSkip,
  abort: (_turn, state) => describeAbort(state),
};

function getChoiceLabel(choice: RunUserChoice, state: RunState): string {
  const { plan, phase } = state;
  if (choice === 'rollback earlier') return `roll ${findEarlierRollback(state)?.node.name} back`;
  if (choice === 'skip') return `skip this ${getRunUnit(plan.nodes)}`;
  return choice === 'override' && phase === 'failed' ? 'override the failed drain' : choiceLabels[choice];
}

/** `progress` is that of the running talosctl, if known. It is used to explain what stopping it leaves behind. */
export function describeRunChoice(
  choice: RunUserChoice,
  state: RunState,
  progress: ReportedProgress | null = null,
): ChoiceText {
  const turn = getCurrentStep(state);
  return {
    label: getChoiceLabel(choice, state),
    does: turn ? describerByChoice[choice](turn, state, progress) : 'The run is over.',
  };
}
