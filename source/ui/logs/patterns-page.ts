import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import type { Answer } from '../../domain/base/frame.ts';
import { createPatternMarks } from '../../domain/logs/pattern-marks.ts';
import type { LogPattern, PatternTable } from '../../domain/logs/pattern-table.ts';
import { formatShortLogTime } from '../../domain/logs/times.ts';
import { displayWidth, truncate } from '../../text/width.ts';
import type { Screen } from '../core/screen.ts';
import { combineFieldsByKind, defineFilterField, getPageViewState } from '../pages/commands.ts';
import type { PageDefinition } from '../pages/page.ts';
import { blankLine, type Line, labelledLines, toLine } from '../text/lines.ts';
import { getLogView } from './commands.ts';
import { findPatternCursor, listShownPatterns, newSinceField } from './pattern-commands.ts';
import { getPatternExample, getPatternMessage, isHarmlessPattern, layoutPatternRows } from './pattern-rows.ts';
import { describeSources } from './source-names.ts';
import { describeLevelFilter, describeLogErrors } from './title.ts';

function findUpgradeTime(screen: Screen, address: string): number | null {
  const upgrade = screen.sources.timeline
    .getState()
    .entries.findLast(
      ({ kind, nodes }) => kind === 'upgrade' && (nodes.length === 0 || nodes.some((node) => node.address === address)),
    );
  return upgrade ? (upgrade.notBefore ?? upgrade.at) : null;
}

const formatTime = (screen: Screen, at: number): string =>
  formatShortLogTime(at, getLogView(screen).times, screen.now());

function describeNewSince(screen: Screen): string {
  const { newSince } = getLogView(screen);
  return typeof newSince === 'number' ? formatTime(screen, newSince) : `the last ${newSince}`;
}

const orderLabels = { newest: 'newest first', frequent: 'most frequent first', rarest: 'rarest first' } as const;

const joinParts = (parts: readonly (string | false)[]): string => parts.filter(Boolean).join(' · ');

function getAnswer(screen: Screen, table: PatternTable, newCount: number | null): Answer {
  const sources = screen.log().sources.map(({ source }) => source);
  const counts = `${pluralize(table.patterns.size, 'pattern')} in ${pluralize(table.lineCount, 'line')}`;
  const news = newCount === null ? '' : `, ${newCount} new since ${describeNewSince(screen)}`;
  const text = `${describeSources(sources, screen.nodeName)}: ${counts}${news}.`;
  return { mood: 'plain', text, aside: orderLabels[getLogView(screen).patternOrder] };
}

/** Says what the list leaves out, if anything. */
function omissionLines(screen: Screen, table: PatternTable): readonly Line[] {
  const { hiddenPatterns, filter, level } = getLogView(screen);
  const hidden = hiddenPatterns.flatMap((id) => table.patterns.get(id)?.count ?? []);
  const hiddenLines = hidden.reduce((sum, count) => sum + count, 0);
  const words = getPageViewState(screen, 'patterns').filter;
  const filters = joinParts([
    table.progress < 1 && `${Math.floor(table.progress * 100)} % read`,
    hidden.length > 0 && `${hidden.length} hidden (${pluralize(hiddenLines, 'line')})`,
    level > 0 && describeLevelFilter(level),
    filter && `& ${filter}`,
    words && `/ ${words}`,
  ]);
  const problems = joinParts([
    table.ungroupedCount > 0 && `too many patterns: ${pluralize(table.ungroupedCount, 'line')} not grouped`,
    describeLogErrors(screen.log().sources, screen.nodeName) ?? false,
  ]);
  return [
    ...(filters === '' ? [] : [toLine(` ${filters}`, 'dim')]),
    ...(problems === '' ? [] : [toLine(` ${problems}`, 'warning')]),
  ];
}

/** The details have a fixed height, so that the list does not jump as the cursor moves. */
const detailHeight = 3;

function detailLines(screen: Screen, pattern: LogPattern, messageWidth: number, columns: number): readonly Line[] {
  const logs = [...pattern.byRing]
    .sort(([, a], [, b]) => b.count - a.count)
    .map(([{ source }, { count }]) => `${screen.nodeName(source.address)} ${source.name} ${count}×`);
  const lines = (label: string, text: string) => labelledLines(label, text, columns, 'plain', 8);
  const message = getPatternMessage(pattern);
  if (getPageViewState(screen, 'patterns').isWhole) {
    return [
      ...lines('seen', `first ${formatTime(screen, pattern.firstAt)}, last ${formatTime(screen, pattern.lastAt)}`),
      ...lines('logs', logs.join(', ')),
      ...lines('message', message),
      ...lines('line', getPatternExample(pattern)),
    ];
  }
  // Measuring all of a 64 KiB line would delay the frame.
  const fitsInRow = displayWidth(message.slice(0, 4 * columns)) <= messageWidth;
  const short = [
    ...(screen.log().sources.length > 1 ? lines('logs', joinFirst(logs, 3)).slice(0, 1) : []),
    ...(fitsInRow ? [] : lines('message', truncate(message, 2 * (columns - 20)))),
  ];
  return Array.from({ length: detailHeight }, (_, at) => short[at] ?? blankLine);
}

/** There can be thousands of rows, so only those near the cursor are formatted. */
const offScreenRow = toLine(' ');

export const patternsPage: PageDefinition = {
  content(screen, columns) {
    const view = getLogView(screen);
    const table = screen.reader.patterns(view);
    const patterns = listShownPatterns(screen);
    const marks = createPatternMarks(table, view.newSince, (address) => findUpgradeTime(screen, address));
    const style = { nodeNames: screen.nodeName, columns: columns - 4, times: view.times, now: screen.now() };
    const { head, messageWidth, toRow } = layoutPatternRows({ table, marks, order: view.patternOrder, ...style });
    const cursor = findPatternCursor(screen, patterns);
    const selected = patterns[cursor];
    const { page } = screen.layout();
    const above = omissionLines(screen, table);
    return {
      answer: getAnswer(screen, table, marks.hasEarlierLines ? patterns.filter(marks.isNew).length : null),
      head: selected ? [...above, toLine(`   ${head}`, 'dim')] : above,
      gapAfter: above.length,
      keys: patterns.map(({ id }) => id),
      rows: patterns.map((pattern, at) => (Math.abs(at - cursor) < page ? toRow(pattern) : offScreenRow)),
      title: joinParts([
        selected !== undefined && isHarmlessPattern(selected) && 'usually harmless',
        !marks.hasEarlierLines && `new: unknown, no lines from before ${describeNewSince(screen)}`,
      ]),
      details: selected
        ? detailLines(screen, selected, messageWidth, columns)
        : [toLine(' No patterns to show.', 'dim')],
    };
  },
  isTicking: () => true,
  field: combineFieldsByKind({ since: newSinceField }, defineFilterField('patterns')),
};
