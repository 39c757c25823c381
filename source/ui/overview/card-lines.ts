import { formatBytes, formatMemory } from '../../domain/base/bytes.ts';
import type { Fact } from '../../domain/base/frame.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { isTransitionalStage } from '../../domain/cluster/status/transitions.ts';
import { type ClusterMeters, getNodeMeters, hasGraphHistory } from '../../domain/meters/meters.ts';
import { formatHealthReason } from '../../domain/problems/problems.ts';
import { displayWidth, fitToWidth, joinToFit, truncate, truncateMiddle } from '../../text/width.ts';
import { contactProblemText } from '../../views/format.ts';
import { classifyServiceStatus, getServicesNotice } from '../core/services.ts';
import {
  formatPercentCell,
  healthGlyphs,
  type NodeCells,
  plannedOutageGlyph,
  unknownCellText,
} from '../format/cells.ts';
import { formatBitRate } from '../format/graph.ts';
import { fullCardHeight, minCardRowsForPods } from '../format/layout.ts';
import { factLines } from '../text/frame-lines.ts';
import { blankLine, type Line, lineToText, span, type Tone, toLine } from '../text/lines.ts';
import { graphLines, usageRows } from './graph-lines.ts';
import type { PlannedOutage } from './planned-outage.ts';
import { gaugeTones } from './row-line.ts';

export interface CardInput {
  readonly node: NodeRecord;
  readonly cells: NodeCells;
  /** True if "what happened" already explains this node. */
  readonly isExplained?: boolean;
  readonly meters: ClusterMeters;
  readonly planned: readonly PlannedOutage[];
  /** The size excludes the margins and the title. */
  readonly columns: number;
  readonly rows: number;
  /** True if the graphs are drawn in a strip above the card. */
  readonly hasStrip?: boolean;
  readonly pauseReason?: string | null;
}

const graphGap = 3;
const minRowsForBlankLines = 9;

/** Lists the node's facts that the table leaves out when the terminal is too narrow for their columns. */
function nodeFactsLine({ node, cells, columns }: CardInput): Line {
  const ifKnown = (before: string, text: string): string[] => (text === unknownCellText ? [] : [`${before}${text}`]);
  const parts = [
    ...(cells.age === '' ? [] : [`data ${cells.age} old`]),
    ...ifKnown('', cells.role),
    ...ifKnown('Talos ', cells.talos),
    ...ifKnown('kubelet ', cells.kubernetesVersion),
    ...(isUnresponsive(node) ? [] : ifKnown('', cells.kubernetes)),
    ...ifKnown('up ', cells.uptime),
    ...ifKnown('', getLastValue(node.facts.version)?.architecture ?? unknownCellText),
    ...ifKnown('image ', cells.image),
  ];
  return toLine(joinToFit(parts, columns), 'dim');
}

const getGraphWidth = ({ columns }: CardInput): number => Math.floor((columns - graphGap) / 2);

/** Draws the CPU and memory graphs side by side, below their current values. */
function cpuAndMemoryGraphLines(input: CardInput, height: number): readonly Line[] {
  const graph = { ...input, width: getGraphWidth(input), height };
  const right = graphLines({ ...graph, name: 'memory' });
  const left = graphLines({ ...graph, name: 'cpu' });
  return left.map((line, at) => [...line, span(' '.repeat(graphGap)), ...(right[at] ?? [])]);
}

interface Gauge {
  readonly name: string;
  readonly value: string;
  readonly tone: Tone;
}

/** Returns the network rates, the /var usage and the temperature, as far as they are known. */
function listGauges({ node, meters }: CardInput): readonly Gauge[] {
  const { traffic, disk, temperature } = getNodeMeters(meters, node.address);
  const gauge = (name: string, value: string, severity?: keyof typeof gaugeTones | null): Gauge => ({
    name,
    value,
    tone: severity ? gaugeTones[severity] : 'plain',
  });
  const size = disk?.totalBytes ? ` of ${formatBytes(disk.totalBytes)}` : '';
  return [
    traffic &&
      gauge(
        traffic.link,
        `↓ ${formatBitRate(traffic.receivedBitsPerSecond)}  ↑ ${formatBitRate(traffic.sentBitsPerSecond)}`,
      ),
    disk && gauge('/var', `${formatPercentCell(disk.usedPercent)}${size}`, disk.fullness),
    temperature && gauge('temp', `${Math.round(temperature.celsius)}°C`, temperature.heat),
  ].filter((one) => one !== null);
}

