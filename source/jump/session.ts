import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promises, type Readable, type Writable } from 'node:stream';
import { decodeText } from '../text/decode.ts';
import { type SshTarget, sessionArguments } from './jump-host.ts';
import { behindMark, createMarkFilter } from './scripts.ts';

/** The result of a short command there. */
interface SessionEnd {
  /** 255 where ssh itself has failed; null where it was ended, or where its output could not be written. */
  readonly exitCode: number | null;
  /** Empty where it went elsewhere. */
  readonly stdout: string;
  readonly stderr: string;
}

interface SessionOptions {
  /** Where its output goes; by default, it is part of the answer. */
  readonly into?: Writable;
  readonly input?: string;
}

/** What comes behind the mark. @returns why it could not be written, null when it was */
function write(output: Readable, into: Writable): Promise<string | null> {
  const filter = createMarkFilter();
  async function* behind(pieces: AsyncIterable<Buffer>) {
    for await (const piece of pieces) yield filter(piece);
  }
  return promises.pipeline(output, behind, into).then(
    () => null,
    ({ message }: Error) => message,
  );
}

/** Starts a line there (scripts.ts). In a session of its own no Ctrl+C reaches it. */
export const startThere = (wire: SshTarget, line: string): ChildProcessWithoutNullStreams =>
  spawn('ssh', [...sessionArguments(wire), line], { detached: true });

/** Runs a short command there. Never rejects. */
export function runThere(wire: SshTarget, line: string, { into, input }: SessionOptions = {}): Promise<SessionEnd> {
  return new Promise((resolve) => {
    const ssh = startThere(wire, line);
    const told = { stdout: '', stderr: '' };
    const written = into ? write(ssh.stdout, into) : null;
    if (!into) {
      ssh.stdout.setEncoding('utf8').on('data', (piece: string) => {
        told.stdout += piece;
      });
    }
    ssh.stderr.setEncoding('utf8').on('data', (piece: string) => {
      told.stderr += piece;
    });
    ssh.on('error', ({ message }) => resolve({ exitCode: 255, stdout: '', stderr: message }));
    ssh.on('close', async (exitCode) => {
      const failure = await written;
      if (failure) resolve({ exitCode: null, stdout: '', stderr: failure });
      else resolve({ exitCode, stdout: behindMark(told.stdout), stderr: behindMark(told.stderr) });
    });
    // If it ended before reading everything, its exit code shows that.
    ssh.stdin.on('error', () => {});
    ssh.stdin.end(input);
  });
}

/** A talosconfig of this machine, to be written on the jump host: there it is UTF-8. Empty where it is not text. */
export function talosconfigText(path: string): string {
  const decoded = decodeText(readFileSync(path));
  return 'text' in decoded ? decoded.text : '';
}
