// Talos runs containers and virtual machines of its own, outside Kubernetes. It reports their state from 1.15 on.

/** A container from a ContainerConfig document. */
export interface HostedContainer {
  readonly name: string;
  /** One of pending, pulling, starting, running, exited, backoff, stopping, succeeded and failed. */
  readonly state: string;
  /** One of pending, pulling, healthy and degraded. */
  readonly health: string;
  /** A digest once the image is pulled. */
  readonly image: string | null;
  readonly pid: number | null;
  readonly exitCode: number | null;
  /** Since the boot, or since its configuration last changed. */
  readonly restarts: number;
  readonly error: string | null;
  /** What it wrote before it last failed. */
  readonly lastLog: readonly string[];
  /** The image, mounts and dependencies that keep it pending. */
  readonly waitingFor: readonly string[];
  /** In ms since the epoch, by the node's clock. */
  readonly changedAt: number | null;
}

/** A virtual machine from a VirtualMachineConfig document. */
export interface HostedMachine {
  readonly name: string;
  /** One of running, stopped and unknown. */
  readonly power: string;
  /** One of pending, ready, error and unknown. */
  readonly stage: string;
  readonly error: string | null;
  /** When its power or stage last changed, in ms since the epoch, by the node's clock. */
  readonly changedAt?: number | null;
}

/** Something that Talos runs itself. No drain moves it. */
export interface HostedWorkload {
  readonly kind: 'virtual machine' | 'container';
  readonly name: string;
  /** False for a machine that was started by hand. */
  readonly returns: boolean;
  /** Set if the node loses the configuration that defines it. */
  readonly isLost?: true;
}
