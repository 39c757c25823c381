import type { SimulatedApplication } from '../applications/types.ts';
import type { ControlPlaneComponents } from '../bare/life-cycle-actions.ts';
import { dayMs, hourMs, minuteMs, secondMs } from '../units.ts';
import { createInstallation, type SimulatedInstallation } from '../upgrade/installation.ts';
import type { Fault } from './fault-catalogue.ts';

export interface SimulatedExtension {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  /** The services that the extension adds, such as "ext-iscsid". */
  readonly services?: readonly string[];
}

export interface SimulatedLink {
  readonly name: string;
  readonly index: number;
  /** This is "bond", "bridge", "vxlan" or "veth", or empty for a plain device. */
  readonly kind: string;
  readonly mtu: number;
  readonly isUp: boolean;
  /** The index of the bridge or bond that the link belongs to. */
  readonly masterIndex?: number;
  readonly hardware?: NetworkCard;
}

export interface NetworkCard {
  readonly driver: string;
  readonly product: string;
  /** In Mbit/s. A virtual device has no speed. */
  readonly speed?: number;
}

export type NetworkPort = Pick<SimulatedLink, 'name' | 'hardware'>;

/** Describes a machine's components, for scenarios that need more detail than its cores and memory. */
export interface SimulatedHardware {
  readonly board: SmbiosBoardInfo;
  readonly devices: readonly PciDevice[];
  readonly disks: readonly AttachedDisk[];
  readonly port: NetworkPort;
}

export interface SmbiosBoardInfo {
  readonly manufacturer: string;
  readonly productName: string;
  readonly processor: string;
  readonly processorMaker: string;
  readonly cores: number;
  readonly threads: number;
  readonly serialnumber: string;
  readonly uuid: string;
}

export interface PciDevice {
  /** A PCI address such as "0000:09:00.0". */
  readonly id: string;
  /** This and the next three fields hold an ID and its PCI database name, such as "0x03 Display controller". */
  readonly class: string;
  readonly subclass: string;
  readonly vendor: string;
  readonly product: string;
  readonly driver?: string;
}

/** Describes a disk of a machine, or a mounted image that Talos runs from. */
export interface SimulatedDisk {
  /** A device name such as "nvme0n1". */
  readonly id: string;
  readonly bytes: number;
  readonly isReadOnly: boolean;
  readonly busPath: string;
  /** Empty if the disk reports no model. */
  readonly model: string;
  readonly serial: string;
  readonly wwid: string;
  /** A bus type such as "nvme". */
  readonly transport: string;
  readonly isRotational?: true;
}

/** Describes a disk and its contents before Talos is installed. */
export interface AttachedDisk extends Omit<SimulatedDisk, 'isReadOnly'> {
  readonly isReadOnly?: boolean;
  /** The partition table or the file system of the whole disk, or empty for a blank disk. */
  readonly content: string;
  readonly partitions: readonly AttachedPartition[];
}

export interface AttachedPartition {
  /** The file system, or empty if Talos recognises none. */
  readonly content: string;
  readonly bytes: number;
  readonly label?: string;
  /** The name in the partition table. */
  readonly name?: string;
}

/** A machine of the practice cluster, before any fault is applied. */
export interface SimulatedNode {
  /** The IPv4 address that is passed to `-n`. */
  readonly address: string;
  readonly hostname: string;
  readonly role: 'controlplane' | 'worker';
  readonly architecture: 'amd64' | 'arm64';
  /** The version includes the leading "v", as in v1.13.1. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** The Image Factory schematic ID, or null if the image is not from the factory. */
  readonly schematic: string | null;
  readonly extensions: readonly SimulatedExtension[];
  readonly installation: SimulatedInstallation;
  readonly cores: number;
  readonly memoryMegabytes: number;
  /** The typical share of CPU time in use, from 0 to 1. The simulated load varies around it. */
  readonly load: number;
  /** The time of the last boot, in ms since the epoch. */
  readonly bootedAt: number;
  /** Set if the previous boot ended in a crash, and holds the times of that boot and of the crash. */
  readonly crash?: { readonly bootedAt: number; readonly at: number };
  /** The time at which the kernel killed the process of the node's web pod. */
  readonly memoryKillAt?: number;
  /** The node's ID in Talos discovery. */
  readonly nodeId: string;
  /** The ID has 16 hexadecimal digits. It is null on workers. */
  readonly etcdMemberId: string | null;
  /** The spec of its UnattendedInstallStatus. */
  readonly unattendedInstall?: { readonly phase: string; readonly error?: string };
  /** The node is healthy, but its rows of a table come late. See `printNodeTable`. */
  readonly isLate?: boolean;
  /** The value of `.machine.sysctls`. */
  readonly sysctls?: Readonly<Record<string, string>>;
  /** The value of `.machine.nodeLabels`. */
  readonly nodeLabels?: Readonly<Record<string, string>>;
  /** The value of `.machine.features`. */
  readonly features?: Readonly<Record<string, boolean>>;
  /** This holds only the component settings that come from an applied configuration. */
  readonly components?: ControlPlaneComponents;
  /** Set only if the hardware matters before Talos is installed. */
  readonly hardware?: SimulatedHardware;
  /** The machine configuration that the node was given. If this is missing, one is generated. */
  readonly configuration?: string;
  /** The values in which the node's file in the configuration folder differs from the machine. */
  readonly inFolder?: Partial<Pick<SimulatedNode, 'kubernetesVersion' | 'sysctls' | 'nodeLabels' | 'features'>>;
}

