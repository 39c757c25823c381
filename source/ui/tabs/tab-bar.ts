import { displayWidth } from '../../text/width.ts';
import type { TabName } from '../../views/sheet.ts';
import { tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import { type Line, span } from '../text/lines.ts';

/** Returns the digit that opens this tab from any other tab, or null if it has none. */
export function getTabKey(tab: TabName): string | null {
  const at = tabNames.indexOf(tab);
  return at < 9 ? String(at + 1) : at === 9 ? '0' : null;
}

const getTabLabel = (tab: TabName): string => [getTabKey(tab), tabTitles[tab]].filter(Boolean).join(' ');

const tabGap = 2;
const getTabWidth = (tab: TabName): number => displayWidth(getTabLabel(tab)) + tabGap;

/** Always returns at least the first tab. */
function takeTabsThatFit(tabs: readonly TabName[], maxWidth: number): readonly TabName[] {
  let width = 0;
  return tabs.filter((tab, at) => {
    width += getTabWidth(tab);
    return at === 0 || width <= maxWidth;
  });
}

/** The bar scrolls only if the open tab or the one after it would not be visible. */
function pickVisibleTabs(open: TabName, maxWidth: number): readonly TabName[] {
  const at = tabNames.indexOf(open);
  const upTo = (last: number) => takeTabsThatFit(tabNames.slice(0, last + 1).toReversed(), maxWidth).toReversed();
  const shown = upTo(at + 1);
  if (shown[0] === tabNames[0]) return takeTabsThatFit(tabNames, maxWidth);
  return shown.includes(open) ? shown : upTo(at);
}

/** Returns e.g. "ryzen   1 overview  ▸2 services   3 disks ›", where "›" means that more tabs follow. */
export function tabBarLine(name: string, open: TabName, columns: number): Line {
  const before = ` ${name} `;
  const shown = pickVisibleTabs(open, columns - displayWidth(before) - 6);
  const isFirst = shown[0] === tabNames[0];
  const isLast = shown.at(-1) === tabNames.at(-1);
  return [
    span(before, 'bold'),
    span(isFirst ? '  ' : '‹ ', 'dim'),
    ...shown.map((tab) =>
      tab === open ? span(`▸${getTabLabel(tab)} `, 'accent') : span(` ${getTabLabel(tab)} `, 'dim', { tab }),
    ),
    span(isLast ? '' : '›', 'dim'),
  ];
}
