import type { Fact, KeyChoice } from '../../domain/base/frame.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { isRunChoice } from '../../domain/run/choices/choices.ts';
import { shortenRepeatedCommand } from '../../domain/run/machine/dialogue.ts';
import { isStopped } from '../../domain/run/machine/transitions.ts';
import { limitFacts } from '../../domain/run/page/page.ts';
import { listRowFacts } from '../../domain/run/page/question.ts';
import type { ChecklistRow, PageStep, RunPageData } from '../../domain/run/page/types.ts';
import type { RunPhase } from '../../domain/run/types.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { RunLogName } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { formatOpenFieldHint } from '../pages/confirm-field.ts';
import { getVisibleRunLog } from '../pages/run-view.ts';
import { compactCommandLines } from '../text/command-lines.ts';
import { answerLines, factIndent, factLines, keyChoiceLines } from '../text/frame-lines.ts';
import { type Line, toLine } from '../text/lines.ts';
import { adviceLines } from './advice-lines.ts';
import { listKeyChoices } from './choice-keys.ts';
import { getNodeConfirmPrompt } from './commands.ts';
import { countUrgentNodeRows, fitNodeTable, type RunNodeTable } from './node-list.ts';
import { buildScreenRunPage } from './overview.ts';
import { nodeProgressLines } from './step-lines.ts';

/** What stands below the nodes. A part without content has no section. */
export interface RunSections {
  readonly steps: readonly PageStep[];
  readonly checklist: readonly ChecklistRow[];
  readonly facts: readonly Fact[];
  /** What confirming all remaining workers adds. If that does not fit, it needs a question of its own. */
  readonly rowFacts: readonly Fact[];
  readonly command: readonly Line[];
  /** It stands above the choices if none of them is recommended. */
  readonly advice: readonly string[];
  readonly choices: readonly KeyChoice[];
}

/** Says how many rows each part of the run page gets. */
export interface RunLayout extends RunSections {
  readonly page: RunPageData;
  readonly table: RunNodeTable | null;
  /** The empty rows between two sections. */
  readonly gap: number;
  readonly factRows: number;
  /** The sections scroll if their `height` is more than `visibleRows`. */
  readonly height: number;
  readonly visibleRows: number;
  /** The open field takes its place. */
  readonly prompt: Line | null;
  readonly log: RunLogName;
  readonly logRows: number;
}

function confirmPromptLine(screen: Screen, run: RunProgress): Line | null {
  const prompt = getNodeConfirmPrompt(screen);
  const { question, isHeld } = screen.view.getState().upgrade.run;
  const { field } = getPageViewState(screen, 'run');
  if (!prompt || screen.upgrade.run.getState().kind !== 'ours' || screen.cluster().readOnly) return null;
  if (run.problem !== null) return null;
  if (question === null || isHeld) return toLine(' … preparing the question', 'dim');
  // No node prompt is shown while the open field confirms a choice such as "skip", which has its own text.
  if (field && isRunChoice(field.kind)) return null;
  return toLine(` ▸ ${formatOpenFieldHint(prompt)}`, 'bold');
}

function pendingCommandLines(screen: Screen, { state }: RunProgress, columns: number): readonly Line[] {
  if (!state.pendingConfirmation) return [];
  const short = shortenRepeatedCommand(state);
  if (short) return compactCommandLines([short.text], columns);
  return compactCommandLines(listCalls(state.pendingConfirmation.command).map(screen.upgrade.shown), columns);
}

/** The least height of each section, with its title. */
const measureSections = (
  { steps, checklist, facts, rowFacts, command, advice, choices }: RunSections,
  columns: number,
): readonly number[] =>
  [
    nodeProgressLines(steps, checklist, 0, columns),
    factLines(facts, columns, 0),
    factLines(rowFacts, columns, 0),
    command,
    [...adviceLines(advice, columns), ...keyChoiceLines(choices, columns)],
  ].flatMap(({ length }) => (length > 0 ? length + 1 : []));

const getHeight = (sections: RunSections, columns: number): number =>
  measureSections(sections, columns).reduce((sum, rows) => sum + rows, 0);

/** A long error must not push the choices out of sight. The details have all of it. */
const withShortTexts = (sections: RunSections, maxLength: number): RunSections => ({
  ...sections,
  advice: sections.advice.slice(0, 1).map((text) => shortenText(text, maxLength, 'middle')),
  facts: sections.facts.map((fact) =>
    fact.label === 'risk' ? fact : { ...fact, items: fact.items.map((text) => shortenText(text, maxLength, 'middle')) },
  ),
});

/** As a last resort, only risks and outages keep more than a row. */
const withOneRowFacts = (sections: RunSections): RunSections => ({
  ...sections,
  facts: sections.facts.map((fact) => (fact.label === 'risk' || fact.label === 'down' ? fact : { ...fact, keep: 0 })),
});

