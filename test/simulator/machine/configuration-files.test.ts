import { expect, it } from 'vitest';
import { formatConfigLocation } from '../../../source/domain/drift/difference.ts';
import { computeNodeDrift } from '../../../source/domain/drift/node-drift.ts';
import type { RecordedAction } from '../../../source/simulator/cluster/actions.ts';
import { createFleetWithFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario, type Scenario } from '../../../source/simulator/cluster/scenario.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { buildConfigurationFiles } from '../../../source/simulator/machine/machine-configuration.ts';
import { parseNodeConfigurations } from '../../../source/talosctl/configuration-client.ts';
import { parseConfigDocuments } from '../../../source/talosctl/parse/configuration-documents.ts';
import { simulate, start } from '../../helpers/simulate.ts';

/** What the folder and the nodes of a practice cluster do not agree on, by host name. */
async function differences(
  scenario: Scenario,
  fileOf: (hostname: string) => string,
  actions: readonly RecordedAction[] = [],
) {
  const now = start + 600_000;
  const files = buildConfigurationFiles(scenario);
  const addresses = scenario.nodes.map(({ address }) => address);
  const { stdout } = await simulate(`get machineconfig -n ${addresses.join()} -o yaml`, {
    scenario,
    actions,
    now,
  });
  const printed = parseNodeConfigurations(stdout);
  const found = getWorldAt(scenario, actions, now).nodes.map(({ node }) => {
    const folder = parseConfigDocuments(files.get(fileOf(node.hostname)) ?? '');
    const [disk = null, active = null] = printed.filter((one) => one.node === node.address);
    const running = {
      talos: node.talosVersion,
      kubernetes: node.kubernetesVersion,
      schematic: node.schematic,
    };
    const drift =
      'documents' in folder ? computeNodeDrift(folder.documents, { active, disk }, running, () => null) : null;
    expect(drift).toMatchObject({ isThisCluster: true, pending: null });
    const said = drift?.differences.map((one) => `${formatConfigLocation(one)}: ${one.folder} → ${one.node}`);
    return [node.hostname, said ?? []] as const;
  });
  return Object.fromEntries(found.filter(([, said]) => said.length > 0));
}

it('a homelab has a file for each node, and two nodes that differ', async () => {
  expect(await differences(createHomelabScenario(start), (hostname) => `${hostname}.yaml`)).toEqual({
    intel: [
      'machine.kubelet.image: ghcr.io/siderolabs/kubelet:v1.33.5 → ghcr.io/siderolabs/kubelet:v1.34.1',
      'machine.features.diskQuotaSupport: true → undefined',
      'machine.nodeLabels.gpu: i915 → undefined',
    ],
    m1mac: ['machine.sysctls["vm.max_map_count"]: 262144 → 1048576'],
  });
});

it('a fleet has one file for all workers, and few nodes that differ', async () => {
  const fleet = createFleetWithFaults(start);
  const part = { ...fleet, nodes: fleet.nodes.slice(0, 100), faults: [] };
  const fileOf = (hostname: string) => (hostname.startsWith('control') ? 'controlplane.yaml' : 'worker.yaml');
  expect(await differences(part, fileOf)).toEqual({
    'worker-061': ['running: Talos: v1.13.1 → v1.13.0'],
    'worker-088': ['machine.sysctls["net.core.somaxconn"]: undefined → 65535'],
  });
});

it('an upgrade leaves the config unchanged, so the folder lags behind the running version', async () => {
  const node = '192.168.1.101';
  const install = 'ghcr.io/siderolabs/installer:v1.13.9';
  const reboot = { reboot: 'well', away: 1000, booting: 2000, running: 3000 } as const;
  const actions = [
    { at: start, node, install },
    { at: start + 1, node, ...reboot },
  ];
  const found = await differences(createHomelabScenario(start), (hostname) => `${hostname}.yaml`, actions);
  expect(found.ryzen).toEqual(['running: Talos: v1.13.1 → v1.13.9']);
});
