import {
  type CustomKeysByAction,
  setCustomKeys,
  withCustomKeys,
  withFallbackKeys,
} from '../domain/base/custom-keys.ts';
import { isClientSideFailure } from '../domain/base/failure.ts';
import { getLastValue } from '../domain/base/loaded.ts';
import type { LogArchive } from '../domain/logs/archive.ts';
import type { LogTarget } from '../domain/logs/container-selection.ts';
import type { ClusterState } from '../state/cluster.ts';
import { selectLinkLoss } from '../state/link-loss.ts';
import { selectNodeNameLookup, selectNodes } from '../state/selectors.ts';
import { tryOpenActionConfirm } from './actions/commands.ts';
import { pruneNodeMarks } from './actions/marks.ts';
import { certificateExpiryNotice, withRenewKeyHint } from './certificate/certificate-page.ts';
import type { PageSources } from './core/data-sources.ts';
import { deployPageNames, hasOwnAnswer, isListWithAnswer, isTabPage } from './core/page-names.ts';
import type {
  ContainerReader,
  DeploySession,
  HostedLogReader,
  LineExporter,
  PracticeFaults,
  Screen,
  UpgradeSource,
} from './core/screen.ts';
import { sortServicesForPane } from './core/services.ts';
import type { ClusterSource, LogsSource } from './core/stores.tsx';
import {
  createViewStore,
  getCursorIndex,
  getFocus,
  type KeyboardFocus,
  type ViewState,
  type ViewStore,
} from './core/view-state.ts';
import { createDeployPromptAdapter } from './deploy/commands.ts';
import {
  getDialogTextHeight,
  type LayoutWithInput,
  layoutScreen,
  minRowsForExplanation,
  type ScreenLayoutInput,
} from './format/layout.ts';
import {
  countDesiredTableRows,
  listFilterNotices,
  selectNodeAddresses,
  selectVisibleNodes,
} from './format/node-rows.ts';
import { defaultBindings, findBinding } from './keys/keymap.ts';
import { seekFirstMatch } from './logs/fields.ts';
import { selectedLineDetailLines } from './logs/log-line.tsx';
import { createEarlierLinesSync } from './logs/look-back.ts';
import { listLogChoices, searchLogChoices } from './logs/picker.ts';
import { createLogReader } from './logs/reader.ts';
import { createLogSync } from './logs/sync-followed-logs.ts';
import { isLogInBackground } from './logs/warnings-view.ts';
import { buildLogPaneLayout, getLogWindowSize } from './logs/window.ts';
import { createProblemFollower } from './overview/follow-problems.ts';
import { getSoleControlPlaneNotice, listPlannedOutages, selectRunOutage } from './overview/planned-outage.ts';
import { selectExplanation } from './overview/select-explanation.ts';
import { isErrorNotice, listPendingBootNotices, noticeLines, pickTableNote } from './overview/table-note.ts';
import { openPage } from './pages/commands.ts';
import { createTypeAheadGuard } from './pages/key-hold.ts';
import { getActiveRunNode } from './pages/run-view.ts';
import { createPlanReader, goToWizardPage } from './pages/upgrade-view.ts';
import { getRestoreNotice, subscribeToRecovery } from './recovery/commands.ts';
import { openFaultPicker } from './rehearsal/bindings.ts';
import { pageDefinitionsByName } from './router/registry.ts';
import { openNodeConfirmIfReady } from './run/commands.ts';
import { createPromptGuard, type PromptGuard } from './run/prompt-guard.ts';
import { helpDialogLines } from './screens/help.tsx';
import { buildTabReadRequest } from './tabs/tab-state.ts';
import { openWizardFromArgs } from './upgrade/commands.ts';
import { continueTowardsGoal } from './upgrade/goal.ts';
import { startBlockerRechecks } from './upgrade/recheck-blockers.ts';

/** When a node's address changes, this moves its selection, mark, open screen and chosen logs to the new address. */
function remapMovedAddresses(screen: Screen): void {
  const { moved, nodes } = screen.cluster();
  const { selected, marked, node, log } = screen.view.getState();
  const { picked } = log;
  const hasMoved = (address: string | null): boolean =>
    address !== null && nodes.byId[address] === undefined && moved[address] !== undefined;
  const logAddresses = picked?.flatMap((target) => (target.kind === 'selection' ? [] : target.address)) ?? [];
  if (![selected, node.address, ...marked, ...logAddresses].some(hasMoved)) return;
  const now = (address: string): string => (hasMoved(address) ? (moved[address] ?? address) : address);
  screen.view.setState({
    selected: selected === null ? null : now(selected),
    marked: marked.map(now),
    node: node.address === null ? node : { ...node, address: now(node.address) },
    log: {
      ...log,
      picked:
        picked?.map((target) => (target.kind === 'selection' ? target : { ...target, address: now(target.address) })) ??
        null,
    },
  });
}

