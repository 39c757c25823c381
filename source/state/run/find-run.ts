import { formatStepWithoutCluster } from '../../domain/advice/actions.ts';
import { describeRunTask, infoByAction } from '../../domain/run/kinds.ts';
import { getKubeUpgrade } from '../../domain/run/machine/transitions.ts';
import type { RunState, RunTask } from '../../domain/run/types.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { type RunRecord, readJournal } from './journal.ts';
import { type JournalOwner, listRecentJournals, readJournalOwner } from './journal-owners.ts';
import { isLockedByOtherProcess } from './lock.ts';
import { hasRunReport } from './report-files.ts';
import { replayJournal } from './run-progress.ts';

/** For each cluster. */
export const maxJournalsToRead = 50;

export type FindRunResult =
  | { readonly kind: 'none' }
  /** The run should be resumed, because it has not ended or its report is missing. */
  | { readonly kind: 'run'; readonly file: string; readonly state: RunState }
  /** The newest journal cannot be read, and its run may not have ended. */
  | { readonly kind: 'broken'; readonly text: string };

function describeJournalError(file: string, error: unknown): string {
  const hint = error instanceof AppError ? error.hint : null;
  const message = explainError(error);
  // The journal's own errors name their file.
  const text = error instanceof AppError ? message : `${file}: ${message}`;
  return sanitizeLine([text, hint].filter(Boolean).join('. '));
}

interface ReplayedRun {
  readonly record: RunRecord;
  readonly state: RunState;
}

/** `run` is null if the run never started. */
type ReadRunResult = { readonly run: ReplayedRun | null } | { readonly problem: unknown };

export function readRun(file: string): ReadRunResult {
  try {
    const record = readJournal(file);
    return {
      run: record && { record, state: replayJournal(record.plan, record.entries, formatStepWithoutCluster).state },
    };
  } catch (error) {
    return { problem: error };
  }
}

/** Reads each journal only when it is asked for, and skips those that cannot be read. */
function* readRuns(files: readonly string[]): Generator<ReplayedRun & { readonly file: string }> {
  for (const file of files) {
    const result = readRun(file);
    if ('run' in result && result.run) yield { file, ...result.run };
  }
}

/** A journal whose cluster is unknown may belong to this cluster. */
const listOwnJournals = (stateFolder: string, isOwn: (owner: JournalOwner) => boolean): readonly string[] =>
  listRecentJournals(stateFolder, maxJournalsToRead).filter((file) => {
    const owner = readJournalOwner(file);
    return owner === null || isOwn(owner);
  });

/**
 * Finds this cluster's run to resume. An unreadable journal counts as `broken` only if it is the cluster's newest
 * and has no report to show that its run has ended.
 */
export function findRun(stateFolder: string, clusterId: string): FindRunResult {
  let isNewest = true;
  for (const file of listOwnJournals(stateFolder, (owner) => owner.clusterId === clusterId)) {
    const result = readRun(file);
    if ('problem' in result) {
      if (isNewest && !hasRunReport(file)) return { kind: 'broken', text: describeJournalError(file, result.problem) };
      continue;
    }
    const { run } = result;
    if (!run) continue;
    const isOpen = run.state.phase !== 'ended' || (isNewest && !hasRunReport(file));
    if (isOpen) return { kind: 'run', file, state: run.state };
    isNewest = false;
  }
  return { kind: 'none' };
}

/** Returns the ended runs of this cluster, newest first. Unreadable journals are skipped. */
export function listEndedRuns(
  stateFolder: string,
  clusterId: string,
): readonly { readonly file: string; readonly state: RunState }[] {
  return readRuns(listOwnJournals(stateFolder, (owner) => owner.clusterId === clusterId))
    .filter(({ state }) => state.phase === 'ended')
    .map(({ file, state }) => ({ file, state }))
    .toArray();
}

/** Another cluster may have the same name, so use it only with the addresses of its nodes. */
export function findLatestRun(stateFolder: string, clusterName: string): RunState | null {
  const [latest] = readRuns(listOwnJournals(stateFolder, (owner) => owner.clusterName === clusterName));
  return latest?.state ?? null;
}

export function isKnownToBeLocked(stateFolder: string, clusterId: string): boolean {
  try {
    return isLockedByOtherProcess(stateFolder, clusterId);
  } catch {
    return false;
  }
}

const describeTaskActivity = (task: RunTask): string =>
  getKubeUpgrade(task) ? 'upgrading Kubernetes of' : infoByAction[task.kind].gerund;

/**
 * Returns a sentence about an unfinished run of this cluster, or null if no readable journal has one. If `clusterId` is
 * null, the sentence warns that the run may belong to another cluster of the same name.
 */
export function describeUnfinishedRun(
  stateFolder: string,
  clusterName: string,
  clusterId: string | null,
): string | null {
  const caveat = (prefix: string): string =>
    clusterId === null ? ` (or ${prefix}another cluster with this name)` : '';
  const isOwn = (owner: JournalOwner): boolean =>
    clusterId === null ? owner.clusterName === clusterName : owner.clusterId === clusterId;
  for (const { record, state } of readRuns(listOwnJournals(stateFolder, isOwn))) {
    const startedText = `${new Date(record.begunAt).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
    if (state.phase === 'ended') continue;
    const { task, clusterName: name, clusterId: id } = record.plan;
    if (isKnownToBeLocked(stateFolder, id))
      return sanitizeLine(`another talos-tui is ${describeTaskActivity(task)} ${name}${caveat('')}`);
    return sanitizeLine(`${describeRunTask(record.plan)}, started ${startedText}, is unfinished${caveat('of ')}`);
  }
  return null;
}

/**
 * Names the run whose step a change would stop. A run that has stopped, or that nobody attends, leaves room for repairs.
 * @param isOurs - whether this process is working on that node
 */
export function describeWorkingRun(
  stateFolder: string,
  addresses: readonly string[],
  isOurs: (address: string) => boolean,
): string | null {
  const files = listRecentJournals(stateFolder, maxJournalsToRead).filter((file) => !hasRunReport(file));
  for (const { state } of readRuns(files)) {
    const node = state.plan.nodes[state.at];
    if (state.phase !== 'working' || !node || !addresses.includes(node.address)) continue;
    if (isOurs(node.address) || isKnownToBeLocked(stateFolder, state.plan.clusterId))
      return sanitizeLine(
        `${describeRunTask(state.plan)} is working on ${node.name}, and this could stop it; wait until it asks or stops`,
      );
  }
  return null;
}
