import { formatKey } from '../../source/domain/base/custom-keys.ts';
import type { KeyBinding } from '../../source/ui/core/screen.ts';
import { getKeyGroups, type KeyGroup, keyGroups } from '../../source/ui/help/key-groups.ts';
import { defaultBindings } from '../../source/ui/keys/keymap.ts';

const explainedGroups = [
  ['everywhere', 'Common keys'],
  ['nodes', 'Nodes'],
  ['log', 'Log'],
] as const;

const powerTitle = 'Reboot, shutdown, rollback, reset and apply';

function keyRow({ keys, name, description }: KeyBinding): string {
  const labels = keys.map((key) => `\`${formatKey(key)}\``).join(' ');
  return `- ${labels}${name ? ` [${name}]` : ''}: ${description}`;
}

const listBindings = (group: KeyGroup): readonly KeyBinding[] =>
  defaultBindings.filter((binding) => getKeyGroups(binding).includes(group));

/** A page without any key that can be changed has no row. */
function listPageRows(group: KeyGroup): readonly string[] {
  const actions = listBindings(group).flatMap(({ name, keys }) =>
    name ? `\`${formatKey(keys[0] ?? '')}\` ${name}` : [],
  );
  const title = group === 'power' ? powerTitle : `${group[0]?.toUpperCase()}${group.slice(1)}`;
  return actions.length === 0 ? [] : [`| ${title} | ${[...new Set(actions)].join(', ')} |`];
}

/** Explains the keys of the first screen. Other pages only get their action names, because `?` explains them. */
export function keyReference(): string {
  const others = keyGroups.filter((group) => explainedGroups.every(([explained]) => explained !== group));
  return [
    ...explainedGroups.flatMap(([group, title]) => [`## ${title}`, listBindings(group).map(keyRow).join('\n')]),
    '## Other pages',
    ['| Page | Keys and action names |', '| --- | --- |', ...others.flatMap(listPageRows)].join('\n'),
  ].join('\n\n');
}
