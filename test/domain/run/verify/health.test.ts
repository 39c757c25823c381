import { describe, expect, it } from 'vitest';
import type { TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import { buildObservation } from '../../../../source/domain/run/verify/health.ts';

const service = (id: string, state: string, health: TalosService['health'] = '?'): TalosService => ({
  id,
  state,
  health,
  message: '',
  changedAt: null,
});

const whole = {
  machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker: 'marker' },
  version: { talosVersion: 'v1.13.9', architecture: 'amd64', platform: 'metal' },
  bootId: 'boot',
  extensions: { schematic: 'aaaa', list: [{ name: 'amd-ucode', version: '20251125' }] },
  services: [service('etcd', 'Running', 'OK')],
  kubernetes: { name: 'intel', ready: true, cordoned: false },
  member: 'healthy',
} as const;

describe('buildObservation', () => {
  it('includes every reported fact', () => {
    expect(buildObservation(whole)).toEqual({
      answers: true,
      version: 'v1.13.9',
      bootId: 'boot',
      bootMarker: 'marker',
      schematic: 'aaaa',
      extensions: ['amd-ucode'],
      stage: 'running',
      ready: true,
      servicesDown: [],
      kubernetesReady: true,
      cordoned: false,
      member: 'healthy',
    });
  });

  it('uses null for missing facts, and for a node that is not in Kubernetes', () => {
    expect(buildObservation({ bootId: 'boot', kubernetes: null, member: null })).toEqual({
      answers: true,
      version: null,
      bootId: 'boot',
      bootMarker: null,
      schematic: null,
      extensions: null,
      stage: null,
      ready: null,
      servicesDown: null,
      kubernetesReady: null,
      cordoned: null,
      member: null,
    });
  });

  it('does not count a node as responding just because others report its etcd member', () => {
    expect(buildObservation({ member: 'behind' }).answers).toBe(false);
    expect(buildObservation({ kubernetes: null, member: 'not known' }).answers).toBe(true);
  });

  it('names the services that are not up', () => {
    const services = [
      service('apid', 'Running', 'OK'),
      service('dashboard', 'Running'),
      service('ext-a', 'Finished'),
      service('ext-b', 'Skipped'),
      service('etcd', 'Running', 'Fail'),
      service('kubelet', 'Waiting'),
      service('cri', 'Failed'),
      service('trustd', 'Preparing'),
      service('udevd', 'Stopping'),
    ];
    const { servicesDown } = buildObservation({ ...whole, services });
    expect(servicesDown).toEqual(['etcd', 'kubelet', 'cri', 'trustd', 'udevd']);
  });
});
