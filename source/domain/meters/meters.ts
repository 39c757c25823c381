import { getLastValue } from '../base/loaded.ts';
import { getCpuPercentSinceBoot } from '../cluster/nodes/cpu.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import type { PodUsage } from '../tabs/pods.ts';
import type { FullnessLevel, Mount } from '../talos/file-systems.ts';
import { buildRecentGraph, type RecentLoad } from './recent.ts';
import { emptySeries, maxSeriesMinutes, type PercentSeries, toGraphColumns, unmeasuredMark } from './series.ts';

/** The disk usage of /var. */
export interface DiskMeter extends Mount {
  readonly usedPercent: number;
  readonly fullness: FullnessLevel;
}

export interface TemperatureMeter {
  readonly celsius: number;
  /** Null if the temperature is well below the sensor's own limit, or if the sensor has no limit. */
  readonly heat: 'hot' | 'critical' | null;
}

/** The rates of the node's busiest link, between the last two readings. */
export interface TrafficMeter {
  readonly link: string;
  readonly receivedBitsPerSecond: number;
  readonly sentBitsPerSecond: number;
}

/** The current values of a node. Unknown ones are null. */
export interface NodeGauges {
  readonly disk: DiskMeter | null;
  readonly temperature: TemperatureMeter | null;
  readonly traffic: TrafficMeter | null;
  /** The busiest pod comes first. */
  readonly pods: readonly PodUsage[] | null;
  readonly recent: RecentLoad | null;
}

export interface NodeMeters extends NodeGauges {
  readonly cpu: PercentSeries;
  readonly memory: PercentSeries;
}

/** The data for the graphs and gauges on the first screen. */
export interface ClusterMeters {
  /** The minute in which every series ends. */
  readonly minute: number;
  /** This series has a value for each minute in which the cluster was watched. */
  readonly watched: PercentSeries;
  readonly byAddress: Readonly<Record<string, NodeMeters>>;
}

export const emptyGauges: NodeGauges = {
  disk: null,
  temperature: null,
  traffic: null,
  pods: null,
  recent: null,
};
const emptyNodeMeters: NodeMeters = { ...emptyGauges, cpu: emptySeries, memory: emptySeries };
export const emptyMeters: ClusterMeters = { minute: 0, watched: emptySeries, byAddress: {} };

export const getNodeMeters = ({ byAddress }: ClusterMeters, address: string): NodeMeters =>
  (Object.hasOwn(byAddress, address) ? byAddress[address] : undefined) ?? emptyNodeMeters;

export interface LoadGraph {
  /** The values are percentages, with the newest last. A null is a gap. */
  readonly values: readonly (number | null)[];
  /** The time that the graph's full width covers. */
  readonly minutes: number;
}

/** There are only a few steps, so that a graph seldom changes its scale. */
const minutesPerColumnSteps = [20, 10, 5, 2];

/** Picks the coarsest scale at which three quarters of the graph are filled. */
function pickMinutesPerColumn({ watched }: ClusterMeters, columns: number, maxMinutes: number): number {
  const maxScale = Math.max(1, Math.floor(Math.min(maxMinutes, maxSeriesMinutes) / columns));
  const isFilled = (scale: number): boolean => {
    const shown = watched.subarray(-scale * columns);
    return shown.filter((value) => value !== unmeasuredMark).length > 0.75 * shown.length;
  };
  return [maxScale, ...minutesPerColumnSteps.filter((scale) => scale < maxScale)].find(isFilled) ?? 1;
}

/** All nodes get the same scale. */
export function buildLoadGraph(
  meters: ClusterMeters,
  address: string,
  name: 'cpu' | 'memory',
  columns: number,
  maxMinutes = maxSeriesMinutes,
): LoadGraph {
  if (columns < 1) return { values: [], minutes: 0 };
  const scale = pickMinutesPerColumn(meters, columns, maxMinutes);
  const values = toGraphColumns(getNodeMeters(meters, address)[name], meters.minute, columns, scale);
  return { values, minutes: scale * columns };
}

/** A shorter time has too few samples for a graph. */
const minGraphSeconds = 20;

/** A shorter history than the graph has room for fills it all the same. */
export function stretchOverStart(values: LoadGraph['values'], seconds = 0) {
  const known = values.slice(
    Math.max(
      0,
      values.findIndex((value) => value !== null),
    ),
  );
  return {
    values: values.map((_, column) => known[Math.floor((column * known.length) / values.length)] ?? null),
    seconds: (seconds * known.length) / values.length,
  };
}

/** Uses the per-minute values once they fill half of the graph, and the per-second values until then. */
export function buildLargeLoadGraph(
  meters: ClusterMeters,
  address: string,
  name: 'cpu' | 'memory',
  columns: number,
): { readonly values: LoadGraph['values']; readonly seconds: number } {
  const { values, minutes } = buildLoadGraph(meters, address, name, columns);
  const { recent } = getNodeMeters(meters, address);
  const isFilled = 2 * values.filter((value) => value !== null).length >= columns;
  return isFilled || recent === null || recent.seconds < minGraphSeconds
    ? stretchOverStart(values, 60 * minutes)
    : buildRecentGraph(recent, name, columns);
}

/** If there is only one sample so far, the value is the average since boot and `isRough` is true. */
export function getDisplayedCpu({ shown, facts }: NodeRecord): { percent: number; isRough: boolean } | null {
  if (shown.cpuPercent !== null) return { percent: shown.cpuPercent, isRough: false };
  const sample = getLastValue(facts.cpu);
  const percent = sample && getCpuPercentSinceBoot(sample);
  return percent === null ? null : { percent, isRough: true };
}

export interface VisibleMeters {
  /** The nodes whose /var usage and temperature are shown in the table. */
  readonly rows: readonly string[];
  readonly card: string | null;
  /** The nodes whose large graphs are shown. The default is the card's node. */
  readonly graphs?: readonly string[];
  readonly hasPods?: boolean;
}
