import { formatClockTime } from '../../base/clock-time.ts';
import { joinFirst, pluralize } from '../../base/count-text.ts';
import { formatDuration, secondMs } from '../../base/duration.ts';
import { type Answer, type Fact, listTextsOf, type Mood } from '../../base/frame.ts';
import { formatDifference } from '../../judge/findings.ts';
import { createAppNamer } from '../../kubernetes/workload.ts';
import type { RunStop } from '../choices/stop-text.ts';
import type { CurrentStep } from '../kinds/kind.ts';
import { formatOldSystem } from '../machine/installation.ts';
import { getKubeUpgrade } from '../machine/transitions.ts';
import { describeRunPhase } from '../overview/run-text.ts';
import { describeRunLeftovers } from '../recheck/leftovers.ts';
import { describeDowngradeOption } from '../report/report.ts';
import type { Downtime } from '../report/report-downtime.ts';
import { classifyStop, listTalosctlErrors } from '../stop/classify.ts';
import { listReasonTexts } from '../stop/reasons.ts';
import type { RunState } from '../types.ts';
import { assessMoveBack, assessRollback, type UndoResult } from '../undo/go-back-text.ts';
import { isUnread, listStoppingDifferences } from '../undo/move-back.ts';
import { formatBlamedNodes } from '../undo/move-back-text.ts';
import { describeAccepted } from '../verify/comparison.ts';
import { getDownFact, getLiveRiskFact, listDownApps, minOutageNames, toWholeFact } from './facts.ts';
import type { PageTopic, RunPageInput } from './types.ts';

/** A longer sentence would not fit in one row of 80 columns. */
const maxAnswerLength = 76;
/** The outages up to this long are only counted. */
const briefOutageSeconds = 10;

const listFailingApps = (state: RunState): readonly string[] => [
  ...new Set(listStoppingDifferences(state).flatMap(({ subject }) => subject.app ?? [])),
];

/** One fault has one sentence, however many applications it harms. */
function answerForWorseCluster({ state, live }: RunPageInput): Answer | null {
  const differences = listStoppingDifferences(state).filter((one) => !isUnread(one));
  const [first] = differences;
  if (!first?.brief) return null;
  const apps = listFailingApps(state);
  const { app } = first.subject;
  const own = app ? first.brief.replace(app, createAppNamer(live?.apps?.all)) : first.brief;
  const isMany = app !== undefined && apps.length > 1;
  const nodes = [...new Set((isMany ? differences : [first]).flatMap(({ failsOn, node }) => failsOn ?? node ?? []))];
  const { step } = state.plan;
  const version = step && step.from !== step.to && state.step?.action !== 'rollback' ? ` since ${step.to}` : '';
  const where = nodes.length > 0 ? ` on ${joinFirst(nodes, 2)}${version}` : '';
  const text = `Stopped: ${isMany ? `${apps.length} apps fail` : own}${where}.`;
  return { mood: 'failure', text, ...(first.since && { aside: formatClockTime(first.since) }) };
}

const describeVerdict = ({ isLikelyCause, version, text }: UndoResult): string =>
  isLikelyCause ? `probably ${version}, because going back has helped` : text;

/** Returns the answer, and what it has left out of the headline. */
function splitHeadline(
  input: RunPageInput,
  { node }: CurrentStep,
  { headline, nodes }: RunStop,
): readonly [Answer, ...string[]] {
  const { state, reported } = input;
  const { kind, lead, isProblem } = classifyStop(state, reported) ?? {};
  const undone = kind === 'went back' ? assessRollback(state, null) : assessMoveBack(state);
  if (undone && lead === 'run') {
    const act =
      kind === 'went back'
        ? `${node.name} is back on ${formatOldSystem(node)}`
        : `The pods have left ${formatBlamedNodes(state)}`;
    const text = `${act}, ${isProblem ? 'but a problem remains' : 'and the apps work again'}.`;
    return [{ ...headline, text }, describeVerdict(undone)];
  }
  const answer = (kind === 'worse' && lead === 'run' && answerForWorseCluster(input)) || headline;
  if (answer.text.length <= maxAnswerLength || !isProblem) return [answer];
  const text = `Stopped because of a problem ${nodes.length > 0 ? `on ${joinFirst(nodes, 2)}` : 'in the cluster'}.`;
  return [{ ...answer, text }, answer.text.replace(/^Stopped: |\.$/g, '')];
}

/** What broke, and what should I do? */
export function buildStopTopic(input: RunPageInput, turn: CurrentStep, stop: RunStop): PageTopic {
  const { state, live } = input;
  const [answer, ...rest] = splitHeadline(input, turn, stop);
  const notes = [...stop.notes, ...stop.outlook];
  const apps = answer.mood === 'failure' ? listFailingApps(state) : [];
  const down = getDownFact(input);
  const isServed = listTextsOf(notes, 'down').length > 0 && listDownApps(input)?.length === 0;
  const inspection = stop.nodeToInspect
    ? [`Read the log of ${stop.nodeToInspect}, ask the doctor, or share a report.`]
    : [];
  const mood = answer.mood === 'failure' ? 'failure' : 'plain';
  return {
    answer,
    title: 'what happened',
    facts: [
      // The other applications' causes would say the same again.
      {
        label: 'cause',
        mood,
        items: [...rest, ...stop.causes.slice(0, apps.length > 1 ? 1 : 3)],
        keep: rest.length + 1,
      },
      toWholeFact('error', 'failure', listTextsOf(notes, 'error')),
      {
        label: 'failing',
        mood,
        items: apps.length > 1 ? apps.map(createAppNamer(live?.apps?.all ?? apps)) : [],
        isList: true,
      },
      isServed ? { ...down, items: ['no app; the old pods still serve'] } : down,
      toWholeFact('risk', 'warning', listTextsOf(notes, 'risk')),
      getLiveRiskFact(input),
      { label: 'what to do', mood: 'plain', items: [...listTextsOf(notes, 'what to do'), ...inspection], keep: 1 },
      { label: 'now', mood: 'plain', items: listTextsOf(notes, 'now') },
    ],
  };
}

