import { formatNameList, pluralize } from '../../base/count-text.ts';
import { formatLeaseOwner } from '../../cluster/history/lease-holder.ts';
import { listDecisiveDifferences } from '../../comparison/findings.ts';
import { summarizeBlockers } from '../../storage/blockers.ts';
import { isCordonedAsUnfit } from '../drain/fitness.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, isStopped } from '../machine/transitions.ts';
import { canConfirmRow, listRowWorkers } from '../machine/worker-row.ts';
import type { OfferedChoice, RunEventOfType, RunState, RunUserChoice } from '../types.ts';
import { isAtRest, needsDowngrade, planGoBack } from '../undo/go-back.ts';
import { getGoBackVersion } from '../undo/go-back-text.ts';
import { planMoveBack } from '../undo/move-back.ts';
import { describeMoveBack } from '../undo/move-back-text.ts';
import { canAcceptDifferences } from '../verify/comparison.ts';
import { isStoppedAsUntried } from '../verify/tried.ts';
import {
  canKeep,
  canRetry,
  canSkipFailedNode,
  canSkipWaitingNode,
  canUncordon,
  canUncordonBesideTalosctl,
  getRunSituation,
  isWorthCheckingAgain,
  isWorthRebooting,
  type RunSituation,
} from './choice-rules.ts';
import { describeAbort, describeSkip, describeStoppingTalosctl } from './choice-text.ts';
import { runUserChoices } from './choice-words.ts';

// A new choice needs its word in `runUserChoices`, a record here, a goal in `goals.ts`, and a case in the state machine. Then run `npm run docs`.

type FromStep<T> = (state: RunState, turn: CurrentStep) => T;

export interface ChoicePrompt {
  readonly word: string;
  /** Continues "Type WORD to". */
  readonly purpose: string;
}

export interface RunChoice {
  /** The first is the one that other pages use for the same act. */
  readonly keys: readonly string[];
  /** The footer and the report show it, and the user of `--plain` types it. */
  readonly name: string;
  readonly help: string;
  readonly offered: Partial<Readonly<Record<RunSituation, true | FromStep<boolean>>>>;
  /** Why its key does nothing at other times. */
  readonly unavailable: string;
  /** Set if it ends, skips or changes something at once, so that the user must type a word first. */
  readonly prompt?: FromStep<ChoicePrompt>;
  /** For that prompt: what it does, and what it leaves behind. `progress` is that of the running talosctl, if known. */
  readonly does?: (state: RunState, turn: CurrentStep, progress: ReportedProgress | null) => string;
}

const canMoveBack = (state: RunState): boolean => planMoveBack(state) !== null;
const canRollBack = (state: RunState): boolean => planGoBack(state) !== null;
const canGoBack: FromStep<boolean> = (state, turn) =>
  isStopped(state) && (isAtRest(turn) || needsDowngrade(state)) && getGoBackVersion(state) !== null;

/** The run as it would be once its talosctl has been ended. */
export const withoutTalosctl = (state: RunState): RunState => ({
  ...state,
  step: state.step && { ...state.step, end: { kind: 'unknown' } },
});

const canRollBackAfterTalosctl = (state: RunState): boolean =>
  state.step !== null && canRollBack(withoutTalosctl(state));
/** Otherwise the user overrides the wait for the storage. */
const overridesDrain = ({ phase }: RunState): boolean => phase === 'failed';

