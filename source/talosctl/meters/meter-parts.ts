import type { CpuSample } from '../../domain/node.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { wholeText } from '../parsers.ts';
import { proxied } from '../reading.ts';
import { readPart } from '../tabs/part.ts';

/** The unit of /proc/stat (USER_HZ) on amd64 and arm64. */
const ticksPerSecond = 100;

/** The first line of /proc/stat, added up like `get cpustat`, which Talos fills from it. @throws Error without one */
export function readKernelCpu(text: string): CpuSample {
  const fields = /^cpu +(\d+(?: \d+){4,})\n/.exec(text)?.[1];
  if (fields === undefined) throw new Error('no CPU times in /proc/stat');
  const seconds = fields.split(' ').map((ticks) => Number(ticks) / ticksPerSecond);
  const [, , , idle = 0, iowait = 0] = seconds;
  const totalSeconds = seconds.reduce((sum, part) => sum + part, 0);
  return { totalSeconds, busySeconds: totalSeconds - idle - iowait };
}

/** Both need os:admin, like all files. */
export const meterParts = {
  kernelCpu: readPart(proxied(['read', '/proc/stat'], wholeText(readKernelCpu))),
  /** Its argument: the path of a file with one line. */
  sensorFile: readPart(([path = '']) =>
    proxied(
      ['read', path],
      wholeText((text) => sanitizeLine(text.trim())),
    ),
  ),
} as const;
