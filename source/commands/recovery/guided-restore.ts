import type { ProgramOptions } from '../../program/program-options.ts';
import { checkSnapshot, restoreFrom } from '../../program/recovery/restore.ts';
import type { OpenedSnapshot } from '../../program/recovery/snapshots.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { type RecoveryJob, withJob } from './job.ts';
import { keepTalking } from './keep-talking.ts';
import { plainGuide, printRecoveryResult } from './plain-guide.ts';

/** Returns the exit code. */
export async function restoreEtcd(job: RecoveryJob, snapshot: OpenedSnapshot, signal: AbortSignal): Promise<number> {
  const prompter = keepTalking(job.prompter);
  signal.addEventListener('abort', prompter.stop);
  const result = await restoreFrom({ ...job, guide: plainGuide(prompter, prompter.doing) }, snapshot, signal);
  prompter.stop();
  return printRecoveryResult(prompter, result);
}

/**
 * Runs `talos-tui etcd restore FILE` on a terminal.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runRestore(
  program: ProgramOptions,
  typed: string,
  ageIdentity: string | null,
  shutdown: Shutdown,
): Promise<void> {
  await withJob(program, 'restore', shutdown, async (job) => {
    const ending = new AbortController();
    job.engine.beforeStop(async () => ending.abort());
    const work = { ...job, guide: plainGuide(job.prompter) };
    const opened = await checkSnapshot(work, { typed, ageIdentity }, ending.signal);
    return opened === null ? exitCodes.notHealthy : restoreEtcd(job, opened, ending.signal);
  });
}
