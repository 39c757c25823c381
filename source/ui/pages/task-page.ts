// A backup, a restore, a replacement and a deployment are tasks. Their pages have the frame of a run.
import type { Answer, KeyChoice } from '../../domain/base/frame.ts';
import { selectLinkAnswer } from '../../state/cluster-answer.ts';
import type { PageName } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import { layoutListPage } from '../format/layout.ts';
import { answerLines, keyChoiceLines, sectionLine } from '../text/frame-lines.ts';
import { blankLine, joinParagraphs, type Line } from '../text/lines.ts';
import { type ProgressPhase, stepLines } from '../text/progress.ts';
import { getPageViewState } from './commands.ts';
import type { PageContent, PageDefinition } from './page.ts';

export interface TaskPage extends Pick<PageContent, 'title' | 'details'> {
  readonly answer: Answer;
  /** These stand right under the answer. */
  readonly facts?: readonly Line[];
  readonly list?: Pick<PageContent, 'rows' | 'keys' | 'initial'>;
  /** They are listed only if no detail has to give way. */
  readonly steps?: readonly ProgressPhase[];
  readonly choices?: readonly KeyChoice[];
}

export const toUntimedStep = (name: string, state: ProgressPhase['state']): ProgressPhase => ({
  name,
  state,
  startedAt: null,
  endedAt: null,
  usualMs: null,
});

/** Enter changes a setting, so a list of settings ends with a row on which it continues. */
export const continueRowKey = 'continue';

export const isOnContinueRow = (screen: Screen, name: PageName): boolean =>
  getPageViewState(screen, name).cursor === continueRowKey;

/** An open field takes all keys, so no choices are shown beside it. */
function whatNowLines(screen: Screen, name: PageName, { choices = [] }: TaskPage, columns: number): readonly Line[] {
  const { field, isWhole } = getPageViewState(screen, name);
  if (field?.kind === 'confirm') return [blankLine];
  if (field || isWhole || choices.length === 0) return [];
  return [blankLine, sectionLine('what now'), ...keyChoiceLines(choices, columns)];
}

function describePosition(steps: readonly ProgressPhase[]): string {
  const index = steps.findIndex(({ state }) => state === 'running' || state === 'waiting');
  const hasFailed = steps.some(({ state }) => state === 'failed');
  return index < 0 || hasFailed ? '' : `step ${index + 1} of ${steps.length}`;
}

function toPageContent(screen: Screen, page: TaskPage, columns: number): PageContent {
  const { answer, facts = [], list = { rows: [], keys: [] }, steps = [], title, details } = page;
  const lostLink = selectLinkAnswer(screen.cluster());
  const head = [
    ...(lostLink ? answerLines(lostLink, columns) : []),
    ...answerLines({ aside: describePosition(steps), ...answer }, columns),
    ...facts,
  ];
  return { ...list, head, gapAfter: head.length, title, details };
}

/** The blank line above a prompt, and the prompt. */
const promptRows = 2;

/** The result is negative if some details do not fit. */
export function countSpareRows(screen: Screen, name: PageName, page: TaskPage, isAsking: boolean): number {
  const { page: height, pageColumns } = screen.layout();
  const content = toPageContent(screen, page, pageColumns);
  const fixedRows = isAsking ? promptRows : whatNowLines(screen, name, page, pageColumns).length;
  return layoutListPage({ ...content, cursor: 0 }, height - fixedRows).details - page.details.length;
}

function withStepsIfTheyFit(screen: Screen, name: PageName, page: TaskPage, columns: number): TaskPage {
  if (!page.steps) return page;
  const section = page.details.length === 0 ? [] : [sectionLine(page.title), ...page.details];
  const details = joinParagraphs([stepLines(page.steps, screen.now(), columns), section]);
  const withSteps = { ...page, title: 'steps', details };
  const isAsking = getPageViewState(screen, name).field?.kind === 'confirm';
  return countSpareRows(screen, name, withSteps, isAsking) >= 0 ? withSteps : page;
}

export function defineTaskPage(
  name: PageName,
  build: (screen: Screen, columns: number) => TaskPage,
): Pick<PageDefinition, 'content' | 'last'> {
  return {
    content: (screen, columns) =>
      toPageContent(screen, withStepsIfTheyFit(screen, name, build(screen, columns), columns), columns),
    last: (screen, columns) => whatNowLines(screen, name, build(screen, columns), columns),
  };
}
