import type { SimulatedNode } from '../scenario.ts';
import { seeded } from '../seeded.ts';

/* The load of a machine in a living cluster. It is a function of time alone, so the past and the present agree. */

type Machine = Pick<SimulatedNode, 'address' | 'load' | 'bootedAt'>;

/** Work that comes back, and rises and falls smoothly. Times are in seconds. */
interface Job {
  readonly period: number;
  readonly length: number;
  /** At its peak, as a share of what the machine has to spare. */
  readonly height: number;
}

/** Ripples that are always there, a job every few minutes, two backups, and a long transcode. */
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

/** Seconds on a clock of the machine's own, so that the nodes do not move in step. */
function secondsOf({ address, bootedAt }: Machine, at: number): number {
  const offset = offsets.get(address) ?? seeded(address, 'load') % 100_000;
  offsets.set(address, offset);
  return (at - bootedAt) / 1000 + offset;
}

/** The integral of a job, from 0 to `seconds`. */
function doneBy({ period, length, height }: Job, seconds: number): number {
  const rounds = Math.floor(seconds / period);
  const part = Math.min(length, seconds - rounds * period);
  return (height / 2) * (rounds * length + part - (length / turn) * Math.sin((turn * part) / length));
}

/** How long one core was busy between two moments (ms since the epoch), in seconds. */
export function busySeconds(node: Machine, from: number, to: number): number {
  const [begin, end] = [secondsOf(node, from), secondsOf(node, to)];
  const base = node.load / 2;
  const done = jobs.reduce((sum, job) => sum + doneBy(job, end) - doneBy(job, begin), 0);
  return base * (end - begin) + (1 - base) * done;
}

/** The share of memory in use: it drifts, and grows for an hour after a boot. */
export function memoryShare(node: Machine, uptimeMs: number, at: number): number {
  const wave = (period: number): number => Math.sin((turn * secondsOf(node, at)) / period);
  const waves = 0.05 * wave(31_000) + 0.03 * wave(9700) + 0.015 * wave(4100) + 0.01 * wave(1300);
  const cold = uptimeMs < 0 ? 0 : Math.exp(-uptimeMs / 1_800_000);
  return (0.3 + node.load / 2 + waves) * (1 - 0.6 * cold);
}
