import { expect, it } from 'vitest';
import type { DiagnosedNode } from '../../../../source/domain/doctor/diagnosed-node.ts';
import { adviseReplacement } from '../../../../source/domain/doctor/machine/machine.ts';
import { printedAs } from '../../../helpers/advice.ts';
import { homelabNode, readAt } from '../../../helpers/nodes.ts';

const minute = 60_000;

function silentFor(minutes: number, kind = 'no-route') {
  const contact = { state: 'failing', failures: 3, since: readAt - minutes * minute, error: { kind, message: kind } };
  return { ...homelabNode('intel'), contact };
}

const advise = (changes: object) =>
  adviseReplacement({
    ...{ node: silentFor(15), now: readAt, object: { ready: false, isSilent: true }, isObjectStale: false },
    ...{ etcd: { quorum: { held: true } }, ...changes },
  } as unknown as DiagnosedNode);

it('offers to replace a machine that has shown no life for 15 minutes', () => {
  expect(advise({})).toMatchObject({ steps: printedAs('talos-tui replace 192.168.1.102') });
});

it.each<[string, object]>([
  ['it may still boot', { node: silentFor(14) }],
  ['it refuses connections', { node: silentFor(15, 'refused') }],
  ['it answers directly', { withoutCredentials: 'configured' }],
  ['its Node is Ready', { object: { ready: true } }],
  ['its kubelet reports that it is not ready', { object: { ready: false } }],
  ['its Node was read long ago', { isObjectStale: true }],
  ['its etcd member works', { member: { health: 'healthy' } }],
  ['etcd has no quorum', { etcd: { quorum: { held: false } } }],
])('offers no replacement if %s', (_, changes) => {
  expect(advise(changes)).toBeNull();
});
