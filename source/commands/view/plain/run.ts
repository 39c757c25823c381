import { getLastValue } from '../../../domain/base/loaded.ts';
import { describePendingBoot } from '../../../domain/cluster/history/pending-boots.ts';
import type { ClusterSetup } from '../../../program/cluster-setup.ts';
import { openLiveDoctor } from '../../../program/doctor/doctor.ts';
import { type Engine, startEngine } from '../../../program/engine.ts';
import { readChangeHistory, withChangeHistory } from '../../../program/history.ts';
import { keepMaintenanceModeMarked } from '../../../program/maintenance-mode.ts';
import type { ProgramOptions } from '../../../program/program-options.ts';
import { syncReleasesToStore } from '../../../program/releases/sync-releases.ts';
import { watchUnfinishedRun } from '../../../program/run/watch-unfinished-run.ts';
import { openTimeline } from '../../../program/timeline/timeline.ts';
import { selectAdvise } from '../../../state/advice.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { waitUntilFullyRead } from '../../../state/fully-read.ts';
import { isHealthKnown } from '../../../state/incidents/observe-problems.ts';
import { followPastChanges } from '../../../state/past-changes.ts';
import { selectPendingBoots } from '../../../state/pending-boots.ts';
import { selectProblems } from '../../../state/problems.ts';
import { selectReleaseNotices } from '../../../state/release-notices.ts';
import { selectIncompleteListReason } from '../../../state/selectors.ts';
import type { Shutdown } from '../../../terminal/shutdown.ts';
import { exitCodes } from '../../../text/errors.ts';
import { headerTexts } from '../../../ui/format/header.ts';
import { duePatchLines } from '../../../views/releases.ts';
import { joinPlainLines } from '../../shared/dialogue.ts';
import { loadCommandSetup, openStdoutPrinter, printWarning } from '../../shared/print.ts';
import { clusterReadTimeoutMs } from '../../shared/read-cluster.ts';
import { problemLines } from './change-lines.ts';
import { printNews, printNodeChanges } from './follow.ts';

/** Returns the header of the live view, followed by everything that is not healthy. */
export function clusterSummaryLines(state: ClusterState): readonly string[] {
  const incomplete = selectIncompleteListReason(state);
  return [
    headerTexts(state).join(', '),
    ...problemLines(selectProblems(state)),
    ...selectPendingBoots(state).map(describePendingBoot),
    ...duePatchLines(selectReleaseNotices(state), selectAdvise(state)),
    ...(incomplete === null ? [] : [`nodes may be missing: ${incomplete}`]),
    'Changes follow. Ctrl+C quits.',
  ];
}

/** Reads what the screen reads beyond the engine, so that both know the same problems, and the same planned work. */
function watchOtherProblems(engine: Engine, setup: ClusterSetup): void {
  const { store } = engine;
  keepMaintenanceModeMarked(engine, setup);
  watchUnfinishedRun(engine, setup.stateFolder);
  const timeline = openTimeline(engine, setup);
  timeline.keepUpdated();
  openLiveDoctor(engine, setup, timeline);
  const stopChanges = followPastChanges(
    store,
    () => readChangeHistory(setup, store.getState()),
    (pastChanges) => store.setState({ pastChanges }),
  );
  engine.beforeStop(async () => stopChanges());
}

async function startPlainViewNotifications(
  { store, incidents }: Engine,
  { settings, faults }: ClusterSetup,
  shutdown: Shutdown,
): Promise<void> {
  const { startNotifying } = await import('../../shared/notify.ts');
  const { stdout } = process;
  startNotifying(
    {
      settings: settings.notify,
      isPractice: faults !== null,
      cluster: store,
      incidents,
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
  shutdown.stopOnExit(engine);
  const { store } = engine;
  syncReleasesToStore(store, setup);
  watchOtherProblems(engine, setup);
  await printLines([`connecting to ${getLastValue(store.getState().clusterName) ?? store.getState().context}`]);
  if (!(await waitUntilFullyRead(store, clusterReadTimeoutMs, isHealthKnown))) printWarning('some requests timed out');
  void printLines(clusterSummaryLines(withChangeHistory(setup, store.getState())));
  shutdown.onCleanUp('screen', printNews(engine.incidents, printLines));
  shutdown.onCleanUp('screen', printNodeChanges(store, printLines));
  await startPlainViewNotifications(engine, setup, shutdown);
}