export const runChoices: Readonly<Record<RunUserChoice, RunChoice>> = {
  'move back': {
    keys: ['m'],
    name: 'move back',
    help: 'drain the upgraded node on which pods fail',
    offered: { waiting: canMoveBack, stopped: canMoveBack },
    unavailable: 'no pods can move back to an old node',
    does: describeMoveBack,
    prompt: () => ({ word: 'move', purpose: 'move the pods back' }),
  },
  retry: {
    keys: ['r'],
    name: 'retry',
    help: 'retry this node; checks and asks first',
    offered: { stopped: canRetry },
    unavailable: 'no failed node can be retried',
  },
  watch: {
    keys: ['w'],
    name: 'watch',
    help: 'go on once the node is well, and wait for it until then; starts nothing',
    offered: { stopped: isWorthCheckingAgain, 'stopped while talosctl runs': true },
    unavailable: 'no failed node to wait for',
  },
  'end talosctl': {
    keys: ['E'],
    name: 'end talosctl',
    help: 'stop the running talosctl',
    offered: { working: ({ step }) => step?.end === null, 'stopped while talosctl runs': true },
    unavailable: 'no talosctl is running',
    does: (state, _turn, progress) =>
      `Stops the running talosctl. ${describeStoppingTalosctl(state, progress)}${canRollBackAfterTalosctl(state) ? ' Then you can roll back.' : ''}`,
    prompt: () => ({ word: 'end', purpose: 'stop talosctl' }),
  },
  'stop waiting': {
    keys: ['W'],
    name: 'stop waiting',
    help: 'stop waiting; talosctl has exited, so use what is known of the node',
    offered: { working: ({ step }) => step?.end !== null, 'final check has problems': true },
    unavailable: 'possible only if talosctl is done, and the run still waits for the node',
  },
  'all workers': {
    keys: ['Y'],
    name: 'all workers',
    help: 'confirm the remaining workers, or those of this pool',
    offered: { waiting: canConfirmRow },
    unavailable: 'possible at a worker’s question, once another is verified',
    does(state) {
      const names = formatNameList(listRowWorkers(state).map(({ name }) => name));
      return state.action === 'apply'
        ? `Makes this change on ${names}, one at a time, and keeps it or reboots once the node passes every check. It asks before another change, or a warning or an outage that is not shown here.`
        : `Upgrades ${names}, one at a time and with every check. It stops at any difference, and asks before a warning or an outage that is not shown here.`;
    },
    prompt: (state) => ({
      word: `all ${listRowWorkers(state).length}`,
      purpose: `${state.action === 'apply' ? 'change' : 'upgrade'} these workers`,
    }),
  },
  accept: {
    keys: ['a'],
    name: 'accept',
    help: 'accept the differences that stopped the run',
    offered: { waiting: canAcceptDifferences, stopped: canAcceptDifferences },
    unavailable: 'no difference has stopped the run',
    does: (state) =>
      isStoppedAsUntried(state)
        ? 'Upgrades the next node anyway, and does not ask again. The report will say so.'
        : `Goes on despite ${pluralize(listDecisiveDifferences(state.comparison).length, 'new problem')}, which the report will list.`,
    prompt: (state) => ({
      word: 'accept',
      purpose: isStoppedAsUntried(state) ? 'go on without that test' : 'go on with these differences',
    }),
  },
  'accept all': {
    keys: ['A'],
    name: 'accept on all',
    help: 'accept the same differences on every node',
    offered: { waiting: canAcceptDifferences, stopped: canAcceptDifferences },
    unavailable: 'no difference has stopped the run',
    does: () => 'Goes on, and does not stop for the same on another node.',
    prompt: () => ({ word: 'all', purpose: 'accept these differences on every node' }),
  },
  override: {
    keys: ['o'],
    name: 'override',
    help: 'stop waiting for the storage before this node',
    offered: { 'waiting for storage': true, stopped: ({ failedDrain }) => failedDrain !== undefined },
    unavailable: 'the run is not waiting for the storage',
    does: (state, { node }) =>
      overridesDrain(state)
        ? `Leaves the drain to Talos, which ignores disruption budgets and stops the pods that are left. You still confirm ${node.name}.`
        : `Stops waiting, although the storage is not ready: ${summarizeBlockers(state.storage?.awaited ?? [])}. If ${node.name} goes down now, data may become unavailable or be lost. You still confirm ${node.name}.`,
    // The node's name, just as when overriding a blocker in a plan.
    prompt: (state, { node }) => ({
      word: node.name,
      purpose: `override the ${overridesDrain(state) ? 'failed drain' : 'wait'}`,
    }),
  },
  'take over': {
    keys: ['O'],
    name: 'take over',
    help: "take the cluster's lease from another run",
    offered: { 'waiting for the lease': true },
    unavailable: 'no other run holds the lease',
    does: ({ awaitedLease }) =>
      `Do this only if the run of ${awaitedLease ? formatLeaseOwner(awaitedLease) : 'the other user'} has ended, and its talosctl too. Otherwise two nodes may go down together.`,
    prompt: () => ({ word: 'take over', purpose: 'take the lease from the other run' }),
  },
  revert: {
    keys: ['V'],
    name: 'let it revert',
    help: 'revert the configuration in try mode',
    offered: { 'on trial': true },
    unavailable: 'no configuration is in try mode',
  },
  keep: {
    keys: ['K'],
    name: 'keep',
    help: 'keep the configuration in try mode; checks and asks first',
    offered: { stopped: canKeep },
    unavailable: 'no configuration is in try mode',
  },
  reboot: {
    keys: ['R', 'b'],
    name: 'reboot',
    help: 'reboot the node to finish; checks and asks first',
    offered: { stopped: isWorthRebooting },
    unavailable: 'no node is waiting to boot its new system',
  },
  uncordon: {
    keys: ['U'],
    name: 'uncordon',
    help: 'uncordon the node, so that pods can be scheduled on it',
    offered: { stopped: canUncordon, 'stopped while talosctl runs': canUncordonBesideTalosctl },
    unavailable: 'this run left no node cordoned',
    does: (state, { node }) =>
      `Lets Kubernetes schedule pods on ${node.name} again.${isCordonedAsUnfit(state) ? ' It is not fit for them yet, so they may fail there.' : ''}`,
    prompt: (_state, { node }) => ({ word: 'uncordon', purpose: `uncordon ${node.name}` }),
  },
  rollback: {
    keys: ['Z'],
    name: 'roll back',
    help: 'boot the previous installation; checks and asks before each node',
    offered: { waiting: canRollBack, stopped: canRollBack, 'stopped before a rollback': true },
    unavailable: 'no node can be rolled back now',
  },
  skip: {
    keys: ['s'],
    name: 'skip',
    help: 'skip this node and continue with the next',
    offered: { waiting: canSkipWaitingNode, stopped: canSkipFailedNode, 'stopped before a rollback': true },
    unavailable: 'only a waiting or failed node can be skipped',
    does: describeSkip,
    prompt: (_state, { node }) => ({ word: 'skip', purpose: `skip ${node.name}` }),
  },
  abort: {
    keys: ['x'],
    name: 'end the run',
    help: 'end the run; undoes nothing',
    offered: {
      waiting: true,
      working: true,
      stopped: true,
      'stopped while talosctl runs': true,
      'stopped before a rollback': true,
      'moving pods back': true,
      'waiting for storage': true,
      'waiting for the lease': true,
      'on trial': true,
      'final check has problems': true,
    },
    unavailable: 'no run to end',
    does: describeAbort,
    prompt: () => ({ word: 'end', purpose: 'end the run' }),
  },
  'skip watch': {
    keys: ['n'],
    name: 'skip watch',
    help: 'stop watching the moved pods, and go on',
    offered: { working: ({ podWatch }) => podWatch === 'running' },
    unavailable: 'no moved pods are being watched',
  },
  'skip jobs': {
    keys: ['J'],
    name: 'skip jobs',
    help: 'stop waiting for the Jobs',
    offered: { working: ({ isAwaitingJobs, step }) => isAwaitingJobs === true && !step?.isStarted },
    unavailable: 'the run is not waiting for a Job',
  },
  'go back': {
    keys: ['D'],
    name: 'downgrade',
    help: 'end the run, and plan a downgrade to the previous version',
    offered: { waiting: canGoBack, stopped: canGoBack, 'stopped before a rollback': canGoBack },
    unavailable: 'possible at a stop, once a node runs the new version',
    does: ({ plan }) =>
      `Ends this run, and plans one that takes every node on ${plan.step?.to} back to ${plan.step?.from}. You can exclude nodes, and confirm each.`,
    prompt: () => ({ word: 'downgrade', purpose: 'end this run and plan the downgrade' }),
  },
};

