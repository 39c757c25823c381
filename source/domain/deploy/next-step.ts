import { minuteMs } from '../base/duration.ts';
import { describeRoute, type Route } from '../cluster/inventory/endpoint-failure.ts';
import type { InsecureProbeResult } from '../cluster/nodes/machine.ts';
import type { NodeRole } from '../cluster/nodes/node.ts';
import type { InstallationProgress } from './installation.ts';

// - Talos 1.9 and older do not report their version in maintenance mode, and Talos 1.12 and older do not respond to
//   talosctl 1.14 there. A machine gets no configuration while its disks or extensions cannot be read.
// - The installed image keeps the booted image's overlay, kernel arguments, boot loader, platform and Secure Boot
//   signature. An image that does not report its contents is installed unchanged. A Secure Boot machine needs the
//   factory that made its image, because it trusts only that factory's keys.
// - A schematic with an embedded machine configuration is ignored by git, because it may have secrets. A file of the
//   user's is replaced only after they type `replace`.
// - If the secrets are older than the deployment and a control plane cannot be read, it may already run etcd.
//   talos-tui names such machines before it asks to bootstrap.
// - The local talosctl is used, even with a jump host. Only one talos-tui deploys a folder at a time. To add
//   machines, the folder must name the cluster's Kubernetes minor.

/** The result of a request with the talosconfig. `unknown` means a different CA, or no talosconfig. */
export type TalosconfigProbeResult = 'answers' | 'expired' | 'unknown' | 'refused' | 'silent';

/** A machine's progress towards joining a cluster. `late` means configured long ago, but not yet a node. */
export type MachineDeployState =
  | 'waiting'
  | 'member'
  | 'expired'
  | 'installing'
  | 'install failed'
  | 'late'
  | 'returned'
  | 'foreign'
  | 'too old'
  | 'occupied'
  | 'refused'
  | 'silent';

/** A machine stays in maintenance mode for a moment after it receives its configuration. */
const maintenanceGraceMs = 60_000;
/** Installation takes a few minutes, or longer on a slow connection. */
const installTimeoutMs = 15 * minuteMs;

const statesByInstallation: Partial<Record<InstallationProgress['kind'], MachineDeployState>> = {
  installed: 'member',
  failed: 'install failed',
};

/**
 * @param configuredForMs - the time since talos-tui sent the configuration, or null if it has not
 * @param installation - as the machine reports it, if it accepts the talosconfig
 */
export function getMachineDeployState(
  withTalosconfig: TalosconfigProbeResult,
  withoutCredentials: InsecureProbeResult,
  configuredForMs: number | null,
  installation: InstallationProgress['kind'] = 'installed',
): MachineDeployState {
  const installing = (configuredForMs ?? 0) > installTimeoutMs ? 'late' : 'installing';
  // A machine accepts the talosconfig before it has even pulled the installer.
  if (withTalosconfig === 'answers') return statesByInstallation[installation] ?? installing;
  if (withTalosconfig === 'expired') return 'expired';
  if (withoutCredentials === 'answers' && configuredForMs === null) return 'waiting';
  if (withoutCredentials === 'answers') return (configuredForMs ?? 0) > maintenanceGraceMs ? 'returned' : 'installing';
  if (withoutCredentials === 'too old') return 'too old';
  // A configured machine does not respond while it restarts during the installation.
  if (configuredForMs !== null) return installing;
  return withoutCredentials === 'configured' ? 'foreign' : withoutCredentials;
}

/** A busy member sometimes misses a request, which must not reset its state to `installing`. */
export const debounceDeployState = (
  before: MachineDeployState | undefined,
  now: MachineDeployState,
  withoutCredentials: InsecureProbeResult,
): MachineDeployState =>
  before === 'member' && now === 'installing' && withoutCredentials !== 'answers' ? 'member' : now;

interface DeployStateText {
  /** This text fits a table column. */
  readonly short: string;
  /** This text explains the state and what to do next. */
  readonly long: string;
}

