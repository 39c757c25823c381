import type { Fact, KeyChoice } from '../../domain/base/frame.ts';
import { shortenText } from '../../domain/logs/shorten-text.ts';
import { listCalls } from '../../domain/preflight/split-upgrade.ts';
import { isRunChoice } from '../../domain/run/choices/choices.ts';
import { summarizeCommand } from '../../domain/run/machine/dialogue.ts';
import { isStopped } from '../../domain/run/machine/transitions.ts';
import { limitFacts, listAllFacts } from '../../domain/run/page/page.ts';
import { listFactsBesideQuestion, listRowFacts } from '../../domain/run/page/question.ts';
import type { ChecklistRow, PageStep, RunPageData } from '../../domain/run/page/types.ts';
import type { RunPhase } from '../../domain/run/types.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { RunLogName } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { getPageViewState } from '../pages/commands.ts';
import { describeWhatToType, formatOpenFieldHint } from '../pages/confirm-field.ts';
import { getVisibleRunLog } from '../pages/run-view.ts';
import { fullCommandLines, wrapCommand } from '../text/command-lines.ts';
import { answerLines, factIndent, factLines, keyChoiceLines } from '../text/frame-lines.ts';
import { type Line, toLine, wrapHanging } from '../text/lines.ts';
import { adviceLines } from './advice-lines.ts';
import { listKeyChoices } from './choice-keys.ts';
import { getNodeConfirmPrompt } from './commands.ts';
import type { LastPanes } from './last-panes.ts';
import { divideLastRows } from './last-panes.ts';
import { countUrgentNodeRows, fitNodeTable, type RunNodeTable } from './node-list.ts';
import { buildScreenRunPage } from './overview.ts';
import { nodeProgressLines, runProgressLines } from './step-lines.ts';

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
  /** The whole way and the run's bar, above the nodes. */
  readonly progress: readonly Line[];
  /** The height of the first pane. If no row is spare for its bottom edge, the sections continue its frame. */
  readonly headRows: number;
  readonly isJoined: boolean;
  readonly factRows: number;
  /** Those that only the details show. */
  readonly hiddenFacts: number;
  readonly hiddenChoices: number;
  /** The sections scroll if their `height` is more than `visibleRows`. */
  readonly height: number;
  readonly visibleRows: number;
  /** The open field takes its place. */
  readonly prompt: Line | null;
  readonly log: RunLogName;
  /** The height of the second pane. */
  readonly sectionRows: number;
  readonly last: LastPanes;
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

function wholeCommandLines(screen: Screen, { state }: RunProgress, columns: number): readonly Line[] {
  const calls = state.pendingConfirmation ? listCalls(state.pendingConfirmation.command) : [];
  return calls.flatMap((call) => fullCommandLines(screen.upgrade.shown(call), columns));
}

function pendingCommandLines(screen: Screen, run: RunProgress, columns: number): readonly Line[] {
  const command = run.state.pendingConfirmation?.command;
  if (!command) return [];
  if (screen.view.getState().upgrade.run.isCommandWhole) return wholeCommandLines(screen, run, columns);
  return wrapCommand(summarizeCommand(command), (text) => wrapHanging('   $ ', text, columns, 'dim'));
}

/** The lines of each section, without its title. The command ends the facts. */
export const listSectionBodies = (sections: RunSections, columns: number, factRows = 0, now = 0) => ({
  steps: nodeProgressLines(sections.steps, sections.checklist, now, columns),
  facts: [...factLines(sections.facts, columns, factRows), ...sections.command],
  rowFacts: factLines(sections.rowFacts, columns, 0),
  choices: [...adviceLines(sections.advice, columns), ...keyChoiceLines(sections.choices, columns)],
});

const getHeight = (sections: RunSections, columns: number): number =>
  Object.values(listSectionBodies(sections, columns)).reduce((sum, { length }) => sum + (length && length + 1), 0);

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
function fitSections(whole: RunSections, columns: number, rows: number, logRows = 0): RunSections {
  const withoutRow = { ...whole, rowFacts: [] };
  const isOpen = ({ state }: PageStep | ChecklistRow): boolean => state === 'running' || state === 'failed';
  const least = { ...withoutRow, steps: whole.steps.filter(isOpen), checklist: whole.checklist.filter(isOpen) };
  const fewer = whole.facts.map((_, at) => ({ ...least, facts: limitFacts(whole.facts, whole.facts.length - at - 1) }));
  const fewest = fewer.at(-1) ?? least;
  const shorter =
    whole.choices.length > 0 ? [5, 4, 3, 2].map((count) => withShortTexts(fewest, count * (columns - factIndent))) : [];
  const fitsIn = (max: number) => (candidate: RunSections) => getHeight(candidate, columns) <= max;
  const smallest = [fewest, ...shorter, ...shorter.slice(-1).map(withOneRowFacts)];
  return (
    [whole, withoutRow, least, ...fewer, ...shorter].find(fitsIn(rows - logRows)) ??
    smallest.find(fitsIn(rows)) ??
    fewest
  );
}

/** The question and a node's steps have this many rows, so that the pane below them seldom moves. */
const usualSectionRows = { short: 8, tall: 14 };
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

