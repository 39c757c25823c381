import type { SimulatedNode } from '../scenario.ts';
import { seeded } from '../seeded.ts';

/* The simulated load depends only on these fields and the time, so past and present readings agree. */

type Machine = Pick<SimulatedNode, 'address' | 'load' | 'bootedAt'>;

/** A recurring job whose load rises and falls smoothly. Times are in seconds. */
interface Job {
  readonly period: number;
  readonly length: number;
  /** The peak load, as a share of the machine's spare capacity. */
  readonly height: number;
}

/** These model constant ripples, a job every few minutes, two backups and a long transcode. */
const jobs: readonly Job[] = [
  { period: 97, length: 97, height: 0.02 },
  { period: 420, length: 420, height: 0.04 },
  { period: 790, length: 260, height: 0.12 },
  { period: 2830, length: 640, height: 0.3 },
  { period: 7300, length: 1500, height: 0.16 },
  { period: 16_900, length: 4300, height: 0.34 },
];

const turn = 2 * Math.PI;

const offsets = new Map<string, number>();

/** Returns the time in seconds, offset per machine so that the nodes' loads do not move in step. */
function getLocalSeconds({ address, bootedAt }: Machine, at: number): number {
  const offset = offsets.get(address) ?? seeded(address, 'load') % 100_000;
  offsets.set(address, offset);
  return (at - bootedAt) / 1000 + offset;
}

/** Integrates the job's load from 0 to `seconds`. */
function doneBy({ period, length, height }: Job, seconds: number): number {
  const rounds = Math.floor(seconds / period);
  const part = Math.min(length, seconds - rounds * period);
  return (height / 2) * (rounds * length + part - (length / turn) * Math.sin((turn * part) / length));
}

/** Returns how long one core was busy. `from` and `to` are in ms since the epoch. */
export function busySeconds(node: Machine, from: number, to: number): number {
  const [begin, end] = [getLocalSeconds(node, from), getLocalSeconds(node, to)];
  const base = node.load / 2;
  const done = jobs.reduce((sum, job) => sum + doneBy(job, end) - doneBy(job, begin), 0);
  return base * (end - begin) + (1 - base) * done;
}

/** Memory use drifts slowly, and grows during the first hour after a boot. */
export function memoryShare(node: Machine, uptimeMs: number, at: number): number {
  const wave = (period: number): number => Math.sin((turn * getLocalSeconds(node, at)) / period);
  const waves = 0.05 * wave(31_000) + 0.03 * wave(9700) + 0.015 * wave(4100) + 0.01 * wave(1300);
  const cold = uptimeMs < 0 ? 0 : Math.exp(-uptimeMs / 1_800_000);
  return (0.3 + node.load / 2 + waves) * (1 - 0.6 * cold);
}
