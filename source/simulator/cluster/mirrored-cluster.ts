import { sha256 } from '../output/checksums.ts';
import { seededRandom } from '../seeded-random.ts';
import { hourMs } from '../units.ts';
import { createInstallation, emptySchematicId } from '../upgrade/installation.ts';
import {
  createHomelabScenario,
  parseMinorVersion,
  type Scenario,
  type SimulatedExtension,
  type SimulatedNode,
  type TalosctlVersion,
} from './scenario.ts';

/** The details of a real node that are copied into a practice cluster. */
export interface MirroredNode extends Pick<SimulatedNode, 'address' | 'hostname' | 'role' | 'architecture'> {
  /** The version includes the leading "v". */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** Null if the node has no schematic or does not report one. */
  readonly schematic: string | null;
  readonly extensions: readonly Pick<SimulatedExtension, 'name' | 'version'>[];
  /** Null if the node does not report it. */
  readonly etcdMemberId: string | null;
  /** Null if the node does not report it. */
  readonly memoryBytes: number | null;
}

/** The cluster must have a control plane, and its addresses and hostnames must be unique. */
export interface MirroredCluster {
  readonly name: string;
  readonly nodes: readonly MirroredNode[];
}

/**
 * Builds a practice cluster with the names, addresses, roles and versions of a real one, which is never contacted.
 * Missing details are generated deterministically. `now` is in ms since the epoch.
 */
export function createMirroredScenario({ name, nodes }: MirroredCluster, now: number): Scenario {
  const endpoints = nodes.filter(({ role }) => role === 'controlplane').map(({ address }) => address);
  const [first = ''] = endpoints;
  const oldest = Math.min(...nodes.map(({ talosVersion }) => parseMinorVersion(talosVersion)));
  return {
    ...createHomelabScenario(now),
    clusterName: name,
    clusterId: hashToHex(['cluster', name, ...endpoints], 32),
    talosctlVersion: findNearestTalosctlVersion(oldest),
    clusterEndpoint: `https://${first.includes(':') ? `[${first}]` : first}:6443`,
    nodes: nodes.map((node) => toSimulatedNode(node, now)),
    endpoints,
  };
}

const recordedTalosctlVersions: readonly TalosctlVersion[] = ['1.15.0', '1.14.9', '1.13.3', '1.9.5', '1.6.4'];

/** Returns the recorded version closest to this Talos minor. The newer version wins a tie. */
function findNearestTalosctlVersion(minor: number): TalosctlVersion {
  const distance = (version: TalosctlVersion): number => Math.abs(parseMinorVersion(version) - minor);
  return recordedTalosctlVersions.reduce((best, version) => (distance(version) < distance(best) ? version : best));
}

function hashToHex(parts: readonly string[], length: number): string {
  return sha256(parts.join('\n')).toString('hex').slice(0, length);
}

const bytesPerMegabyte = 1_048_576;

function toSimulatedNode(own: MirroredNode, now: number): SimulatedNode {
  const { address, hostname, role, memoryBytes } = own;
  return {
    address,
    hostname,
    role,
    architecture: own.architecture,
    talosVersion: own.talosVersion,
    kubernetesVersion: own.kubernetesVersion,
    schematic: own.schematic,
    extensions: own.extensions.map((extension) => ({ ...extension, description: '' })),
    installation: inferInstallation(own),
    cores: 8,
    memoryMegabytes: memoryBytes === null ? 16_384 : Math.max(1, Math.round(memoryBytes / bytesPerMegabyte)),
    load: 0.05 + (seededRandom(address, 'load') % 20) / 100,
    bootedAt: now - (48 + (seededRandom(address, 'boot') % 400)) * hourMs,
    nodeId: hashToHex(['node', address], 43),
    etcdMemberId: role === 'controlplane' ? (own.etcdMemberId ?? hashToHex(['member', address], 16)) : null,
  };
}

/** New machines boot a UKI from Talos 1.10 on. Older ones boot with GRUB, which Talos does not report. */
function inferInstallation({ schematic, extensions, talosVersion }: MirroredNode) {
  const isNew = parseMinorVersion(talosVersion) >= 10;
  const boot = isNew ? {} : { bootedWithUki: null, bootVolumeBytes: 1_048_576_000 };
  if (schematic !== null) {
    const repository = isNew ? 'metal-installer' : 'installer';
    return createInstallation(`factory.talos.dev/${repository}/${schematic}:${talosVersion}`, boot);
  }
  const registry = extensions.length > 0 ? 'registry.example.com/own' : 'ghcr.io/siderolabs';
  return createInstallation(`${registry}/installer:${talosVersion}`, boot);
}

const createSampleNode = (
  hostname: string,
  address: string,
  role: MirroredNode['role'],
  talosVersion: string,
  kubernetesVersion: string,
): MirroredNode => ({
  hostname,
  address,
  role,
  architecture: 'amd64',
  talosVersion,
  kubernetesVersion,
  schematic: emptySchematicId,
  extensions: [],
  etcdMemberId: null,
  memoryBytes: null,
});

/** The settings of the practice talosconfig's other clusters, in the format of config.json. */
export const extraContextSettings: Readonly<
  Record<string, { readonly production: boolean; readonly readOnly: boolean }>
> = {
  shop: { production: true, readOnly: false },
  branch: { production: false, readOnly: true },
};

/** Returns the practice talosconfig's other clusters: one with an expiring certificate, one with a dead node. */
export function createExtraScenarios(now: number): readonly Scenario[] {
  const shop = createMirroredScenario(
    {
      name: 'shop',
      nodes: [
        createSampleNode('shop-cp-1', '10.20.0.11', 'controlplane', 'v1.13.1', 'v1.34.1'),
        createSampleNode('shop-cp-2', '10.20.0.12', 'controlplane', 'v1.13.1', 'v1.34.1'),
        createSampleNode('shop-cp-3', '10.20.0.13', 'controlplane', 'v1.13.1', 'v1.34.1'),
        createSampleNode('shop-worker-1', '10.20.0.21', 'worker', 'v1.13.1', 'v1.34.1'),
        createSampleNode('shop-worker-2', '10.20.0.22', 'worker', 'v1.13.1', 'v1.34.1'),
      ],
    },
    now,
  );
  const branch = createMirroredScenario(
    {
      name: 'branch',
      nodes: [
        createSampleNode('branch-cp', '10.30.0.11', 'controlplane', 'v1.12.4', 'v1.33.5'),
        createSampleNode('branch-worker', '10.30.0.21', 'worker', 'v1.12.4', 'v1.33.5'),
      ],
    },
    now,
  );
  return [
    { ...shop, faults: [{ name: 'certificate-ends-soon', node: null }] },
    { ...branch, faults: [{ name: 'node-down', node: 'branch-worker' }] },
  ];
}
