import type { TabName } from '../../views/sheet.ts';
import type { TabChoices } from '../../views/tabs/tab.ts';

export interface TabRequest {
  readonly tab: TabName;
  /** The key of the only section to print, or null for all sections. */
  readonly section: string | null;
  readonly choices: TabChoices;
  /** Node names or addresses. An empty list means all nodes. */
  readonly nodes: readonly string[];
}

const tableTabNames = [
  'configuration',
  'containers',
  'disks',
  'files',
  'images',
  'network',
  'processes',
  'resources',
] as const;

export type TableTabName = (typeof tableTabNames)[number];

/** Such a tab only shows what it reads, so its command needs no engine. */
export const isTableTab = (tab: TabName): tab is TableTabName => tableTabNames.some((name) => name === tab);
