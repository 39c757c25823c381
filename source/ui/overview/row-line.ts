import { getLastValue } from '../../domain/base/loaded.ts';
import type { PendingBoot } from '../../domain/cluster/history/pending-boots.ts';
import { getCachedNodeInfo, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getMemoryPercent } from '../../domain/cluster/nodes/smoothing.ts';
import {
  buildLoadGraph,
  type ClusterMeters,
  getDisplayedCpu,
  getNodeMeters,
  stretchOverStart,
} from '../../domain/meters/meters.ts';
import { valuesPerCell } from '../../text/graph.ts';
import { displayWidth, fitToWidth } from '../../text/width.ts';
import { healthTones } from '../core/theme.ts';
import {
  formatPercentCell,
  healthGlyphs,
  type NodeCells,
  plannedOutageGlyph,
  unknownCellText,
} from '../format/cells.ts';
import { columnSeparatorText, type NodeColumn, percentWidth } from '../format/columns.ts';
import { chooseGraphMaximum, graphLines, meterLine } from '../text/graph.ts';
import { joinSameTones, type Line, type Span, span, type Tone } from '../text/lines.ts';
import type { PlannedOutage } from './planned-outage.ts';

export const gaugeTones = {
  filling: 'warning',
  hot: 'warning',
  full: 'blocked',
  critical: 'blocked',
} as const;

export interface NodeRowInput {
  readonly node: NodeRecord;
  readonly cells: NodeCells;
  readonly placed: readonly NodeColumn[];
  readonly meters: ClusterMeters;
  readonly planned: readonly PlannedOutage[];
  readonly pendingBoots?: readonly PendingBoot[];
  /** The percentage that fills the CPU graph, from `chooseTableCpuTop`. */
  readonly cpuTop: number;
}

const maxGraphMinutes = 120;

const buildSparklineValues = (meters: ClusterMeters, address: string, cellWidth: number) =>
  buildLoadGraph(meters, address, 'cpu', (cellWidth - percentWidth - 1) * valuesPerCell, maxGraphMinutes).values;

/** The rows share one scale. 100 % would flatten quiet machines' graphs, and less than 50 % would make them look busy. */
export function chooseTableCpuTop(
  meters: ClusterMeters,
  addresses: readonly string[],
  placed: readonly NodeColumn[],
): number {
  const width = placed.find(({ name }) => name === 'cpu')?.width ?? 0;
  const values =
    width > percentWidth ? addresses.flatMap((address) => buildSparklineValues(meters, address, width)) : [];
  return Math.max(50, chooseGraphMaximum(values));
}

function formatPendingBoot({ version, isCertain }: PendingBoot, width: number): string {
  const image = `${version ?? 'new image'}${isCertain ? '' : '?'}`;
  const text = `${healthGlyphs.healthy} next boot: ${image}`;
  return displayWidth(text) <= width ? text : `${healthGlyphs.healthy} next: ${image}`;
}

/** The cause replaces a text that does not fit, or that only names an effect. */
function describeHealth({ health: text, verdict: { health, details, causeLabel } }: NodeCells, width: number): string {
  const { key, symptom } = details[0] ?? {};
  const isNotReady = key === 'kubernetes' || key === 'condition nodeReady';
  const label = causeLabel ?? (isNotReady ? 'NotReady' : null);
  const isVague = isNotReady || key === 'contact' || symptom === 'condition' || symptom === 'service';
  if (!label && symptom === 'service' && displayWidth(text) > width)
    return `${healthGlyphs[health]} ${details[0]?.short}`;
  if (!label && health === 'unknown' && displayWidth(text) > width) return `${healthGlyphs.unknown} unknown`;
  return label && (isVague || displayWidth(text) > width) ? `${healthGlyphs[health]} ${label}` : text;
}

function healthCell({ node, cells, placed, planned, pendingBoots }: NodeRowInput, width: number): Span {
  const cell = (text: string, tone: Tone): Span => span(fitToWidth(text, width), tone);
  const outage = planned.find(({ address }) => address === node.address);
  if (outage) return cell(`${plannedOutageGlyph} ${outage.activity}`, 'accent');
  const { health } = cells.verdict;
  if (health === 'healthy' && cells.isOld && !getCachedNodeInfo(node)) {
    const text = `${healthGlyphs.unknown} ${cells.age === '' ? 'was healthy' : `as of ${cells.age} ago`}`;
    return cell(text.length <= width ? text : `${healthGlyphs.unknown} ${cells.age} old`, 'warning');
  }
  const pending = health === 'healthy' && pendingBoots?.find(({ address }) => address === node.address);
  if (pending) return cell(formatPendingBoot(pending, width), 'warning');
  const isCordoned = getLastValue(node.facts.kubernetes)?.cordoned === true;
  if (health === 'healthy' && isCordoned && !placed.some(({ name }) => name === 'kubernetes')) {
    return cell(`${healthGlyphs.healthy} cordoned`, 'warning');
  }
  return cell(describeHealth(cells, width), healthTones[health]);
}

