import { formatKey } from '../../domain/base/custom-keys.ts';
import { fitToWidth, splitGraphemes, wrapWords } from '../../text/width.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { sectionLine } from '../text/frame-lines.ts';
import { blankLine, type Line, span, toLine } from '../text/lines.ts';
import { getKeyGroups, type KeyGroup, keyGroupByFocus, keyGroups } from './key-groups.ts';
import { sortByUsage } from './key-order.ts';

const keyColumnWidth = 16;

function bindingLines(binding: KeyBinding, screen: Screen, columns: number): readonly Line[] {
  const keys = binding.keys.map(formatKey).join(', ');
  const reason = binding.unavailable?.(screen) ?? null;
  const text = `${binding.description}${reason ? ` (not now: ${reason})` : ''}`;
  return wrapWords(text, columns - keyColumnWidth - 5).map((line, index) => [
    span(`  ${fitToWidth(index === 0 ? keys : '', keyColumnWidth)} `, reason ? 'dim' : 'accent'),
    span(line, reason ? 'dim' : 'plain'),
  ]);
}

/** Several pages share these groups, which are listed after a page's own group. */
const sharedKeyGroups: readonly KeyGroup[] = ['node', 'upgrade', 'deploy', 'pages'];

function orderKeyGroups(
  bindings: readonly KeyBinding[],
  focus: KeyboardFocus,
): { readonly here: readonly KeyGroup[]; readonly others: readonly KeyGroup[] } {
  const own = keyGroupByFocus[focus];
  const shared = bindings
    .filter((binding) => binding.focus.includes(focus))
    .map(getKeyGroups)
    // A key that is also in the page's own group is already listed there.
    .filter((all) => !all.includes(own));
  const here = new Set<KeyGroup>([
    own,
    ...sharedKeyGroups.filter((group) => shared.some((all) => all.includes(group))),
    'everywhere',
  ]);
  return { here: [...here], others: keyGroups.filter((group) => !here.has(group)) };
}

/** The binding must contain all the search words. A single character is matched against its keys. */
function isSearchMatch(binding: KeyBinding, group: KeyGroup, search: string): boolean {
  const keys = binding.keys.map(formatKey);
  if (splitGraphemes(search).length === 1) return keys.includes(search);
  const text = [group, ...keys, binding.footer ?? '', binding.description].join(' ').toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

/** Shown once, instead of in every line. */
const markedNodesHint = '  Keys act on the marked nodes, or on the selected one.';

/** Lists the keys by group, each group with its heading. Groups without a match are left out. */
export function allKeysHelpLines(screen: Screen, columns: number): readonly Line[] {
  const view = screen.view.getState();
  const search = view.helpSearch.trim();
  const focus = getFocus({ ...view, dialog: 'none' });
  const groupLines = (group: KeyGroup): readonly Line[] => {
    if (group === 'practice' && !screen.faults) return [];
    const ordered = group === 'nodes' ? sortByUsage(screen.bindings, 'table') : screen.bindings;
    const own = ordered.filter(
      (binding) =>
        getKeyGroups(binding).includes(group) &&
        // Some keys work the same in all panes but differently on a page.
        (group !== 'everywhere' || binding.focus.includes(focus)) &&
        (search === '' || isSearchMatch(binding, group, search)),
    );
    if (own.length === 0) return [];
    const about = group === 'nodes' ? [toLine(markedNodesHint, 'dim')] : [];
    return [
      toLine(` ${group}`, 'bold'),
      ...about,
      ...own.flatMap((binding) => bindingLines(binding, screen, columns)),
      blankLine,
    ];
  };
  const { here, others } = orderKeyGroups(screen.bindings, focus);
  const currentLines = here.flatMap(groupLines);
  const otherLines = others.flatMap(groupLines);
  if (currentLines.length + otherLines.length === 0)
    return [toLine(` No key matches “${search}”. Esc clears the search.`)];
  return [
    ...currentLines,
    ...(otherLines.length === 0 ? [] : [sectionLine('on other pages'), blankLine, ...otherLines]),
  ];
}
