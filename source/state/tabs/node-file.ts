import { classifyFailure } from '../../talosctl/failures.ts';
import { sanitizeText } from '../../text/sanitize.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { type DownloadedNodeFile, downloadNodeFile } from './download-node-file.ts';

/** A file counts as text if this many leading bytes contain no NUL, as in git and grep. */
const binaryCheckBytes = 8000;

export interface NodeFileContent {
  /** Lines are produced lazily, with control characters removed. */
  readonly lines: AsyncIterable<string>;
}

/** The result is null if the read was cancelled. */
export type NodeFileResult = NodeFileContent | { readonly problem: string } | null;

/** In kernel files such as /proc/PID/cmdline, each word ends with a NUL. */
const isProcFile = (path: string): boolean => path.startsWith('/proc/');

async function* decodeLines(bytes: Buffer, path: string, cut: string | null): AsyncGenerator<string> {
  const text = new TextDecoder().decode(bytes);
  const lines = (isProcFile(path) ? text.replaceAll('\0', '\n') : text).split('\n');
  if (lines.at(-1) === '') lines.pop();
  for (const line of lines) yield sanitizeText(line.replace(/\r$/, ''));
  if (cut !== null) yield `… ${cut}: talosctl read prints all of it`;
}

function findFileProblem({ bytes, cut, end }: DownloadedNodeFile, path: string): string | null {
  const { failure, exitCode, stderr } = end;
  if (cut === null && (failure !== null || exitCode !== 0)) {
    const { kind, message } = failure ?? classifyFailure(stderr);
    return kind === 'permission'
      ? `not allowed: reading a file requires os:admin (${message})`
      : `${path} could not be read: ${message}`;
  }
  if (bytes.length === 0) return cut === null ? `${path} is empty` : `${path}: no data received`;
  const isText = isProcFile(path) || !bytes.subarray(0, binaryCheckBytes).includes(0);
  return isText ? null : `${path} is not text: save it with talosctl read`;
}

/** Reads files for the pager, without caching them. */
export function createNodeFileReader(follow: FailoverChannel['follow']) {
  let current = new AbortController();
  return {
    /** Reads a file from a node, and cancels any read that is still in progress. */
    async read(address: string, path: string): Promise<NodeFileResult> {
      current.abort();
      current = new AbortController();
      const { signal } = current;
      const file = await downloadNodeFile(follow, address, path, signal);
      if (signal.aborted) return null;
      const problem = findFileProblem(file, path);
      return problem === null ? { lines: decodeLines(file.bytes, path, file.cut) } : { problem };
    },
    stop: (): void => current.abort(),
  };
}
