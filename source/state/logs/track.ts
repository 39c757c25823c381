import type { LogArchive } from '../../domain/logs/archive.ts';
import { parseArchiveEntry } from '../../domain/logs/line.ts';
import type { LogSource } from '../../domain/logs/source.ts';
import { type LogLineKey, toLogLineKey } from './log-overlap.ts';
import { createLogRecorder, type LogRecorder } from './log-recorder.ts';
import { createLogResumer, longTailLineCount } from './log-resumer.ts';

export interface FollowedLog {
  readonly source: LogSource;
  /**
   * `starting`: nothing has arrived yet. `waiting`: no process is following the log now, but one will be started.
   * `refused`: no process is started for the log, because too many are open or talosctl cannot take its name.
   * `ended`: the log belongs to an earlier boot or an ended container, and has been read.
   */
  readonly status: 'starting' | 'following' | 'waiting' | 'refused' | 'ended';
  /** One sentence that says what failed and what happens next, or null if nothing failed. */
  readonly error: string | null;
}

/** Represents one log on the screen, and writes its lines to the archive without gaps or duplicates. */
export interface LogTrack {
  readonly source: LogSource;
  readonly isNew: boolean;
  readonly followed: FollowedLog;
  /** The last line, whether shown or not, or null if there is none. */
  readonly lastText: string | null;
  /** Whether the current process has printed anything. */
  readonly hasLines: boolean;
  /** The total number of lines that this log's processes have printed. */
  readonly receivedLines: number;
  /** True until it is known where the incoming lines continue the known ones. */
  readonly isJoining: boolean;
  /** True if the lines do not overlap the known ones, so the process must restart with a long tail. */
  readonly needsLongTail: boolean;
  /** True if a long tail is needed but would hang talosctl, so `recoverStalledLog` must fetch the lines. */
  readonly needsRecovery: boolean;
  /** Returns how many past lines the process should request. A negative number means all. */
  requestedTail(): number;
  /** How many past lines to show while none are known. After a line that hung talosctl, there is no limit. */
  readonly initialBacklog: number;
  /** Returns the last lines that have no gap between them, or just the last line if no backlog is shown. */
  known(): readonly LogLineKey[];
  /**
   * Call this when a process starts with `tail` past lines (all if negative). `isLong` means the largest tail. With
   * `maySkip`, lines that the tail does not reach become a gap.
   */
  begin(tail: number, isLong?: boolean, maySkip?: boolean): void;
  /** Adds a line. `bytes[from, to)` holds the same content as `text`. `key` identifies an event by its ID. */
  line(bytes: Uint8Array, from: number, to: number, text: string, key?: LogLineKey): void;
  /** Appends lines that are known to follow the existing ones. Lines before index `from` are not shown. */
  fill(texts: readonly string[], from?: number): void;
  /** Reports a second of silence (`mayStall` is true) or that the time for reading past lines is up (it is false). */
  silent(mayStall: boolean): void;
  /** Reports that the process has ended or lost this log. `error` is for the user, and null if this is harmless. */
  interrupt(error: string | null): void;
  /** Reports that the stream is connected but silent. */
  quiet(): void;
  /** Reports that a container has been given a process. */
  admit(): void;
  /** Reports why the log cannot be followed. */
  refuse(error: string): void;
  /** Reports that the log is complete and will not be read again. `error` explains what is missing. */
  end(error: string | null): void;
  /** Reports that talosctl stalled, and that the lines after `since` (ms since the epoch) are lost. */
  stalled(since: number): void;
  /** Reports that lines after `since` may be lost. */
  markMissing(since: number): void;
  /** Reports that the log goes on in a new file, so a failed search for the known lines no longer counts. */
  rotated(): void;
  noteBoot(): void;
  /** Call this when the log leaves the screen. New lines are then ignored. */
  close(): void;
}

export interface LogTrackOptions {
  readonly source: LogSource;
  readonly archive: LogArchive;
  /** True for a container that is followed from its start. */
  readonly isNew?: boolean;
  /** The number of earlier lines to show at first. A negative number means all. */
  readonly tailLines: number;
  /** Returns a value that changes with each boot of the node, or null if it is unknown. */
  readonly bootMarker: () => string | null;
  readonly onChange: () => void;
}

/** A new process requests at least this many past lines, even if fewer are known. */
const minTailLines = 50;

