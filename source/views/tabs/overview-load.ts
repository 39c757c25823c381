import { formatGibibytes } from '../../domain/base/bytes.ts';
import { pluralize } from '../../domain/base/count-text.ts';
import { getLastValue, type Loaded } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { buildLoadGraph, getDisplayedCpu, type LoadGraph } from '../../domain/meters/meters.ts';
import {
  type ClockOffset,
  describeClockOffset,
  isClockSkewed,
  type LoadAverage,
  type MemoryModule,
  type Processor,
  type SystemInformation,
  type TimeStatus,
} from '../../domain/tabs/overview.ts';
import { selectMeters } from '../../state/meters/select-meters.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import { drawGraph, valuesPerCell } from '../../text/graph.ts';
import {
  describeLoadedValue,
  explainMissingValue,
  labelColumn,
  labelValueColumns,
  labelValueRow,
  type TonedText,
} from '../format.ts';
import type { SheetRow, SheetSection } from '../sheet.ts';
import type { Tone } from '../tone.ts';
import { getReadingRequestKey } from './reading-requests.ts';
import type { TabInput } from './tab.ts';

const percentText = (value: number): string => `${Math.round(value)} %`;

/** The graph covers at most 60 minutes in 10 columns. */
const getLastHourGraph = ({ cluster, node }: TabInput, name: 'cpu' | 'memory'): LoadGraph =>
  buildLoadGraph(selectMeters(cluster), node.address, name, 10 * valuesPerCell, 60);

/** Returns the sparkline and a range such as "4 % to 31 % in 57 min". Both are empty until there are two values. */
function formatSparkline({ values, minutes }: LoadGraph): { line: string; span: string } {
  const measured = values.filter((value) => value !== null);
  if (measured.length < 2) return { line: '', span: '' };
  const shown = values.slice(values.findIndex((value) => value !== null));
  const lowest = percentText(Math.min(...measured));
  const highest = percentText(Math.max(...measured));
  const range = lowest === highest ? 'steady' : `${lowest} to ${highest}`;
  return {
    line: drawGraph(shown.map((value) => value && value / 100)).join(''),
    span: `${range} in ${(minutes * shown.length) / values.length} min`,
  };
}

interface ResourceUsage {
  readonly label: string;
  readonly now: string;
  readonly graph?: LoadGraph;
  readonly tone?: Tone;
}

function usageRow({ label, now, graph = { values: [], minutes: 0 }, tone }: ResourceUsage): SheetRow {
  const { line, span } = formatSparkline(graph);
  return {
    key: `load:${label}`,
    cells: [label, now, line, span],
    ...(tone === undefined ? {} : { tone }),
    details: () => [{ label, text: now }, ...(span === '' ? [] : [{ label: 'before', text: `${line}   ${span}` }])],
  };
}

function describeMissingUsage(label: string, node: NodeRecord, name: 'cpu' | 'memory'): ResourceUsage {
  const { text, tone } = explainMissingValue(node.facts[name], node);
  return { label, now: text, ...(tone === undefined ? {} : { tone }) };
}

function getMemoryUsage(input: TabInput): ResourceUsage {
  const { node } = input;
  const { memory } = node.shown;
  if (!memory || memory.totalBytes === 0) return describeMissingUsage('memory', node, 'memory');
  const share = percentText((100 * memory.usedBytes) / memory.totalBytes);
  const now = `${share}, ${formatGibibytes(memory.usedBytes)} of ${formatGibibytes(memory.totalBytes)}`;
  return { label: 'memory', now, graph: getLastHourGraph(input, 'memory') };
}

function getCpuUsage(input: TabInput): ResourceUsage {
  const { node } = input;
  const figure = node.shown.cpuPercent !== null || node.contact.state === 'answering' ? getDisplayedCpu(node) : null;
  if (figure === null) return describeMissingUsage('CPU', node, 'cpu');
  const now = `${percentText(figure.percent)}${figure.isRough ? ' since boot' : ''}`;
  return { label: 'CPU', now, graph: getLastHourGraph(input, 'cpu') };
}

const loadAveragesText = (load: LoadAverage): string =>
  [load.one, load.five, load.fifteen].map((value) => value.toFixed(2)).join(' · ');

/** Shows the load average with the number of CPU threads, or the reason that it could not be read. */
function loadAverageRow({ read, node }: TabInput): SheetRow {
  const { loaded } = read('loadAverage');
  const processors = getLastValue(read('processors').loaded) ?? [];
  const threads = processors.reduce((sum, processor) => sum + (processor.threads ?? processor.cores ?? 0), 0);
  const hasValue = getLastValue(loaded) !== null;
  const { text, tone } = describeLoadedValue(loaded, node, (value) => ({ text: loadAveragesText(value) }));
  const span = '1, 5, 15 min';
  const capacity = threads === 0 ? '' : `on ${pluralize(threads, 'thread')}`;
  return {
    key: 'load:average',
    cells: hasValue ? ['load', text, span, capacity] : ['load', text, '', ''],
    ...(tone === undefined ? {} : { tone }),
    details: () => [
      {
        label: 'load',
        text: hasValue ? `${text} over ${span} ${capacity}`.trim() : text,
        ...(tone === undefined ? {} : { tone }),
      },
    ],
  };
}