/** The space before the percent sign is dropped if the text does not fit: "12 %", but "100%". */
const alignPercentText = (text: string): string =>
  fitToWidth(text.length > percentWidth ? text.replace(' ', '') : text, percentWidth, 'right');

/** A meter is drawn instead of the graph until that has this many values. */
const minSparklineValues = 4;

/** The number comes first, so that it sits below its heading. */
function loadCell(input: NodeRowInput, name: 'cpu' | 'memory', width: number, tone: Tone): Line {
  const { node, cells, meters, cpuTop } = input;
  if (isUnresponsive(node)) return [span(alignPercentText(unknownCellText).padEnd(width), 'dim')];
  const cpu = name === 'cpu' ? getDisplayedCpu(node) : null;
  const text = name === 'cpu' ? formatPercentCell(cpu?.percent ?? null) : cells.memory;
  const value = span(alignPercentText(/\d/.test(text) ? text : unknownCellText), cpu?.isRough ? 'dim' : tone);
  if (width <= percentWidth) return [value];
  const values = name === 'cpu' ? buildSparklineValues(meters, node.address, width) : [];
  if (values.filter((percent) => percent !== null).length >= minSparklineValues)
    return [value, span(' '), ...graphLines(stretchOverStart(values).values, 1, cpuTop).flat()];
  const memory = node.shown.memory ?? getLastValue(node.facts.memory);
  const percent = name === 'cpu' ? cpu?.percent : memory && getMemoryPercent(memory);
  return [value, span(' '), ...meterLine(percent ?? 0, width - percentWidth - 1, tone === 'dim' ? tone : undefined)];
}

function diskCell({ node, meters }: NodeRowInput, width: number): Line {
  const { disk } = getNodeMeters(meters, node.address);
  if (!disk) return [span(alignPercentText(unknownCellText).padEnd(width), 'dim')];
  const tone = disk.fullness ? gaugeTones[disk.fullness] : 'plain';
  const value = span(alignPercentText(formatPercentCell(disk.usedPercent)), tone);
  if (width <= percentWidth) return [value];
  return [value, span(' '), ...meterLine(disk.usedPercent, width - percentWidth - 1)];
}

/** Their last values would make a silent node look alive. */
const liveColumns: readonly NodeColumn['name'][] = ['services', 'kubernetes'];

function chooseCellText(cells: NodeCells, name: NodeColumn['name'] & keyof NodeCells, width: number): string {
  if (cells[name].length <= width) return cells[name];
  const short = cells.shortTexts[name] ?? cells[name];
  // The card says why a node's services are not known.
  return name === 'services' && short.length > width ? unknownCellText : short;
}

function buildCell(input: NodeRowInput, { name, width, align }: NodeColumn, tone: Tone): Line {
  const { node, cells, meters } = input;
  const cell = (text: string, own: Tone): Line => [span(fitToWidth(text, width, align), own)];
  if (name === 'health') return [healthCell(input, width)];
  if (isUnresponsive(node) && liveColumns.includes(name)) return cell(unknownCellText, 'dim');
  if (name === 'cpu' || name === 'memory') return loadCell(input, name, width, tone);
  if (name === 'disk') return diskCell(input, width);
  if (name === 'temperature') {
    const { temperature } = getNodeMeters(meters, node.address);
    if (!temperature) return cell(unknownCellText, 'dim');
    return cell(`${Math.round(temperature.celsius)}°C`, temperature.heat ? gaugeTones[temperature.heat] : tone);
  }
  const isSecondary = name === 'address' || name === 'role' || name === 'pool';
  return cell(chooseCellText(cells, name, width), isSecondary ? 'dim' : tone);
}

/** Returns the cells after the name. */
export function nodeRowLine(input: NodeRowInput): Line {
  const tone = isUnresponsive(input.node) || input.cells.isOld ? 'dim' : 'plain';
  return joinSameTones(
    input.placed.slice(1).flatMap((column) => {
      const cell = buildCell(input, column, tone);
      return [span(columnSeparatorText, cell[0]?.tone), ...cell];
    }),
  );
}
