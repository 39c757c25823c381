import { getResendDelayMs } from '../../domain/incidents/decide-message.ts';
import { getPendingQuestion } from '../../domain/run/preflight/while-away.ts';
import type { RunView } from '../run/run-view.ts';

interface QuestionReminderOptions {
  readonly run: { getState(): RunView; subscribe(listener: () => void): () => void };
  readonly awayMs: () => number;
  /** The user is notified after being away for this long. */
  readonly timeoutMs: number;
  /** Resolves with whether the receiver got it. */
  readonly send: (text: string, isRetry: boolean) => Promise<boolean>;
}

/** Sends each unanswered question of a run until it is delivered. Returns a function that stops this. */
export function remindOfUnansweredQuestions({ run, awayMs, timeoutMs, send }: QuestionReminderOptions): () => void {
  let currentKey: string | null = null;
  let timer: NodeJS.Timeout | undefined;

  const wait = (text: string, ms: number, failureCount = 0): void => {
    const key = currentKey;
    timer = setTimeout(async () => {
      const remainingMs = timeoutMs - awayMs();
      if (remainingMs > 0) return wait(text, remainingMs, failureCount);
      const isDelivered = await send(text, failureCount > 0);
      if (!isDelivered && key === currentKey) wait(text, getResendDelayMs(failureCount + 1), failureCount + 1);
    }, ms);
  };

  const checkRun = (): void => {
    const view = run.getState();
    // A run that belongs to another talos-tui process is ignored, because that process asks its own user.
    const awaited = view.kind === 'ours' ? getPendingQuestion(view.run.state) : null;
    const key = awaited?.key ?? null;
    if (key === currentKey) return;
    currentKey = key;
    clearTimeout(timer);
    if (awaited) wait(awaited.text, timeoutMs);
  };

  checkRun();
  const unsubscribe = run.subscribe(checkRun);
  return () => {
    unsubscribe();
    currentKey = null;
    clearTimeout(timer);
  };
}
