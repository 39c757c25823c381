import { keyLabel } from '../../source/domain/own-keys.ts';
import type { Binding } from '../../source/ui/binding.ts';
import { groups, groupsOf } from '../../source/ui/key-words.ts';
import { bindings } from '../../source/ui/keymap.ts';

/** The places whose keys are explained. On the other pages, the footer and `?` do that. */
const explained: readonly string[] = ['everywhere', 'nodes', 'log'];

const titleOf = (group: string): string => `${group[0]?.toUpperCase()}${group.slice(1)}`;
const keysOf = ({ keys }: Binding): string => keys.map((key) => `\`${keyLabel(key)}\``).join(' ');

/** The main keys with their descriptions, then the names of all other keys that users can change. No key is listed twice. */
export function keyReference(): string {
  const listed = new Set<string>();
  const newIn = (group: string): readonly Binding[] =>
    bindings.filter((binding) => {
      const id = binding.name ? `${binding.name} ${binding.keys[0]}` : `${group} ${binding.keys[0]}`;
      if (listed.has(id) || !groupsOf(binding).some((one) => one === group)) return false;
      listed.add(id);
      return true;
    });
  const main = explained.map((group) => {
    const rows = newIn(group).map(
      (binding) => `- ${keysOf(binding)}${binding.name ? ` (${binding.name})` : ''}: ${binding.description}`,
    );
    return `## ${titleOf(group)}\n\n${rows.join('\n')}`;
  });
  const others = groups.flatMap((group) => {
    const named = newIn(group).flatMap((binding) =>
      binding.name ? `${keysOf(binding)} ${binding.name}` : [],
    );
    return named.length === 0 ? [] : `- **${titleOf(group)}:** ${named.join(', ')}`;
  });
  return [...main, '## Other pages', others.join('\n')].join('\n\n');
}
