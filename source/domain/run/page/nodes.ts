import { minuteMs } from '../../base/duration.ts';
import { type Difference, listDecisiveDifferences } from '../../comparison/findings.ts';
import { getUpgradeDrainMode } from '../../preflight/drain-mode.ts';
import { isDowngrade } from '../../upgrade/path.ts';
import { hasReachedTarget, isRolledBackByUser } from '../choices/choice-rules.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { describeRollbackResult, hasUnverifiedWipe } from '../kinds/power.ts';
import { getActionParticiple, getRunUnit, getStepLabel, isDownAfterTask } from '../kinds.ts';
import { countUnaskedSteps } from '../machine/confirmation.ts';
import { getStepDirection, hasStayed } from '../machine/direction.ts';
import { isAwaitingLease } from '../machine/lease.ts';
import { getCurrentStep, getKubeUpgrade, isAwaitingRollback, isStopped } from '../machine/transitions.ts';
import { getNodeConditionLabel, hasInstallerFailed } from '../overview/condition-text.ts';
import { getWorkMs } from '../overview/estimate.ts';
import type { Stop } from '../stop/classify.ts';
import type { RunState } from '../types.ts';
import { hasSameCauseAfterRollback } from '../undo/lasting-fault.ts';
import { describeNodeFault, isAboutPods, isOtherNodeAtFault, type PlacedStep } from '../undo/move-back.ts';
import { isMovingBack } from '../undo/undo-state.ts';
import { hasRebooted, isSuccessfulExit } from '../verify/health.ts';
import type { NodeMark, PageNode, PageStep, RunPageInput } from './types.ts';

// The rows of a run's nodes: a mark, and a few words that go with it.

type NodeStatus = Pick<PageNode, 'mark' | 'status'>;

/** What all rows of one page read. */
interface RowContext {
  readonly input: RunPageInput;
  readonly state: RunState;
  readonly stop: Stop | null;
  /** Those of the node in progress. */
  readonly steps: readonly PageStep[];
  /** The names of the nodes whose pods the run waits for. */
  readonly doubted: ReadonlySet<string>;
  /** The last step that follows without a question. */
  readonly lastUnasked: number;
}

function getCurrentStepMark({ state, stop }: RowContext, turn: CurrentStep): NodeMark {
  const { nodeState } = turn;
  const soundMark = state.phase === 'ended' ? 'waiting' : 'current';
  if (nodeState.starts === 0) return isOtherNodeAtFault(state) ? 'waiting' : soundMark;
  if (nodeState.state !== 'failed') return 'current';
  if (isRolledBackByUser(state, turn)) return 'rolled back';
  if (stop?.isProblem === false || isOtherNodeAtFault(state) || hasReachedTarget(turn)) return soundMark;
  if (nodeState.condition === 'untouched') return stop?.kind === 'node failed' ? 'faulty' : soundMark;
  // A step that something else has interrupted leaves its node unfinished, but not broken.
  const isInterrupted = state.reasons.length > 0 && ['left cordoned', 'on its way'].includes(nodeState.condition);
  return isInterrupted ? soundMark : 'faulty';
}

function getStepMark(context: RowContext, step: PlacedStep): NodeMark {
  const { state: progress, condition } = step.nodeState;
  if (isAwaitingRollback(context.state, step.at)) return 'current';
  if (progress === 'done' || progress === 'skipped') return progress;
  if (step.at === context.state.at) return getCurrentStepMark(context, step);
  if (progress !== 'failed') return 'waiting';
  // Only going back leaves a step that has failed.
  return condition === 'rolled back' ? 'rolled back' : 'doubtful';
}

/** What is wrong with a node, apart from the failure of its own step. */
function findFault({ state, stop, input }: RowContext, step: PlacedStep, mark: NodeMark): string | null {
  const { node, nodeState, at } = step;
  const hasDisturbedRun = state.pauseWanted?.some((reason) => reason.node === node.name);
  // No fault stops a run that waits for the lease, so only its row shows it.
  const isShown = stop || hasDisturbedRun || isAwaitingLease(state) || state.phase === 'ended';
  const liveProblem = (isShown && input.nodeProblems?.get(node.address)) || null;
  if (nodeState.starts === 0) return liveProblem;
  if (mark === 'done') return describeNodeFault(state, node) ?? liveProblem;
  if (at !== state.at) return null;
  if (hasSameCauseAfterRollback(state)) return 'rolled back, and still fails';
  // In any other condition, the node's own failure explains its pods.
  const isAtRest = state.phase === 'failed' || state.phase === 'ended';
  const isUnexplained = isAtRest && nodeState.condition === 'not well' && !stop?.isNodeAtFault;
  return isUnexplained ? describeNodeFault(state, node) : null;
}