function gaugesLine(input: CardInput): Line {
  const gauges = listGauges(input);
  const first = (count: number): Line =>
    gauges
      .slice(0, count)
      .flatMap(({ name, value, tone }, at) => [
        span(`${' '.repeat(at === 0 ? 0 : graphGap)}${name} `, 'dim'),
        span(value, tone),
      ]);
  return [3, 2, 1].map(first).find((line) => displayWidth(lineToText(line)) <= input.columns) ?? blankLine;
}

const minShownPods = 3;

/** The number of lines is constant, so that the graphs keep their height while the pods are read. */
function busiestPodLines({ node, meters, columns, pauseReason }: CardInput, count: number): readonly Line[] {
  const { pods } = getNodeMeters(meters, node.address);
  const figures = (cpu: string, memory: string): string =>
    `${fitToWidth(cpu, 9, 'right')}${fitToWidth(memory, 9, 'right')}`;
  const width = columns - displayWidth(figures('', ''));
  const unread = pauseReason ? 'paused' : 'not read yet';
  const rows = Array.from({ length: count }, (_, at): Line => {
    const pod = pods?.[at];
    if (!pod) return at === 0 ? toLine(pods ? 'none running' : unread, 'dim') : blankLine;
    const cpu = pod.cpuPercent === null ? unknownCellText : `${pod.cpuPercent.toFixed(1)} %`;
    return toLine(`${fitToWidth(truncateMiddle(pod.id, width), width)}${figures(cpu, formatMemory(pod.memoryBytes))}`);
  });
  return [toLine(`${fitToWidth('busiest pods', width)}${figures('CPU', 'MEMORY')}`, 'dim'), ...rows];
}

/** From this width on, half of the card is wide enough for pod names. */
const minSideBySideWidth = 100;
const gaugeNameWidth = 10;

/** In a wide card, the pods go below the first graph and the gauges below the second. */
function linesBelowGraphs(input: CardInput, podCount: number): readonly Line[] {
  if (podCount === 0) return [gaugesLine(input), blankLine];
  if (input.columns < minSideBySideWidth) return [gaugesLine(input), blankLine, ...busiestPodLines(input, podCount)];
  const width = getGraphWidth(input);
  const gauges = listGauges(input);
  const beside = busiestPodLines({ ...input, columns: width }, podCount).map((line, at) => {
    const gauge = gauges[at - 1];
    if (!gauge) return line;
    const before = ' '.repeat(width + graphGap - displayWidth(lineToText(line)));
    const name = fitToWidth(gauge.name, Math.max(gaugeNameWidth, ...gauges.map((one) => one.name.length + 1)));
    return [...line, span(`${before}${name}`, 'dim'), span(gauge.value, gauge.tone)];
  });
  return [blankLine, ...beside];
}

/** A node that only responds slowly still counts as healthy. */
const moodsByHealth = { healthy: 'unknown', unknown: 'unknown', degraded: 'warning', unhealthy: 'failure' } as const;

/** Explains why the node is unhealthy in at most `rows` lines. Each service that is not up gets its own line. */
function problemLines(
  { node, cells: { verdict }, planned, isExplained, columns }: CardInput,
  rows: number,
): readonly Line[] {
  const outage = planned.find(({ address }) => address === node.address);
  // Row 2 describes a single outage.
  if (outage) return planned.length > 1 ? [toLine(`${plannedOutageGlyph} ${outage.text}`, 'accent')] : [];
  // The node's row names its stage, and what has not started or has stopped in that stage is no error.
  const isInTransition = isTransitionalStage(getLastValue(node.facts.machineStatus)?.stage ?? 'running');
  const own = verdict.details.filter(({ key }) => !key.startsWith('stage ')).map(formatHealthReason);
  const contact = contactProblemText(node, false);
  const reasons = contact === null ? own : [contact, ...(verdict.health === 'degraded' ? own : [])];
  if (reasons.length === 0 || isExplained) return [];
  const mood = moodsByHealth[verdict.health];
  const label = mood === 'unknown' || (isInTransition && contact === null) ? 'now' : 'error';
  const all: readonly Fact[] = [{ label, mood, items: reasons }];
  // The pane has its own margins.
  return factLines(all, columns + 2, rows)
    .slice(0, rows)
    .map((line) => line.map((one, at) => (at === 0 ? { ...one, text: one.text.slice(1) } : one)));
}