/** A bare machine is on the network, but is not (or not yet) a node of the cluster. */
export interface BareMachine {
  /** A fault can refer to the machine by this name, whatever its host name is. */
  readonly name: string;
  readonly node: SimulatedNode;
  /**
   * `waiting` has booted from the ISO and has no configuration. `halted` also has Talos on its disk, so the ISO
   * installs nothing. `member` belongs to another cluster, and `other` does not run Talos.
   */
  readonly kind: 'waiting' | 'halted' | 'member' | 'other';
}

/** The practice cluster's initial state. Every response is derived from it, the recorded actions and the clock. */
export interface Scenario {
  readonly clusterName: string;
  /** The ID has 32 hexadecimal digits. */
  readonly clusterId: string;
  readonly talosctlVersion: TalosctlVersion;
  readonly platform: string;
  /** The value of `.cluster.controlPlane.endpoint` in every machine configuration. */
  readonly clusterEndpoint: string;
  readonly nodes: readonly SimulatedNode[];
  /** These machines join the cluster once they get a configuration. If omitted, all nodes exist from the start. */
  readonly bare?: readonly BareMachine[];
  /** The target cluster's certificate authority, as in the talosconfig. It is only used with `bare`. */
  readonly authority?: string;
  /** The talosconfig context in use. It is only used with `bare`. */
  readonly context?: string;
  /** The bootstrap time in ms since the epoch, or null before the bootstrap. It is only used with `bare`. */
  readonly bootstrappedAt?: number | null;
  /** If set, all control planes share one configuration and all workers another. Neither file sets a hostname. */
  readonly sharesConfigurations?: true;
  /** If set, the configurations have Talos 1.14's documents. Tests set it through `withDocuments`. */
  readonly hasDocuments?: true;
  /** What the cluster runs beside Flannel and kube-proxy. Without these, each node has one web pod, as recorded. */
  readonly applications?: readonly SimulatedApplication[];
  /** If set, the cluster runs Longhorn, Rook-Ceph and CloudNativePG. */
  readonly storage?: true;
  /** The talosconfig's endpoints. An endpoint that is not a node acts as a load balancer and always responds. */
  readonly endpoints: readonly string[];
  readonly role: 'os:admin' | 'os:operator' | 'os:reader';
  /** The expiry of the client certificate, in ms since the epoch. */
  readonly certificateExpiresAt: number;
  /** The timeout for connecting to a black-holed machine, in ms. The real talosctl uses 20 000. */
  readonly dialTimeout: number;
  /** The time at which the practice cluster and its initial faults started, in ms since the epoch. */
  readonly startedAt: number;
  readonly faults: readonly Fault[];
  /**
   * If true, load and memory vary, services write log lines, and a service restarts occasionally. If false, only faults
   * and the cluster's age change anything.
   */
  readonly hasVaryingLoad: boolean;
  /** This factor scales the durations and timeouts of upgrades, drains and reboots. The practice default is 1. */
  readonly pace: number;
}

/**
 * The version determines protojson spacing, columns and resources. All have recordings except 1.13.9, which is 1.13.3
 * with `upgrade --no-reboot`.
 */
export type TalosctlVersion = '1.6.4' | '1.9.5' | '1.13.3' | '1.13.9' | '1.14.9' | '1.15.0' | '1.15.0';

/** Returns the minor number of a Talos or talosctl version, such as 13 for "v1.13.1". */
export const parseMinorVersion = (version: string): number => Number(version.split('.')[1]);

export const isTalosctlAtLeast = (minor: number, { talosctlVersion }: Pick<Scenario, 'talosctlVersion'>): boolean =>
  parseMinorVersion(talosctlVersion) >= minor;

const yearMs = 365 * dayMs;

