import { expect, it } from 'vitest';
import { listCalls, listCallsByHand, splitUpgrade } from '../../../source/domain/preflight/split-upgrade.ts';

const split = (flags: string, node = 'v1.13.2', talosctl: string | null = 'v1.13.7') =>
  listCalls(
    splitUpgrade(
      { program: 'talosctl', endpoint: 'a', node: 'b', command: `upgrade --image x ${flags}`.split(' ') },
      node,
      talosctl,
    ),
  ).map(({ command }) => command.join(' '));

it.each([
  ['--drain-timeout 300s', 'reboot --progress plain'],
  ['--drain=false --reboot-mode powercycle', 'reboot --mode powercycle --progress plain'],
])('splits an upgrade with %s into an installation and a bare reboot', (flags, reboot) => {
  expect(split(flags)).toEqual(['upgrade --image x --no-reboot --progress plain', reboot]);
});

it.each([
  [null, 1],
  ['v1.13.6', 1],
  ['v1.13.7', 2],
  ['v1.13.14', 2],
  ['v1.14.0-alpha.2', 1],
  ['v1.14.0-beta.0', 2],
  ['v1.15.0', 2],
])('with talosctl %s, an upgrade takes %i calls', (talosctl, count) => {
  expect(split('--drain=false', 'v1.13.2', talosctl)).toHaveLength(count);
});

it.each([
  ['--legacy --wait', 'v1.13.2'],
  ['--wait', 'v1.12.6'],
  ['--drain=false', 'v1.13.0-alpha.2'],
])('keeps one call for %s on %s, where the legacy API would reboot anyway', (flags, node) => {
  expect(split(flags, node)).toEqual([`upgrade --image x ${flags}`]);
});

it('keeps the drain in the commands for a script', () => {
  const command = ['upgrade', '--image', 'x', '--drain-timeout', '9s'];
  const planned = splitUpgrade({ program: 'talosctl', endpoint: 'a', node: 'b', command }, 'v1.13.2', 'v1.13.7');
  expect([planned.drainByRun, listCallsByHand(planned)[1]?.command.slice(-3)]).toEqual([
    'all',
    ['--drain', '--drain-timeout', '9s'],
  ]);
});
