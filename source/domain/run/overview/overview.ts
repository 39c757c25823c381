import { pluralize } from '../../base/count-text.ts';
import { minuteMs } from '../../base/duration.ts';
import type { Answer } from '../../base/frame.ts';
import { type Difference, listDecisiveDifferences } from '../../judge/findings.ts';
import { hasReachedTarget, isRolledBackByUser } from '../choices/choice-rules.ts';
import { listOffers, type Offer } from '../choices/offers.ts';
import { describeStop, type RunStop } from '../choices/stop-text.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getActionParticiple, getRunUnit } from '../kinds.ts';
import { countUnaskedSteps } from '../machine/confirmation.ts';
import { isAwaitingLease } from '../machine/lease.ts';
import type { NodeMilestoneTimes } from '../machine/node-steps.ts';
import type { ReportedProgress } from '../machine/progress.ts';
import { getCurrentStep, hasRunSucceeded, isAwaitingRollback } from '../machine/transitions.ts';
import { classifyStop, type Stop } from '../stop/classify.ts';
import type { RunNodeRef, RunNodeState, RunState } from '../types.ts';
import { hasSameCauseAfterRollback } from '../undo/lasting-fault.ts';
import { describeNodeFault, isAboutPods, isBlameElsewhere } from '../undo/move-back.ts';
import { type EvidenceRow, listEvidenceRows, type RunEvidence } from '../verify/evidence.ts';
import { estimateTimeLeft, formatEstimate, type RunTimes } from './estimate.ts';
import { countDoneSteps, describeRunNode, describeRunPhase } from './run-text.ts';

// Answers the user's questions about a run: how far is it, is it going well, what broke, and what should I do?
// The page is built from this, and `--plain` prints its changes.

export interface RunFacts extends RunTimes {
  /** What talosctl has reported in the current step. */
  readonly reported: ReportedProgress | null;
  /** When the last attempt had its verdict. */
  readonly milestones?: Pick<NodeMilestoneTimes, 'verifiedAt'> | null;
  readonly evidence?: RunEvidence | undefined;
  /** False until the user has confirmed something in this program. A resumed run asks again first. */
  readonly isUserPresent?: boolean | undefined;
  /** What the live view finds wrong with nodes, by address. */
  readonly nodeProblems?: ReadonlyMap<string, string>;
}

/** A mark is about its node, whichever step has noticed the fault. The run still waits for the pods of a `doubtful` one. */
export type NodeMark = 'waiting' | 'current' | 'done' | 'doubtful' | 'faulty' | 'skipped' | 'rolled back';

export interface NodeOverview {
  readonly node: RunNodeRef;
  /** Its step in the plan, or null if an earlier run upgraded it. */
  readonly at: number | null;
  readonly mark: NodeMark;
  readonly status: string;
}

export interface RunOverview {
  /** E.g. "7 of 30 done" and "about 35 min left". */
  readonly progress: readonly string[];
  /** Set while nodes follow without a question. */
  readonly row: string | null;
  /** Set if the run has stopped, is paused or has ended. */
  readonly headline: Answer | null;
  readonly stop: RunStop | null;
  readonly nodes: readonly NodeOverview[];
  /** Empty until a node has the change. */
  readonly evidence: readonly EvidenceRow[];
  readonly offers: readonly Offer[];
}

function describeProgress(facts: RunFacts, nodes: readonly NodeOverview[], now: number): readonly string[] {
  const { phase, plan } = facts.state;
  if (phase === 'ended' || plan.nodes.length === 1) return [];
  const { done, note } = countDoneSteps(facts.state);
  const leftMs = nodes.some(({ mark }) => mark === 'faulty' || mark === 'doubtful')
    ? null
    : estimateTimeLeft(facts, now);
  return [
    `${done} of ${plan.nodes.length} ${getRunUnit(plan.nodes) === 'step' ? 'steps done' : getActionParticiple(plan.task.kind, plan)}${note}`,
    ...(leftMs === null ? [] : [`about ${formatEstimate(leftMs)} left`]),
  ];
}

function describeRow(state: RunState, ahead: number): string | null {
  if (ahead === 0) return null;
  return `${pluralize(ahead, state.row ? 'more worker' : 'more node')} ${ahead === 1 ? 'follows' : 'follow'} without a question`;
}

/** Only going back leaves a step that has failed. */
function getOtherStepMark({ state, condition }: RunNodeState): NodeMark {
  if (state !== 'failed') return 'waiting';
  return condition === 'rolled back' ? 'rolled back' : 'doubtful';
}

function getStepMark(state: RunState, at: number, isStopChosen: boolean): NodeMark {
  const turn = getCurrentStep({ plan: state.plan, nodes: state.nodes, at });
  if (!turn) return 'waiting';
  const own = turn.nodeState;
  if (isAwaitingRollback(state, at)) return 'current';
  if (own.state === 'done' || own.state === 'skipped') return own.state;
  return at === state.at ? getCurrentStepMark(state, turn, isStopChosen) : getOtherStepMark(own);
}