/** A downgrade rolls some of its nodes back, and installs on the others. */
const getParticiple = ({ plan }: RunState, { task }: CurrentStep): string =>
  isDowngrade(plan.step) ? 'downgraded' : getActionParticiple(task.kind, plan);

function describeDone(state: RunState, turn: CurrentStep): string {
  const { task, nodeState } = turn;
  if (isDownAfterTask(task)) return `${nodeState.condition}, now offline`;
  if (hasUnverifiedWipe(nodeState)) return 'reset, wipe not verified';
  const isRollback = task.kind === 'rollback' && !isDowngrade(state.plan.step);
  return isRollback ? describeRollbackResult(nodeState.direction) : getParticiple(state, turn);
}

const statusByStep: Readonly<Record<PageStep['name'], string>> = {
  'move pods': 'moving its pods',
  install: 'installing',
  'leave etcd': 'leaving etcd',
  wipe: 'being wiped',
  reboot: 'rebooting',
  'shut down': 'shutting down',
  start: 'starting',
  verify: 'being verified',
};

/** `talosctl rollback` exits at once, so only the node shows when its services are up again. */
function isRollbackInProgress({ step }: RunState, { nodeState: { before, observation } }: CurrentStep): boolean {
  if (step?.action !== 'rollback' || !isSuccessfulExit(step.end)) return false;
  const hasBooted = before && observation?.stage === 'running' && hasRebooted(before, observation);
  return !hasBooted || observation.servicesDown?.length !== 0;
}

/** The node whose turn it is, while the run goes on. */
function describeTurn({ state, steps }: RowContext, turn: CurrentStep): string {
  const runningStep = steps.find((pageStep) => pageStep.state === 'running');
  const { step, phase, action, plan } = state;
  if (phase !== 'working') return action === 'keep' ? 'in try mode' : 'next';
  if (runningStep) return statusByStep[runningStep.name];
  const isChanging = !step?.end || isRollbackInProgress(state, turn);
  return isChanging ? `being ${getActionParticiple(step?.action ?? action, plan)}` : 'being verified';
}

/** A node that has had a command, and is not in progress. */
function describeCondition({ state }: RowContext, step: PlacedStep): string {
  const { node, nodeState } = step;
  const isCurrent = step.at === state.at;
  // A failed step may have drained its node, which is then not "untouched".
  if (nodeState.condition === 'untouched' || (isCurrent && hasInstallerFailed(state)))
    return `not ${getParticiple(state, step)}`;
  if (hasReachedTarget(step)) return getParticiple(state, step);
  if (isCurrent && isOtherNodeAtFault(state)) return 'back, but not verified';
  return getNodeConditionLabel(node, nodeState);
}

/** The run has left its order, to take nodes back. */
export const isRollingBack = ({ action, plan }: RunState): boolean =>
  action === 'rollback' && plan.task.kind !== 'rollback';

function describeStatus(context: RowContext, step: PlacedStep, mark: NodeMark): string {
  const { state, lastUnasked } = context;
  const { node, nodeState, at } = step;
  if (mark === 'done') return describeDone(state, step);
  if (mark === 'rolled back') return 'rolled back';
  if (mark === 'skipped')
    return nodeState.starts === 0 ? 'skipped' : `skipped: ${getNodeConditionLabel(node, nodeState)}`;
  const isGoingOn = !isStopped(state) && !isMovingBack(state) && state.phase !== 'ended';
  if (mark === 'current' && isGoingOn) return describeTurn(context, step);
  if (nodeState.state === 'working' && state.phase === 'ended') return 'not verified';
  if (nodeState.starts > 0) return describeCondition(context, step);
  if (!isGoingOn || isRollingBack(state)) return `not ${getParticiple(state, step)}`;
  return at > state.at && at <= lastUnasked ? 'confirmed, waits for its turn' : 'waiting';
}

function assessStep(context: RowContext, step: PlacedStep): NodeStatus {
  const { state, stop, doubted } = context;
  const mark = getStepMark(context, step);
  const withLabel = (status: string): string =>
    getRunUnit(state.plan.nodes) === 'step' ? `${getStepLabel(step.task, state.plan)}: ${status}` : status;
  if (step.at === state.at && stop?.absence === 'starting') return { mark: 'doubtful', status: withLabel('starting') };
  const fault = findFault(context, step, mark);
  if (fault !== null) return { mark: 'faulty', status: fault };
  if (mark === 'done' && doubted.has(step.node.name)) return { mark: 'doubtful', status: 'pods are not ready here' };
  return { mark, status: withLabel(describeStatus(context, step, mark)) };
}