export const deployStateTexts: Readonly<Record<MachineDeployState, DeployStateText>> = {
  waiting: {
    short: 'ready for a configuration',
    long: 'It runs Talos from the image it was booted from (maintenance mode), and has no configuration yet.',
  },
  member: { short: 'in this cluster', long: 'It is already a node of this cluster: nothing to do.' },
  expired: {
    short: 'in this cluster; talosconfig expired',
    long: 'It is a node of this cluster, but the certificate in your talosconfig has expired. Make a new talosconfig from secrets.yaml: `talos-tui talosconfig`.',
  },
  installing: {
    short: 'installing',
    long: 'It has its configuration and is installing Talos, then restarts. This takes a few minutes.',
  },
  'install failed': {
    short: 'installation failed',
    long: 'It has its configuration, but could not install Talos. Fix the cause, then boot it from the stick or ISO again.',
  },
  late: {
    short: 'not back after installing',
    long: 'It got its configuration more than 15 minutes ago, and is not a node yet. Check its console. If it shows another address, have your router give it this one again, then restart it. If Talos was on its disk before, it may have started from there: reset it.',
  },
  returned: {
    short: 'back without a configuration',
    long: 'It received a configuration, but is back in maintenance mode. Either the installation failed (its console says why), or it was booted from the stick or ISO again: remove that, and restart the machine.',
  },
  foreign: {
    short: 'in another cluster',
    long: 'It has a configuration with other secrets, so it belongs to another cluster, or is still installing for one. To use it here, open that cluster in talos-tui, and reset the machine there.',
  },
  'too old': {
    short: 'booted from an old image',
    long: 'It was booted from Talos 1.12 or older, which talosctl 1.14 cannot query. Boot it from a newer image, from https://factory.talos.dev.',
  },
  occupied: {
    short: 'no Talos here',
    long: 'Something other than Talos uses port 50000. Check that the address is right, and that the machine has booted the image.',
  },
  refused: {
    short: 'no Talos here',
    long: 'A machine responds, but nothing uses port 50000 on it. Either it runs something other than Talos, or it is still starting. If its console says that Talos is already installed, remove the stick and restart it.',
  },
  silent: {
    short: 'not responding',
    long: 'Nothing responds at this address. Check that the machine is on, has booted the image, and shows this address on its console.',
  },
};

/**
 * The state of etcd on a control plane, or null for a worker or if unknown. `waiting` awaits the bootstrap or other
 * members. `starting` belongs to a cluster, but does not run yet. `learner` has joined but cannot vote yet.
 * `timed out` no longer tries to join, but accepts a bootstrap.
 */
export type EtcdJoinState = 'waiting' | 'timed out' | 'starting' | 'learner' | 'running' | null;

export interface DeployedMachine {
  readonly address: string;
  readonly hostname: string;
  readonly role: NodeRole;
  readonly situation: MachineDeployState;
  /** Talos reports that everything on the machine is running. */
  readonly isReady: boolean;
  readonly etcd: EtcdJoinState;
  /** When it was sent its configuration, in ms since the epoch. */
  readonly configuredAt?: number | null;
  /** The user chose to continue without this machine. */
  readonly isLeftOut: boolean;
}

/** The steps that talos-tui has already taken, according to its journal. */
export interface DeployHistory {
  /** The control plane that was last sent a bootstrap request and when (ms since the epoch), or null. */
  readonly bootstrap: {
    readonly address: string;
    readonly at: number;
    /** These control planes were sent a bootstrap request earlier. */
    readonly earlier?: readonly string[] | undefined;
  } | null;
  /** If true, the secrets were generated for this deployment, so no other cluster can have them. */
  readonly hasNewSecrets: boolean;
  /** These control planes are in the folder, but not part of this deployment. */
  readonly others: readonly string[];
  /** If true, the machines join a running cluster. */
  readonly isAddition: boolean;
}

export type DeployStep =
  | { readonly kind: 'configure'; readonly address: string }
  | {
      readonly kind: 'bootstrap';
      readonly address: string;
      /** These control planes are not responding, and may already run a cluster with these secrets. */
      readonly silent: readonly string[];
      /** These control planes were sent a bootstrap request earlier, and have since been left out. */
      readonly alreadyBootstrapped: readonly string[];
    }
  | { readonly kind: 'wait'; readonly text: string; readonly isEtcdStarting?: true }
  /** The machine needs the user's attention. */
  | { readonly kind: 'stuck'; readonly address: string }
  /** The user has left out all machines, or all control planes of a new cluster. */
  | { readonly kind: 'empty' }
  | { readonly kind: 'finished' };

/** A machine that restarts forgets the bootstrap request, so the bootstrap is offered again after this time. */
const bootstrapTimeoutMs = 120_000;

const joinHostnames = (machines: readonly DeployedMachine[]): string =>
  machines.map(({ hostname }) => hostname).join(', ');

const isStuck = ({ situation }: DeployedMachine): boolean =>
  ['returned', 'install failed', 'late', 'foreign', 'expired', 'too old', 'occupied', 'refused', 'silent'].includes(
    situation,
  );

export const listStuckMachines = (all: readonly DeployedMachine[]): readonly DeployedMachine[] =>
  all.filter((machine) => !machine.isLeftOut && isStuck(machine));

/** An installation, a boot and the pull of etcd's image fit into this time. */
const etcdTimeoutMs = 30 * minuteMs;

