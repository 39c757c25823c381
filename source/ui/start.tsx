import chalk from 'chalk';
import { render } from 'ink';
import type { CustomKeysByAction } from '../domain/base/custom-keys.ts';
import type { LogArchive } from '../domain/logs/archive.ts';
import type { LogTarget } from '../domain/logs/container-selection.ts';
import type { DataSource } from '../state/data-source.ts';
import type { InkTerminal } from '../terminal/ink-terminal.ts';
import { type TerminalOutput, watchResize } from '../terminal/output.ts';
import { guardUnterminatedPaste } from '../terminal/paste-guard.ts';
import { unmountInk } from '../terminal/restore.ts';
import {
  createSuspension,
  createSuspensionEffects,
  type SuspendTerminal,
  type Suspension,
} from '../terminal/suspend.ts';
import { createThrottledStore } from '../terminal/throttled-store.ts';
import { App } from './app.tsx';
import type { PageSources } from './core/data-sources.ts';
import type {
  ContainerReader,
  DeploySession,
  HostedLogReader,
  LineExporter,
  PracticeFaults,
  Screen,
  UpgradeSource,
} from './core/screen.ts';
import { type ClusterSource, type LogsSource, StoresProvider } from './core/stores.tsx';
import { createScreen } from './create-screen.ts';
import { createMouseHandler } from './keys/handle-mouse.ts';
import { parseRememberedView, type RememberedView, reopenPage, toRememberedView } from './remembered-view.ts';
import { syncWindowTitle } from './window-title.ts';

/** New data is rendered at most this often, and no faster than the terminal is painted (terminal/paint-throttle.ts). */
const minRenderIntervalMs = 100;

/** This interval applies while more log lines arrive than fit on the screen, because nobody can read them. */
const logFloodIntervalMs = 500;

/** After `idleTimeoutMs` without a key, the log pane redraws only this often, or a busy log would redraw every second. */
const idleLogIntervalMs = 10_000;
const idleTimeoutMs = 60_000;

/** While the UI is suspended, a resize is retried this often. The timer does not run while the process is stopped. */
const resizeRetryIntervalMs = 100;

/** The first frame has reached the terminal after this delay. */
const firstFrameDelayMs = 50;

export interface StartScreenOptions {
  /** The engine's store, without a rate limit. */
  readonly cluster: ClusterSource;
  /** The log store (without a rate limit), its lines, and the function that requests logs. */
  readonly log: LogsSource;
  readonly archive: LogArchive;
  readonly onShowLogs: (sources: readonly LogTarget[]) => void;
  readonly loadEarlierLines: Screen['loadEarlierLines'];
  readonly readContainers: ContainerReader;
  readonly readHostedLogs?: HostedLogReader | undefined;
  /** Creates the exporter, which uses `handOver` to lend the terminal to another program. */
  readonly exporter: (handOver: SuspendTerminal) => LineExporter;
  /** Null on a real cluster. */
  readonly faults: PracticeFaults | null;
  /** This provides the wizard's plans. Its survey has no rate limit. */
  readonly upgrade: UpgradeSource;
  /** The data sources of the pages, without a rate limit. */
  readonly sources: PageSources;
  readonly terminal: InkTerminal;
  readonly output: TerminalOutput;
  readonly warnings: readonly string[];
  /** If this is set, the screen shows a deployment instead of a cluster. */
  readonly deploy?: DeploySession;
  readonly keys: CustomKeysByAction;
  /** The view saved by the previous session, as read from the file and not yet validated. */
  readonly remembered: Readonly<Record<string, unknown>>;
  readonly colours: boolean;
  readonly mouse: boolean;
  /** Runs while the terminal is handed over. */
  readonly onLogIn?: () => Promise<unknown>;
  readonly testNotification?: Screen['testNotification'];
  readonly onRefresh: () => void;
  readonly onQuit: () => void;
  /** Called for an uncaught error while rendering. Ink has already closed the screen by then. */
  readonly onCrash: (error: unknown) => void;
}

/** Ink uses the alternate screen and full frames, regardless of any CI variable. */
export function buildInkOptions({ stdin, stdout }: Pick<InkTerminal, 'stdin' | 'stdout'>) {
  // Ink always draws with the sixteen colours. The theme decides what the terminal gets (terminal/theme.ts).
  chalk.level = 1;
  return {
    stdin,
    stdout,
    alternateScreen: true,
    exitOnCtrlC: false,
    // Our own painter finds the changes and limits the frame rate, so that a key press never waits for the previous
    // frame.
    incrementalRendering: false,
    interactive: true,
    maxFps: 120,
  };
}

