import { tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import { tabPages } from '../core/page-names.ts';
import { bindKeys, type KeyBinding, type Screen } from '../core/screen.ts';
import {
  copyTabCommands,
  cycleOpenNode,
  cycleTab,
  findNextNodeBlocker,
  openNodeScreen,
  openTabFilter,
  refreshTab,
  showTab,
} from '../tabs/commands.ts';
import { filesBindings } from '../tabs/files-bindings.ts';
import { getTabKey } from '../tabs/tab-bar.ts';
import {
  configurationBindings,
  imagesBindings,
  networkBindings,
  podBindings,
  processesBindings,
  resourcesBindings,
} from './tab-choices.ts';
import { containersBindings, diagnosticsBindings, disksBindings, servicesTabBindings } from './tab-rows.ts';

function openSelectedNode(screen: Screen): void {
  const address = screen.selectedId();
  if (address !== null) openNodeScreen(screen, address);
}

const tabNumberBindings: readonly KeyBinding[] = tabNames.flatMap((tab) => {
  const key = getTabKey(tab);
  if (key === null) return [];
  return {
    keys: [key],
    focus: tabPages,
    footer: null,
    description: `open the ${tabTitles[tab]} tab`,
    isPage: true,
    run: (screen: Screen) => showTab(screen, tab),
  };
});

export const nodeScreenBindings = bindKeys(tabPages, [
  {
    keys: ['enter'],
    focus: ['table'],
    footer: 'open',
    isPreferred: true,
    description: 'open the selected node',
    searchNames: ['open node', 'describe'],
    unavailable: (screen) => (screen.shownIds().length === 0 ? 'no nodes to show' : null),
    run: openSelectedNode,
  },
  {
    keys: ['tab', 'right'],
    footer: 'next tab',
    description: 'go to the next tab',
    run: (screen) => cycleTab(screen, 1),
  },
  {
    keys: ['backtab', 'left'],
    description: 'go to the previous tab',
    run: (screen) => cycleTab(screen, -1),
  },
  ...tabNumberBindings,
  // Tab-specific keys come first, because nobody can guess them and a narrow footer drops the later keys.
  ...servicesTabBindings,
  ...disksBindings,
  ...podBindings,
  ...imagesBindings,
  ...processesBindings,
  ...containersBindings,
  ...networkBindings,
  ...configurationBindings,
  ...filesBindings,
  ...diagnosticsBindings,
  ...resourcesBindings,
  {
    name: 'filter',
    keys: ['/'],
    footer: 'filter',
    description: 'filter the rows of the tab',
    run: openTabFilter,
  },
  {
    name: 'next-node',
    keys: [']'],
    footer: 'next node',
    description: 'open this tab of the next node',
    unavailable: findNextNodeBlocker,
    run: (screen) => cycleOpenNode(screen, 1),
  },
  {
    name: 'previous-node',
    keys: ['['],
    description: 'open this tab of the previous node',
    unavailable: findNextNodeBlocker,
    run: (screen) => cycleOpenNode(screen, -1),
  },
  {
    name: 'copy-command',
    keys: ['Y'],
    footer: 'copy command',
    description: 'copy the talosctl commands behind this tab',
    run: (screen) => void copyTabCommands(screen),
  },
  {
    name: 'refresh',
    keys: ['r'],
    description: 'refresh this tab now',
    run: refreshTab,
  },
]);
