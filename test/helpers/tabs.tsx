import { createStore } from 'zustand/vanilla';
import type { Failure } from '../../source/domain/base/failure.ts';
import { getLastValue } from '../../source/domain/base/loaded.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { getStoredReading, type StoredReading, type TabsState } from '../../source/state/tabs/tab-store.ts';
import { getReadingDefinition, type ReadingRequest } from '../../source/talosctl/readings/table.ts';
import type { TabsSource } from '../../source/ui/core/data-sources.ts';
import type { Sheet, TabName } from '../../source/views/sheet.ts';
import { getReadingRequestKey } from '../../source/views/tabs/reading-requests.ts';
import { initialTabChoices, type TabChoices, type TabInput } from '../../source/views/tabs/tab.ts';
import { tabsByName } from '../../source/views/tabs/tabs.ts';
import { type AppFrame, type AppFrameOptions, renderApp } from './app.tsx';
import { readAt } from './nodes.ts';
import { readRecordings, withKubernetesFlag } from './recordings.ts';
import { fakeSources } from './sources.ts';
import { states } from './states.ts';

export const ryzen = '192.168.1.101';

export type Readings = Record<string, StoredReading<unknown>>;

/** What a part reads out of what talosctl has printed. @throws Error where it reads nothing */
export function partValue(
  { reading, args }: ReadingRequest,
  stdout: string,
  now: number = readAt,
  asked: readonly string[] = [ryzen],
): unknown {
  const own = getReadingDefinition(reading);
  if (own.kind === 'stream') return own.take(own.initial, stdout);
  const parsed = own.reader(args).parse(stdout, asked, () => true, now);
  const value = parsed.values.get(ryzen);
  if (value === undefined) throw new Error(`${reading}: ${[...parsed.unreadable.values()].join() || 'nothing'}`);
  return value;
}

export const reported = (value: unknown, at: number = readAt): StoredReading<unknown> => ({
  loaded: { status: 'ok', value, at },
  at,
  previous: null,
});

/** As it is after a first try that has failed. */
export const notTold = (kind: Failure['kind'], message: string): StoredReading<unknown> => ({
  loaded: { status: 'failed', at: readAt, error: { kind, message, hint: null } },
  at: null,
  previous: null,
});

/** The reading from now on stale. */
export function stale({ loaded, ...rest }: StoredReading<unknown>, message: string): StoredReading<unknown> {
  const error = { kind: 'timeout', message, hint: null } as const;
  return { ...rest, loaded: { status: 'stale', value: getLastValue(loaded), at: readAt, error } };
}

/**
 * The parts of a tab as talosctl of this version printed them of ryzen in the recordings; a part without a recording is
 * left out, and is then being read.
 */
export function recordedReadings(
  version: string,
  tab: TabName,
  { scenario = 'healthy', choices = initialTabChoices, state = states.healthy as ClusterState } = {},
): Readings {
  const recordings = readRecordings(version, scenario);
  const node = state.nodes.byId[ryzen] ?? null;
  const wanted = tabsByName[tab].readings(choices, node);
  return Object.fromEntries(
    wanted.flatMap((one) => {
      const own = getReadingDefinition(one.reading);
      const command = own.kind === 'stream' ? own.command(one.args) : own.reader(one.args).command;
      const words = command.join(' ');
      const found = recordings.find(({ argv }) => withoutNodes(withKubernetesFlag(argv)) === words);
      if (!found) return [];
      const value = partValue(one, found.stdout, readAt, nodesOf(found.argv));
      return [[getReadingRequestKey(one.reading, ...one.args), reported(value)]];
    }),
  );
}

const nodesOf = (argv: readonly string[]): readonly string[] => argv[argv.indexOf('-n') + 1]?.split(',') ?? [];

/** The command of a recording that asked ryzen, alone or before others. */
function withoutNodes(argv: readonly string[]): string {
  return nodesOf(argv)[0] === ryzen ? argv.toSpliced(argv.indexOf('-n'), 2).join(' ') : '';
}

export interface SheetOptions {
  readonly state?: ClusterState;
  readonly choices?: Partial<TabChoices>;
}

/** What a tab of ryzen is made from. */
export function tabInput(
  readings: Readings,
  { state = states.healthy as ClusterState, choices = {} }: SheetOptions = {},
): TabInput {
  const node = state.nodes.byId[ryzen];
  if (!node) throw new Error('no ryzen');
  return {
    node,
    cluster: state,
    choices: { ...initialTabChoices, ...choices },
    read: (reading, words) => getStoredReading({ readings }, reading, words),
    now: readAt,
  };
}

export const sheetOf = (tab: TabName, readings: Readings, options?: SheetOptions): Sheet =>
  tabsByName[tab].sheet(tabInput(readings, options));

/** A sheet as plain lines: cells between bars, for snapshots that are read by people. */
export function sheetText({ summary, notes, sections }: Sheet): string {
  const lines = sections.flatMap(({ title, columns, rows, none }) => [
    ...(title ? [`## ${title}`] : []),
    columns.map((column) => column.title).join(' | '),
    ...(rows.length === 0 ? [`(${none})`] : []),
    ...rows.map(({ cells, tone }) => `${cells.join(' | ')}${tone ? `   [${tone}]` : ''}`),
  ]);
  return [summary, ...notes.map(({ label, text }) => `! ${label ?? ''} ${text}`), ...lines].join('\n');
}

async function* eachOf(lines: readonly string[]): AsyncIterable<string> {
  yield* lines;
}

/** A source of tabs that has told this of ryzen; what is asked of it is in `asked`. */
export function fakeTabs(readings: Readings) {
  const asked: string[] = [];
  const store = createStore<TabsState>()(() => ({ address: ryzen, readings }));
  const source: TabsSource = {
    ...fakeSources().tabs,
    getState: store.getState,
    subscribe: store.subscribe,
    want: (wanted) => asked.push(wanted === null ? 'nothing' : wanted.readings.map(({ reading }) => reading).join(' ')),
    again: () => asked.push('again'),
    async readFile(_, path) {
      asked.push(`read ${path}`);
      return { lines: eachOf([`this stands in ${path}`]) };
    },
    command: (command, node) => ({ program: 'talosctl', command, endpoint: ryzen, node }),
  };
  return {
    source,
    asked,
    notify: (more: Readings) => store.setState((state) => ({ readings: { ...state.readings, ...more } })),
  };
}

const keyToTab: Readonly<Partial<Record<TabName, string>>> = {
  overview: '1',
  services: '2',
  disks: '3',
  processes: '4',
  containers: '5',
  etcd: '6',
  network: '7',
  configuration: '8',
  files: '9',
  images: '0',
  diagnostics: '0\t',
  resources: '0\t\t',
  events: '0\t\t\t',
  security: '0\t\t\t\t',
};

/** The whole screen with ryzen's node screen open on a tab. */
export async function renderTab(
  tab: TabName,
  readings: Readings,
  { state = states.healthy as ClusterState, ...options }: AppFrameOptions & { state?: ClusterState } = {},
): Promise<AppFrame & { readonly tabs: ReturnType<typeof fakeTabs> }> {
  const fake = fakeTabs(readings);
  const app = await renderApp(state, { ...options, sources: { tabs: fake.source, ...options.sources } });
  await app.press('\r');
  for (const key of keyToTab[tab] ?? '') await app.press(key);
  return { ...app, tabs: fake };
}
