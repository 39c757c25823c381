import { isIP } from 'node:net';
import { createPieceJoiner, dropZeroBytes, joinPieces, limitRecord, parseCriPrefix } from '../../domain/logs/cri.ts';
import { createLineSplitter } from '../../talosctl/line-splitter.ts';
import { createEventLineParser, parseEventTime } from '../../talosctl/parse/events.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import type { LogTrack } from './track.ts';

/** Longer lines are truncated. talosctl itself cannot print lines of 64 KiB. */
export const maxLineBytes = 65_536;
const lineFeedByte = 10;
const carriageReturnByte = 13;

/** `talosctl logs` puts a space between its prefix and the line. */
const nodePrefixSeparator = ': ';

const nonPrintablePattern = /[^\x20-\x7e]/;

/**
 * Receives one sanitised line. `node` is an index into the process's nodes. `bytes[from, to)` holds `text` as UTF-8,
 * and is only valid during the call.
 */
type LineHandler = (node: number, bytes: Uint8Array, from: number, to: number, text: string) => void;

/** Bytes beyond the limit are neither stored nor copied. */
function createPartialLineBuffer() {
  let parts: Buffer[] = [];
  let kept = 0;
  return {
    get isEmpty() {
      return kept === 0;
    },
    add(chunk: Buffer, limit: number): void {
      const part = chunk.subarray(0, Math.max(0, limit - kept));
      if (part.length === 0) return;
      kept += part.length;
      parts.push(Buffer.from(part));
    },
    take(): Buffer {
      const whole = Buffer.concat(parts);
      parts = [];
      kept = 0;
      return whole;
    },
  };
}

/** This loop is faster than a regular expression. */
function hasOnlyPrintableLines(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    if (byte > 0x7e || (byte < 0x20 && byte !== lineFeedByte)) return false;
  }
  return true;
}

/** Finds which node a line belongs to, and where its text starts after talosctl's prefix. */
function createNodePrefixMatcher(nodes: readonly string[]) {
  const prefixes = nodes.map((node) => `${node}${nodePrefixSeparator}`);
  let last = 0;
  let hasPrefixes = false;

  function ownPrefix(text: string, from: number): number {
    const same = prefixes[last] ?? '';
    // This runs for every line, and is faster than `startsWith`.
    if (text.slice(from, from + same.length) === same) return same.length;
    const other = prefixes.findIndex((prefix) => text.startsWith(prefix, from));
    if (other < 0) return 0;
    last = other;
    return prefixes[other]?.length ?? 0;
  }

  return {
    node: () => last,
    prefix(text: string, from: number, to: number): number {
      const length = ownPrefix(text, from);
      if (length > 0) {
        hasPrefixes = true;
        return Math.min(length, to - from);
      }
      if (hasPrefixes || nodes.length > 1) return 0;
      // A worker that is its own endpoint is labelled with its peer address (docs/dev/talos.md, "Reading").
      const end = text.slice(from, Math.min(to, from + 48)).indexOf(nodePrefixSeparator);
      return end > 0 && isIP(text.slice(from, from + end)) !== 0 ? end + nodePrefixSeparator.length : 0;
    },
  };
}

/** Carriage returns become spaces, so that progress bars do not create extra lines. Indentation is preserved. */
export function sanitizeLogLine(text: string): string {
  // Tab stops count from where the program's own text begins.
  const start = parseCriPrefix(text)?.end ?? 0;
  const content = text.slice(start).replace(/\r$/, '').replaceAll('\r', ' ');
  const clean = (sanitizeText(text.slice(0, start).replaceAll('\r', ' ')) + sanitizeText(content)).trimEnd();
  return clean.slice(0, start > 0 ? undefined : maxLineBytes).toWellFormed();
}

const decodeLatin1 = (latin1: string): string =>
  nonPrintablePattern.test(latin1) ? sanitizeLogLine(Buffer.from(dropZeroBytes(latin1), 'latin1').toString()) : latin1;

function shortenFileLine(line: string): string {
  if (line.length <= maxLineBytes) return line;
  const record = dropZeroBytes(line);
  return parseCriPrefix(record) ? limitRecord(record) : line.slice(0, maxLineBytes);
}

/** Returns how many lines follow the last one that hangs talosctl, or undefined if the file has none. */
export function countPrintableTail(bytes: Buffer): number | undefined {
  const lines = bytes.toString('latin1').split('\n');
  const last = lines.findLastIndex(({ length }) => length >= maxLineBytes);
  return last < 0 ? undefined : Math.max(0, lines.length - last - 2);
}

/** Turns a log file into the texts that following the log would give. A last line without a line feed is left out. */
export function decodeLogFile(bytes: Buffer): readonly string[] {
  const lines = bytes.toString('latin1').split(/\r?\n/).slice(0, -1);
  return joinPieces(lines.map(shortenFileLine)).map(decodeLatin1);
}

