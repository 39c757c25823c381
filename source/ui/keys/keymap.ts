import { viewNames } from '../../views/views.ts';
import { getOpenNodeAddress } from '../actions/marks.ts';
import {
  closeDialog,
  cyclePane,
  findTableResizeBlocker,
  focusPane,
  openFaultsDialog,
  resizeNodeTable,
  toggleSelectedFault,
} from '../core/commands.ts';
import { pageNames, tabPages, toolPageNames } from '../core/page-names.ts';
import { defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { findServicesBlocker } from '../core/services.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { minWideColumns } from '../format/layout.ts';
import { cycleSortColumn, reverseSort } from '../format/node-rows.ts';
import { isTextKey, type KeyName } from '../input/keys.ts';
import { createTextField } from '../input/text-field.ts';
import { updateLogView } from '../logs/commands.ts';
import { openLogPicker } from '../logs/sources-commands.ts';
import { fixProblemBinding } from '../overview/explanation-keys.ts';
import { sharedPageBindings, toggleFullDetails } from '../pages/commands.ts';
import { getActiveRunNode, getRunProgress } from '../pages/run-view.ts';
import { openPalette } from '../palette/palette-page.ts';
import { faultPickerBindings } from '../rehearsal/bindings.ts';
import { pageDefinitionsByName } from '../router/registry.ts';
import { requestQuit } from '../run/quit.ts';
import { openWizardForMarks } from '../upgrade/commands.ts';
import { continueTowardsGoal } from '../upgrade/goal.ts';
import { actionsBindings } from './actions.ts';
import { applyBindings } from './apply.ts';
import { copyBindings } from './copy.ts';
import { deployBindings } from './deploy.ts';
import { helpBindings } from './help.ts';
import { logBindings } from './logs.ts';
import { getPageStepSize, moveFocusedCursor, stepsToEnd } from './move.ts';
import { powerBindings } from './power.ts';
import { recoveryBindings } from './recovery.ts';
import { runBindings } from './run.ts';
import { nodeScreenBindings } from './tabs.ts';
import { upgradeBindings } from './upgrade.ts';
import { viewBindings } from './views.ts';

const paneFocuses: readonly KeyboardFocus[] = ['table', 'services', 'log'];
const nonTypingFocuses: readonly KeyboardFocus[] = [
  ...paneFocuses,
  'logs',
  'line',
  'dialog',
  'faults',
  'rehearsal',
  ...pageNames,
];
/** In the log picker, letters are typed as text, so only other keys can be bound there. */
const focusesIncludingTyping: readonly KeyboardFocus[] = [...nonTypingFocuses, 'sources'];

/** Opens the faults dialog for the node that `getNode` returns, falling back to the selected node. */
const defineOpenFaultsAction = (getNode: (screen: Screen) => string | null | undefined) =>
  defineKeyAction((screen) => {
    const address = getNode(screen) ?? screen.selectedId();
    return address === null ? 'no nodes to show' : () => openFaultsDialog(screen, address);
  });

const isBound = (key: KeyName, page: KeyboardFocus, bindings: readonly KeyBinding[]): boolean =>
  bindings.some(({ focus, keys }) => focus.includes(page) && keys.includes(key));

const coreBindings: readonly KeyBinding[] = [
  {
    name: 'filter',
    keys: ['/'],
    focus: ['table'],
    footer: 'filter',
    description: 'filter nodes: by name, address, role, health or label, e.g. pool=gpu',
    searchNames: ['filter', 'find', 'search'],
    run: (screen) => screen.view.setState((view) => ({ filterField: createTextField(view.filter) })),
  },
  {
    name: 'upgrade',
    keys: ['u'],
    focus: ['table'],
    footer: 'upgrade',
    footerNow: ({ upgrade }) => {
      const phase = getRunProgress(upgrade.run.getState())?.state.phase ?? 'ended';
      return phase === 'ended' ? 'upgrade' : phase === 'paused' ? 'resume' : 'open run';
    },
    description: 'plan an upgrade: Talos or Kubernetes; or open the run in progress',
    searchNames: ['upgrade', 'update', 'upgrade-k8s'],
    unavailable: (screen) => (screen.cluster().nodes.ids.length === 0 ? 'no nodes found yet' : null),
    run(screen) {
      openWizardForMarks(screen);
      continueTowardsGoal(screen);
    },
  },
  {
    name: 'sort',
    keys: ['s'],
    focus: ['table'],
    footer: 'sort',
    description: 'sort nodes: by health, name, Talos version, CPU, memory or uptime',
    run: (screen) => screen.view.setState(({ sort }) => ({ sort: cycleSortColumn(sort) })),
  },
  {
    name: 'reverse',
    keys: ['S'],
    focus: ['table'],
    footer: null,
    description: 'reverse the sort order',
    searchNames: ['reverse sort'],
    run: (screen) => screen.view.setState(({ sort }) => ({ sort: reverseSort(sort) })),
  },
  {
    keys: ['escape'],
    focus: ['table'],
    footer: null,
    description: 'clear the marks, then the filter',
    unavailable: ({ view }) =>
      view.getState().filter === '' && view.getState().marked.length === 0 ? 'nothing to clear' : null,
    run: (screen) => {
      if (screen.view.getState().marked.length > 0) screen.view.setState({ marked: [] });
      else screen.view.setState({ filter: '' });
    },
  },
  {
    keys: ['enter'],
    focus: ['services'],
    footer: 'log',
    description: 'open the selected service’s log',
    searchNames: ['service log'],
    unavailable: findServicesBlocker,
    run: (screen) => {
      updateLogView(screen, { picked: null });
      focusPane(screen, 'log');
    },
  },
  {
    keys: ['escape'],
    focus: ['services'],
    footer: 'nodes',
    description: 'clear the marks, then go back to the nodes',
    run: (screen) => {
      if (screen.view.getState().markedServices.length > 0) screen.view.setState({ markedServices: [] });
      else focusPane(screen, 'table');
    },
  },
  {
    keys: ['enter', ' '],
    focus: ['faults'],
    footer: 'toggle',
    description: 'toggle the fault',
    practice: true,
    run: toggleSelectedFault,
  },
  {
    keys: ['escape', 'q', 'F'],
    focus: ['faults'],
    footer: 'back',
    description: 'go back to the nodes',
    practice: true,
    run: closeDialog,
  },
  {
    name: 'down',
    keys: ['j', 'down'],
    focus: nonTypingFocuses,
    footer: null,
    description: 'move down one row or line',
    run: (screen) => moveFocusedCursor(screen, 1),
  },
  {
    name: 'up',
    keys: ['k', 'up'],
    focus: nonTypingFocuses,
    footer: null,
    description: 'move up one row or line',
    run: (screen) => moveFocusedCursor(screen, -1),
  },
  {
    name: 'page-down',
    keys: ['ctrl+d', 'pagedown'],
    focus: nonTypingFocuses,
    footer: null,
    description: 'move down one page',
    run: (screen) => moveFocusedCursor(screen, getPageStepSize(screen)),
  },
  {
    name: 'page-up',
    keys: ['ctrl+u', 'pageup'],
    focus: nonTypingFocuses,
    footer: null,
    description: 'move up one page',
    run: (screen) => moveFocusedCursor(screen, -getPageStepSize(screen)),
  },
  {
    name: 'top',
    keys: ['g', 'home'],
    focus: nonTypingFocuses.filter((focus) => focus !== 'deploy-run'),
    footer: null,
    description: 'go to the first row, or the top',
    run: (screen) => moveFocusedCursor(screen, -stepsToEnd),
  },
  {
    name: 'bottom',
    keys: ['G', 'end'],
    focus: ['table', 'services', 'line', 'dialog', 'faults', 'rehearsal', ...pageNames],
    footer: null,
    description: 'go to the last row, or the end',
    run: (screen) => moveFocusedCursor(screen, stepsToEnd),
  },
  {
    name: 'log-pane',
    keys: ['l'],
    focus: ['table', 'services'],
    footer: 'log',
    description: 'go to the log pane',
    run: (screen) => focusPane(screen, 'log'),
  },
  {
    name: 'logs',
    keys: ['L'],
    focus: ['table', 'services'],
    footer: 'logs',
    description: 'choose logs: services, kernel, events or containers',
    searchNames: ['logs', 'log', 'dmesg', 'kernel', 'tail'],
    run: openLogPicker,
  },
  {
    name: 'node-logs',
    keys: ['L'],
    focus: tabPages.filter((page) => !isBound('L', page, [...nodeScreenBindings, ...viewBindings])),
    footer: null,
    description: 'choose logs: services, kernel, events or containers',
    run: openLogPicker,
  },
  {
    keys: ['tab'],
    focus: paneFocuses,
    footer: 'pane',
    description: 'go to the next pane: nodes, services, log',
    searchNames: ['next pane'],
    run: (screen) => cyclePane(screen, 1),
  },
  {
    keys: ['backtab'],
    focus: paneFocuses,
    footer: null,
    description: 'go to the previous pane',
    searchNames: ['previous pane'],
    run: (screen) => cyclePane(screen, -1),
  },
  {
    name: 'more-nodes',
    keys: ['+', '='],
    focus: paneFocuses,
    footer: null,
    description: 'make the table taller',
    unavailable: (screen) => findTableResizeBlocker(screen, 1),
    run: (screen) => resizeNodeTable(screen, 1),
  },
  {
    name: 'fewer-nodes',
    keys: ['-'],
    focus: paneFocuses,
    footer: null,
    description: 'make the table shorter',
    unavailable: (screen) => findTableResizeBlocker(screen, -1),
    run: (screen) => resizeNodeTable(screen, -1),
  },
  {
    name: 'refresh',
    keys: ['r'],
    focus: [...paneFocuses, 'logs'],
    footer: 'refresh',
    description: 'refresh now',
    run: (screen) => screen.refresh(),
  },
  {
    name: 'faults',
    keys: ['F'],
    focus: [...paneFocuses, 'target', 'plan', 'preflight', 'commands', ...tabPages],
    footer: null,
    description: 'cause or repair a fault (practice cluster only)',
    practice: true,
    ...defineOpenFaultsAction(getOpenNodeAddress),
  },
  {
    name: 'faults',
    keys: ['F'],
    focus: ['run', 'report'],
    footer: null,
    description: 'cause or repair a fault on the run’s current node',
    practice: true,
    ...defineOpenFaultsAction(({ upgrade }) => getActiveRunNode(upgrade.run.getState())?.address),
  },
  {
    name: 'quit',
    keys: ['q', 'ctrl+c'],
    focus: ['quit'],
    footer: 'quit',
    description: 'quit; work in progress on the nodes continues',
    run: (screen) => screen.quit(),
  },
  {
    keys: ['escape', 'n'],
    focus: ['quit'],
    footer: 'stay',
    description: 'do not quit',
    run: closeDialog,
  },
  {
    name: 'palette',
    keys: [':', 'ctrl+p'],
    focus: nonTypingFocuses.filter((focus) => !['palette', 'faults', 'rehearsal', 'node-files'].includes(focus)),
    footer: null,
    // In a narrow footer, this key would displace Enter.
    footerNow: (screen) =>
      getFocus(screen.view.getState()) === 'table' && screen.layout().needs.columns >= minWideColumns ? 'find' : null,
    description: 'find any action or page',
    run: openPalette,
  },
  {
    name: 'help',
    keys: ['?'],
    focus: nonTypingFocuses.filter((focus) => focus !== 'faults' && focus !== 'rehearsal'),
    footer: 'help',
    footerNow: ({ view }) => (view.getState().dialog === 'help' ? null : 'help'),
    description: 'show these keys',
    searchNames: ['help', 'keys', 'aliases'],
    run: (screen) =>
      screen.view.setState((view) => ({
        dialog: view.dialog === 'help' ? 'none' : 'help',
        dialogTop: 0,
        helpShowsAll: false,
        helpSearch: '',
        helpField: null,
      })),
  },
  {
    // This binding is separate and unnamed so that it lacks `:`, which the files tab uses to go to a path.
    keys: ['ctrl+p'],
    focus: ['node-files'],
    footer: null,
    description: 'find any action or page',
    run: openPalette,
  },
  {
    name: 'quit',
    keys: ['q'],
    focus: paneFocuses,
    footer: 'quit',
    description: 'quit; on a page, go back',
    searchNames: ['quit', 'exit', 'qa', 'q!'],
    run: requestQuit,
  },
  {
    keys: ['ctrl+c'],
    focus: focusesIncludingTyping,
    footer: null,
    description: 'quit from anywhere; asks first if something is in progress',
    searchNames: ['quit from anywhere'],
    run: requestQuit,
  },
  {
    keys: ['ctrl+z'],
    focus: [...focusesIncludingTyping, 'quit'],
    footer: null,
    description: 'suspend; fg in the shell resumes',
    searchNames: ['suspend'],
    run: (screen) => screen.suspend(),
  },
  {
    name: 'redraw',
    keys: ['ctrl+l'],
    focus: [...focusesIncludingTyping, 'quit'],
    footer: null,
    description: 'redraw the screen',
    run: (screen) => screen.repaint(),
  },
];

const explicitBindings: readonly KeyBinding[] = [
  ...logBindings,
  ...faultPickerBindings,
  ...runBindings,
  ...upgradeBindings,
  ...actionsBindings,
  ...recoveryBindings,
  ...powerBindings,
  ...viewBindings,
  ...([...toolPageNames, 'share-parts', 'mutes', 'versions'] as const).flatMap(
    (name) => pageDefinitionsByName[name].bindings ?? [],
  ),
  fixProblemBinding,
  ...applyBindings,
  ...deployBindings,
  ...nodeScreenBindings,
  ...sharedPageBindings,
  ...copyBindings,
  ...helpBindings,
  ...coreBindings,
];

export const defaultBindings: readonly KeyBinding[] = [
  ...explicitBindings,
  {
    keys: ['enter'],
    // Pages that change something are excluded, because users should not learn to try Enter there.
    focus: [...tabPages, ...viewNames].filter((page) => !isBound('enter', page, explicitBindings)),
    footer: null,
    description: 'toggle the selected row’s details',
    run: toggleFullDetails,
  },
];

/** Pass `candidates` to search the bindings that include the user's own keys. */
export function findBinding(
  key: KeyName,
  focus: KeyboardFocus,
  candidates: readonly KeyBinding[] = defaultBindings,
): KeyBinding | undefined {
  // In the log picker, letters are typed as text.
  if (focus === 'sources' && isTextKey(key)) return undefined;
  const findIn = (place: KeyboardFocus) =>
    candidates.find((binding) => binding.focus.includes(place) && binding.keys.includes(key));
  const own = findIn(focus);
  if (own || !paneFocuses.includes(focus)) return own;
  // The other panes borrow the table's actions. Space has no name: in a log, it must not mark a node.
  const borrowed = findIn('table');
  return borrowed?.name && borrowed.name !== 'log-pane' ? borrowed : undefined;
}
