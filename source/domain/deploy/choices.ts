import { minorOf } from '../minors.ts';
import { isWithdrawn, latestStable, type ReleaseTable, releaseOf } from '../releases.ts';
import { compareVersions } from '../versions.ts';
import { defaultExtensions } from './extensions.ts';
import {
  type BareMachine,
  freeName,
  installDisks,
  type KnownNames,
  type NamedPatch,
  proposeHostnames,
} from './machine.ts';

export type MachineRole = 'controlplane' | 'worker';

/** The choices for one machine. */
export interface MachineChoices {
  readonly address: string;
  readonly role: MachineRole;
  readonly hostname: string;
  /** The ID of the disk for Talos; null if none fits. */
  readonly disk: string | null;
  /** `static`: it keeps its current address. */
  readonly network: 'dhcp' | 'static';
  readonly extensions: readonly string[];
}

/** One document of a patch, or a part of the main one. */
export type PatchDocument = Readonly<Record<string, unknown>>;

/** What a new node needs of a running cluster beside its secrets, because `gen config` has other defaults. */
export interface SharedSettings {
  /** For all nodes: the network. */
  readonly all: readonly PatchDocument[];
  /** For control planes: each of them applies the manifests of the cluster again, e.g. those of its network plug-in. */
  readonly controlPlanes: readonly PatchDocument[];
  /** The virtual IP that the control planes share; null for none. */
  readonly virtualAddress: string | null;
  /** Settings that have no place in the wanted form, as in "KubeFlannelCNIConfig backendMTU": a new control plane would undo them. */
  readonly lost: readonly string[];
}

/** A cluster that is running already. */
export interface JoinedCluster {
  readonly name: string;
  /** As in "https://192.168.1.101:6443". */
  readonly endpoint: string;
  /** The Talos version that its configurations are made for: the one that it was created with. */
  readonly contract: string;
  readonly talos: string;
  readonly kubernetes: string;
  readonly controlPlanes: number;
  /** The first new machine replaces a control plane that is dead. */
  readonly replacesControlPlane?: boolean;
  /** The host names of all nodes. */
  readonly nodes: readonly string[];
  /** Whether the folder has the secrets of this cluster. */
  readonly isInFolder: boolean;
  readonly shared?: SharedSettings;
}

/** The choices for the cluster. */
export interface ClusterChoices {
  /** Whether the machines join the running cluster instead of becoming a new one. */
  readonly joins: boolean;
  /** The folder has the configurations already: only which machine gets which one can be chosen. */
  readonly isPrepared?: boolean;
  readonly name: string;
  /** The host of the Kubernetes endpoint; null: the first control plane. */
  readonly endpoint: string | null;
  /** Whether the endpoint is a virtual IP that the control planes share. */
  readonly isVirtual: boolean;
  readonly talos: string;
  readonly kubernetes: string;
  /** The Talos version that the configurations are made for. */
  readonly contract: string;
  /** Whether control planes run workloads. */
  readonly schedules: boolean;
}

export interface DeployChoices {
  readonly cluster: ClusterChoices;
  readonly machines: readonly MachineChoices[];
}

/** Three control planes survive the failure of one. More cost speed and gain little. */
const mostControlPlanes = 3;

/** The oldest image in use: every machine has to understand its configuration. */
export function bootedVersion(machines: readonly BareMachine[]): string | null {
  const versions = machines.flatMap(({ talos }) => talos ?? []).sort(compareVersions);
  return versions[0] ?? null;
}

/** The latest patch of the minor that the machines were booted from. */
function defaultTalos(machines: readonly BareMachine[], releases: ReleaseTable): string {
  const booted = bootedVersion(machines);
  if (booted === null)
    return releases.releases.flatMap(({ minor }) => latestStable(releases, minor) ?? []).at(-1) ?? '';
  const patch = latestStable(releases, minorOf(booted) ?? '');
  return patch !== null && (compareVersions(patch, booted) > 0 || isWithdrawn(releases, booted)) ? patch : booted;
}

export const defaultKubernetes = (talos: string, releases: ReleaseTable): string =>
  releaseOf(releases, talos)?.kubernetes ?? '';

/** With two machines one control plane is better than two: two tolerate no failure, and each can stop the cluster. */
const controlPlanesOf = (machines: number): number => (machines < mostControlPlanes ? 1 : mostControlPlanes);

function machineDefaults(machine: BareMachine, role: MachineRole, hostname: string): MachineChoices {
  return {
    address: machine.address,
    role,
    hostname,
    disk: installDisks(machine)[0]?.id ?? null,
    network: 'dhcp',
    extensions: defaultExtensions(machine),
  };
}

/** @param count - how many of them become control planes */
function machinesWith(machines: readonly BareMachine[], count: number, names: KnownNames): readonly MachineChoices[] {
  const placeOf = (index: number): readonly [string, number] =>
    index < count ? [prefixes.controlplane, index + 1] : [prefixes.worker, index + 1 - count];
  const hostnames = proposeHostnames(machines, placeOf, names);
  return machines.map((machine, index) =>
    machineDefaults(machine, index < count ? 'controlplane' : 'worker', hostnames[index] ?? ''),
  );
}

