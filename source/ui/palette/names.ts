import type { TabName } from '../../views/sheet.ts';
import type { PaletteEntryNames } from '../../views/view.ts';
import type { KeyBinding } from '../core/screen.ts';

const searchNamesByTab: Readonly<Partial<Record<TabName, PaletteEntryNames>>> = {
  overview: ['overview', 'dashboard', 'time', 'version', 'hardware'],
  services: ['services', 'svc', 'service'],
  disks: ['disks', 'mounts', 'volumes', 'df'],
  processes: ['processes', 'ps', 'top', 'stats', 'memory', 'cpu'],
  containers: ['containers', 'pods', 'pod', 'po'],
  etcd: ['etcd member'],
  network: ['network', 'links', 'addresses', 'routes', 'resolvers', 'connections', 'netstat', 'dns', 'ip'],
  configuration: ['config', 'configuration', 'machineconfig', 'mc', 'cfg'],
  files: ['files', 'ls', 'list', 'read'],
  images: ['images', 'image'],
  resources: ['resources', 'get', 'yaml'],
};

export const getTabSearchNames = (tab: TabName): PaletteEntryNames => searchNamesByTab[tab] ?? [tab];

/** A binding without `searchNames` is found by its footer label and its name in config.json. */
export function getBindingSearchNames({ searchNames, name, footer, description }: KeyBinding): PaletteEntryNames {
  if (searchNames) return searchNames;
  const own = name?.replace(/^run-/, '').replaceAll('-', ' ') ?? footer ?? description;
  return [own, ...[name, footer].flatMap((word) => word ?? [])];
}
