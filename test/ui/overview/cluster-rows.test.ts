import { expect, it } from 'vitest';
import { dayMs } from '../../../source/domain/base/duration.ts';
import type { ClusterState } from '../../../source/state/cluster.ts';
import { listClusterRows } from '../../../source/ui/overview/cluster-rows.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { folderRead } from '../../helpers/drift.ts';
import { failingContact, homelabNode } from '../../helpers/nodes.ts';

const healthy = clusterOf(homelabNodes);
const toSilent = (name: 'intel' | 'm1mac') => homelabNode(name, {}, { contact: failingContact(2) });

const listRows = (state: ClusterState, backupAt?: number | null): readonly string[] =>
  listClusterRows(state, { folder: folderRead, nodes: {} }, backupAt).map(
    ({ key, mood, text }) => `${key} ${mood}: ${text}`,
  );

const unread = ['p unknown: apps not checked yet', 'h unknown: disks not checked yet'];

it('has no row for what is fine, but one for what has not been read', () => {
  expect(listRows(healthy)).toEqual(unread);
});

it('names a backup only if there is none, or it is a week old', () => {
  expect(listRows(healthy, healthy.clock - 6 * dayMs)).toEqual(unread);
  expect(listRows(healthy, healthy.clock - 7 * dayMs)).toEqual([...unread, 'e plain: the last etcd backup is 7 d old']);
  expect(listRows(healthy, null)).toEqual([...unread, 'e plain: this computer has no etcd backup']);
});

it('puts a risk to the quorum first', () => {
  const state = clusterOf([homelabNode('ryzen'), homelabNode('intel'), toSilent('m1mac')]);
  expect(listRows(state, null)[0]).toBe('e warning: etcd cannot lose a member');
});
