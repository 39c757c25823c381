import { describe, expect, it } from 'vitest';
import {
  type AuditLine,
  listPastChanges,
  mapChangesToNodes,
} from '../../../../source/domain/cluster/history/history.ts';
import { getNodeIdentity } from '../../../../source/domain/cluster/nodes/machine.ts';
import { pastChange } from '../../../helpers/history.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

it.each([
  [
    'upgrade --image factory.talos.dev/metal-installer/b8:v1.13.3',
    { kind: 'upgrade', version: 'v1.13.3', restarts: true, waits: true },
  ],
  [
    'upgrade --image=registry.lan:5000/installer:latest --no-reboot',
    { kind: 'upgrade', version: null, restarts: false },
  ],
  ['reboot --wait=false', { kind: 'reboot', restarts: true, waits: false }],
  ['rollback', { kind: 'rollback', restarts: true }],
  ['shutdown --wait=true', { kind: 'shutdown', restarts: false }],
  ['reset --wipe-mode all', { kind: 'reset', wipesEtcd: true, keepsConfiguration: false, restarts: false }],
  [
    'reset --reboot --system-labels-to-wipe=ETCD',
    { kind: 'reset', wipesEtcd: true, keepsConfiguration: true, restarts: true },
  ],
  ['reset --wipe-mode user-disks --user-disks-to-wipe /dev/sdb', { wipesEtcd: false, keepsConfiguration: true }],
  ['apply-config --file /dev/fd/3 --mode try --timeout 300s', { kind: 'configure', mode: 'try', restarts: false }],
  ['apply-config --file /dev/fd/3 --mode staged', { kind: 'configure', restarts: false }],
  ['apply-config --file /dev/fd/3 --mode reboot', { kind: 'configure', restarts: true }],
  [
    'apply-config --insecure -n 10.0.0.1 -f ryzen.yaml',
    { kind: 'install', what: 'apply-config --insecure -f ryzen.yaml' },
  ],
  ['upgrade-k8s --from 1.35.0 --to 1.35.0', { kind: 'manifests', restarts: false }],
  ['upgrade-k8s --from 1.35.0 --to 1.35.0 --dry-run', { kind: 'read', restarts: false }],
  ['bootstrap --recover-from=/etcd.db', { kind: 'restore' }],
  ['bootstrap', { kind: 'other' }],
  ['etcd snapshot /reboot', { kind: 'read', isSnapshot: true }],
  ['service kubelet restart', { kind: 'service', service: 'kubelet', verb: 'restart', restarts: false }],
  ['DELETE /api/v1/nodes/lab-3', { kind: 'delete node', name: 'lab-3', what: 'Node object lab-3 deleted' }],
  ['PATCH /api/v1/nodes/lab-3 {"spec":{"unschedulable":true}}', { kind: 'cordon', what: 'cordoned' }],
  ['PATCH /api/v1/nodes/lab-3 {"spec":{"unschedulable":null}}', { kind: 'uncordon', what: 'uncordoned' }],
  [
    'POST /api/v1/namespaces/media/pods/web-1/eviction',
    { kind: 'evict', name: 'media/web-1', what: 'pod media/web-1 evicted' },
  ],
])('parses the logged command %s', (command, meaning) => {
  expect(pastChange(1, '10.0.0.1', command)).toMatchObject(meaning);
});

it.each([
  ['exit code 0', 'succeeded'],
  ['done', 'succeeded'],
  ['exit code 1', 'failed'],
  ['not started: no such file', 'failed'],
  ['timed out', 'unknown'],
])('the outcome "%s" means %s', (outcome, end) => {
  expect(pastChange(1, null, 'reboot', { outcome })).toMatchObject({ end, endedAt: 1 });
});

describe('the cluster of a history entry', () => {
  const line = (at: number, cluster: string, clusterKey?: string): AuditLine => ({
    at,
    cluster,
    clusterKey,
    node: null,
    what: ['talosctl', 'reboot'],
    outcome: 'begun',
  });
  const timesOf = (lines: readonly AuditLine[], clusterKey: string | null = 'own') =>
    listPastChanges(lines, { clusterKey, names: ['admin@homelab', 'homelab'] }).map(({ at }) => at);

  it('is identified by its key, regardless of the context name', () => {
    expect(timesOf([line(1, 'homelab', 'other'), line(2, 'renamed', 'own')])).toEqual([2]);
  });

  it('is identified by name in old entries, unless another cluster used that name next', () => {
    const old = [line(1, 'homelab'), line(2, 'admin@homelab'), line(3, 'office')];
    expect(timesOf(old)).toEqual([1, 2]);
    expect(timesOf(old, null)).toEqual([1, 2]);
    expect(timesOf([...old, line(4, 'homelab', 'other'), line(5, 'homelab', 'own')])).toEqual([2, 5]);
  });
});

describe('the machine of a change', () => {
  const ryzen = homelabNode('ryzen', { identity: 'id-ryzen' });
  const intel = homelabNode('intel', { identity: 'id-intel' });
  const placed = (node: string, more: Partial<AuditLine>) =>
    mapChangesToNodes([pastChange(1, node, 'reboot', more)], [ryzen, intel]);

  it('is found by its id after two machines have swapped addresses', () => {
    const [change] = placed(intel.address, { machine: getNodeIdentity(ryzen) ?? '' });
    expect(change?.node).toBe(ryzen.address);
  });

  it('is not confused with another machine that now has its address', () => {
    expect(placed(intel.address, { machine: 'wiped' })).toEqual([]);
  });

  it('must be a known node if the entry has no cluster key', () => {
    expect(placed('10.9.9.9', { clusterKey: undefined })).toEqual([]);
    expect(placed('10.9.9.9', {})).toHaveLength(1);
  });
});
