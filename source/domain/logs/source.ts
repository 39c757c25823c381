/** Each kind of log has its own talosctl command. */
export type LogKind = 'service' | 'container' | 'kernel' | 'events' | 'earlier-boot';

/** A time in a log, in ms since the epoch. */
export interface LogMoment {
  readonly at: number;
  /** A boot began then, and the lines before it are meant. */
  readonly isBeforeBoot: boolean;
}

export interface LogSource {
  readonly kind: LogKind;
  /** The node, as passed to `-n`. */
  readonly address: string;
  /** The service or the container's ID as listed by talosctl; `kernel` and `events` for those logs. */
  readonly name: string;
  /** The log is opened for this moment, so all of its past is read. */
  readonly moment?: LogMoment;
}

export function serviceLog(address: string, name: string): LogSource {
  return { kind: 'service', address, name };
}

/** Kernel messages (`talosctl dmesg`). */
export function kernelLog(address: string): LogSource {
  return { kind: 'kernel', address, name: 'kernel' };
}

/** The kernel messages of an earlier boot (/var/log/kernel.log); without a moment, of the previous one. */
export function earlierBootLog(address: string, moment?: LogMoment): LogSource {
  const kind = 'earlier-boot';
  return moment ? { kind, address, name: kind, moment } : { kind, address, name: 'previous-boot' };
}

/** Runtime events (`talosctl events`). */
export function eventLog(address: string): LogSource {
  return { kind: 'events', address, name: 'events' };
}

export function containerLog(address: string, name: string): LogSource {
  return { kind: 'container', address, name };
}

export function sourceKey({ kind, address, name, moment }: LogSource): string {
  return `${kind} ${address} ${name}${moment ? ` ${moment.at}` : ''}`;
}

/** Talos logs without a service of that name (`talosctl logs controller-runtime`, Talos documentation). */
export const logsWithoutService: readonly string[] = ['controller-runtime'];

/** Talos runs these as static pods: they have the log of a container, and none of a service. */
export const staticPods: readonly string[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** Nearly all of this log are requests to its API, most of them ours. */
export function hasRequests({ kind, name }: LogSource): boolean {
  return kind === 'service' && name === 'machined';
}

/** Printable, cannot be taken for a flag by talosctl, and cannot break the line it appears in. */
export function isUsableName(name: string): boolean {
  return /^[\x21-\x2c\x2e-\x7e][\x21-\x7e]*$/.test(name);
}

/**
 * Splits "kube-system/kube-apiserver-ryzen:kube-apiserver:9a88fd68edf1" and drops the hash, which changes with each
 * start. Older versions print no hash, and a sandbox has no container.
 */
export function containerParts(id: string): { readonly pod: string; readonly container: string | null } {
  const [pod = id, container] = id.split(':');
  return { pod, container: container || null };
}
