/** Each kind of log has its own talosctl command. */
export type LogKind = 'service' | 'container' | 'vm' | 'kernel' | 'events' | 'earlier-boot';

/** A time in a log, in ms since the epoch. */
export interface LogMoment {
  readonly at: number;
  /** If true, a boot started at this time, and the lines before it are the ones to show. */
  readonly isBeforeBoot: boolean;
}

export interface LogSource {
  readonly kind: LogKind;
  /** The node's address, as passed to `-n`. */
  readonly address: string;
  /** The service name or the container ID as talosctl lists it, or `kernel` or `events` for those logs. */
  readonly name: string;
  /** If set, the log is opened at this moment, so its whole history is read. */
  readonly moment?: LogMoment;
}

export function createServiceLogSource(address: string, name: string): LogSource {
  return { kind: 'service', address, name };
}

/** Talos keeps the log of a ContainerConfig like a service's, across restarts, under this prefix and its name. */
const hostedContainerPrefix = 'taloscontainers-';
const virtualMachinePrefix = 'vm/';

export const createHostedContainerLogSource = (address: string, name: string): LogSource =>
  createServiceLogSource(address, `${hostedContainerPrefix}${name}`);

/** The serial console of one of Talos' own virtual machines. */
export function createVirtualMachineLogSource(address: string, name: string): LogSource {
  return { kind: 'vm', address, name: `${virtualMachinePrefix}${name}` };
}

export const getVirtualMachineName = ({ name }: LogSource): string => name.slice(virtualMachinePrefix.length);

export const isHostedLogName = (name: string): boolean =>
  name.startsWith(hostedContainerPrefix) || name.startsWith(virtualMachinePrefix);

/** For a name that the user has typed, e.g. "etcd", "taloscontainers-web" or "vm/router". */
export function createNamedLogSource(address: string, name: string): LogSource {
  const isMachine = name.startsWith(virtualMachinePrefix) && isSafeLogName(name.slice(virtualMachinePrefix.length));
  return { kind: isMachine ? 'vm' : 'service', address, name };
}

/** These messages come from `talosctl dmesg`. */
export function createKernelLogSource(address: string): LogSource {
  return { kind: 'kernel', address, name: 'kernel' };
}

/** Reads an earlier boot's kernel messages from /var/log/kernel.log, by default those of the previous boot. */
export function createEarlierBootLogSource(address: string, moment?: LogMoment): LogSource {
  const kind = 'earlier-boot';
  return moment ? { kind, address, name: kind, moment } : { kind, address, name: 'previous-boot' };
}

/** These events come from `talosctl events`. */
export function createEventLogSource(address: string): LogSource {
  return { kind: 'events', address, name: 'events' };
}

export function createContainerLogSource(address: string, name: string): LogSource {
  return { kind: 'container', address, name };
}

export function getLogSourceKey({ kind, address, name, moment }: LogSource): string {
  return `${kind} ${address} ${name}${moment ? ` ${moment.at}` : ''}`;
}

/** The services built into Talos. A node may have more, which its extensions add. */
export const builtInTalosServices: readonly string[] = [
  ...['apid', 'auditd', 'containerd', 'cri', 'dashboard', 'etcd'],
  ...['kubelet', 'machined', 'syslogd', 'trustd', 'udevd'],
];

/** Talos runs these services only on control planes (recorded: workers/services). */
export const controlPlaneServices: readonly string[] = ['etcd', 'trustd'];

/** These Talos logs have no service of the same name (see `talosctl logs controller-runtime` in the Talos docs). */
export const logsWithoutService: readonly string[] = ['controller-runtime'];

/** Talos runs these as static pods, so they have a container log but no service log. */
export const staticPodNames: readonly string[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** The logs of machined and apid consist almost entirely of API requests, most of them from this program. */
export function isRequestLog({ kind, name }: LogSource): boolean {
  return kind === 'service' && (name === 'machined' || name === 'apid');
}

/** A safe name is printable, cannot be mistaken for a talosctl flag, and cannot break the line it is in. */
export function isSafeLogName(name: string): boolean {
  return /^[\x21-\x2c\x2e-\x7e][\x21-\x7e]*$/.test(name);
}

/**
 * Splits "kube-system/kube-apiserver-ryzen:kube-apiserver:9a88fd68edf1" and drops the hash, which changes with each
 * start. Older versions print no hash, and a sandbox has no container.
 */
export function parseContainerId(id: string): { readonly pod: string; readonly container: string | null } {
  const [pod = id, container] = id.split(':');
  return { pod, container: container || null };
}

/** Returns "NAMESPACE/POD:CONTAINER", which all runs of a container share. */
export const stripContainerHash = (id: string): string => id.split(':', 2).join(':');

export const hasContainerHash = (id: string): boolean => id.split(':').length > 2;

/** A container that `talosctl containers -k` lists. */
export interface ListedContainer {
  readonly id: string;
  readonly isRunning: boolean;
  /** It has not started yet, or the runtime does not know its state. */
  readonly isPending?: true;
}

/** "All logs" of a node are those of its services, its kernel and its events, but not those of its containers. */
export function listAllLogs(address: string, services: readonly string[]): readonly LogSource[] {
  return [
    ...[...new Set([...services, ...logsWithoutService])].map((name) => createServiceLogSource(address, name)),
    createKernelLogSource(address),
    createEventLogSource(address),
  ];
}
