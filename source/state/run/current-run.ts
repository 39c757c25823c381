import { taskInWords } from '../../domain/run/kinds.ts';
import { begin } from '../../domain/run/machine.ts';
import { turnOf } from '../../domain/run/turn.ts';
import type { RunPlan } from '../../domain/run/types.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { errorWords } from './dispatcher.ts';
import { endedRuns, type FoundRun, findRun } from './find-run.ts';
import { stepFolder } from './followed-step.ts';
import { createJournal, type Journal, type RunRecord, reopenJournal } from './journal.ts';
import { type ClusterLock, lockCluster } from './lock.ts';
import type { RunTools, Steps } from './run-tools.ts';
import type { Publisher, RunView } from './run-view.ts';
import { beginSession, resumeSession, type Session, type SessionOptions } from './session.ts';
import { createViewer, type Viewer } from './viewer.ts';

/**
 * A talosctl of an earlier, aborted run may still be running and take its node down at any time, in addition
 * to the node of a new run. Only for the holder of the cluster's lock.
 *
 * @returns a sentence about it; null for none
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
    const name = turnOf(state)?.node.name ?? step.command.node;
    return sanitizeLine(
      `talosctl ${step.action} of ${name}${which}, from the previous run, is still running: wait until it exits, or kill it; if you are sure that it is gone, remove ${folder}`,
    );
  }
  return null;
}

type OurLock = Extract<ClusterLock, { kind: 'ours' }>;

/** What there is of a run. */
export type Held =
  | { readonly kind: 'looking' | 'none' }
  | { readonly kind: 'broken'; readonly words: string }
  | { readonly kind: 'ours'; readonly session: Session }
  | { readonly kind: 'theirs'; readonly words: string; readonly viewer: Viewer };

export function runViewOf(held: Held): RunView {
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

/** What is needed to resume a run. */
export interface RunPlace {
  readonly tools: RunTools;
  readonly stateFolder: string;
  readonly publisher: Publisher;
  readonly hold: (held: Held) => void;
  /** Then a run is only shown, never resumed. */
  readonly isReadOnly: boolean;
}

/** Why no new run can start; null if one can. */
export function refusalOf(held: Held): string | null {
  if (held.kind === 'ours' && !held.session.isFinished()) {
    const { phase, plan } = held.session.state();
    return phase === 'ended'
      ? 'the report of the previous run is still being written'
      : `${taskInWords(plan)} is already in progress`;
  }
  if (held.kind !== 'theirs') return null;
  return held.viewer.progress()?.state.phase === 'ended' ? null : held.words;
}

/** Resumes the run of this cluster; if another talos-tui has it, only shows it. */
export function lookAtRun(place: RunPlace, clusterId: string): void {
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
    hold({ kind: 'broken', words: errorWords(error) });
  }
}

/** Reads it again, because it may have changed before we had the lock. Throws file system errors. */
function takeUp(place: RunPlace, clusterId: string, lock: OurLock): void {
  const { stateFolder, hold } = place;
  let found: FoundRun;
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
      hold({ kind: 'broken', words: errorWords(error) });
    }
    return true;
  };
  const viewer = createViewer({ tools, journal: file, onChange: publisher.soon, takeOver });
  hold({ kind: 'theirs', words, viewer });
}

/** The journal of a new run, with the cluster's lock; or why the run cannot start. */
function newJournal(
  { stateFolder, tools }: RunPlace,
  plan: RunPlan,
  begunAt: number,
): { readonly journal: Journal; readonly lock: OurLock } | string {
  let lock: OurLock | null = null;
  try {
    // A plan that cannot start is never recorded.
    begin(plan);
    const taken = lockCluster(stateFolder, plan.clusterId, begunAt);
    if (taken.kind === 'taken') return taken.words;
    lock = taken;
    const found = findRun(stateFolder, plan.clusterId);
    const isOpen = found.kind === 'run' && found.state.phase !== 'ended';
    const unfinished = isOpen ? `${taskInWords(found.state.plan)} is unfinished; finish it first` : null;
    const problem = found.kind === 'broken' ? found.words : unfinished;
    const refusal = problem ?? leftStep(stateFolder, plan.clusterId, tools.steps);
    if (refusal === null) return { journal: createJournal(stateFolder, plan, begunAt), lock };
    lock.release();
    return refusal;
  } catch (error) {
    lock?.release();
    return errorWords(error);
  }
}

/** @returns why it cannot start; null if it has */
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
