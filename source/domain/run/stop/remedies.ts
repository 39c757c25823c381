import type { BlockedEviction } from '../../preflight/survey.ts';
import { hasReachedTarget, isRolledBackByUser } from '../choices/choice-rules.ts';
import { listOpenChoices, withoutTalosctl } from '../choices/choices.ts';
import { listKeptPods } from '../drain/moved-pods.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { isDrainPlanned, mayAwaitFirstBoot } from '../machine/installation.ts';
import type { ReportedProblem, ReportedProblemKind, ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, getKubeUpgrade } from '../machine/transitions.ts';
import type { NodeCondition, OfferedChoice, RunState, StopDiagnosis } from '../types.ts';
import { forecastMoveBack, hasFailingApp, isGoingBackUnfinished, listFaults, needsDowngrade } from '../undo/go-back.ts';
import { getGoBackVersion } from '../undo/go-back-text.ts';
import { isUnread, listBlamedNodes, listStoppingDifferences } from '../undo/move-back.ts';
import { isEmptied, listEmptied, needsInstallation } from '../undo/undo-state.ts';
import { listHealthProblems } from '../verify/health.ts';
import { isStoppedAsUntried } from '../verify/tried.ts';
import { isTalosctlOnlyWaiting } from './absence.ts';
import { listAwaitedStarts } from './diagnosis.ts';
import { isApiLost } from './root-cause.ts';

// What may help at a stop, best first. Accepting, overriding and skipping are never among them.

type Choices = readonly OfferedChoice[];

export const isGoingOn = (choice: OfferedChoice | null): boolean =>
  choice === 'watch' || choice === 'retry' || choice === 'continue' || choice === 'keep';

export const isUndoing = (choice: OfferedChoice): boolean =>
  choice === 'move back' || choice === 'rollback' || choice === 'go back';

const remediesByCondition: Partial<Readonly<Record<NodeCondition, Choices>>> = {
  'left cordoned': ['uncordon'],
  'not as planned': ['rollback'],
  // A system that did not boot will not do so the next time either.
  'rolled back': ['rollback', 'abort'],
  // The user has returned to a verified node to roll it back.
  upgraded: ['rollback'],
};

/** Something that worked fails since nodes run the new version, so going on is never the advice. */
const isVersionSuspect = (state: RunState): boolean => listFaults(state).length > 0 && getGoBackVersion(state) !== null;

/** Moving pods is quicker than a rollback, so it comes first if it restores everything that fails. */
function listUndoChoices(state: RunState): Choices {
  const hasMoved = listEmptied(state).length > 0;
  const isKnownBroken = listFaults(state).length > 0 || hasMoved;
  const isInDoubt = listBlamedNodes(state).length > 0 && !listStoppingDifferences(state).every(isUnread);
  if (!isKnownBroken && !isInDoubt) return [];
  const { restores, leaves } = forecastMoveBack(state);
  const undo = needsDowngrade(state) ? 'go back' : 'rollback';
  if (leaves.length === 0 && !hasMoved) return isKnownBroken ? ['move back', undo] : ['move back'];
  return restores && state.undo?.pods?.status !== 'moved' ? [undo, 'move back'] : [undo];
}

/** talosctl would end with the same error again. */
const lastingProblems: readonly ReportedProblemKind[] = ['configuration', 'install', 'permission'];

/** The checks of a stop cannot ask the node whether it now takes the user's configuration, or their disks to wipe. */
function isRefusedByNode({ task }: CurrentStep, { kind, isRefusal }: ReportedProblem): boolean {
  if (kind !== 'other') return false;
  return task.kind === 'reset' ? isRefusal : task.kind === 'apply' && getKubeUpgrade(task) === null;
}

function listWaysOn(
  { step }: RunState,
  turn: CurrentStep,
  { hadUnrelatedCause }: Findings,
  reported: ReportedProgress | null,
): Choices {
  const wouldFail = reported?.problems.some(
    (problem) => lastingProblems.includes(problem.kind) || isRefusedByNode(turn, problem),
  );
  const { condition } = turn.nodeState;
  if (condition === 'on trial') return ['keep'];
  // A configuration that has reverted has had its try, unless something else has spoilt that.
  const hasHadItsTry = condition === 'reverted' && !hadUnrelatedCause && !step?.missedTrial;
  // A staged configuration blocks every other one, so only its reboot leads on.
  const mayRetry = !wouldFail && !hasHadItsTry && condition !== 'not well' && condition !== 'staged';
  return [
    ...(hasReachedTarget(turn) ? (['watch'] as const) : []),
    ...(mayRetry ? (['retry'] as const) : []),
    'continue',
  ];
}

type Findings = Pick<StopDiagnosis, 'cause' | 'hadUnrelatedCause'>;

/** Returns null unless the user has already chosen to go back. A retry would bring back what they have rejected. */
function listRestOfGoingBack(state: RunState, turn: CurrentStep): Choices | null {
  const downgrade: Choices = needsDowngrade(state) ? ['go back'] : [];
  if (needsInstallation(state) && downgrade.length > 0) return downgrade;
  const isReverted = state.step?.isRevertChosen && turn.nodeState.condition === 'reverted';
  if (!isRolledBackByUser(state, turn) && !isReverted) return null;
  const rest: Choices = isGoingBackUnfinished(state) ? ['rollback'] : [];
  return ['uncordon', ...rest, ...downgrade, 'reboot', 'abort'];
}

