import type { Components } from './bare/configure.ts';
import type { Fault } from './fault-catalogue.ts';
import { installation, type SimulatedInstallation } from './installation.ts';
import { hour, minute, second } from './units.ts';

export interface SimulatedExtension {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  /** The services that it brings, as in "ext-iscsid". */
  readonly services?: readonly string[];
}

/** A network link of a machine. */
export interface SimulatedLink {
  readonly name: string;
  readonly index: number;
  /** "bond", "bridge", "vxlan", "veth"; empty for a device of its own. */
  readonly kind: string;
  readonly mtu: number;
  readonly isUp: boolean;
  /** Of the bridge or bond it belongs to. */
  readonly masterIndex?: number;
  readonly hardware?: Hardware;
}

export interface Hardware {
  readonly driver: string;
  readonly product: string;
  /** In Mbit/s; a virtual device has none. */
  readonly speed?: number;
}

/** A network card with its cable. */
export type Port = Pick<SimulatedLink, 'name' | 'hardware'>;

/** What a machine is built of, where the practice tells more of it than the size. */
export interface SimulatedHardware {
  readonly board: Board;
  readonly devices: readonly PciDevice[];
  readonly disks: readonly AttachedDisk[];
  readonly port: Port;
}

/** As SMBIOS tells it. */
export interface Board {
  readonly manufacturer: string;
  readonly productName: string;
  /** The product name of the processor. */
  readonly processor: string;
  readonly processorMaker: string;
  readonly cores: number;
  readonly threads: number;
  readonly serialnumber: string;
  readonly uuid: string;
}

export interface PciDevice {
  /** As in "0000:09:00.0". */
  readonly id: string;
  /** As in "0x03 Display controller": the number, and what the PCI database calls it. So are the next three. */
  readonly class: string;
  readonly subclass: string;
  readonly vendor: string;
  readonly product: string;
  /** The kernel's module; none where it has none for the device. */
  readonly driver?: string;
}

/** One disk of a machine, or the image that Talos runs from. */
export interface Disk {
  /** As in "nvme0n1". */
  readonly id: string;
  readonly bytes: number;
  readonly isReadOnly: boolean;
  readonly busPath: string;
  /** Empty where the disk tells none. */
  readonly model: string;
  readonly serial: string;
  readonly wwid: string;
  /** As in "nvme". */
  readonly transport: string;
  readonly isRotational?: true;
}

/** A disk, and what is on it before Talos is installed. */
export interface AttachedDisk extends Omit<Disk, 'isReadOnly'> {
  readonly isReadOnly?: boolean;
  /** The partition table or the file system of the whole disk; empty for nothing. */
  readonly content: string;
  readonly partitions: readonly AttachedPartition[];
}

export interface AttachedPartition {
  /** The file system; empty for none that Talos knows. */
  readonly content: string;
  readonly bytes: number;
  /** The label of the file system. */
  readonly label?: string;
  /** The name in the partition table. */
  readonly name?: string;
}

/** One machine of the practice cluster, as it is before any fault. */
export interface SimulatedNode {
  /** The IPv4 address that `-n` names it by. */
  readonly address: string;
  readonly hostname: string;
  readonly role: 'controlplane' | 'worker';
  readonly architecture: 'amd64' | 'arm64';
  /** With the leading v, as in v1.13.1. */
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** The Image Factory schematic; null for an image the factory did not make. */
  readonly schematic: string | null;
  readonly extensions: readonly SimulatedExtension[];
  readonly installation: SimulatedInstallation;
  readonly cores: number;
  readonly memoryMegabytes: number;
  /** The share of processor time in use around which the load moves, 0 to 1. */
  readonly load: number;
  /** In ms since the epoch. */
  readonly bootedAt: number;
  /** The boot before ended without a shutdown: when it began, and when it stopped. */
  readonly crash?: { readonly bootedAt: number; readonly at: number };
  /** When the kernel killed the process of its web pod. */
  readonly memoryKillAt?: number;
  /** The id of Talos discovery. */
  readonly nodeId: string;
  /** 16 hexadecimal digits; null on workers. */
  readonly etcdMemberId: string | null;
  /** `.machine.sysctls`; none where they are not given. */
  readonly sysctls?: Readonly<Record<string, string>>;
  /** `.machine.nodeLabels`; none where they are not given. */
  readonly nodeLabels?: Readonly<Record<string, string>>;
  /** `.machine.features`; none where they are not given. */
  readonly features?: Readonly<Record<string, boolean>>;
  /** Only what an applied configuration says of them. */
  readonly components?: Components;
  /** Only where it matters before Talos is installed. */
  readonly hardware?: SimulatedHardware;
  /** The machine configuration that it was given; made up where it was given none. */
  readonly configuration?: string;
  /** What its file in the configuration folder says that the machine does not have, or has in another way. */
  readonly inFolder?: Partial<Pick<SimulatedNode, 'kubernetesVersion' | 'sysctls' | 'nodeLabels' | 'features'>>;
}

/** A machine of the network that is no node of the cluster, or not yet. */
export interface BareMachine {
  /** What a fault may call it, whatever its host name is. */
  readonly name: string;
  readonly node: SimulatedNode;
  /**
   * `waiting`: booted from the ISO, without a configuration; `halted`: the same, but Talos is already on its disk, and
   * the ISO installs nothing then; `member`: of another cluster; `other`: no Talos.
   */
  readonly kind: 'waiting' | 'halted' | 'member' | 'other';
}

