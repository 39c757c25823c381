import { filterSheet } from '../../views/sheet.ts';
import type { PaletteEntryNames } from '../../views/view.ts';
import { getViewDefinition, type ViewName, viewNames } from '../../views/views.ts';
import type { Screen } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { closePage, updatePageView } from '../pages/commands.ts';
import { getViewInput } from '../pages/view-table.ts';
import { openView } from '../views/commands.ts';
import type { PaletteEntry } from './search.ts';

interface PaletteContext {
  readonly screen: Screen;
  readonly below: KeyboardFocus;
  /** Closes the palette and all pages. */
  readonly goToNodes: () => void;
}

/** The first name is shown. The others are Kubernetes' resources and k9s' actions that have no page here. */
const kubectlNames: PaletteEntryNames = [
  'kubectl',
  ...['services', 'service', 'svc', 'ingresses', 'ingress', 'ing', 'endpoints', 'ep', 'events', 'ev'],
  ...['secrets', 'secret', 'configmaps', 'configmap', 'cm', 'jobs', 'job', 'cronjobs', 'cronjob', 'cj'],
  ...['replicasets', 'rs', 'hpa', 'crds', 'crd', 'helm', 'xray', 'portforwards', 'port-forward', 'pf'],
  ...['edit', 'delete', 'scale', 'restart', 'exec', 'shell', 'yaml'],
];

const kubectlNote = 'only apps are shown, with their Services and warnings; kubectl does the rest';

function buildKubectlEntry({ screen, below }: PaletteContext): PaletteEntry {
  return {
    id: 'kubectl',
    keys: '',
    description: kubectlNote,
    names: kubectlNames,
    context: '',
    isHere: false,
    place: below,
    blocker: null,
    run() {
      closePage(screen);
      screen.showNote(kubectlNote);
    },
  };
}

function buildFilteredEntry({ screen, goToNodes }: PaletteContext, name: ViewName, filter: string): PaletteEntry {
  const { title, keyName, searchNames } = getViewDefinition(name);
  const opener = screen.bindings.find((binding) => binding.name === keyName && binding.focus.includes('table'));
  return {
    id: `filtered ${name}`,
    keys: '',
    description: `filter the ${title.toLowerCase()} by ${filter}`,
    names: searchNames ?? [name],
    context: '',
    isHere: true,
    place: 'table',
    blocker: opener?.unavailable?.(screen) ?? null,
    run() {
      goToNodes();
      openView(screen, name);
      updatePageView(screen, name, { filter });
    },
  };
}

function hasMatchingRow(screen: Screen, name: ViewName, filter: string): boolean {
  const table = getViewDefinition(name).table(getViewInput(screen, name));
  return filterSheet({ summary: '', sections: [table], notes: [] }, filter).sections.some(
    ({ rows }) => rows.length > 0,
  );
}

/**
 * Adds what people type in k9s to the search results. `pods kube-system` and `pods /web` filter a list. On the list of
 * applications, `svc` or `edit` mean Kubernetes, and must not lead to the node's services or configuration.
 */
export function withK9sEntries(
  context: PaletteContext,
  found: readonly PaletteEntry[],
  query: string,
): readonly PaletteEntry[] {
  const [typed = '', ...rest] = query.trim().split(/\s+/);
  const word = typed.toLowerCase();
  const filter = rest.join(' ').replace(/^\//, '');
  const view = viewNames.find((name) => {
    const definition = getViewDefinition(name);
    return definition.filter !== undefined && definition.searchNames?.includes(word);
  });
  if (view && filter !== '') {
    const entry = buildFilteredEntry(context, view, filter);
    return hasMatchingRow(context.screen, view, filter) ? [entry, ...found] : [...found, entry];
  }
  if (!kubectlNames.includes(word)) return found;
  const entry = buildKubectlEntry(context);
  const isMeant = context.below === 'apps' || !found.some(({ names }) => names.join(' ').split(' ').includes(word));
  return isMeant ? [entry, ...found] : [...found, entry];
}
