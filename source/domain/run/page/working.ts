import { formatClockTime } from '../../base/clock-time.ts';
import { joinFirst } from '../../base/count-text.ts';
import { describeLastSeen, formatDuration } from '../../base/duration.ts';
import type { Answer, Fact } from '../../base/frame.ts';
import { formatLeaseOwner } from '../../cluster/history/lease-holder.ts';
import { formatDifferences, listDecisiveDifferences } from '../../comparison/findings.ts';
import { summarizeBlockers } from '../../storage/blockers.ts';
import { describeDrainDelay, filterSlowEvictions } from '../choices/choice-text.ts';
import { getAwaitedBlockers, listDistinctRemedies } from '../drain/storage-wait.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { getActionParticiple, isDownAfterTask } from '../kinds.ts';
import { isAwaitingStorage, isInFinalCheck } from '../machine/transitions.ts';
import { describeMissingNode } from '../preflight/missing-node.ts';
import { listTalosctlErrors } from '../stop/classify.ts';
import { formatReason } from '../stop/recorded.ts';
import type { RunState } from '../types.ts';
import { formatBlamedNodes } from '../undo/move-back-text.ts';
import { isMovingBack } from '../undo/undo-state.ts';
import { listServicesDown } from '../verify/health.ts';
import { buildChecklist } from './checklist.ts';
import { isCurrentNodeSilent } from './contact.ts';
import { getDownFact, getLiveRiskFact, getSoFarFact, toWholeFact } from './facts.ts';
import type { PageStep, PageTopic, RunPageData, RunPageInput } from './types.ts';

const answerAsPlanned = (text: string): Answer => ({ mood: 'planned', text });

/** While a node boots, it is normal that most of them are not up yet. */
function listAwaitedServices(
  { nodeState: { before, observation } }: CurrentStep,
  step: PageStep | undefined,
): readonly string[] {
  const isBack = step?.name === 'start' || step?.name === 'verify';
  return (isBack && before && observation && listServicesDown(before, observation)) || [];
}

function describeStep(state: RunState, turn: CurrentStep, step: PageStep | undefined): string {
  const { name, toVersion } = turn.node;
  if (state.step?.isRevertChosen) return `Waiting for ${name} to revert`;
  if (state.step?.isStarted === false) {
    if (state.isAwaitingJobs) return `Waiting for the Jobs on ${name}`;
    if (state.podWatch === 'running') return `Watching the moved pods before ${name} reboots`;
    if (state.step.install?.end && step?.name !== 'move pods') return `Checking once more before ${name} reboots`;
  }
  const texts: Record<PageStep['name'], string> = {
    'move pods': `Moving the pods off ${name}`,
    install: `${name} is installing ${toVersion}`,
    'leave etcd': `${name} is leaving etcd`,
    wipe: `${name} is being wiped`,
    reboot: `${name} is rebooting`,
    'shut down': `${name} is shutting down`,
    start: `${name} is starting its services`,
    verify: `Verifying ${name}`,
  };
  return step ? texts[step.name] : `${name} is being ${getActionParticiple(state.action, state.plan)}`;
}

/** The node may still finish by itself, so the run waits. */
const isLeftUnfinished = (state: RunState, running: PageStep | undefined): boolean =>
  !running && Boolean(state.step?.end) && Boolean(state.nodes[state.at]?.observation);

const adviseOnSilence = (input: RunPageInput, now: number): string | null =>
  isCurrentNodeSilent(input) ? describeMissingNode(input.state, input.milestones ?? null, now) : null;

function answerForStep(input: RunPageInput, turn: CurrentStep, step: PageStep | undefined, now: number): Answer {
  const { state } = input;
  const { name } = turn.node;
  const services = isCurrentNodeSilent(input) ? [] : listAwaitedServices(turn, step);
  const doing = describeStep(state, turn, step);
  if (turn.nodeState.observation?.isCertificateExpired)
    return { mood: 'warning', text: `${name} cannot be read, because a certificate has expired.` };
  const lateness = turn.nodeState.observation?.isUnreadable ? 'responds, but cannot be read' : 'has not come back yet';
  if (adviseOnSilence(input, now) !== null) return { mood: 'warning', text: `${name} ${lateness}.` };
  if (isLeftUnfinished(state, step))
    return {
      mood: 'warning',
      text: `talosctl has ended, but ${name} is not ${getActionParticiple(state.action, state.plan)} yet.`,
    };
  if (step?.name === 'start' && !step.isLate && services.length > 0)
    return answerAsPlanned(`${name} has booted. Waiting for ${joinFirst(services, 2)}.`);
  if (!step?.isLate) return answerAsPlanned(step?.name === 'reboot' ? `${doing}, as planned.` : `${doing}.`);
  const unwell = `${name} is back, but its ${joinFirst(services, 2)} ${services.length > 1 ? 'are' : 'is'} not healthy.`;
  return { mood: 'warning', text: services.length > 0 ? unwell : `${doing}, for longer than usual.` };
}