function getCurrentStepMark(state: RunState, turn: CurrentStep, isStopChosen: boolean): NodeMark {
  const own = turn.nodeState;
  const isOver = state.phase === 'ended';
  if (own.starts === 0) return isOver || isBlameElsewhere(state) ? 'waiting' : 'current';
  if (own.state !== 'failed') return 'current';
  if (isRolledBackByUser(state, turn)) return 'rolled back';
  // A step that something else has interrupted leaves its node unfinished, but not broken.
  const isInterrupted = state.reasons.length > 0 && ['left cordoned', 'on its way'].includes(own.condition);
  const isWell = own.condition === 'untouched' || hasReachedTarget(turn);
  const isSound = isStopChosen || isInterrupted || isBlameElsewhere(state) || isWell;
  return isSound ? (isOver ? 'waiting' : 'current') : 'faulty';
}

/** What is wrong with a node, apart from the failure of its own step. */
function findFault(
  { state, nodeProblems }: RunFacts,
  { node, at, mark }: Omit<NodeOverview, 'status'>,
  stop: Stop | null,
): string | null {
  const hasStarted = Boolean(state.nodes[at ?? -1]?.starts);
  const hasDisturbedRun = state.pauseWanted?.some((reason) => reason.node === node.name);
  // No fault stops a run that waits for the lease, so only its row shows it.
  const isShown = stop || hasDisturbedRun || isAwaitingLease(state) || state.phase === 'ended';
  const live = (isShown && nodeProblems?.get(node.address)) || null;
  if (!hasStarted) return live;
  if (mark === 'done') return describeNodeFault(state, node) ?? live;
  if (at === state.at && hasSameCauseAfterRollback(state)) return 'rolled back, and still fails';
  // In any other condition, the node's own failure explains its pods.
  const isAtRest = at === state.at && (state.phase === 'failed' || state.phase === 'ended');
  const isExplained = !isAtRest || state.nodes[at]?.condition !== 'not well' || stop?.isNodeAtFault;
  return isExplained ? null : describeNodeFault(state, node);
}

/** Most pods pull their image and become ready within this time. */
const usualPodStartMs = 2 * minuteMs;

const isStartingInTime = ({ verdict, isStarting = false, since = 0 }: Difference, now: number): boolean =>
  verdict === 'settling' && isStarting && now - since < usualPodStartMs;

function listNodeOverviews(facts: RunFacts, stop: Stop | null, ahead: number, now: number): readonly NodeOverview[] {
  const { state } = facts;
  const doubted = new Set(
    listDecisiveDifferences(state.comparison)
      .filter((difference) => isAboutPods(difference) && !isStartingInTime(difference, now))
      .flatMap(({ failsOn = [] }) => failsOn),
  );
  const earlier = (state.plan.upgradedBefore ?? []).flatMap((node): NodeOverview | [] => {
    const fault = describeNodeFault(state, node);
    return fault === null ? [] : { node, at: null, mark: 'faulty', status: `${fault} (upgraded earlier)` };
  });
  const lastUnasked = state.at + ahead - Number(state.nodes[state.at]?.state === 'waiting');
  const steps = state.plan.nodes.map((node, at): NodeOverview => {
    const mark = getStepMark(state, at, stop?.isProblem === false);
    const fault = findFault(facts, { node, at, mark }, stop);
    if (fault !== null) return { node, at, mark: 'faulty', status: fault };
    if (mark === 'done' && doubted.has(node.name))
      return { node, at, mark: 'doubtful', status: 'pods are not ready here' };
    if (mark === 'rolled back') return { node, at, mark, status: 'rolled back by you' };
    const isConfirmed = at > state.at && at <= lastUnasked;
    return { node, at, mark, status: isConfirmed ? 'confirmed, waits for its turn' : describeRunNode(state, at, true) };
  });
  return [...earlier, ...steps];
}

/** Ending a run is the user's choice. What it leaves behind has lines of its own. */
function describeEnd(state: RunState): Answer {
  const text = describeRunPhase({ ...state, reasons: state.reasons.filter(({ origin }) => origin !== 'leftover') });
  if (hasRunSucceeded(state)) return { mood: 'done', text };
  return { mood: state.finalProblems?.length ? 'failure' : 'plain', text };
}

/** @param now - in ms since the epoch */
export function buildRunOverview(facts: RunFacts, now: number): RunOverview {
  const { state, reported, evidence } = facts;
  const stop = describeStop(state, reported, facts.milestones?.verifiedAt);
  const ahead = countUnaskedSteps(state, facts.isUserPresent !== false);
  const nodes = listNodeOverviews(facts, classifyStop(state, reported), ahead, now);
  return {
    progress: describeProgress(facts, nodes, now),
    row: describeRow(state, ahead),
    headline: state.phase === 'ended' ? describeEnd(state) : (stop?.headline ?? null),
    stop,
    nodes,
    evidence: evidence ? listEvidenceRows(evidence) : [],
    offers: listOffers(state, reported),
  };
}
