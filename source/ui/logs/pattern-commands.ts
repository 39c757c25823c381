import { keyLabel } from '../../domain/base/custom-keys.ts';
import { listNamedNodes, mapNodeNames } from '../../domain/logs/node-filter.ts';
import { getPatternText } from '../../domain/logs/pattern-line.ts';
import { listPatternNodes, type PatternMoment } from '../../domain/logs/pattern-marks.ts';
import { patternOrders, sortPatterns } from '../../domain/logs/pattern-order.ts';
import type { LogPattern } from '../../domain/logs/pattern-table.ts';
import { createEarlierBootLogSource } from '../../domain/logs/source.ts';
import { parseTimeInput } from '../../domain/logs/times.ts';
import { hasWordStart, splitFilterWords } from '../../text/row-filter.ts';
import type { Screen } from '../core/screen.ts';
import { nextInCycle } from '../format/cycle.ts';
import { closePage, closePageField, getPageViewState, showFieldError, updatePageView } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getLogView, updateLogView } from './commands.ts';
import { getPatternMessage } from './pattern-rows.ts';

type PatternTest = (pattern: LogPattern) => boolean;

/** A word is sought in a pattern's text, the message in its row, and the names of its nodes. */
function createWordTest(screen: Screen, isInText: (lowerCaseText: string) => boolean): PatternTest {
  const hasWord = (text: string): boolean => isInText(text.toLowerCase());
  const named = listNamedNodes(mapNodeNames(screen.reader.archive.rings, screen.nodeName), hasWord);
  return (pattern) =>
    hasWord(getPatternText(pattern)) ||
    listPatternNodes(pattern).some((address) => named.includes(address)) ||
    hasWord(getPatternMessage(pattern));
}

function createPatternFilter(screen: Screen): PatternTest {
  const { wanted, excluded } = splitFilterWords(getPageViewState(screen, 'patterns').filter);
  const required = wanted.map((choices) =>
    choices.map((word) => createWordTest(screen, (text) => text.includes(word))),
  );
  const forbidden = excluded.map((word) => createWordTest(screen, (text) => hasWordStart(text, word)));
  return (pattern) =>
    required.every((tests) => tests.some((test) => test(pattern))) && !forbidden.some((test) => test(pattern));
}

export function listShownPatterns(screen: Screen): readonly LogPattern[] {
  const view = getLogView(screen);
  const isKept = createPatternFilter(screen);
  const shown = [...screen.reader.patterns(view).patterns.values()].filter(
    (pattern) => !view.hiddenPatterns.includes(pattern.id) && isKept(pattern),
  );
  return sortPatterns(shown, view.patternOrder);
}

export function findPatternCursor(screen: Screen, patterns: readonly LogPattern[]): number {
  const { cursor } = getPageViewState(screen, 'patterns');
  return Math.max(
    0,
    patterns.findIndex(({ id }) => id === cursor),
  );
}

export function showPatternLines(screen: Screen): void {
  const patterns = listShownPatterns(screen);
  const pattern = patterns[findPatternCursor(screen, patterns)]?.id ?? null;
  updateLogView(screen, { pattern, pause: null, selectionStart: null });
  closePage(screen);
}

export function hidePattern(screen: Screen): void {
  const patterns = listShownPatterns(screen);
  const at = findPatternCursor(screen, patterns);
  const selected = patterns[at];
  if (!selected) return;
  updateLogView(screen, { hiddenPatterns: [...getLogView(screen).hiddenPatterns, selected.id] });
  updatePageView(screen, 'patterns', { cursor: (patterns[at + 1] ?? patterns[at - 1])?.id ?? null });
  screen.showNote(`hidden here and in the log; ${keyLabel('unhide-patterns', 'X')} shows all again`);
}

export function cyclePatternOrder(screen: Screen): void {
  updateLogView(screen, { patternOrder: nextInCycle(patternOrders, getLogView(screen).patternOrder) });
  updatePageView(screen, 'patterns', { cursor: null });
}

/** Only the kernel log can be read from before a reboot. */
function addPreviousBootLogs(screen: Screen): void {
  const sources = screen.log().sources.map(({ source }) => source);
  if (sources.some(({ kind }) => kind === 'earlier-boot')) return;
  const earlier = sources.flatMap(({ kind, address }) =>
    kind === 'kernel' ? createEarlierBootLogSource(address) : [],
  );
  if (earlier.length > 0) updateLogView(screen, { picked: [...(getLogView(screen).picked ?? sources), ...earlier] });
}

function parseMoment(text: string, now: number): PatternMoment | null {
  const time = parseTimeInput(text, now);
  if (typeof time === 'number') return time;
  return (['upgrade', 'boot'] as const).find((word) => word.startsWith(text.trim().toLowerCase())) ?? null;
}

const momentHint = 'upgrade, boot, or a time such as 04:20 or 10m';

export const newSinceField: FieldDefinition = {
  label: () => ' mark what is new since:',
  hint: () => momentHint,
  submit(screen, field) {
    const newSince = parseMoment(field.state.text, screen.now());
    if (newSince === null) return showFieldError(screen, 'patterns', field, `use ${momentHint}`);
    updateLogView(screen, { newSince });
    if (typeof newSince === 'string') addPreviousBootLogs(screen);
    closePageField(screen, 'patterns');
  },
};