function waitForEtcd(machines: readonly DeployedMachine[], text: string, now: number): DeployStep {
  const overdue = machines.find(
    ({ situation, configuredAt }) => situation === 'member' && now - (configuredAt ?? now) > etcdTimeoutMs,
  );
  return overdue ? { kind: 'stuck', address: overdue.address } : { kind: 'wait', text };
}

function getBootstrapStep(
  all: readonly DeployedMachine[],
  { bootstrap, hasNewSecrets, others }: DeployHistory,
  now: number,
): DeployStep | null {
  const controlPlanes = all.filter(({ role, isLeftOut }) => role === 'controlplane' && !isLeftOut);
  if (controlPlanes.some(({ etcd }) => etcd === 'running' || etcd === 'learner')) return null;
  if (bootstrap !== null && now - bootstrap.at < bootstrapTimeoutMs) {
    return { kind: 'wait', text: 'etcd is starting; this takes about a minute', isEtcdStarting: true };
  }
  const starting = controlPlanes.filter(({ etcd }) => etcd === 'starting');
  if (starting.length > 0) return waitForEtcd(starting, `Waiting until etcd runs on ${joinHostnames(starting)}`, now);
  // etcd may already wait on a machine whose installation is not over, and the reboot would lose its bootstrap.
  const ready = controlPlanes.filter(
    ({ situation, etcd }) => situation === 'member' && (etcd === 'waiting' || etcd === 'timed out'),
  );
  // A machine that got a bootstrap request may have started a cluster, so bootstrapping another is unsafe.
  const requestedAddresses = bootstrap ? [bootstrap.address, ...(bootstrap.earlier ?? [])] : [];
  const requested = all.filter(({ address }) => requestedAddresses.includes(address));
  const unresolved = requested.filter((machine) => !machine.isLeftOut && !ready.includes(machine));
  const first = requested.find((machine) => ready.includes(machine)) ?? ready[0];
  if (!first || unresolved.length > 0) {
    const awaited = unresolved.length > 0 ? unresolved : controlPlanes;
    const isInstalling = awaited.every(({ situation }) => situation === 'installing');
    const goal = isInstalling
      ? `Talos is installed on ${joinHostnames(awaited)}`
      : `${joinHostnames(awaited)} can start etcd`;
    return waitForEtcd(awaited, `Waiting until ${goal}`, now);
  }
  // A machine that is still installing cannot be running a cluster yet.
  const silent = controlPlanes.filter(
    (machine) => !ready.includes(machine) && !['installing', 'install failed'].includes(machine.situation),
  );
  const unknown = hasNewSecrets ? [] : [...silent.map(({ hostname }) => hostname), ...others];
  const before = requested.filter(({ isLeftOut }) => isLeftOut).map(({ hostname }) => hostname);
  return { kind: 'bootstrap', address: first.address, silent: unknown, alreadyBootstrapped: before };
}

/**
 * Decides from the machines' current state, so it can also resume an interrupted deployment.
 * @param now - the time in ms since the epoch
 */
export function decideNextDeployStep(all: readonly DeployedMachine[], history: DeployHistory, now: number): DeployStep {
  const machines = all.filter(({ isLeftOut }) => !isLeftOut);
  const hasCore = history.isAddition ? machines.length > 0 : machines.some(({ role }) => role === 'controlplane');
  if (!hasCore) return { kind: 'empty' };
  const waiting = machines.find(({ situation }) => situation === 'waiting');
  if (waiting) return { kind: 'configure', address: waiting.address };
  const [stuck] = listStuckMachines(all);
  const step = history.isAddition ? null : getBootstrapStep(all, history, now);
  // One broken machine does not stop the others.
  if (step !== null && (step.kind !== 'wait' || !stuck)) return step;
  if (stuck) return { kind: 'stuck', address: stuck.address };
  const timedOut = machines.find(({ etcd }) => etcd === 'timed out');
  if (timedOut) return { kind: 'stuck', address: timedOut.address };
  const late = machines.filter(({ situation, isReady }) => situation !== 'member' || !isReady);
  if (late.length > 0) return { kind: 'wait', text: `Waiting for ${joinHostnames(late)}` };
  const learners = machines.filter(({ etcd }) => etcd === 'learner');
  return learners.length === 0
    ? { kind: 'finished' }
    : {
        kind: 'wait',
        text: `Waiting until ${joinHostnames(learners)} can vote in etcd; this can take a few minutes`,
      };
}

/** What lies on the way may be the reason why Talos does not respond. */
export function explainDeployState(state: MachineDeployState, route: Route | undefined): string {
  const isUnreached = ['silent', 'refused', 'occupied'].includes(state);
  return `${deployStateTexts[state].long} ${isUnreached ? describeRoute(route) : ''}`.trim();
}