function listOutages(all: readonly Downtime[] = []): readonly string[] {
  const name = createAppNamer(all.map(({ workload }) => workload));
  // A Service often has the name of its workload, and the longer outage comes first.
  const apps = [...Map.groupBy(all, ({ workload }) => name(workload)).values()].flatMap((same) => same[0] ?? []);
  const seen = apps.filter(({ seconds }) => seconds > 0);
  const isCertain = (one: Downtime): boolean => one.unknownSeconds === 0 && one.last === 'up';
  const minor = seen.slice(minOutageNames).filter((one) => isCertain(one) && one.seconds <= briefOutageSeconds);
  const brief = minor.length > 1 ? minor : [];
  const unseen = apps.filter(({ seconds, unknownSeconds }) => seconds === 0 && unknownSeconds > 0).length;
  return [
    ...seen
      .filter((one) => !brief.includes(one))
      .map(
        (one) => `${name(one.workload)} ${isCertain(one) ? '' : 'at least '}${formatDuration(one.seconds * secondMs)}`,
      ),
    ...(brief.length > 0
      ? [`${pluralize(brief.length, 'other')} up to ${Math.max(...brief.map(({ seconds }) => seconds))} s`]
      : []),
    ...(seen.length === 0 && all.length > 0 ? ['none seen'] : []),
    ...(unseen > 0 ? [`${pluralize(unseen, 'app')} not watched throughout`] : []),
  ];
}

function answerForEnd({ state, ended, live }: RunPageInput, mood: Mood): Answer {
  const outcome = describeRunPhase({ ...state, reasons: [] }).replace(/^./, (letter) => letter.toUpperCase());
  const { step } = state.plan;
  const version = mood === 'done' && step && step.from !== step.to ? ` to ${step.to}` : '';
  const isAllUp = mood === 'done' && Number(live?.apps?.all.length) > 0 && live?.apps?.down.length === 0;
  return {
    mood,
    text: `${outcome}${version}${isAllUp ? '; no app is down' : ''}.`,
    aside: ended ? formatDuration(ended.seconds * secondMs) : 'writing the report…',
  };
}

function listLeftOver({ state, ended }: RunPageInput): readonly Fact[] {
  const undoHints = describeDowngradeOption(state);
  // The screen has a key for each of these.
  const covered = getKubeUpgrade(state.plan.task) ? state.plan.afterwards.map(({ words }) => words) : [];
  const left = (ended?.left ?? describeRunLeftovers(state)).filter(
    (text) => ![...undoHints, ...covered].includes(text),
  );
  const stale = ended?.installImages.stale.length
    ? ['the machine configs name the old image; the report has a patch']
    : [];
  return [
    { label: 'left over', mood: left.length > 0 ? 'warning' : 'plain', items: [...left, ...stale], keep: left.length },
    { label: 'then', mood: 'plain', items: state.plan.step ? [] : undoHints },
  ];
}

/** Did it work, and is anything left to do? */
export function buildEndTopic(input: RunPageInput, mood: Mood): PageTopic {
  const { state, ended, reported } = input;
  const { broke = [], downtime = [], overrides = [], wayBack } = ended ?? {};
  const hasFailed = state.nodes[state.at]?.state === 'failed' && !state.step?.isEndChosen;
  const reasons = listReasonTexts(state.reasons.filter(({ origin }) => origin !== 'leftover'));
  const down = listDownApps(input) ?? downtime.flatMap(({ workload, last }) => (last === 'down' ? workload : []));
  const changes = (state.comparison?.differences ?? []).flatMap((one) =>
    one.verdict === 'fine' ? formatDifference(one) : [],
  );
  const chosen = [
    ...describeAccepted(state).map((text) => `accepted: ${text}`),
    ...overrides.map((text) => `overridden: ${text}`),
  ];
  return {
    answer: answerForEnd(input, mood),
    title: 'what happened',
    facts: [
      {
        label: 'cause',
        mood: 'plain',
        items: [...(wayBack ? [describeVerdict(wayBack)] : []), ...broke, ...reasons],
        keep: wayBack ? 2 : 1,
      },
      { label: 'error', mood: 'failure', items: hasFailed ? listTalosctlErrors(reported?.problems) : [], keep: 1 },
      { label: 'failing', mood: 'failure', items: state.finalProblems ?? [], keep: 1 },
      {
        label: 'down',
        mood: 'failure',
        items: down.map(createAppNamer(input.live?.apps?.all ?? down)),
        isList: true,
        keep: minOutageNames,
      },
      ...(input.live?.apps === null ? [getDownFact(input)] : []),
      getLiveRiskFact(input),
      { label: 'was down', mood: 'plain', items: listOutages(downtime), isList: true, keep: minOutageNames },
      { label: 'changed', mood: 'plain', items: [...chosen, ...changes] },
      ...listLeftOver(input),
    ],
  };
}
