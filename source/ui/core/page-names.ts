import type { TabName } from '../../views/sheet.ts';
import { tabNames } from '../../views/tabs/tabs.ts';
import { viewNames } from '../../views/views.ts';

/** In their order. */
export const deployPages = ['deploy-machines', 'deploy-choices', 'deploy-files', 'deploy-run'] as const;

export type DeployPage = (typeof deployPages)[number];

/** Each tab of the node screen is a page with its own position and filter. */
export type TabPage = `node-${TabName}`;

export const tabPages: readonly TabPage[] = tabNames.map((name): TabPage => `node-${name}`);

export const pageOfTab = (tab: TabName): TabPage => `node-${tab}`;

const everydayPages = [
  'actions',
  'action',
  'power',
  ...viewNames,
  'recovery-plan',
  'recovery',
  'kubeconfig',
  'support',
  'certificate',
  'manifests',
  'palette',
] as const;

/** The steps of the upgrade wizard and of a run. At most one of them is open. */
export const stepPages = ['target', 'plan', 'preflight', 'commands', 'run', 'report'] as const;

/** With what opens on top of a step: the details of its row, and the question about pulling images. */
const ofWizard = [...stepPages, 'sheet', 'pull'] as const;

export const isWizardPage = (page: PageName): boolean => ofWizard.some((one) => one === page);

/** The pages of the daily commands, of the wizard, of a deployment, and the tabs of the node screen. The top page gets the keys. */
export const pageNames = [...everydayPages, ...ofWizard, ...tabPages, ...deployPages] as const;

export type PageName = (typeof pageNames)[number];

/** The tab of a page; null for any other page. */
export function tabOfPage(page: PageName | undefined | null): TabName | null {
  const at = (tabPages as readonly string[]).indexOf(page ?? '');
  return tabNames[at] ?? null;
}

export const wizardPages = ['target', 'nodes', 'preflight', 'commands', 'run'] as const;

export type WizardPage = (typeof wizardPages)[number];
