import { formatBytes } from '../../domain/bytes.ts';
import { assessNodeInDetail, type HealthReason } from '../../domain/health.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { staticPodNames } from '../../domain/logs/source.ts';
import { type ClusterMeters, getNodeMeters } from '../../domain/meters/meters.ts';
import { isUnresponsive, type NodeRecord } from '../../domain/node.ts';
import { andMore } from '../../domain/words.ts';
import { displayWidth, fitToWidth, joinToFit, truncate, truncateMiddle, wrapWords } from '../../text/width.ts';
import { contactText } from '../../views/words.ts';
import { getServiceStatus, servicesNotice } from '../core/services.ts';
import { healthTones } from '../core/theme.ts';
import { glyphs, type NodeCells, percent, unknownCell } from '../format/cells.ts';
import { bitRateText } from '../format/graph.ts';
import { blank, type Line, lineToText, span, type Tone, toLine } from '../text/lines.ts';
import { graphLines } from './graph-lines.ts';
import { type PlannedOutage, plannedGlyph } from './planned.ts';
import { gaugeTones } from './row-line.ts';

export interface CardInput {
  readonly node: NodeRecord;
  readonly cells: NodeCells;
  readonly meters: ClusterMeters;
  readonly planned: PlannedOutage | null;
  /** The size excludes the margins and the title. */
  readonly columns: number;
  readonly rows: number;
  /** This is true if the graphs are drawn in a strip above the card. */
  readonly hasStrip?: boolean;
}

const gap = 3;
const minRowsForBlankLines = 9;

/** Lists the facts whose table columns are dropped at some widths. */
function factsLine({ node, cells, columns }: CardInput): Line {
  const known = (before: string, text: string): string[] => (text === unknownCell ? [] : [`${before}${text}`]);
  const parts = [
    node.address,
    ...(cells.age === '' ? [] : [`data ${cells.age} old`]),
    ...known('', cells.role),
    ...known('Talos ', cells.talos),
    ...known('kubelet ', cells.kubernetesVersion),
    ...known('', cells.kubernetes),
    ...known('up ', cells.uptime),
    ...known('', getLastValue(node.facts.version)?.architecture ?? unknownCell),
    ...known('image ', cells.image),
  ];
  return toLine(joinToFit(parts, columns), 'dim');
}

const graphWidth = ({ columns }: CardInput): number => Math.floor((columns - gap) / 2);

/** Draws the CPU and memory graphs side by side, below their current values. */
function bothGraphs(input: CardInput, height: number): readonly Line[] {
  const graph = { ...input, width: graphWidth(input), height };
  const right = graphLines({ ...graph, name: 'memory' });
  const left = graphLines({ ...graph, name: 'cpu' });
  return left.map((line, at) => [...line, span(' '.repeat(gap)), ...(right[at] ?? [])]);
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
        `↓ ${bitRateText(traffic.receivedBitsPerSecond)}  ↑ ${bitRateText(traffic.sentBitsPerSecond)}`,
      ),
    disk && gauge('/var', `${percent(disk.usedPercent)}${size}`, disk.fullness),
    temperature && gauge('temp', `${Math.round(temperature.celsius)}°C`, temperature.heat),
  ].filter((one) => one !== null);
}

/** Shows as many gauges as fit on one line. */
function gaugesLine(input: CardInput): Line {
  const gauges = listGauges(input);
  const first = (count: number): Line =>
    gauges
      .slice(0, count)
      .flatMap(({ name, value, tone }, at) => [
        span(`${' '.repeat(at === 0 ? 0 : gap)}${name} `, 'dim'),
        span(value, tone),
      ]);
  return [3, 2, 1].map(first).find((line) => displayWidth(lineToText(line)) <= input.columns) ?? blank;
}

/** The count includes the title line. */
export const minCardRowsForPods = 15;
const shownPods = 3;

/** The number of lines is constant, so that the graphs keep their height while the pods are read. */
function podLines({ node, meters, columns }: CardInput): readonly Line[] {
  const { pods } = getNodeMeters(meters, node.address);
  const figures = (cpu: string, memory: string): string =>
    `${fitToWidth(cpu, 9, 'right')}${fitToWidth(memory, 9, 'right')}`;
  const width = columns - displayWidth(figures('', ''));
  const rows = Array.from({ length: shownPods }, (_, at): Line => {
    const pod = pods?.[at];
    if (!pod) return at === 0 ? toLine(pods ? 'none running' : 'not read yet', 'dim') : blank;
    const cpu = pod.cpuPercent === null ? unknownCell : `${pod.cpuPercent.toFixed(1)} %`;
    return toLine(`${fitToWidth(truncateMiddle(pod.id, width), width)}${figures(cpu, formatBytes(pod.memoryBytes))}`);
  });
  return [toLine(`${fitToWidth('busiest pods', width)}${figures('CPU', 'MEMORY')}`, 'dim'), ...rows];
}

/** From this width on, half of the card is wide enough for pod names. */
const minSideBySideWidth = 100;
const gaugeNameWidth = 10;

