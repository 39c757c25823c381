import { formatBytes, formatGibibytes } from '../../domain/base/bytes.ts';
import { formatTimeSpan } from '../../domain/base/duration.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getMemoryPercent } from '../../domain/cluster/nodes/smoothing.ts';
import {
  buildLargeLoadGraph,
  type ClusterMeters,
  getDisplayedCpu,
  getNodeMeters,
  minGraphColumns,
} from '../../domain/meters/meters.ts';
import { displayWidth, fitToWidth, truncate } from '../../text/width.ts';
import { formatPercentCell, unknownCellText } from '../format/cells.ts';
import { chooseGraphMaximum, isFlatSeries, renderGraphRows, renderMeterBar } from '../format/graph.ts';
import { type Line, span, type Tone } from '../text/lines.ts';
import { gaugeTones } from './row-line.ts';

interface GraphInput {
  readonly node: NodeRecord;
  readonly meters: ClusterMeters;
  readonly name: 'cpu' | 'memory';
  readonly width: number;
  /** The height excludes the label. */
  readonly height: number;
  /** The percentage that fills the CPU graph. By default, it follows this node's own load. */
  readonly cpuTop?: number;
}

function graphLabelLine(name: string, value: string, note: string, width: number): Line {
  const freeWidth = width - displayWidth(`${name} ${value}`);
  return [
    span(`${name} `, 'dim'),
    span(truncate(value, width - name.length - 1), 'bold'),
    span(fitToWidth(freeWidth > note.length + 1 ? note : '', Math.max(0, freeWidth), 'right'), 'dim'),
  ];
}

function getCurrentUsage({ node, name }: Pick<GraphInput, 'node' | 'name'>): {
  label: string;
  text: string;
  share: number | null;
} {
  if (name === 'cpu') {
    const load = getDisplayedCpu(node);
    const share = load?.percent ?? null;
    return { label: 'CPU', text: `${formatPercentCell(share)}${load?.isRough ? ' since boot' : ''}`, share };
  }
  const used = node.shown.memory ?? getLastValue(node.facts.memory);
  if (!used) return { label: 'memory', text: unknownCellText, share: null };
  const text = `${formatGibibytes(used.usedBytes).replace(' GiB', '')} of ${formatGibibytes(used.totalBytes)}`;
  return { label: 'memory', text, share: getMemoryPercent(used) };
}

/** Returns a label with the current value, followed by the graph. Every line has the full width. */
export function graphLines(input: GraphInput): readonly Line[] {
  const { node, meters, name, width, height } = input;
  const { label, text, share } = getCurrentUsage(input);
  const { values, seconds } = buildLargeLoadGraph(meters, node.address, name, width);
  const hasCurve = values.filter((value) => value !== null).length >= Math.min(minGraphColumns, width);
  if (!hasCurve && share !== null && !isUnresponsive(node)) {
    const { filled, rest } = renderMeterBar(share, width);
    const bar = [span(filled, name), span(rest, 'dim')];
    const blank = [span(' '.repeat(width))];
    return [
      graphLabelLine(label, text, '0–100 %', width),
      ...Array.from({ length: height }, (_, row) => (row === 0 ? bar : blank)),
    ];
  }
  const top = name === 'cpu' ? (input.cpuTop ?? chooseGraphMaximum(values)) : 100;
  const note = name === 'cpu' ? `0–${top} %` : `last ${formatTimeSpan(seconds)}`;
  return [
    graphLabelLine(label, text, note, width),
    ...renderGraphRows(values, height, { top }).map((row) => [span(row, name)]),
  ];
}

const usageWidths = { label: 14, value: 19 };

/** One row each for CPU, memory and disk: a label, a graph or bar, and the value. */
export function usageRows({
  node,
  meters,
  columns,
}: Pick<GraphInput, 'node' | 'meters'> & { readonly columns: number }): readonly Line[] {
  const width = Math.max(1, columns - usageWidths.label - usageWidths.value);
  const row = (label: string, graph: Line, value: string): Line => [
    span(`  ${label}`.padEnd(usageWidths.label), 'dim'),
    ...graph,
    span(`   ${value}`),
  ];
  function bar(share: number | null, tone: Tone): Line {
    const { filled, rest } = renderMeterBar(share ?? 0, width);
    return [span(filled, tone), span(rest, 'dim')];
  }
  const [, cpuGraph = []] = graphLines({ node, meters, name: 'cpu', width, height: 1 });
  const memory = getCurrentUsage({ node, name: 'memory' });
  const { disk } = getNodeMeters(meters, node.address);
  const size = disk?.totalBytes ? ` of ${formatBytes(disk.totalBytes)}` : '';
  const diskTone = disk?.fullness ? gaugeTones[disk.fullness] : 'plain';
  return [
    row('CPU', cpuGraph, getCurrentUsage({ node, name: 'cpu' }).text),
    row('memory', bar(memory.share, 'memory'), memory.text),
    ...(disk ? [row('disk', bar(disk.usedPercent, diskTone), formatPercentCell(disk.usedPercent) + size)] : []),
  ];
}

export interface StripScale {
  readonly cpuTop: number;
  readonly cpuHeight: number;
  readonly memoryHeight: number;
}

/** Graphs side by side share one scale. Memory gets one of the `height` rows if it is flat on all of these nodes. */
export function chooseStripScale(
  meters: ClusterMeters,
  graphs: readonly { readonly address: string; readonly width: number }[],
  height: number,
): StripScale {
  const listSeries = (name: GraphInput['name']) =>
    graphs.map(({ address, width }) => buildLargeLoadGraph(meters, address, name, width).values);
  const memoryHeight = listSeries('memory').every(isFlatSeries) ? 1 : Math.max(1, Math.floor(height * 0.4));
  return { cpuTop: chooseGraphMaximum(listSeries('cpu').flat()), cpuHeight: height - memoryHeight, memoryHeight };
}