/** Returns the choices that make sense now. Any other choice is ignored. */
export function listAvailableChoices(state: RunState): readonly RunUserChoice[] {
  const turn = getCurrentStep(state);
  if (state.phase === 'ended' || !turn) return [];
  const situation = getRunSituation(state);
  return runUserChoices.filter((choice) => {
    const rule = runChoices[choice].offered[situation];
    return rule === true || rule?.(state, turn);
  });
}

export const listOpenChoices = (state: RunState): readonly OfferedChoice[] => [
  ...(state.phase === 'paused' ? (['continue'] as const) : []),
  ...listAvailableChoices(state),
];

/** The event names the nodes that the choice covers, so that a journal replays the same under later rules. */
export function toChosenEvent(state: RunState, address: string, choice: RunUserChoice): RunEventOfType<'chosen'> {
  const wayBack = choice === 'rollback' && planGoBack(state);
  const avoided = (choice === 'move back' && planMoveBack(state)?.others.map((node) => node.address)) || [];
  return { type: 'chosen', address, choice, ...(wayBack && { wayBack }), ...(avoided.length > 0 && { avoided }) };
}

export const isRunChoice = (word: string): word is RunUserChoice => Object.hasOwn(runChoices, word);

export const needsTypedConfirmation = (word: string): boolean =>
  isRunChoice(word) && runChoices[word].prompt !== undefined;

/** Returns null if the choice needs no typed confirmation, or the run is over. */
export function getChoicePrompt(choice: RunUserChoice, state: RunState): ChoicePrompt | null {
  const turn = getCurrentStep(state);
  return (turn && runChoices[choice].prompt?.(state, turn)) ?? null;
}

export const getChoiceName = (choice: OfferedChoice): string =>
  choice === 'continue' ? choice : runChoices[choice].name;

/** What the user reads before typing the word. Returns null if the choice needs none, or the run is over. */
export function describeRunChoice(
  choice: RunUserChoice,
  state: RunState,
  progress: ReportedProgress | null = null,
): string | null {
  const turn = getCurrentStep(state);
  return (turn && runChoices[choice].does?.(state, turn, progress)) ?? null;
}
