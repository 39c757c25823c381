import type { StreamResult } from '../../talosctl/runner.ts';
import type { FailoverChannel } from '../feed/feed.ts';

/** This limit is enough for a pager, and small enough to hold in memory. */
export const maxNodeFileBytes = 16 * 1024 * 1024;
/** A timeout is needed because some files under /proc never end. */
const readTimeoutMs = 60_000;

export interface DownloadedNodeFile {
  readonly bytes: Buffer;
  /** This explains why the content was truncated, and is null if it is complete. */
  readonly cut: string | null;
  readonly end: StreamResult;
}

/** Reads a file from a node into memory, within a size limit and a time limit. */
export async function downloadNodeFile(
  follow: FailoverChannel['follow'],
  address: string,
  path: string,
  callerSignal: AbortSignal,
): Promise<DownloadedNodeFile> {
  const sizeLimit = new AbortController();
  const timeLimit = AbortSignal.timeout(readTimeoutMs);
  const chunks: Buffer[] = [];
  let length = 0;
  const end = await follow([address], {
    command: ['read', path],
    signal: AbortSignal.any([callerSignal, sizeLimit.signal, timeLimit]),
    onBytes(chunk) {
      // The bytes are copied, because the buffer is valid only during this callback.
      chunks.push(Buffer.from(chunk));
      length += chunk.length;
      if (length > maxNodeFileBytes) sizeLimit.abort();
    },
  });
  const cut = sizeLimit.signal.aborted
    ? `only the first ${maxNodeFileBytes / 1024 ** 2} MiB are shown`
    : timeLimit.aborted
      ? `only what arrived within ${readTimeoutMs / 1000} s is shown`
      : null;
  return { bytes: Buffer.concat(chunks).subarray(0, maxNodeFileBytes), cut, end };
}
