import { bindKeys, type Screen } from '../core/screen.ts';
import { cycleLogLevel, getLogView, updateLogView } from '../logs/commands.ts';
import { cyclePatternOrder, hidePattern, listShownPatterns, showPatternLines } from '../logs/pattern-commands.ts';
import { openFilterField, openPageField } from '../pages/commands.ts';

const findNoPatternBlocker = (screen: Screen): string | null =>
  listShownPatterns(screen).length === 0 ? 'no pattern is shown' : null;

export const logPatternBindings = bindKeys('patterns', [
  {
    keys: ['enter'],
    footer: 'lines',
    description: 'show the pattern’s lines',
    isRowAction: true,
    unavailable: findNoPatternBlocker,
    run: showPatternLines,
  },
  {
    name: 'sort-patterns',
    keys: ['s'],
    footer: 'sort',
    description: 'sort by newest, most frequent or rarest',
    run: cyclePatternOrder,
  },
  {
    name: 'new-since',
    keys: ['n'],
    footer: 'new since',
    description: 'mark what is new: since the upgrade, the boot or a time',
    run: (screen) => openPageField(screen, 'patterns', 'since'),
  },
  {
    name: 'hide-pattern',
    keys: ['x'],
    footer: 'hide',
    description: 'hide the pattern',
    isRowAction: true,
    unavailable: findNoPatternBlocker,
    run: hidePattern,
  },
  {
    name: 'unhide-patterns',
    keys: ['X'],
    footer: 'unhide',
    description: 'show hidden patterns again',
    unavailable: (screen) => (getLogView(screen).hiddenPatterns.length === 0 ? 'nothing is hidden' : null),
    run: (screen) => updateLogView(screen, { hiddenPatterns: [] }),
  },
  {
    name: 'pattern-level',
    keys: ['e'],
    footer: 'level',
    description: 'set the minimum level',
    run: cycleLogLevel,
  },
  {
    name: 'filter-patterns',
    keys: ['/'],
    footer: 'filter',
    description: 'filter the patterns',
    run: (screen) => openFilterField(screen, 'patterns'),
  },
]);
