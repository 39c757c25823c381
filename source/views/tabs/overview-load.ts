import { gibibytesText } from '../../domain/bytes.ts';
import { type Loaded, lastValue } from '../../domain/loaded.ts';
import type { NodeRecord } from '../../domain/node.ts';
import {
  isClockOff,
  type LoadAverage,
  type MemoryModule,
  type Processor,
  type SystemInformation,
  type TimeCheck,
  type TimeStatus,
  timeCheckText,
} from '../../domain/tabs/overview.ts';
import type { Sample } from '../../state/tabs/history.ts';
import type { PartReading } from '../../state/tabs/tab-store.ts';
import type { Section, SheetRow, SheetTone } from '../sheet.ts';
import { factRow, pairs, type TonedText, toldOf, whyNot } from '../words.ts';
import type { TabInput } from './tab.ts';
import { wantedKey } from './wanted.ts';

const blocks = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'] as const;

/** Maximum width in terminal columns. */
const mostBlocks = 20;

/** The maximum of each group of values, so that no peak is lost. The newest group is always complete. */
function peaks(values: readonly number[]): readonly number[] {
  const each = Math.ceil(values.length / mostBlocks);
  const count = Math.ceil(values.length / Math.max(1, each));
  const begin = values.length - count * each;
  return Array.from({ length: count }, (_, at) =>
    Math.max(...values.slice(Math.max(0, begin + at * each), begin + (at + 1) * each)),
  );
}

/** At most 20 blocks, newest last. The lowest block is 0, the highest is `most` or more. */
export function sparkline(values: readonly number[], most: number): string {
  const block = (value: number): string => {
    const at = Math.floor((Math.max(0, value) / most) * blocks.length);
    return blocks[Math.min(blocks.length - 1, at)] ?? blocks[0];
  };
  return peaks(values).map(block).join('');
}

const percentText = (value: number): string => `${Math.round(value)} %`;

/** E.g. "4 % to 31 % in 57 min"; empty before there are two samples. */
function spanText(samples: readonly Sample[]): string {
  const [oldest, newest] = [samples[0], samples.at(-1)];
  if (oldest === undefined || newest === undefined || samples.length < 2) return '';
  const values = samples.map(({ percent }) => percent);
  const minutes = Math.max(1, Math.round((newest.at - oldest.at) / 60_000));
  const [lowest, highest] = [percentText(Math.min(...values)), percentText(Math.max(...values))];
  return `${lowest === highest ? 'steady' : `${lowest} to ${highest}`} in ${minutes} min`;
}

interface Use {
  readonly label: string;
  readonly now: string;
  readonly samples: readonly Sample[];
  readonly tone?: SheetTone;
}

function percentRow({ label, now, samples, tone }: Use): SheetRow {
  const span = spanText(samples);
  const line =
    span === ''
      ? ''
      : sparkline(
          samples.map(({ percent }) => percent),
          100,
        );
  return {
    key: `load:${label}`,
    cells: [label, now, line, span],
    ...(tone === undefined ? {} : { tone }),
    details: () => [
      { label, text: now },
      ...(span === '' ? [] : [{ label: 'before', text: `${line}   ${span}` }]),
    ],
  };
}

function unread(label: string, node: NodeRecord, name: 'cpu' | 'memory'): Use {
  const { text, tone } = whyNot(node.facts[name], node);
  return { label, now: text, samples: [], ...(tone === undefined ? {} : { tone }) };
}

function memoryUse({ node, history }: TabInput): Use {
  const { memory } = node.shown;
  if (!memory || memory.totalBytes === 0) return unread('memory', node, 'memory');
  const share = percentText((100 * memory.usedBytes) / memory.totalBytes);
  const now = `${share}, ${gibibytesText(memory.usedBytes)} of ${gibibytesText(memory.totalBytes)}`;
  return { label: 'memory', now, samples: history.memory };
}

function cpuUse({ node, history }: TabInput): Use {
  const { cpuPercent } = node.shown;
  if (cpuPercent !== null) return { label: 'CPU', now: percentText(cpuPercent), samples: history.cpu };
  if (node.facts.cpu.status === 'ok' && node.contact.state === 'answering') {
    // Talos updates this every 30 s.
    return { label: 'CPU', now: '– known after the next refresh, in 30 s', samples: [], tone: 'dim' };
  }
  return unread('CPU', node, 'cpu');
}

const averages = ({ one, five, fifteen }: LoadAverage): string =>
  [one, five, fifteen].map((value) => value.toFixed(2)).join(' · ');