/** A note replaces the key hints in the footer for this long. */
const getNoteDurationMs = (note: string): number => 4000 + 50 * note.length;

/** Hides each note after a while. A key press hides it earlier. */
function autoHideNotes({ view, later }: Pick<Screen, 'view' | 'later'>): void {
  let cancel = (): void => {};
  view.subscribe(({ note }, before) => {
    if (note === before.note) return;
    cancel();
    cancel = note === null ? () => {} : later(getNoteDurationMs(note), () => view.setState({ note: null }));
  });
}

export interface ScreenOptions {
  readonly cluster: ClusterSource;
  readonly log: LogsSource;
  readonly archive: LogArchive;
  readonly showLogs: (sources: readonly LogTarget[]) => void;
  readonly loadEarlierLines: Screen['loadEarlierLines'];
  readonly readContainers: ContainerReader;
  readonly readHostedLogs?: HostedLogReader | undefined;
  readonly exporter: LineExporter;
  readonly faults: PracticeFaults | null;
  readonly upgrade: UpgradeSource;
  readonly sources: PageSources;
  readonly warnings: readonly string[];
  /** If this is set, the screen shows a deployment instead of a cluster. */
  readonly deploy?: DeploySession | null;
  readonly keys?: CustomKeysByAction;
  /** The view state saved from the previous session. */
  readonly start?: Partial<ViewState>;
  readonly size: () => { readonly columns: number; readonly rows: number };
  /** Returns the current time in ms since the epoch. */
  readonly now: () => number;
  /** Runs a callback once after a delay, and returns a function that cancels it. */
  readonly later: Screen['later'];
  readonly refresh: () => void;
  readonly logIn?: () => void;
  readonly quit: () => void;
  readonly suspend: () => void;
  readonly repaint: () => void;
  readonly nextTheme: () => string;
  readonly testNotification?: Screen['testNotification'];
}

/** The callback runs after pending key presses and timers. */
function scheduleImmediate(callback: () => void): () => void {
  const immediate = setImmediate(callback);
  return () => clearImmediate(immediate);
}

const scanClock = { now: () => performance.now(), later: scheduleImmediate };

/** Redraws the log and looks for the first match again, because the search has scanned more lines. */
function handleSearchProgress(screen: Screen): void {
  screen.view.setState(({ log }) => ({ log: { ...log, scanRevision: log.scanRevision + 1 } }));
  seekFirstMatch(screen);
}

function countDialogLines(screen: Screen, columns: number): number {
  const { dialog } = screen.view.getState();
  if (dialog === 'help') return helpDialogLines(screen, columns).length;
  if (dialog === 'line') return selectedLineDetailLines(screen, columns).length;
  return 0;
}

interface LayoutReaderOptions
  extends Pick<ScreenOptions, 'cluster' | 'size'>,
    Pick<Screen, 'explanation' | 'hasAnswerAbove'> {
  readonly view: ViewStore;
  readonly notice: (state: ClusterState) => string | null;
}

function createLayoutReader({
  cluster,
  size,
  view,
  notice,
  explanation,
  hasAnswerAbove,
}: LayoutReaderOptions): () => LayoutWithInput {
  return () => {
    const { columns, rows } = size();
    const state = cluster.getState();
    const { tableShare, pane, log, filter, sort, filterField } = view.getState();
    const needs: ScreenLayoutInput = {
      columns,
      rows,
      noticeLines: noticeLines(notice(state), columns).length,
      nodes: countDesiredTableRows(state, { filter, sort }, filterField !== null),
      tableShare,
      pane,
      hasFault: explanation() !== null,
      hasAnswerAbove: hasAnswerAbove(),
      isLogFull: log.isFull,
      isLogInBackground: isLogInBackground(view.getState()),
    };
    return { ...layoutScreen(needs), needs };
  };
}

function openInitialPage(screen: Screen): void {
  const { commandLine } = screen.upgrade;
  if (!commandLine) return;
  openWizardFromArgs(screen, commandLine);
  continueTowardsGoal(screen);
  // A practice upgrade starts with the list of faults.
  openFaultPicker(screen);
}

