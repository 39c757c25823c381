import { getPendingQuestion } from '../../domain/run/recheck/while-away.ts';
import type { RunView } from '../run/run-view.ts';

interface QuestionReminderOptions {
  readonly run: { getState(): RunView; subscribe(listener: () => void): () => void };
  readonly awayMs: () => number;
  /** The user is notified after being away for this long. */
  readonly timeoutMs: number;
  readonly notify: (text: string) => void;
}

/** Notifies the user once for each unanswered question of a run. Returns a function that stops this. */
export function remindOfUnansweredQuestions({ run, awayMs, timeoutMs, notify }: QuestionReminderOptions): () => void {
  let currentKey: string | null = null;
  let timer: NodeJS.Timeout | undefined;

  const wait = (text: string, ms: number): void => {
    timer = setTimeout(() => {
      const remainingMs = timeoutMs - awayMs();
      if (remainingMs <= 0) notify(text);
      else wait(text, remainingMs);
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
    clearTimeout(timer);
  };
}