/** The getter returns how long to wait before drawing the logs again, based on the number of new lines. */
function createLogIntervalGetter(
  archive: LogArchive,
  rows: () => number,
  defaultMs: () => number,
  isIdle: () => boolean,
): () => number {
  let painted = archive.arrived;
  return () => {
    const newLines = archive.arrived - painted;
    painted = archive.arrived;
    if (isIdle()) return idleLogIntervalMs;
    return newLines > rows() ? logFloodIntervalMs : defaultMs();
  };
}

/** Drops the throttled store's `close`, so that it does not overwrite the source's own, unrelated `close`. */
const toPlainSource = <S,>({ getState, subscribe }: DataSource<S>): DataSource<S> => ({ getState, subscribe });

/** Limits how often each source is drawn, and pauses while the terminal accepts no output. */
function createRenderGates(options: StartScreenOptions) {
  let usedAt = performance.now();
  let isLogFull = false;
  const isLogIdle = (): boolean => !isLogFull && performance.now() - usedAt > idleTimeoutMs;
  const gateOptions = {
    isOpen: options.output.isDrained,
    onceOpen: options.output.onceDrained,
  };
  const intervalMs = (): number => Math.max(minRenderIntervalMs, options.terminal.paintIntervalMs());
  const throttle = <S,>(source: DataSource<S>, minimumIntervalMs = intervalMs) =>
    createThrottledStore(source, { ...gateOptions, minimumIntervalMs });
  const cluster = throttle(options.cluster);
  const log = throttle(
    options.log,
    createLogIntervalGetter(options.archive, () => options.terminal.stdout.rows, intervalMs, isLogIdle),
  );
  const survey = throttle(options.upgrade.survey);
  const run = throttle(options.upgrade.run);
  const actions = throttle(options.sources.actions);
  const doctor = throttle(options.sources.doctor);
  const timeline = throttle(options.sources.timeline);
  // The support bundle's progress bars change often.
  const support = throttle(options.sources.files.support);
  const tabs = throttle(options.sources.tabs);
  const drift = throttle(options.sources.drift);
  const gates = { cluster, log, survey, run, actions, doctor, timeline, support, tabs, drift };
  function endRest(isFull = isLogFull): void {
    const wasIdle = isLogIdle();
    usedAt = performance.now();
    isLogFull = isFull;
    if (wasIdle) log.hurry();
  }
  return {
    ...gates,
    endRest,
    /** A change to the view counts as a key press and ends the log's idle state. */
    follow: (view: Screen['view']) => void view.subscribe((state) => endRest(state.log.isFull)),
    close() {
      for (const gate of Object.values(gates)) gate.close();
    },
  };
}

type RunSource = StartScreenOptions['upgrade']['run'];

/** A choice shows at once. Otherwise a slow terminal would keep offering it for seconds. */
function throttleRun(run: RunSource, gate: ReturnType<typeof createRenderGates>['run']): RunSource {
  return {
    ...run,
    ...gate,
    choose(...choice) {
      const result = run.choose(...choice);
      gate.hurry();
      return result;
    },
  };
}

/** Returns the same sources, with their updates limited to the screen's render rate. */
function throttlePageSources(
  sources: StartScreenOptions['sources'],
  gates: ReturnType<typeof createRenderGates>,
): StartScreenOptions['sources'] {
  const { files } = sources;
  return {
    ...sources,
    actions: { ...sources.actions, ...toPlainSource(gates.actions) },
    doctor: { ...sources.doctor, ...toPlainSource(gates.doctor) },
    timeline: { ...sources.timeline, ...toPlainSource(gates.timeline) },
    tabs: { ...sources.tabs, ...toPlainSource(gates.tabs) },
    drift: { ...sources.drift, ...toPlainSource(gates.drift) },
    files: {
      ...files,
      support: { ...files.support, ...toPlainSource(gates.support) },
    },
  };
}

/** Turns mouse tracking on and off as `hasMouse` changes. Returns a function that unsubscribes. */
function syncMouseTracking(screen: Screen, terminal: InkTerminal, isOn: boolean): () => void {
  const handleMouse = createMouseHandler(screen);
  const stop = screen.view.subscribe(({ hasMouse }, before) => {
    if (hasMouse !== before.hasMouse) terminal.listenToMouse(hasMouse ? handleMouse : null);
  });
  screen.view.setState({ hasMouse: isOn });
  return stop;
}

