import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { MachineStatus, TalosService } from '../../../../source/domain/cluster/nodes/node.ts';
import {
  explainStuckBoot,
  getBootTime,
  hasFinishedStarting,
} from '../../../../source/domain/cluster/status/transitions.ts';
import { failingContact, homelabNode, makeNode, readAt } from '../../../helpers/nodes.ts';

const minute = 60_000;
const booted = (minutes: number): string => new Date(readAt - minutes * minute).toISOString();

const booting = (rest: Partial<MachineStatus> = {}): MachineStatus => ({
  stage: 'booting',
  ready: false,
  unmetConditions: [{ name: 'services', reason: 'ext-qemu-guest-agent not running' }],
  bootMarker: booted(63),
  ...rest,
});

const service = (id: string, state: string, message: string, minutes: number): TalosService => ({
  id,
  state,
  health: '?',
  message,
  changedAt: readAt - minutes * minute,
});

const services = [
  service('apid', 'Running', 'Started task apid', 63),
  service('trustd', 'Waiting', 'Waiting for service "ext-qemu-guest-agent" to be "up"', 62),
  service('ext-qemu-guest-agent', 'Waiting', 'Waiting for file /dev/virtio-ports/agent to exist', 62),
];

const stuck = (machineStatus: MachineStatus, own: readonly TalosService[] = services) =>
  explainStuckBoot(homelabNode('m1mac', { machineStatus, services: own }), readAt);

it('names the service that a stuck boot is waiting for, and why', () => {
  const reason = 'ext-qemu-guest-agent waiting for file /dev/virtio-ports/agent to exist';
  expect(stuck(booting())).toBe(`booting for 1 h: ${reason}`);
  // Without a boot time, the oldest service tells it.
  expect(stuck(booting({ bootMarker: null }))).toBe(`booting for 1 h: ${reason}`);
  expect(stuck(booting(), [])).toBe('booting for 1 h: ext-qemu-guest-agent not running');
});

it('does not report a boot of a few minutes, or any other stage, as stuck', () => {
  expect(stuck(booting({ bootMarker: booted(4) }))).toBeNull();
  expect(stuck(booting({ bootMarker: null }), [])).toBeNull();
  for (const stage of ['running', 'upgrading', 'rebooting']) expect(stuck(booting({ stage }))).toBeNull();
});

it("corrects the boot time for the node's clock offset", () => {
  const facts = { machineStatus: booting({ bootMarker: booted(120) }), services };
  const node = { ...homelabNode('m1mac', facts), clockDifferenceMs: -118 * minute };
  expect(explainStuckBoot(node, readAt)).toBeNull();
});

it('does not infer the boot time from a health check while the machine status is loading', () => {
  const node = homelabNode('m1mac', {
    services: [service('apid', 'Running', 'Health check successful', 0.5)],
  });
  expect(getBootTime({ ...node, facts: { ...node.facts, machineStatus: loadingState } })).toBeNull();
});

it('takes a node for started only while it responds, runs and is ready', () => {
  const nodeWith = (stage: string, ready: boolean) =>
    makeNode('10.0.0.1', { machineStatus: { stage, ready, unmetConditions: [], bootMarker: null } });
  const started = nodeWith('running', true);
  const others = [
    nodeWith('booting', true),
    nodeWith('running', false),
    { ...started, contact: failingContact(1) },
    { ...started, facts: { ...started.facts, machineStatus: loadingState } },
  ];
  expect([hasFinishedStarting(started), others.some(hasFinishedStarting)]).toEqual([true, false]);
});
