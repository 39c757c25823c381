import type { CustomOwner, ObjectReader, ObjectReference, WarningEvent } from '../apps/types.ts';
import { minuteMs, secondMs } from '../base/duration.ts';
import type { Signal, SignalLog } from './signals.ts';

const maxObjects = 50;
/** An object is read often at first, and less so if it keeps warning. */
export const readIntervalsMs = { min: 10 * secondMs, max: minuteMs };
/** Longer than Kubernetes holds an object's events back. */
const keepMs = 6 * minuteMs;
/** Events and conditions have whole seconds. */
const slackMs = 2 * secondMs;

interface WarningObject {
  readonly api: string;
  readonly firstSeenAt: number;
  /** By the reason of their event. */
  readonly signals: Map<string, Signal>;
  warnedAt: number;
  failedAt: number;
  dueAt: number;
}

/** Asks the objects that have warned whether they still fail, which their events may not say for minutes. */
export class WarningObjects implements ObjectReader {
  readonly #objects = new Map<string, WarningObject>();
  readonly #log: SignalLog;
  readonly #begunAt: number;
  readonly #changed: Set<string>;

  /** @param changed - gets the subjects that somebody has created or edited during the run */
  constructor(log: SignalLog, begunAt: number, changed: Set<string>) {
    this.#changed = changed;
    this.#log = log;
    this.#begunAt = begunAt;
  }

  /** A pod is not read, because the watch tells when it is gone. */
  note({ kind, object, apiVersion, reason, lastAt }: WarningEvent, signal: Signal): void {
    const key = `${kind} ${object}`;
    const dueAt = kind === 'Pod' ? Number.POSITIVE_INFINITY : 0;
    const fresh = { api: apiVersion, firstSeenAt: lastAt, signals: new Map(), warnedAt: 0, failedAt: 0, dueAt };
    const known = this.#objects.get(key) ?? (this.#objects.size < maxObjects ? fresh : null);
    if (!known || lastAt <= this.#begunAt) return;
    known.warnedAt = Math.max(known.warnedAt, lastAt);
    known.signals.set(reason, signal);
    this.#objects.set(key, known);
  }

  takeDue(now: number): readonly ObjectReference[] {
    return [...this.#objects].flatMap(([key, event]) => {
      if (now - Math.max(event.warnedAt, event.failedAt) > keepMs) this.#objects.delete(key);
      if (event.dueAt > now || !this.#objects.has(key)) return [];
      event.dueAt = now + Math.max(readIntervalsMs.min, Math.min(readIntervalsMs.max, (now - event.firstSeenAt) / 4));
      return { key, api: event.api };
    });
  }

  noteRead(key: string, { changedAt = 0, isRemoved, isComplete, conditions = [] }: CustomOwner, now: number): void {
    const event = this.#objects.get(key);
    if (!event) return;
    const isFailing = conditions.some(
      ({ type, reason, isTrue, since }) =>
        isTrue === false && since > this.#begunAt && (type === 'Ready' || event.signals.has(reason)),
    );
    const hasEnded =
      isRemoved || isComplete || conditions.some(({ isTrue, since }) => isTrue && since >= event.warnedAt - slackMs);
    for (const signal of event.signals.values()) {
      this.#log.setState(signal, isFailing || hasEnded ? { at: now, isFailing } : undefined);
      if (changedAt > this.#begunAt) this.#changed.add(signal.subject);
    }
    if (isFailing) event.failedAt = now;
    else if (hasEnded) this.#objects.delete(key);
  }
}