/** A run at rest also shows what its details have, if that fits: first further facts, then further choices. */
function addDetails(
  screen: Screen,
  run: RunProgress,
  page: RunPageData,
  whole: RunSections,
  fits: (sections: RunSections) => boolean,
): RunSections | null {
  if (!isStopped(run.state) && run.state.phase !== 'ended') return null;
  const withFacts = { ...whole, ...splitAdvice({ ...page, facts: listAllFacts(page) }, isStopped(run.state)) };
  const choices = listKeyChoices(screen, run, { ...page, choices: [...page.choices, ...page.otherChoices] });
  return [{ ...withFacts, choices }, withFacts].find(fits) ?? null;
}

function listSections(
  screen: Screen,
  run: RunProgress,
  page: RunPageData,
  isAsking: boolean,
  columns: number,
): RunSections {
  return {
    steps: page.steps,
    checklist: page.checklist ?? [],
    ...splitAdvice(page, isStopped(run.state)),
    rowFacts: isAsking ? listRowFacts(run.state) : [],
    command: isAsking ? pendingCommandLines(screen, run, columns) : [],
    choices: listKeyChoices(screen, run, page),
  };
}

function listBesideQuestion(screen: Screen, run: RunProgress, page: RunPageData, isAsking: boolean, columns: number) {
  const prompt = isAsking ? getNodeConfirmPrompt(screen) : null;
  const hasShortCommand = isAsking && !screen.view.getState().upgrade.run.isCommandWhole;
  return {
    facts: prompt ? listFactsBesideQuestion(page, `Type ${describeWhatToType(prompt)}`) : [],
    command: hasShortCommand ? wholeCommandLines(screen, run, columns) : [],
  };
}

export function layoutRunPage(screen: Screen, run: RunProgress, columns: number, rows: number, now: number): RunLayout {
  const { state } = run;
  const page = buildScreenRunPage(screen, run, now);
  const view = screen.view.getState().upgrade.run;
  const isChoosing = isRunChoice(getPageViewState(screen, 'run').field?.kind ?? '');
  const isAsking = state.phase === 'confirming' && !isChoosing;
  const prompt = confirmPromptLine(screen, run);
  const log = getVisibleRunLog(view, screen.upgrade.run.getState(), isKernelLogUseful(page, rows));
  const wantsLog = !isChoosing && shouldShowLog(state.phase, log);
  const askedLogRows = wantsLog && view.log !== null ? Math.floor(rows * logHeightShare) : 0;
  const besides = listBesideQuestion(screen, run, page, isAsking, columns);
  const mainFacts = page.facts.filter((fact) => !besides.facts.includes(fact));
  const whole = listSections(screen, run, { ...page, facts: mainFacts }, isAsking, columns);
  const answerRows = answerLines(page.answer, columns).length;
  const freeRows = rows - answerRows - Number(prompt !== null);
  const urgentRows = countUrgentNodeRows(page.nodes);
  // The question names its node, so the table gives way to its warnings and its command.
  const hasTable = !isAsking || getHeight(fitSections(whole, columns, 0), columns) + urgentRows <= freeRows;
  const minNodeRows = hasTable ? urgentRows : 0;
  const allNodeRows = hasTable ? page.nodes.length + 1 : 0;
  const room = freeRows - minNodeRows;
  const roomBesideNodes = freeRows - Math.min(usualNodeRows, allNodeRows) - askedLogRows;
  const sections =
    addDetails(screen, run, page, whole, (more) => getHeight(more, columns) <= roomBesideNodes) ??
    fitSections(whole, columns, room, askedLogRows);
  const minHeight = getHeight(sections, columns);
  let spare = Math.max(0, room - minHeight);
  const take = (wanted: number): number => {
    const given = Math.max(0, Math.min(spare, wanted));
    spare -= given;
    return given;
  };
  const reservedLogRows = take(askedLogRows);
  const firstNodeRows = minNodeRows + take(Math.min(usualNodeRows, allNodeRows) - minNodeRows);
  const minFactRows = factLines(sections.facts, columns, 0).length;
  const moreFactRows = take(factLines(sections.facts, columns, minFactRows + spare).length - minFactRows);
  const allProgress = runProgressLines(state, page, columns);
  const progress = allProgress.slice(allProgress.length - take(allProgress.length));
  const isJoined = take(1) === 0;
  const nodeRows = firstNodeRows + take(Math.min(allNodeRows, Math.floor(rows * nodesHeightShare)) - firstNodeRows);
  const table = hasTable ? fitNodeTable(page, columns, nodeRows) : null;
  const height = minHeight + moreFactRows;
  if (!wantsLog) take(usualSectionRows[rows < tallPageRows ? 'short' : 'tall'] - height - Number(prompt !== null));
  const headRows = answerRows + progress.length + (table?.height ?? 0) + Number(!isJoined);
  const last = divideLastRows(reservedLogRows + spare, columns, { ...besides, wantsLog, askedLogRows });
  const shownFacts = sections.facts.length + Number(sections.advice.length > 0) + last.factCount;
  return {
    ...sections,
    page,
    table,
    progress,
    headRows,
    isJoined,
    factRows: minFactRows + moreFactRows,
    hiddenFacts: listAllFacts(page).length - shownFacts,
    hiddenChoices: sections.choices === whole.choices ? page.otherChoices.length : 0,
    height,
    visibleRows: Math.min(height, Math.max(1, room)),
    prompt,
    log,
    sectionRows: rows + 1 - headRows - last.commandRows - last.historyRows - last.logRows,
    last,
  };
}
