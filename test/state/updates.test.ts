import { describe, expect, it } from 'vitest';
import { getFreshEtcdStatus } from '../../source/domain/cluster/etcd/etcd.ts';
import { type CpuSample, type MemoryUsage, type NodeRecord, nodeName } from '../../source/domain/cluster/nodes/node.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { applyReading } from '../../source/state/updates.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { homelabNode, readAt } from '../helpers/nodes.ts';

const address = '192.168.1.101';
const nodeOf = (state: ClusterState) => state.nodes.byId[address] as NodeRecord;
const gibibyte = 1024 ** 3;

function readCpu(state: ClusterState, ...samples: readonly CpuSample[]): ClusterState {
  return samples.reduce(
    (before, one) => applyReading(before, 'cpu', new Map([[address, one]]), new Map(), readAt),
    state,
  );
}

const readMemory = (state: ClusterState, usedBytes: number): ClusterState => {
  const memory: MemoryUsage = { usedBytes, totalBytes: 100 * gibibyte };
  return applyReading(state, 'memory', new Map([[address, memory]]), new Map(), readAt);
};

describe('a host name', () => {
  const other = '192.168.1.102';
  const named = (state: ClusterState, hostname: string): ClusterState =>
    applyReading(state, 'hostname', new Map([[other, hostname]]), new Map(), readAt);
  const namesOf = ({ nodes }: ClusterState) => nodes.ids.map((id) => nodeName(nodes.byId[id] as NodeRecord));

  it('shared by two machines is replaced by their addresses until one is renamed', () => {
    const start = clusterOf([homelabNode('ryzen'), homelabNode('intel')]);
    const twins = named(start, 'RYZEN');
    expect(namesOf(twins)).toEqual([address, other]);
    expect(namesOf(named(twins, 'm1mac'))).toEqual(['ryzen', 'm1mac']);
  });

  it('is kept for two addresses of the same machine', () => {
    const state = clusterOf([homelabNode('ryzen'), homelabNode('intel', { identity: 'identity-ryzen' })]);
    expect(namesOf(named(state, 'ryzen'))).toEqual(['ryzen', 'ryzen']);
  });
});

describe("a node's load", () => {
  const start = clusterOf([homelabNode('ryzen')]);
  /** One second for each percent, so that the second sample is `percent` busy. */
  const sample = (version: number, busySeconds: number): CpuSample => ({
    version,
    busySeconds,
    totalSeconds: version * 100,
  });

  it('stores the exact CPU usage, but updates the shown value only after a large enough change', () => {
    const cpu = readCpu(start, sample(20, 100), sample(21, 110));
    expect(nodeOf(cpu)).toMatchObject({ cpuPercent: 10, shown: { cpuPercent: 10 } });
    const little = readCpu(cpu, sample(22, 122));
    expect(nodeOf(little)).toMatchObject({ cpuPercent: 12, shown: { cpuPercent: 10 } });
    const far = readCpu(little, sample(23, 135));
    expect(nodeOf(far)).toMatchObject({ cpuPercent: 13, shown: { cpuPercent: 13 } });
  });

  it('stores the exact memory usage, but updates the shown value only after a large enough change', () => {
    const first = readMemory(start, 40 * gibibyte);
    const little = readMemory(first, 42 * gibibyte);
    expect(nodeOf(little).shown.memory).toBe(nodeOf(first).shown.memory);
    expect(nodeOf(little).facts.memory).toMatchObject({ value: { usedBytes: 42 * gibibyte } });
    const far = readMemory(little, 43 * gibibyte);
    expect(nodeOf(far).shown.memory?.usedBytes).toBe(43 * gibibyte);
  });

  it('keeps the same node object if a reading is unchanged', () => {
    const first = readMemory(start, 40 * gibibyte);
    expect(nodeOf(readMemory(first, 40 * gibibyte))).toBe(nodeOf(first));
    const cpu = readCpu(start, sample(20, 100));
    expect(nodeOf(readCpu(cpu, sample(20, 100)))).toBe(nodeOf(cpu));
  });

  it('clears the CPU usage after a reboot', () => {
    const cpu = readCpu(start, sample(20, 100), sample(21, 110));
    const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: 'another' };
    const booted = applyReading(cpu, 'machineStatus', new Map([[address, machineStatus]]), new Map(), readAt);
    expect(nodeOf(booted)).toMatchObject({ cpuPercent: null, shown: { cpuPercent: null } });
    expect(nodeOf(booted).shown.memory).toBe(nodeOf(cpu).shown.memory);
  });
});

it.each([
  ['Running', true],
  ['Preparing', false],
  ['Finished', false],
])('the last status of an etcd whose service is now %s still counts: %s', (state, counts) => {
  const services = [{ id: 'etcd', state, health: '?', message: '', changedAt: readAt }] as const;
  const before = clusterOf([homelabNode('ryzen')]);
  expect(getFreshEtcdStatus(nodeOf(before))).not.toBeNull();
  const after = applyReading(before, 'services', new Map([[address, services]]), new Map(), readAt);
  expect(getFreshEtcdStatus(nodeOf(after)) !== null).toBe(counts);
});
