import { actionKeyLabel } from '../../domain/own-keys.ts';
import { focusPane } from '../core/commands.ts';
import type { Binding, Screen } from '../core/screen.ts';
import type { Focus, ViewState } from '../core/view-state.ts';
import {
  changeLog,
  copyCursorLine,
  copyLines,
  cycleLevel,
  cycleTimes,
  findCopyLinesBlocker,
  findLineActionBlocker,
  findNoMarksBlocker,
  findScrollRightBlocker,
  followAgain,
  goToHit,
  goToMark,
  hasChosen,
  openLine,
  openLines,
  pauseAtNewest,
  shiftLines,
  stepBack,
  stepLine,
  toggleMark,
  toggleRange,
  toggleWrap,
} from '../logs/commands.ts';
import { openField } from '../logs/fields.ts';
import { isEarlierBootShown, togglePreviousBoot } from '../logs/open-at.ts';
import {
  closeSources,
  isTypingWord,
  moveChoice,
  openSources,
  showChosen,
  toggleAtCursor,
} from '../logs/sources-commands.ts';
import { backFromLog } from '../tabs/commands.ts';
import { pageSize } from './move.ts';

const logs: readonly Focus[] = ['log', 'logs'];

const getLogView = (screen: Screen): ViewState['log'] => screen.view.getState().log;

const notPaused = (screen: Screen): string | null => (getLogView(screen).pause === null ? 'already following' : null);

const isPaused = (screen: Screen): boolean => getLogView(screen).pause !== null;

/** Keys for a line appear in the footer only while one is selected, because other keys matter more before that. */
const whilePaused =
  (footer: string) =>
  (screen: Screen): string | null =>
    isPaused(screen) ? footer : null;

const withLog =
  (footer: string) =>
  (screen: Screen): string | null =>
    screen.log().sources.length > 0 ? footer : null;

/** The action applies to the selected line, or to the newest one if none is selected. */
const ofLine = (act: (screen: Screen) => void): Pick<Binding, 'unavailable' | 'run'> => ({
  unavailable: findLineActionBlocker,
  run(screen) {
    pauseAtNewest(screen);
    act(screen);
  },
});

const isSearching = (screen: Screen): boolean => getLogView(screen).search !== '';

const noSearch = (screen: Screen): string | null =>
  getLogView(screen).search === '' ? `no search yet; press ${actionKeyLabel('search', '/')} to search` : null;

const wraps = (screen: Screen): string | null => (getLogView(screen).wrap ? 'long lines are wrapped' : null);

