import {
  createContainerLogSource,
  createHostedContainerLogSource,
  createServiceLogSource,
  createVirtualMachineLogSource,
} from '../../domain/logs/source.ts';
import type { ServiceVerb } from '../../domain/talos/service-verbs.ts';
import type { LinkTarget, SheetRow } from '../../views/sheet.ts';
import { defineServiceAction } from '../actions/commands.ts';
import { bindKeys, defineKeyAction, type KeyBinding, type Screen } from '../core/screen.ts';
import { explainNoServices } from '../core/services.ts';
import { getPageViewState, updatePageView } from '../pages/commands.ts';
import { showTab, showTabLog, updateTabChoices } from '../tabs/commands.ts';
import { showFolder, updateFilesChoices } from '../tabs/files-bindings.ts';
import { getSelectedSheetRow, getTabSheet } from '../tabs/tab-state.ts';

const getSelectedServiceId = (screen: Screen): string | null => getSelectedSheetRow(screen, 'services')?.key ?? null;

/** Reads all events of a service and shows them on the full page. */
function openServiceEvents(screen: Screen, opened: string): void {
  updateTabChoices(screen, 'services', { opened });
  updatePageView(screen, 'node-services', { cursor: opened, isWhole: true, top: 0 });
}

const withSelectedService = (act: (screen: Screen, service: string) => void) =>
  defineKeyAction((screen) => {
    const service = getSelectedServiceId(screen);
    return service === null ? explainNoServices(screen, getOpenNodeAddress(screen)) : () => act(screen, service);
  });

const getOpenNodeAddress = (screen: Screen): string => screen.view.getState().node.address ?? '';

function createServiceBinding(key: string, verb: ServiceVerb): KeyBinding {
  const description = `${verb} the selected service; asks first`;
  return { ...defineServiceAction(verb), keys: [key], focus: ['node-services'], description };
}

export const servicesTabBindings = bindKeys('node-services', [
  {
    keys: ['enter'],
    footer: 'events',
    footerNow: (screen) => (getPageViewState(screen, 'node-services').isWhole ? null : 'events'),
    description: 'show all events of the selected service',
    ...withSelectedService(openServiceEvents),
  },
  {
    name: 'logs',
    keys: ['L'],
    footer: 'log',
    description: 'open the selected service’s log',
    ...withSelectedService((screen, service) =>
      showTabLog(screen, createServiceLogSource(getOpenNodeAddress(screen), service)),
    ),
  },
  createServiceBinding('R', 'restart'),
  createServiceBinding('U', 'start'),
  createServiceBinding('x', 'stop'),
]);

export const disksBindings: readonly KeyBinding[] = [
  {
    name: 'usage',
    keys: ['enter', 'u'],
    focus: ['node-disks'],
    footer: 'usage',
    description: 'show disk usage by directory for the selected mount',
    searchNames: ['usage', 'du', 'disk usage'],
    ...defineKeyAction((screen) => {
      const path = getSelectedSheetRow(screen, 'disks')?.path;
      if (path === undefined) return 'only mounts have disk usage; move down to one';
      return () => {
        updateFilesChoices(screen, { mode: 'usage', sort: 'size' });
        showFolder(screen, path);
        showTab(screen, 'files');
      };
    }),
  },
];

/** If a pod is selected, returns its first container, preferring a running one. Any other row is returned as it is. */
function getSelectedContainer(screen: Screen): SheetRow | null {
  const row = getSelectedSheetRow(screen, 'containers');
  const rows = getTabSheet(screen, 'containers')?.sections.flatMap((section) => section.rows) ?? [];
  const own = rows.filter(({ key, depth }) => depth === 1 && key.startsWith(`${row?.key}:`));
  return own.find(({ tone }) => tone !== 'dim') ?? own[0] ?? row;
}

/** The log belongs to a Kubernetes container, a Talos service, or a container or virtual machine that Talos runs. */
function getSelectedRowLog(screen: Screen) {
  const row = getSelectedContainer(screen);
  const [kind, ...rest] = row?.key.split(':') ?? [];
  const id = rest.join(':');
  if (kind === 'talos') return createServiceLogSource(getOpenNodeAddress(screen), id);
  if (kind === 'hosted') return createHostedContainerLogSource(getOpenNodeAddress(screen), id);
  if (kind === 'vm') return createVirtualMachineLogSource(getOpenNodeAddress(screen), id);
  return kind === 'pod' && row?.depth === 1 ? createContainerLogSource(getOpenNodeAddress(screen), id) : null;
}

export const containersBindings: readonly KeyBinding[] = [
  {
    name: 'logs',
    keys: ['enter', 'L'],
    focus: ['node-containers'],
    footer: 'log',
    description: 'open the log of the selected pod or container',
    ...defineKeyAction((screen) => {
      const source = getSelectedRowLog(screen);
      return source ? () => showTabLog(screen, source) : 'this row has no container, so it has no log';
    }),
  },
];

function openDiagnosticTarget(screen: Screen, opens: LinkTarget): void {
  if ('log' in opens) {
    showTabLog(screen, createServiceLogSource(getOpenNodeAddress(screen), opens.log));
    return;
  }
  if ('type' in opens) updateTabChoices(screen, 'resources', { type: opens.type, id: opens.id, isWatched: false });
  showTab(screen, 'tab' in opens ? opens.tab : 'resources');
}

export const diagnosticsBindings: readonly KeyBinding[] = [
  {
    keys: ['enter'],
    focus: ['node-diagnostics'],
    footer: 'open',
    description: 'open the tab or log that explains the selected problem',
    ...defineKeyAction((screen) => {
      const opens = getSelectedSheetRow(screen, 'diagnostics')?.opens;
      return opens ? () => openDiagnosticTarget(screen, opens) : 'only problems can be opened; move up to one';
    }),
  },
];
