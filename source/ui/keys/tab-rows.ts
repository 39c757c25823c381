import { containerLogSource, serviceLogSource } from '../../domain/logs/source.ts';
import type { ServiceVerb } from '../../domain/service-verbs.ts';
import type { Opens, SheetRow } from '../../views/sheet.ts';
import { beginService, findServiceActionBlocker } from '../actions/commands.ts';
import { type Binding, planned, type Screen } from '../core/screen.ts';
import { noServicesText } from '../core/services.ts';
import { changePage, pageView } from '../pages/commands.ts';
import { chooseInTab, showTab, showTabLog } from '../tabs/commands.ts';
import { chooseFiles, showFolder } from '../tabs/files-bindings.ts';
import { getTabSheet, sheetRowAtCursor } from '../tabs/tab-state.ts';

const getSelectedServiceId = (screen: Screen): string | null => sheetRowAtCursor(screen, 'services')?.key ?? null;

/** Reads all events of a service and shows them on the full page. */
function openEvents(screen: Screen, opened: string): void {
  chooseInTab(screen, 'services', { opened });
  changePage(screen, 'node-services', { cursor: opened, isWhole: true, top: 0 });
}

const toService = (act: (screen: Screen, service: string) => void) =>
  planned((screen) => {
    const service = getSelectedServiceId(screen);
    return service === null ? noServicesText(screen, getOpenNodeAddress(screen)) : () => act(screen, service);
  });

const getOpenNodeAddress = (screen: Screen): string => screen.view.getState().node.address ?? '';

function order(key: string, verb: ServiceVerb): Binding {
  return {
    name: `${verb}-service`,
    yields: true,
    keys: [key],
    focus: ['node-services'],
    footer: verb,
    description: `${verb} the selected service; asks first`,
    unavailable: (screen) => findServiceActionBlocker(screen, verb),
    run: (screen) => beginService(screen, verb),
  };
}

export const servicesBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['node-services'],
    footer: 'events',
    footerNow: (screen) => (pageView(screen, 'node-services').isWhole ? null : 'events'),
    description: 'show all events of the selected service',
    ...toService(openEvents),
  },
  {
    name: 'logs',
    keys: ['L'],
    focus: ['node-services'],
    footer: 'log',
    description: 'open the selected service’s log',
    ...toService((screen, service) => showTabLog(screen, serviceLogSource(getOpenNodeAddress(screen), service))),
  },
  order('R', 'restart'),
  order('U', 'start'),
  order('x', 'stop'),
];

export const disksBindings: readonly Binding[] = [
  {
    name: 'usage',
    keys: ['enter', 'u'],
    focus: ['node-disks'],
    footer: 'usage',
    description: 'show disk usage by directory for the selected mount',
    ...planned((screen) => {
      const path = sheetRowAtCursor(screen, 'disks')?.path;
      if (path === undefined) return 'only mounts have disk usage; move down to one';
      return () => {
        chooseFiles(screen, { mode: 'usage', sort: 'size' });
        showFolder(screen, path);
        showTab(screen, 'files');
      };
    }),
  },
];

/** For a pod, returns its first running container, or else its first container. Otherwise returns the selected row. */
function containerAtCursor(screen: Screen): SheetRow | null {
  const row = sheetRowAtCursor(screen, 'containers');
  const rows = getTabSheet(screen, 'containers')?.sections.flatMap((section) => section.rows) ?? [];
  const own = rows.filter(({ key, depth }) => depth === 1 && key.startsWith(`${row?.key}:`));
  return own.find(({ tone }) => tone !== 'dim') ?? own[0] ?? row;
}

/** The log belongs to either a Kubernetes container or a Talos service. */
function logAtCursor(screen: Screen) {
  const row = containerAtCursor(screen);
  const [kind, ...rest] = row?.key.split(':') ?? [];
  const id = rest.join(':');
  if (kind === 'talos') return serviceLogSource(getOpenNodeAddress(screen), id);
  return kind === 'pod' && row?.depth === 1 ? containerLogSource(getOpenNodeAddress(screen), id) : null;
}

export const containersBindings: readonly Binding[] = [
  {
    name: 'logs',
    keys: ['enter', 'L'],
    focus: ['node-containers'],
    footer: 'log',
    description: 'open the log of the selected pod or container',
    ...planned((screen) => {
      const source = logAtCursor(screen);
      return source ? () => showTabLog(screen, source) : 'this row has no container, so it has no log';
    }),
  },
];

function openPlace(screen: Screen, opens: Opens): void {
  if ('log' in opens) {
    showTabLog(screen, serviceLogSource(getOpenNodeAddress(screen), opens.log));
    return;
  }
  if ('type' in opens) chooseInTab(screen, 'resources', { type: opens.type, id: opens.id, isWatched: false });
  showTab(screen, 'tab' in opens ? opens.tab : 'resources');
}

export const diagnosticsBindings: readonly Binding[] = [
  {
    keys: ['enter'],
    focus: ['node-diagnostics'],
    footer: 'open',
    description: 'open the tab or log that explains the selected problem',
    ...planned((screen) => {
      const opens = sheetRowAtCursor(screen, 'diagnostics')?.opens;
      return opens ? () => openPlace(screen, opens) : 'only problems can be opened; move up to one';
    }),
  },
];