/** The load with the number of threads, if reported; also says if the talosconfig may not read it. */
function loadRow({ read, node }: TabInput): SheetRow {
  const { loaded } = read('loadAverage');
  const processors = lastValue(read('processors').loaded) ?? [];
  const threads = processors.reduce((sum, one) => sum + (one.threads ?? one.cores ?? 0), 0);
  const isTold = lastValue(loaded) !== null;
  const { text, tone } = toldOf(loaded, node, (value) => ({ text: averages(value) }));
  const span = `1, 5, 15 min${threads === 0 ? '' : `; ${threads} threads`}`;
  return {
    key: 'load:average',
    cells: isTold ? ['load', text, '', span] : ['load', text, '', ''],
    ...(tone === undefined ? {} : { tone }),
    details: () => [
      {
        label: 'load',
        text: isTold ? `${text} over ${span}` : text,
        ...(tone === undefined ? {} : { tone }),
      },
    ],
  };
}

/** CPU and memory over the last minutes, and the load average. */
export function loadSection(input: TabInput): Section {
  return {
    key: 'load',
    title: 'Load',
    columns: [
      { title: '' },
      { title: '', most: 60 },
      { title: '', dropOrder: 1 },
      { title: '', grows: true },
    ],
    rows: [percentRow(cpuUse(input)), percentRow(memoryUse(input)), loadRow(input)],
    from: [wantedKey('loadAverage')],
  };
}

function machineTold({ manufacturer, product, version, serial }: SystemInformation): TonedText {
  const name = [manufacturer, product, version].filter(Boolean).join(' ');
  return { text: [name, serial === null ? '' : `serial ${serial}`].filter(Boolean).join(' · ') };
}

function processorText({ product, cores, threads, maxMegahertz }: Processor): string {
  const counts = [cores === null ? '' : `${cores} cores`, threads === null ? '' : `${threads} threads`];
  const speed = maxMegahertz === null ? '' : `up to ${(maxMegahertz / 1000).toFixed(1)} GHz`;
  return [product ?? 'unknown model', ...counts, speed].filter(Boolean).join(' · ');
}

function moduleText({ bytes, product, manufacturer, megatransfers }: MemoryModule): string {
  if (bytes === null) return 'empty';
  const speed = megatransfers === null ? '' : `${megatransfers} MT/s`;
  return [gibibytesText(bytes), manufacturer, product, speed].filter(Boolean).join(' · ');
}

interface Item {
  /** Its slot. */
  readonly place: string;
  readonly text: string;
}

/** Identical parts are shown once, e.g. "2 × 32 GiB". */
function sameRows<T>(
  node: NodeRecord,
  label: string,
  { loaded }: PartReading<readonly T[]>,
  item: (one: T) => Item,
): readonly SheetRow[] {
  const all = lastValue(loaded);
  if (all === null) return [factRow(label, whyNot(loaded, node))];
  if (all.length === 0) return [factRow(label, { text: '– not reported by the firmware', tone: 'dim' })];
  const groups = [...Map.groupBy(all.map(item), ({ text }) => text)];
  return groups.map(([text, same], at) =>
    factRow(
      at === 0 ? label : '',
      { text: same.length === 1 ? text : `${same.length} × ${text}` },
      `${label}:${text}`,
      () => [{ label: 'in', text: same.map(({ place }) => place).join(', ') }],
    ),
  );
}

function syncTold({ synced, syncDisabled }: TimeStatus): TonedText {
  if (syncDisabled) return { text: '– disabled in the machine configuration', tone: 'dim' };
  return synced ? { text: '✔ synchronised' } : { text: '▲ not synchronised', tone: 'warning' };
}

function clockTold(check: TimeCheck): TonedText {
  const text = timeCheckText(check);
  return isClockOff(check) ? { text: `▲ ${text}`, tone: 'warning' } : { text };
}

/**
 * The clock compared with a time server. Without time sync the node may reach none, which is no failure: null then.
 */
function clockOf({ read }: Pick<TabInput, 'read'>): Loaded<TimeCheck> | null {
  const { loaded } = read('timeCheck');
  const isSyncOff = lastValue(read('timeStatus').loaded)?.syncDisabled === true;
  return isSyncOff && loaded.status === 'failed' ? null : loaded;
}

export function hardwareSection({ read, node }: TabInput): Section {
  const clock = clockOf({ read });
  return {
    key: 'hardware',
    title: 'Hardware and time',
    columns: pairs,
    rows: [
      factRow('machine', toldOf(read('systemInformation').loaded, node, machineTold)),
      ...sameRows(node, 'processor', read('processors'), (one) => ({
        place: one.socket,
        text: processorText(one),
      })),
      ...sameRows(node, 'memory', read('memoryModules'), (one) => ({
        place: one.slot,
        text: moduleText(one),
      })),
      factRow('time', toldOf(read('timeStatus').loaded, node, syncTold)),
      ...(clock === null ? [] : [factRow('clock', toldOf(clock, node, clockTold))]),
    ],
    from: [
      wantedKey('systemInformation'),
      wantedKey('processors'),
      wantedKey('memoryModules'),
      wantedKey('timeStatus'),
      wantedKey('timeCheck'),
    ],
  };
}
