import { minuteMs } from '../../base/duration.ts';
import { type Assessment, type Difference, isHeldVolume, toWorkloadSubject } from '../../comparison/findings.ts';
import { isWorthRollingBack } from '../choices/choice-rules.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { stepDefinitionByKind } from '../kinds.ts';
import {
  getCurrentStep,
  goToNextPhase,
  isBackAtVerifiedNode,
  isStopped,
  withNodeState,
} from '../machine/transitions.ts';
import type { GoBackPlan, MovedApps, NodeCondition, RunState, RunTransition } from '../types.ts';
import { listServiceProblems } from '../verify/health.ts';
import { withCauseToUndo } from './lasting-fault.ts';
import {
  listBlamedSteps,
  listBlamedUpgradedBefore,
  listNodeSteps,
  listStoppingDifferences,
  type PlacedStep,
} from './move-back.ts';
import { getGoBackPlan, listEmptied, needsInstallation, withGoBack } from './undo-state.ts';

// One choice takes the nodes of a stopped upgrade back, each with its own check and question. The nodes that are to
// blame go first. If none is, all upgraded nodes are suspects: a client on an old node may have lost its server on a
// new one. The other upgraded nodes follow only while something still fails.

/** What is wrong, as opposed to what could not be read or tried. A pod without its volume has tried nothing. */
const listSymptoms = (state: RunState): readonly Difference[] =>
  listStoppingDifferences(state).filter(
    ({ subject }) => subject.kind !== 'unread' && subject.kind !== 'untried' && !isHeldVolume(subject),
  );

/** The same without what may still heal. */
export const listFaults = (state: RunState): readonly Difference[] =>
  listSymptoms(state).filter(({ verdict }) => verdict === 'worse');

/** The run may turn to another node, because nothing is left half done on this one. */
const restingConditions: readonly NodeCondition[] = ['untouched', 'not well', 'upgraded', 'rolled back'];

export const isAtRest = ({ nodeState }: CurrentStep): boolean =>
  nodeState.starts === 0 || restingConditions.includes(nodeState.condition);

const canRollBack = (state: RunState, step: PlacedStep): boolean =>
  stepDefinitionByKind[step.task.kind].canRollBack?.({ ...state, at: step.at }, step) === true;

/** The verified ones come first, and the latest of them before the others. */
function listUpgradedSteps(state: RunState): readonly PlacedStep[] {
  const isDone = ({ nodeState }: PlacedStep): number => Number(nodeState.state === 'done');
  return listNodeSteps(state)
    .filter((step) => canRollBack(state, step))
    .reverse()
    .sort((a, b) => isDone(b) - isDone(a));
}

/** The steps of the nodes that are to blame. Null if the current node must be dealt with in another way first. */
function listSuspects(state: RunState, turn: CurrentStep, upgraded: readonly number[]): readonly number[] | null {
  const isOwnFault = state.phase === 'failed' && (isBackAtVerifiedNode(state) || isWorthRollingBack(state, turn));
  if (!isOwnFault && !isAtRest(turn)) return null;
  const blamed = [...listBlamedSteps(state).map(({ at }) => at), ...(getGoBackPlan(state)?.steps ?? [])];
  return [...new Set([...(isOwnFault ? [state.at] : []), ...upgraded.filter((at) => blamed.includes(at))])];
}

/** A rollback that is chosen again remembers its fault, which the run no longer sees. */
function describeFault(state: RunState): Pick<GoBackPlan, 'hasFault' | 'since'> {
  const earlier = getGoBackPlan(state);
  const faults = listSymptoms(state);
  const times = [...faults.map(({ since }) => since), earlier?.since].filter((since) => since !== undefined);
  return {
    hasFault: faults.length > 0 || listEmptied(state).length > 0 || earlier?.hasFault === true,
    ...(times.length > 0 && { since: Math.min(...times) }),
  };
}