/**
 * Splits a process's output, for one or several nodes, into sanitised lines.
 * @param nodes - the nodes as passed to `-n`. talosctl prefixes each line with its node, even if there is only one.
 */
export function createOutputParser(nodes: readonly string[], onLine: LineHandler) {
  const router = createNodePrefixMatcher(nodes);
  const partialLine = createPartialLineBuffer();
  /** The limit covers a prefix, a line and one more byte, so that truncation can be detected. */
  const maxPartialBytes =
    Math.max(0, ...nodes.map(({ length }) => length)) + nodePrefixSeparator.length + maxLineBytes + 1;
  const joiners = nodes.map(createPieceJoiner);
  let cut = 0;
  let printed = 0;

  /** `latin1` has one character for each byte. */
  function emitLine(bytes: Buffer, latin1: string, from: number, end: number, isPlain: boolean): void {
    const start = from + router.prefix(latin1, from, end);
    if (end - start > maxLineBytes) cut++;
    const to = Math.min(end, start + maxLineBytes);
    const text = latin1.slice(start, to);
    const node = router.node();
    printed++;
    const whole = joiners[node]?.push(text);
    if (whole === text && (isPlain || !nonPrintablePattern.test(text))) onLine(node, bytes, start, to, text);
    else if (typeof whole === 'string') emitDecoded(node, whole);
  }

  function emitDecoded(node: number, latin1: string): void {
    const text = decodeLatin1(latin1);
    const bytes = Buffer.from(text);
    onLine(node, bytes, 0, bytes.length, text);
  }

  function emitBuffered(bytes: Buffer): void {
    const to = bytes.at(-1) === carriageReturnByte ? bytes.length - 1 : bytes.length;
    emitLine(bytes, bytes.toString('latin1'), 0, to, false);
  }

  /** Completes the partial line if this chunk contains its end, and returns the position after it. */
  function completePartialLine(chunk: Buffer): number {
    if (partialLine.isEmpty) return 0;
    const end = chunk.indexOf(lineFeedByte);
    partialLine.add(end < 0 ? chunk : chunk.subarray(0, end), maxPartialBytes);
    if (end < 0) return chunk.length;
    emitBuffered(partialLine.take());
    return end + 1;
  }

  return {
    /** The number of lines that were truncated at 64 KiB. */
    get cut() {
      return cut;
    },
    /** The number of lines that talosctl has printed. Each piece counts, as it does for `--tail`. */
    get printed() {
      return printed;
    },
    /** Passes on the lines of which the container runtime has written only the first pieces. */
    flush(): void {
      for (const [node, joiner] of joiners.entries()) for (const line of joiner.flush()) emitDecoded(node, line);
    },
    /** A line that is unfinished when the output ends is dropped, because the next talosctl process prints it in full. */
    push(chunk: Buffer): void {
      let from = completePartialLine(chunk);
      if (from >= chunk.length) return;
      const latin1 = chunk.toString('latin1');
      const isPlain = hasOnlyPrintableLines(chunk);
      for (let end = latin1.indexOf('\n', from); end >= 0; end = latin1.indexOf('\n', from)) {
        const to = end > from && chunk[end - 1] === carriageReturnByte ? end - 1 : end;
        emitLine(chunk, latin1, from, to, isPlain);
        from = end + 1;
      }
      if (from < chunk.length) partialLine.add(chunk.subarray(from), maxPartialBytes);
    },
  };
}

/** Each event becomes one line, `TIME TYPE ACTOR MESSAGE`, and is identified by its ID. */
function createEventDispatcher(tracks: readonly LogTrack[]): LogDispatcher {
  const splitter = createLineSplitter();
  const reader = createEventLineParser();
  const [only] = tracks.length === 1 ? tracks : [];
  return (chunk) => {
    if (chunk === null) return;
    for (const { node, id, kind, subject, message } of reader.push(splitter.push(chunk))) {
      const track = only ?? tracks.find(({ source }) => source.address === node);
      const at = parseEventTime(id);
      const text = `${new Date(at).toISOString()} ${kind} ${subject} ${message}`.trimEnd();
      const bytes = Buffer.from(text);
      track?.line(bytes, 0, bytes.length, text, { key: id, at });
    }
  };
}

/** Takes the next chunk of output, or null when no more is expected, so that unfinished lines are shown. */
export type LogDispatcher = (chunk: Buffer | null) => void;

/** Passes a process's output to its logs, line by line. */
export function createLogDispatcher(tracks: readonly LogTrack[]): LogDispatcher {
  if (tracks[0]?.source.kind === 'events') return createEventDispatcher(tracks);
  const nodes = tracks.map(({ source }) => source.address);
  const parser = createOutputParser(nodes, (node, bytes, from, to, text) => tracks[node]?.line(bytes, from, to, text));
  return (chunk) => (chunk ? parser.push(chunk) : parser.flush());
}
