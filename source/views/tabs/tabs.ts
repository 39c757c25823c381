import { etcdTab } from '../etcd.ts';
import type { TabName } from '../sheet.ts';
import { configurationTab } from './configuration-tab.ts';
import { containersTab } from './containers-tab.ts';
import { diagnosticsTab } from './diagnostics-tab.ts';
import { disksTab } from './disks-tab.ts';
import { eventsTab } from './events-tab.ts';
import { filesTab } from './files-tab.ts';
import { imagesTab } from './images-tab.ts';
import { networkTab } from './network-tab.ts';
import { overviewTab } from './overview-tab.ts';
import { processesTab } from './processes-tab.ts';
import { resourcesTab } from './resources-tab.ts';
import { securityTab } from './security-tab.ts';
import { servicesTab } from './services-tab.ts';

/** The node screen shows the tabs in this order. */
export const tabsByName = {
  overview: overviewTab,
  services: servicesTab,
  disks: disksTab,
  processes: processesTab,
  containers: containersTab,
  etcd: etcdTab,
  network: networkTab,
  configuration: configurationTab,
  files: filesTab,
  images: imagesTab,
  diagnostics: diagnosticsTab,
  resources: resourcesTab,
  events: eventsTab,
  security: securityTab,
} as const satisfies Record<TabName, unknown>;

export const tabNames = Object.keys(tabsByName) as readonly TabName[];

export const tabTitles = Object.fromEntries(tabNames.map((name) => [name, tabsByName[name].title ?? name])) as Readonly<
  Record<TabName, string>
>;
