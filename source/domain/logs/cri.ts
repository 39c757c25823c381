import { type ParsedTime, parseIsoTime } from './format-time.ts';

/*
 * `talosctl logs -k` prints the runtime's files as they are: `TIME STREAM TAGS CONTENT`. Tags are separated by colons.
 * The first is F for the end of a line, or P for a piece of one (`parseCRILog` in the kubelet). containerd writes a P
 * after every 16 KiB, and for last words without a line feed (internal/cri/io/logger.go).
 */

interface CriPrefix extends ParsedTime {
  readonly isStderr: boolean;
  readonly isPartial: boolean;
}

const streamAndTagsPattern = / std(?:out|err) [FP](?::[^ ]*)?(?: |$)/y;

/** Returns null if the runtime did not write this line. */
export function parseCriPrefix(text: string): CriPrefix | null {
  const stamp = parseIsoTime(text, 0);
  if (stamp === null) return null;
  streamAndTagsPattern.lastIndex = stamp.end;
  if (!streamAndTagsPattern.test(text)) return null;
  return {
    time: stamp.time,
    end: streamAndTagsPattern.lastIndex,
    isStderr: text[stamp.end + ' std'.length] === 'e',
    isPartial: text[stamp.end + ' stdout '.length] === 'P',
  };
}

export const stripCriPrefix = (text: string): string => text.slice(parseCriPrefix(text)?.end ?? 0);

/** This runs for every line, so it looks at the tag before it parses the time. */
export const isUnfinishedLine = (text: string): boolean =>
  text[text.indexOf(' ') + ' stdout '.length] === 'P' && parseCriPrefix(text) !== null;

export const maxEntryBytes = 256 * 1024;

const formatCut = (bytes: number): string => (bytes > 0 ? ` [${bytes} bytes cut]` : '');

/**
 * Joins the pieces of one container's lines. A piece may end inside a character, so pass one character for each byte.
 * A line gets the prefix of its last piece, which is the same wherever a read begins.
 */
export function createPieceJoiner() {
  const unfinished = new Map<boolean, { prefix: string; content: string; size: number }>();

  function take(isStderr: boolean): string {
    const { prefix = '', content = '', size = 0 } = unfinished.get(isStderr) ?? {};
    unfinished.delete(isStderr);
    return `${prefix} ${content}${formatCut(size - content.length)}`;
  }

  return {
    /** Returns the line that this text completes, or null if it is a piece. */
    push(text: string): string | null {
      if (unfinished.size === 0 && !isUnfinishedLine(text)) return text;
      const cri = parseCriPrefix(text);
      if (cri === null) return text;
      const { content = '', size = 0 } = unfinished.get(cri.isStderr) ?? {};
      unfinished.set(cri.isStderr, {
        prefix: text.slice(0, cri.end).trimEnd(),
        content: content + text.slice(cri.end, cri.end + maxEntryBytes - content.length),
        size: size + text.length - cri.end,
      });
      return cri.isPartial ? null : take(cri.isStderr);
    },
    /** Returns the unfinished lines, which keep their P. */
    flush: (): readonly string[] => [...unfinished.keys()].map(take),
  };
}

export function joinPieces(texts: readonly string[]): readonly string[] {
  const joiner = createPieceJoiner();
  return [...texts.flatMap((text) => joiner.push(text) ?? []), ...joiner.flush()];
}

const comparedEndLength = 200;

/** A line that lacks its beginning has other tab stops, and may start with a broken character. */
const getComparedEnd = (content: string): string => content.replace(/[ \ufffd]/g, '').slice(-comparedEndLength);

/** Whether two reads gave the same line, although one of them may have begun after its first piece. */
export function isSameLogLine(a: string, b: string): boolean {
  if (a === b) return true;
  const [short, long] = a.length < b.length ? [a, b] : [b, a];
  const cri = parseCriPrefix(short);
  if (cri === null || !long.startsWith(short.slice(0, cri.end))) return false;
  // A line this long may have been cut, so its end says nothing. A character takes up to three bytes.
  if (long.length > maxEntryBytes / 3) return true;
  if (short.length === cri.end || short.length === long.length) return false;
  return getComparedEnd(long).endsWith(getComparedEnd(short.slice(cri.end)));
}

/** A power cut can leave zero bytes in a file, and the next line is appended to them. */
export function dropZeroBytes(text: string): string {
  const rest = text.slice(text.lastIndexOf('\0') + 1);
  return rest.length < text.length && parseCriPrefix(rest) !== null ? rest : text;
}

/** Shortens a record that the runtime did not split, as if it had been joined from pieces. */
export function limitRecord(text: string): string {
  const limit = (parseCriPrefix(text)?.end ?? 0) + maxEntryBytes;
  return text.slice(0, limit) + formatCut(text.length - limit);
}