/** Returns null unless the run has stopped, and a rollback may help or is left to do. */
export function planGoBack(state: RunState): GoBackPlan | null {
  const turn = getCurrentStep(state);
  if (!turn || !isStopped(state)) return null;
  const upgraded = listUpgradedSteps(state).map(({ at }) => at);
  const suspects = listSuspects(state, turn, upgraded);
  const isUnexplained = listFaults(state).length > 0 && listBlamedUpgradedBefore(state).length === 0;
  const steps = suspects?.length === 0 && (isUnexplained || getGoBackPlan(state)) ? upgraded : suspects;
  if (!steps?.length) return null;
  return { steps, reserve: upgraded.filter((at) => !steps.includes(at)), ...describeFault(state) };
}

/** Whether it takes a downgrade to reach the suspects: an earlier run has upgraded them, or they need an installation. */
export function needsDowngrade(state: RunState): boolean {
  const turn = getCurrentStep(state);
  if (needsInstallation(state) && state.action === 'rollback') return true;
  if (!turn || !isAtRest(turn)) return false;
  return listBlamedUpgradedBefore(state).length > 0 || (listFaults(state).length > 0 && !planGoBack(state));
}

/** Makes that node the current one again, so that its rollback has the usual check, question and guards. */
function turnToStep(state: RunState, at: number): RunTransition {
  if (at === state.at) return goToNextPhase({ ...state, action: 'rollback' });
  const isUntouched = getCurrentStep(state)?.nodeState.starts === 0;
  const turned = { ...withNodeState(state, { state: isUntouched ? 'waiting' : 'failed' }), at };
  // A node that was skipped had failed, and is dealt with now.
  const isSkipped = state.nodes[at]?.state === 'skipped';
  return goToNextPhase({
    ...(isSkipped ? withNodeState(turned, { state: 'failed' }) : turned),
    step: null,
    action: 'rollback',
    isGatePassed: true,
    comparison: undefined,
    failedDrain: undefined,
  });
}

/** Journals before version 10 have no plan. Their choice was about one node, and must replay as it ran. */
export function beginGoingBack(state: RunState, plan: GoBackPlan | undefined): RunTransition {
  const [at = state.at, ...steps] = (plan ?? planGoBack(state))?.steps ?? [];
  if (!plan) return turnToStep(state, at);
  return turnToStep(withGoBack(withCauseToUndo(state), { status: 'rolling back', plan: { ...plan, steps } }), at);
}

/**
 * Call it once the current node is rolled back and healthy itself. Returns null if no other node follows now.
 * Its pods are not awaited while a suspect is left, because they may need that node.
 */
export function continueGoingBack(state: RunState): RunTransition | null {
  const plan = getGoBackPlan(state);
  if (!plan || state.pauseWanted) return null;
  const isStillBroken = getCurrentStep(state)?.nodeState.observation?.workloads?.state === 'broken';
  const at = plan.steps[0] ?? (isStillBroken ? plan.reserve[0] : undefined);
  if (at === undefined) return null;
  const [steps = [], reserve = []] = [plan.steps, plan.reserve].map((all) => all.filter((index) => index !== at));
  const done = withNodeState(state, { condition: 'rolled back', reasons: [] });
  return turnToStep(withGoBack(done, { status: 'rolling back', plan: { ...plan, steps, reserve } }), at);
}

/** The kubelet waits up to five minutes before it restarts a container that keeps crashing. */
const longestBackOffMs = 6 * minuteMs;

function hasServiceDown(state: RunState): boolean {
  const { before, observation } = getCurrentStep(state)?.nodeState ?? {};
  return Boolean(before && observation && listServiceProblems(before, observation)?.length);
}

/**
 * A client that crashed without its server must have had its next start before the version is cleared. Talos restarts
 * its own services without a back-off, so those get no more time than after an upgrade.
 */
