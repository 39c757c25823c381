import { type Advise, openPlan } from '../advice/steps.ts';
import { keyLabel } from '../base/custom-keys.ts';
import type { MessageLine } from '../base/lines.ts';
import {
  type RecoveryChange,
  type RecoveryNoteKind,
  type RecoveryPhase,
  type RecoveryResult,
  type RecoveryTask,
  recoveryPhasesByTask,
} from './guide.ts';

/** The user makes this request on the screen. Paths are as typed. */
export type RecoveryRequest =
  | {
      readonly task: 'backup';
      readonly path: string;
      readonly keep: number | null;
      readonly recipients: readonly string[];
    }
  | { readonly task: 'restore'; readonly path: string; readonly ageIdentity: string | null }
  | { readonly task: 'replace'; readonly address: string; readonly name: string };

export interface RecoveryQuestion {
  /** A ticket is never reused, so a word typed for one question cannot confirm another. */
  readonly ticket: number;
  /** Typing any one of these words answers the question. */
  readonly word: readonly string[];
  readonly purpose: string;
  readonly change: RecoveryChange | null;
}

export interface RecoveryNote {
  readonly kind: RecoveryNoteKind;
  readonly lines: readonly MessageLine[];
}

/** Times are in ms since the epoch. */
export interface SessionPhase {
  readonly phase: RecoveryPhase;
  readonly state: 'waiting' | 'running' | 'done' | 'failed';
  readonly startedAt: number | null;
  readonly endedAt: number | null;
  /** Set if the task continued although this phase did not finish all of its work. */
  readonly isIncomplete?: true;
}

/** The page state of a backup, restore or replacement. It is not stored, as the cluster shows what is left. */
export interface RecoverySession {
  readonly request: RecoveryRequest;
  readonly phases: readonly SessionPhase[];
  /** This text describes what is in progress. */
  readonly text: string;
  readonly notes: readonly RecoveryNote[];
  /** The number of notes that had been shown when the user last answered a question. */
  readonly answered: number;
  readonly question: RecoveryQuestion | null;
  /** This holds the confirmed change until its result is known. */
  readonly running: RecoveryChange | null;
  /** If true, the cluster may have been changed, so stopping now leaves the task half done. */
  readonly isHalfDone: boolean;
  readonly result: RecoveryResult | null;
}

const createWaitingPhase = (phase: RecoveryPhase): SessionPhase => ({
  phase,
  state: 'waiting',
  startedAt: null,
  endedAt: null,
});

/** Skipped phases are dropped. When the task goes back to an earlier phase, later ones are reset to waiting. */
export function enterRecoveryPhase(session: RecoverySession, phase: RecoveryPhase, now: number): RecoverySession {
  const order: readonly RecoveryPhase[] = recoveryPhasesByTask[session.request.task];
  const phases = order.flatMap((phaseName, at): SessionPhase[] => {
    const known = session.phases.find((old) => old.phase === phaseName) ?? createWaitingPhase(phaseName);
    if (phaseName === phase) return [{ phase, state: 'running', startedAt: known.startedAt ?? now, endedAt: null }];
    if (at > order.indexOf(phase)) return [{ ...known, state: 'waiting' }];
    return known.startedAt === null
      ? []
      : [{ ...known, state: known.isIncomplete ? 'failed' : 'done', endedAt: known.endedAt ?? now }];
  });
  // By these phases the control planes have been wiped, possibly by an earlier attempt.
  const isHalfDone = session.isHalfDone || phase === 'restore' || phase === 'join';
  return { ...session, phases, isHalfDone };
}

/** A restore continues if a control plane cannot be saved, but the save phase is marked as incomplete. */
export function withRecoveryNote(session: RecoverySession, note: RecoveryNote): RecoverySession {
  const phases = session.phases.map(
    (phase): SessionPhase =>
      note.kind === 'failed' && phase.phase === 'save' && phase.state === 'running'
        ? { ...phase, isIncomplete: true }
        : phase,
  );
  return { ...session, phases, notes: [...session.notes, note] };
}

export function createRecoverySession(request: RecoveryRequest, now: number): RecoverySession {
  const empty = { phases: [], notes: [], answered: 0, question: null, running: null, result: null };
  return enterRecoveryPhase({ ...empty, request, text: 'reading the cluster', isHalfDone: false }, 'check', now);
}

export function endRecoverySession(session: RecoverySession, result: RecoveryResult, now: number): RecoverySession {
  const isComplete = result.kind === 'complete';
  const phases = session.phases
    .filter(({ state }) => !isComplete || state !== 'waiting')
    .map((phase): SessionPhase => {
      if (phase.state !== 'running') return phase;
      // Nothing has failed if the user stops at a question.
      if (session.question) return { ...phase, state: 'waiting' };
      return { ...phase, state: isComplete ? 'done' : 'failed', endedAt: now };
    });
  return { ...session, phases, question: null, running: null, result };
}

export const recoveryNounByTask = { backup: 'backup', restore: 'restore', replace: 'replacement' } as const;

export const getRecoveryKeyLabel = (task: RecoveryTask): string =>
  ({ backup: keyLabel('backup', 'b'), restore: keyLabel('restore', 'V'), replace: keyLabel('replace', 'P') })[task];

export function formatRecoveryCommand(request: RecoveryRequest, advise: Advise): string {
  if (request.task === 'replace') return advise(openPlan('replace', request.name));
  if (request.task === 'restore') {
    const { path, ageIdentity } = request;
    return advise(
      openPlan('etcd', 'restore', path || 'FILE', ...(ageIdentity === null ? [] : ['--age-identity', ageIdentity])),
    );
  }
  const { path, keep, recipients } = request;
  const keepArgs = keep === null ? [] : ['--keep', String(keep)];
  return advise(
    openPlan('etcd', 'snapshot', path, ...keepArgs, ...recipients.flatMap((key) => ['--age-recipient', key])),
  );
}

/** Says what is left if the session ends now, and how to continue. Returns nothing if the cluster is unchanged. */
export function describeUnfinishedWork(
  { request, running, isHalfDone, result }: RecoverySession,
  advise: Advise,
): readonly string[] {
  if (!isHalfDone || (result !== null && result.kind !== 'stopped')) return [];
  return [
    ...(running === null ? [] : [`"${running.title}" was started, and its result is not checked.`]),
    `The ${recoveryNounByTask[request.task]} is not finished. To continue it, run: ${formatRecoveryCommand(request, advise)}`,
  ];
}
