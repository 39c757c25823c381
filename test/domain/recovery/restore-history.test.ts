import { expect, it } from 'vitest';
import { buildRestoreHistory, isPossiblyReplaced } from '../../../source/domain/recovery/restore-history.ts';
import { failed, pastChange } from '../../helpers/history.ts';
import { homelabNode } from '../../helpers/nodes.ts';

it('knows from the log who was told to restore etcd, until all is wiped again', () => {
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

it('an order to restore ends with whatever wipes etcd, but not with what was refused', () => {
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

it('a machine that was replaced is known by its name or its address', () => {
  const of = (removed: readonly string[], name: string) =>
    buildRestoreHistory([pastChange(1, 'b', 'etcd remove-member 1f', { member: name, hosts: removed })], []);
  const node = homelabNode('m1mac');
  expect(isPossiblyReplaced(node, of([], 'm1mac'))).toBe(true);
  expect(isPossiblyReplaced(node, of([node.address], 'old-name'))).toBe(true);
  expect(isPossiblyReplaced(homelabNode('intel'), of([node.address], 'm1mac'))).toBe(false);
});

it('an order counts for the machine that it went to, also if that is listed with another address', () => {
  const node = homelabNode('intel');
  const listed = { ...node, announced: { ...node.announced, addresses: ['10.0.0.2', 'fd00::2'] } };
  const what = 'bootstrap --recover-from=/etcd.db';
  const orders = buildRestoreHistory([pastChange(2, '10.0.0.2', what, failed)], [listed]);
  expect(orders.restore).toEqual({ address: node.address, at: 2, hasFailed: true });
});