function createStatusHolder(source: LogSource, onChange: () => void) {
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

function createStatusMethods(
  status: ReturnType<typeof createStatusHolder>,
  resumer: ReturnType<typeof createLogResumer>,
  isClosed: () => boolean,
): Pick<LogTrack, 'interrupt' | 'quiet' | 'admit' | 'refuse'> {
  return {
    interrupt(error) {
      if (isClosed()) return;
      resumer.interrupt(error !== null);
      if (error !== null) status.set('waiting', error);
    },
    quiet() {
      if (!isClosed() && status.get().status === 'starting') status.set('following', null);
    },
    admit: () => status.set('starting', null),
    refuse: (error) => status.set('refused', error),
  };
}

/** Returns how many past lines a new process must print to overlap the known ones. */
function getResumeTailSize(recorder: LogRecorder, withoutKnownLines: number): number {
  const count = recorder.knownCount();
  if (recorder.isBehindStall()) return count;
  return count === 0 ? withoutKnownLines : Math.max(minTailLines, count);
}

/** Marks where a container's log begins and ends. The start takes the first line's time, so that it sorts before it. */
function createLifeMarks({ source, archive, isNew = false }: LogTrackOptions) {
  const ring = archive.open(source);
  let isStartDue = isNew;

  function start(firstLine = ''): void {
    if (!isStartDue) return;
    isStartDue = false;
    const time = parseArchiveEntry(source, firstLine, Date.now()).time ?? Date.now();
    archive.mark(ring, { kind: 'started', from: time, to: time });
  }

  return {
    start,
    end(): void {
      if (source.kind !== 'container') return;
      start();
      // The end is noticed seconds later, often after the next run has started.
      const lastAt = ring.time(ring.next - 1) || Date.now();
      archive.mark(ring, { kind: 'ended', from: lastAt, to: lastAt });
    },
  };
}

export function createLogTrack(options: LogTrackOptions): LogTrack {
  const { source, archive, tailLines, bootMarker, onChange } = options;
  const recorder = createLogRecorder(source, archive, bootMarker);
  const status = createStatusHolder(source, onChange);
  const resumer = createLogResumer(source.kind, recorder);
  let lastText: string | null = null;
  let hasLines = false;
  let heard = 0;
  let closed = false;
  const marks = createLifeMarks(options);

  function add(bytes: Uint8Array, from: number, to: number, text: string, key?: LogLineKey): void {
    marks.start(text);
    hasLines = true;
    heard += 1;
    lastText = text;
    if (resumer.isOn()) {
      resumer.push(text, key ?? toLogLineKey(source.kind, text, Date.now()));
    } else {
      resumer.flows();
      recorder.append(bytes, from, to, text, key ?? null);
    }
    reportProgress();
  }

  /** A log is not current while its stream still repeats known lines. */
  function reportProgress(): void {
    if (!resumer.isOn()) status.set('following', null);
    onChange();
  }

  return {
    source,
    isNew: options.isNew === true,
    get followed() {
      return status.get();
    },
    get lastText() {
      return lastText;
    },
    get hasLines() {
      return hasLines;
    },
    get receivedLines() {
      return heard;
    },
    get isJoining() {
      return resumer.isOn() && hasLines;
    },
    get needsLongTail() {
      return resumer.needsLongTail();
    },
    get needsRecovery() {
      return resumer.needsRecovery();
    },
    get initialBacklog() {
      return tailLines < 0 || recorder.isBehindStall() ? Number.POSITIVE_INFINITY : tailLines;
    },
    known() {
      const lines = recorder.known();
      if (lines.length > 0 || lastText === null) return lines;
      return [toLogLineKey(source.kind, lastText, Date.now())];
    },
    requestedTail: () => (resumer.needsLongTail() ? longTailLineCount : getResumeTailSize(recorder, tailLines)),
    begin(tail, isLong = false, maySkip = false) {
      hasLines = false;
      resumer.begin(tail < 0 ? longTailLineCount : tail, isLong, maySkip);
    },
    line(bytes, from, to, text, key) {
      if (!closed) add(bytes, from, to, text, key);
    },
    fill(texts, from = 0) {
      if (closed) return;
      if (texts.length > 0) marks.start(texts[0]);
      for (const text of texts.slice(from)) recorder.appendText(text, null);
      lastText = texts.at(-1) ?? lastText;
      onChange();
    },
    silent(mayStall) {
      if (closed || !hasLines) return;
      resumer.silent(mayStall);
      reportProgress();
    },
    ...createStatusMethods(status, resumer, () => closed),
    stalled(since) {
      if (closed) return;
      recorder.markStalled(since);
      resumer.stop();
      lastText = null;
      onChange();
    },
    markMissing(since) {
      if (!closed) recorder.markMissing(since);
    },
    rotated: resumer.stop,
    end(error) {
      marks.end();
      status.set('ended', error);
    },
    noteBoot() {
      if (!closed && recorder.explainGap()) onChange();
    },
    close() {
      closed = true;
    },
  };
}
