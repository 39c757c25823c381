import { formatBytes, formatGibibytes, formatMemory } from '../../domain/base/bytes.ts';
import { formatTimeSpan } from '../../domain/base/duration.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { getMemoryPercent } from '../../domain/cluster/nodes/smoothing.ts';
import type { ClusterMeters } from '../../domain/meters/meters.ts';
import { buildLargeLoadGraph, getDisplayedCpu, getNodeMeters } from '../../domain/meters/meters.ts';
import { formatHealthReason } from '../../domain/problems/problems.ts';
import type { PodUsage } from '../../domain/tabs/pods.ts';
import { valuesPerCell } from '../../text/graph.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { displayWidth, joinToFit, padEnd, padStart, truncateMiddle } from '../../text/width.ts';
import { contactProblemText } from '../../views/format.ts';
import { getServicesNotice } from '../core/services.ts';
import type { NodeCells } from '../format/cells.ts';
import { formatPercentCell, plannedOutageGlyph, unknownCellText } from '../format/cells.ts';
import { stylesByMood } from '../text/frame-lines.ts';
import { chooseGraphMaximum, formatBitRate, graphLines, meterLine } from '../text/graph.ts';
import type { Line } from '../text/lines.ts';
import { blankLine, lineToText, span, toLine, wrapHanging } from '../text/lines.ts';
import type { PlannedOutage } from './planned-outage.ts';
import { gaugeTones } from './row-line.ts';

export interface CardInput {
  readonly node: NodeRecord;
  readonly cells: NodeCells;
  /** True if "what happened" already explains this node. */
  readonly isExplained?: boolean;
  readonly meters: ClusterMeters;
  readonly planned: readonly PlannedOutage[];
  /** The size excludes the frame and the margins. */
  readonly columns: number;
  readonly rows: number;
  /** The nodes whose graphs stand side by side, and so share one scale. */
  readonly beside?: readonly string[];
  readonly pauseReason?: string | null;
}

/** Lists the node's facts that the table leaves out when the terminal is too narrow for their columns. */
export function describeNodeFacts({ node, cells }: CardInput, columns: number): string {
  const ifKnown = (before: string, text: string): string[] => (text === unknownCellText ? [] : [`${before}${text}`]);
  const parts = [
    ...ifKnown('', cells.role),
    ...ifKnown('up ', cells.uptime),
    ...ifKnown('kubelet ', cells.kubernetesVersion),
    ...(isUnresponsive(node) ? [] : ifKnown('', cells.kubernetes)),
    ...ifKnown('', getLastValue(node.facts.version)?.architecture ?? unknownCellText),
    ...ifKnown('image ', cells.image),
  ];
  return joinToFit(parts, columns);
}

const meterWidths = { label: 5, value: 16 };

/** One row each for CPU, memory and disk, also while their values are unknown. */
function usageLines({ node, meters, columns }: CardInput): readonly Line[] {
  const row = (label: string, percent: number | null | undefined, value: string): Line => [
    span(label.padEnd(meterWidths.label), 'dim'),
    ...meterLine(percent ?? 0, Math.max(1, columns - meterWidths.label - meterWidths.value)),
    span(padStart(value, meterWidths.value)),
  ];
  const cpu = getDisplayedCpu(node);
  const memory = node.shown.memory ?? getLastValue(node.facts.memory);
  const used =
    memory && `${formatGibibytes(memory.usedBytes).replace(' GiB', '')} of ${formatGibibytes(memory.totalBytes)}`;
  const { disk } = getNodeMeters(meters, node.address);
  const size = disk?.totalBytes ? ` of ${formatBytes(disk.totalBytes)}` : '';
  return [
    row('CPU', cpu?.percent, `${formatPercentCell(cpu?.percent ?? null)}${cpu?.isRough ? ' since boot' : ''}`),
    row('mem', memory && getMemoryPercent(memory), used ?? unknownCellText),
    row('/var', disk?.usedPercent, formatPercentCell(disk?.usedPercent ?? null) + size),
  ];
}

/** The network rates and the temperature, as far as they are known. */
function gaugesLine({ node, meters, columns }: CardInput): Line {
  const { traffic, temperature } = getNodeMeters(meters, node.address);
  const heat = temperature ? `${Math.round(temperature.celsius)}°C` : '';
  const rates = traffic
    ? `↓ ${formatBitRate(traffic.receivedBitsPerSecond)}  ↑ ${formatBitRate(traffic.sentBitsPerSecond)}`
    : '';
  const link = traffic && displayWidth(`${traffic.link} ${rates} ${heat}`) < columns ? `${traffic.link} ` : '';
  return [
    span(link, 'dim'),
    span(padEnd(rates, columns - displayWidth(link + heat))),
    span(heat, temperature?.heat ? gaugeTones[temperature.heat] : 'plain'),
  ];
}

