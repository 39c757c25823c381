import type { TabName } from '../../views/sheet.ts';
import type { KeyBinding } from '../core/screen.ts';
import { getBindingId } from '../help/key-order.ts';

/** The displayed name comes first, then the synonyms that users of talosctl, kubectl, k9s and Linux type. */
export type PaletteEntryNames = readonly [name: string, ...synonyms: string[]];

/** Each key is a binding's first focus and its `getBindingId` value. An unlisted binding uses its own name. */
const searchNamesByBinding: Readonly<Record<string, PaletteEntryNames>> = {
  'table enter': ['open node', 'describe'],
  'table logs': ['logs', 'log', 'dmesg', 'kernel', 'tail'],
  'table health': ['doctor', 'health', 'problems', 'diagnose', 'popeye', 'pulse', 'pulses'],
  'table timeline': ['timeline', 'history', 'outages'],
  'table etcd': ['etcd', 'members', 'quorum'],
  'table compare': ['drift', 'diff', 'compare'],
  'table contexts': ['contexts', 'ctx', 'context', 'clusters', 'use-context'],
  'table upgrade': ['upgrade', 'update', 'upgrade-k8s'],
  'table extensions': ['extensions', 'extension', 'schematic', 'kernel arguments', 'drivers', 'iscsi', 'nvidia'],
  'table reboot': ['reboot', 'powercycle', 'restart node'],
  'table backup': ['backup', 'back up', 'etcd snapshot'],
  'table restore': ['restore', 'recover', 'etcd restore'],
  'table apply': ['apply', 'apply-config'],
  'table edit': ['edit config', 'edit'],
  'table cordon': ['cordon', 'uncordon'],
  'table drain': ['drain', 'evict'],
  'table shutdown': ['shutdown', 'poweroff', 'halt'],
  'table rollback': ['rollback', 'downgrade'],
  'table reset': ['reset', 'wipe'],
  'table support': ['support bundle', 'support'],
  'table renew-certificate': ['renew certificate', 'certificate', 'cert'],
  'table filter': ['filter', 'find', 'search'],
  'table reverse': ['reverse sort'],
  'table  ': ['mark', 'select'],
  'table tab': ['next pane'],
  'table backtab': ['previous pane'],
  'table help': ['help', 'keys', 'aliases'],
  'table quit': ['quit', 'exit'],
  'services  ': ['mark service'],
  'services enter': ['service log'],
  'services restart-service': ['restart service', 'restart'],
  'log save': ['save', 'screendump'],
  'log filter-log': ['filter', 'grep'],
  'log right': ['scroll right'],
  'log left': ['scroll left'],
  'log bottom': ['follow'],
  'etcd snapshot': ['snapshot', 'etcd snapshot'],
  'etcd hand-over': ['move leader', 'leader', 'leadership', 'forfeit', 'forfeit-leadership'],
  'etcd disarm': ['disarm', 'alarm'],
  'node-disks usage': ['usage', 'du', 'disk usage'],
  'node-files usage': ['directory sizes', 'usage', 'du'],
  'drift copy': ['copy patch', 'patch'],
  'target upgrade-k8s': ['upgrade-k8s', 'kubernetes', 'k8s'],
  'target 1': ['target'],
  'target 2': ['node order'],
  'target 3': ['preflight', 'checks'],
  'target 4': ['commands'],
  'target 5': ['run'],
};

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

/** A binding that is not in the table above is also found by its footer label and its name in config.json. */
export function getBindingSearchNames(binding: KeyBinding): PaletteEntryNames {
  const { name, footer, focus, description } = binding;
  const [brief = description] = description.split(/[;:,]/);
  const own = name?.replace(/^run-/, '').replaceAll('-', ' ') ?? footer ?? brief;
  const listed = searchNamesByBinding[`${focus[0]} ${getBindingId(binding)}`];
  if (listed) return listed;
  return [own, ...[name, footer].flatMap((word) => word ?? [])];
}
