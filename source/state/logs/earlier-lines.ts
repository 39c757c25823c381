import pLimit from 'p-limit';
import type { LogArchive } from '../../domain/logs/archive.ts';
import type { LogRing } from '../../domain/logs/ring.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { readLogTail } from './recover.ts';

// Earlier lines are fetched once for each log, and joined where its first lines are found. The title says "earlier
// lines not read" for events, a full memory, or a read that fails, stalls or exceeds 16 MiB. The next search, `g` or
// `T` tries again.

/** `unread`: a node may have earlier lines that could not be fetched. */
export type EarlierLinesStatus = 'loading' | 'unread';

/**
 * Fetches what the nodes have from before the first lines of the shown logs, once for each log. Returns null if there is
 * nothing to wait for. A failed read is only repeated with `shouldRetry`.
 */
export type EarlierLinesLoader = (shouldRetry?: boolean) => Promise<void> | null;

interface EarlierLinesOptions {
  readonly archive: LogArchive;
  readonly follow: FailoverChannel['follow'];
  readonly tailLines: number;
}

const maxConcurrentReads = 3;
const maxAnchorLines = 1000;

/** Returns the ring's first lines, and how many lines it has before any are missing. */
function readAnchor(ring: LogRing): { readonly texts: readonly string[]; readonly count: number } {
  const texts: string[] = [];
  let count = 0;
  for (let line = ring.first; line < ring.next; line++) {
    const mark = ring.mark(line);
    if (mark && mark.kind !== 'resumed') break;
    if (!mark && ++count <= maxAnchorLines) texts.push(ring.text(line));
  }
  return { texts, count };
}

/** Lines can repeat, so the latest possible place counts. A log that has lost the anchor has nothing earlier either. */
function takeLinesBefore(all: readonly string[], { texts, count }: ReturnType<typeof readAnchor>): readonly string[] {
  for (let at = all.length - count; at > 0; at--) {
    if (texts.every((text, index) => text === all[at + index])) return all.slice(0, at);
  }
  return [];
}

export function createEarlierLines({ archive, follow, tailLines }: EarlierLinesOptions, onChange: () => void) {
  const reads = new Map<LogRing, { status: EarlierLinesStatus | 'read'; readonly abort: AbortController }>();
  const limit = pLimit(maxConcurrentReads);
  let pending: Promise<void> = Promise.resolve();

  /** Kernel logs, and logs that were opened at a moment, are whole from the start. */
  const mayHaveEarlierLines = ({ source, count, dropped }: LogRing): boolean =>
    !['kernel', 'earlier-boot'].includes(source.kind) && !source.moment && dropped === 0 && count >= tailLines;

  async function fetchLines(ring: LogRing, signal: AbortSignal): Promise<'read' | 'unread'> {
    const anchor = readAnchor(ring);
    // Once the memory is full, further logs would mostly be fetched to be dropped.
    const isFull = archive.rings.some(({ dropped }) => dropped > 0);
    // `talosctl events` never ends, so it cannot be read once.
    if (signal.aborted || isFull || anchor.count === 0 || ring.source.kind === 'events') return 'unread';
    const { lines, outcome } = await readLogTail(follow, [ring.source], -1, defaultCallTimeoutMs, signal);
    if (outcome !== 'whole') return 'unread';
    archive.prepend(ring, takeLinesBefore(lines[0] ?? [], anchor), Date.now());
    return 'read';
  }

  async function start(ring: LogRing): Promise<void> {
    const abort = new AbortController();
    reads.set(ring, { status: 'loading', abort });
    onChange();
    const status = await limit(fetchLines, ring, abort.signal);
    if (abort.signal.aborted) return;
    reads.set(ring, { status, abort });
    onChange();
  }

  const getStatus = (): EarlierLinesStatus | undefined =>
    (['loading', 'unread'] as const).find((one) => [...reads.values()].some(({ status }) => status === one));

  const load: EarlierLinesLoader = (shouldRetry = false) => {
    const isDue = (ring: LogRing) => !reads.has(ring) || (shouldRetry && reads.get(ring)?.status === 'unread');
    const due = archive.rings.filter((ring) => isDue(ring) && mayHaveEarlierLines(ring));
    if (due.length > 0) pending = Promise.all([pending, ...due.map(start)]).then(() => {});
    return getStatus() === 'loading' ? pending : null;
  };

  return {
    load,
    getStatus,
    forgetClosedLogs(): void {
      for (const [ring, { abort }] of reads) {
        if (archive.ring(ring.source) === ring) continue;
        abort.abort();
        reads.delete(ring);
      }
    },
  };
}
