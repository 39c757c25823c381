import { expect, it } from 'vitest';
import { buildRestoreHistory, isPossiblyReplaced } from '../../../source/domain/recovery/restore-history.ts';
import { failed, pastChange } from '../../helpers/history.ts';
import { homelabNode } from '../../helpers/nodes.ts';

it('finds in the change log which node got the restore request, until it is wiped again', () => {
  const wipe = 'reset --graceful=false --reboot --system-labels-to-wipe=EPHEMERAL --wait=false';
  const changes = [
    pastChange(1, 'a', wipe),
    pastChange(2, 'b', 'bootstrap --recover-from=/etcd.db'),
    pastChange(3, 'b', 'etcd remove-member 1f', { member: 'm1mac' }),
  ];
  expect(buildRestoreHistory(changes, [])).toEqual({
    restore: { address: 'b', at: 2 },
    wipes: new Map([['a', 1]]),
    removed: ['m1mac'],
  });
  expect(buildRestoreHistory([...changes, pastChange(4, 'b', wipe)], []).restore).toBeNull();
  // To join the restored one.
  expect(buildRestoreHistory([...changes, pastChange(4, 'c', wipe)], []).restore?.address).toBe('b');
});

it('clears a restore request after any reset that wipes etcd, unless the reset failed', () => {
  const order = pastChange(1, 'a', 'bootstrap --recover-from=/etcd.db');
  const after = (what: string, rest: object = {}) => {
    const { restore, wipes } = buildRestoreHistory([order, pastChange(2, 'a', what, rest)], []);
    return [restore?.address ?? null, wipes.size];
  };
  // The machine then waits for a configuration, and not to join etcd.
  expect(after('reset --graceful=false --reboot --wipe-mode all')).toEqual([null, 0]);
  expect(after('reset --reboot --system-labels-to-wipe STATE --system-labels-to-wipe EPHEMERAL')).toEqual([null, 0]);
  expect(after('reset --reboot --system-labels-to-wipe EPHEMERAL,ETCD')).toEqual([null, 1]);
  expect(after('reset --wipe-mode user-disks --user-disks-to-wipe /dev/sdb')).toEqual(['a', 0]);
  expect(after('reset --reboot --wipe-mode all', failed)).toEqual(['a', 0]);
});

it('recognizes a replaced machine by its name or its address', () => {
  const of = (removed: readonly string[], name: string) =>
    buildRestoreHistory([pastChange(1, 'b', 'etcd remove-member 1f', { member: name, hosts: removed })], []);
  const node = homelabNode('m1mac');
  expect(isPossiblyReplaced(node, of([], 'm1mac'))).toBe(true);
  expect(isPossiblyReplaced(node, of([node.address], 'old-name'))).toBe(true);
  expect(isPossiblyReplaced(homelabNode('intel'), of([node.address], 'm1mac'))).toBe(false);
});

it('matches a restore request to its node, even if that is listed under another address', () => {
  const node = homelabNode('intel');
  const listed = { ...node, announced: { ...node.announced, addresses: ['10.0.0.2', 'fd00::2'] } };
  const what = 'bootstrap --recover-from=/etcd.db';
  const orders = buildRestoreHistory([pastChange(2, '10.0.0.2', what, failed)], [listed]);
  expect(orders.restore).toEqual({ address: node.address, at: 2, hasFailed: true });
});
