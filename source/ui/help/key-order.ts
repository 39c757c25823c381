import type { KeyBinding } from '../core/screen.ts';
import type { KeyboardFocus } from '../core/view-state.ts';
import { getKeyGroups } from './key-groups.ts';

/** The ID does not change when the user rebinds keys, because a binding without a name has fixed keys. */
const getBindingId = ({ name, keys }: KeyBinding): string => name ?? keys[0] ?? '';

/** The most used keys come first. A key that is not listed goes to the end of "maintain". */
const tableKeysBySection = {
  inspect: ['enter', 'logs', 'health', 'apps', 'timeline', 'etcd', 'compare', 'log-pane', 'contexts'],
  maintain: [
    ...['actions', 'upgrade', 'reboot', 'backup', 'apply', 'edit', 'cordon', 'drain', 'kubeconfig'],
    ...['extensions', 'support', 'renew-certificate', 'shutdown', 'rollback', 'restore', 'replace', 'reset'],
  ],
  general: ['palette', 'filter', 'sort', ' ', 'tab', 'copy', 'faults', 'quit'],
};
const tableKeyOrder: readonly string[] = Object.values(tableKeysBySection).flat();

const movementBindingIds: readonly string[] = ['down', 'up', 'page-down', 'page-up', 'top', 'bottom'];

/** Everybody tries the arrow keys, so the first page of the help omits these. */
export const isCursorBinding = (binding: KeyBinding): boolean =>
  movementBindingIds.includes(getBindingId(binding)) && binding.footer === null;

/** People guess these keys or rarely need them, so only the list of all keys shows them. */
const minorBindingIds: readonly string[] = [
  ...[
    'share',
    'snapshot',
    'uncordon-node',
    'refresh',
    'mark-all',
    'reverse',
    'escape',
    'more-nodes',
    'fewer-nodes',
    'backtab',
  ],
  ...['help', 'ctrl+c', 'ctrl+z', 'redraw', ...'1234567890', ...movementBindingIds],
];

const isMinorBinding = (binding: KeyBinding): boolean =>
  minorBindingIds.includes(getBindingId(binding)) &&
  (binding.footer === null || getKeyGroups(binding).includes('everywhere'));

export type HelpSection = keyof typeof tableKeysBySection | 'own';

export function getHelpSection(binding: KeyBinding, currentFocus: KeyboardFocus): HelpSection {
  const isShared = getKeyGroups(binding).some((group) => ['everywhere', 'pages', 'practice'].includes(group));
  if (currentFocus !== 'table') return isShared && !getKeyGroups(binding).includes('practice') ? 'general' : 'own';
  const id = getBindingId(binding);
  if (tableKeysBySection.inspect.includes(id)) return 'inspect';
  return isShared || isMinorBinding(binding) || tableKeysBySection.general.includes(id) ? 'general' : 'maintain';
}

/** More frequently used keys get a lower rank. Outside the table, keys with a footer label come first. */
function getUsageRank(currentFocus: KeyboardFocus, binding: KeyBinding): number {
  const id = getBindingId(binding);
  if (isMinorBinding(binding)) return 1000 + minorBindingIds.indexOf(id);
  if (currentFocus === 'table') return tableKeyOrder.includes(id) ? tableKeyOrder.indexOf(id) : tableKeyOrder.length;
  if (id === 'palette') return 0;
  const shared = binding.focus.length > 2 ? 100 : 0;
  return shared + (binding.footer === null ? 2 : id === 'enter' ? 0 : 1);
}

/** Returns the bindings that work in this focus, most used first. */
export const sortByUsage = (bindings: readonly KeyBinding[], currentFocus: KeyboardFocus): readonly KeyBinding[] =>
  bindings
    .filter(({ focus }) => focus.includes(currentFocus))
    .sort((binding, other) => getUsageRank(currentFocus, binding) - getUsageRank(currentFocus, other));

/** The node table has too many keys for one glance. The actions page and the palette lead to the others. */
const firstTableKeys: readonly string[] = [
  ...['enter', 'logs', 'health', 'apps', 'timeline', 'etcd', 'actions', 'upgrade', 'reboot'],
  ...['palette', 'filter', 'sort', 'faults', 'quit'],
];
const maxFirstKeys = 12;

/** Picks about a dozen of the sorted keys for the first page of the help. Keys that work now are preferred. */
export function pickFirstKeys(
  sorted: readonly KeyBinding[],
  currentFocus: KeyboardFocus,
  isAvailable: (binding: KeyBinding) => boolean,
): readonly KeyBinding[] {
  if (currentFocus === 'table') return sorted.filter((binding) => firstTableKeys.includes(getBindingId(binding)));
  const major = sorted.filter((binding) => !isMinorBinding(binding));
  const picked = [...major.filter(isAvailable), ...major.filter((binding) => !isAvailable(binding))].slice(
    0,
    maxFirstKeys,
  );
  return major.filter((binding) => picked.includes(binding));
}
