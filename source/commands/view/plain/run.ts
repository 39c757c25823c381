import { getLastValue } from '../../../domain/base/loaded.ts';
import { describePendingBoot } from '../../../domain/cluster/history/pending-boots.ts';
import type { ClusterSetup } from '../../../program/cluster-setup.ts';
import { hasOtherContexts } from '../../../program/contexts/other-contexts.ts';
import { splitByContext } from '../../../program/contexts/several-contexts.ts';
import { watchCluster } from '../../../program/contexts/watch-cluster.ts';
import type { Engine } from '../../../program/engine.ts';
import { withChangeHistory } from '../../../program/history.ts';
import type { ProgramOptions } from '../../../program/program-options.ts';
import { selectAdvise } from '../../../state/advice.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { waitUntilFullyRead } from '../../../state/fully-read.ts';
import { isHealthKnown } from '../../../state/incidents/observe-problems.ts';
import { selectPendingBoots } from '../../../state/pending-boots.ts';
import { selectProblems } from '../../../state/problems.ts';
import { selectReleaseNotices } from '../../../state/release-notices.ts';
import { selectIncompleteListReason } from '../../../state/selectors.ts';
import type { Shutdown } from '../../../terminal/shutdown.ts';
import { asAppErrorOrRethrow, exitCodes } from '../../../text/errors.ts';
import { headerTexts } from '../../../ui/format/header.ts';
import { duePatchLines } from '../../../views/releases.ts';
import { joinPlainLines } from '../../shared/dialogue.ts';
import { getContextPrefix, loadCommandSetup, openStdoutPrinter, printWarning } from '../../shared/print.ts';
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

async function startPlainViewNotifications(
  { store, incidents }: Engine,
  { settings, faults }: ClusterSetup,
  shutdown: Shutdown,
  onFailure: (text: string) => void,
): Promise<void> {
  const { startNotifying } = await import('../../shared/notify.ts');
  const { stdout } = process;
  startNotifying(
    {
      settings: settings.notify,
      isPractice: faults !== null,
      hasOtherContexts: hasOtherContexts(settings),
      cluster: store,
      incidents,
      run: null,
      actions: null,
      typedAt: () => 0,
      write: stdout.isTTY ? (sequence) => stdout.write(sequence) : null,
      onFailure,
    },
    shutdown,
  );
}

async function followCluster(program: ProgramOptions, shutdown: Shutdown): Promise<void> {
  const prefix = getContextPrefix(program);
  const warn = (text: string): void => printWarning(prefix + text);
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  const end = (exitCode: number): void => shutdown.begin({ kind: 'quit', exitCode, message: null });
  if (missing) return end(exitCodes.nothingRead);
  const print = openStdoutPrinter(shutdown);
  const printLines = async (lines: readonly string[]): Promise<void> => {
    const isRead = await print(joinPlainLines(lines.map((line) => `${prefix}${line}`)));
    if (!isRead) end(exitCodes.healthy);
  };
  const engine = watchCluster(setup);
  shutdown.stopOnExit(engine);
  const { store } = engine;
  await printLines([`connecting to ${getLastValue(store.getState().clusterName) ?? store.getState().context}`]);
  if (!(await waitUntilFullyRead(store, clusterReadTimeoutMs, isHealthKnown))) warn('some requests timed out');
  void printLines(clusterSummaryLines(withChangeHistory(setup, store.getState())));
  shutdown.onCleanUp('screen', printNews(engine.incidents, printLines));
  shutdown.onCleanUp('screen', printNodeChanges(store, printLines));
  await startPlainViewNotifications(engine, setup, shutdown, warn);
}

/**
 * Prints a summary and then a line per change until Ctrl+C, for screen readers and dumb terminals. Messages go to
 * standard error.
 * @throws AppError `configuration` if there is no talosconfig, or the first error if no context can be opened
 */
export async function runPlainLiveView(program: ProgramOptions, shutdown: Shutdown): Promise<void> {
  if (!program.contexts) return followCluster(program, shutdown);
  const errors = await Promise.all(
    splitByContext(program).map((single) =>
      followCluster(single, shutdown).catch((error: unknown) => {
        printWarning(`${getContextPrefix(single)}not followed: ${asAppErrorOrRethrow(error).message}`);
        return error;
      }),
    ),
  );
  if (errors.every(Boolean)) throw errors[0];
}
