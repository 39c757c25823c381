import module from 'node:module';
import { setTimeout as delay, setImmediate } from 'node:timers/promises';
import { getHostEnv } from '../../config/paths.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import type { ContextOptions } from '../../program/contexts/contexts.ts';
import { hasOtherContexts } from '../../program/contexts/other-contexts.ts';
import type { Engine } from '../../program/engine.ts';
import { prefetchStartupCalls, type StartupPrefetch } from '../../program/first-calls.ts';
import { offerLogins } from '../../program/jump/log-in.ts';
import type { FirstPage, ProgramOptions } from '../../program/program-options.ts';
import { type RememberedCluster, readRememberedCluster, saveRememberedCluster } from '../../program/remembered-file.ts';
import { type RememberedNodes, toSavedNodeNames } from '../../program/remembered-nodes.ts';
import { speedUpWhenBusy } from '../../program/save-memory.ts';
import { getInitialNodes } from '../../program/transport.ts';
import { parseInitialNodeStates } from '../../talosctl/parse/json-stream.ts';
import { makeTemporaryFolder } from '../../talosctl/private-file.ts';
import type { InkTerminal } from '../../terminal/ink-terminal.ts';
import { enterAltScreenSequence } from '../../terminal/painter/ink-writes.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { ScreenHandle } from '../../ui/start.tsx';
import type { StartNotifyingOptions } from '../shared/notify.ts';
import { drawPlaceholderFrame, maxStateWaitMs } from './early-start.ts';
import type { ViewTerminal } from './terminal.ts';

interface NotificationContext extends Pick<StartNotifyingOptions, 'run' | 'actions'> {
  readonly setup: ClusterSetup;
  readonly engine: Engine;
  readonly shutdown: Pick<Shutdown, 'onCleanUp'>;
}

/** Starts the notifications. Resolves to a function that sends a test. */
async function startNotifications(
  { keyPressedAt }: InkTerminal,
  { setup, engine, shutdown, run, actions }: NotificationContext,
): Promise<() => Promise<string>> {
  const { startNotifying } = await import('../shared/notify.ts');
  const options: StartNotifyingOptions = {
    settings: setup.settings.notify,
    isPractice: setup.faults !== null,
    hasOtherContexts: hasOtherContexts(setup.settings),
    cluster: engine.store,
    incidents: engine.incidents,
    run,
    actions,
    typedAt: keyPressedAt,
    write: (sequence) => process.stdout.write(sequence),
  };
  return startNotifying(options, shutdown);
}

interface PlaceholderOptions {
  readonly prefetch: StartupPrefetch | null;
  readonly remembered: RememberedNodes;
  readonly taken: ViewTerminal;
  /** True if the first placeholder frame has already been drawn. */
  readonly isDrawn: boolean;
}

/**
 * Shows the nodes while the screen loads, and adds their status as soon as they report it.
 * Call `stop` once the screen has loaded.
 */
async function showPlaceholder({ settings }: ClusterSetup, placeholder: PlaceholderOptions) {
  const { prefetch: initialRequests, remembered, taken: viewTerminal, isDrawn } = placeholder;
  const picture = { context: settings.context ?? '', nodes: getInitialNodes(settings).nodes, remembered };
  if (!isDrawn) drawPlaceholderFrame(viewTerminal, { ...picture, states: new Map() });
  let isOver = false;
  let content: Parameters<typeof drawPlaceholderFrame>[1] = { ...picture, states: new Map() };
  function draw(more: Partial<typeof content>): void {
    content = { ...content, ...more };
    if (!isOver) drawPlaceholderFrame(viewTerminal, content);
  }
  const drawStates = async (): Promise<void> => {
    // An error can be ignored here, because the engine gets the same error when it makes the call.
    const response = await initialRequests?.machineStatus.catch(() => null);
    const states = parseInitialNodeStates(response?.stdout ?? '');
    if (states.size > 0) draw({ states });
  };
  // If a frame is already drawn, `startFromLastLaunch` has waited for the states, so there is no second wait.
  await Promise.race([drawStates(), delay(isDrawn ? 0 : maxStateWaitMs)]);
  return {
    async addVerdicts({ store }: Engine): Promise<void> {
      const verdicts = await (await import('../../program/engine.ts')).awaitFirstVerdicts(store);
      if (verdicts.size > 0) draw({ verdicts });
    },
    stop(): void {
      isOver = true;
    },
  };
}

/** Starts the first talosctl calls while the program loads. Returns null with a jump host, which paces calls itself. */
export const sendInitialRequests = async ({ transport, settings }: ClusterSetup): Promise<StartupPrefetch | null> =>
  transport.link === null ? prefetchStartupCalls(transport, settings) : null;