/** Updates the prompt guard, the marks and the followed logs after every change. */
function subscribeToChanges(screen: Screen, { cluster, log, upgrade, sources, later }: ScreenOptions): PromptGuard {
  const { view, syncLogs } = screen;
  const guard = createPromptGuard({
    view,
    run: upgrade.run,
    actions: sources.actions,
    later,
    onFound: () => goToWizardPage(screen, 'run'),
    openField: { run: () => openNodeConfirmIfReady(screen), action: () => tryOpenActionConfirm(screen) },
  });
  const follow = () => {
    guard.sync();
    syncLogs();
    sources.tabs.want(buildTabReadRequest(screen));
  };
  view.subscribe(follow);
  const syncEarlierLines = createEarlierLinesSync(screen, () => handleSearchProgress(screen));
  view.subscribe(syncEarlierLines);
  log.subscribe(syncEarlierLines);
  upgrade.run.subscribe(follow);
  sources.actions.subscribe(follow);
  cluster.subscribe(() => {
    remapMovedAddresses(screen);
    pruneNodeMarks(screen);
    syncLogs();
  });
  syncLogs();
  return guard;
}

/** Applies the user's custom keys, and keeps the bindings for either the deployment or the cluster screen. */
function buildKeyBindings(keys: CustomKeysByAction, isDeploy: boolean): Pick<Screen, 'bindings' | 'bindingOf'> {
  setCustomKeys(withFallbackKeys(defaultBindings, keys));
  const own = withCustomKeys(defaultBindings, keys);
  // The help dialog opens on both screens.
  const isOnThisScreen = (focusName: KeyboardFocus): boolean =>
    focusName === 'dialog' || deployPageNames.some((page) => page === focusName) === isDeploy;
  return {
    bindings: own.filter(({ focus }) => focus.some(isOnThisScreen)),
    bindingOf(key, focus) {
      const defaultBinding = findBinding(key, focus);
      return defaultBinding && own[defaultBindings.indexOf(defaultBinding)];
    },
  };
}

/** Redraws the screen whenever the deployment changes, and opens the page for its current stage. */
function followDeployment(
  screen: Screen,
  { source: { store } }: DeploySession,
): ReturnType<typeof createTypeAheadGuard> {
  const questions = createTypeAheadGuard(createDeployPromptAdapter(screen), screen.later);
  screen.view.subscribe(questions.settle);
  store.subscribe(() => screen.view.setState({}));
  openPage(screen, store.getState().record === null ? 'deploy-machines' : 'deploy-run');
  return questions;
}

const listMatchingLogChoices = (
  { nodes }: ClusterState,
  selected: string | null,
  { picker, marked }: Pick<ViewState, 'picker' | 'marked'>,
) => searchLogChoices(listLogChoices(selectNodes(nodes), selected, picker.containers, marked), picker.query.text);

/** The doctor lists a failed connection as a problem, with its error and remedy. */
const isFailureOnDoctorPage = (focus: KeyboardFocus, state: ClusterState): boolean =>
  focus === 'doctor' && state.accessFailure !== null && !selectLinkLoss(state);

/** The reader returns the most important notice to show below the nodes. */
function createNoticeReader(
  { warnings, upgrade, sources }: ScreenOptions,
  view: Screen['view'],
  isFailureExplained: () => boolean,
): LayoutReaderOptions['notice'] {
  function explainsFailure(focus: KeyboardFocus, state: ClusterState): boolean {
    if (focus === 'certificate') return state.accessFailure?.kind === 'certificate-expired';
    return focus === 'table' ? isFailureExplained() : isFailureOnDoctorPage(focus, state);
  }
  return (state) => {
    const focus = getFocus(view.getState());
    if (hasOwnAnswer(focus) || explainsFailure(focus, state)) return null;
    const expiring = certificateExpiryNotice(state, focus);
    const outages = listPlannedOutages(state, selectRunOutage(upgrade.run.getState()));
    const all = [
      ...listFilterNotices(state, view.getState().filter),
      ...listPendingBootNotices(state, outages),
      ...(expiring === null ? [] : [expiring]),
      ...warnings,
    ];
    const restore = getRestoreNotice(sources.recovery.getState().session);
    const isClientSide = state.accessFailure !== null && isClientSideFailure(state.accessFailure);
    const outageText = getSoleControlPlaneNotice(state, outages) ?? (restore && !isClientSide ? `▲ ${restore}` : null);
    const note = pickTableNote(withRenewKeyHint(state, focus), all, outageText);
    // A list needs the note only if it explains why nothing can be read.
    const isList = isListWithAnswer(focus) || isTabPage(focus);
    return note !== null && isList && outageText === null && !isErrorNotice(note) ? null : note;
  };
}

