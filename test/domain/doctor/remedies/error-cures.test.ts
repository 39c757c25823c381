import { expect, it } from 'vitest';
import type { Disk, VolumeStatus } from '../../../../source/domain/cluster/nodes/disks.ts';
import { completeFinding, type FindingDraft } from '../../../../source/domain/doctor/finding.ts';
import { findErrorCure } from '../../../../source/domain/doctor/remedies/error-cures.ts';
import { findPodCure } from '../../../../source/domain/doctor/remedies/pod-cures.ts';
import { about, ago, causesOf } from '../../../helpers/doctor-findings.ts';
import { ok } from '../../../helpers/nodes.ts';

const cureOf = (key: string, text: string) =>
  findErrorCure(
    completeFinding({
      name: 'service',
      ...about(key),
      text: '',
      next: '',
      hasFailed: true,
      evidence: [{ label: 'log', text }],
    }),
  )?.next;

it.each([
  ['service:kubelet', 'failed to parse kubelet flag: unknown flag: --bogus', '"bogus" from machine.kubelet.extraArgs'],
  ['service:etcd', 'flag provided but not defined: -bogus', '"bogus" from cluster.etcd.extraArgs'],
  ['service:kubelet', 'invalid argument "x" for "--max-pods" flag', '"max-pods" in machine.kubelet.extraArgs'],
  ['static-pod:kube-apiserver', 'unrecognized feature gate: Old', 'Old from cluster.apiServer.extraArgs'],
  ['static-pod:kube-scheduler', 'strict decoding error: unknown field "x"', '"x" from cluster.scheduler.config'],
])('names the setting and its place if %s says: %s', (key, error, cure) => {
  expect(cureOf(key, error)).toContain(cure);
});

it.each([
  ['config', 'scheduler', true],
  ['config', 'apiserver', false],
  ['kubeconfig', 'scheduler', false],
])('points to a configuration file if Talos refuses --%s of the %s: %s', (flag, component, hasFile) => {
  const error = `error rendering for "${component}.kubernetes.talos.dev": extra arg "${flag}" is not allowed`;
  const cure = cureOf('controller:k8s.ControlPlaneStaticPodController', error);
  expect(cure).toContain(`Remove "${flag}" from cluster.`);
  expect(cure?.includes('Put those settings in')).toBe(hasFile);
});

const noIpSans = "x509: cannot validate certificate for 10.0.0.1 because it doesn't contain any IP SANs";

const cureFor = (text: string, draft: Partial<FindingDraft>) =>
  findErrorCure(completeFinding({ name: 'service', ...about('service:etcd'), text, next: '', ...draft }))?.next;

it('blames a flag only if the program has failed, is a static pod, or has no known cause', () => {
  const error = 'unknown flag: --bogus';
  expect(cureFor(error, {})).toBeUndefined();
  expect(cureFor(error, { isCauseUnknown: true })).toContain('bogus');
  expect(cureFor(error, { ...about('static-pod:kube-apiserver') })).toContain('bogus');
});

it.each([
  ['create operation not allowed outside of /var: "/etc/foo"', 'machine.files'],
  ['snapshot missing hash but --skip-hash-check=false', 'restore another'],
  ['open /proc/sys/net/bridge/bridge-nf-call-iptables: no such file or directory', 'machine.kernel.modules'],
  ['write /var/lib/etcd/member/wal/0.tmp: no space left on device', 'Free some space'],
  ['listen tcp :2379: bind: address already in use', 'another port'],
  ['error while loading shared libraries: libz.so.1: cannot open shared object file', 'another version'],
  [`Get "https://10.0.0.1:10250/stats/summary": ${noIpSans}`, 'rotate-server-certificates'],
])('gives a cure for "%s" only if no rule knows the cause', (error, cure) => {
  expect(cureFor(error, { isCauseUnknown: true })).toContain(cure);
  expect(cureFor(error, { hasFailed: true })).toBeUndefined();
});

it.each([
  'error while loading shared libraries: /lib/libz.so.1: file too short',
  `Post "https://10.0.0.1:10250/validate": ${noIpSans}`,
  `Get "https://10.0.0.1:9100/metrics": ${noIpSans}`,
  'Get "https://10.0.0.1:10250/metrics/resource": remote error: tls: internal error',
])('has no cure for the similar error "%s"', (error) => {
  expect(cureFor(error, { isCauseUnknown: true })).toBeUndefined();
});

it.each([
  ['/etc/apt', true],
  ['/var/lib/agent', false],
  ['/run/containerd/rootfs/data', false],
])('blames a hostPath volume if %s is read-only: %s', (path, isBlamed) => {
  const cure = findPodCure(`failed to mkdir "${path}": mkdir ${path}: read-only file system`, 'start');
  expect(cure?.remedy.next).toEqual(isBlamed ? expect.stringContaining('hostPath') : undefined);
});

it('names no place for a flag of a program that the machine config does not set up', () => {
  expect(cureOf('service:ext-tailscale', 'unknown flag: --bogus')).toBeUndefined();
});

it.each([
  ['EPHEMERAL', 3, /nvme0n1 has 3.*at least 10 GB/],
  ['EPHEMERAL', 100, /enough for Talos.*VolumeConfig of EPHEMERAL/],
  ['u-data', 3, /Lower the volume’s minSize/],
])('says why %s does not fit on a disk of %d GiB', (name, size, cure) => {
  const error = 'no disks matched for volume: 1 have not enough space';
  const volumes = [{ name, phase: 'failed', error } as VolumeStatus];
  const disks = [
    { id: 'nvme0n1', madeOf: [] as readonly string[], path: '/dev/nvme0n1', bytes: size * 2 ** 30 } as Disk,
  ];
  expect(causesOf({ read: { ryzen: { volumes, disks, systemDisk: 'nvme0n1' } } })[0]?.next).toMatch(cure);
});

function failedMountOf(message: string) {
  const about = { namespace: 'apps', object: 'Pod/web', at: ago(20) };
  const pod = { id: 'apps/web', node: 'intel', isReady: false, restarts: 0, waiting: 'ContainerCreating' };
  const event = { ...about, reason: 'FailedMount', message, lastAt: ago(1) };
  return causesOf({ warnings: ok([{ ...about, reason: '', message: '', pod }, event]) })[0];
}

it('gives the cure for a known mount error, and admits that it has none for another', () => {
  const known = failedMountOf('mount.nfs: access denied by server while mounting');
  expect(known?.next).toMatch(/export on the NFS server\.$/);
  expect(known?.isCauseUnknown).toBeUndefined();
  expect(failedMountOf('the moon is full')).toMatchObject({
    next: expect.stringContaining('No fix is known'),
    isCauseUnknown: true,
  });
});

it.each([
  ['/run/systemd/private', 'Talos has no systemd'],
  ['/var/run/docker.sock', 'Talos has no systemd, Docker'],
  ['/usr/lib/x86_64-linux-gnu', 'read-only'],
  ['/var/mnt/docker', 'provide that path'],
  ['/var/lib/dockerfiles', 'provide that path'],
])('advises only what Talos allows for the missing hostPath %s', (path, advice) => {
  expect(findPodCure(`hostPath type check failed: ${path} is not a directory`, 'start')?.remedy.next).toContain(advice);
});