/** Models the recorded homelab, which has three control planes. `now` is in ms since the epoch. */
export function createHomelabScenario(now: number, talosVersion = 'v1.13.1'): Scenario {
  return {
    clusterName: 'homelab',
    clusterId: '214267d360881aae41cca4c3f14308b1',
    talosctlVersion: '1.13.3',
    platform: 'metal',
    clusterEndpoint: 'https://192.168.1.101:6443',
    nodes: createHomelabNodes(now, talosVersion),
    endpoints: ['192.168.1.101', '192.168.1.102', '192.168.1.103'],
    role: 'os:admin',
    certificateExpiresAt: now + yearMs,
    dialTimeout: 20_000,
    startedAt: now,
    faults: [],
    hasVaryingLoad: false,
    pace: 1,
  };
}

function createHomelabNodes(now: number, talosVersion: string): readonly SimulatedNode[] {
  const common = {
    role: 'controlplane',
    talosVersion,
    kubernetesVersion: 'v1.34.1',
    sysctls: { 'vm.max_map_count': '262144' },
  } as const;
  return [
    {
      ...common,
      address: '192.168.1.101',
      hostname: 'ryzen',
      architecture: 'amd64',
      schematic: 'b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176',
      extensions: [{ name: 'amd-ucode', version: '20251125', description: 'AMD microcode' }],
      installation: createInstallation(
        getFactoryInstallerImage('b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176', talosVersion),
      ),
      cores: 16,
      memoryMegabytes: 65_536,
      load: 0.06,
      bootedAt: now - (51 * hourMs + 59 * minuteMs + 55 * secondMs),
      nodeId: '9ZGQBMXoBpA5L3mtGyS7rjqTbDdQ8n3eCb2WHvR2BAYe',
      etcdMemberId: 'f629db32dffa6e3a',
    },
    {
      ...common,
      address: '192.168.1.102',
      hostname: 'intel',
      architecture: 'amd64',
      schematic: '613e1592b2da41ae5e265e8789429f22e121aab91cb4deb6bc3c0b6262961245',
      extensions: [
        { name: 'i915', version: '20251125', description: 'Intel GPU drivers and firmware' },
        { name: 'intel-ucode', version: '20251111', description: 'Intel microcode' },
      ],
      installation: createInstallation(
        getFactoryInstallerImage('613e1592b2da41ae5e265e8789429f22e121aab91cb4deb6bc3c0b6262961245', talosVersion),
        {
          systemDisk: 'sda',
          encryptionKey: 'nodeID',
          userDisks: ['sdb'],
          ephemeral: { totalBytes: 497_707_862_016, availableBytes: 320_400_000_000 },
        },
      ),
      cores: 12,
      memoryMegabytes: 32_768,
      load: 0.11,
      bootedAt: now - (59 * hourMs + 12 * minuteMs + 55 * secondMs),
      nodeId: 'AafGjMdePVJjUC5DBYZXRTacczpLejhJ3oBD7gqNSPNe',
      // This node's file was not updated after the Kubernetes upgrade. It also has a label and a feature that were
      // never applied, and the feature needs a reboot.
      inFolder: {
        kubernetesVersion: 'v1.33.5',
        nodeLabels: { gpu: 'i915' },
        features: { diskQuotaSupport: true },
      },
      etcdMemberId: 'f5739d62b6377bf0',
    },
    {
      ...common,
      address: '192.168.1.103',
      hostname: 'm1mac',
      architecture: 'arm64',
      schematic: 'ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515',
      extensions: [{ name: 'qemu-guest-agent', version: '10.0.2', description: 'QEMU guest agent' }],
      installation: createInstallation(
        getFactoryInstallerImage('ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515', talosVersion),
        {
          systemDisk: 'vda',
          ephemeral: { totalBytes: 272_477_906_944, availableBytes: 181_200_000_000 },
        },
      ),
      cores: 8,
      memoryMegabytes: 16_384,
      load: 0.16,
      bootedAt: now - (66 * hourMs + 25 * minuteMs + 55 * secondMs),
      nodeId: '9JtFs5eGYfaAqJ2iDPhaVvFowNtS5cBoAFbRCYTaPR44',
      // This simulates a sysctl that was changed by hand on the node.
      sysctls: { 'vm.max_map_count': '1048576' },
      inFolder: { sysctls: common.sysctls },
      etcdMemberId: '71eba1bb55f23596',
    },
  ];
}

/** The tag is the running Talos version, because upgrades are assumed to have updated the configurations too. */
function getFactoryInstallerImage(schematic: string, talosVersion: string): string {
  return `factory.talos.dev/metal-installer/${schematic}:${talosVersion}`;
}

/** Finds a node by the address or hostname that `-n`, `-e` or a fault gives. */
export function findScenarioNode(scenario: Scenario, name: string): SimulatedNode | undefined {
  const isMatch = (node: SimulatedNode) => node.address === name || node.hostname === name;
  const bare = scenario.bare?.find((machine) => machine.name === name || isMatch(machine.node));
  return scenario.nodes.find(isMatch) ?? bare?.node;
}
