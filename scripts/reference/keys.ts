import { formatKey } from '../../source/domain/base/custom-keys.ts';
import type { KeyBinding } from '../../source/ui/core/screen.ts';
import { getKeyGroups, keyGroups } from '../../source/ui/help/key-groups.ts';
import { defaultBindings } from '../../source/ui/keys/keymap.ts';

/** Only here are the fixed keys listed, too. Elsewhere they are Enter, Esc, digits and arrows, which the footer explains. */
const complete: readonly string[] = ['everywhere', 'nodes', 'log'];

const powerTitle = 'Reboot, shutdown, rollback, reset and apply';

function keyRow({ keys, name, description }: KeyBinding): string {
  const labels = keys.map((key) => `\`${formatKey(key)}\``).join(' ');
  return `- ${labels}${name ? ` [${name}]` : ''}: ${description}`;
}

/** The keys of each place. A shared action is explained under its first place, and only named under the others. */
export function keyReference(): string {
  const listed = new Set<string>();
  const order = new Set([...complete, 'pages', ...keyGroups]);
  const sections = [...order].flatMap((group) => {
    const screen = group.startsWith('deploy:') ? 'deploy' : 'cluster';
    const id = ({ name, keys }: KeyBinding): string => `${screen} ${name ?? group} ${keys[0]}`;
    const all = defaultBindings.filter(
      (binding) => (binding.name || complete.includes(group)) && getKeyGroups(binding).some((one) => one === group),
    );
    const shared = all
      .filter((binding) => listed.has(id(binding)))
      .map(({ name, keys }) => `\`${formatKey(keys[0] ?? '')}\` ${name}`);
    const own = all.filter((binding) => !listed.has(id(binding)) && listed.add(id(binding)));
    const title = group === 'power' ? powerTitle : `${group[0]?.toUpperCase()}${group.slice(1)}`;
    const also = shared.length === 0 ? [] : [`- as above: ${[...new Set(shared)].join(', ')}`];
    return own.length === 0 ? [] : `## ${title}\n\n${[...own.map(keyRow), ...also].join('\n')}`;
  });
  return sections.join('\n\n');
}
