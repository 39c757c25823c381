/** What a machine configuration says, as far as the practice heeds it. */
export interface Configuration {
  /** `.machine.ca.crt`: only a talosconfig with the same one leads to the machine. */
  readonly authority: string;
  readonly role: 'controlplane' | 'worker';
  /** null: Talos makes one up. */
  readonly hostname: string | null;
  readonly clusterName: string;
  readonly clusterId: string;
  /** `.cluster.controlPlane.endpoint`. */
  readonly endpoint: string;
  /** With the leading v. */
  readonly kubernetesVersion: string;
  readonly installImage: string | null;
  readonly virtualAddress: string | null;
  readonly sysctls: Readonly<Record<string, string>>;
  readonly nodeLabels: Readonly<Record<string, string>>;
  readonly components: Components;
  /** Those that the machine is to have instead of one by DHCP, without the length of their prefix. */
  readonly staticAddresses: readonly string[];
  /** The whole of it. */
  readonly text: string;
}

/** What is said of the parts of the control plane, by their names there, as in "apiServer". */
export type Components = Readonly<
  Record<
    string,
    {
      readonly image: string | null;
      readonly extraArgs: Readonly<Record<string, string>>;
      /** It has a document of its own, as from Talos 1.14 on. */
      readonly hasDocument?: boolean;
    }
  >
>;

/** A machine that waited for a configuration got one. The times are in ms after `at`. */
export interface ConfigureAction {
  readonly at: number;
  readonly node: string;
  readonly configured: Configuration;
  /** As in "nvme0n1"; null: the installation fails, and the machine waits for a configuration again. */
  readonly disk: string | null;
  /** The disk that has gone meanwhile. */
  readonly lostDisk?: string;
  /** When it reboots; null: it never gets that far. */
  readonly away: number | null;
  readonly booting: number;
  readonly running: number;
}

/** etcd of this control plane was told to begin a cluster. */
export interface BootstrapAction {
  readonly at: number;
  readonly node: string;
  readonly bootstrapped: true;
  /** With the data of a snapshot, whose revision this is. */
  readonly restored?: number;
  /** The snapshot could not be restored; half of its data is on the disk. */
  readonly isBroken?: true;
}

/** How a machine goes down. */
export type Descent = 'reboot' | 'shutdown' | 'reset';

/** A machine goes down to stay off until it is switched on, or hangs on its way. */
export interface DescentAction {
  readonly at: number;
  readonly node: string;
  readonly descent: Descent;
  /** When it is off, in ms after `at`; null: it hangs on its way and stays up. */
  readonly off: number | null;
}

/** Talos has cordoned the machine's node itself, and uncordons it after the next boot. */
interface OwnCordonAction {
  readonly at: number;
  readonly node: string;
  readonly ownCordon: true;
}

/** A reset wiped these partitions of the machine, by their labels. */
interface WipeAction {
  readonly at: number;
  readonly node: string;
  readonly wiped: readonly string[];
}

/** A member was taken out of the etcd cluster; `node` is the machine that was asked. */
interface MemberRemovedAction {
  readonly at: number;
  readonly node: string;
  /** 16 hexadecimal digits. */
  readonly removedMember: string;
}

/** The machine's Node object was deleted in Kubernetes. */
interface NodeDeletedAction {
  readonly at: number;
  readonly node: string;
  readonly nodeDeleted: true;
}

/** What happens at one moment, and is no fault that comes or goes. */
export type LifeCycleMoment = OwnCordonAction | WipeAction | MemberRemovedAction | NodeDeletedAction | BootstrapAction;
