import { formatMemory } from '../../domain/base/bytes.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { getLastValue, getLoadError } from '../../domain/base/loaded.ts';
import {
  buildProcessTree,
  getProcessCpuPercents,
  type Process,
  type ProcessSortKey,
  type ProcessTreeRow,
  sortProcesses,
} from '../../domain/tabs/processes.ts';
import type { StoredReading } from '../../state/tabs/tab-store.ts';
import { cpuColumn, getLastTwoReadings, unknownText } from '../format.ts';
import type { DetailLine, SheetColumn, SheetRow } from '../sheet.ts';
import { getReadingRequestKey, readingRequest } from './reading-requests.ts';
import type { TabDefinition, TabInput } from './tab.ts';

const buildColumns = (hasLabels: boolean): readonly SheetColumn[] => [
  { title: 'PID', align: 'right' },
  { title: 'STATE', dropOrder: 2 },
  { title: 'THREADS', align: 'right', dropOrder: 4 },
  cpuColumn,
  { title: 'CPU-TIME', align: 'right', dropOrder: 3 },
  { title: 'MEM', align: 'right', dropOrder: 1 },
  { title: 'RESMEM', align: 'right' },
  { title: 'VIRTMEM', align: 'right', dropOrder: 5 },
  ...(hasLabels ? [{ title: 'LABEL', dropOrder: 6, max: 30 }] : []),
  { title: 'COMMAND', grows: true, min: 30 },
];

/** The state codes of /proc/PID/stat; see proc(5). */
const processStateLabels: Readonly<Record<string, string>> = {
  R: 'running',
  S: 'sleeping',
  D: 'waiting for I/O',
  Z: 'zombie',
  T: 'stopped',
  t: 'stopped by a debugger',
  I: 'idle kernel thread',
};

const sortLabels: Readonly<Record<ProcessSortKey, string>> = {
  cpu: 'by CPU',
  memory: 'by memory',
  pid: 'by PID',
  command: 'by command',
};

const optionalBytesText = (bytes: number | null): string => (bytes === null ? unknownText : formatMemory(bytes));

interface ProcessRowContext {
  readonly shares: ReadonlyMap<number, number>;
  readonly totalBytes: number | null;
  readonly hasLabels: boolean;
}

const memoryShareText = ({ residentBytes }: Process, { totalBytes }: ProcessRowContext): string =>
  residentBytes === null || !totalBytes ? unknownText : `${((100 * residentBytes) / totalBytes).toFixed(1)} %`;

function cpuShareText(pid: number, { shares }: ProcessRowContext): string {
  const share = shares.get(pid);
  return share === undefined ? unknownText : `${share.toFixed(1)} %`;
}

function processDetails({ state, label }: Process): readonly DetailLine[] {
  const isUsual = state === 'S' || state === 'R';
  return [
    { label: 'state', text: processStateLabels[state] ?? state, isMinor: isUsual },
    ...(label === null ? [] : [{ label: 'label', text: label }]),
  ];
}

function processRow({ process, depth }: ProcessTreeRow, context: ProcessRowContext): SheetRow {
  const { pid, state, threads, cpuSeconds, residentBytes, virtualBytes, label, command } = process;
  // Hanging and zombie processes deserve attention.
  const tone = state === 'D' || state === 'Z' ? 'warning' : null;
  return {
    key: String(pid),
    cells: [
      String(pid),
      state === 'D' || state === 'Z' ? `▲ ${state}` : state,
      String(threads),
      cpuShareText(pid, context),
      formatDuration(cpuSeconds * 1000),
      memoryShareText(process, context),
      optionalBytesText(residentBytes),
      optionalBytesText(virtualBytes),
      ...(context.hasLabels ? [label ?? ''] : []),
      `${depth === 0 ? '' : `${'  '.repeat(depth - 1)}└─ `}${command}`,
    ],
    depth,
    ...(tone === null ? {} : { tone }),
    details: () => processDetails(process),
  };
}

/** Returns "tree" if all parents are known, and otherwise explains what is missing. */
function treeStatusText({ read }: TabInput): string {
  const { loaded } = read('processParents');
  if (getLoadError(loaded)?.kind === 'permission') return 'the tree needs the role os:admin';
  const parents = getLastValue(loaded);
  const known = parents === null ? 0 : Object.keys(parents.byPid).length;
  if (parents !== null && known >= parents.all) return 'tree';
  return `tree: parents known for ${known} of ${parents?.all ?? '–'}`;
}

function arrangeProcesses(sorted: readonly Process[], { choices, read }: TabInput): readonly ProcessTreeRow[] {
  const parents = choices.processes.isTree ? getLastValue(read('processParents').loaded) : null;
  return parents === null ? sorted.map((process) => ({ process, depth: 0 })) : buildProcessTree(sorted, parents);
}

function getCpuShares(reading: StoredReading<readonly Process[]>): ReadonlyMap<number, number> {
  const samples = getLastTwoReadings(reading);
  return samples === null ? new Map() : getProcessCpuPercents(samples);
}

export const processesTab: TabDefinition = {
  everyMs: 5000,
  facts: ['memory'],
  readings: ({ processes }) => [
    readingRequest('processes'),
    ...(processes.isTree ? [readingRequest('processParents')] : []),
  ],
  sheet(input) {
    const { read, choices, node } = input;
    const reading = read('processes');
    const reported = getLastValue(reading.loaded);
    const processes = reported ?? [];
    const { sort, isTree } = choices.processes;
    const shares = getCpuShares(reading);
    const context: ProcessRowContext = {
      shares,
      totalBytes: getLastValue(node.facts.memory)?.totalBytes ?? null,
      hasLabels: processes.some(({ label }) => label !== null),
    };
    const section = {
      key: 'processes',
      columns: buildColumns(context.hasLabels),
      rows: arrangeProcesses(sortProcesses(processes, sort, shares), input).map((placed) =>
        processRow(placed, context),
      ),
      from: [getReadingRequestKey('processes')],
      none: 'no processes',
    };
    const phrases = [
      reported === null ? 'processes' : `${reported.length} process${reported.length === 1 ? '' : 'es'}`,
      sortLabels[sort],
      ...(isTree ? [treeStatusText(input)] : []),
    ];
    return { summary: phrases.join(', '), sections: [section], notes: [] };
  },
};