/** These keys work both in the log pane and in full screen. */
const reading: readonly Binding[] = [
  {
    name: 'search',
    keys: ['/'],
    focus: logs,
    footer: 'search',
    footerNow: withLog('search'),
    description: 'search for text or a /regex/',
    run: (screen) => openField(screen, 'search'),
  },
  {
    name: 'next-match',
    keys: ['n'],
    focus: logs,
    footer: 'next',
    urgent: isSearching,
    description: 'go to the next match',
    unavailable: noSearch,
    run: (screen) => goToHit(screen, 1),
  },
  {
    name: 'previous-match',
    keys: ['N'],
    focus: logs,
    footer: 'previous',
    urgent: isSearching,
    description: 'go to the previous match',
    unavailable: noSearch,
    run: (screen) => goToHit(screen, -1),
  },
  {
    name: 'filter-log',
    keys: ['&'],
    focus: logs,
    footer: 'filter',
    footerNow: withLog('filter'),
    description: 'filter lines: words, "a phrase" or a /regex/; -word excludes',
    run: (screen) => openField(screen, 'filter'),
  },
  {
    name: 'log-sources',
    keys: ['a', 'L'],
    focus: logs,
    footer: 'logs',
    description: 'choose logs: services, kernel, events or containers',
    run: openSources,
  },
  {
    name: 'previous-boot',
    keys: ['P'],
    focus: logs,
    footer: null,
    footerNow: (screen) => (isEarlierBootShown(screen) ? 'this boot' : null),
    description: 'show the previous boot (kernel log); press again for this boot',
    unavailable: (screen) => (screen.log().sources.length === 0 ? 'no log is shown yet' : null),
    run: togglePreviousBoot,
  },
  {
    name: 'level',
    keys: ['e'],
    focus: logs,
    footer: 'level',
    footerNow: withLog('level'),
    description: 'set the minimum level: info, warning, error or all',
    run: cycleLevel,
  },
  {
    name: 'bottom',
    keys: ['G', 'end'],
    focus: logs,
    footer: 'follow',
    urgent: isPaused,
    description: 'follow the latest lines',
    unavailable: notPaused,
    run: followAgain,
  },
  {
    name: 'wrap',
    keys: ['w'],
    focus: logs,
    footer: 'wrap',
    footerNow: withLog('wrap'),
    description: 'toggle line wrap',
    run: toggleWrap,
  },
  {
    keys: ['right'],
    focus: logs,
    footer: null,
    description: 'scroll long lines right',
    unavailable: (screen) => wraps(screen) ?? findScrollRightBlocker(screen),
    run: (screen) => shiftLines(screen, 1),
  },
  {
    keys: ['left'],
    focus: logs,
    footer: null,
    description: 'scroll long lines left',
    unavailable: (screen) =>
      wraps(screen) ?? (getLogView(screen).shift === 0 ? 'already at the start of the lines' : null),
    run: (screen) => shiftLines(screen, -1),
  },
  {
    name: 'times',
    keys: ['t'],
    focus: logs,
    footer: null,
    description: 'change the time format: local, UTC or age',
    run: cycleTimes,
  },
  {
    name: 'raw',
    keys: ['o'],
    focus: logs,
    footer: null,
    description: 'toggle raw lines',
    run: (screen) => changeLog(screen, { raw: !getLogView(screen).raw }),
  },
  {
    name: 'go-to-time',
    keys: ['T'],
    focus: logs,
    footer: null,
    description: 'go to a time',
    run: (screen) => openField(screen, 'time'),
  },
];

const taking: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: logs,
    footer: 'details',
    footerNow: whilePaused('details'),
    urgent: isPaused,
    description: 'show the line’s details',
    ...ofLine(openLine),
  },
  {
    name: 'mark-line',
    keys: ['m'],
    focus: logs,
    footer: null,
    description: 'mark or unmark the line',
    ...ofLine(toggleMark),
  },
  {
    name: 'next-mark',
    keys: ["'"],
    focus: logs,
    footer: null,
    description: 'go to the next mark',
    unavailable: findNoMarksBlocker,
    run: goToMark,
  },
  {
    name: 'select',
    keys: ['v'],
    focus: logs,
    footer: 'select',
    footerNow: whilePaused('select'),
    urgent: isPaused,
    description: 'select a range of lines',
    ...ofLine(toggleRange),
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: logs,
    footer: 'copy',
    footerNow: whilePaused('copy'),
    urgent: isPaused,
    description: 'copy lines: the selection, the marked ones or the current one',
    unavailable: findCopyLinesBlocker,
    run: (screen) => void copyLines(screen),
  },
  {
    name: 'save',
    keys: ['s'],
    focus: logs,
    footer: 'save',
    footerNow: withLog('save'),
    description: 'save to a file: the selection, the marked lines or all filtered lines',
    run: (screen) => openField(screen, hasChosen(screen) ? 'save chosen' : 'save'),
  },
  {
    name: 'save-all',
    keys: ['S'],
    focus: logs,
    footer: null,
    description: 'save all lines (ignores the filter)',
    run: (screen) => openField(screen, 'save everything'),
  },
  {
    name: 'pager',
    keys: ['p'],
    focus: logs,
    footer: 'pager',
    footerNow: withLog('pager'),
    description: 'open in $PAGER (filtered lines only)',
    run: (screen) => void openLines(screen, 'pager'),
  },
  {
    name: 'editor',
    keys: ['E'],
    focus: logs,
    footer: null,
    description: 'open in $EDITOR (filtered lines only)',
    run: (screen) => void openLines(screen, 'editor'),
  },
];

