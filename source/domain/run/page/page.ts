import { limitLines } from '../../base/count-text.ts';
import type { Answer, Fact, FactLabel } from '../../base/frame.ts';
import { getRunUnit } from '../kinds.ts';
import { getCurrentStep, isAwaitingStorage } from '../machine/transitions.ts';
import { describeTrialCountdown } from '../machine/trial.ts';
import { classifyStop, type Stop } from '../stop/classify.ts';
import { listPageChoices } from '../stop/offers.ts';
import { buildStopTopic } from '../stop/topic.ts';
import { getDownFact, getLiveRiskFact, toWholeFact } from './facts.ts';
import { withFilledHints } from './hints.ts';
import { isRollingBack, listPageNodes } from './nodes.ts';
import { buildEndTopic } from './outcome.ts';
import { describeProgress, describeRow } from './progress.ts';
import { buildChoiceTopic, buildQuestionTopic } from './question.ts';
import { listPageSteps } from './steps.ts';
import type { PageTopic, RunPageData, RunPageInput } from './types.ts';
import { buildWaitingTopic, buildWorkingTopic } from './working.ts';

// Turns a run into the data of its page. The screen, `--plain` and the reports only lay it out.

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
    const same = all.filter((fact) => fact.label === label && fact.items.length > 0);
    const kept = new Set(same.flatMap(({ items, keep = 0 }) => items.slice(0, keep)));
    const items = [...new Set([...kept, ...same.flatMap((fact) => fact.items)])];
    return same[0] ? { ...same[0], items, keep: kept.size } : [];
  });
}

/** Leaves out the last facts that may be cut, until `count` are left, or none of those. */
export function limitFacts(facts: readonly Fact[], count: number): readonly Fact[] {
  const dropped = facts
    .filter(({ keep }) => !keep)
    .reverse()
    .slice(0, Math.max(0, facts.length - count));
  return facts.filter((fact) => !dropped.includes(fact));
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
  return all.filter((fact) => main.includes(fact));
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
  stop: Stop | null,
  parts: Pick<RunPageData, 'nodes' | 'steps' | 'row'>,
  now: number,
): PageTopic {
  const { state, pendingChoice, live } = input;
  const turn = getCurrentStep(state);
  if (state.phase === 'ended' || !turn) return withLinkRisk(buildEndTopic(input), input);
  if (input.problem) {
    const answer = { mood: 'failure', text: 'The run cannot continue, because it cannot be recorded.' } as const;
    return withLinkRisk({ answer, title: 'what happened', facts: [getDownFact(input), getLiveRiskFact(input)] }, input);
  }
  if (pendingChoice) return buildChoiceTopic(input, pendingChoice);
  if (stop) return withLinkRisk(buildStopTopic(stop, input), input);
  if (state.phase === 'confirming' && state.pendingConfirmation)
    return buildQuestionTopic(input, state.pendingConfirmation, turn);
  const topic =
    state.phase === 'working'
      ? buildWorkingTopic(input, turn, parts, now)
      : buildWaitingTopic(input, turn, parts.row, now);
  return live?.lostLink ? withLostLink(topic, live.lostLink) : topic;
}

/** @param now - in ms since the epoch */
export function buildRunPage(given: RunPageInput, now: number): RunPageData {
  const input = withFilledHints(given);
  const { state, pendingChoice } = input;
  const stop = classifyStop(state, input.reported);
  const steps = listPageSteps(input, now);
  const nodes = listPageNodes(input, stop, steps, now);
  const row = describeRow(input);
  const progress = describeProgress(input, nodes, now);
  const { answer, facts: ownFacts, details = [], ...topic } = buildTopic(input, stop, { nodes, steps, row }, now);
  const allFacts = mergeFacts([...listStandingFacts(input, row, now), ...ownFacts]);
  const facts = pickMainFacts(allFacts);
  const { choices, otherChoices } = listPageChoices(state, input.reported);
  const place = `${getRunUnit(state.plan.nodes)} ${state.at + 1} of ${state.nodes.length}`;
  const timeLeft = answer.mood === 'planned' && !isAwaitingStorage(state) ? progress.slice(1) : [];
  const hasPlace = state.nodes.length > 1 && !stop && !isRollingBack(state);
  return {
    answer: hasPlace ? { aside: [place, ...timeLeft].join(' · '), ...answer } : answer,
    ...topic,
    nodes,
    steps: pendingChoice ? [] : steps,
    facts,
    moreFacts: mergeFacts([...allFacts.filter((fact) => !facts.includes(fact)), ...details]),
    choices: pendingChoice ? [] : choices,
    otherChoices: pendingChoice ? [] : otherChoices,
    progress,
    row,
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

/** The answer and all facts as text, for `--plain` and the shared report. */
export function formatPage(page: RunPageData, maxItems = Infinity): readonly string[] {
  return [page.answer.text, ...formatFacts(listAllFacts(page), maxItems)];
}

/** A stop adds the rows of its node and of those at fault. */
export function formatStopPage(page: RunPageData, maxItems = Infinity): readonly string[] {
  const rows = page.nodes.filter(({ mark, isCurrent }) => isCurrent || mark === 'faulty' || mark === 'doubtful');
  return [...formatPage(page, maxItems), ...rows.map(({ node, status }) => `${node.name}: ${status}`)];
}
