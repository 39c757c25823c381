import { tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import { type ViewName, viewNames } from '../../views/views.ts';
import {
  type DeployPageName,
  deployPageNames,
  type TabPage,
  type ToolPageName,
  toolPageNames,
} from '../core/page-names.ts';
import type { KeyBinding } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';

type DeployKeyGroup = DeployPageName extends `deploy-${infer Page}` ? `deploy: ${Page}` : never;

/** Returns a name such as "deploy: machines". */
const toDeployKeyGroup = (page: DeployPageName): DeployKeyGroup => page.replace('-', ': ') as DeployKeyGroup;

/** The sections of the help and the README, in order. */
export const keyGroups = [
  'nodes',
  'services',
  'log',
  'log line',
  'log picker',
  'log patterns',
  'node',
  ...tabNames.map((tab) => `node: ${tabTitles[tab]}` as const),
  'actions',
  'action',
  'power',
  ...viewNames,
  'drift: versions',
  'mutes',
  'backup and restore',
  'backup and restore: steps',
  ...toolPageNames,
  'share: parts',
  'upgrade',
  'upgrade: target',
  'upgrade: nodes',
  'upgrade: checks',
  'upgrade: commands',
  'upgrade: pull',
  'upgrade: run',
  'upgrade: report',
  'upgrade: manifests',
  'deploy',
  ...deployPageNames.map(toDeployKeyGroup),
  'pages',
  'quit',
  'practice',
  'everywhere',
] as const;
export type KeyGroup = (typeof keyGroups)[number];

export const keyGroupByFocus: Readonly<Record<KeyboardFocus, KeyGroup>> = {
  table: 'nodes',
  services: 'services',
  log: 'log',
  logs: 'log',
  sources: 'log picker',
  line: 'log line',
  patterns: 'log patterns',
  dialog: 'pages',
  faults: 'practice',
  rehearsal: 'practice',
  target: 'upgrade: target',
  plan: 'upgrade: nodes',
  preflight: 'upgrade: checks',
  commands: 'upgrade: commands',
  sheet: 'upgrade',
  pull: 'upgrade: pull',
  run: 'upgrade: run',
  report: 'upgrade: report',
  manifests: 'upgrade: manifests',
  quit: 'quit',
  actions: 'actions',
  action: 'action',
  power: 'power',
  'recovery-plan': 'backup and restore',
  recovery: 'backup and restore: steps',
  'share-parts': 'share: parts',
  mutes: 'mutes',
  versions: 'drift: versions',
  palette: 'pages',
  ...(Object.fromEntries(deployPageNames.map((page) => [page, toDeployKeyGroup(page)])) as Record<
    DeployPageName,
    KeyGroup
  >),
  ...(Object.fromEntries([...viewNames, ...toolPageNames].map((name) => [name, name])) as Record<
    ViewName | ToolPageName,
    KeyGroup
  >),
  ...(Object.fromEntries(tabNames.map((tab) => [`node-${tab}`, `node: ${tabTitles[tab]}`])) as Record<
    TabPage,
    KeyGroup
  >),
};

/** Returns one help group for each focus of the binding, or a single shared group if it works on many pages. */
export function getKeyGroups({ focus, practice }: KeyBinding): readonly KeyGroup[] {
  if (practice) return ['practice'];
  const isElsewhere = focus.includes('log') || focus.includes('dialog');
  if (focus.includes('table') && focus.includes('services') && isElsewhere) return ['everywhere'];
  // The key works on all general pages.
  if (focus.includes('etcd') && focus.includes('kubeconfig')) return ['pages'];
  if (focus.includes('deploy-machines') && focus.includes('deploy-run')) return ['deploy'];
  // The key works on several wizard pages.
  if (focus.includes('target') && focus.includes('preflight')) return ['upgrade'];
  const isOnAllTabs = focus.includes('node-overview') && focus.includes('node-security');
  const getGroup = (owner: KeyboardFocus): KeyGroup =>
    isOnAllTabs && owner.startsWith('node-') ? 'node' : keyGroupByFocus[owner];
  return [...new Set(focus.map(getGroup))];
}
