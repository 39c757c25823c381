import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import { deployPages, type TabPage, tabOfPage, tabPages, type WizardPage, wizardPages } from '../core/page-names.ts';
import type { Screen } from '../core/screen.ts';
import type { Focus } from '../core/view-state.ts';
import type { Key } from '../input/keys.ts';
import { openPage } from '../pages/commands.ts';
import { goToPage } from '../pages/upgrade-view.ts';
import { showTab } from '../tabs/commands.ts';
import { keyOfTab } from '../tabs/tab-bar.ts';

/** Describes how to reach a pane or page from the node table. */
interface NavigationRoute {
  /** This default key opens the target, or the view in which the user chooses the target's subject. */
  readonly key: Key;
  /** This labels the second key to press, if the page has several parts. */
  readonly label?: string;
  /** Does what the second key would do. */
  readonly goOn?: (screen: Screen) => void;
  /** This names the step that the user must still take, if the route leads only part of the way. */
  readonly first?: string;
}

const inWizard = (page: WizardPage): NavigationRoute => ({
  key: 'u',
  label: String(wizardPages.indexOf(page) + 1),
  goOn: (screen) => goToPage(screen, page),
});

function inNode(page: TabPage): NavigationRoute {
  const tab = tabOfPage(page) ?? 'overview';
  return { key: 'enter', label: keyOfTab(tab) ?? '⇥', goOn: (screen) => showTab(screen, tab) };
}

const record = <Place extends Focus>(places: readonly Place[], getRoute: (place: Place) => NavigationRoute | null) =>
  Object.fromEntries(places.map((place) => [place, getRoute(place)])) as Record<Place, NavigationRoute | null>;

/** The route is null for the node table itself, for prompts and for the deployment pages. */
export const ways: Readonly<Record<Focus, NavigationRoute | null>> = {
  table: null,
  services: null,
  palette: null,
  quit: null,
  pull: null,
  rehearsal: null,
  ...record(deployPages, () => null),
  log: { key: 'l' },
  logs: { key: 'l', first: 'show the log full screen' },
  line: { key: 'l', first: 'open a line' },
  sources: { key: 'L' },
  dialog: { key: '?' },
  faults: { key: 'F' },
  target: inWizard('target'),
  plan: inWizard('nodes'),
  preflight: inWizard('preflight'),
  sheet: inWizard('preflight'),
  commands: inWizard('commands'),
  run: { ...inWizard('run'), first: 'start a run' },
  report: { ...inWizard('run'), first: 'finish the run' },
  manifests: { key: 'u', label: 'm', goOn: (screen) => openPage(screen, 'manifests') },
  actions: { key: 'a' },
  action: { key: 'a', first: 'choose an action' },
  power: { key: 'a', first: 'choose an action' },
  'recovery-plan': { key: 'b' },
  recovery: { key: 'b', first: 'start a backup, a restore or a replacement' },
  kubeconfig: { key: 'K' },
  support: { key: 'B' },
  certificate: { key: 'N' },
  ...record<ViewName>(viewNames, (name) => ({ key: getViewDefinition(name).key })),
  ...record(tabPages, inNode),
};