function listRepairs(state: RunState, { node, nodeState: { condition } }: CurrentStep, { cause }: Findings): Choices {
  const undo = listUndoChoices(state);
  // The cordon of a node whose pods were moved back is meant to stay.
  if (condition === 'left cordoned' && isEmptied(state, node)) return undo;
  // Moving pods does nothing for an upgraded machine that is broken itself, and a reboot would upgrade one more.
  const isMachineBroken = cause !== null && undo.includes('move back') && !hasFailingApp(state);
  const useful = undo.filter((choice) => choice !== 'move back' || !isMachineBroken);
  // The reboot's drain would wait for the same new pods that have stopped the run.
  const reboot: Choices = isMachineBroken || (cause && listKeptPods(state).length > 0) ? [] : ['reboot'];
  if (condition !== 'not well') return [...useful, ...(remediesByCondition[condition] ?? []), ...reboot];
  if (cause) return ['rollback', ...useful];
  return listFaults(state).length > 0 ? [...undo, 'rollback'] : undo;
}

function listCandidates(
  state: RunState,
  turn: CurrentStep,
  found: Findings,
  reported: ReportedProgress | null,
): Choices {
  const repairs = listRepairs(state, turn, found);
  const finishing = repairs.filter((one) => !isUndoing(one) && one !== 'abort');
  const isBlind = !found.cause && isApiLost(state);
  // The plan of a downgrade is blocked without a quorum, and ending the run for it would hide the doctor's advice.
  if (found.cause?.kind === 'etcd-quorum' && repairs.some((one) => one === 'go back')) return finishing;
  if (found.cause?.isUnrelated || (isBlind && listFaults(state).length > 0)) return finishing;
  // Only a drain shows whether an application can try the new version.
  const waysOn = found.cause || isStoppedAsUntried(state) ? [] : listWaysOn(state, turn, found, reported);
  if (isBlind) return [...finishing, ...waysOn];
  if (found.hadUnrelatedCause && turn.nodeState.condition !== 'rolled back')
    return [...finishing, ...waysOn, ...repairs];
  return isVersionSuspect(state) ? [...repairs, 'abort'] : [...repairs, ...waysOn];
}

/** No other command starts while talosctl waits. */
const isTalosctlInTheWay = (state: RunState, found: Findings): boolean =>
  isTalosctlOnlyWaiting(state) && listRemedies(withoutTalosctl(state), found, null).length > 0;

/**
 * A step's checks only warn of a budget if the run drains the node itself, but that drain would fail. The reboot that
 * finishes an upgrade would get past the budget, which is an override.
 */
export function listBudgetBlockers(
  state: RunState,
  isDrainedFirst: boolean,
  refused: readonly BlockedEviction[],
): readonly string[] {
  const turn = getCurrentStep(state);
  const isFinishing = state.action === 'reboot' && turn !== null && mayAwaitFirstBoot(turn) && isDrainPlanned(turn);
  return (isFinishing || isDrainedFirst ? refused : [])
    .filter(({ hasStandby }) => !hasStandby)
    .map(({ pod, budget }) => `the disruption budget ${budget} does not allow ${pod} to stop`);
}

/**
 * The checks of a new configuration only warn of an unhealthy node, because it may be the repair. But a node that is
 * unhealthy after it has reverted has another fault, and would not be verified.
 */
export function listRetryBlockers(state: RunState): readonly string[] {
  const { node, nodeState } = getCurrentStep(state) ?? {};
  if (!node || nodeState?.condition !== 'reverted' || !nodeState.before || !nodeState.observation) return [];
  const isMember = node.role === 'controlplane';
  const problems = listHealthProblems(nodeState.before, { isMember }, nodeState.observation);
  return problems.length === 0 ? [] : [`${node.name} is not healthy: ${problems.join(', ')}`];
}

/** The open choices that may help. Ending the run is one only if no other is. */
export function listRemedies(state: RunState, found: Findings, reported: ReportedProgress | null): Choices {
  const turn = getCurrentStep(state);
  if (!turn) return [];
  const open = listOpenChoices(state);
  const candidates = listRestOfGoingBack(state, turn) ?? listCandidates(state, turn, found, reported);
  const all = [...new Set(candidates)].filter((one) => open.includes(one));
  if (all[0] !== 'watch' && isTalosctlInTheWay(state, found)) return ['end talosctl'];
  return all[0] === 'abort' ? ['abort'] : all.filter((one) => one !== 'abort');
}

/** Going on, or the reboot that finishes an upgrade, would take a second node down while another still starts. */
export const listStartBlockers = (
  state: RunState,
  found: Pick<StopDiagnosis, 'starting'>,
  choice: OfferedChoice,
): readonly string[] =>
  isGoingOn(choice) || choice === 'reboot'
    ? listAwaitedStarts(state, found).map((name) => `${name} is still starting`)
    : [];
