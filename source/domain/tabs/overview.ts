import { timeSince } from '../age.ts';
import { farText } from '../duration.ts';

/** `get systeminformation`: the machine according to its firmware; null for missing values. */
export interface SystemInformation {
  readonly manufacturer: string | null;
  readonly product: string | null;
  readonly version: string | null;
  readonly serial: string | null;
}

/** `get processors.hardware.talos.dev`. */
export interface Processor {
  readonly socket: string;
  readonly product: string | null;
  readonly cores: number | null;
  readonly threads: number | null;
  readonly maxMegahertz: number | null;
}

/** `get memorymodules`: empty slots have no size. */
export interface MemoryModule {
  readonly slot: string;
  readonly bytes: number | null;
  readonly product: string | null;
  readonly manufacturer: string | null;
  readonly megatransfers: number | null;
}

/** `get timestatus`. */
export interface TimeStatus {
  readonly synced: boolean;
  readonly syncDisabled: boolean;
}

/** /proc/loadavg: average number of processes that ran or waited for a disk, over 1, 5 and 15 minutes. */
export interface LoadAverage {
  readonly one: number;
  readonly five: number;
  readonly fifteen: number;
}

/**
 * `talosctl time`: the node asks its first time server during the request. The duration of that response is not
 * subtracted (machined's v1alpha1_time.go), so the clock's error is only accurate to that.
 */
export interface TimeCheck {
  readonly server: string;
  /** How far the node is ahead of the server; negative if it is behind. */
  readonly aheadMs: number;
}

/** Above this, etcd complains about its members' clocks (its rafthttp/probing_status.go). In ms. */
const clockToleranceMs = 1000;

/** Whether the node's clock error is worth mentioning. */
export const isClockOff = ({ aheadMs }: TimeCheck): boolean => Math.abs(aheadMs) > clockToleranceMs;

/** From here on, the delay of the network does not matter. */
const farMs = 120_000;

/** The clock's offset, including network delay. */
export function timeCheckText({ server, aheadMs }: TimeCheck): string {
  const far = Math.abs(aheadMs);
  const side = aheadMs > 0 ? 'ahead of' : 'behind';
  if (far >= farMs) return `${timeSince(0, far)} ${side} ${server}`;
  if (far < 1) return `less than 1 ms off ${server}`;
  return `${farText(far)} ${side} ${server}, including network delay`;
}
