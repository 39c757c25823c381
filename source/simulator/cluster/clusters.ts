import type { SimulatedApplication } from '../applications/types.ts';
import { hourMs, minuteMs } from '../units.ts';
import { createInstallation, emptySchematicId } from '../upgrade/installation.ts';
import type { Fault } from './fault-catalogue.ts';
import { createHomelabScenario, type Scenario, type SimulatedNode } from './scenario.ts';

/* Defines the practice clusters other than the homelab, such as an outdated cluster and a large fleet. */

/**
 * Creates three control planes that have not been upgraded for years: Talos v1.6.4, Kubernetes v1.29.1 and a matching
 * talosctl, booted by GRUB. Two use Image Factory images and one the default image.
 * @param now - in ms since the epoch
 */
export function createAgedScenario(now: number): Scenario {
  const nodes = createAgedNodes(now);
  return {
    ...createHomelabScenario(now),
    clusterName: 'aged',
    clusterId: '6b1f0d2c9e8a47358d40c7a1e5f2936b',
    clusterEndpoint: 'https://192.168.7.11:6443',
    talosctlVersion: '1.6.4',
    nodes,
    endpoints: nodes.map(({ address }) => address),
  };
}

/** These nodes boot with GRUB, but Talos 1.6 does not report the bootloader. */
const grubInstallation = { bootedWithUki: null, bootVolumeBytes: 1_048_576_000 } as const;

function createAgedNodes(now: number): readonly SimulatedNode[] {
  const common = {
    role: 'controlplane',
    architecture: 'amd64',
    talosVersion: 'v1.6.4',
    kubernetesVersion: 'v1.29.1',
    cores: 4,
    memoryMegabytes: 16_384,
  } as const;
  return [
    {
      ...common,
      ...buildFactoryImageFields(storageSchematicId, [
        {
          name: 'iscsi-tools',
          version: 'v0.1.4',
          description: 'iSCSI initiator',
          services: ['ext-iscsid', 'ext-tgtd'],
        },
        { name: 'util-linux-tools', version: '2.39.3', description: 'util-linux tools' },
      ]),
      address: '192.168.7.11',
      hostname: 'oak',
      load: 0.12,
      bootedAt: now - 9000 * hourMs,
      nodeId: 'Hq3vLw8sT5dRzJk2YbXnC7mPf4uGe6aVtN9xSjQrWo1B',
      etcdMemberId: '8a1c5f20de734b96',
    },
    {
      ...common,
      ...buildFactoryImageFields(microcodeSchematicId, [
        { name: 'intel-ucode', version: '20231114', description: 'Intel microcode' },
      ]),
      address: '192.168.7.12',
      hostname: 'elm',
      load: 0.09,
      bootedAt: now - 8890 * hourMs,
      nodeId: 'Kd7yBn4mQx9cVf2TgHs6WjLpRz3eUa8rJtS5vXoNq1iC',
      etcdMemberId: 'c40e97b1582af36d',
    },
    {
      ...common,
      schematic: null,
      extensions: [],
      installation: createInstallation('ghcr.io/siderolabs/installer:v1.6.0', {
        ...grubInstallation,
        systemDisk: 'sda',
      }),
      address: '192.168.7.13',
      hostname: 'ash',
      load: 0.15,
      bootedAt: now - 8889 * hourMs,
      nodeId: 'Pw2tGk6jMz8bXr4NvCy9HsQdLf3aUe7oTiS5xJnVq1mD',
      etcdMemberId: '2d6f83a90b5ce174',
    },
  ];
}

const storageSchematicId = 'c9078f9419961640c712a8bf2bb9174933dfcf1da383fd8ea2b7dc21493f8bac';
const microcodeSchematicId = '19ff0c3dcd7f2a5e9f5f4f28b43f1b8b07b3a0f6fd0a4d0d20b2ab8bd41f2f6e';

function buildFactoryImageFields(
  schematic: string,
  extensions: SimulatedNode['extensions'],
): Pick<SimulatedNode, 'schematic' | 'extensions' | 'installation'> {
  const image = `factory.talos.dev/installer/${schematic}:v1.6.0`;
  return { schematic, extensions, installation: createInstallation(image, grubInstallation) };
}

/**
 * Creates the homelab after an upgrade to Talos 1.14, with configurations still in the old format. Their `kubelet`
 * section cannot be converted, because the new format has no setting for /etc/kubernetes/manifests.
 * @param now - in ms since the epoch
 */
export function createUpgradedScenario(now: number): Scenario {
  const scenario = createHomelabScenario(now);
  return {
    ...scenario,
    talosctlVersion: '1.14.9',
    nodes: scenario.nodes.map((node) => ({
      ...node,
      talosVersion: 'v1.14.9',
      installation: {
        ...node.installation,
        installImage: node.installation.installImage?.replace(/v[\d.]+$/, 'v1.14.9') ?? null,
      },
    })),
  };
}

/** Creates the homelab as Talos 1.15 sets it up. `now` is in ms since the epoch. */
export function createNewestScenario(now: number): Scenario {
  const scenario = createHomelabScenario(now, 'v1.15.0');
  const components = { apiServer: { image: null, extraArgs: {}, hasDocument: true } } as const;
  return {
    ...scenario,
    talosctlVersion: '1.15.0',
    hasDocuments: true,
    nodes: scenario.nodes.map((node) => ({ ...node, components })),
  };
}