/** A timer must not act on a screen that has closed. */
function createTimers() {
  const pending = new Set<() => void>();
  function later(ms: number, callback: () => void): () => void {
    const timer = setTimeout(() => {
      pending.delete(cancel);
      callback();
    }, ms);
    function cancel(): void {
      clearTimeout(timer);
      pending.delete(cancel);
    }
    pending.add(cancel);
    return cancel;
  }
  function cancelAll(): void {
    for (const cancel of pending) cancel();
  }
  return { later, cancelAll };
}

function repaintAllCells(terminal: InkTerminal): void {
  terminal.forget();
  terminal.repaint();
}

export interface ScreenHandle {
  /** Closes the screen. The engine keeps running. */
  readonly close: () => Promise<void>;
  /** Returns the part of the view to restore at the next start. */
  readonly view: () => RememberedView;
}

export function startScreen(options: StartScreenOptions): ScreenHandle {
  const { terminal, output, warnings, colours, sources, onRefresh, onQuit, onCrash } = options;
  const { stdin, stdout } = terminal;
  const gates = createRenderGates(options);
  const { cluster, log } = gates;
  const { page = null, node = null, ...start } = parseRememberedView(options.remembered);
  const timers = createTimers();
  let suspension: Suspension | null = null;
  const screen = createScreen({
    cluster,
    log,
    archive: options.archive,
    showLogs: options.onShowLogs,
    loadEarlierLines: options.loadEarlierLines,
    readContainers: options.readContainers,
    readHostedLogs: options.readHostedLogs,
    exporter: options.exporter(async (callback) => suspension?.handOver(callback)),
    faults: options.faults,
    upgrade: { ...options.upgrade, survey: gates.survey, run: throttleRun(options.upgrade.run, gates.run) },
    sources: throttlePageSources(sources, gates),
    warnings,
    deploy: options.deploy ?? null,
    keys: options.keys,
    start,
    size: () => ({ columns: stdout.columns, rows: stdout.rows }),
    now: Date.now,
    later: timers.later,
    refresh: onRefresh,
    logIn: () => void suspension?.handOver(async () => void (await options.onLogIn?.())),
    quit: onQuit,
    suspend: () => void suspension?.suspend(),
    repaint: () => repaintAllCells(terminal),
    nextTheme: terminal.nextTheme,
    testNotification: options.testNotification ?? null,
  });

  gates.follow(screen.view);

  const app = (
    <StoresProvider cluster={cluster} log={log} reader={screen.reader} view={screen.view}>
      <App
        screen={screen}
        colours={colours}
        onSuspender={(suspend) => {
          suspension ??= createSuspension(
            (callback) => terminal.lend(() => suspend(callback)),
            createSuspensionEffects(output.onceDrained),
          );
        }}
      />
    </StoresProvider>
  );
  const instance = render(app, buildInkOptions(terminal));
  const pasteGuard = guardUnterminatedPaste(stdin);
  instance.waitUntilExit().catch(onCrash);

  let isOpen = true;
  const repaint = (): void => {
    if (!isOpen) return;
    // While suspended, another program has the terminal. Apply the new size when it returns.
    if (suspension?.isSuspended()) {
      setTimeout(repaint, resizeRetryIntervalMs);
      return;
    }
    screen.syncLogs();
    terminal.repaint();
  };
  const restoreTitle = syncWindowTitle(screen, cluster, terminal.setTitle);
  const stopMouse = syncMouseTracking(screen, terminal, options.mouse);
  terminal.listenToFocus((hasFocus) => {
    sources.meters.setFocus(hasFocus);
    if (hasFocus) gates.endRest();
  });
  const stopWatching = watchResize(terminal.forget, repaint);
  // The remembered page reopens only after the first frame, which shows the nodes and must not wait for a page.
  setTimeout(() => isOpen && reopenPage(screen, { page, node }, cluster.subscribe), firstFrameDelayMs);

  return {
    view: () => toRememberedView(screen.view.getState()),
    async close() {
      isOpen = false;
      pasteGuard.stop();
      restoreTitle();
      stopMouse();
      terminal.listenToFocus(null);
      stopWatching();
      suspension?.close();
      timers.cancelAll();
      gates.close();
      sources.tabs.want(null);
      screen.reader.stop();
      await unmountInk(instance);
    },
  };
}
