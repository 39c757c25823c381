import { getLastValue } from '../../../domain/base/loaded.ts';
import { describePendingBoot } from '../../../domain/cluster/history/pending-boots.ts';
import { formatWithSubject } from '../../../domain/health/problems.ts';
import { getStorageReadProblem } from '../../../domain/storage/blockers.ts';
import type { ClusterSetup } from '../../../program/cluster-setup.ts';
import { type Engine, startEngine } from '../../../program/engine.ts';
import { withChangeHistory } from '../../../program/history.ts';
import { keepMaintenanceModeMarked } from '../../../program/maintenance-mode.ts';
import type { ProgramOptions } from '../../../program/program-options.ts';
import { syncReleasesToStore } from '../../../program/releases/sync-releases.ts';
import { openTimeline } from '../../../program/timeline/timeline.ts';
import { reportHealthChanges, selectHealthByKey } from '../../../state/changes/report-changes.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { selectUnavailableData } from '../../../state/findings.ts';
import { waitUntilFullyRead } from '../../../state/fully-read.ts';
import { selectPendingBoots } from '../../../state/pending-boots.ts';
import { selectSymptoms } from '../../../state/problems.ts';
import { selectReleaseNotices } from '../../../state/release-notices.ts';
import { selectIncompleteListReason } from '../../../state/selectors.ts';
import type { Shutdown } from '../../../terminal/shutdown.ts';
import { exitCodes } from '../../../text/errors.ts';
import { headerTexts } from '../../../ui/format/header.ts';
import { duePatchLines } from '../../../views/releases.ts';
import { joinPlainLines } from '../../shared/dialogue.ts';
import { loadCommandSetup, openStdoutPrinter, printWarning } from '../../shared/print.ts';
import { clusterReadTimeoutMs } from '../../shared/read-cluster.ts';
import { healthChangeLines, unhealthyLines } from './change-lines.ts';

/** A change is printed once it has lasted this long. Notifications wait longer, because they interrupt the user. */
const minChangeAgeMs = 5000;
const changeBatchWindowMs = 1000;

/** Returns true once the nodes and their health are known. Other data is not awaited, as it is slow on large clusters. */
function isHealthKnown(state: ClusterState): boolean {
  const isListed = state.members.status !== 'loading' && state.clusterName.status !== 'loading';
  const isUnreachable = state.accessFailure !== null;
  if (state.isCheckingApi && !isUnreachable) return false;
  return (
    (isListed || isUnreachable) && [...selectHealthByKey(state).values()].every((observation) => observation !== null)
  );
}

/** Lists data that became unavailable or available again. Recovery is reported only if all storage could be read. */
export function dataAvailabilityLines(before: ClusterState | null, now: ClusterState): readonly string[] {
  const old = before ? selectUnavailableData(before) : [];
  const current = selectUnavailableData(now);
  const isRead =
    now.storage?.status === 'ok' && now.storage.value.every((system) => getStorageReadProblem(system) === null);
  return [
    ...current.filter(({ key }) => !old.some((one) => one.key === key)).map(({ message }) => message),
    ...old
      .filter(({ subject }) => isRead && !current.some((one) => one.subject === subject))
      .map(({ subject }) => `${subject}: no longer unavailable`),
  ];
}

/** Returns the header of the live view, followed by everything that is not healthy. */
export function clusterSummaryLines(state: ClusterState): readonly string[] {
  const observations = [...selectHealthByKey(state).values()].flatMap((observation) => observation ?? []);
  const incomplete = selectIncompleteListReason(state);
  return [
    headerTexts(state).join(', '),
    ...unhealthyLines(observations),
    ...dataAvailabilityLines(null, state),
    ...selectSymptoms(state, 'rule').map((one) => formatWithSubject(one)),
    ...selectPendingBoots(state).map(describePendingBoot),
    ...duePatchLines(selectReleaseNotices(state)),
    ...(incomplete === null ? [] : [`nodes may be missing: ${incomplete}`]),
    'Changes follow. Ctrl+C quits.',
  ];
}

async function startPlainViewNotifications(
  { store }: Engine,
  { settings }: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  if (settings.notify === null) return;
  const { startNotifying } = await import('../../shared/notify.ts');
  const { stdout } = process;
  startNotifying(
    {
      settings: settings.notify,
      cluster: store,
      run: null,
      actions: null,
      typedAt: () => 0,
      write: stdout.isTTY ? (sequence) => stdout.write(sequence) : null,
      onFailure: printWarning,
    },
    shutdown,
  );
}

/**
 * Prints a summary and then a line per change until Ctrl+C, for screen readers and dumb terminals. Messages go to
 * standard error.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runPlainLiveView(program: ProgramOptions, shutdown: Shutdown): Promise<void> {
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  const end = (exitCode: number): void => shutdown.begin({ kind: 'quit', exitCode, message: null });
  if (missing) return end(exitCodes.nothingRead);
  const print = openStdoutPrinter(shutdown);
  const printLines = async (lines: readonly string[]): Promise<void> => {
    const isRead = await print(joinPlainLines(lines));
    if (!isRead) end(exitCodes.healthy);
  };
  const engine = startEngine({ ...setup, keepUpdated: true, showsHealth: true });
  shutdown.onCleanUp('processes', engine.stop);
  const { store } = engine;
  syncReleasesToStore(store, setup);
  openTimeline(engine, setup).keepUpdated();
  keepMaintenanceModeMarked(engine, setup);
  await printLines([`connecting to ${getLastValue(store.getState().clusterName) ?? store.getState().context}`]);
  if (!(await waitUntilFullyRead(store, clusterReadTimeoutMs, isHealthKnown))) printWarning('some requests timed out');
  void printLines(clusterSummaryLines(withChangeHistory(setup, store.getState())));
  const stop = reportHealthChanges({
    cluster: store,
    steadyMs: minChangeAgeMs,
    gatherMs: changeBatchWindowMs,
    pauseMs: 0,
    shouldReportNew: true,
    decideReport: () => 'tell',
    notify: (changes) => void printLines(healthChangeLines(changes)),
  });
  shutdown.onCleanUp('screen', stop);
  const stopData = store.subscribe((now, before) => {
    const lines = now.storage === before.storage ? [] : dataAvailabilityLines(before, now);
    if (lines.length > 0) void printLines(lines);
  });
  shutdown.onCleanUp('screen', stopData);
  await startPlainViewNotifications(engine, setup, shutdown);
}