function describeActivity({ activity }: RunPageInput): readonly string[] {
  if (!activity) return [];
  return [
    activity.until === null
      ? activity.text
      : `${activity.text} (until ${formatClockTime(activity.until)} at the latest)`,
  ];
}

/** While the run waits for differences, its activity only repeats them. */
function listWaitFacts(input: RunPageInput, own: readonly string[]): readonly Fact[] {
  const differences = formatDifferences(listDecisiveDifferences(input.state.comparison));
  return [
    { label: 'waiting', mood: 'plain', items: [...own, ...differences], keep: 1 },
    { label: 'now', mood: 'plain', items: differences.length > 0 ? [] : describeActivity(input), keep: 1 },
  ];
}

/** talosctl sees a node return a few seconds before the run's next reading does. */
const readingLagMs = 10_000;

/** The node still responds, and nothing else says what these steps wait for. */
function describeLateWait({ node }: CurrentStep, step: PageStep | undefined): readonly string[] {
  if (!step?.isLate) return [];
  if (step.name === 'install') return ['for the installer to finish'];
  return step.name === 'reboot' ? [`for ${node.name} to go down`] : [];
}

/** A late step has nothing to report between the stages of a drain, or just after the computer has slept. */
function withLateStep(facts: readonly Fact[], { node }: CurrentStep, step: PageStep | undefined): readonly Fact[] {
  if (!step?.isLate || facts.some(({ items }) => items.length > 0)) return facts;
  const text = step.name === 'move pods' ? 'for the drain to finish' : `for ${node.name} to report its state`;
  return [{ label: 'waiting', mood: 'plain', items: [text], keep: 1 }];
}

function describeSilence(
  { milestones }: RunPageInput,
  { node }: CurrentStep,
  step: PageStep | undefined,
  now: number,
): readonly string[] {
  const hasJustStarted =
    (step?.name === 'start' || step?.name === 'verify') && now - (step.startedAt ?? 0) < readingLagMs;
  if (hasJustStarted) return [];
  return [`for ${node.name} to respond; ${describeLastSeen(milestones?.answeredAt ?? null, now, false)}`];
}

/** Leaves out the differences, which the page lists from the comparison. */
function listNodeReasons({ comparison }: RunState, { nodeState }: CurrentStep): readonly string[] {
  const { reasons, ownReasons = reasons } = nodeState;
  return listDecisiveDifferences(comparison).length > 0 ? ownReasons : reasons;
}

function listNodeWaits(
  input: RunPageInput,
  turn: CurrentStep,
  step: PageStep | undefined,
  now: number,
): readonly string[] {
  const { state } = input;
  const { observation, condition } = turn.nodeState;
  const isDue = isLeftUnfinished(state, step) || step?.name === 'verify' || (step?.name === 'start' && step.isLate);
  if (!isDownAfterTask(turn.task)) {
    if (isCurrentNodeSilent(input) && !observation?.isUnreadable) return describeSilence(input, turn, step, now);
    if (observation?.answers === false || (isDue && condition === 'does not answer'))
      return [`for ${turn.node.name} to report its state`];
  }
  const services = listAwaitedServices(turn, step);
  if (services.length > 0) return [`for ${joinFirst(services, 4)} to be healthy`];
  return [
    ...describeLateWait(turn, step),
    ...(isDue ? listNodeReasons(state, turn) : []),
    ...(observation?.lacks ?? []),
  ];
}

function listDrainFacts({ reported, live }: RunPageInput, now: number): readonly Fact[] {
  if (!reported?.steps.some(({ name, state }) => name === 'drain' && state === 'running')) return [];
  const { pods, options } = describeDrainDelay(filterSlowEvictions(reported.evictions, now), live?.blocked ?? [], now);
  return [
    { label: 'waiting', mood: 'warning', items: pods, keep: 1 },
    { label: 'what to do', mood: 'plain', items: options, keep: 1 },
  ];
}

/** The other nodes that have disturbed the run, and are still unwell. */
function listFailedBystanders({ state, nodeProblems }: RunPageInput, turn: CurrentStep): readonly string[] {
  const unwell = state.plan.nodes.filter(({ address }) => address !== turn.node.address && nodeProblems?.has(address));
  return [...new Set(unwell.map(({ name }) => name))].filter((name) =>
    state.pauseWanted?.some(({ node }) => node === name),
  );
}

function describePause(input: RunPageInput, namedInHeadline: readonly string[]): readonly string[] {
  const reasons = input.state.pauseWanted?.filter(({ node }) => node === null || !namedInHeadline.includes(node));
  if (!reasons) return [];
  const why = reasons.map((reason) => formatReason(reason, input)).join('; ');
  return [`the run pauses after this node${why && `: ${why}`}`];
}

