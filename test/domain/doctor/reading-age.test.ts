import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../source/domain/base/freshness.ts';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { listJobLogs } from '../../../source/domain/doctor/jobs/job-table.ts';
import { selectDiagnosedNodes } from '../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf, every, iso, noticesOf, talos } from '../../helpers/doctor-findings.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { realBootAt } from '../../helpers/real-boot.ts';

type Readings = Partial<ReadingValues>;

const later = (minutes: number, ryzen: Readings, node: NodeRecord = homelabNode('ryzen')): Case => ({
  cluster: clusterOf([node, ...homelabNodes.slice(1)], { clock: ago(-minutes) }),
  read: { ryzen },
});
const listProblems = (...args: Parameters<typeof later>) => causesOf(later(...args)).map(({ name }) => name);

const mounts = [{ device: '/dev/sda6', place: '/var', totalBytes: 100e9, availableBytes: 50e9, usedPercent: 50 }];
const logged = (times: readonly number[], text: string): Readings => ({
  mounts,
  kernelLog: times.map((at) => `kern: err: [${iso(at)}]: ${text}`),
});
const stalls = (times: readonly number[]): Readings => ({
  etcdLog: times.map((at) => JSON.stringify({ level: 'warn', ts: iso(at), msg: 'slow fdatasync', took: '5.8s' })),
});
const kills = (times: readonly number[]): Readings => ({
  memoryActions: times.map((at) => ({ at: ago(at), processes: ['cilium-agent'] })),
});

describe.each([
  ['kernel', 'BUG: kernel NULL pointer dereference, address: 0000000000000010'],
  ['kernel', 'nf_conntrack: nf_conntrack: table full, dropping packet'],
  ['hardware', 'EDAC MC0: 1 UE memory read error on DIMM_A1'],
  ['disk', 'I/O error, dev sda, sector 81920 op 0x0:(READ)'],
  ['file-system', 'XFS (sdc1): log mount/recovery failed: error -5'],
  ['network-card', 'igc 0000:02:00.0 eth0: NIC Link is Down'],
  ['out-of-memory', 'Out of memory: Killed process 4711 (java)'],
])('%s: %s', (name, text) => {
  it('stays a problem until the log is read again', () => {
    expect(listProblems(15, logged(every(1, 3), text))).toEqual([name]);
  });

  it.each([2, 30])('is no problem if it was logged %i hours ago', (hours) => {
    expect(listProblems(0, logged(every(1, 3, hours * 60), text))).toEqual([]);
  });
});

it('a mounted file system that shut down hours ago is still a problem', () => {
  expect(listProblems(0, logged([300], 'XFS (sda6): Filesystem has been shut down'))).toEqual(['file-system']);
});

describe.each([2, 30])('a file system that shut down %i hours ago, and that `mounts` omits', (hours) => {
  const { kernelLog = [] } = logged([hours * 60], 'XFS (sdc1): Filesystem has been shut down due to log error (0x2).');

  it('is still a problem', () => {
    expect(listProblems(0, { mounts, kernelLog })).toEqual(['file-system']);
  });

  it('is no problem once it has been unmounted', () => {
    const unmount = logged([1], 'XFS (sdc1): Unmounting Filesystem').kernelLog ?? [];
    expect(listProblems(0, { mounts, kernelLog: [...kernelLog, ...unmount] })).toEqual([]);
  });
});

const timeError = 'time query error {"controller": "time.SyncController", "error": "i/o timeout"}';

it.each<[string, Readings]>([
  ['etcd-slow', stalls(every(0.25, 12, 0))],
  ['out-of-memory', kills([1])],
  ['clock', { kernelLog: every(1, 10).map((at) => talos(at, timeError)) }],
])('%s lasts from one read to the next', (name, readings) => {
  expect(listProblems(0, readings)).toEqual([name]);
  expect(listProblems(15, readings)).toEqual([name]);
});