const moodsByHealth = { healthy: 'unknown', unknown: 'unknown', degraded: 'warning', unhealthy: 'failure' } as const;

/** Explains why the node is unhealthy. Each service that is not up gets its own line. */
function problemLines({ node, cells: { verdict }, planned, isExplained, columns }: CardInput): readonly Line[] {
  const outage = planned.find(({ address }) => address === node.address);
  if (outage) return wrapHanging(`${plannedOutageGlyph} `, outage.text, columns + 1, 'accent');
  if (isExplained) return [];
  // The node's row names its stage.
  const own = verdict.details.filter(({ symptom }) => symptom !== 'stage').map(formatHealthReason);
  const contact = contactProblemText(node, false);
  const reasons = contact === null ? own : [contact, ...(verdict.health === 'degraded' ? own : [])];
  // A node that only responds slowly still counts as healthy.
  const { mark, tone } = stylesByMood[moodsByHealth[verdict.health]];
  return reasons.flatMap((reason) => wrapHanging(mark, sanitizeLine(reason), columns + 1, tone));
}

/** Says why values are missing or old. */
function noteLines({ node, cells, planned, pauseReason, columns }: CardInput): readonly Line[] {
  const isExpected =
    isUnresponsive(node) ||
    node.facts.services.status === 'loading' ||
    planned.some(({ address }) => address === node.address);
  const services = isExpected ? null : getServicesNotice(node);
  const notes = [
    services && `services: ${services}`,
    cells.age && `data ${cells.age} old`,
    pauseReason && `graphs paused: ${pauseReason}`,
  ];
  return notes.flatMap((note) => (note ? wrapHanging('', note, columns + 1, 'dim') : []));
}

/** From this height on, memory has a graph too. */
const minRowsForTwoGraphs = 10;

/** The graphs, and what their edges stand for, e.g. "CPU 0–50 % · last 60 min". */
function buildGraphs({ node, meters, columns, beside = [node.address] }: CardInput, height: number) {
  const build = (address: string, name: 'cpu' | 'memory') =>
    buildLargeLoadGraph(meters, address, name, columns * valuesPerCell);
  const { values, seconds } = build(node.address, 'cpu');
  if (height < 1 || values.every((value) => value === null))
    return { cpu: Array<Line>(Math.max(0, height)).fill(blankLine), memory: [], scale: '' };
  const top = chooseGraphMaximum(beside.flatMap((address) => build(address, 'cpu').values));
  const memoryHeight = height < minRowsForTwoGraphs ? 0 : Math.floor(height / 4);
  return {
    cpu: graphLines(values, height - memoryHeight, top),
    memory: graphLines(build(node.address, 'memory').values, memoryHeight, 100),
    scale: `CPU 0–${top} % · last ${formatTimeSpan(seconds)}`,
  };
}

/** Returns at most `rows` lines. The graphs shrink to make room for problems, so nothing else moves. */
export function buildNodeCard(input: CardInput): { readonly lines: readonly Line[]; readonly scale: string } {
  const texts = [...problemLines(input), ...noteLines(input)];
  if (isUnresponsive(input.node)) {
    // Its load before the outage may show the cause.
    const above = texts.length > 0 ? texts : [toLine('not responding; its load before that:', 'dim')];
    const { cpu, memory, scale } = buildGraphs(input, input.rows - above.length);
    const past = [...cpu, ...memory].map((line) => toLine(lineToText(line), 'dim'));
    return { lines: [...above, ...past].slice(0, input.rows), scale };
  }
  const [cpu = blankLine, ...others] = [...usageLines(input), gaugesLine(input)];
  const graphs = buildGraphs(input, input.rows - texts.length - 1 - others.length);
  return {
    lines: [...texts, ...graphs.cpu, cpu, ...graphs.memory, ...others].slice(0, input.rows),
    scale: graphs.scale,
  };
}

const podWidths = { cpu: 9, memory: 9, maxName: 44 };

/** A meter is full for a pod that keeps one core busy, or for the busiest if that takes more. */
export function busiestPodLines(pods: readonly PodUsage[], columns: number): readonly Line[] {
  const room = columns - podWidths.cpu - podWidths.memory;
  const nameWidth = Math.min(podWidths.maxName, Math.round(room * 0.7));
  const top = Math.max(100, ...pods.map(({ cpuPercent }) => cpuPercent ?? 0));
  return pods.map(({ id, cpuPercent, memoryBytes }) => [
    span(padEnd(truncateMiddle(id, nameWidth - 1), nameWidth)),
    ...meterLine((100 * (cpuPercent ?? 0)) / top, room - nameWidth, 'low'),
    span(padStart(cpuPercent === null ? unknownCellText : `${cpuPercent.toFixed(1)} %`, podWidths.cpu)),
    span(padStart(formatMemory(memoryBytes), podWidths.memory)),
  ]);
}
