import { formatDuration } from '../../domain/base/duration.ts';
import type { RecoveryPrompter } from './job.ts';

/** A progress line is printed after this much silence. */
const heartbeatIntervalMs = 15_000;

interface HeartbeatPrompter extends RecoveryPrompter {
  /** Sets the current activity, e.g. "waiting for intel to restart". */
  setActivity(text: string): void;
  stop(): void;
}

/** Wraps a prompter so that it prints the current activity on Enter or after a silence, unless a prompt is open. */
export function withProgressHeartbeat(prompter: RecoveryPrompter): HeartbeatPrompter {
  let current = { words: 'reading the cluster', since: Date.now() };
  let isAsking = false;
  let activeAt = Date.now();
  const lines = (): readonly string[] =>
    isAsking ? [] : [`still ${current.words} (${formatDuration(Date.now() - current.since)})`];
  const timer = setInterval(() => {
    if (!isAsking && Date.now() - Math.max(activeAt, prompter.printedAt()) >= heartbeatIntervalMs)
      void prompter.print(lines());
  }, 1000);
  prompter.setStatusLines(lines);

  async function whileAsking<T>(answer: () => Promise<T>): Promise<T> {
    isAsking = true;
    const given = await answer();
    isAsking = false;
    activeAt = Date.now();
    current = { ...current, since: activeAt };
    return given;
  }

  return {
    ...prompter,
    confirm: (name, purpose) => whileAsking(() => prompter.confirm(name, purpose)),
    request: (description, skipLabel) => whileAsking(() => prompter.request(description, skipLabel)),
    setActivity(text) {
      if (text !== current.words) current = { words: text, since: Date.now() };
    },
    stop: () => clearInterval(timer),
  };
}
