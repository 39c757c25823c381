import type { Nodes } from '../inventory.ts';
import { isSilent, type NodeRecord } from '../node.ts';
import { memoryPercent } from '../steady.ts';
import { type Gauges, getNodeMeters, type Meters, type NodeMeters, noGauges } from './meters.ts';
import { awayMark, fillFrom, fillNewest, type Series, shiftSeries, toEpochMinute, unmeasuredMark } from './series.ts';

/** The state of the cluster at one tick of the clock. */
export interface MeterStep {
  readonly nodes: Nodes;
  /** The time is in epoch milliseconds. */
  readonly clock: number;
  /** A reading older than this, e.g. after a suspend, is not recorded. */
  readonly freshMs: number;
  /** This is false if no endpoint responds, in which case it is unknown whether a node is down. */
  readonly canSee: boolean;
}

const isEmpty = (series: Series): boolean => series.every((value) => value === unmeasuredMark);

/** Shifts all series to end in another minute, and drops the nodes that have no history left. */
function movedTo(meters: Meters, minute: number): Meters {
  const by = minute - meters.minute;
  if (by === 0) return meters;
  const moved = Object.entries(meters.byAddress).flatMap(([address, one]) => {
    const [cpu, memory] = [shiftSeries(one.cpu, by), shiftSeries(one.memory, by)];
    return isEmpty(cpu) && isEmpty(memory) ? [] : [[address, { ...one, cpu, memory }] as const];
  });
  return { minute, watched: shiftSeries(meters.watched, by), byAddress: Object.fromEntries(moved) };
}

/** Each value is a percentage or one of the marks. */
function sampleNode(node: NodeRecord, { clock, freshMs, canSee }: MeterStep): { cpu: number; memory: number } {
  if (canSee && isSilent(node)) return { cpu: awayMark, memory: awayMark };
  const { cpu, memory } = node.facts;
  const isAnswering = canSee && node.contact.state === 'answering';
  const isFresh = (at: number): boolean => isAnswering && clock - at <= freshMs;
  const hasCpu = cpu.status === 'ok' && isFresh(cpu.at);
  // An unchanged memory value keeps the time of its first reading, but is read as often as the CPU.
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

/** Records each node's first value of the current minute. Returns the same object if there is nothing new. */
export function recordMeters(before: Meters, step: MeterStep): Meters {
  const meters = movedTo(before, toEpochMinute(step.clock));
  // A tick takes a little more than a minute, so it sometimes advances by two.
  const minutes = meters.minute - before.minute === 2 ? 2 : 1;
  const changed = Object.values(step.nodes.byId).flatMap((node) => {
    const [old, values] = [getNodeMeters(meters, node.address), sampleNode(node, step)];
    const cpu = fillNewest(old.cpu, values.cpu, minutes);
    const memory = fillNewest(old.memory, values.memory, minutes);
    return cpu === old.cpu && memory === old.memory ? [] : [[node.address, { ...old, cpu, memory }] as const];
  });
  if (changed.length === 0) return meters;
  return { ...withNodes(meters, changed), watched: fillNewest(meters.watched, 0, minutes) };
}

/** Adds the series of an earlier session. Values from the current session take precedence. */
export function withPastMeters(meters: Meters, past: Meters): Meters {
  const { watched, byAddress } = movedTo(past, meters.minute);
  const changed = Object.entries(byAddress).map(([address, { cpu, memory }]) => {
    const now = getNodeMeters(meters, address);
    return [address, { ...now, cpu: fillFrom(now.cpu, cpu), memory: fillFrom(now.memory, memory) }] as const;
  });
  return { ...withNodes(meters, changed), watched: fillFrom(meters.watched, watched) };
}

/** Lets a machine keep its graphs when its address changes. `moved` maps old addresses to new ones. */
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
  withNodes(meters, [[address, { ...getNodeMeters(meters, address), ...gauges }]]);
