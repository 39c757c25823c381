import type { Binding } from '../core/screen.ts';
import type { Focus } from '../core/view-state.ts';
import { getKeyGroups } from './key-words.ts';

/** The ID does not change when the user rebinds keys, because a binding without a name has fixed keys. */
export const getBindingId = ({ name, keys }: Binding): string => name ?? keys[0] ?? '';

/** The most used keys come first. A key that is not listed goes to the end of "maintain". */
const tableKeys = {
  inspect: ['enter', 'logs', 'health', 'timeline', 'etcd', 'compare', 'log-pane', 'contexts'],
  maintain: [
    ...['actions', 'upgrade', 'reboot', 'backup', 'apply', 'edit', 'cordon', 'drain', 'kubeconfig'],
    ...['extensions', 'support', 'renew-certificate', 'shutdown', 'rollback', 'restore', 'replace', 'reset'],
  ],
  general: ['palette', 'filter', 'sort', ' ', 'tab', 'copy', 'faults', 'quit'],
};
const ofTable: readonly string[] = Object.values(tableKeys).flat();

const moves: readonly string[] = ['down', 'up', 'page-down', 'page-up', 'top', 'bottom'];

/** Everybody tries the arrow keys, so the first page of the help omits these. */
export const isMoveKey = (binding: Binding): boolean =>
  moves.includes(getBindingId(binding)) && binding.footer === null;

/** People guess these keys or rarely need them, so they are only shown if there is space. */
const minor: readonly string[] = [
  ...['refresh', 'mark-all', 'reverse', 'escape', 'more-nodes', 'fewer-nodes', 'backtab'],
  ...['help', 'ctrl+c', 'ctrl+z', 'redraw', ...'1234567890', ...moves],
];

export const isMinorKey = (binding: Binding): boolean =>
  minor.includes(getBindingId(binding)) && (binding.footer === null || getKeyGroups(binding).includes('everywhere'));

export type KeySection = keyof typeof tableKeys | 'own';

export function sectionOfKey(binding: Binding, place: Focus): KeySection {
  const isShared = getKeyGroups(binding).some((group) => ['everywhere', 'pages', 'practice'].includes(group));
  if (place !== 'table') return isShared && !getKeyGroups(binding).includes('practice') ? 'general' : 'own';
  const handle = getBindingId(binding);
  if (tableKeys.inspect.includes(handle)) return 'inspect';
  return isShared || isMinorKey(binding) || tableKeys.general.includes(handle) ? 'general' : 'maintain';
}

/** A lower rank means more use. Outside the table, keys with a footer label count as the most needed. */
function rankIn(place: Focus, binding: Binding): number {
  const handle = getBindingId(binding);
  if (isMinorKey(binding)) return 1000 + minor.indexOf(handle);
  if (place === 'table') return ofTable.includes(handle) ? ofTable.indexOf(handle) : ofTable.length;
  if (handle === 'palette') return 0;
  const shared = binding.focus.length > 2 ? 100 : 0;
  return shared + (binding.footer === null ? 2 : handle === 'enter' ? 0 : 1);
}

/** Returns the bindings that work in this focus, most used first. */
export const keysByUse = (bindings: readonly Binding[], place: Focus): readonly Binding[] =>
  bindings.filter(({ focus }) => focus.includes(place)).sort((one, other) => rankIn(place, one) - rankIn(place, other));
