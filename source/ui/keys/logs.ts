import { keyLabel } from '../../domain/base/custom-keys.ts';
import { closeDialog, focusPane } from '../core/commands.ts';
import { bindKeys, type KeyBinding, type Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import {
  clearNextLogSetting,
  copyCursorLine,
  copyLogLines,
  cycleLogLevel,
  cycleTimeMode,
  findCopyLinesBlocker,
  findLineActionBlocker,
  findNoMarksBlocker,
  findScrollRightBlocker,
  getLogView,
  goToNextMark,
  goToNextMatch,
  hasSelectedOrMarkedLines,
  openLineDetails,
  openLinesInProgram,
  openPatterns,
  pauseAtNewestLine,
  resumeFollowing,
  scrollLogSideways,
  showAdjacentLine,
  toggleLineMark,
  toggleLineWrap,
  toggleRangeSelection,
  updateLogView,
} from '../logs/commands.ts';
import { openLogField } from '../logs/fields.ts';
import { isEarlierBootShown, togglePreviousBoot } from '../logs/open-at.ts';
import {
  isTypingWord,
  movePickerCursor,
  openLogPicker,
  showPickedLogs,
  toggleAtCursor,
} from '../logs/sources-commands.ts';
import { returnFromLog, showTabLog } from '../tabs/commands.ts';
import { logPatternBindings } from './log-patterns.ts';
import { getPageStepSize } from './move.ts';

const logFocuses: readonly KeyboardFocus[] = ['log', 'logs'];

const findFollowBlocker = (screen: Screen): string | null =>
  getLogView(screen).pause === null ? 'already following' : null;

const isPaused = (screen: Screen): boolean => getLogView(screen).pause !== null;

/** Keys that act on a line appear in the footer only while the log is paused, that is, while a line is selected. */
const footerWhilePaused =
  (footer: string) =>
  (screen: Screen): string | null =>
    isPaused(screen) ? footer : null;

const footerWhileLogShown =
  (footer: string) =>
  (screen: Screen): string | null =>
    screen.log().sources.length > 0 ? footer : null;

/** The action applies to the selected line, or to the newest one if none is selected. */
const defineLogLineAction = (action: (screen: Screen) => void): Pick<KeyBinding, 'unavailable' | 'run'> => ({
  unavailable: findLineActionBlocker,
  run(screen) {
    pauseAtNewestLine(screen);
    action(screen);
  },
});

const isSearching = (screen: Screen): boolean => getLogView(screen).search !== '';

const findNoSearchBlocker = (screen: Screen): string | null =>
  getLogView(screen).search === '' ? `no search yet; press ${keyLabel('search', '/')} to search` : null;

const findWrapModeBlocker = (screen: Screen): string | null =>
  getLogView(screen).wrap ? 'long lines are wrapped' : null;

/** These keys work both in the log pane and in full screen. */
const viewingBindings = bindKeys(logFocuses, [
  {
    name: 'search',
    keys: ['/'],
    footer: 'search',
    footerNow: footerWhileLogShown('search'),
    description: 'search for text, a|b or a /regex/',
    run: (screen) => openLogField(screen, 'search'),
  },
  {
    name: 'next-match',
    keys: ['n'],
    footer: 'next',
    urgent: isSearching,
    description: 'go to the next match',
    unavailable: findNoSearchBlocker,
    run: (screen) => goToNextMatch(screen, 1),
  },
  {
    name: 'previous-match',
    keys: ['N'],
    footer: 'previous',
    urgent: isSearching,
    description: 'go to the previous match',
    unavailable: findNoSearchBlocker,
    run: (screen) => goToNextMatch(screen, -1),
  },
  {
    name: 'filter-log',
    keys: ['&'],
    footer: 'filter',
    footerNow: footerWhileLogShown('filter'),
    description: 'filter lines: words, a|b, "a phrase" or a /regex/; !word excludes',
    searchNames: ['filter', 'grep'],
    run: (screen) => openLogField(screen, 'filter'),
  },
  {
    name: 'log-sources',
    keys: ['L', 'a'],
    footer: 'logs',
    description: 'choose logs: services, kernel, events or containers',
    run: openLogPicker,
  },
  {
    name: 'patterns',
    keys: ['c'],
    footer: 'patterns',
    footerNow: footerWhileLogShown('patterns'),
    description: 'count lines by pattern: what is new, rare or on one node',
    run: openPatterns,
  },
  {
    name: 'previous-boot',
    keys: ['P'],
    footerNow: (screen) => (isEarlierBootShown(screen) ? 'this boot' : null),
    description: 'show the previous boot (kernel log); press again for this boot',
    unavailable: (screen) => (screen.log().sources.length === 0 ? 'no log is shown yet' : null),
    run: togglePreviousBoot,
  },
  {
    name: 'level',
    keys: ['e'],
    footer: 'level',
    footerNow: footerWhileLogShown('level'),
    description: 'set the minimum level: info, warning, error or all',
    run: cycleLogLevel,
  },
  {
    name: 'bottom',
    keys: ['G', 'end'],
    footer: 'follow',
    urgent: isPaused,
    description: 'follow the latest lines',
    searchNames: ['follow'],
    unavailable: findFollowBlocker,
    run: resumeFollowing,
  },
  {
    name: 'wrap',
    keys: ['w'],
    footer: 'wrap',
    footerNow: footerWhileLogShown('wrap'),
    description: 'toggle line wrap',
    run: toggleLineWrap,
  },
  {
    keys: ['right'],
    description: 'scroll long lines right',
    searchNames: ['scroll right'],
    unavailable: (screen) => findWrapModeBlocker(screen) ?? findScrollRightBlocker(screen),
    run: (screen) => scrollLogSideways(screen, 1),
  },
  {
    keys: ['left'],
    description: 'scroll long lines left',
    searchNames: ['scroll left'],
    unavailable: (screen) =>
      findWrapModeBlocker(screen) ?? (getLogView(screen).shift === 0 ? 'already at the start of the lines' : null),
    run: (screen) => scrollLogSideways(screen, -1),
  },
  {
    name: 'times',
    keys: ['t'],
    description: 'change the time format: local, UTC or age',
    run: cycleTimeMode,
  },
  {
    name: 'raw',
    keys: ['o'],
    description: 'toggle raw lines',
    run: (screen) => updateLogView(screen, { raw: !getLogView(screen).raw }),
  },
  {
    name: 'go-to-time',
    keys: ['T'],
    footer: 'time',
    footerNow: footerWhileLogShown('time'),
    description: 'go to a time',
    run: (screen) => openLogField(screen, 'time'),
  },
]);

const selectAndExportBindings = bindKeys(logFocuses, [
  {
    keys: ['enter'],
    footer: 'details',
    footerNow: footerWhilePaused('details'),
    urgent: isPaused,
    description: 'show the line’s details',
    ...defineLogLineAction(openLineDetails),
  },
  {
    name: 'mark-line',
    keys: ['m'],
    description: 'mark or unmark the line',
    ...defineLogLineAction(toggleLineMark),
  },
  {
    name: 'next-mark',
    keys: ["'"],
    description: 'go to the next mark',
    unavailable: findNoMarksBlocker,
    run: goToNextMark,
  },
  {
    name: 'select',
    keys: ['v'],
    footer: 'select',
    footerNow: footerWhilePaused('select'),
    urgent: isPaused,
    description: 'select a range of lines',
    ...defineLogLineAction(toggleRangeSelection),
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    footerNow: footerWhilePaused('copy'),
    urgent: isPaused,
    description: 'copy lines: the selection, the marked ones or the current one',
    unavailable: findCopyLinesBlocker,
    run: (screen) => void copyLogLines(screen),
  },
  {
    name: 'save',
    keys: ['s'],
    footer: 'save',
    footerNow: footerWhileLogShown('save'),
    description: 'save to a file: the selection, the marked lines or all filtered lines',
    searchNames: ['save', 'screendump'],
    run: (screen) => openLogField(screen, hasSelectedOrMarkedLines(screen) ? 'save chosen' : 'save'),
  },
  {
    name: 'save-all',
    keys: ['S'],
    description: 'save all lines (ignores the filter)',
    run: (screen) => openLogField(screen, 'save everything'),
  },
  {
    name: 'pager',
    keys: ['p'],
    footer: 'pager',
    footerNow: footerWhileLogShown('pager'),
    description: 'open in $PAGER (filtered lines only)',
    run: (screen) => void openLinesInProgram(screen, 'pager'),
  },
  {
    name: 'editor',
    keys: ['E'],
    description: 'open in $EDITOR (filtered lines only)',
    run: (screen) => void openLinesInProgram(screen, 'editor'),
  },
]);

const fullScreenAndBackBindings: readonly KeyBinding[] = [
  {
    name: 'full-screen',
    keys: ['f'],
    focus: ['log'],
    footer: 'full screen',
    description: 'show the log full screen',
    run: (screen) => updateLogView(screen, { isFull: true }),
  },
  {
    name: 'full-screen',
    keys: ['f', 'q'],
    focus: ['logs'],
    footer: null,
    description: 'leave full screen',
    run: returnFromLog,
  },
  {
    keys: ['escape'],
    focus: ['log'],
    footer: 'nodes',
    description: 'go back to the nodes; first clears the selection, search and filter',
    run: (screen) => {
      if (!clearNextLogSetting(screen)) focusPane(screen, 'table');
    },
  },
  {
    keys: ['escape'],
    focus: ['logs'],
    footer: 'back',
    description: 'go back; first clears the selection, search and filter',
    run: (screen) => {
      if (clearNextLogSetting(screen)) return;
      const wasPicked = screen.view.getState().log.picked !== null;
      returnFromLog(screen);
      // Picked logs open in full screen at once, so the way back does not lead through the pane.
      if (wasPicked) focusPane(screen, 'table');
    },
  },
];

const linePageBindings = bindKeys('line', [
  {
    name: 'back',
    keys: ['escape', 'q', 'enter'],
    footer: 'back',
    description: 'go back to the log',
    run: (screen) => screen.view.setState({ dialog: 'none', dialogTop: 0 }),
  },
  {
    name: 'copy',
    keys: ['y'],
    footer: 'copy',
    description: 'copy the line',
    run: (screen) => void copyCursorLine(screen),
  },
  {
    name: 'next-line',
    keys: ['right', 'n'],
    footer: 'next line',
    description: 'go to the next line',
    run: (screen) => showAdjacentLine(screen, 1),
  },
  {
    name: 'previous-line',
    keys: ['left', 'N'],
    footer: 'previous line',
    description: 'go to the previous line',
    run: (screen) => showAdjacentLine(screen, -1),
  },
]);

function definePickerMove(keys: KeyBinding['keys'], description: string, getSteps: typeof getPageStepSize): KeyBinding {
  const run = (screen: Screen): void => movePickerCursor(screen, getSteps(screen));
  return { keys, focus: ['sources'], footer: null, description, run };
}

/** Only non-text keys and Space are bound here, because typed text goes into the picker's search field. */
const logPickerBindings = bindKeys('sources', [
  {
    keys: ['enter'],
    footer: 'show',
    description: 'show the marked logs, or the one under the cursor',
    run: (screen) => showPickedLogs(screen, showTabLog),
  },
  {
    keys: [' '],
    description: 'mark or unmark this log; on the first line, clear the marks',
    unavailable: (screen) => (isTypingWord(screen) ? 'it separates the words you type' : null),
    run: toggleAtCursor,
  },
  {
    keys: ['tab'],
    footer: 'mark',
    description: 'mark or unmark this log, even while you type',
    run: toggleAtCursor,
  },
  {
    keys: ['escape'],
    footer: 'back',
    description: 'cancel',
    run: closeDialog,
  },
  definePickerMove(['down', 'ctrl+n'], 'move down', () => 1),
  definePickerMove(['up', 'ctrl+p'], 'move up', () => -1),
  definePickerMove(['pagedown'], 'move down one page', getPageStepSize),
  definePickerMove(['pageup'], 'move up one page', (screen) => -getPageStepSize(screen)),
]);

export const logBindings: readonly KeyBinding[] = [
  ...viewingBindings,
  ...selectAndExportBindings,
  ...fullScreenAndBackBindings,
  ...linePageBindings,
  ...logPatternBindings,
  ...logPickerBindings,
];
