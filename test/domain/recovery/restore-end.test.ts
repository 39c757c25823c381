import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import { describeRestoreOutcome } from '../../../source/domain/recovery/restore-end.ts';
import type { RestoreObservation, RestoreOutcome } from '../../../source/domain/recovery/restore-state.ts';
import { homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode } from '../../helpers/nodes.ts';

const planes = [homelabNode('intel')];
const sight = { nodes: homelabNodes, orders: { wipes: new Map() }, now: 0 } as unknown as RestoreObservation;

it.each<[RestoreOutcome, string, string]>([
  [{ kind: 'has quorum' }, 'press P', 'talos-tui replace NODE'],
  [{ kind: 'unreachable' }, 'press r', 'run this again'],
  [{ kind: 'leaderless', controlPlanes: planes }, 'press r', 'run this again'],
  [{ kind: 'blocked', blocker: 'hangs', controlPlanes: planes }, 'press r', 'run this again'],
  [{ kind: 'quorum returned', controlPlanes: planes, missing: planes }, 'e in the node list', 'talos-tui etcd'],
  [{ kind: 'finished', controlPlanes: planes }, 'press P', 'talos-tui replace intel'],
])('suggests a key in the TUI and a command in the CLI: %#', (end, key, command) => {
  const [screen, shell] = (['screen', 'shell'] as const).map((place) =>
    JSON.stringify(describeRestoreOutcome(formatUnboundStep, sight, end, place)),
  );
  expect(screen).toContain(key);
  expect(screen).not.toMatch(/talos-tui|run this/);
  expect(shell).toContain(command);
});

it.each<RestoreOutcome>([
  { kind: 'has quorum' },
  { kind: 'unreachable' },
  { kind: 'leaderless', controlPlanes: planes },
  { kind: 'finished', controlPlanes: [] },
])('mentions other control planes only if there are any: $kind', (end) => {
  const others = /is dead|one of them|The others|all control planes/;
  expect(JSON.stringify(describeRestoreOutcome(formatUnboundStep, sight, end))).toMatch(others);
  expect(JSON.stringify(describeRestoreOutcome(formatUnboundStep, { ...sight, nodes: planes }, end))).not.toMatch(
    others,
  );
});
