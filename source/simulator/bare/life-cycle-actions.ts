export interface SimulatedConfiguration {
  /** This is `.machine.ca.crt`. Only a talosconfig with the same CA can reach the machine. */
  readonly authority: string;
  readonly role: 'controlplane' | 'worker';
  /** If this is null, Talos generates a host name. */
  readonly hostname: string | null;
  readonly clusterName: string;
  readonly clusterId: string;
  /** This is `.cluster.controlPlane.endpoint`. */
  readonly endpoint: string;
  /** This includes the leading "v". */
  readonly kubernetesVersion: string;
  readonly installImage: string | null;
  readonly virtualAddress: string | null;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly nodeLabels: Readonly<Record<string, string>>;
  readonly components: ControlPlaneComponents;
  /** The machine uses these addresses instead of DHCP. They have no prefix length. */
  readonly staticAddresses: readonly string[];
  readonly text: string;
}

/** The keys are the component names in the machine configuration, such as "apiServer". */
export type ControlPlaneComponents = Readonly<
  Record<
    string,
    {
      readonly image: string | null;
      readonly extraArgs: Readonly<Record<string, string>>;
      /** Set if the component has its own document, as from Talos 1.14 on. */
      readonly hasDocument?: boolean;
    }
  >
>;

export interface MachineAction {
  readonly at: number;
  readonly node: string;
}

/** Records that a waiting machine received its configuration. The times are in ms after `at`. */
export interface ConfigureAction extends MachineAction {
  readonly configured: SimulatedConfiguration;
  /** A name such as "nvme0n1". If it is null, installation fails and the machine waits again. */
  readonly disk: string | null;
  /** Names the selected install disk if it disappeared before the installation. */
  readonly lostDisk?: string;
  /** Set if it has an UnattendedInstallConfig. It then responds while it installs, and stays up after a failure. */
  readonly unattended?: { readonly phase: 'installing' | 'pending' | 'failed'; readonly error?: string };
  /** When the machine reboots, or null if it never gets that far. */
  readonly away: number | null;
  readonly booting: number;
  readonly running: number;
}

/** Records that etcd on this control plane was told to start a new cluster. */
export interface BootstrapAction extends MachineAction {
  readonly bootstrapped: true;
  /** If etcd was restored from a snapshot, this is the snapshot's revision. */
  readonly restored?: number;
  /** Set if the restore failed and left partial data on the disk. */
  readonly isBroken?: true;
}

/** Records a restore that Talos 1.15 could not do. It leaves no data behind. */
interface FailedRestoreAction extends MachineAction {
  readonly restoreError: string;
}

export type PowerDownKind = 'reboot' | 'shutdown' | 'reset';

/** Records that a machine goes down and stays off until switched on, or hangs while going down. */
export interface PowerDownAction extends MachineAction {
  readonly descent: PowerDownKind;
  /** When the machine is off, in ms after `at`. It is null if the machine hangs and stays up. */
  readonly off: number | null;
}

/** Records that Talos cordoned the node itself, and will uncordon it after the next boot. */
interface SelfCordonAction extends MachineAction {
  readonly ownCordon: true;
}

interface WipeAction extends MachineAction {
  readonly wiped: readonly string[];
}

/** Records the removal of an etcd member. `node` is the machine that received the request. */
interface MemberRemovedAction extends MachineAction {
  /** The member ID, as 16 hexadecimal digits. */
  readonly removedMember: string;
}

/** The machine's Node object was deleted in Kubernetes. */
interface NodeDeletedAction extends MachineAction {
  readonly nodeDeleted: true;
}

/** These actions happen at a single moment, unlike faults, which come and go. */
export type LifeCycleAction =
  SelfCordonAction | WipeAction | MemberRemovedAction | NodeDeletedAction | BootstrapAction | FailedRestoreAction;
