import { displayWidth } from '../../text/width.ts';
import { type TabName, tabNames, tabTitles } from '../../views/tabs/tabs.ts';
import { type Line, piece } from '../text/lines.ts';
import { showTab } from './commands.ts';

/** The key that opens a tab from any other tab; null if it has none. */
export function keyOfTab(tab: TabName): string | null {
  const at = tabNames.indexOf(tab);
  return at < 9 ? String(at + 1) : at === 9 ? '0' : null;
}

const labelOf = (tab: TabName): string => [keyOfTab(tab), tabTitles[tab]].filter(Boolean).join(' ');

const gap = 2;
const widthOf = (tab: TabName): number => displayWidth(labelOf(tab)) + gap;

/** The tabs that fit, starting as early as possible and including the open one. */
function fitting(open: TabName, room: number): readonly TabName[] {
  const at = tabNames.indexOf(open);
  let from = at;
  let width = widthOf(open);
  let to = at + 1;
  for (let isMoving = true; isMoving; ) {
    isMoving = false;
    const [before, after] = [tabNames[from - 1], tabNames[to]];
    if (before !== undefined && width + widthOf(before) <= room) {
      width += widthOf(before);
      from--;
      isMoving = true;
    }
    if (after !== undefined && width + widthOf(after) <= room) {
      width += widthOf(after);
      to++;
      isMoving = true;
    }
  }
  return tabNames.slice(from, to);
}

/** "ryzen   1 overview  ▸2 services   3 disks ›": marks the open tab and shows if there are more. */
export function tabBar(name: string, open: TabName, columns: number): Line {
  const before = ` ${name} `;
  const shown = fitting(open, columns - displayWidth(before) - 6);
  const isFirst = shown[0] === tabNames[0];
  const isLast = shown.at(-1) === tabNames.at(-1);
  return [
    piece(before, 'bold'),
    piece(isFirst ? '  ' : '‹ ', 'dim'),
    ...shown.map((tab) =>
      tab === open
        ? piece(`▸${labelOf(tab)} `, 'accent')
        : piece(` ${labelOf(tab)} `, 'dim', (screen) => showTab(screen, tab)),
    ),
    piece(isLast ? '' : '›', 'dim'),
  ];
}
