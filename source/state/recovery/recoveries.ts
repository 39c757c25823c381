import { createStore } from 'zustand/vanilla';
import type { RecoveryResult, RecoveryUi } from '../../domain/recovery/guide.ts';
import {
  createRecoverySession,
  endRecoverySession,
  type RecoveryRequest,
  type RecoverySession,
  recoveryNounByTask,
} from '../../domain/recovery/session.ts';
import type { DataSource } from '../data-source.ts';
import { createRecoveryPageUi, type RecoveryPageUi } from './page-guide.ts';

export interface RecoveryManagerState {
  /** The draft holds the settings entered before the start. It is null until the page is first opened. */
  readonly draft: Exclude<RecoveryRequest, { readonly task: 'replace' }> | null;
  readonly session: RecoverySession | null;
}

/** Runs one backup, restore or replacement at a time for the UI. */
export interface RecoveryManager extends DataSource<RecoveryManagerState> {
  setDraft(draft: RecoveryManagerState['draft']): void;
  /** Returns the reason it cannot start, or null if it started. Nothing changes until the user confirms. */
  begin(request: RecoveryRequest): string | null;
  answer(ticket: number, typed: string): void;
  /** Ends the session with this message, unless a confirmed change is in progress. */
  stop(message: string): void;
  dismiss(): void;
}

interface RecoveryManagerOptions {
  readonly blocker: (request: RecoveryRequest) => string | null;
  /** Performs the task. The signal is aborted when the session ends, for whatever reason. */
  readonly work: (request: RecoveryRequest, guide: RecoveryUi, signal: AbortSignal) => Promise<RecoveryResult>;
}

export function createRecoveryManager({ blocker, work }: RecoveryManagerOptions): RecoveryManager {
  const store = createStore<RecoveryManagerState>()(() => ({ draft: null, session: null }));
  const change = (next: (session: RecoverySession) => RecoverySession): void =>
    store.setState(({ session }) => ({ session: session && next(session) }));
  let current: { readonly guide: RecoveryPageUi; readonly end: (result: RecoveryResult) => void } | null = null;
  let tickets = 0;

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    setDraft: (draft) => store.setState({ draft }),
    begin(request) {
      const { session } = store.getState();
      if (session?.result === null) return `the ${recoveryNounByTask[session.request.task]} is still in progress`;
      const refusal = blocker(request);
      if (refusal !== null) return refusal;
      const controller = new AbortController();
      const guide = createRecoveryPageUi({ change, nextTicket: () => ++tickets, signal: controller.signal });
      const end = (result: RecoveryResult): void => {
        if (controller.signal.aborted) return;
        controller.abort();
        change((last) => endRecoverySession(last, result, Date.now()));
      };
      current = { guide, end };
      store.setState({ session: createRecoverySession(request, Date.now()) });
      work(request, guide, controller.signal).then(end, async (error: unknown) => {
        await guide.notify('failed', error instanceof Error ? error.message : String(error));
        end({ kind: 'stopped', lines: [] });
      });
      return null;
    },
    answer: (ticket, typed) => current?.guide.answer(ticket, typed),
    stop(message) {
      if (store.getState().session?.running === null) current?.end({ kind: 'stopped', lines: [message] });
    },
    dismiss() {
      if (store.getState().session?.result) store.setState({ session: null });
    },
  };
}
