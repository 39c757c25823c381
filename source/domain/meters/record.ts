import type { Nodes } from '../inventory.ts';
import { isSilent, type NodeRecord } from '../node.ts';
import { memoryPercent } from '../steady.ts';
import { type Gauges, type Meters, metersOf, type NodeMeters, noGauges } from './meters.ts';
import { awayMark, fillFrom, fillNewest, minuteOf, type Series, shiftSeries, unmeasuredMark } from './series.ts';

/** The cluster at one step of the clock. */
export interface MeterStep {
  readonly nodes: Nodes;
  /** In ms since the epoch. */
  readonly clock: number;
  /** A reading older than this is not recorded, e.g. after a suspend. In ms. */
  readonly freshMs: number;
  /** False if no endpoint responds. Then it is unknown whether a node is down. */
  readonly canSee: boolean;
}

const isEmpty = (series: Series): boolean => series.every((value) => value === unmeasuredMark);

/** The same meters, ending in another minute. Nodes without any history left are dropped. */
function movedTo(meters: Meters, minute: number): Meters {
  const by = minute - meters.minute;
  if (by === 0) return meters;
  const moved = Object.entries(meters.byAddress).flatMap(([address, one]) => {
    const [cpu, memory] = [shiftSeries(one.cpu, by), shiftSeries(one.memory, by)];
    return isEmpty(cpu) && isEmpty(memory) ? [] : [[address, { ...one, cpu, memory }] as const];
  });
  return { minute, watched: shiftSeries(meters.watched, by), byAddress: Object.fromEntries(moved) };
}

/** Percentages, or marks. */
function valuesOf(node: NodeRecord, { clock, freshMs, canSee }: MeterStep): { cpu: number; memory: number } {
  if (canSee && isSilent(node)) return { cpu: awayMark, memory: awayMark };
  const { cpu, memory } = node.facts;
  const isAnswering = canSee && node.contact.state === 'answering';
  const isFresh = (at: number): boolean => isAnswering && clock - at <= freshMs;
  const hasCpu = cpu.status === 'ok' && isFresh(cpu.at);
  // Unchanged memory keeps the time of its first reading, but is read as often as CPU.
  const hasMemory = memory.status === 'ok' && (hasCpu || isFresh(memory.at));
  return {
    cpu: (hasCpu ? node.cpuPercent : null) ?? unmeasuredMark,
    memory: hasMemory ? memoryPercent(memory.value) : unmeasuredMark,
  };
}

function withNodes(meters: Meters, changed: readonly (readonly [string, NodeMeters])[]): Meters {
  if (changed.length === 0) return meters;
  return { ...meters, byAddress: { ...meters.byAddress, ...Object.fromEntries(changed) } };
}

/** Records each node's first value of the clock's minute. Returns the same object if there is nothing new. */
export function recordMeters(before: Meters, step: MeterStep): Meters {
  const meters = movedTo(before, minuteOf(step.clock));
  // A step of the clock takes a little more than a minute, so now and then it passes two.
  const minutes = meters.minute - before.minute === 2 ? 2 : 1;
  const changed = Object.values(step.nodes.byId).flatMap((node) => {
    const [old, values] = [metersOf(meters, node.address), valuesOf(node, step)];
    const cpu = fillNewest(old.cpu, values.cpu, minutes);
    const memory = fillNewest(old.memory, values.memory, minutes);
    return cpu === old.cpu && memory === old.memory ? [] : [[node.address, { ...old, cpu, memory }] as const];
  });
  if (changed.length === 0) return meters;
  return { ...withNodes(meters, changed), watched: fillNewest(meters.watched, 0, minutes) };
}

/** Adds the series of an earlier session. What was measured in this one takes precedence. */
export function withPastMeters(meters: Meters, past: Meters): Meters {
  const { watched, byAddress } = movedTo(past, meters.minute);
  const changed = Object.entries(byAddress).map(([address, { cpu, memory }]) => {
    const now = metersOf(meters, address);
    return [address, { ...now, cpu: fillFrom(now.cpu, cpu), memory: fillFrom(now.memory, memory) }] as const;
  });
  return { ...withNodes(meters, changed), watched: fillFrom(meters.watched, watched) };
}

/** A machine with a new address keeps its graphs. @param moved - the new addresses, by the old ones */
export function withMovedMeters(meters: Meters, moved: Readonly<Record<string, string>>): Meters {
  const past = Object.entries(meters.byAddress).flatMap(([address, one]) => {
    const to = moved[address];
    return to === undefined ? [] : [[to, { ...one, ...noGauges }] as const];
  });
  const staying = Object.entries(meters.byAddress).filter(([address]) => moved[address] === undefined);
  return withPastMeters(
    { ...meters, byAddress: Object.fromEntries(staying) },
    { ...meters, byAddress: Object.fromEntries(past) },
  );
}

export const withGauges = (meters: Meters, address: string, gauges: Partial<Gauges>): Meters =>
  withNodes(meters, [[address, { ...metersOf(meters, address), ...gauges }]]);
