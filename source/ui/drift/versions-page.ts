import { pluralize } from '../../domain/base/count-text.ts';
import type { VersionChoice } from '../../domain/drift/drift-state.ts';
import { canWrite, isSure, type VersionLine } from '../../domain/drift/version-lines/judge.ts';
import {
  explainVersionLine,
  formatLineChange,
  formatLinePlace,
  listLineDiffs,
} from '../../domain/drift/version-lines/line-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth } from '../../text/width.ts';
import { bindKeys, defineKeyAction, type Screen } from '../core/screen.ts';
import { closePage, getPageViewState, openPage, openPageField } from '../pages/commands.ts';
import { defineConfirmField } from '../pages/confirm-field.ts';
import { emptyContent, type PageContent, type PageDefinition } from '../pages/page.ts';
import { blankLine, type Line, span, wrapHanging } from '../text/lines.ts';

const pageName = 'versions';
/** A field with a ticket lets the arrow keys scroll the question. */
const scrollingFieldTicket = 1;

/** How many lines of the user's files surely name other versions than the nodes run. */
export const countSureVersionLines = (screen: Screen): number =>
  countLines(screen.sources.drift.getState().versionLines?.filter(isSure) ?? []);

export async function openVersionsPage(screen: Screen): Promise<void> {
  const blocker = await screen.sources.drift.versions.propose();
  if (blocker === null) openPage(screen, pageName);
  else screen.showNote(blocker);
}

/** An image's line may have both a version and a schematic. */
const countLines = (lines: readonly VersionLine[]): number => new Set(lines.map(formatLinePlace)).size;

const getChoice = (screen: Screen): VersionChoice | null => screen.sources.drift.getState().versionChoice ?? null;

const getLineKey = (line: VersionLine): string => `${formatLinePlace(line)}:${line.column}`;

function getSelectedLine(screen: Screen): VersionLine | undefined {
  const lines = getChoice(screen)?.lines ?? [];
  return lines.find((line) => getLineKey(line) === getPageViewState(screen, pageName).cursor) ?? lines[0];
}

const diffLines = (changes: readonly VersionLine[], columns: number): readonly Line[] =>
  listLineDiffs(changes).flatMap(({ place, before, after }) => [
    ...wrapHanging(' ', sanitizeLine(place), columns, 'bold'),
    ...wrapHanging('   - ', sanitizeLine(before), columns, 'blocked'),
    ...wrapHanging('   + ', sanitizeLine(after), columns, 'passed'),
  ]);

/** The end of a path says more than its start. */
function fitPlace(place: string, width: number): string {
  let rest = [...place];
  while (displayWidth(rest.join('')) > width) rest = ['…', ...rest.slice(2)];
  return rest.join('') + ' '.repeat(width - displayWidth(rest.join('')));
}

/** The cursor, the box and the gaps take this much of a row. */
const rowFrameWidth = 12;
const minPlaceWidth = 16;

function listRows({ lines, chosen }: VersionChoice, columns: number): readonly Line[] {
  const cells = lines.map((line) => ({
    box: chosen.includes(line) ? '[x] ' : canWrite(line) ? '[ ] ' : '    ',
    place: sanitizeLine(formatLinePlace(line)),
    change: formatLineChange(line),
    reason: explainVersionLine(line)?.brief ?? '',
    tone: isSure(line) ? ('warning' as const) : ('dim' as const),
  }));
  const getWidth = (name: 'place' | 'change' | 'reason'): number =>
    Math.max(...cells.map((cell) => displayWidth(cell[name])));
  const changeWidth = getWidth('change');
  const room = Math.max(minPlaceWidth, columns - rowFrameWidth - changeWidth - getWidth('reason'));
  const placeWidth = Math.min(room, getWidth('place'));
  return cells.map(({ box, place, change, reason, tone }) => [
    span(`${box}${fitPlace(place, placeWidth)}  ${change.padEnd(changeWidth)}  `),
    span(reason, tone),
  ]);
}

function buildContent(screen: Screen, columns: number): PageContent {
  const choice = getChoice(screen);
  const selected = getSelectedLine(screen);
  if (!choice || !selected) return emptyContent;
  const head = wrapHanging(' ', sanitizeLine(`folder ${choice.folder}`), columns, 'dim');
  if (getPageViewState(screen, pageName).field) {
    const text = `Write ${pluralize(countLines(choice.chosen), 'line')}? Nothing else in the files changes.`;
    return { ...emptyContent, answer: { mood: 'plain', text }, head, details: diffLines(choice.chosen, columns) };
  }
  const why = explainVersionLine(selected)?.why;
  return {
    answer: {
      mood: 'plain',
      text: 'Which lines should get what the nodes run?',
      aside: `${choice.chosen.length} of ${choice.lines.length} chosen`,
    },
    head,
    gapAfter: head.length,
    rows: listRows(choice, columns),
    keys: choice.lines.map(getLineKey),
    title: '',
    details: [...diffLines([selected], columns), ...(why ? [blankLine, ...wrapHanging(' ', why, columns)] : [])],
  };
}

const versionsBindings = bindKeys(pageName, [
  {
    keys: ['enter'],
    footer: 'write',
    description: 'write the chosen lines; shows them and asks first',
    unavailable: (screen) => (getChoice(screen)?.chosen.length ? null : 'first choose a line'),
    run: (screen) => openPageField(screen, pageName, 'write', '', scrollingFieldTicket),
  },
  {
    keys: [' '],
    footer: 'choose',
    description: 'choose the selected line, or leave it out',
    isRowAction: true,
    ...defineKeyAction((screen) => {
      const line = getSelectedLine(screen);
      if (!line) return 'no line is selected';
      return canWrite(line) ? () => screen.sources.drift.versions.toggle(line) : 'it has a digest: change it by hand';
    }),
  },
]);

/** This page shows the lines of the user's repository that name other versions than the nodes run. */
export const versionsPage: PageDefinition = {
  source: ({ sources }) => ({ store: sources.drift }),
  content: buildContent,
  bindings: versionsBindings,
  field: defineConfirmField(pageName, {
    ask: () => ({ word: 'yes', purpose: 'write them' }),
    hint: () => 'Esc cancels',
    confirmed(screen) {
      closePage(screen);
      void screen.sources.drift.versions.write().then(({ message }) => screen.showNote(message));
    },
  }),
};
