import { initialChoices, type TabChoices } from '../../views/tabs/tab.ts';
import { type TabName, tabNames } from '../../views/tabs/tabs.ts';
import type { PageName } from '../pages/page.ts';

/** Each tab of the node screen is a page with its own position and filter. */
export type TabPage = `node-${TabName}`;

export const tabPages: readonly TabPage[] = tabNames.map((name): TabPage => `node-${name}`);

/** The state of the node screen: its node and the choices in its tabs. The visible tab is the top page. */
export interface NodeScreenView {
  /** null before it is first opened. */
  readonly address: string | null;
  /** The last visible tab; the next node opens on it. */
  readonly tab: TabName;
  readonly choices: TabChoices;
  /** The tab or page to return to from a full-screen log. */
  readonly behindLog: TabName | { readonly page: PageName } | null;
}

export const initialNodeScreen: NodeScreenView = {
  address: null,
  tab: 'overview',
  choices: initialChoices,
  behindLog: null,
};

export const pageOfTab = (tab: TabName): TabPage => `node-${tab}`;

/** The tab of a page; null for any other page. */
export function tabOfPage(page: PageName | undefined | null): TabName | null {
  const at = (tabPages as readonly string[]).indexOf(page ?? '');
  return tabNames[at] ?? null;
}
