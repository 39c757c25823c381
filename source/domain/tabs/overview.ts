import { dayMs, formatClockOffset, formatDuration, minuteMs } from '../base/duration.ts';

/** Holds the firmware's description of the machine, from `get systeminformation`. Missing values are null. */
export interface SystemInformation {
  readonly manufacturer: string | null;
  readonly product: string | null;
  readonly version: string | null;
  readonly serial: string | null;
}

/** The data comes from `get processors.hardware.talos.dev`. */
export interface Processor {
  readonly socket: string;
  readonly product: string | null;
  readonly cores: number | null;
  readonly threads: number | null;
  readonly maxMegahertz: number | null;
}

/** The data comes from `get memorymodules`. An empty slot has no size. */
export interface MemoryModule {
  readonly slot: string;
  readonly bytes: number | null;
  readonly product: string | null;
  readonly manufacturer: string | null;
  readonly megatransfers: number | null;
}

/** The data comes from `get timestatus`. */
export interface TimeStatus {
  readonly synced: boolean;
  readonly syncDisabled: boolean;
}

/** /proc/loadavg averages the processes that ran or waited for a disk over 1, 5 and 15 minutes. */
export interface LoadAverage {
  readonly one: number;
  readonly five: number;
  readonly fifteen: number;
}

/**
 * The result of `talosctl time`, for which the node queries its first time server. The offset is approximate,
 * because the duration of that query is not subtracted (v1alpha1_time.go in machined).
 */
export interface ClockOffset {
  readonly server: string;
  /** How far the node is ahead of the server. It is negative if the node is behind. */
  readonly aheadMs: number;
}

/** Above this offset, etcd warns about its members' clocks (rafthttp/probing_status.go in etcd). */
const clockToleranceMs = 1000;

export const isClockSkewed = ({ aheadMs }: ClockOffset): boolean => Math.abs(aheadMs) > clockToleranceMs;

/** From this clock offset up, the network delay is too small to be worth mentioning. */
const largeClockOffsetMs = 120_000;

const formatLargeOffset = (ms: number): string =>
  ms < 2 * dayMs ? formatDuration(Math.round(ms / minuteMs) * minuteMs) : `${Math.round(ms / dayMs)} d`;

export function describeClockOffset({ server, aheadMs }: ClockOffset): string {
  const offsetMs = Math.abs(aheadMs);
  const side = aheadMs > 0 ? 'ahead of' : 'behind';
  if (offsetMs >= largeClockOffsetMs) return `${formatLargeOffset(offsetMs)} ${side} ${server}`;
  if (offsetMs < 1) return `less than 1 ms off ${server}`;
  return `${formatClockOffset(offsetMs)} ${side} ${server}, including network delay`;
}