/** The offer for all workers gives way first, then the steps that are not running, then the facts that may be cut. */
function fitSections(whole: RunSections, columns: number, rows: number, noteRows = 0, logRows = 0): RunSections {
  const withoutRow = { ...whole, rowFacts: [] };
  const isOpen = ({ state }: PageStep | ChecklistRow): boolean => state === 'running' || state === 'failed';
  const least = { ...withoutRow, steps: whole.steps.filter(isOpen), checklist: whole.checklist.filter(isOpen) };
  const fewer = whole.facts.map((_, at) => ({ ...least, facts: limitFacts(whole.facts, whole.facts.length - at - 1) }));
  const fewest = fewer.at(-1) ?? least;
  const shorter =
    whole.choices.length > 0 ? [5, 4, 3, 2].map((count) => withShortTexts(fewest, count * (columns - factIndent))) : [];
  const fitsIn = (max: number) => (one: RunSections) => getHeight(one, columns) <= max;
  const uncovered = whole.choices.length > 0 ? rows - noteRows : rows;
  const smallest = [fewest, ...shorter, ...shorter.slice(-1).map(withOneRowFacts)];
  return (
    [whole, withoutRow, least, ...fewer, ...shorter].find(fitsIn(uncovered - logRows)) ??
    smallest.find(fitsIn(uncovered)) ??
    smallest.find(fitsIn(rows)) ??
    fewest
  );
}

/** A log needs a title and two lines. */
const minLogRows = 3;
const logHeightShare = 1 / 3;
/** The heading and three nodes. */
const usualNodeRows = 4;
/** A long list of nodes takes at most this share of the page, so that the sections rarely move. */
const nodesHeightShare = 0.4;

/** talosctl has output only during a step, whereas the kernel log is always available. */
const shouldShowLog = (phase: RunPhase, log: RunLogName): boolean =>
  phase === 'working' || phase === 'failed' ? log !== 'none' : phase !== 'ended' && log === 'kernel';

function splitAdvice(
  { facts, moreFacts, choices, outlook }: RunPageData,
  isStop: boolean,
): Pick<RunSections, 'facts' | 'advice'> {
  const advice = [...facts, ...moreFacts].find(({ label }) => label === 'what to do');
  if (!isStop || !advice || choices.some(({ isRecommended }) => isRecommended)) return { facts, advice: [] };
  return {
    facts: facts.filter((fact) => fact !== advice),
    advice: outlook ? [...advice.items, outlook] : advice.items,
  };
}

/** A page of this height has room for the node's log during every step. */
const tallPageRows = 32;

/** A slow drain waits for pods, of which the kernel log says nothing. */
const isKernelLogUseful = ({ steps }: RunPageData, rows: number): boolean =>
  steps.some(({ isLate, name }) => rows >= tallPageRows || (isLate && name !== 'move pods'));

export function layoutRunPage(screen: Screen, run: RunProgress, columns: number, rows: number, now: number): RunLayout {
  const { state } = run;
  const page = buildScreenRunPage(screen, run, now);
  const { checklist = [] } = page;
  const view = screen.view.getState().upgrade.run;
  const isChoosing = isRunChoice(getPageViewState(screen, 'run').field?.kind ?? '');
  const isAsking = state.phase === 'confirming' && !isChoosing;
  const prompt = confirmPromptLine(screen, run);
  const log = getVisibleRunLog(view, screen.upgrade.run.getState(), isKernelLogUseful(page, rows));
  const wantsLog = !isChoosing && shouldShowLog(state.phase, log);
  const askedLogRows = wantsLog && view.log !== null ? Math.floor(rows * logHeightShare) : 0;
  const whole = {
    steps: page.steps,
    checklist,
    ...splitAdvice(page, isStopped(state)),
    rowFacts: isAsking ? listRowFacts(state) : [],
    command: isAsking ? pendingCommandLines(screen, run, columns) : [],
    choices: listKeyChoices(screen, run, page),
  };
  const freeRows = rows - answerLines(page.answer, columns).length - Number(prompt !== null);
  const urgentRows = countUrgentNodeRows(page.nodes);
  // The question names its node, so the table gives way to its warnings and its command.
  const hasTable = !isAsking || getHeight(fitSections(whole, columns, 0), columns) + urgentRows <= freeRows;
  const minNodeRows = hasTable ? urgentRows : 0;
  const allNodeRows = hasTable ? page.nodes.length + 1 : 0;
  const room = freeRows - minNodeRows;
  // A note covers the last row, which may name an outage or a choice.
  const wantedNoteRows = Number(screen.view.getState().note !== null);
  const sections = fitSections(whole, columns, room, wantedNoteRows, askedLogRows);
  const minHeight = getHeight(sections, columns);
  let spare = Math.max(0, room - minHeight);
  const take = (wanted: number): number => {
    const given = Math.max(0, Math.min(spare, wanted));
    spare -= given;
    return given;
  };
  const reservedLogRows = take(askedLogRows);
  const noteRows = take(wantedNoteRows);
  const firstNodeRows = minNodeRows + take(Math.min(usualNodeRows, allNodeRows) - minNodeRows);
  const minFactRows = factLines(sections.facts, columns, 0).length;
  const moreFactRows = take(factLines(sections.facts, columns, minFactRows + spare).length - minFactRows);
  const { length: sectionCount } = measureSections(sections, columns);
  const gapCount = sectionCount + Number(prompt !== null);
  const gap = spare >= gapCount ? Math.min(1, take(gapCount)) : 0;
  const nodeRows = firstNodeRows + take(Math.min(allNodeRows, Math.floor(rows * nodesHeightShare)) - firstNodeRows);
  const height = minHeight + moreFactRows + gap * sectionCount;
  const logRows = wantsLog ? reservedLogRows + noteRows + spare : 0;
  return {
    ...sections,
    page,
    table: hasTable ? fitNodeTable(page, columns, nodeRows) : null,
    gap,
    factRows: minFactRows + moreFactRows,
    height,
    // One row says how many are out of sight.
    visibleRows: height > room ? Math.max(0, room - 1) : height,
    prompt,
    log,
    logRows: logRows >= minLogRows ? logRows : 0,
  };
}
