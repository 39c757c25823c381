import type { CpuSample } from '../../domain/cluster/nodes/node.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { fileReader } from '../reading.ts';
import { defineReading } from './definition.ts';

/** The unit of /proc/stat (USER_HZ) on amd64 and arm64. */
const ticksPerSecond = 100;

/** Sums the first line of /proc/stat as Talos does for `get cpustat`. @throws Error if it is missing */
export function parseProcStatCpu(text: string): CpuSample {
  const fields = /^cpu +(\d+(?: \d+){4,})\n/.exec(text)?.[1];
  if (fields === undefined) throw new Error('no CPU times in /proc/stat');
  const seconds = fields.split(' ').map((ticks) => Number(ticks) / ticksPerSecond);
  const [, , , idle = 0, iowait = 0] = seconds;
  const totalSeconds = seconds.reduce((sum, part) => sum + part, 0);
  return { totalSeconds, busySeconds: totalSeconds - idle - iowait };
}

/** Both entries read a file on the node, which needs the os:admin role. */
export const meterReadings = {
  kernelCpu: defineReading(fileReader('/proc/stat', parseProcStatCpu)),
  /** The argument is the path of a file with a single line. */
  sensorFile: defineReading(([path = '']) => fileReader(path, (text) => sanitizeLine(text.trim()))),
} as const;
