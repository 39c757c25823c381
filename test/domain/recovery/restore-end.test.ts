import { expect, it } from 'vitest';
import { endLines } from '../../../source/domain/recovery/restore-end.ts';
import type { RestoreEnd, RestoreSight } from '../../../source/domain/recovery/restore-state.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const planes = [homelabNode('intel')];
const sight = { orders: { wipes: new Map() }, now: 0 } as unknown as RestoreSight;

it.each<[RestoreEnd, string, string]>([
  [{ kind: 'has quorum' }, 'press P', 'talos-tui replace NODE'],
  [{ kind: 'unreachable' }, 'press r', 'run this again'],
  [{ kind: 'leaderless', planes }, 'press r', 'run this again'],
  [{ kind: 'blocked', obstacle: 'hangs', planes }, 'press r', 'run this again'],
  [{ kind: 'quorum returned', planes, missing: planes }, 'e in the node list', 'talos-tui etcd'],
  [{ kind: 'finished', planes }, 'press P', 'talos-tui replace intel'],
])('names a key on the screen, and a command in a shell: %#', (end, key, command) => {
  const [screen, shell] = (['screen', 'shell'] as const).map((place) =>
    JSON.stringify(endLines(sight, end, place)),
  );
  expect(screen).toContain(key);
  expect(screen).not.toMatch(/talos-tui|run this/);
  expect(shell).toContain(command);
});
