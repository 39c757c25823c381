import { formatKey } from '../../domain/own-keys.ts';
import { fitToWidth, splitGraphemes, wrapWords } from '../../text/width.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { type Focus, getFocus } from '../core/view-state.ts';
import { blank, type Line, span, toLine } from '../text/lines.ts';
import { keysByUse } from './key-order.ts';
import { getKeyGroups, groupOfFocus, groups, type KeyGroup } from './key-words.ts';

const keysWidth = 16;

/** Shows one binding, with the reason if it is unavailable now. */
function bindingLines(binding: Binding, screen: Screen, columns: number): readonly Line[] {
  const keys = binding.keys.map(formatKey).join(', ');
  const reason = binding.unavailable?.(screen) ?? null;
  const text = `${binding.description}${reason ? ` (not now: ${reason})` : ''}`;
  return wrapWords(text, columns - keysWidth - 5).map((line, index) => [
    span(`  ${fitToWidth(index === 0 ? keys : '', keysWidth)} `, reason ? 'dim' : 'accent'),
    span(line, reason ? 'dim' : 'plain'),
  ]);
}

/** Several pages share these groups, which are listed after a page's own group. */
const common: readonly KeyGroup[] = ['node', 'upgrade', 'deploy', 'pages'];

/** Separates the groups of the open page from all others. */
function groupsInOrder(
  bindings: readonly Binding[],
  focus: Focus,
): { readonly here: readonly KeyGroup[]; readonly others: readonly KeyGroup[] } {
  const own = groupOfFocus[focus];
  const shared = bindings
    .filter((binding) => binding.focus.includes(focus))
    .map(getKeyGroups)
    // A key that is also in the page's own group is already listed there.
    .filter((all) => !all.includes(own));
  const here = new Set<KeyGroup>([
    own,
    ...common.filter((group) => shared.some((all) => all.includes(group))),
    'everywhere',
  ]);
  return { here: [...here], others: groups.filter((group) => !here.has(group)) };
}

/** The binding must contain all the search words. A single character is matched against its keys. */
function isSearchMatch(binding: Binding, group: KeyGroup, search: string): boolean {
  const keys = binding.keys.map(formatKey);
  if (splitGraphemes(search).length === 1) return keys.includes(search);
  const text = [group, ...keys, binding.footer ?? '', binding.description].join(' ').toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

/** This is shown once, instead of in every line. */
const aboutMarks = '  Keys act on the marked nodes, or on the selected one.';

/** Lists the keys by group, each group with its heading. Groups without a match are left out. */
export function allKeyLines(screen: Screen, columns: number): readonly Line[] {
  const view = screen.view.getState();
  const search = view.helpSearch.trim();
  const focus = getFocus({ ...view, dialog: 'none' });
  const groupLines = (group: KeyGroup): readonly Line[] => {
    if (group === 'practice' && !screen.faults) return [];
    const ordered = group === 'nodes' ? keysByUse(screen.bindings, 'table') : screen.bindings;
    const own = ordered.filter(
      (binding) =>
        getKeyGroups(binding).includes(group) &&
        // Some keys work the same in all panes but differently on a page.
        (group !== 'everywhere' || binding.focus.includes(focus)) &&
        (search === '' || isSearchMatch(binding, group, search)),
    );
    if (own.length === 0) return [];
    const about = group === 'nodes' ? [toLine(aboutMarks, 'dim')] : [];
    return [
      toLine(` ${group}`, 'bold'),
      ...about,
      ...own.flatMap((binding) => bindingLines(binding, screen, columns)),
      blank,
    ];
  };
  const { here, others } = groupsInOrder(screen.bindings, focus);
  const [near, far] = [here.flatMap(groupLines), others.flatMap(groupLines)];
  if (near.length + far.length === 0) return [toLine(` No key matches “${search}”. Esc clears the search.`)];
  return [...near, ...(far.length === 0 ? [] : [toLine(' ── on other pages ──', 'dim'), blank, ...far])];
}
