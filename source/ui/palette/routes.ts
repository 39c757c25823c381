import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import {
  deployPageNames,
  getTabForPage,
  isToolPage,
  type TabPage,
  type ToolPageName,
  tabPages,
  type WizardPage,
  wizardPages,
} from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import type { KeyName } from '../input/keys.ts';
import { openPage } from '../pages/commands.ts';
import { goToWizardPage } from '../pages/upgrade-view.ts';
import { showTab } from '../tabs/commands.ts';
import { getTabKey } from '../tabs/tab-bar.ts';

/** Describes how to reach a pane or page from the node table. */
interface NavigationRoute {
  /** This default key opens the target, or the view in which the user first chooses what the target should show. */
  readonly key: KeyName;
  /** This labels the second key to press, if the page has several parts. */
  readonly label?: string;
  /** Does what the second key would do. */
  readonly followUp?: (screen: Screen) => void;
  /** This names the step that the user must still take, if the route leads only part of the way. */
  readonly first?: string;
}

const routeToWizardPage = (page: WizardPage): NavigationRoute => ({
  key: 'u',
  label: String(wizardPages.indexOf(page) + 1),
  followUp: (screen) => goToWizardPage(screen, page),
});

function routeToNodeTab(page: TabPage): NavigationRoute {
  const tab = getTabForPage(page) ?? 'overview';
  return { key: 'enter', label: getTabKey(tab) ?? '⇥', followUp: (screen) => showTab(screen, tab) };
}

const buildRouteTable = <Place extends KeyboardFocus>(
  targets: readonly Place[],
  getRoute: (target: Place) => NavigationRoute | null,
) => Object.fromEntries(targets.map((target) => [target, getRoute(target)])) as Record<Place, NavigationRoute | null>;

/** The route is null for the node table itself, for prompts and for the deployment pages. */
const routesByFocus: Readonly<Record<Exclude<KeyboardFocus, ToolPageName>, NavigationRoute | null>> = {
  table: null,
  services: null,
  palette: null,
  quit: null,
  pull: null,
  rehearsal: null,
  ...buildRouteTable(deployPageNames, () => null),
  log: { key: 'l' },
  logs: { key: 'l', first: 'show the log full screen' },
  line: { key: 'l', first: 'open a line' },
  patterns: { key: 'l', label: 'c', followUp: (screen) => openPage(screen, 'patterns') },
  mutes: { key: 'M' },
  sources: { key: 'L' },
  dialog: { key: '?' },
  faults: { key: 'F' },
  target: routeToWizardPage('target'),
  plan: routeToWizardPage('nodes'),
  preflight: routeToWizardPage('preflight'),
  sheet: routeToWizardPage('preflight'),
  commands: routeToWizardPage('commands'),
  run: { ...routeToWizardPage('run'), first: 'start a run' },
  report: { ...routeToWizardPage('run'), first: 'finish the run' },
  manifests: { key: 'u', label: 'm', followUp: (screen) => openPage(screen, 'manifests') },
  'share-parts': { key: 'H', first: 'open the list of parts' },
  versions: { key: 'c', first: 'open the lines with other versions' },
  actions: { key: 'a' },
  action: { key: 'a', first: 'choose an action' },
  power: { key: 'a', first: 'choose an action' },
  'recovery-plan': { key: 'b' },
  recovery: { key: 'b', first: 'start a backup, a restore or a replacement' },
  ...buildRouteTable<ViewName>(viewNames, (name) => ({ key: getViewDefinition(name).key })),
  ...buildRouteTable(tabPages, routeToNodeTab),
};

export function findRoute(screen: Screen, target: KeyboardFocus): NavigationRoute | null {
  if (!isToolPage(target)) return routesByFocus[target];
  const key = screen.pageControls(target).bindings?.find(({ focus }) => focus.includes('table'))?.keys[0];
  return key === undefined ? null : { key };
}