/** Shows recent CPU and memory usage, and the load average. */
export function loadSection(input: TabInput): SheetSection {
  return {
    key: 'load',
    title: 'Load',
    columns: [
      labelColumn,
      { title: '', max: 60, hasTone: true },
      { title: '', dropOrder: 1 },
      { title: '', grows: true },
    ],
    rows: [usageRow(getCpuUsage(input)), usageRow(getMemoryUsage(input)), loadAverageRow(input)],
    from: [getReadingRequestKey('loadAverage')],
  };
}

function describeMachine({ manufacturer, product, version, serial }: SystemInformation): TonedText {
  const name = [manufacturer, product, version].filter(Boolean).join(' ');
  return { text: [name, serial === null ? '' : `serial ${serial}`].filter(Boolean).join(' · ') };
}

function processorText({ product, cores, threads, maxMegahertz }: Processor): string {
  const counts = [cores === null ? '' : pluralize(cores, 'core'), threads === null ? '' : pluralize(threads, 'thread')];
  const speed = maxMegahertz === null ? '' : `up to ${(maxMegahertz / 1000).toFixed(1)} GHz`;
  return [product ?? 'unknown model', ...counts, speed].filter(Boolean).join(' · ');
}

function memoryModuleText({ bytes, product, manufacturer, megatransfers }: MemoryModule): string {
  if (bytes === null) return 'empty';
  const speed = megatransfers === null ? '' : `${megatransfers} MT/s`;
  return [formatGibibytes(bytes), manufacturer, product, speed].filter(Boolean).join(' · ');
}

interface HardwareItem {
  /** The slot or socket that holds the item. */
  readonly place: string;
  readonly text: string;
}

/** Identical components are shown once, e.g. "2 × 32 GiB". */
function groupedHardwareRows<T>(
  node: NodeRecord,
  label: string,
  { loaded }: StoredReading<readonly T[]>,
  toItem: (item: T) => HardwareItem,
): readonly SheetRow[] {
  const all = getLastValue(loaded);
  if (all === null) return [labelValueRow(label, explainMissingValue(loaded, node))];
  if (all.length === 0) return [labelValueRow(label, { text: '– not reported by the firmware', tone: 'dim' })];
  const groups = [...Map.groupBy(all.map(toItem), ({ text }) => text)];
  return groups.map(([text, same], at) =>
    labelValueRow(
      at === 0 ? label : '',
      { text: same.length === 1 ? text : `${same.length} × ${text}` },
      `${label}:${text}`,
      () => [{ label: 'in', text: same.map(({ place }) => place).join(', ') }],
    ),
  );
}

function describeTimeSync({ synced, syncDisabled }: TimeStatus): TonedText {
  if (syncDisabled) return { text: '– disabled in the machine configuration', tone: 'dim' };
  return synced ? { text: '✔ synchronised' } : { text: '▲ not synchronised', tone: 'warning' };
}

function describeClockCheck(check: ClockOffset): TonedText {
  const text = describeClockOffset(check);
  return isClockSkewed(check) ? { text: `▲ ${text}`, tone: 'warning' } : { text };
}

/** Returns null for a failed check if time sync is disabled, because no time server may be reachable then. */
function getClockCheck({ read }: Pick<TabInput, 'read'>): Loaded<ClockOffset> | null {
  const { loaded } = read('timeCheck');
  const isSyncOff = getLastValue(read('timeStatus').loaded)?.syncDisabled === true;
  // From Talos 1.15 on, os:reader may not name a server.
  return loaded.status === 'failed' && (isSyncOff || loaded.error.kind === 'permission') ? null : loaded;
}

export function hardwareSection({ read, node }: TabInput): SheetSection {
  const clock = getClockCheck({ read });
  return {
    key: 'hardware',
    title: 'Hardware and time',
    columns: labelValueColumns,
    rows: [
      labelValueRow('machine', describeLoadedValue(read('systemInformation').loaded, node, describeMachine)),
      ...groupedHardwareRows(node, 'processor', read('processors'), (processor) => ({
        place: processor.socket,
        text: processorText(processor),
      })),
      ...groupedHardwareRows(node, 'memory', read('memoryModules'), (module) => ({
        place: module.slot,
        text: memoryModuleText(module),
      })),
      labelValueRow('time', describeLoadedValue(read('timeStatus').loaded, node, describeTimeSync)),
      ...(clock === null ? [] : [labelValueRow('clock', describeLoadedValue(clock, node, describeClockCheck))]),
    ],
    from: [
      getReadingRequestKey('systemInformation'),
      getReadingRequestKey('processors'),
      getReadingRequestKey('memoryModules'),
      getReadingRequestKey('timeStatus'),
      getReadingRequestKey('timeCheck'),
    ],
  };
}
