import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { type JoinLine, joinLine } from './join.ts';
import { createJoining, longTail } from './joining.ts';
import { createLedger, type Ledger } from './ledger.ts';

/** The state of a log on the screen. */
export interface FollowedLog {
  readonly source: LogSource;
  /**
   * `starting`: nothing has come yet; `waiting`: its follower has ended (or there is none), and is started again; `ended`: it is
   * of an earlier boot, and was read.
   */
  readonly status: 'starting' | 'following' | 'waiting' | 'ended';
  /** What failed and what happens next, as one sentence; null if nothing did. */
  readonly error: string | null;
}

/** One log on the screen: puts its lines into the archive, without gaps or repeated lines. */
export interface Track {
  readonly source: LogSource;
  /** The log that talosctl reads: the source, or the container that has replaced it. */
  readonly current: LogSource;
  /** Its state, and what is wrong. */
  readonly followed: FollowedLog;
  /** Its last line, shown or not; null if there is none. */
  readonly lastText: string | null;
  /** Whether its current child has printed anything. */
  readonly hasLines: boolean;
  /** How many lines its children have printed. */
  readonly heard: number;
  /** It is not known yet where new lines continue the known ones. */
  readonly isJoining: boolean;
  /** The lines do not overlap with the known ones, so the child must restart with a long tail. */
  readonly needsLongTail: boolean;
  /**
   * The same, but a long tail would stall talosctl, so the missing lines must be read step by step
   * (`recover`).
   */
  readonly needsRecovery: boolean;
  /** How many past lines its child should request; negative: all. */
  wantedTail(): number;
  /** How many of its newest lines are wanted while none are known: behind a line of 64 KiB, all. */
  readonly wantedPast: number;
  /** The last lines, with nothing missing between them; where no past is shown, the very last one. */
  known(): readonly JoinLine[];
  /** Its child begins, and prints at most so many lines of the past; negative: all. `isLong`: more are never asked for. */
  begin(tail: number, isLong?: boolean): void;
  /** One line: `bytes[from, to)`, which `text` says, too. `key`: what it is known by (an event's ID), if not its text. */
  line(bytes: Uint8Array, from: number, to: number, text: string, key?: JoinLine): void;
  /** Lines that are known to follow what is there. Those before `from` are not shown. */
  fill(texts: readonly string[], from?: number): void;
  /** Nothing has come for a second (more may be on its way), or what there was has had all the time it takes. */
  silent(mayStall: boolean): void;
  /** Its child has ended or lost it. `error`: the message for the user; null if harmless. */
  interrupt(error: string | null): void;
  /** It is connected, but silent. */
  quiet(): void;
  /** It cannot be followed, for this reason. */
  refuse(error: string): void;
  /** It has no more lines, and is not read again. `error`: why it has none. */
  end(error: string | null): void;
  /** talosctl stalled, and the lines since then (ms since the epoch) are lost. */
  stalled(since: number): void;
  /** Its container was replaced by the one with this ID. */
  replace(id: string): void;
  /** Its container has stopped, and has no successor yet. */
  stopped(): void;
  /** Its node may have booted. */
  noteBoot(): void;
  /** It is no longer on the screen, so new lines are ignored. */
  close(): void;
}

export interface TrackOptions {
  readonly source: LogSource;
  readonly archive: LogArchive;
  /** How many earlier lines are shown at first; negative: all. */
  readonly tailLines: number;
  /** Changes with each boot of the node; null where it is not known (yet). */
  readonly bootMarker: () => string | null;
  readonly onChange: () => void;
}

/** Requests more lines if the known ones are too few for a safe match. */
const leastTail = 50;

/** How far a log has come, as the store has it. */
function createStatus(source: LogSource, onChange: () => void) {
  let followed: FollowedLog = { source, status: 'starting', error: null };
  return {
    get: () => followed,
    set(status: FollowedLog['status'], error: string | null): void {
      if (followed.status === status && followed.error === error) return;
      followed = { source, status, error };
      onChange();
    },
  };
}

