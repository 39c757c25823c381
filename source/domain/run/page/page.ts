import { limitLines } from '../../base/count-text.ts';
import type { Answer, Fact, FactLabel } from '../../base/frame.ts';
import { hasReachedTarget } from '../choices/choice-rules.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { describeRollbackResult } from '../kinds/power.ts';
import { getActionParticiple, getRunUnit, getStepLabel, isDownAfterTask } from '../kinds.ts';
import { getStepDirection, hasStayed } from '../machine/direction.ts';
import { getCurrentStep, getKubeUpgrade, isAwaitingStorage, isStopped } from '../machine/transitions.ts';
import { describeTrialCountdown } from '../machine/trial.ts';
import { getNodeConditionLabel, hasInstallerFailed } from '../overview/condition-text.ts';
import { getWorkMs } from '../overview/estimate.ts';
import { buildRunOverview, type NodeOverview, type RunOverview } from '../overview/overview.ts';
import { findAbsence } from '../stop/absence.ts';
import { classifyStop } from '../stop/classify.ts';
import type { RunState } from '../types.ts';
import { isBlameElsewhere } from '../undo/move-back.ts';
import { isMovingBack } from '../undo/undo-state.ts';
import { listPageChoices } from './choices.ts';
import { getDownFact, getLiveRiskFact, toWholeFact } from './facts.ts';
import { withFilledHints } from './hints.ts';
import { buildEndTopic } from './outcome.ts';
import { buildChoiceTopic, buildQuestionTopic } from './question.ts';
import { listPageSteps } from './steps.ts';
import { buildStopTopic } from './stop.ts';
import type { PageNode, PageStep, PageTopic, RunPageData, RunPageInput } from './types.ts';
import { buildWaitingTopic, buildWorkingTopic } from './working.ts';

// Turns a run into the data of its page. The screen, `--plain` and the report word it.

const maxFacts = 5;

/** The order on the page. */
const labelOrder: readonly FactLabel[] = [
  'cause',
  'error',
  'log',
  'blocked',
  'failing',
  'waiting',
  'down',
  'restarts',
  'risk',
  'effect',
  'what to do',
  'now',
  'was down',
  'also',
  'left over',
  'accepted',
  'changed',
  'then',
  'so far',
  'checks',
];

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

function describeDone({ task, nodeState }: CurrentStep, participle: string): string | null {
  if (isDownAfterTask(task)) return null;
  return (task.kind === 'rollback' && describeRollbackResult(nodeState.direction)) || participle;
}

function shortenFailure(
  state: RunState,
  mark: NodeOverview['mark'],
  turn: CurrentStep,
  participle: string,
): string | null {
  const { node, nodeState } = turn;
  if (state.phase === 'ended' && mark !== 'faulty' && hasReachedTarget(turn)) return participle;
  const isAtRest = isStopped(state) || state.phase === 'ended';
  // A failed step may have drained its node, which is then not "untouched".
  if (mark !== 'faulty') return isAtRest && nodeState.condition === 'untouched' ? `not ${participle}` : null;
  if (nodeState.condition === 'on trial') return 'in try mode';
  if (nodeState.condition === 'on trial, without an end') return 'try mode, no timeout';
  if (hasInstallerFailed(state)) return `not ${participle}`;
  const hasFallenBack = nodeState.condition === 'rolled back' && state.step?.action !== 'rollback';
  return hasFallenBack || state.phase === 'confirming' ? getNodeConditionLabel(node, nodeState) : null;
}

/** The run has left its order, to take nodes back. */
const isRollingBack = ({ action, plan }: RunState): boolean => action === 'rollback' && plan.task.kind !== 'rollback';

function describeIdleNode({ phase, action }: RunState): string {
  if (action === 'keep') return 'in try mode';
  return phase === 'ended' ? 'not verified' : 'next';
}

/** Returns null if the overview's own words are short enough. */
function shortenStatus(
  state: RunState,
  { mark }: NodeOverview,
  turn: CurrentStep,
  running: PageStep | undefined,
): string | null {
  const { task, nodeState } = turn;
  const participle = getActionParticiple(task.kind, state.plan);
  if (mark === 'done') return describeDone(turn, participle);
  if (mark === 'rolled back') return 'rolled back';
  const failure = nodeState.state === 'failed' && shortenFailure(state, mark, turn, participle);
  if (failure) return failure;
  if (mark !== 'current' && mark !== 'waiting') return null;
  if (isStopped(state) || isMovingBack(state) || (mark === 'waiting' && isRollingBack(state)))
    return nodeState.starts === 0 ? `not ${participle}` : null;
  if (mark === 'waiting') return null;
  if (state.phase !== 'working') return describeIdleNode(state);
  return running ? statusByStep[running.name] : null;
}