function listVersions(state: RunState, step: PlacedStep): readonly string[] {
  const { from, to } = getStepDirection(state, step, step.at);
  const { starts, state: progress, observation } = step.nodeState;
  if (getKubeUpgrade(state.plan.task)) return [];
  if (from === to || starts === 0) return [from];
  if (progress !== 'working' && observation?.version) return [observation.version];
  return hasStayed(state, step, step.at) ? [from] : [from, to];
}

export const mainUpgradeSteps = ['move pods', 'install', 'reboot', 'verify'] as const;

function getMainStepState(steps: readonly PageStep[], name: PageStep['name']): PageStep['state'] {
  const getState = (wanted: PageStep['name']) => steps.find((step) => step.name === wanted)?.state ?? 'not seen';
  if (name !== 'reboot' || getState('reboot') !== 'done') return getState(name);
  // A reboot is over once the node's services have started.
  return getState('start') === 'waiting' ? 'running' : getState('start');
}

/** The run keeps judging a node that is done. */
const verifyStatesByMark: Partial<Record<NodeMark, PageStep['state']>> = { faulty: 'failed', doubtful: 'running' };

function listStepStates({ state, steps }: RowContext, step: PlacedStep, mark: NodeMark): PageNode['stepStates'] {
  const { task, node, nodeState } = step;
  if (task.kind !== 'upgrade' || nodeState.state === 'skipped' || isRollingBack(state)) return [];
  if (nodeState.starts === 0) return mainUpgradeSteps.map(() => 'waiting');
  if (nodeState.state === 'done') {
    const isDrained = nodeState.before?.isDrainedFirst || getUpgradeDrainMode(node.command.command) !== 'nobody';
    return mainUpgradeSteps.map((name) => {
      if (name === 'verify') return verifyStatesByMark[mark] ?? 'done';
      return name === 'move pods' && !isDrained ? 'not seen' : 'done';
    });
  }
  const isInProgress = step.at === state.at && steps.length > 0;
  return isInProgress ? mainUpgradeSteps.map((name) => getMainStepState(steps, name)) : [];
}

function toRow(context: RowContext, step: PlacedStep): PageNode {
  const { state, input } = context;
  const { node, at } = step;
  const { mark, status } = assessStep(context, step);
  return {
    node,
    at,
    mark,
    status,
    isCurrent: at === state.at && state.phase !== 'ended',
    versions: listVersions(state, step),
    tookMs: mark === 'done' ? getWorkMs(input.turns[at]) : null,
    stepStates: listStepStates(context, step, mark),
  };
}

/** A node that an earlier run has upgraded gets a row only if it is at fault. */
function listEarlierRows(state: RunState): readonly PageNode[] {
  const { upgradedBefore = [], step } = state.plan;
  return upgradedBefore.flatMap((node) => {
    const fault = describeNodeFault(state, node);
    if (fault === null) return [];
    const status = `${fault} (upgraded earlier)`;
    const versions = step ? [step.to] : [];
    return { node, at: null, mark: 'faulty', status, isCurrent: false, versions, tookMs: null, stepStates: [] };
  });
}

/** Most pods pull their image and become ready within this time. */
const usualPodStartMs = 2 * minuteMs;

const isStartingInTime = ({ verdict, isStarting = false, since = 0 }: Difference, now: number): boolean =>
  verdict === 'settling' && isStarting && now - since < usualPodStartMs;

const listDoubtedNodes = ({ comparison }: RunState, now: number): readonly string[] =>
  listDecisiveDifferences(comparison)
    .filter((difference) => isAboutPods(difference) && !isStartingInTime(difference, now))
    .flatMap(({ failsOn = [] }) => failsOn);

/** At a stop, the node at fault matters more than the one whose turn it is. */
function withMarkerOnFault(rows: readonly PageNode[]): readonly PageNode[] {
  const faulty = rows.filter(({ mark }) => mark === 'faulty');
  if (faulty.length === 0 || faulty.some(({ isCurrent }) => isCurrent)) return rows;
  return rows.map((row) => ({ ...row, hasMarker: row === faulty[0] }));
}

/** @param now - in ms since the epoch */
export function listPageNodes(
  input: RunPageInput,
  stop: Stop | null,
  steps: readonly PageStep[],
  now: number,
): readonly PageNode[] {
  const { state } = input;
  const { plan, nodes } = state;
  const unasked = countUnaskedSteps(state, input.isUserPresent !== false);
  const context: RowContext = {
    input,
    state,
    stop,
    steps,
    doubted: new Set(listDoubtedNodes(state, now)),
    lastUnasked: state.at + unasked - Number(nodes[state.at]?.state === 'waiting'),
  };
  const planned = plan.nodes.flatMap((_, at) => {
    const step = getCurrentStep({ plan, nodes, at });
    return step ? toRow(context, { ...step, at }) : [];
  });
  const rows = [...listEarlierRows(state), ...planned];
  return stop ? withMarkerOnFault(rows) : rows;
}