/** In a wide card, the pods go below the first graph and the gauges below the second. */
function belowGraphs(input: CardInput, hasPods: boolean): readonly Line[] {
  if (!hasPods) return [gaugesLine(input), blank];
  if (input.columns < minSideBySideWidth) return [gaugesLine(input), blank, ...podLines(input)];
  const width = graphWidth(input);
  const gauges = listGauges(input);
  const beside = podLines({ ...input, columns: width }).map((line, at) => {
    const gauge = gauges[at - 1];
    if (!gauge) return line;
    const before = ' '.repeat(width + gap - displayWidth(lineToText(line)));
    const name = fitToWidth(gauge.name, Math.max(gaugeNameWidth, ...gauges.map((one) => one.name.length + 1)));
    return [...line, span(`${before}${name}`, 'dim'), span(gauge.value, gauge.tone)];
  });
  return [blank, ...beside];
}

/** Breaks a long text at its first " · " if the first part fits on one line, and otherwise between words. */
function wrapParts(text: string, columns: number): readonly string[] {
  const [head = '', ...rest] = text.split(' · ');
  const isBetter = rest.length > 0 && displayWidth(text) > columns && displayWidth(head) <= columns;
  return isBetter ? [head, ...wrapWords(rest.join(' · '), columns)] : wrapWords(text, columns);
}

/** Talos names each unready static pod with its namespace and node, which would fill three lines. */
function reasonText({ key, text }: HealthReason): string {
  if (key !== 'condition staticPods') return text;
  const pods = text.split(', ').map((part) => staticPodNames.find((name) => part.includes(`/${name}-`)));
  return pods.includes(undefined) ? text : `not ready: ${pods.join(', ')}`;
}

/** Explains why the node is unhealthy in at most `rows` lines. Each service that is not up gets its own line. */
function problemLines({ node, planned, columns }: CardInput, rows: number): readonly Line[] {
  if (planned?.address === node.address) return [toLine(`${plannedGlyph} ${planned.words}`, 'accent')];
  const verdict = assessNodeInDetail(node);
  const own = verdict.reasons.map(reasonText);
  const contact = contactText(node);
  const reasons = contact === null ? own : [contact, ...(verdict.health === 'degraded' ? own : [])];
  // A slow response does not change the health yet.
  const health = verdict.health === 'healthy' ? 'unknown' : verdict.health;
  const lineFor = (text: string, at = 0): Line =>
    toLine(`${at === 0 ? glyphs[health] : ' '} ${text}`, healthTones[health]);
  const whole = reasons.flatMap((reason) => wrapParts(reason, columns - 2).map(lineFor));
  if (whole.length <= rows || reasons.length === 1) return whole.slice(0, rows);
  const cut = reasons.map((reason) => lineFor(reason));
  if (cut.length <= rows || rows === 1) return cut.slice(0, rows);
  return [...cut.slice(0, rows - 1), toLine(andMore(cut.length - rows + 1, '  '), 'dim')];
}

function servicesLine({ node, planned, columns }: CardInput): Line {
  const label = span('services  ', 'dim');
  const services = getLastValue(node.facts.services);
  const up = (services ?? []).filter((service) => getServiceStatus(service) === 'up');
  // The line above already gives the reason and the start time.
  if (contactText(node) !== null && (node.contact.state !== 'waiting' || services === null)) {
    return [label, span(services ? `last known: ${up.length} healthy` : 'unknown', 'dim')];
  }
  const notice = servicesNotice(node);
  const isCalm = planned?.address === node.address || node.facts.services.status === 'loading';
  if (notice !== null) return [label, span(notice, isCalm ? 'dim' : 'warning')];
  if (up.length === 0) return [label, span('none is up', 'dim')];
  const head = [label, span(`${glyphs.healthy} ${up.length} healthy`, 'passed')];
  const names = `: ${up.map(({ id }) => id).join(', ')}`;
  // The list is cut after a whole name.
  const shown = truncate(names, columns - displayWidth(lineToText(head))).replace(/(?:, [^,]*|,)…$/, ' …');
  return [...head, span(shown, 'dim')];
}

function linesWithGraphs(input: CardInput, rows: number): readonly Line[] {
  const isRoomy = rows + 1 >= minRowsForBlankLines;
  const above = isRoomy ? [factsLine(input), blank] : [factsLine(input)];
  const hasPods = rows + 2 >= minCardRowsForPods && !isUnresponsive(input.node);
  const below = isRoomy ? belowGraphs(input, hasPods) : [];
  const height = rows - above.length - 1 - below.length;
  return height < 1 ? [...above, gaugesLine(input)] : [...above, ...bothGraphs(input, height), ...below];
}

/** Returns exactly `rows` lines. Problems take their space from the graphs, so nothing else moves. */
export function cardLines(input: CardInput): readonly Line[] {
  const { rows } = input;
  const problems = problemLines(input, Math.max(1, rows - 1));
  const bottom = [...problems, servicesLine(input)];
  const room = Math.max(0, rows - bottom.length);
  const top = input.hasStrip
    ? [factsLine(input), ...belowGraphs(input, !isUnresponsive(input.node))]
    : linesWithGraphs(input, room);
  return [...Array.from({ length: room }, (_, at) => top[at] ?? blank), ...bottom].slice(0, rows);
}