const leaving: readonly Binding[] = [
  {
    name: 'full-screen',
    keys: ['f'],
    focus: ['log'],
    footer: 'full screen',
    description: 'show the log full screen',
    run: (screen) => changeLog(screen, { isFull: true }),
  },
  {
    name: 'full-screen',
    keys: ['f', 'q'],
    focus: ['logs'],
    footer: 'back',
    description: 'leave full screen',
    run: backFromLog,
  },
  {
    keys: ['escape'],
    focus: ['log'],
    footer: 'nodes',
    description: 'go back to the nodes; first clears the selection, search and filter',
    run: (screen) => {
      if (!stepBack(screen)) focusPane(screen, 'table');
    },
  },
  {
    keys: ['escape'],
    focus: ['logs'],
    footer: null,
    description: 'go back; first clears the selection, search and filter',
    run: (screen) => {
      if (!stepBack(screen)) backFromLog(screen);
    },
  },
];

const lineKeys: readonly Binding[] = [
  {
    name: 'back',
    keys: ['escape', 'q', 'enter'],
    focus: ['line'],
    footer: 'back',
    description: 'go back to the log',
    run: (screen) => screen.view.setState({ dialog: 'none', dialogTop: 0 }),
  },
  {
    name: 'copy',
    keys: ['y'],
    focus: ['line'],
    footer: 'copy',
    description: 'copy the line',
    run: (screen) => void copyCursorLine(screen),
  },
  {
    name: 'next-line',
    keys: ['right', 'n'],
    focus: ['line'],
    footer: 'next line',
    description: 'go to the next line',
    run: (screen) => stepLine(screen, 1),
  },
  {
    name: 'previous-line',
    keys: ['left', 'N'],
    focus: ['line'],
    footer: 'previous line',
    description: 'go to the previous line',
    run: (screen) => stepLine(screen, -1),
  },
];

/** Only non-text keys and Space are bound here, because typed text goes into the picker's search field. */
const choosing: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['sources'],
    footer: 'show',
    description: 'show the marked logs, or the one under the cursor',
    run: showChosen,
  },
  {
    keys: [' '],
    focus: ['sources'],
    footer: 'mark',
    description: 'mark or unmark this log; on the first line, clear the marks',
    unavailable: (screen) => (isTypingWord(screen) ? 'it separates the words you type' : null),
    run: toggleAtCursor,
  },
  {
    keys: ['tab'],
    focus: ['sources'],
    footer: 'mark',
    description: 'mark or unmark this log, even while you type',
    run: toggleAtCursor,
  },
  {
    keys: ['escape'],
    focus: ['sources'],
    footer: 'back',
    description: 'cancel',
    run: closeSources,
  },
  {
    keys: ['down', 'ctrl+n'],
    focus: ['sources'],
    footer: null,
    description: 'move down',
    run: (screen) => moveChoice(screen, 1),
  },
  {
    keys: ['up', 'ctrl+p'],
    focus: ['sources'],
    footer: null,
    description: 'move up',
    run: (screen) => moveChoice(screen, -1),
  },
  {
    keys: ['pagedown'],
    focus: ['sources'],
    footer: null,
    description: 'move down one page',
    run: (screen) => moveChoice(screen, pageSize(screen)),
  },
  {
    keys: ['pageup'],
    focus: ['sources'],
    footer: null,
    description: 'move up one page',
    run: (screen) => moveChoice(screen, -pageSize(screen)),
  },
];

export const logBindings: readonly Binding[] = [...reading, ...taking, ...leaving, ...lineKeys, ...choosing];
