import type { SimulatedNode } from '../cluster/scenario.ts';
import { seededRandom } from '../seeded-random.ts';

/* The simulated load depends only on these fields and the time, so past and present readings agree. */

type LoadInputs = Pick<SimulatedNode, 'address' | 'load' | 'bootedAt'>;

/** A recurring job whose load rises and falls smoothly. Times are in seconds. */
interface PeriodicJob {
  readonly period: number;
  readonly length: number;
  /** The peak load, as a share of the machine's spare capacity. */
  readonly height: number;
}

/** These model constant ripples, a job every few minutes, two backups and a long transcode. */
const periodicJobs: readonly PeriodicJob[] = [
  { period: 97, length: 97, height: 0.02 },
  { period: 420, length: 420, height: 0.04 },
  { period: 790, length: 260, height: 0.12 },
  { period: 2830, length: 640, height: 0.3 },
  { period: 7300, length: 1500, height: 0.16 },
  { period: 16_900, length: 4300, height: 0.34 },
];

const twoPi = 2 * Math.PI;

const clockOffsetByAddress = new Map<string, number>();

/** Returns the time in seconds, offset per machine so that the nodes' loads do not move in step. */
function getShiftedUptimeSeconds({ address, bootedAt }: LoadInputs, at: number): number {
  const offset = clockOffsetByAddress.getOrInsertComputed(address, () => seededRandom(address, 'load') % 100_000);
  return (at - bootedAt) / 1000 + offset;
}

/** Integrates the job's load from 0 to `seconds`. */
function integrateJobLoad({ period, length, height }: PeriodicJob, seconds: number): number {
  const rounds = Math.floor(seconds / period);
  const part = Math.min(length, seconds - rounds * period);
  return (height / 2) * (rounds * length + part - (length / twoPi) * Math.sin((twoPi * part) / length));
}

/** Returns how long one core was busy. `from` and `to` are in ms since the epoch. */
export function getBusySeconds(node: LoadInputs, from: number, to: number): number {
  const start = getShiftedUptimeSeconds(node, from);
  const end = getShiftedUptimeSeconds(node, to);
  const base = node.load / 2;
  const done = periodicJobs.reduce((sum, job) => sum + integrateJobLoad(job, end) - integrateJobLoad(job, start), 0);
  return base * (end - start) + (1 - base) * done;
}

/** Memory use drifts slowly, and grows during the first hour after a boot. */
export function getUsedMemoryShare(node: LoadInputs, uptimeMs: number, at: number): number {
  const wave = (period: number): number => Math.sin((twoPi * getShiftedUptimeSeconds(node, at)) / period);
  const waves = 0.05 * wave(31_000) + 0.03 * wave(9700) + 0.015 * wave(4100) + 0.01 * wave(1300);
  const coldness = uptimeMs < 0 ? 0 : Math.exp(-uptimeMs / 1_800_000);
  return (0.3 + node.load / 2 + waves) * (1 - 0.6 * coldness);
}
