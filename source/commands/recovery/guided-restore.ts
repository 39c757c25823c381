import type { ProgramOptions } from '../../program/program-options.ts';
import { prepareRestoreSnapshot, restoreFromSnapshot } from '../../program/recovery/restore.ts';
import type { OpenedSnapshot, SnapshotInput } from '../../program/recovery/snapshots.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { withProgressHeartbeat } from './heartbeat.ts';
import { type PlainRecoveryContext, withRecoveryJob } from './job.ts';
import { createPlainRecoveryUi, printRecoveryResult } from './plain-guide.ts';

/** Returns the exit code. */
export async function restoreWithPlainOutput(
  job: PlainRecoveryContext,
  snapshot: OpenedSnapshot,
  signal: AbortSignal,
): Promise<number> {
  const prompter = withProgressHeartbeat(job.prompter);
  signal.addEventListener('abort', prompter.stop);
  const result = await restoreFromSnapshot(
    { ...job, guide: createPlainRecoveryUi(prompter, prompter.setActivity) },
    snapshot,
    signal,
  );
  prompter.stop();
  return printRecoveryResult(prompter, result);
}

/**
 * Runs `talos-tui etcd restore FILE` on a terminal.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runEtcdRestore(
  program: ProgramOptions,
  named: SnapshotInput,
  overrides: readonly string[],
  shutdown: Shutdown,
): Promise<void> {
  await withRecoveryJob(program, 'restore', shutdown, async (job) => {
    const abortController = new AbortController();
    job.engine.beforeStop(async () => abortController.abort());
    const work = { ...job, guide: createPlainRecoveryUi(job.prompter) };
    const opened = await prepareRestoreSnapshot(work, named, abortController.signal);
    return opened === null
      ? exitCodes.notHealthy
      : restoreWithPlainOutput({ ...job, overrides }, opened, abortController.signal);
  });
}
