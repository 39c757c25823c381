import { describe, expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import { nodeName } from '../../../source/domain/cluster/nodes/node.ts';
import type { ServiceVerb } from '../../../source/domain/talos/service-verbs.ts';
import { homelabNode, makeNode } from '../../helpers/nodes.ts';
import { workers } from '../../helpers/plans.ts';
import { inputOf, intel, m1mac, ryzen, serviceOf, serviceRequest, silent, stepOf } from './lab.ts';

const kubelet = (verb: ServiceVerb, address = intel) => serviceRequest('kubelet', verb, address);

it("plans the exact command via another control plane, confirmed by the node's name", () => {
  expect(stepOf(kubelet('restart'))).toMatchObject({
    key: `restart kubelet ${intel}`,
    address: intel,
    name: 'kubelet on intel',
    command: {
      program: 'talosctl',
      command: ['service', 'kubelet', 'restart'],
      endpoint: ryzen,
      node: intel,
    },
    instead: null,
    blocked: [],
    warnings: [],
    word: 'intel',
  });
});

it('uses the node itself as endpoint only if no other control plane responds', () => {
  const step = stepOf(kubelet('restart', ryzen));
  expect(step.command).toMatchObject({ endpoint: intel, node: ryzen });
  const alone = inputOf({ intel: homelabNode('intel', {}, silent), m1mac: homelabNode('m1mac', {}, silent) });
  expect(stepOf(kubelet('restart', ryzen), alone).command).toMatchObject({ endpoint: ryzen });
});

it('a worker is confirmed by y; a node of unknown role by its name', () => {
  const [worker] = workers(1);
  if (!worker) throw new Error('no worker');
  expect(stepOf(kubelet('restart', worker.address), inputOf({ m1mac: worker })).word).toBe('y');
  const unknown = makeNode(m1mac, { hostname: 'm1mac', machineType: { status: 'loading' } });
  expect(stepOf(kubelet('restart', m1mac), inputOf({ m1mac: unknown })).word).toBe('m1mac');
});

it('in production, a worker is confirmed by its name, too', () => {
  const [worker] = workers(1);
  if (!worker) throw new Error('no worker');
  const input = inputOf({ m1mac: worker }, { production: true });
  expect(stepOf(kubelet('restart', worker.address), input).word).toBe(nodeName(worker));
});

it('plans one step per node, without duplicates', () => {
  const plan = planAction(serviceRequest('kubelet', 'restart', ryzen, intel, ryzen), inputOf());
  expect(plan.title).toBe('restart kubelet');
  expect(plan.steps.map(({ key }) => key)).toEqual([`restart kubelet ${ryzen}`, `restart kubelet ${intel}`]);
});

describe('Talos API restrictions', () => {
  const extension = [serviceOf('ext-tailscale'), serviceOf('ext-off', { state: 'Finished', health: '?' })];
  const input = inputOf({
    intel: homelabNode('intel', {
      services: [serviceOf('kubelet'), serviceOf('etcd'), serviceOf('apid'), ...extension],
    }),
  });
  const blocked = (service: string, verb: ServiceVerb) => stepOf(serviceRequest(service, verb, intel), input).blocked;

  it.each(['apid', 'etcd', 'machined', 'trustd'])('block starting, stopping and restarting %s', (service) => {
    for (const verb of ['start', 'stop', 'restart'] as const) {
      expect(blocked(service, verb)).toEqual([
        `Talos does not let you ${verb} ${service} through its API: only the kubelet and extension services (ext-…) can be started and restarted; reboot the node to restart it`,
      ]);
    }
  });

  it('allow restarting the kubelet, but not stopping it', () => {
    expect(blocked('kubelet', 'stop')).toEqual([
      'Talos does not let you stop kubelet through its API, only start and restart',
    ]);
    expect(blocked('kubelet', 'restart')).toEqual([]);
  });

  it('allow actions on extension services that fit their current state', () => {
    expect(blocked('ext-tailscale', 'stop')).toEqual([]);
    expect(blocked('ext-tailscale', 'restart')).toEqual([]);
    expect(blocked('ext-off', 'start')).toEqual([]);
    expect(blocked('ext-off', 'stop')).toEqual(['ext-off is not running on intel']);
    expect(blocked('ext-tailscale', 'start')).toEqual([
      'ext-tailscale is already running on intel; restart it instead',
    ]);
    expect(blocked('ext-none', 'start')).toEqual(['intel has no service ext-none']);
  });
});

describe('a service action is blocked', () => {
  it('when the node is not responding or has not responded yet', () => {
    const lost = stepOf(kubelet('restart'), inputOf({ intel: homelabNode('intel', {}, silent) }));
    expect(lost.blocked).toEqual([
      'intel is not responding: dial tcp 192.168.1.103:50000: connect: no route to host; bring it back first',
    ]);
    const contact = { state: 'unasked', failures: 0, error: null, since: null } as const;
    const unasked = stepOf(kubelet('restart'), inputOf({ intel: homelabNode('intel', {}, { contact }) }));
    expect(unasked.blocked).toEqual(['intel has not responded yet; try again in a moment']);
  });

  it('when the node is upgrading', () => {
    const machineStatus = { stage: 'upgrading', ready: false, unmetConditions: [], bootMarker: null };
    const { blocked } = stepOf(kubelet('restart'), inputOf({ intel: homelabNode('intel', { machineStatus }) }));
    expect(blocked).toEqual(['intel is upgrading; wait until it is running']);
  });

  it('when the node is unknown', () => {
    const { blocked, command } = stepOf(kubelet('restart', '10.9.9.9'));
    expect(blocked).toEqual(['10.9.9.9 is no longer a known node']);
    expect(command).toBeNull();
  });

  it('when the services are not loaded yet', () => {
    const node = homelabNode('intel', { services: { status: 'loading' } });
    expect(stepOf(kubelet('restart'), inputOf({ intel: node })).blocked).toEqual([
      'the services of intel are not loaded yet; try again in a moment',
    ]);
  });

  it('in a read-only context or with an insufficient role', () => {
    expect(stepOf(kubelet('restart'), inputOf({}, { readOnly: true })).blocked).toEqual(['this context is read-only']);
    expect(stepOf(kubelet('restart'), inputOf({}, { roles: ['os:reader'] })).blocked).toEqual([
      'the talosconfig has os:reader, starting or stopping a service needs os:operator or os:admin',
    ]);
  });
});

it('warns about an unhealthy service and a booting node', () => {
  const services = [serviceOf('kubelet', { health: 'Fail', message: 'connection refused' })];
  const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker: null };
  const step = stepOf(kubelet('restart'), inputOf({ intel: homelabNode('intel', { services, machineStatus }) }));
  expect(step.blocked).toEqual([]);
  expect(step.warnings).toEqual([
    'kubelet has a problem on intel: connection refused',
    'intel is booting, so the service may still be starting',
  ]);
});