function createHealthReaders(
  { cluster, upgrade, sources, deploy }: ScreenOptions,
  view: ViewStore,
  selectedId: Screen['selectedId'],
  isUserSelection: () => boolean,
): Pick<Screen, 'explanation' | 'hasAnswerAbove'> {
  function explanation() {
    // A restore stops etcd on purpose.
    if (getRestoreNotice(sources.recovery.getState().session)) return null;
    const state = cluster.getState();
    const planned = listPlannedOutages(state, selectRunOutage(upgrade.run.getState()));
    return selectExplanation(state, selectedId(), planned, isUserSelection());
  }
  function hasAnswerAbove(): boolean {
    const focus = getFocus(view.getState());
    // The log's own answer is only about its lines.
    if (focus === 'logs') return explanation() !== null && !explanation()?.accessFailure;
    if (deploy || hasOwnAnswer(focus)) return false;
    const state = cluster.getState();
    if (isFailureOnDoctorPage(focus, state)) return false;
    if (state.accessFailure || selectLinkLoss(state) || isTabPage(focus)) return true;
    return !isListWithAnswer(focus) && explanation() !== null;
  }
  return { explanation, hasAnswerAbove };
}

function pickTerminalActions(options: ScreenOptions) {
  const { refresh, logIn = () => {}, quit, suspend, repaint, nextTheme, testNotification = null } = options;
  return { refresh, logIn, quit, suspend, repaint, nextTheme, testNotification };
}

export function createScreen(options: ScreenOptions): Screen {
  const { cluster, log, archive, faults, upgrade, size, readContainers, exporter, now, later } = options;
  const { keys = {}, start = {}, deploy = null } = options;
  const view = createViewStore();
  view.setState((state) => ({ ...start, upgrade: { ...state.upgrade, choices: upgrade.defaults } }));
  const getPlan = createPlanReader(cluster, upgrade);
  const shown = () => selectVisibleNodes(cluster.getState(), view.getState());
  const shownIds = () => selectNodeAddresses(shown());
  const selectedNode = () => shown()[getCursorIndex(shownIds(), view.getState().selected)];

  function shownServices() {
    const node = selectedNode();
    const services = node ? getLastValue(node.facts.services) : null;
    return services ? sortServicesForPane(services) : [];
  }

  const selectedId = () => selectedNode()?.address ?? null;
  const health = createHealthReaders(options, view, selectedId, () => problems.isUserSelection());
  const isFailureExplained = () =>
    size().rows >= minRowsForExplanation && health.explanation()?.accessFailure !== undefined;
  const notice = deploy ? () => null : createNoticeReader(options, view, isFailureExplained);
  const layout = createLayoutReader({ cluster, view, size, notice, ...health });
  const problems = createProblemFollower(view, cluster.getState, { ...health, selectedId, now, later });
  cluster.subscribe(problems.follow);
  const syncLogs = createLogSync({
    view,
    otherLog: problems.otherLog,
    isLogShown: () => layout().log > 0,
    selectedNode,
    shownServices,
    runNode: () => {
      const focus = getFocus(view.getState());
      return focus === 'run' ? (getActiveRunNode(upgrade.run.getState())?.address ?? null) : null;
    },
    showLogs: options.showLogs,
  });
  const nodeName = (address: string) => selectNodeNameLookup(cluster.getState())(address);

  function logSize() {
    const { log: rows, needs } = layout();
    const { log: logView } = view.getState();
    const names = { nodeNames: nodeName, clock: cluster.getState().clock };
    return getLogWindowSize(buildLogPaneLayout(log.getState(), logView, { columns: needs.columns, rows }, names));
  }

  const screen: Screen = {
    view,
    noteKeyPress: problems.noteKeyPress,
    faults,
    deploy,
    shownIds,
    selectedId,
    ...health,
    shownServices,
    log: log.getState,
    reader: createLogReader({ archive, nodeName, ...scanClock, onObserved: () => handleSearchProgress(screen) }),
    loadEarlierLines: options.loadEarlierLines,
    logSize,
    choices: () => listMatchingLogChoices(cluster.getState(), selectedNode()?.address ?? null, view.getState()),
    readContainers,
    readHostedLogs: options.readHostedLogs ?? (async () => []),
    exporter,
    nodeName,
    ...buildKeyBindings(keys, deploy !== null),
    cluster: cluster.getState,
    upgrade,
    sources: options.sources,
    plan: () => getPlan(view.getState().upgrade),
    notice,
    now,
    later,
    shouldDropKey: (key) => guard.drops(key) || questions.drops(),
    pageControls: (page) => pageDefinitionsByName[page],
    showNote: (note) => view.setState({ note }),
    layout,
    dialogOverflow: () =>
      Math.max(0, countDialogLines(screen, layout().pageColumns) - getDialogTextHeight(layout().page)),
    syncLogs,
    ...pickTerminalActions(options),
  };
  autoHideNotes(screen);
  startBlockerRechecks(screen);
  const guard = subscribeToChanges(screen, options);
  const questions = deploy ? followDeployment(screen, deploy) : subscribeToRecovery(screen);
  openInitialPage(screen);
  return screen;
}
