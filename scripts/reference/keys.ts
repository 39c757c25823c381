import { keyLabel } from '../../source/domain/own-keys.ts';
import type { Binding } from '../../source/ui/binding.ts';
import { groups, groupsOf } from '../../source/ui/key-words.ts';
import { bindings } from '../../source/ui/keymap.ts';

/** Only here are the fixed keys listed, too. Elsewhere they are Enter, Esc, digits and arrows, which the footer explains. */
const complete: readonly string[] = ['everywhere', 'nodes', 'log'];

function keyRow({ keys, name, description }: Binding): string {
  const labels = keys.map((key) => `\`${keyLabel(key)}\``).join(' ');
  return `- ${labels}${name ? ` [${name}]` : ''}: ${description}`;
}

/** The keys of each place. An action that several places have on the same key is listed under the first, and again under `deploy`, which is a screen of its own. */
export function keyReference(): string {
  const listed = new Set<string>();
  const order = new Set([...complete, 'pages', ...groups]);
  const sections = [...order].flatMap((group) => {
    const own = bindings.filter((binding) => {
      if (!binding.name && !complete.includes(group)) return false;
      const screen = group.startsWith('deploy:') ? 'deploy' : 'cluster';
      const id = `${screen} ${binding.name ?? group} ${binding.keys[0]}`;
      if (listed.has(id) || !groupsOf(binding).some((one) => one === group)) return false;
      listed.add(id);
      return true;
    });
    const title = `${group[0]?.toUpperCase()}${group.slice(1)}`;
    return own.length === 0 ? [] : `## ${title}\n\n${own.map(keyRow).join('\n')}`;
  });
  return sections.join('\n\n');
}
