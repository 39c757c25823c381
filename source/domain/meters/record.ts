import type { NodeInventory } from '../cluster/inventory/inventory.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { getMemoryPercent } from '../cluster/nodes/smoothing.ts';
import { type ClusterMeters, emptyGauges, getNodeMeters, type NodeGauges, type NodeMeters } from './meters.ts';
import {
  fillGapsFrom,
  fillNewestGaps,
  outageMark,
  type PercentSeries,
  shiftSeries,
  toEpochMinute,
  unmeasuredMark,
} from './series.ts';

export interface MeterTick {
  readonly nodes: NodeInventory;
  /** The time is in epoch milliseconds. */
  readonly clock: number;
  /** A reading older than this, e.g. after a suspend, is not recorded. */
  readonly freshMs: number;
  /** False if no endpoint responds, in which case it is unknown whether a node is down. */
  readonly canSee: boolean;
}

const isSeriesEmpty = (series: PercentSeries): boolean => series.every((value) => value === unmeasuredMark);

/** Shifts all series to end in another minute, and drops the nodes that have no history left. */
function shiftMeters(meters: ClusterMeters, minute: number): ClusterMeters {
  const by = minute - meters.minute;
  if (by === 0) return meters;
  const moved = Object.entries(meters.byAddress).flatMap(([address, nodeMeters]) => {
    const cpu = shiftSeries(nodeMeters.cpu, by);
    const memory = shiftSeries(nodeMeters.memory, by);
    return isSeriesEmpty(cpu) && isSeriesEmpty(memory) ? [] : [[address, { ...nodeMeters, cpu, memory }] as const];
  });
  return { minute, watched: shiftSeries(meters.watched, by), byAddress: Object.fromEntries(moved) };
}

/** Returns a percentage, `outageMark` or `unmeasuredMark` for both CPU and memory. */
function sampleNode(node: NodeRecord, { clock, freshMs, canSee }: MeterTick): { cpu: number; memory: number } {
  if (canSee && isUnresponsive(node)) return { cpu: outageMark, memory: outageMark };
  const { cpu, memory } = node.facts;
  const isResponding = canSee && node.contact.state === 'answering';
  const isFresh = (at: number): boolean => isResponding && clock - at <= freshMs;
  const hasCpu = cpu.status === 'ok' && isFresh(cpu.at);
  // Memory is read as often as the CPU, but its time is not updated while its value stays the same.
  const hasMemory = memory.status === 'ok' && (hasCpu || isFresh(memory.at));
  return {
    cpu: (hasCpu ? node.cpuPercent : null) ?? unmeasuredMark,
    memory: hasMemory ? getMemoryPercent(memory.value) : unmeasuredMark,
  };
}

function withNodeMeters(meters: ClusterMeters, changed: readonly (readonly [string, NodeMeters])[]): ClusterMeters {
  if (changed.length === 0) return meters;
  return { ...meters, byAddress: { ...meters.byAddress, ...Object.fromEntries(changed) } };
}

/** Records each node's first value of the current minute. Returns the same object if there is nothing new. */
export function recordMeters(before: ClusterMeters, step: MeterTick): ClusterMeters {
  const meters = shiftMeters(before, toEpochMinute(step.clock));
  // Ticks are slightly over a minute apart, so one sometimes has to fill two minutes.
  const minutes = meters.minute - before.minute === 2 ? 2 : 1;
  const changed = Object.values(step.nodes.byId).flatMap((node) => {
    const old = getNodeMeters(meters, node.address);
    const values = sampleNode(node, step);
    const cpu = fillNewestGaps(old.cpu, values.cpu, minutes);
    const memory = fillNewestGaps(old.memory, values.memory, minutes);
    return cpu === old.cpu && memory === old.memory ? [] : [[node.address, { ...old, cpu, memory }] as const];
  });
  if (changed.length === 0) return meters;
  return { ...withNodeMeters(meters, changed), watched: fillNewestGaps(meters.watched, 0, minutes) };
}

/** Adds the series of an earlier session. Values from the current session take precedence. */
export function withPastMeters(meters: ClusterMeters, past: ClusterMeters): ClusterMeters {
  const { watched, byAddress } = shiftMeters(past, meters.minute);
  const changed = Object.entries(byAddress).map(([address, { cpu, memory }]) => {
    const now = getNodeMeters(meters, address);
    return [address, { ...now, cpu: fillGapsFrom(now.cpu, cpu), memory: fillGapsFrom(now.memory, memory) }] as const;
  });
  return { ...withNodeMeters(meters, changed), watched: fillGapsFrom(meters.watched, watched) };
}

/** Lets a machine keep its graphs when its address changes. `moved` maps old addresses to new ones. */
export function withMovedMeters(meters: ClusterMeters, moved: Readonly<Record<string, string>>): ClusterMeters {
  const past = Object.entries(meters.byAddress).flatMap(([address, nodeMeters]) => {
    const to = moved[address];
    return to === undefined ? [] : [[to, { ...nodeMeters, ...emptyGauges }] as const];
  });
  const staying = Object.entries(meters.byAddress).filter(([address]) => moved[address] === undefined);
  return withPastMeters(
    { ...meters, byAddress: Object.fromEntries(staying) },
    { ...meters, byAddress: Object.fromEntries(past) },
  );
}

export const withGauges = (meters: ClusterMeters, address: string, gauges: Partial<NodeGauges>): ClusterMeters =>
  withNodeMeters(meters, [[address, { ...getNodeMeters(meters, address), ...gauges }]]);