interface LiveViewContext {
  readonly program: ProgramOptions;
  readonly viewTerminal: ViewTerminal;
  readonly shutdown: Shutdown;
}

interface ClusterToShow {
  readonly setup: ClusterSetup;
  /** The initial requests, or null if they have not been sent yet. */
  readonly prefetch: StartupPrefetch | null;
  readonly first: FirstPage | null;
  /** The state of the placeholder frame that lists the nodes while the screen loads. */
  readonly picture: 'none' | 'wanted' | 'drawn';
  /** Set if the user switched here from another cluster. Such a cluster is not recorded for the next start. */
  readonly isSwitched?: true;
  readonly warnings: readonly string[];
}

/** Restores the last session's view, except for what the command line overrides. */
const getInitialViewState = (
  { view }: RememberedCluster,
  { flags }: ProgramOptions,
  { first, isSwitched }: ClusterToShow,
): Readonly<Record<string, unknown>> => ({
  ...view,
  ...(flags.nodes?.length && !isSwitched && { filter: '' }),
  ...(first !== null && { page: null }),
});

/** Saves the node names and the view for the next start. */
const saveViewState = (
  { store }: Engine,
  { stateFolder, settings }: ClusterSetup,
  before: RememberedNodes,
  view: object,
): Promise<void> =>
  saveRememberedCluster(stateFolder, settings, { names: toSavedNodeNames(store.getState(), Date.now()), before, view });

async function startViewEngine(
  { setup, prefetch: initialRequests, isSwitched }: ClusterToShow,
  remembered: RememberedNodes,
  { program, shutdown, viewTerminal }: LiveViewContext,
): Promise<Engine> {
  const { startEngine } = await import('../../program/engine.ts');
  const { buildStartCacheEntry, saveStartCacheEntry } = await import('../../program/save-start.ts');
  const transport = initialRequests?.transport ?? setup.transport;
  const engine = startEngine({ ...setup, transport, remembered, keepUpdated: true, showsHealth: true });
  const isNoted = setup.faults === null && !isSwitched;
  const start = isNoted ? buildStartCacheEntry(getHostEnv(), program.flags, setup.settings, setup.transport) : null;
  engine.beforeStop(async () => {
    if (start) await saveStartCacheEntry(start, toSavedNodeNames(engine.store.getState(), Date.now()));
  });
  const { onKeyPress } = viewTerminal.terminal;
  const stops = [onKeyPress(engine.client.pace.noteKeyPress)];
  if (!program.contexts) stops.push(speedUpWhenBusy(engine.store, onKeyPress));
  for (const stop of stops) engine.beforeStop(async () => stop());
  shutdown.stopOnExit(engine);
  return engine;
}

/** Lets the nodes' responses be processed, and frees the megabytes of cached code that Node would keep until exit. */
function endLoadingStage(): Promise<void> {
  module.flushCompileCache?.();
  return setImmediate();
}

/** The other contexts of `--context` stay in the background, and send their own notifications. */
const keepOtherContexts = (
  { settings }: ClusterSetup,
  { program, viewTerminal }: LiveViewContext,
): Pick<ContextOptions, 'kept' | 'onKept'> => ({
  kept: (program.contexts ?? []).filter((name) => name !== settings.context),
  onKept(engine, setup) {
    const shutdown = { onCleanUp: (_phase: unknown, run: () => unknown) => engine.beforeStop(async () => void run()) };
    void startNotifications(viewTerminal.terminal, { setup, engine, run: null, actions: null, shutdown });
  },
});

const getLogReaders = ({ logTail, readContainers, readHostedLogs }: Engine) => ({
  loadEarlierLines: logTail.loadEarlier,
  readContainers,
  readHostedLogs,
});