/** How far is the node, and is it going well? */
export function buildWorkingTopic(
  input: RunPageInput,
  turn: CurrentStep,
  { nodes, steps }: Pick<RunPageData, 'nodes' | 'steps'>,
  now: number,
): PageTopic {
  const { state, reported } = input;
  const step = steps.find((pageStep) => pageStep.state === 'running');
  const doubted = nodes.flatMap(({ mark, node }) => (mark === 'doubtful' ? node.name : []));
  const isHeld = doubted.length > 0 && state.step?.isStarted === false;
  const advice = adviseOnSilence(input, now);
  const failed = listFailedBystanders(input, turn);
  const hasFallenBack = state.action !== 'rollback' && turn.nodeState.condition === 'rolled back';
  const isVerifying = step?.name === 'verify' || hasFallenBack;
  const checklist = isVerifying || step?.name === 'start' ? buildChecklist(input, turn) : [];
  const alarm = isVerifying && checklist.find((row) => row.alarm)?.alarm;
  const warning = failed.length > 0 ? `${joinFirst(failed, 2)} failed during ${turn.node.name}’s turn.` : alarm;
  const isExplained = checklist.some((row) => row.state === 'running' || row.state === 'failed');
  const drain = listDrainFacts(input, now);
  const waits = listWaitFacts(input, listNodeWaits(input, turn, step, now));
  const answer: Answer = isHeld
    ? { mood: 'warning', text: `${turn.node.name} stays up until the pods on ${joinFirst(doubted, 2)} are ready.` }
    : answerForStep(input, turn, step, now);
  return {
    answer: warning ? { mood: 'warning', text: warning } : answer,
    title: 'meanwhile',
    checklist,
    details: isExplained ? [...waits, getSoFarFact(input)] : [],
    facts: [
      { label: 'error', mood: 'warning', items: listTalosctlErrors(reported?.problems), keep: 1 },
      ...(isExplained ? drain : withLateStep([...drain, ...waits], turn, step)),
      getDownFact(input),
      getLiveRiskFact(input),
      toWholeFact('what to do', 'plain', advice === null ? [] : [advice]),
      toWholeFact('then', 'warning', describePause(input, failed)),
      { label: 'then', mood: 'plain', items: alarm ? ['the run stops here unless this problem ends'] : [] },
      ...(answer.mood === 'planned' && !warning && !isExplained ? [getSoFarFact(input)] : []),
    ],
  };
}

function answerBetweenSteps(state: RunState, { node: { name } }: CurrentStep): Answer {
  if (state.phase === 'preparing') return answerAsPlanned('Preparing the run. No node goes down yet.');
  if (isMovingBack(state)) return answerAsPlanned(`Moving the pods back from ${formatBlamedNodes(state)}.`);
  if (state.finalProblems?.length)
    return { mood: 'warning', text: 'Every node has had its turn, but a problem remains.' };
  if (isInFinalCheck(state)) return answerAsPlanned('Checking the cluster after the last node.');
  if (state.awaitedLease) return { mood: 'warning', text: `Waiting for another run before ${name}.` };
  if (isAwaitingStorage(state)) return answerAsPlanned(`Waiting for the storage before ${name}.`);
  if (state.action === 'keep') return answerAsPlanned(`Comparing ${name} with its state before the change.`);
  return answerAsPlanned(`Checking the cluster before ${name}.`);
}

/** The lease of a dead cluster cannot be read, and counts until it expires. So the fault must lead. */
function describeFaultDuringLease({ state, nodeProblems }: RunPageInput): { answer: Answer; advice: string } | null {
  const unwell = new Set(state.plan.nodes.flatMap(({ name, address }) => (nodeProblems?.has(address) ? name : [])));
  if (!state.awaitedLease || unwell.size === 0) return null;
  const names = joinFirst([...unwell], 2);
  const [verb, consoles] = unwell.size > 1 ? ['are', 'their consoles'] : ['is', 'its console'];
  return {
    answer: { mood: 'warning', text: `${names} ${verb} not healthy, and another run holds the lease.` },
    advice: `unless ${formatLeaseOwner(state.awaitedLease)} is changing ${names}, check ${consoles}`,
  };
}

/** What does the run do while no node is in progress? */
export function buildWaitingTopic(input: RunPageInput, turn: CurrentStep, row: string | null, now: number): PageTopic {
  const { state, activity, turns } = input;
  const since = turns[state.at]?.startedAt ?? turns[state.at - 1]?.endedAt;
  const awaited = getAwaitedBlockers(state);
  const isAsked = !row && !state.row && !isInFinalCheck(state) && !isMovingBack(state);
  const fault = describeFaultDuringLease(input);
  return {
    answer: fault?.answer ?? answerBetweenSteps(state, turn),
    title: since && isAwaitingStorage(state) ? `for ${formatDuration(now - since)} so far` : 'meanwhile',
    facts: [
      { label: 'failing', mood: 'warning', items: state.finalProblems ?? [], keep: 1 },
      // A talos-tui that only watches the run reads its journal, which has no activity.
      ...listWaitFacts(input, awaited.length > 0 && !activity ? [summarizeBlockers(awaited)] : []),
      getDownFact(input),
      getLiveRiskFact(input),
      { label: 'what to do', mood: 'plain', items: fault ? [fault.advice] : listDistinctRemedies(awaited), keep: 1 },
      {
        label: 'then',
        mood: 'plain',
        items: isAsked ? [`you confirm ${turn.node.name}; nothing happens to it before`] : [],
      },
      getSoFarFact(input),
    ],
  };
}
