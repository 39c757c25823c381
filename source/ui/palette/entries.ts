import { talosTuiLine } from '../../domain/command-line.ts';
import { actionKeyLabel, formatKey } from '../../domain/own-keys.ts';
import { tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import { catalogue } from '../actions/actions-page.ts';
import { focusPane } from '../core/commands.ts';
import { type PageName, tabOfPage, tabPages } from '../core/page-names.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { type Focus, getFocus } from '../core/view-state.ts';
import { keysByUse } from '../help/key-order.ts';
import { groupOfFocus } from '../help/key-words.ts';
import { closeAllPages, closePage, pageView } from '../pages/commands.ts';
import { leaveLog, openNode, showTab } from '../tabs/commands.ts';
import { keyOfTab } from '../tabs/tab-bar.ts';
import { type EntryNames, namesOfBinding, namesOfTab } from './names.ts';
import { bestFirst, type Findable } from './search.ts';
import { shellCommands } from './shell-commands.ts';
import { ways } from './ways.ts';

/** An entry runs a key binding of the current view, the node table, the services pane or another page. */
export interface PaletteEntry extends Findable {
  readonly id: string;
  /** This is missing if the entry has no key. */
  readonly binding?: Binding;
  /** This is the pane or page on which the key works. */
  readonly place: Focus;
  /** This is the reason why the entry is unavailable, or null if it is available. */
  readonly blocker: string | null;
  /** This is set if the entry only opens a page, and names the page and the key to press there. */
  readonly there?: { readonly page: string; readonly key: string };
  /** An entry without a page copies this command line. */
  readonly line?: string;
  /** Runs the action or, if it belongs to another page, opens that page and names the key. */
  readonly run: () => void;
}

/** Returns the pane or page that gets the focus once the palette is closed. */
export function placeBelow({ view }: Screen): Focus {
  const state = view.getState();
  return getFocus({ ...state, pages: state.pages.filter((name) => name !== 'palette') });
}

/** Closes the palette. All other pages close too, unless the target is directly below the palette. */
function goTo(screen: Screen, place: Focus): void {
  if (place === placeBelow(screen)) {
    closePage(screen);
    return;
  }
  closeAllPages(screen);
  leaveLog(screen);
  focusPane(screen, place === 'services' ? 'services' : 'table');
}

/** Lists the node tabs that no single key opens from the current view. */
function tabEntries(screen: Screen, below: Focus): readonly PaletteEntry[] {
  const isNode = tabPages.some((page) => page === below);
  // The filter may hide the open node from the table, which then has another node selected.
  const address = isNode ? screen.view.getState().node.address : screen.selectedId();
  const tabs = isNode ? tabNames.filter((tab) => keyOfTab(tab) === null) : tabNames;
  return tabs.map((tab) => ({
    id: `tab ${tab}`,
    keys: isNode ? '⇥' : `↵ then ${keyOfTab(tab) ?? '⇥'}`,
    description: `open the ${tabTitles[tab]} tab of the selected node`,
    names: namesOfTab(tab),
    context: '',
    isHere: true,
    place: isNode ? below : 'table',
    blocker: address === null ? 'no nodes to show' : null,
    run() {
      goTo(screen, isNode ? below : 'table');
      if (address !== null) openNode(screen, address, tab);
    },
  }));
}

/** These actions have no key because few people need them often. */
function keylessEntries(screen: Screen, below: Focus): readonly PaletteEntry[] {
  const { view, showNote, nextTheme } = screen;
  const { hasMouse } = view.getState();
  const entry = (names: EntryNames, description: string, run: () => void, place = below): PaletteEntry => ({
    id: names[0],
    keys: '',
    description,
    names,
    context: '',
    isHere: true,
    place,
    blocker: null,
    run() {
      goTo(screen, place);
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
    entry(['settings', 'preferences'], 'show where the settings are', () =>
      showNote('settings are in config.json; `talos-tui docs configuration` lists them'),
    ),
    ...(screen.deploy ? [] : [entry(['nodes', 'node', 'no'], 'go to the list of nodes', () => {}, 'table')]),
    ...shellCommands.map(({ names, description, words, isOfCluster }) => {
      const all = [names[0], ...words];
      const line = isOfCluster ? talosTuiLine(...all) : ['talos-tui', ...all].join(' ');
      return { ...entry(names, description, async () => showNote(await screen.exporter.copy(line, line))), line };
    }),
  ];
}

/** Keys for moving and leaving are left out, because pressing them is quicker than using the palette. */
export const isAction = ({ focus, footer, keys }: Binding): boolean =>
  (footer !== null || !focus.includes('dialog')) && !keys.includes('escape');

/** If the user has reassigned the key, returns the key of the action list, which also offers the action. */
const keyFor = ({ keys: [key] }: Binding): string => (key ? formatKey(key) : actionKeyLabel('actions', 'a'));

const getKeyLocation = (binding: Binding, place: Focus) => ({ page: groupOfFocus[place], key: keyFor(binding) });

/** Returns e.g. "press f to defragment this member", preceded by any step that must come first. */
function formatKeyHint(screen: Screen, binding: Binding, place: Focus): string {
  const [short = ''] = binding.description.split(/[;:,]/);
  const isThere = binding.focus.includes(placeBelow(screen));
  const first = ways[place]?.first ?? 'open its page';
  return isThere ? `press ${keyFor(binding)} to ${short}` : `first ${first}, then press ${keyFor(binding)}`;
}

/** Maps each binding to the talosctl and kubectl commands that it stands for. */
const mapBindingsToCommands = (screen: Screen): ReadonlyMap<Binding | undefined, string> =>
  new Map(catalogue.map((entry) => [screen.bindingOf(entry.key, entry.focus), entry.commands(screen).join(' ')]));

/** In these views, the table's keys also act on the table's nodes, or on the node that is open. */
const ofNodes: readonly Focus[] = ['services', 'actions', ...tabPages];

/** Returns true if a key of `target` would act on the same rows as the view below the palette. */
const hasItsRows = (below: Focus, place: Focus): boolean =>
  place === below || (place === 'table' && ofNodes.includes(below));

/** Builds the entries for the keys of the view below the palette, the node table and the services pane. */
function nearEntries(screen: Screen, below: Focus, actions: readonly Binding[]): ReadonlyMap<Binding, PaletteEntry> {
  const commands = mapBindingsToCommands(screen);
  const entries = new Map<Binding, PaletteEntry>();
  for (const place of new Set<Focus>([below, 'table', 'services'])) {
    const isSame = hasItsRows(below, place);
    for (const binding of keysByUse(actions, place)) {
      if (entries.has(binding)) continue;
      const leads = binding.isRowAction === true && !isSame;
      entries.set(binding, {
        binding,
        id: `${place} ${binding.keys[0] ?? binding.name}`,
        keys: binding.keys.slice(0, 1).map(formatKey).join(''),
        description: binding.description,
        names: namesOfBinding(binding),
        context: commands.get(binding) ?? '',
        isHere: true,
        place,
        blocker: binding.unavailable?.(screen) ?? null,
        ...(leads ? { there: getKeyLocation(binding, place) } : {}),
        run() {
          goTo(screen, binding.isRowAction && isSame ? below : place);
          if (leads) screen.showNote(formatKeyHint(screen, binding, place));
          else binding.run(screen);
        },
      });
    }
  }
  return entries;
}

/** The entry opens the binding's page, or the view in which the user chooses that page's subject. */
function farEntry(screen: Screen, below: Focus, binding: Binding): PaletteEntry | null {
  const place = binding.focus.find((one) => ways[one] !== null);
  const route = place && ways[place];
  const opener = route && screen.bindingOf(route.key, 'table');
  if (!place || !route || !opener) return null;
  const isSameNode = [place, below].every((one) => tabPages.some((page) => page === one));
  const tab = isSameNode ? tabOfPage(place as PageName) : null;
  const keys = [...opener.keys.slice(0, 1).map(formatKey), route.label].filter(Boolean).join(' then ');
  return {
    binding,
    id: `${place} ${binding.keys[0] ?? binding.name}`,
    keys: isSameNode ? (route.label ?? '⇥') : keys,
    description: binding.description,
    ...(binding.isPage ? {} : { there: getKeyLocation(binding, place) }),
    names: namesOfBinding(binding),
    context: place,
    isHere: binding.isPage === true,
    place,
    blocker: tab === null ? (opener.unavailable?.(screen) ?? null) : null,
    run() {
      if (tab === null) {
        goTo(screen, 'table');
        opener.run(screen);
        route.goOn?.(screen);
      } else {
        closePage(screen);
        showTab(screen, tab);
      }
      if (binding.isPage) binding.run(screen);
      else screen.showNote(formatKeyHint(screen, binding, place));
    },
  };
}

/** Lists every action, including unavailable ones. Those of the current view come first, the most used on top. */
export function paletteEntries(screen: Screen): readonly PaletteEntry[] {
  const below = placeBelow(screen);
  const actions = screen.bindings.filter(
    (binding) => isAction(binding) && (!binding.practice || screen.faults !== null),
  );
  const near = nearEntries(screen, below, actions);
  // `listTabEntries` already lists the node's pages, and the services pane has the keys of the services tab.
  const isListed = ({ isPage, focus, name = '' }: Binding): boolean =>
    (isPage === true && focus.includes('node-overview')) || (focus[0] === 'node-services' && name.endsWith('-service'));
  const others = actions.filter((binding) => !near.has(binding) && !isListed(binding));
  const { filter } = pageView(screen, 'palette');
  return bestFirst(
    [
      ...near.values(),
      ...(screen.deploy ? [] : tabEntries(screen, below)),
      ...keylessEntries(screen, below),
      ...(screen.deploy ? [] : others.flatMap((binding) => farEntry(screen, below, binding) ?? [])),
    ],
    filter,
  );
}

/** Other pages have hundreds of keys, so they are listed only once something is typed. */
export function listedEntries(screen: Screen): readonly PaletteEntry[] {
  const isSearching = pageView(screen, 'palette').filter.trim() !== '';
  return paletteEntries(screen).filter(({ isHere }) => isHere || isSearching);
}

/** Falls back to the first entry if the selected one is no longer listed. */
export function entryAtCursor(screen: Screen, entries: readonly PaletteEntry[]): PaletteEntry | undefined {
  const { cursor } = pageView(screen, 'palette');
  return entries.find(({ id }) => id === cursor) ?? entries[0];
}
