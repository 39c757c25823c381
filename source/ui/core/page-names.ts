import type { TabName } from '../../views/sheet.ts';
import { tabNames } from '../../views/tabs/tabs.ts';
import { viewNames } from '../../views/views.ts';

/** The pages are listed in the order in which they are shown. */
export const deployPageNames = ['deploy-machines', 'deploy-choices', 'deploy-files', 'deploy-run'] as const;

export type DeployPageName = (typeof deployPageNames)[number];

/** Each tab of the node screen is a page with its own position and filter. */
export type TabPage = `node-${TabName}`;

export const tabPages: readonly TabPage[] = tabNames.map((name): TabPage => `node-${name}`);

export const toTabPageName = (tab: TabName): TabPage => `node-${tab}`;

/** A tool page opens with one key from the node table, and has its own section in the help. */
export const toolPageNames = ['kubeconfig', 'support', 'certificate', 'share'] as const;

export type ToolPageName = (typeof toolPageNames)[number];

export const isToolPage = (name: string): name is ToolPageName => toolPageNames.some((page) => page === name);

const generalPages = [
  'actions',
  'action',
  'power',
  ...viewNames,
  'recovery-plan',
  'recovery',
  ...toolPageNames,
  'share-parts',
  'manifests',
  'patterns',
  'mutes',
  'versions',
  'palette',
] as const;

/** The steps of the upgrade wizard and of a run. At most one of them is open. */
export const wizardStepPageNames = ['target', 'plan', 'preflight', 'commands', 'run', 'report'] as const;

/** This adds the pages that open on top of a step: the row details and the prompt about pulling images. */
const allWizardPages = [...wizardStepPageNames, 'sheet', 'pull'] as const;

export const isWizardPage = (page: PageName): boolean => allWizardPages.some((candidate) => candidate === page);

const placesWithAnswer: readonly string[] = [
  ...wizardStepPageNames,
  'power',
  'logs',
  'recovery-plan',
  'recovery',
  'manifests',
  'quit',
];

/** These draw their own answer on row 2, so the cluster's does not stand above them. */
export const hasOwnAnswer = (focus: string): boolean => placesWithAnswer.includes(focus);

const listsWithAnswer: readonly string[] = [
  ...viewNames,
  ...toolPageNames,
  'actions',
  'action',
  'share-parts',
  'patterns',
  'pull',
  'mutes',
  'versions',
  'palette',
  'faults',
];

/** These have their own answer too, but the cluster's takes row 2 while the cluster cannot be read. */
export const isListWithAnswer = (focus: string): boolean => listsWithAnswer.includes(focus);

/** A node's tabs always have the cluster's answer on row 2. Dialogs have it only while something is wrong. */
export const isTabPage = (focus: string): boolean => tabPages.some((page) => page === focus);

/** Pages open as a stack, and the top page receives the key presses. */
export const pageNames = [...generalPages, ...allWizardPages, ...tabPages, ...deployPageNames] as const;

export type PageName = (typeof pageNames)[number];

/** Returns null if the page is not a tab. */
export function getTabForPage(page: PageName | undefined | null): TabName | null {
  const at = (tabPages as readonly string[]).indexOf(page ?? '');
  return tabNames[at] ?? null;
}

export const wizardPages = ['target', 'nodes', 'preflight', 'commands', 'run'] as const;

export type WizardPage = (typeof wizardPages)[number];