export function getPatienceMs(state: RunState, patienceMs: number): number {
  const goBack = getGoBackPlan(state);
  const isLastRollback = goBack?.hasFault && goBack.reserve.length === 0 && !hasServiceDown(state);
  const isEndOfDowngrade = state.plan.failing?.length && state.finalProblems !== undefined;
  return isLastRollback || isEndOfDowngrade ? Math.max(patienceMs, longestBackOffMs) : patienceMs;
}

/** Whether a rollback has left a node that is to blame, or a fault. */
export const isGoingBackUnfinished = (state: RunState): boolean =>
  listFaults(state).length > 0 ||
  Boolean(getGoBackPlan(state)?.steps.length) ||
  listBlamedSteps(state).some(({ at }) => at !== state.at && state.nodes[at]?.condition !== 'rolled back');

/** Whether the fault is that of a DaemonSet or static pod, which stays on its node. */
function isFaultOfNodePod({ subject }: Difference, blamed: readonly PlacedStep[]): boolean {
  const items = blamed.flatMap(({ nodeState }) => nodeState.before?.workloads?.baseline?.items ?? []);
  return (
    ['DaemonSet pod', 'static pod'].includes(subject.kind) ||
    items.some(({ kind, id }) => kind === 'DaemonSet pod' && id === subject.app)
  );
}

/** Without that, moving pods cures nothing, and working applications afterwards prove nothing. */
export const hasFailingApp = ({ comparison }: RunState): boolean =>
  comparison?.differences.some(({ verdict, subject }) => verdict !== 'fine' && subject.app !== undefined) ?? false;

/** What moving the pods back would do for the applications that fail. The names are NAMESPACE/NAME. */
export function forecastMoveBack(state: RunState): { readonly restores: boolean; readonly leaves: readonly string[] } {
  const blamed = listBlamedSteps(state);
  const tied = blamed
    .flatMap(({ nodeState }) => nodeState.before?.forecast ?? [])
    .filter(({ pods }) => pods.length > 0 && pods.every(({ fate }) => fate === 'stays'))
    .flatMap(({ key }) => toWorkloadSubject(key).app ?? []);
  const open = (state.comparison?.differences ?? []).filter(
    ({ verdict, subject }) => verdict !== 'fine' && subject.kind !== 'unread',
  );
  const ofNodePods = open.filter((difference) => isFaultOfNodePod(difference, blamed));
  const ofApps = open.filter(
    (difference) => difference.subject.app && difference.failsOn && !ofNodePods.includes(difference),
  );
  // Any other fault is the node's own or a client's, so whatever has to stay on the node is in doubt.
  const affected =
    ofApps.length < open.length
      ? tied
      : tied.filter((app) => ofApps.some((difference) => difference.subject.app === app));
  return {
    restores: ofApps.length === 0 || ofApps.some(({ subject }) => !tied.includes(subject.app ?? '')),
    leaves: [...new Set([...affected, ...ofNodePods.flatMap(({ subject }) => subject.app ?? [])])],
  };
}

/**
 * Says which applications fail after a move, and which of them are worth waiting for. If one had to stay on a faulty
 * node, its readiness proves nothing.
 * @param stopped - the run as it was before the move
 */
export function assessMovedApps(
  stopped: RunState,
  found: Assessment | null,
  now: number,
): { readonly apps: MovedApps | null; readonly awaited: readonly string[] } {
  if (!found?.workloads) return { apps: null, awaited: [] };
  const { leaves } = forecastMoveBack(stopped);
  const { since } = describeFault(stopped);
  const failing = found.findings.flatMap(
    ({ key, subject, extent }) => (stopped.workloadBaseline?.[key] && extent > 0 && subject.app) || [],
  );
  const apps = { total: found.workloads.total, failing, ...(since !== undefined && { tookMs: now - since }) };
  return {
    apps: failing.length === 0 && (leaves.length > 0 || !hasFailingApp(stopped)) ? null : apps,
    awaited: failing.filter((app) => !leaves.includes(app)),
  };
}