function joining(machines: readonly BareMachine[], running: JoinedCluster, names: KnownNames): DeployChoices {
  const { name, contract, talos, kubernetes, controlPlanes } = running;
  const virtualAddress = running.shared?.virtualAddress ?? null;
  const isVirtual = virtualAddress !== null;
  const cluster = {
    ...{ name, contract, talos, kubernetes },
    ...{ endpoint: virtualAddress, isVirtual, schedules: false },
  };
  // Two control planes are worse than one, so either all that are missing or none. Of an even number one was lost, or it is no
  // better than one less.
  const lacking = running.replacesControlPlane
    ? 1
    : Math.max(mostControlPlanes - controlPlanes, controlPlanes % 2 === 0 ? 1 : 0);
  return {
    cluster: { ...cluster, joins: true },
    machines: machinesWith(machines, machines.length >= lacking ? lacking : 0, names),
  };
}

/**
 * Choices that work without a single change.
 *
 * @param running - the cluster that the machines join; null: a new one
 */
export function defaultChoices(
  machines: readonly BareMachine[],
  releases: ReleaseTable,
  running: JoinedCluster | null = null,
  patches: readonly NamedPatch[] = [],
): DeployChoices {
  if (running) return joining(machines, running, { nodes: running.nodes, patches });
  const count = controlPlanesOf(machines.length);
  const talos = defaultTalos(machines, releases);
  return {
    cluster: {
      joins: false,
      name: 'homelab',
      endpoint: null,
      isVirtual: false,
      talos,
      kubernetes: defaultKubernetes(talos, releases),
      contract: talos,
      schedules: machines.length <= count,
    },
    machines: machinesWith(machines, count, { nodes: [], patches }),
  };
}

const prefixes: Readonly<Record<MachineRole, string>> = { controlplane: 'control', worker: 'worker' };

/** Gives a machine the other role, and another name if it has a numbered one: a control plane is no "worker-1". */
export function withOtherRole(
  choices: DeployChoices,
  choice: MachineChoices,
  { nodes, patches }: KnownNames,
): DeployChoices {
  const role = choice.role === 'worker' ? 'controlplane' : 'worker';
  const written = patches.map(({ name }) => name);
  const taken = new Set([...nodes, ...written, ...choices.machines.map(({ hostname }) => hostname)]);
  const isNumbered = new RegExp(`^${prefixes[choice.role]}-\\d+$`).test(choice.hostname);
  const hostname =
    isNumbered && !written.includes(choice.hostname) ? freeName([prefixes[role], 1], taken) : choice.hostname;
  const changed = { ...choice, role, hostname } as const;
  return { ...choices, machines: choices.machines.map((one) => (one === choice ? changed : one)) };
}

export const controlPlanes = ({ machines }: DeployChoices): readonly MachineChoices[] =>
  machines.filter(({ role }) => role === 'controlplane');

/** The host of the Kubernetes endpoint. */
export const endpointHost = (choices: DeployChoices): string =>
  choices.cluster.endpoint ?? controlPlanes(choices)[0]?.address ?? '';

export const endpointUrl = (choices: DeployChoices): string => {
  const host = endpointHost(choices);
  return `https://${host.includes(':') ? `[${host}]` : host}:6443`;
};

/** How many control planes there are, and how many may fail. */
export function toleranceWords(count: number): string {
  if (count <= 1) return '1 control plane: if it fails, the cluster stops';
  const failures = Math.floor((count - 1) / 2);
  const tolerated = failures === 1 ? 'one may fail' : `${failures} may fail`;
  const isEven = count % 2 === 0;
  if (count === 2) return '2 control planes: if one fails, the cluster stops; use 1 or 3';
  return `${count} control planes: ${tolerated}${isEven ? `, as with ${count - 1}` : ''}`;
}

/** A machine with a configuration in the folder. */
export interface PreparedMachine {
  readonly name: string;
  readonly role: MachineRole;
  readonly addresses: readonly string[];
  /** The disk in its configuration, as in "/dev/nvme0n1"; null if a selector chooses it. */
  readonly disk: string | null;
}

/**
 * Gives each machine the configuration with its address, and the other machines the remaining ones in order.
 *
 * @param joins - whether the cluster of this folder is running already
 */
export function preparedChoices(
  machines: readonly BareMachine[],
  prepared: readonly PreparedMachine[],
  joins: boolean,
): DeployChoices {
  const byAddress = machines.map(({ address }) => prepared.find(({ addresses }) => addresses.includes(address)));
  const left = prepared.filter((one) => !byAddress.includes(one));
  const none = { name: '', endpoint: null, isVirtual: false, talos: '', kubernetes: '', contract: '' };
  return {
    cluster: { ...none, joins, schedules: false, isPrepared: true },
    machines: machines.map(({ address }, index) => {
      const one = byAddress[index] ?? left.shift();
      return {
        address,
        hostname: one?.name ?? '',
        role: one?.role ?? 'worker',
        disk: one?.disk ?? null,
        network: 'dhcp',
        extensions: [],
      };
    }),
  };
}
