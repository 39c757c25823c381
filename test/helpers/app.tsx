import { createStore } from 'zustand/vanilla';
import type { CustomKeysByAction } from '../../source/domain/base/custom-keys.ts';
import { createLogArchive, type LogArchive } from '../../source/domain/logs/archive.ts';
import { formatSelection } from '../../source/domain/logs/container-selection.ts';
import { getLogSourceKey, type LogSource } from '../../source/domain/logs/source.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { createLogStore } from '../../source/state/logs/log-tail.ts';
import type { FollowedLog } from '../../source/state/logs/track.ts';
import { selectNodes } from '../../source/state/selectors.ts';
import { App } from '../../source/ui/app.tsx';
import type { PageSources } from '../../source/ui/core/data-sources.ts';
import type {
  ContainerReader,
  DeploySession,
  LineExporter,
  PracticeFaults,
  Screen,
  UpgradeSource,
} from '../../source/ui/core/screen.ts';
import { StoresProvider } from '../../source/ui/core/stores.tsx';
import type { ViewState } from '../../source/ui/core/view-state.ts';
import { createScreen } from '../../source/ui/create-screen.ts';
import { appendLines } from './log-lines.ts';
import { readAt } from './nodes.ts';
import { type Frame, renderFrame } from './render.tsx';
import { fakeSources } from './sources.ts';
import { fakeUpgrade, planFor } from './upgrade.ts';

export interface AppFrame extends Frame {
  readonly screen: Screen;
  readonly archive: LogArchive;
  /** What the keys asked for: refresh, quit, suspend; and what was taken away. */
  readonly asked: readonly string[];
  /** The logs that were wanted, as "ADDRESS NAME", joined by commas; "none". */
  readonly logs: readonly string[];
  show(state: ClusterState): void;
  /** Lines come to this log, as from a follower. */
  showLines(source: LogSource, lines: readonly string[]): void;
  /** So much time goes by, for everything that waits for it; a step that ends later than that does not. */
  elapse(ms: number): Promise<void>;
  /** How it stands with a log. */
  showStatus(source: LogSource, status: FollowedLog['status'], error?: string): void;
}

export interface AppFrameOptions {
  readonly columns?: number;
  readonly rows?: number;
  readonly warnings?: readonly string[];
  /** The user's own keys. */
  readonly keys?: CustomKeysByAction;
  /** What the user had at the last time. */
  readonly start?: Partial<ViewState>;
  readonly faults?: PracticeFaults;
  readonly readContainers?: ContainerReader;
  readonly exporter?: Partial<LineExporter>;
  readonly loadEarlierLines?: Screen['loadEarlierLines'];
  readonly memoryBytes?: number;
  readonly upgrade?: UpgradeSource;
  readonly sources?: Partial<PageSources>;
  readonly deploy?: DeploySession;
}

const nameOf = ({ address, name }: LogSource): string => `${address} ${name}`;

async function gathered(lines: AsyncIterable<string>): Promise<readonly string[]> {
  const all: string[] = [];
  for await (const line of lines) all.push(line);
  return all;
}

function strictTakeAway(asked: string[]): LineExporter {
  return {
    folder: '~/a-long-name/of-a-folder/talos',
    copy: async (text, what) => {
      asked.push(`copy ${text}`);
      return what === undefined ? 'copied' : `copied ${what}`;
    },
    save: async (path, lines) => {
      asked.push(`save ${path}: ${(await gathered(lines)).join('|')}`);
      return { sentence: `saved ${path}` };
    },
    open: async (program, lines, title) => {
      asked.push(`${program} ${title}: ${(await gathered(lines)).join('|')}`);
      return null;
    },
    revise: async (lines, fileName) => {
      asked.push(`revise ${fileName}: ${lines.join('|')}`);
      return { saved: null, problem: null };
    },
    edit: async (path, line) => {
      asked.push(`edit ${path}:${line}`);
      return null;
    },
  };
}

interface Timer {
  readonly at: number;
  readonly callback: () => void;
}

/** Time that goes by only when it is told to. */
function createClock() {
  let now = readAt;
  let timers: readonly Timer[] = [];
  return {
    get now() {
      return now;
    },
    later(ms: number, callback: () => void) {
      const timer = { at: now + ms, callback };
      timers = [...timers, timer];
      return () => {
        timers = timers.filter((one) => one !== timer);
      };
    },
    pass(ms: number) {
      now += ms;
      const due = timers.filter(({ at }) => at <= now);
      timers = timers.filter((one) => !due.includes(one));
      for (const { callback } of due) callback();
    },
  };
}

/** The whole screen on a state, at a size. */
export async function renderApp(state: ClusterState, options: AppFrameOptions = {}): Promise<AppFrame> {
  const { columns = 120, rows = 40, warnings = [], faults = null } = options;
  const cluster = createStore<ClusterState>()(() => state);
  const log = createLogStore();
  const archive = createLogArchive(options.memoryBytes ?? 1_000_000);
  const asked: string[] = [];
  const logs: string[] = [];
  const clock = createClock();
  const tell = () => log.setState({ version: archive.version });
  const screen = createScreen({
    cluster,
    log,
    archive,
    showLogs: (targets) => {
      const sources = targets.filter((target) => target.kind !== 'selection');
      const names = targets.map((target) => (target.kind === 'selection' ? formatSelection(target) : nameOf(target)));
      logs.push(names.join(', ') || 'none');
      for (const ring of archive.rings) {
        if (!sources.some((source) => getLogSourceKey(source) === getLogSourceKey(ring.source)))
          archive.close(ring.source);
      }
      for (const source of sources) archive.open(source);
      log.setState({
        version: archive.version,
        sources: sources.map((source) => ({ source, status: 'starting', error: null })),
      });
    },
    loadEarlierLines: options.loadEarlierLines ?? (() => null),
    readContainers: options.readContainers ?? (async () => []),
    exporter: { ...strictTakeAway(asked), ...options.exporter },
    faults,
    upgrade: options.upgrade ?? fakeUpgrade((chosen) => planFor(selectNodes(cluster.getState().nodes), chosen)),
    sources: fakeSources(options.sources),
    warnings,
    deploy: options.deploy ?? null,
    keys: options.keys ?? {},
    start: options.start ?? {},
    now: () => clock.now,
    later: clock.later,
    size: () => ({ columns, rows }),
    refresh: () => asked.push('refresh'),
    quit: () => asked.push('quit'),
    suspend: () => asked.push('suspend'),
    repaint: () => asked.push('repaint'),
    nextTheme: () => 'dark',
  });
  const frame = await renderFrame(
    <StoresProvider cluster={cluster} log={log} reader={screen.reader} view={screen.view}>
      <App screen={screen} colours={false} onSuspender={() => {}} />
    </StoresProvider>,
    { columns, rows },
  );
  const setStatus = (source: LogSource, status: FollowedLog['status'], error: string | null) =>
    log.setState(({ sources }) => ({
      version: archive.version,
      sources: sources.map((one) =>
        getLogSourceKey(one.source) === getLogSourceKey(source) ? { source, status, error } : one,
      ),
    }));
  return {
    ...frame,
    screen,
    archive,
    asked,
    logs,
    show: (next) => cluster.setState(next, true),
    showLines: (source, lines) => {
      appendLines(archive, source, lines);
      setStatus(source, 'following', null);
      tell();
    },
    elapse: async (ms) => {
      clock.pass(ms);
      await frame.press('');
    },
    showStatus: (source, status, error) => setStatus(source, status, error ?? null),
  };
}