function healthyServicesLine({ node, cells, planned, columns }: CardInput): Line {
  const label = span('services  ', 'dim');
  const services = getLastValue(node.facts.services);
  const up = (services ?? []).filter((service) => classifyServiceStatus(service) === 'up');
  // The problem line above this one already says why the node is not responding, and since when.
  const isSilent = contactProblemText(node) !== null && (node.contact.state !== 'waiting' || services === null);
  if (isSilent || (services !== null && cells.isOld)) {
    return [label, span(services ? `last known: ${up.length} healthy` : 'unknown', 'dim')];
  }
  const notice = getServicesNotice(node);
  const isExpected =
    planned.some(({ address }) => address === node.address) || node.facts.services.status === 'loading';
  if (notice !== null) return [label, span(notice, isExpected ? 'dim' : 'warning')];
  if (up.length === 0) return [label, span('none is up', 'dim')];
  const head = [label, span(`${healthGlyphs.healthy} ${up.length} healthy`, 'passed')];
  const names = `: ${up.map(({ id }) => id).join(', ')}`;
  // The list is cut after a whole name.
  const shown = truncate(names, columns - displayWidth(lineToText(head))).replace(/(?:, [^,]*|,)…$/, ' …');
  return [...head, span(shown, 'dim')];
}

function linesWithGraphs(input: CardInput, rows: number): readonly Line[] {
  const hasBlankLines = rows + 1 >= minRowsForBlankLines;
  const above = hasBlankLines ? [nodeFactsLine(input), blankLine] : [nodeFactsLine(input)];
  const hasPods = rows + 2 >= minCardRowsForPods && !isUnresponsive(input.node);
  const podCount = hasPods ? minShownPods + Math.max(0, rows + 2 - fullCardHeight) : 0;
  const listBelow = (count: number) => (hasBlankLines ? linesBelowGraphs(input, count) : []);
  const free = rows - above.length - 1 - listBelow(podCount).length;
  // The pods have the rows until the graphs have something to show.
  const height = hasGraphHistory(input.meters) ? free : Math.min(1, free);
  const below = listBelow(hasPods ? podCount + free - height : 0);
  return height < 1 ? [...above, gaugesLine(input)] : [...above, ...cpuAndMemoryGraphLines(input, height), ...below];
}

const smallCardRows = 4;

/** A small card has labelled rows: the problem if there is one, and otherwise the usage. */
function smallCardLines(input: CardInput): readonly Line[] {
  const { node, rows, pauseReason, cells } = input;
  const problems = problemLines(input, rows);
  if (isUnresponsive(node)) return problems.length > 0 ? problems : [nodeFactsLine(input), healthyServicesLine(input)];
  const notes = [
    ...(pauseReason ? [toLine(`graphs paused: ${pauseReason}`, 'dim')] : []),
    ...(getServicesNotice(node) === null ? [] : [healthyServicesLine(input)]),
    ...(cells.age === '' ? [] : [nodeFactsLine(input)]),
  ];
  return [
    ...problems,
    ...usageRows(input).slice(0, Math.max(0, rows - problems.length - notes.length)),
    ...notes,
  ].slice(0, rows);
}

/** Returns at most `rows` lines. The pods and graphs shrink to make room for problem lines, so nothing else moves. */
export function nodeCardLines(input: CardInput): readonly Line[] {
  const { rows } = input;
  if (rows <= smallCardRows) return smallCardLines(input);
  const problems = problemLines(input, rows - 1);
  const hasNote = input.pauseReason && rows > problems.length + 2;
  const note = hasNote ? [toLine(`graphs paused: ${input.pauseReason}`, 'dim')] : [];
  const bottom = [...note, ...problems, healthyServicesLine(input)];
  const topRows = Math.max(0, rows - bottom.length);
  const top = input.hasStrip
    ? [nodeFactsLine(input), ...linesBelowGraphs(input, isUnresponsive(input.node) ? 0 : topRows)]
    : linesWithGraphs(input, topRows);
  return [...Array.from({ length: topRows }, (_, at) => top[at] ?? blankLine), ...bottom].slice(0, rows);
}