function listVersions(state: RunState, turn: CurrentStep, at: number): readonly string[] {
  const { from, to } = getStepDirection(state, turn, at);
  const { starts, state: progress, observation } = turn.nodeState;
  if (getKubeUpgrade(state.plan.task)) return [];
  if (from === to || starts === 0) return [from];
  if (progress !== 'working' && observation?.version) return [observation.version];
  return hasStayed(state, turn, at) ? [from] : [from, to];
}

/** The step has failed by itself, although it has left its node as it was. */
function isStoppedByOwnStep(state: RunState, { nodeState }: CurrentStep, reported: RunPageInput['reported']): boolean {
  if (nodeState.state !== 'failed' || nodeState.starts === 0 || nodeState.condition !== 'untouched') return false;
  const stop = classifyStop(state, reported);
  return stop?.kind === 'node failed' && stop.isProblem && !isBlameElsewhere(state);
}

/** At a stop, the node at fault matters more than the one whose turn it is. */
function withMarkerOnFault(nodes: readonly PageNode[]): readonly PageNode[] {
  const faulty = nodes.filter(({ mark }) => mark === 'faulty');
  if (faulty.length === 0 || faulty.some(({ isCurrent }) => isCurrent)) return nodes;
  return nodes.map((node) => ({ ...node, hasMarker: node === faulty[0] }));
}

function toPageNode({ state, turns, reported }: RunPageInput, one: NodeOverview, steps: readonly PageStep[]): PageNode {
  const { plan, nodes } = state;
  const { at } = one;
  const turn = at === null ? null : getCurrentStep({ plan, nodes, at });
  if (at === null || !turn)
    return { ...one, isCurrent: false, versions: plan.step ? [plan.step.to] : [], tookMs: null };
  const isStartingLate = at === state.at && findAbsence(state, reported) === 'starting';
  const hasOwnStepFailed = one.mark === 'current' && isStoppedByOwnStep(state, turn, reported);
  const short = shortenStatus(
    state,
    one,
    turn,
    steps.find((step) => step.state === 'running'),
  );
  const label = getRunUnit(plan.nodes) === 'step' ? `${getStepLabel(turn.task, plan)}: ` : '';
  return {
    ...one,
    status: short === null ? one.status : label + short,
    ...(hasOwnStepFailed && { mark: 'faulty' }),
    ...(isStartingLate && { mark: 'doubtful', status: `${label}starting` }),
    isCurrent: at === state.at && state.phase !== 'ended',
    versions: listVersions(state, turn, at),
    tookMs: one.mark === 'done' ? getWorkMs(turns[at]) : null,
  };
}

/** These hold in every phase. */
function listStandingFacts(
  { state, problem, trialEndsAt, meanwhile = [], programFacts = [] }: RunPageInput,
  row: string | null,
  now: number,
): readonly Fact[] {
  return [
    ...programFacts,
    toWholeFact('error', 'failure', problem ? [problem] : []),
    toWholeFact('risk', 'warning', trialEndsAt ? [describeTrialCountdown(state, trialEndsAt - now)] : []),
    {
      label: 'changed',
      mood: 'plain',
      items: meanwhile.map((text, at) => (at === 0 ? `while you were away: ${text}` : text)),
      keep: 2,
    },
    toWholeFact('then', 'planned', row === null ? [] : [row]),
  ];
}

/** Each label stands once, and what must be kept comes first. */
export function mergeFacts(all: readonly Fact[]): readonly Fact[] {
  return labelOrder.flatMap((label) => {
    const same = all.filter((one) => one.label === label && one.items.length > 0);
    const kept = new Set(same.flatMap(({ items, keep = 0 }) => items.slice(0, keep)));
    const items = [...new Set([...kept, ...same.flatMap((one) => one.items)])];
    return same[0] ? { ...same[0], items, keep: kept.size } : [];
  });
}

/** Leaves out the last facts that may be cut, until `count` are left, or none of those. */
export function limitFacts(facts: readonly Fact[], count: number): readonly Fact[] {
  const dropped = facts
    .filter(({ keep }) => !keep)
    .reverse()
    .slice(0, Math.max(0, facts.length - count));
  return facts.filter((one) => !dropped.includes(one));
}

/** An outage, a risk, the cause of a stop, and what the user agrees to. */
const vitalLabels: readonly FactLabel[] = ['cause', 'down', 'risk', 'effect'];
const minorLabels: readonly FactLabel[] = ['restarts', 'now', 'changed'];