/**
 * Creates `count` healthy nodes: three control planes, and workers. The same count gives the same nodes.
 * @param now - in ms since the epoch
 */
export function createFleetScenario(count: number, now: number): Scenario {
  const nodes = Array.from({ length: count }, (_, index) => createFleetNode(index, now));
  return {
    ...createHomelabScenario(now),
    clusterName: 'fleet',
    clusterEndpoint: 'https://10.64.0.1:6443',
    nodes,
    sharesConfigurations: true,
    endpoints: nodes.slice(0, fleetControlPlaneCount).map((node) => node.address),
  };
}

/**
 * Of these 500 nodes, a few are unhealthy, three are outdated and two were tuned by hand, so that there is something to
 * sort and search for.
 */
export function createFleetWithFaults(now: number): Scenario {
  const plain = createFleetScenario(500, now);
  return {
    ...plain,
    nodes: plain.nodes.map((node) => ({
      ...node,
      ...(outdatedHostnames.includes(node.hostname) && { talosVersion: 'v1.13.0' }),
      ...(handTunedHostnames.includes(node.hostname) && { sysctls: { 'net.core.somaxconn': '65535' } }),
    })),
    faults: fleetFaults,
  };
}

const usualLoad = { millicores: 40, megabytes: 200, log: ['@ INFO served # requests'] };

const poolApplications: readonly SimulatedApplication[] = [
  { ...usualLoad, id: 'shop/web', image: 'docker.io/library/nginx:1.29.3', homes: ['worker-001', 'worker-002'] },
  {
    ...usualLoad,
    id: 'shop/orders',
    kind: 'StatefulSet',
    image: 'docker.io/library/postgres:17.7',
    homes: ['worker-004'],
  },
];

const poolsByWorker = ['general', 'general', 'storage', 'general', 'storage', 'storage', 'gpu', 'general', 'gpu'];

/** Creates three control planes, and nine workers in pools that only a label tells apart. */
export function createPoolsScenario(now: number): Scenario {
  const { sharesConfigurations: _, ...plain } = createFleetScenario(fleetControlPlaneCount + poolsByWorker.length, now);
  return {
    ...plain,
    clusterName: 'pools',
    clusterId: '3c9e51a7d08b42f6a1e47b5d92c8f063',
    applications: poolApplications,
    nodes: plain.nodes.map((node, index) => {
      const pool = poolsByWorker[index - fleetControlPlaneCount];
      const installation = createInstallation(`factory.talos.dev/metal-installer/${emptySchematicId}:v1.13.2`);
      return { ...node, talosVersion: 'v1.13.2', installation, ...(pool && { nodeLabels: { pool } }) };
    }),
  };
}

const outdatedHostnames: readonly string[] = ['worker-061', 'worker-290', 'worker-345'];

const handTunedHostnames: readonly string[] = ['worker-088', 'worker-311'];

const fleetFaults: readonly Fault[] = [
  { name: 'cordoned', node: 'worker-042' },
  { name: 'service-failed', node: 'worker-117' },
  { name: 'not-ready', node: 'worker-233' },
  { name: 'node-down', node: 'worker-404' },
];

export function getFleetHostname(index: number): string {
  return index < fleetControlPlaneCount
    ? `control-${index + 1}`
    : `worker-${String(index + 1 - fleetControlPlaneCount).padStart(3, '0')}`;
}

const fleetControlPlaneCount = 3;

function createFleetNode(index: number, now: number): SimulatedNode {
  const isControlPlane = index < fleetControlPlaneCount;
  return {
    address: `10.64.${Math.floor(index / 250)}.${(index % 250) + 1}`,
    hostname: getFleetHostname(index),
    role: isControlPlane ? 'controlplane' : 'worker',
    architecture: 'amd64',
    talosVersion: 'v1.13.1',
    kubernetesVersion: 'v1.34.1',
    schematic: emptySchematicId,
    extensions: [],
    installation: createInstallation(`factory.talos.dev/metal-installer/${emptySchematicId}:v1.13.1`),
    cores: 8,
    memoryMegabytes: 32_768,
    load: 0.05 + (index % 50) / 100,
    bootedAt: now - (60 + index) * minuteMs,
    nodeId: `fleetNode${String(index).padStart(4, '0')}${'a'.repeat(31)}`,
    etcdMemberId: isControlPlane ? `f1ee7000000000${String(index + 16).padStart(2, '0')}` : null,
  };
}

/** Adds last night's faults: the node intel was down for four minutes, and m1mac had an out-of-memory kill. */
export function withOvernightFaults(scenario: Scenario): Scenario {
  const { startedAt, nodes } = scenario;
  const back = startedAt - 5 * hourMs;
  const changes = ({ hostname, bootedAt }: SimulatedNode): Partial<SimulatedNode> => {
    if (hostname === 'intel') return { bootedAt: back, crash: { bootedAt, at: back - 4 * minuteMs } };
    return hostname === 'm1mac' ? { memoryKillAt: startedAt - 2 * hourMs - 7 * minuteMs } : {};
  };
  return { ...scenario, nodes: nodes.map((node) => ({ ...node, ...changes(node) })) };
}
