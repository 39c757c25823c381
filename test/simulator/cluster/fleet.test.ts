import { describe, expect, it } from 'vitest';
import { createFleetScenario, createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import type { KubernetesStatus } from '../../helpers/fault-actions.ts';
import { documents, simulate, start } from '../../helpers/simulate.ts';

describe('the fleet', () => {
  it('is 3 control planes and 497 workers, each with its own name, address and identity', () => {
    const { nodes, endpoints } = createFleetWithFaults(start);
    expect(nodes).toHaveLength(500);
    expect(nodes.filter(({ role }) => role === 'controlplane').map(({ address }) => address)).toEqual(endpoints);
    for (const key of ['address', 'hostname', 'nodeId'] as const) {
      expect(new Set(nodes.map((node) => node[key])).size).toBe(500);
    }
  });

  it('has a few unhealthy nodes, and three on an older patch release', async () => {
    const scenario = createFleetWithFaults(start);
    const all = scenario.nodes.map(({ address }) => address).join();
    const kubernetes = await simulate(`get nodestatus -o json -n ${all}`, { scenario });
    const specs = documents<KubernetesStatus>(kubernetes.stdout).map(({ spec }) => spec);
    expect(specs).toHaveLength(499);
    expect(specs.filter(({ unschedulable }) => unschedulable)).toHaveLength(1);
    expect(specs.filter(({ nodeReady }) => !nodeReady)).toHaveLength(1);
    const services = await simulate(`service -n ${all}`, { scenario });
    expect(services.stdout.match(/ kubelet +Waiting /g)).toHaveLength(1);
    const version = await simulate(`version --json -n ${all}`, { scenario });
    expect(version.stdout.match(/"tag":"v1\.13\.0"/g)).toHaveLength(3);
  });

  it('has no faults, constant load and one version in its benchmark variant', () => {
    const { nodes, faults, hasVaryingLoad } = createFleetScenario(20, start);
    expect({ faults, hasVaryingLoad, count: nodes.length }).toEqual({ faults: [], hasVaryingLoad: false, count: 20 });
    expect(new Set(nodes.map(({ talosVersion }) => talosVersion)).size).toBe(1);
  });
});