/** `onContext` is called when the user chooses another cluster. */
async function showCluster(
  cluster: ClusterToShow,
  viewContext: LiveViewContext,
  onContext: (context: string) => void,
): Promise<void> {
  const { setup, first, picture } = cluster;
  const { viewTerminal, shutdown } = viewContext;
  const remembered = readRememberedCluster(setup.stateFolder, setup.settings);
  const placeholder = {
    prefetch: cluster.prefetch,
    remembered: remembered.nodes,
    taken: viewTerminal,
    isDrawn: picture === 'drawn',
  };
  const shown = picture === 'none' ? null : await showPlaceholder(setup, placeholder);
  const initialRequests = cluster.prefetch ?? (await sendInitialRequests(setup));
  const engine = await startViewEngine({ ...cluster, prefetch: initialRequests }, remembered.nodes, viewContext);
  await shown?.addVerdicts(engine);
  await endLoadingStage();
  const {
    openUpgradeServices,
    openPageSources,
    createExporter,
    startForegroundJob,
    startForegroundProgram,
    startReleaseRefresh,
    syncReleasesToStore,
  } = await import('./sources.ts');
  await endLoadingStage();
  const { startScreen, formatViewExitMessage } = await import('./screen.ts');
  await endLoadingStage();
  const opened = openUpgradeServices(engine, setup, first !== null && 'upgrade' in first ? first.upgrade : null);
  const { upgrade, warnings } = opened;
  const stops = [syncReleasesToStore(engine.store, setup), startReleaseRefresh(setup)];
  for (const stop of stops) engine.beforeStop(async () => stop());
  shown?.stop();
  const sources = openPageSources(engine, setup, opened, {
    onChosen: onContext,
    ...keepOtherContexts(setup, viewContext),
  });
  const { link } = setup.transport;
  const logIn = offerLogins(link);
  const screen: ScreenHandle = startScreen({
    ...viewTerminal,
    cluster: engine.store,
    log: engine.log,
    archive: engine.archive,
    onShowLogs: engine.logTail.show,
    ...getLogReaders(engine),
    exporter: (handOver) => {
      const takeAway = createExporter({
        places: getHostEnv(),
        makeFolder: makeTemporaryFolder,
        start: link ? startForegroundJob : startForegroundProgram,
        write: (sequence) => process.stdout.write(sequence),
        handOver: (callback) => shutdown.withInterruptsIgnored(() => handOver(callback)),
      });
      // A pager that uses the terminal must end before the screen does.
      shutdown.onCleanUp('screen', takeAway.close);
      return takeAway;
    },
    faults: setup.faults,
    upgrade,
    sources,
    // An expired certificate needs no warning here, because the header shows it.
    warnings: [...cluster.warnings, ...setup.settings.warnings, ...warnings],
    keys: setup.settings.keys,
    remembered: getInitialViewState(remembered, viewContext.program, cluster),
    mouse: setup.settings.mouse,
    onLogIn: async () => logIn && shutdown.withInterruptsIgnored(logIn),
    testNotification: () => notifying.then((sendTest) => sendTest()),
    onRefresh() {
      link?.retry();
      engine.feed.refresh();
    },
    onQuit() {
      // A practice cluster and its run end with the program, so there is nothing to report.
      const message =
        setup.faults === null
          ? formatViewExitMessage(setup, engine.store.getState(), upgrade.run, sources.recovery)
          : null;
      shutdown.begin({ kind: 'quit', exitCode: exitCodes.healthy, message });
    },
    onCrash: (error) => shutdown.begin({ kind: 'bug', error }),
  });
  engine.beforeStop(() => saveViewState(engine, setup, remembered.nodes, screen.view()));
  shutdown.onCleanUp('screen', screen.close);
  const { run } = upgrade;
  const notifying = startNotifications(viewTerminal.terminal, {
    setup,
    engine,
    run,
    actions: sources.actions,
    shutdown,
  });
  await notifying;
}

/** Opens another talosconfig context. On failure, reopens the current one with a warning. @throws AppError */
async function openOtherContext({ others, settings }: ClusterSetup, context: string): Promise<ClusterToShow> {
  const cluster = { prefetch: null, first: null, picture: 'wanted', isSwitched: true, warnings: [] } as const;
  try {
    return { ...cluster, setup: await others.open(context) };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    const reason = sanitizeLine(`${context} could not be opened: ${error.message}`);
    return { ...cluster, setup: await others.open(settings.context ?? ''), warnings: [reason] };
  }
}

/** Shows one cluster at a time until the user quits. Each is shut down fully before the next is opened. */
export async function showClusters(first: ClusterToShow, viewContext: LiveViewContext): Promise<void> {
  const { shutdown, viewTerminal } = viewContext;
  for (let cluster = first; ;) {
    const { setup } = cluster;
    const chosen = Promise.withResolvers<string>();
    const endPart = shutdown.startScope();
    shutdown.onCleanUp('files', setup.leave);
    await showCluster(cluster, viewContext, chosen.resolve);
    const context = await chosen.promise;
    // This returns to the alternate screen, so that the shell is not shown while the next cluster opens.
    shutdown.onCleanUp('screen', () => viewTerminal.terminal.stdout.write(enterAltScreenSequence));
    await endPart();
    cluster = await openOtherContext(setup, context);
  }
}