/** The practice cluster before any fault. With the recorded actions and the clock it decides every answer. */
export interface Scenario {
  readonly clusterName: string;
  /** 32 hexadecimal digits. */
  readonly clusterId: string;
  readonly talosctlVersion: TalosctlVersion;
  readonly platform: string;
  /** `.cluster.controlPlane.endpoint` of every machine configuration. */
  readonly clusterEndpoint: string;
  readonly nodes: readonly SimulatedNode[];
  /** The machines that the cluster is made of as they get a configuration; without it, all nodes are there. */
  readonly bare?: readonly BareMachine[];
  /** With `bare`: the certificate authority of the cluster that is meant, as the talosconfig has it. */
  readonly authority?: string;
  /** With `bare`: the context of the talosconfig that is used. */
  readonly context?: string;
  /** With `bare`: when the cluster was bootstrapped, in ms since the epoch; null: it was not. */
  readonly bootstrappedAt?: number | null;
  /** One machine configuration for all control planes and one for all workers: then none has a host name. */
  readonly sharesConfigurations?: true;
  /** It runs Longhorn, Rook-Ceph and CloudNativePG. */
  readonly storage?: true;
  /** As in the talosconfig. An endpoint that is no node's address always answers (a load balancer). */
  readonly endpoints: readonly string[];
  readonly role: 'os:admin' | 'os:operator' | 'os:reader';
  /** In ms since the epoch. */
  readonly certificateExpiresAt: number;
  /** How long a connection to a black-holed machine is tried, in ms; talosctl's own is 20 000. */
  readonly dialTimeout: number;
  /** When the practice began, in ms since the epoch: from then on the initial faults hold. */
  readonly startedAt: number;
  readonly faults: readonly Fault[];
  /**
   * Whether the cluster lives: load and memory move, services write log lines, and one restarts now and then.
   * Without it nothing changes but by faults and age.
   */
  readonly life: boolean;
  /** How long upgrades, drains and reboots take, and their limits: 1 is as long as the practice shows them. */
  readonly pace: number;
}

/** The talosctl versions there are recordings of. The version decides formats: protojson spacing, columns, resources. */
export type TalosctlVersion = '1.6.4' | '1.9.5' | '1.13.3' | '1.14.0-rc.1';

/** The minor of a version of Talos 1 or its talosctl: 13 for "v1.13.1". */
export const minorOf = (version: string): number => Number(version.split('.')[1]);

/** Whether talosctl is of this minor of version 1, or newer. */
export const isTalosctlFrom = (minor: number, { talosctlVersion }: Pick<Scenario, 'talosctlVersion'>): boolean =>
  minorOf(talosctlVersion) >= minor;

const year = 365 * 24 * hour;

/** The three control planes of the recorded homelab, on Talos v1.13.1 with Kubernetes v1.34.1. `now` is in ms since the epoch. */
export function homelab(now: number): Scenario {
  return {
    clusterName: 'homelab',
    clusterId: '214267d360881aae41cca4c3f14308b1',
    talosctlVersion: '1.13.3',
    platform: 'metal',
    clusterEndpoint: 'https://192.168.1.101:6443',
    nodes: homelabNodes(now),
    endpoints: ['192.168.1.101', '192.168.1.102', '192.168.1.103'],
    role: 'os:admin',
    certificateExpiresAt: now + year,
    dialTimeout: 20_000,
    startedAt: now,
    faults: [],
    life: false,
    pace: 1,
  };
}

function homelabNodes(now: number): readonly SimulatedNode[] {
  const common = {
    role: 'controlplane',
    talosVersion: 'v1.13.1',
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
      installation: installation(factoryImage('b8e8fbbe1b520989e6c52c8dc8303070cb42095997e76e812fa8892393e1d176')),
      cores: 16,
      memoryMegabytes: 65_536,
      load: 0.06,
      bootedAt: now - (51 * hour + 59 * minute + 55 * second),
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
      installation: installation(factoryImage('613e1592b2da41ae5e265e8789429f22e121aab91cb4deb6bc3c0b6262961245'), {
        systemDisk: 'sda',
        encryptionKey: 'nodeID',
        userDisks: ['sdb'],
        ephemeral: { totalBytes: 497_707_862_016, availableBytes: 320_400_000_000 },
      }),
      cores: 12,
      memoryMegabytes: 32_768,
      load: 0.11,
      bootedAt: now - (59 * hour + 12 * minute + 55 * second),
      nodeId: 'AafGjMdePVJjUC5DBYZXRTacczpLejhJ3oBD7gqNSPNe',
      // Its file was forgotten after the upgrade of Kubernetes. It has a label and a feature that were never applied; the
      // feature needs a reboot.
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
      installation: installation(factoryImage('ce4c980550dd2ab1b17bbf2b08801c7eb59418eafe8f279833297925d67c7515'), {
        systemDisk: 'vda',
        ephemeral: { totalBytes: 272_477_906_944, availableBytes: 181_200_000_000 },
      }),
      cores: 8,
      memoryMegabytes: 16_384,
      load: 0.16,
      bootedAt: now - (66 * hour + 25 * minute + 55 * second),
      nodeId: '9JtFs5eGYfaAqJ2iDPhaVvFowNtS5cBoAFbRCYTaPR44',
      // Changed by hand.
      sysctls: { 'vm.max_map_count': '1048576' },
      inFolder: { sysctls: common.sysctls },
      etcdMemberId: '71eba1bb55f23596',
    },
  ];
}

/** The installer of the factory that runs: whoever upgrades the machines changes their configurations, too. */
function factoryImage(schematic: string): string {
  return `factory.talos.dev/metal-installer/${schematic}:v1.13.1`;
}

/** The node that `-n`, `-e` or a fault names by its address or hostname. */
export function findNode(scenario: Scenario, name: string): SimulatedNode | undefined {
  const isMeant = (node: SimulatedNode) => node.address === name || node.hostname === name;
  const bare = scenario.bare?.find((machine) => machine.name === name || isMeant(machine.node));
  return scenario.nodes.find(isMeant) ?? bare?.node;
}
