import { describeRunTask } from '../../domain/run/kinds.ts';
import { initRunState } from '../../domain/run/machine.ts';
import { getCurrentStep } from '../../domain/run/turn.ts';
import type { RunPlan } from '../../domain/run/types.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { formatErrorWithHint } from './dispatcher.ts';
import { endedRuns, type FindRunResult, findRun } from './find-run.ts';
import { stepFolder } from './followed-step.ts';
import { createJournal, type Journal, type RunRecord, reopenJournal } from './journal.ts';
import { type ClusterLock, lockCluster } from './lock.ts';
import type { RunTools, Steps } from './run-tools.ts';
import type { Publisher, RunView } from './run-view.ts';
import { beginSession, resumeSession, type Session, type SessionOptions } from './session.ts';
import { createViewer, type Viewer } from './viewer.ts';

/**
 * Returns a message if a talosctl from an earlier, aborted run is still running, or null. Such a process could take its
 * node down at the same time as the new run's node. The caller must hold the cluster's lock.
 */
function leftStep(stateFolder: string, clusterId: string, steps: Steps): string | null {
  for (const { file, state } of endedRuns(stateFolder, clusterId)) {
    const { step } = state;
    if (!step || step.end !== null) continue;
    const folder = stepFolder(file, step.ticket);
    const stand = steps.settleStep(folder);
    if (stand.kind !== 'running') continue;
    const { child } = stand;
    const which = child === null ? '' : ` (pid ${child.pid} on ${child.host})`;
    const name = getCurrentStep(state)?.node.name ?? step.command.node;
    return sanitizeLine(
      `talosctl ${step.action} of ${name}${which}, from the previous run, is still running: wait until it exits, or kill it; if you are sure that it is gone, remove ${folder}`,
    );
  }
  return null;
}

type OurLock = Extract<ClusterLock, { kind: 'ours' }>;

export type Held =
  | { readonly kind: 'looking' | 'none' }
  | { readonly kind: 'broken'; readonly words: string }
  | { readonly kind: 'ours'; readonly session: Session }
  | { readonly kind: 'theirs'; readonly words: string; readonly viewer: Viewer };

export function toRunView(held: Held): RunView {
  switch (held.kind) {
    case 'ours':
      return { kind: 'ours', run: held.session.progress() };
    case 'theirs':
      return { kind: 'theirs', words: held.words, run: held.viewer.progress() };
    case 'broken':
      return { kind: 'broken', words: held.words };
    default:
      return { kind: held.kind };
  }
}

export interface RunPlace {
  readonly tools: RunTools;
  readonly stateFolder: string;
  readonly publisher: Publisher;
  readonly hold: (held: Held) => void;
  /** In read-only mode, a run is only shown and never resumed. */
  readonly isReadOnly: boolean;
}

export function findNewRunBlocker(held: Held): string | null {
  if (held.kind === 'ours' && !held.session.isFinished()) {
    const { phase, plan } = held.session.state();
    return phase === 'ended'
      ? 'the report of the previous run is still being written'
      : `${describeRunTask(plan)} is already in progress`;
  }
  if (held.kind !== 'theirs') return null;
  return held.viewer.progress()?.state.phase === 'ended' ? null : held.words;
}

/** Resumes the run of this cluster, or only shows it if another talos-tui holds the lock. */
export function resumeOrWatchRun(place: RunPlace, clusterId: string): void {
  const { stateFolder, tools, hold, isReadOnly } = place;
  try {
    const found = findRun(stateFolder, clusterId);
    if (found.kind !== 'run') {
      hold(found);
      return;
    }
    if (isReadOnly) {
      view(place, clusterId, found.file, 'this session is read-only, so you can only watch the run');
      return;
    }
    const lock = lockCluster(stateFolder, clusterId, tools.now());
    if (lock.kind === 'ours') takeUp(place, clusterId, lock);
    else view(place, clusterId, found.file, `${lock.words}; you can watch it here, and continue it if that one exits`);
  } catch (error) {
    hold({ kind: 'broken', words: formatErrorWithHint(error) });
  }
}

/** The run is read again, because it may have changed before the lock was taken. Throws file system errors. */
function takeUp(place: RunPlace, clusterId: string, lock: OurLock): void {
  const { stateFolder, hold } = place;
  let found: FindRunResult;
  let opened: ReturnType<typeof reopenJournal> = null;
  try {
    found = findRun(stateFolder, clusterId);
    if (found.kind === 'run') opened = reopenJournal(found.file);
  } catch (error) {
    lock.release();
    throw error;
  }
  if (opened === null) {
    lock.release();
    hold(found.kind === 'run' ? { kind: 'none' } : found);
    return;
  }
  const { journal, record } = opened;
  hold({
    kind: 'ours',
    session: resumeSession(sessionOptions(place, journal, record, lock), record.entries),
  });
}

function view(place: RunPlace, clusterId: string, file: string, words: string): void {
  const { stateFolder, tools, publisher, hold, isReadOnly } = place;
  const takeOver = (): boolean => {
    if (isReadOnly) return false;
    try {
      const lock = lockCluster(stateFolder, clusterId, tools.now());
      if (lock.kind === 'taken') return false;
      takeUp(place, clusterId, lock);
    } catch (error) {
      hold({ kind: 'broken', words: formatErrorWithHint(error) });
    }
    return true;
  };
  const viewer = createViewer({ tools, journal: file, onChange: publisher.soon, takeOver });
  hold({ kind: 'theirs', words, viewer });
}

/** Takes the cluster's lock and creates the journal, or returns the reason the run cannot start. */
function newJournal(
  { stateFolder, tools }: RunPlace,
  plan: RunPlan,
  begunAt: number,
): { readonly journal: Journal; readonly lock: OurLock } | string {
  let lock: OurLock | null = null;
  try {
    // This throws for a plan that cannot start, so that such a plan is never recorded.
    initRunState(plan);
    const taken = lockCluster(stateFolder, plan.clusterId, begunAt);
    if (taken.kind === 'taken') return taken.words;
    lock = taken;
    const found = findRun(stateFolder, plan.clusterId);
    const isOpen = found.kind === 'run' && found.state.phase !== 'ended';
    const unfinished = isOpen ? `${describeRunTask(found.state.plan)} is unfinished; finish it first` : null;
    const problem = found.kind === 'broken' ? found.words : unfinished;
    const refusal = problem ?? leftStep(stateFolder, plan.clusterId, tools.steps);
    if (refusal === null) return { journal: createJournal(stateFolder, plan, begunAt), lock };
    lock.release();
    return refusal;
  } catch (error) {
    lock?.release();
    return formatErrorWithHint(error);
  }
}

/** Returns the reason the run cannot start, or null if it started. */
export function beginRun(place: RunPlace, plan: RunPlan): string | null {
  const begunAt = place.tools.now();
  const made = newJournal(place, plan, begunAt);
  if (typeof made === 'string') return made;
  const session = beginSession(sessionOptions(place, made.journal, { plan, begunAt }, made.lock));
  place.hold({ kind: 'ours', session });
  return null;
}

function sessionOptions(
  { tools, publisher }: RunPlace,
  journal: Journal,
  { plan, begunAt }: Pick<RunRecord, 'plan' | 'begunAt'>,
  { release }: OurLock,
): SessionOptions {
  return { tools, journal, plan, begunAt, release, onAdvance: publisher.now, onChange: publisher.soon };
}
