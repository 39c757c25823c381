import type { MessageLine } from '../../domain/base/lines.ts';
import type { RecoveryUi } from '../../domain/recovery/guide.ts';
import {
  enterRecoveryPhase,
  type RecoveryQuestion,
  type RecoverySession,
  withRecoveryNote,
} from '../../domain/recovery/session.ts';
import { sanitizeLine } from '../../text/sanitize.ts';

interface RecoveryPageUiOptions {
  readonly change: (next: (session: RecoverySession) => RecoverySession) => void;
  readonly nextTicket: () => number;
  /** This is aborted when the session ends. */
  readonly signal: AbortSignal;
}

export interface RecoveryPageUi extends RecoveryUi {
  /** Answers the open question, provided that the ticket matches and the typed word is one it accepts. */
  answer(ticket: number, typed: string): void;
}

const sanitizeGuideLine = (line: MessageLine): MessageLine =>
  typeof line === 'string' ? sanitizeLine(line) : { command: sanitizeLine(line.command) };

/** Creates a recovery UI that shows its messages and questions by updating the session on the page. */
export function createRecoveryPageUi({ change, nextTicket, signal }: RecoveryPageUiOptions): RecoveryPageUi {
  let open: { readonly question: RecoveryQuestion; readonly resolve: (typed: string) => void } | null = null;

  function show(next: (session: RecoverySession) => RecoverySession): Promise<void> {
    if (signal.aborted) return new Promise<never>(() => {});
    change(next);
    return Promise.resolve();
  }

  const announce = (text: string): Promise<void> => show((session) => ({ ...session, text: sanitizeLine(text) }));

  function ask(content: Omit<RecoveryQuestion, 'ticket'>): Promise<string> {
    const question = { ...content, ticket: nextTicket() };
    return new Promise((resolve) => {
      open = { question, resolve };
      void show((session) => ({ ...session, question, running: null }));
    });
  }

  return {
    place: 'screen',
    phase: (phase) => void show((session) => enterRecoveryPhase(session, phase, Date.now())),
    setActivity: (text) => void announce(text),
    announce,
    progress: (text) => void announce(text),
    notify: (kind, ...lines) =>
      show((session) => ({
        ...withRecoveryNote(session, { kind, lines: lines.map(sanitizeGuideLine) }),
        running: null,
        text: kind === 'done' ? 'checking what comes next' : session.text,
      })),
    async confirm(word, purpose) {
      await ask({ word: [word], purpose, change: null });
    },
    async confirmChange(step) {
      await ask({ word: [step.word], purpose: step.title, change: step });
    },
    startChange: (running) => show((session) => ({ ...session, running })),
    async chooseData() {
      const typed = await ask({
        word: ['mine', 'newest'],
        purpose: 'choose the data to restore',
        change: null,
      });
      return typed === 'mine' ? 'mine' : 'newest';
    },
    answer(ticket, typed) {
      if (signal.aborted || open?.question.ticket !== ticket || !open.question.word.includes(typed)) return;
      const { question, resolve } = open;
      open = null;
      change((session) => ({
        ...session,
        question: null,
        answered: session.notes.length,
        running: question.change,
        isHalfDone: session.isHalfDone || question.change !== null,
      }));
      resolve(typed);
    },
  };
}
