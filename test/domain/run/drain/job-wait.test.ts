import { expect, it } from 'vitest';
import { hourMs } from '../../../../source/domain/base/duration.ts';
import { forecastInterruptions } from '../../../../source/domain/forecast/interruptions.ts';
import { describeJobWait, listAwaitedJobs, mayAwaitJobs } from '../../../../source/domain/run/drain/job-wait.ts';
import { nodeObject, podObject, readPlacementOf } from '../../../helpers/scheduling.ts';
import { runOf } from '../../../state/run/handlers/stubbed/handler-stubs.ts';

const creationTimestamp = '2026-11-23T04:20:00Z';
const claim = { persistentVolumeClaim: { claimName: 'data' } };
const nfs = { nfs: { server: 'nas', path: '/data' } };
const scratch = { emptyDir: {} };
const podVolume = { hostPath: { path: '/var/lib/kubelet/pods/1/volumes/x' } };
const kopiur = { 'app.kubernetes.io/managed-by': 'kopiur' };
const k8up = { k8upjob: 'true' };
const volsync = (name: string) => ({ 'app.kubernetes.io/part-of': 'volsync', 'app.kubernetes.io/name': name });

async function listAwaited(owner: string, volume: object, labels: object, ageMs = 0) {
  const [kind, name] = owner.split(' ');
  const ownerReferences = [{ kind, name, controller: true }];
  const metadata = { namespace: 'my-backup-tools', labels, creationTimestamp, ownerReferences };
  const pod = podObject('one', 'intel', { volumes: [volume] }, metadata);
  return listAwaitedJobs(
    await readPlacementOf([nodeObject('intel'), pod]),
    'intel',
    Date.parse(creationTimestamp) + ageMs,
  );
}

it.each([
  ['DataUpload daily-x7k2p', claim, {}],
  ['DataDownload daily-x7k2p', claim, {}],
  ['PodVolumeBackup daily-x7k2p', podVolume, {}],
  ['PodVolumeRestore daily-x7k2p', podVolume, {}],
  ['Job backup-daily-prebackup', scratch, k8up],
  ['Job postgres-backup-29000000', scratch, {}],
  ['Job photos', nfs, kopiur],
  ['Job volsync-rsync-tls-src-wiki', claim, volsync('src-wiki')],
  ['Job copy', claim, { 'app.kubernetes.io/name': 'dst-copy' }],
  ['Job unnamed', claim, { 'app.kubernetes.io/part-of': 'volsync' }],
  ['Job volsync-dst-wiki', claim, { 'app.kubernetes.io/created-by': 'volsync' }],
])('waits for %s until it is six hours old', async (owner, volume, labels) => {
  expect(await listAwaited(owner, volume, labels)).toEqual([`my-backup-tools/${owner.split(' ')[1]}`]);
  expect(await listAwaited(owner, volume, labels, 6 * hourMs)).toEqual([]);
});

it.each([
  ['EphemeralRunner backup-runner', claim, {}],
  ['Workflow build', claim, {}],
  ['VirtualMachineInstance windows', claim, {}],
  ['DaemonSet node-agent', podVolume, {}],
  ['StatefulSet backup', claim, {}],
  ['Job prune-daily', scratch, k8up],
  ['Job transcode', nfs, {}],
  ['Job maintenance', scratch, kopiur],
  ['Job browse', nfs, { ...kopiur, 'kopiur.home-operations.com/session': 'browse' }],
  ['Job volsync-rsync-tls-dst-backup', claim, volsync('dst-backup')],
])('does not wait for %s', async (owner, volume, labels) => {
  expect(await listAwaited(owner, volume, labels)).toEqual([]);
});

it('waits for a Job that is almost six hours old', async () => {
  expect(await listAwaited('Job copy', claim, {}, 6 * hourMs - 1)).toHaveLength(1);
});

it.each([
  ['intel', true, 1],
  ['intel', false, 0],
  ['ryzen', true, 0],
])('waits only for Jobs on the node, while it is ready: %s, %s', async (node, isReady, count) => {
  const ownerReferences = [{ kind: 'Job', name: 'copy', controller: true }];
  const pod = podObject('one', 'intel', { volumes: [claim] }, { ownerReferences });
  const placement = await readPlacementOf([nodeObject('intel', { isReady }), nodeObject('ryzen'), pod]);
  expect(listAwaitedJobs(placement, node, 0)).toHaveLength(count);
});

it('does not forecast a backup as an outage in the plan of a run, but does for a drain', async () => {
  const ownerReferences = [{ kind: 'Job', name: 'copy', controller: true }];
  const pod = podObject('one', 'intel', { volumes: [claim] }, { ownerReferences });
  const placement = await readPlacementOf([nodeObject('intel'), pod]);
  const request = { placement, node: 'intel', away: [], evicted: 'all' } as const;
  expect(forecastInterruptions(request)).toHaveLength(1);
  expect(forecastInterruptions({ ...request, plannedAt: 0 })).toEqual([]);
});

it('waits before the first attempt on a node, but not before a repair', () => {
  expect(mayAwaitJobs(runOf([{ starts: 1 }]), 1)).toBe(true);
  expect(mayAwaitJobs(runOf([{ starts: 2 }]), 1)).toBe(false);
});

it('announces the wait only if there are Jobs', () => {
  expect(describeJobWait([], hourMs)).toEqual([]);
  expect(describeJobWait(['shop/backup'], hourMs)).toEqual([expect.stringContaining('shop/backup')]);
});

it.each([
  ["Velero's server", { deploy: 'velero' }, 'Deployment', ['velero/daily']],
  ["the server of Velero's chart", { 'app.kubernetes.io/name': 'velero' }, 'Deployment', ['velero/daily']],
  ["only Velero's node agent", { 'app.kubernetes.io/name': 'velero' }, 'DaemonSet', []],
  ['another pod', {}, 'Deployment', []],
])('for a node with %s, knows which backups on other nodes its drain would end', async (_, labels, kind, expected) => {
  const ownedBy = (ownerKind: string, name: string) => ({
    namespace: 'velero',
    ownerReferences: [{ kind: ownerKind, name, controller: true }],
  });
  const placement = await readPlacementOf([
    ...['intel', 'ryzen'].map((name) => nodeObject(name)),
    podObject('one', 'intel', {}, { ...ownedBy(kind, 'velero'), labels }),
    podObject('mover', 'ryzen', {}, ownedBy('DataUpload', 'daily')),
    podObject('dump', 'ryzen', {}, ownedBy('Job', 'db-backup')),
  ]);
  expect(listAwaitedJobs(placement, 'intel', 0)).toEqual(expected);
});
