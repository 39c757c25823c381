import type { NodeRole } from '../cluster/nodes/node.ts';
import { getMinorVersion } from '../talos/minor-versions.ts';
import { findLatestStablePatch, findRelease, isWithdrawn, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';
import { getDefaultExtensions } from './extensions.ts';
import {
  type BareMachine,
  findFreeHostname,
  listInstallDisks,
  type MachinePatchFile,
  proposeHostnames,
  type UsedHostnames,
} from './machine.ts';

export interface MachineChoices {
  readonly address: string;
  readonly role: NodeRole;
  readonly hostname: string;
  /** The ID of the install disk, or null if no disk is suitable. */
  readonly disk: string | null;
  /** With `static`, the machine keeps its current address. */
  readonly network: 'dhcp' | 'static';
  readonly extensions: readonly string[];
}

export type PatchDocument = Readonly<Record<string, unknown>>;

/** The settings that a new node must copy from a running cluster, because `gen config` has other defaults. */
export interface SharedSettings {
  readonly all: readonly PatchDocument[];
  /** Control planes need these settings because each one reapplies the cluster's manifests, e.g. for the CNI. */
  readonly controlPlanes: readonly PatchDocument[];
  /** The virtual IP that the control planes share, or null if there is none. */
  readonly virtualAddress: string | null;
  /**
   * Settings that the new node's configuration form cannot express (e.g. "KubeFlannelCNIConfig backendMTU"). A new
   * control plane would reset them.
   */
  readonly lost: readonly string[];
}

export interface ClusterToJoin {
  readonly name: string;
  /** An example is "https://192.168.1.101:6443". */
  readonly endpoint: string;
  /** Configurations are generated for this Talos version, which the cluster was created with. */
  readonly contract: string;
  readonly talos: string;
  readonly kubernetes: string;
  readonly controlPlanes: number;
  /** The first new machine replaces a control plane that is dead. */
  readonly replacesControlPlane?: boolean;
  /** The host names of all nodes. */
  readonly nodes: readonly string[];
  /** True if the folder has the secrets of this cluster. */
  readonly isInFolder: boolean;
  readonly shared?: SharedSettings;
}

export interface ClusterChoices {
  /** If true, the machines join the running cluster instead of forming a new one. */
  readonly joins: boolean;
  /** The folder already has the configurations, so the user only chooses which machine gets which. */
  readonly isPrepared?: boolean;
  readonly name: string;
  /** The host of the Kubernetes endpoint, or null to use the first control plane. */
  readonly endpoint: string | null;
  /** If true, the endpoint is a virtual IP that the control planes share. */
  readonly isVirtual: boolean;
  readonly talos: string;
  readonly kubernetes: string;
  /** Configurations are generated for this Talos version. */
  readonly contract: string;
  /** If true, control planes also run workloads. */
  readonly schedules: boolean;
}

export interface DeployChoices {
  readonly cluster: ClusterChoices;
  readonly machines: readonly MachineChoices[];
}

/** Three control planes survive the failure of one. More would slow the cluster down for little gain. */
const maxControlPlanes = 3;

/** The oldest version matters because every machine must understand its configuration. */
export function getOldestBootedVersion(machines: readonly BareMachine[]): string | null {
  const versions = machines.flatMap(({ talos }) => talos ?? []).sort(compareVersions);
  return versions[0] ?? null;
}

/** Prefers the latest patch release of the minor version that the machines were booted from. */
function getDefaultTalosVersion(machines: readonly BareMachine[], releases: ReleaseTable): string {
  const booted = getOldestBootedVersion(machines);
  if (booted === null)
    return releases.releases.flatMap(({ minor }) => findLatestStablePatch(releases, minor) ?? []).at(-1) ?? '';
  const patch = findLatestStablePatch(releases, getMinorVersion(booted) ?? '');
  return patch !== null && (compareVersions(patch, booted) > 0 || isWithdrawn(releases, booted)) ? patch : booted;
}

export const getDefaultKubernetes = (talos: string, releases: ReleaseTable): string =>
  findRelease(releases, talos)?.kubernetes ?? '';

/** Uses one control plane or three, never two: with two, the failure of either one stops the cluster. */
const getControlPlaneCount = (machines: number): number => (machines < maxControlPlanes ? 1 : maxControlPlanes);

function buildMachineDefaults(machine: BareMachine, role: NodeRole, hostname: string): MachineChoices {
  return {
    address: machine.address,
    role,
    hostname,
    disk: listInstallDisks(machine)[0]?.id ?? null,
    network: 'dhcp',
    extensions: getDefaultExtensions(machine),
  };
}

/** @param count - the number of machines that become control planes */
function assignRolesAndNames(
  machines: readonly BareMachine[],
  count: number,
  names: UsedHostnames,
): readonly MachineChoices[] {
  const getNameParts = (index: number): readonly [string, number] =>
    index < count ? [hostnamePrefixByRole.controlplane, index + 1] : [hostnamePrefixByRole.worker, index + 1 - count];
  const hostnames = proposeHostnames(machines, getNameParts, names);
  return machines.map((machine, index) =>
    buildMachineDefaults(machine, index < count ? 'controlplane' : 'worker', hostnames[index] ?? ''),
  );
}

function buildJoinChoices(
  machines: readonly BareMachine[],
  running: ClusterToJoin,
  names: UsedHostnames,
): DeployChoices {
  const { name, contract, talos, kubernetes, controlPlanes } = running;
  const virtualAddress = running.shared?.virtualAddress ?? null;
  const isVirtual = virtualAddress !== null;
  const cluster = {
    ...{ name, contract, talos, kubernetes },
    ...{ endpoint: virtualAddress, isVirtual, schedules: false },
  };
  // Add all the control planes that are missing, or none, because two are worse than one. An even number always
  // lacks one, because it tolerates no more failures than the odd number below it.
  const lacking = running.replacesControlPlane
    ? 1
    : Math.max(maxControlPlanes - controlPlanes, controlPlanes % 2 === 0 ? 1 : 0);
  return {
    cluster: { ...cluster, joins: true },
    machines: assignRolesAndNames(machines, machines.length >= lacking ? lacking : 0, names),
  };
}

/**
 * Returns choices that work without any edits.
 * @param running - the cluster that the machines join, or null for a new cluster
 */
export function buildDefaultChoices(
  machines: readonly BareMachine[],
  releases: ReleaseTable,
  running: ClusterToJoin | null = null,
  patches: readonly MachinePatchFile[] = [],
): DeployChoices {
  if (running) return buildJoinChoices(machines, running, { nodes: running.nodes, patches });
  const count = getControlPlaneCount(machines.length);
  const talos = getDefaultTalosVersion(machines, releases);
  return {
    cluster: {
      joins: false,
      name: 'homelab',
      endpoint: null,
      isVirtual: false,
      talos,
      kubernetes: getDefaultKubernetes(talos, releases),
      contract: talos,
      schedules: machines.length <= count,
    },
    machines: assignRolesAndNames(machines, count, { nodes: [], patches }),
  };
}

const hostnamePrefixByRole: Readonly<Record<NodeRole, string>> = { controlplane: 'control', worker: 'worker' };

/** Switches a machine's role. A numbered host name such as "worker-1" is changed to match. */
export function withOtherRole(
  choices: DeployChoices,
  choice: MachineChoices,
  { nodes, patches }: UsedHostnames,
): DeployChoices {
  const role = choice.role === 'worker' ? 'controlplane' : 'worker';
  const written = patches.map(({ name }) => name);
  const taken = new Set([...nodes, ...written, ...choices.machines.map(({ hostname }) => hostname)]);
  const isNumbered = new RegExp(`^${hostnamePrefixByRole[choice.role]}-\\d+$`).test(choice.hostname);
  const hostname =
    isNumbered && !written.includes(choice.hostname)
      ? findFreeHostname([hostnamePrefixByRole[role], 1], taken)
      : choice.hostname;
  const changed = { ...choice, role, hostname } as const;
  return { ...choices, machines: choices.machines.map((machine) => (machine === choice ? changed : machine)) };
}

export const listChosenControlPlanes = ({ machines }: DeployChoices): readonly MachineChoices[] =>
  machines.filter(({ role }) => role === 'controlplane');

export const getChosenEndpointHost = (choices: DeployChoices): string =>
  choices.cluster.endpoint ?? listChosenControlPlanes(choices)[0]?.address ?? '';

export const getChosenEndpointUrl = (choices: DeployChoices): string => {
  const host = getChosenEndpointHost(choices);
  return `https://${host.includes(':') ? `[${host}]` : host}:6443`;
};

export function describeFaultTolerance(count: number): string {
  if (count <= 1) return '1 control plane: if it fails, the cluster stops';
  const failures = Math.floor((count - 1) / 2);
  const tolerated = failures === 1 ? 'one may fail' : `${failures} may fail`;
  const isEven = count % 2 === 0;
  if (count === 2) return '2 control planes: if one fails, the cluster stops; use 1 or 3';
  return `${count} control planes: ${tolerated}${isEven ? `, as with ${count - 1}` : ''}`;
}

/** A machine that already has a configuration in the folder. */
export interface PreparedMachine {
  readonly name: string;
  readonly role: NodeRole;
  readonly addresses: readonly string[];
  /** The configured install disk, e.g. "/dev/nvme0n1", or null if a selector chooses it. */
  readonly disk: string | null;
}

/**
 * Gives each machine the configuration with its address, and the other machines the remaining ones in order.
 *
 * @param joins - whether the cluster of this folder is running already
 */
export function buildPreparedChoices(
  machines: readonly BareMachine[],
  prepared: readonly PreparedMachine[],
  joins: boolean,
): DeployChoices {
  const byAddress = machines.map(({ address }) => prepared.find(({ addresses }) => addresses.includes(address)));
  const left = prepared.filter((machine) => !byAddress.includes(machine));
  const none = { name: '', endpoint: null, isVirtual: false, talos: '', kubernetes: '', contract: '' };
  return {
    cluster: { ...none, joins, schedules: false, isPrepared: true },
    machines: machines.map(({ address }, index) => {
      const machine = byAddress[index] ?? left.shift();
      return {
        address,
        hostname: machine?.name ?? '',
        role: machine?.role ?? 'worker',
        disk: machine?.disk ?? null,
        network: 'dhcp',
        extensions: [],
      };
    }),
  };
}
