import { asPlanned } from '../../domain/advice/steps.ts';
import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import { selectAdvise } from '../../state/advice.ts';
import { tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import type { PaletteEntryNames } from '../../views/view.ts';
import { actionCatalogue } from '../actions/actions-page.ts';
import { focusPane } from '../core/commands.ts';
import { getTabForPage, type PageName, tabPages } from '../core/page-names.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { keyGroupByFocus } from '../help/key-groups.ts';
import { sortByUsage } from '../help/key-order.ts';
import { closeAllPages, closePage, getPageViewState } from '../pages/commands.ts';
import { closeFullScreenLog, openNodeScreen, showTab } from '../tabs/commands.ts';
import { getTabKey } from '../tabs/tab-bar.ts';
import { shortenDescription } from '../text/shorten-description.ts';
import { withK9sEntries } from './k9s-entries.ts';
import { getBindingSearchNames, getTabSearchNames } from './names.ts';
import { findRoute } from './routes.ts';
import { type PaletteEntry, searchEntries } from './search.ts';
import { shellOnlyCommands } from './shell-commands.ts';

export function getFocusBelowPalette({ view }: Screen): KeyboardFocus {
  const state = view.getState();
  return getFocus({ ...state, pages: state.pages.filter((name) => name !== 'palette') });
}

/** Closes the palette. All other pages close too, unless the target is directly below the palette. */
function closePaletteAndFocus(screen: Screen, target: KeyboardFocus): void {
  if (target === getFocusBelowPalette(screen)) {
    closePage(screen);
    return;
  }
  closeAllPages(screen);
  closeFullScreenLog(screen);
  focusPane(screen, target === 'services' ? 'services' : 'table');
}

/** Lists the node tabs that no single key opens from the current view. */
function listTabEntries(screen: Screen, below: KeyboardFocus): readonly PaletteEntry[] {
  const isNode = tabPages.some((page) => page === below);
  // The filter may hide the open node from the table, which then has another node selected.
  const address = isNode ? screen.view.getState().node.address : screen.selectedId();
  const tabs = isNode ? tabNames.filter((tab) => getTabKey(tab) === null) : tabNames;
  return tabs.map((tab) => ({
    id: `tab ${tab}`,
    keys: isNode ? '⇥' : `↵ then ${getTabKey(tab) ?? '⇥'}`,
    description: `open the ${tabTitles[tab]} tab of the selected node`,
    names: getTabSearchNames(tab),
    context: '',
    isHere: true,
    place: isNode ? below : 'table',
    blocker: address === null ? 'no nodes to show' : null,
    run() {
      closePaletteAndFocus(screen, isNode ? below : 'table');
      if (address !== null) openNodeScreen(screen, address, tab);
    },
  }));
}

/** These actions have no key because few people need them often. */
function listKeylessEntries(screen: Screen, below: KeyboardFocus): readonly PaletteEntry[] {
  const { view, showNote, nextTheme, testNotification } = screen;
  const { hasMouse } = view.getState();
  const entry = (names: PaletteEntryNames, description: string, run: () => void, target = below): PaletteEntry => ({
    id: names[0],
    keys: '',
    description,
    names,
    context: '',
    isHere: true,
    place: target,
    blocker: null,
    run() {
      closePaletteAndFocus(screen, target);
      run();
    },
  });
  return [
    entry(['mouse'], hasMouse ? 'turn the mouse off' : 'turn the mouse on: click, scroll and drag', () => {
      view.setState({ hasMouse: !hasMouse });
      showNote(hasMouse ? 'mouse off' : 'mouse on; hold Shift to select text');
    }),
    entry(['theme', 'colours', 'colors', 'skin'], 'change the theme: auto, dark, light or high contrast', () =>
      showNote(`theme: ${nextTheme()}; "theme" in config.json keeps it`),
    ),
    ...(testNotification
      ? [
          entry(['notify', 'notifications', 'bell'], 'send a test notification', async () => {
            showNote('sending a test notification');
            showNote(await testNotification());
          }),
        ]
      : []),
    entry(['settings', 'preferences'], 'show where the settings are', () =>
      showNote('settings are in config.json; `talos-tui docs configuration` lists them'),
    ),
    ...(screen.deploy ? [] : [entry(['nodes', 'node', 'no'], 'go to the list of nodes', () => {}, 'table')]),
    ...shellOnlyCommands.map(({ names, description, args, isOfCluster }) => {
      const all = [names[0], ...args];
      const line = isOfCluster
        ? selectAdvise(screen.cluster())(asPlanned('talos-tui', ...all))
        : ['talos-tui', ...all].join(' ');
      return { ...entry(names, description, async () => showNote(await screen.exporter.copy(line, line))), line };
    }),
  ];
}

/** Keys for moving and leaving are left out, because pressing them is quicker than using the palette. */
export const isPaletteAction = ({ focus, footer, keys }: KeyBinding): boolean =>
  (footer !== null || !focus.includes('dialog')) && !keys.includes('escape');

/** If the binding's key was reassigned to something else, returns the key of the action list, which also has the action. */
const getBindingKeyLabel = ({ keys: [key] }: KeyBinding): string => (key ? formatKey(key) : keyLabel('actions', 'a'));

const getKeyLocation = (binding: KeyBinding, target: KeyboardFocus) => ({
  page: keyGroupByFocus[target],
  key: getBindingKeyLabel(binding),
});

/** With the key and its words, a hint fits a terminal of 80 columns. */
const maxHintColumns = 60;

/** Returns e.g. "press f to defragment this member", preceded by any step that must come first. */
function formatKeyHint(screen: Screen, binding: KeyBinding, target: KeyboardFocus): string {
  const short = shortenDescription(binding.description, null, maxHintColumns).text;
  const isOnPage = binding.focus.includes(getFocusBelowPalette(screen));
  const first = findRoute(screen, target)?.first ?? 'open its page';
  return isOnPage
    ? `press ${getBindingKeyLabel(binding)} to ${short}`
    : `first ${first}, then press ${getBindingKeyLabel(binding)}`;
}

const mapBindingsToCommands = (screen: Screen): ReadonlyMap<KeyBinding | undefined, string> =>
  new Map(actionCatalogue.map((entry) => [screen.bindingOf(entry.key, entry.focus), entry.commands(screen).join(' ')]));

/** In these views, the node table's keys still act on the same nodes as in the table, or on the open node. */
const nodeScopedFocuses: readonly KeyboardFocus[] = ['services', 'actions', ...tabPages];

/** Returns true if a key of `target` would act on the same rows as the view below the palette. */
const actsOnSameRows = (below: KeyboardFocus, target: KeyboardFocus): boolean =>
  target === below || (target === 'table' && nodeScopedFocuses.includes(below));

/** Builds the entries for the keys of the view below the palette, the node table and the services pane. */
function buildDirectEntries(
  screen: Screen,
  below: KeyboardFocus,
  actions: readonly KeyBinding[],
): ReadonlyMap<KeyBinding, PaletteEntry> {
  const commands = mapBindingsToCommands(screen);
  const entries = new Map<KeyBinding, PaletteEntry>();
  for (const target of new Set<KeyboardFocus>([below, 'table', 'services'])) {
    const isSame = actsOnSameRows(below, target);
    for (const binding of sortByUsage(actions, target)) {
      if (entries.has(binding)) continue;
      const onlyNavigates = binding.isRowAction === true && !isSame;
      entries.set(binding, {
        binding,
        id: `${target} ${binding.keys[0] ?? binding.name}`,
        keys: binding.keys.slice(0, 1).map(formatKey).join(''),
        description: binding.description,
        names: getBindingSearchNames(binding),
        context: commands.get(binding) ?? '',
        isHere: true,
        place: target,
        blocker: binding.unavailable?.(screen) ?? null,
        ...(onlyNavigates ? { there: getKeyLocation(binding, target) } : {}),
        run() {
          closePaletteAndFocus(screen, binding.keepsPage || (binding.isRowAction && isSame) ? below : target);
          if (onlyNavigates) screen.showNote(formatKeyHint(screen, binding, target));
          else binding.run(screen);
        },
      });
    }
  }
  return entries;
}

/** The entry opens the binding's page, or the view in which the user first chooses what that page should show. */
function buildOtherPageEntry(screen: Screen, below: KeyboardFocus, binding: KeyBinding): PaletteEntry | null {
  const target = binding.focus.find((focus) => findRoute(screen, focus) !== null);
  const route = target && findRoute(screen, target);
  const opener = route && screen.bindingOf(route.key, 'table');
  if (!target || !route || !opener) return null;
  const isSameNode = [target, below].every((focus) => tabPages.some((page) => page === focus));
  const tab = isSameNode ? getTabForPage(target as PageName) : null;
  const keys = [...opener.keys.slice(0, 1).map(formatKey), route.label].filter(Boolean).join(' then ');
  return {
    binding,
    id: `${target} ${binding.keys[0] ?? binding.name}`,
    keys: isSameNode ? (route.label ?? '⇥') : keys,
    description: binding.description,
    ...(binding.isPage ? {} : { there: getKeyLocation(binding, target) }),
    names: getBindingSearchNames(binding),
    context: target,
    isHere: binding.isPage === true,
    place: target,
    blocker: tab === null ? (opener.unavailable?.(screen) ?? null) : null,
    run() {
      if (tab === null) {
        closePaletteAndFocus(screen, 'table');
        opener.run(screen);
        route.followUp?.(screen);
      } else {
        closePage(screen);
        showTab(screen, tab);
      }
      if (binding.isPage) binding.run(screen);
      else screen.showNote(formatKeyHint(screen, binding, target));
    },
  };
}

/** Lists every action, including unavailable ones. Those of the current view come first, the most used on top. */
export function listPaletteEntries(screen: Screen): readonly PaletteEntry[] {
  const below = getFocusBelowPalette(screen);
  const actions = screen.bindings.filter(
    (binding) => isPaletteAction(binding) && (!binding.practice || screen.faults !== null),
  );
  const direct = buildDirectEntries(screen, below, actions);
  // `listTabEntries` already lists the node's pages, and the services pane has the keys of the services tab.
  const isListed = ({ isPage, focus, name = '' }: KeyBinding): boolean =>
    (isPage === true && focus.includes('node-overview')) || (focus[0] === 'node-services' && name.endsWith('-service'));
  const others = actions.filter((binding) => !direct.has(binding) && !isListed(binding));
  const { filter } = getPageViewState(screen, 'palette');
  const found = searchEntries(
    [
      ...direct.values(),
      ...(screen.deploy ? [] : listTabEntries(screen, below)),
      ...listKeylessEntries(screen, below),
      ...(screen.deploy ? [] : others.flatMap((binding) => buildOtherPageEntry(screen, below, binding) ?? [])),
    ],
    filter,
  );
  const goToNodes = () => closePaletteAndFocus(screen, 'table');
  return screen.deploy ? found : withK9sEntries({ screen, below, goToNodes }, found, filter);
}

/** Other pages have hundreds of keys, so they are listed only once something is typed. */
export function listVisibleEntries(screen: Screen): readonly PaletteEntry[] {
  const isSearching = getPageViewState(screen, 'palette').filter.trim() !== '';
  return listPaletteEntries(screen).filter(({ isHere }) => isHere || isSearching);
}

/** Falls back to the first entry if the selected one is no longer listed. */
export function getSelectedEntry(screen: Screen, entries: readonly PaletteEntry[]): PaletteEntry | undefined {
  const { cursor } = getPageViewState(screen, 'palette');
  return entries.find(({ id }) => id === cursor) ?? entries[0];
}