function getImportance({ label, mood, keep }: Fact): number {
  if (!keep) return 0;
  if (vitalLabels.includes(label)) return 4;
  if (mood === 'failure' || mood === 'warning') return 3;
  return minorLabels.includes(label) ? 1 : 2;
}

function pickMainFacts(all: readonly Fact[]): readonly Fact[] {
  const main = all.toSorted((a, b) => getImportance(b) - getImportance(a)).slice(0, maxFacts);
  return all.filter((one) => main.includes(one));
}

/** Without a link, the step on the page is only the last one that was seen. */
const withLostLink = ({ answer, title, facts }: PageTopic, link: Answer): PageTopic => ({
  answer: link,
  title,
  facts: [toWholeFact('now', 'unknown', [`last known: ${answer.text}`]), ...facts],
});

/** A run at rest keeps its answer, because that rests on no reading. */
const withLinkRisk = (topic: PageTopic, { live }: RunPageInput): PageTopic => ({
  ...topic,
  facts: [...topic.facts, toWholeFact('risk', 'warning', live?.lostLink ? [live.lostLink.text] : [])],
});

function buildTopic(
  input: RunPageInput,
  { stop, headline, row }: RunOverview,
  parts: Pick<RunPageData, 'nodes' | 'steps'>,
  now: number,
): PageTopic {
  const { state, pendingChoice, live } = input;
  const turn = getCurrentStep(state);
  if (state.phase === 'ended' || !turn) return withLinkRisk(buildEndTopic(input, headline?.mood ?? 'plain'), input);
  if (input.problem) {
    const answer = { mood: 'failure', text: 'The run cannot continue, because it cannot be recorded.' } as const;
    return withLinkRisk({ answer, title: 'what happened', facts: [getDownFact(input), getLiveRiskFact(input)] }, input);
  }
  if (pendingChoice) return buildChoiceTopic(input, pendingChoice);
  if (stop) return withLinkRisk(buildStopTopic(input, turn, stop), input);
  if (state.phase === 'confirming' && state.pendingConfirmation)
    return buildQuestionTopic(input, state.pendingConfirmation, turn);
  const topic =
    state.phase === 'working' ? buildWorkingTopic(input, turn, parts, now) : buildWaitingTopic(input, turn, row, now);
  return live?.lostLink ? withLostLink(topic, live.lostLink) : topic;
}

/** @param now - in ms since the epoch */
export function buildRunPage(given: RunPageInput, now: number): RunPageData {
  const input = withFilledHints(given);
  const { state, pendingChoice } = input;
  const overview = buildRunOverview(input, now);
  const steps = listPageSteps(input, now);
  const nodes = overview.nodes.map((one) => toPageNode(input, one, steps));
  const { answer, facts: own, details = [], ...topic } = buildTopic(input, overview, { nodes, steps }, now);
  const all = mergeFacts([...listStandingFacts(input, overview.row, now), ...own]);
  const facts = pickMainFacts(all);
  const choices = pendingChoice ? [] : listPageChoices(state, overview.offers, input.reported);
  const place = `${getRunUnit(state.plan.nodes)} ${state.at + 1} of ${state.nodes.length}`;
  const timeLeft = answer.mood === 'planned' && !isAwaitingStorage(state) ? overview.progress.slice(1) : [];
  return {
    answer:
      state.nodes.length > 1 && !overview.stop && !isRollingBack(state)
        ? { aside: [place, ...timeLeft].join(' · '), ...answer }
        : answer,
    ...topic,
    nodes: overview.stop && steps.length === 0 ? withMarkerOnFault(nodes) : nodes,
    steps: pendingChoice ? [] : steps,
    facts,
    moreFacts: mergeFacts([...all.filter((one) => !facts.includes(one)), ...details]),
    choices,
    moreChoices: overview.stop ? overview.offers.length - choices.length : 0,
  };
}

/** Those on the page, and those in its details. */
export const listAllFacts = ({ facts, moreFacts }: RunPageData): readonly Fact[] =>
  mergeFacts([...facts, ...moreFacts]);

/** The facts as text. Items that may be cut are counted beyond `maxItems`. */
export const formatFacts = (facts: readonly Fact[], maxItems = Infinity): readonly string[] =>
  mergeFacts(facts).flatMap(({ label, items, isList, keep = 0 }) => {
    const shown = limitLines(items, Math.max(keep, maxItems));
    return (isList ? [shown.join(', ')] : shown).map((text) => `${label}: ${text}`);
  });
