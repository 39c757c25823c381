import { describe, expect, it } from 'vitest';
import type { VolumeStatus } from '../../../source/domain/cluster/nodes/disks.ts';
import type { TalosService } from '../../../source/domain/cluster/nodes/node.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { ago, causesOf, iso, noticesOf, talos } from '../../helpers/doctor-findings.ts';
import { homelabNode } from '../../helpers/nodes.ts';
import { recordedBoot } from '../../helpers/real-boot.ts';

const service = (id: string, state = 'Running', message = ''): TalosService =>
  ({ id, state, health: '?', message, changedAt: ago(25) }) as TalosService;

function bootingWith(...services: readonly TalosService[]) {
  const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker: iso(30) };
  return clusterOf([homelabNode('ryzen', { machineStatus, services }), ...homelabNodes.slice(1)]);
}

function isReported(line: string | null, ...services: readonly TalosService[]): boolean {
  const wanted = { cluster: bootingWith(...services), read: { ryzen: { kernelLog: line ? [talos(20, line)] : [] } } };
  return [...causesOf(wanted), ...noticesOf(wanted)].some(({ name }) => name === 'controller');
}

it('a real boot gives neither a problem nor a notice', () => {
  expect([...causesOf({}), ...noticesOf({})]).toEqual([]);
});

describe('an error that a controller logged once', () => {
  const noAddress = 'no suitable node IP found {"controller": "k8s.NodeIPController"}';
  const extension = service('ext-gpu', 'Waiting', 'Waiting for file "/dev/gpu" to exist');

  it('counts while the runtime is up and the kubelet is missing', () => {
    expect(isReported(noAddress, service('cri'))).toBe(true);
  });

  it('does not count once the kubelet is there, whatever else waits', () => {
    expect(isReported(noAddress, service('cri'), service('kubelet'), extension)).toBe(false);
  });

  it('does not count while the boot has not reached the runtime', () => {
    expect(isReported(noAddress, service('apid'))).toBe(false);
    expect(isReported(noAddress, service('cri', 'Waiting', 'Waiting for network'))).toBe(false);
  });

  it('does not count if an address arrived after it, as in a real boot', () => {
    expect(recordedBoot.join()).toContain('no suitable node IP found');
    expect(isReported(null, service('cri'))).toBe(false);
  });

  it('counts for etcd only while etcd waits for its settings', () => {
    const line = 'cannot pick an address {"controller": "etcd.SpecController"}';
    expect(isReported(line, service('etcd', 'Waiting', 'Waiting for etcd spec'))).toBe(true);
    expect(isReported(line, service('etcd', 'Waiting', 'Waiting for time sync'))).toBe(false);
  });
});

describe('an overlay that waits', () => {
  const none = { type: null, path: null, device: null, bytes: null, encryption: null, error: null };
  const overlay: VolumeStatus = { ...none, name: '/opt', phase: 'waiting', parent: 'EPHEMERAL' };
  const keysWith = (ephemeral: Pick<VolumeStatus, 'phase' | 'error'>) =>
    causesOf({ read: { ryzen: { volumes: [{ ...none, name: 'EPHEMERAL', ...ephemeral }, overlay] } } }).map(
      ({ key }) => key,
    );

  it('is no problem of its own if its parent has failed', () => {
    expect(keysWith({ phase: 'failed', error: 'block dev type mismatch: xfs != luks' })).toEqual(['volume:EPHEMERAL']);
  });

  it('is a problem if its parent is ready', () => {
    expect(keysWith({ phase: 'ready', error: null })).toEqual(['volume:/opt']);
  });
});

it.each([
  ['/dev/nvme1n1-1', '/dev/nvme1n1p3', true],
  ['/dev/sdb-1', '/dev/sdb5', true],
  ['/dev/nvme1n1-1', '/dev/nvme0n1p3', false],
  ['/dev/sda-1', '/dev/sdaa5', false],
])('knows whether the volume %s is on the system disk, which has %s: %s', (name, path, isSwapped) => {
  const none = { type: null, path: null, device: null, bytes: null, encryption: null, error: null };
  const volumes = [
    { ...none, name: 'STATE', phase: 'ready', path },
    { ...none, name, phase: 'failed', error: 'filesystem type mismatch: vfat != xfs' },
  ];
  const [cause] = causesOf({ read: { ryzen: { volumes } } });
  expect(cause?.next).toContain(isSwapped ? 'is now the system disk' : 'Check that the disk selector');
});