/** The methods of a track that change its status and add no lines. */
function statusChanges(
  status: ReturnType<typeof createStatus>,
  joining: ReturnType<typeof createJoining>,
  isClosed: () => boolean,
): Pick<Track, 'interrupt' | 'quiet' | 'refuse' | 'end' | 'stopped'> {
  return {
    interrupt(error) {
      if (isClosed()) return;
      joining.interrupt(error !== null);
      if (error !== null) status.set('waiting', error);
    },
    quiet() {
      if (!isClosed() && status.get().status === 'starting') status.set('following', null);
    },
    refuse: (error) => status.set('waiting', error),
    end: (error) => status.set('ended', error),
    stopped() {
      if (isClosed() || status.get().status === 'waiting') return;
      status.set('waiting', 'the container has stopped; waiting for a new one');
    },
  };
}

/** How many past lines a new child must print to find the end of the known ones. */
function tailFor(ledger: Ledger, withoutKnownLines: number): number {
  const count = ledger.knownCount();
  if (ledger.isBehindStall()) return count;
  return count === 0 ? withoutKnownLines : Math.max(leastTail, count);
}

export function createTrack(options: TrackOptions): Track {
  const { source, archive, tailLines, bootMarker, onChange } = options;
  const ledger = createLedger(source, archive, bootMarker);
  const status = createStatus(source, onChange);
  const joining = createJoining(source.kind, ledger);
  let lastText: string | null = null;
  let hasLines = false;
  let heard = 0;
  let closed = false;
  let current = source;

  function add(bytes: Uint8Array, from: number, to: number, text: string, key?: JoinLine): void {
    hasLines = true;
    heard += 1;
    lastText = text;
    status.set('following', null);
    if (joining.isOn()) {
      joining.push(text, key ?? joinLine(source.kind, text, Date.now()));
    } else {
      joining.flows();
      ledger.append(bytes, from, to, text, key ?? null);
    }
    onChange();
  }

  return {
    source,
    get current() {
      return current;
    },
    get followed() {
      return status.get();
    },
    get lastText() {
      return lastText;
    },
    get hasLines() {
      return hasLines;
    },
    get heard() {
      return heard;
    },
    get isJoining() {
      return joining.isOn() && hasLines;
    },
    get needsLongTail() {
      return joining.needsLongTail();
    },
    get needsRecovery() {
      return joining.needsRecovery();
    },
    get wantedPast() {
      return tailLines < 0 || current !== source || ledger.isBehindStall() ? Number.POSITIVE_INFINITY : tailLines;
    },
    known() {
      const lines = ledger.known();
      if (lines.length > 0 || lastText === null) return lines;
      return [joinLine(source.kind, lastText, Date.now())];
    },
    // Every line of a successor is new.
    wantedTail: () => (joining.needsLongTail() ? longTail : tailFor(ledger, current === source ? tailLines : -1)),
    begin(tail, isLong = false) {
      hasLines = false;
      joining.begin(tail < 0 ? longTail : tail, isLong);
    },
    line(bytes, from, to, text, key) {
      if (!closed) add(bytes, from, to, text, key);
    },
    fill(texts, from = 0) {
      if (closed) return;
      for (const text of texts.slice(from)) ledger.appendText(text, null);
      lastText = texts.at(-1) ?? lastText;
      onChange();
    },
    silent(mayStall) {
      if (closed || !hasLines) return;
      joining.silent(mayStall);
      onChange();
    },
    ...statusChanges(status, joining, () => closed),
    stalled(since) {
      if (closed) return;
      ledger.markStalled(since);
      joining.stop();
      lastText = null;
      onChange();
    },
    replace(id) {
      if (closed) return;
      current = { ...source, name: id };
      ledger.markReplaced();
      joining.stop();
      lastText = null;
      status.set('following', null);
      onChange();
    },
    noteBoot() {
      if (!closed && ledger.explainGap()) onChange();
    },
    close() {
      closed = true;
    },
  };
}