describe('a series', () => {
  it('of frequent etcd stalls is only a notice after two quiet minutes', () => {
    const readings = stalls(every(0.25, 12, 2.1));
    expect(listProblems(0, readings)).toEqual([]);
    expect(noticesOf(later(0, readings))).toContainEqual(expect.objectContaining({ name: 'etcd-slow' }));
  });

  it('of etcd stalls of over 5 s is a problem from the second on', () => {
    expect(listProblems(0, stalls([1]))).toEqual([]);
    expect(listProblems(0, stalls([2, 1]))).toEqual(['etcd-slow']);
  });

  it('of irregular etcd stalls is not over after its usual pause', () => {
    expect(listProblems(0, stalls([9, 8.5, 8, 5, 4, 3]))).toEqual(['etcd-slow']);
  });

  it('of kills lasts through the next back-off, but no longer', () => {
    const endingAt = (last: number) => kills([4.7, 4, 2.7, 0].map((at) => at + last));
    expect(listProblems(0, endingAt(5))).toEqual(['out-of-memory']);
    expect(listProblems(0, endingAt(6))).toEqual([]);
  });
});

const startingPod = {
  id: 'kube-system/kube-scheduler-ryzen',
  phase: 'Pending',
  isReady: false,
  unmet: [],
  restarts: 0,
  images: [],
};
const bootedAgo = (minutes: number) =>
  homelabNode('ryzen', {
    machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(minutes) },
  });

describe.each<[string, Readings]>([
  ['static-pods', { staticPods: [startingPod] }],
  ['clock', { timeStatus: { synced: false, syncDisabled: false } }],
  ['dns', { nameServers: [{ address: '192.168.1.1:53', isHealthy: false }] }],
])('%s', (name, readings) => {
  it.each([0, 10])('is no problem %i minutes after it was read during the boot', (minutes) => {
    expect(listProblems(minutes, readings, bootedAgo(1))).toEqual([]);
  });

  it('is a problem if it was read after the boot', () => {
    expect(listProblems(0, readings, bootedAgo(11))).toEqual([name]);
  });
});

describe('what a node logs about another control plane', () => {
  const refused = 'dial tcp 192.168.1.101:6443: connect: connection refused';
  const fields = { controller: 'k8s.NodeApplyController', error: `Get "https://192.168.1.101:6443/api": ${refused}` };
  const kernelLog = every(1, 7, 2).map((at) => talos(at, `controller failed ${JSON.stringify(fields)}`));
  const etcdLog = every(0.1, 60, 0.2).map((at) =>
    JSON.stringify({ ts: iso(at), msg: 'prober detected unhealthy status', error: refused.replace('6443', '2380') }),
  );
  const listWith = (ryzen: NodeRecord, intel: Readings) =>
    causesOf({ ...later(10, {}, ryzen), read: { intel } }).map(({ name }) => name);

  it('is no problem if its API server was only rebooting', () => {
    expect(listWith(bootedAgo(3), { kernelLog })).toEqual([]);
    expect(listWith(bootedAgo(60), { kernelLog })).toEqual(['api-access']);
  });

  it('is no problem if its etcd has become healthy since', () => {
    const healthyFor = (minutes: number) =>
      homelabNode('ryzen', {
        services: [{ id: 'etcd', state: 'Running', health: 'OK', message: '', changedAt: ago(minutes) }],
      });
    expect(listWith(healthyFor(0), { etcdLog })).toEqual([]);
    expect(listWith(healthyFor(60), { etcdLog })).toEqual(['etcd-peers']);
  });
});

it.each([3, 6, 15, 90, 1500])('a real boot is no problem when its log is read %i minutes later', (minutes) => {
  const readings = { kernelLog: realBootAt(ago(minutes)) };
  expect(listProblems(0, readings, bootedAgo(minutes))).toEqual([]);
  expect(listProblems(15, readings, bootedAgo(minutes))).toEqual([]);
});

it('a node that is not Ready has "no cause" only once its kubelet’s log is read', () => {
  const node = homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: false, cordoned: false } });
  expect(causesOf(later(0, {}, node))[0]?.next).toMatch(/^Check that the node reaches/);
  expect(causesOf(later(0, { kubeletLog: [] }, node))[0]?.next).toMatch(/^No root cause was found/);
});

it('a log is not parsed again when only the clock moves', () => {
  const { cluster, viewState } = doctorInput({});
  const getLines = (clock: number) => listJobLogs(selectDiagnosedNodes({ ...cluster, clock }, viewState))[0]?.lines;
  expect(getLines(ago(0))?.length).toBeGreaterThan(0);
  expect(getLines(ago(-1))).toBe(getLines(ago(0)));
});
