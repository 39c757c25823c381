import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { promises, type Readable, type Writable } from 'node:stream';
import { buildSessionArgs, type SshTarget } from './jump-host.ts';
import { createMarkerFilter, getOutputAfterMarker, outputStartMarker } from './scripts.ts';
import { trackTraffic } from './traffic.ts';
import { spawnUnattendedSsh } from './unattended.ts';

export interface RemoteCommandResult {
  /** This is 255 if ssh itself failed, and null if it was killed or its output could not be written. */
  readonly exitCode: number | null;
  /** Empty if the output went to a stream instead. */
  readonly stdout: string;
  readonly stderr: string;
  readonly hasStarted?: boolean;
}

interface RemoteCommandOptions {
  /** If set, stdout goes to this stream instead of into the result. */
  readonly into?: Writable;
  readonly input?: string;
}

/** Pipes the output that follows the marker. Resolves to the write error's message, or null on success. */
function pipeAfterMarker(output: Readable, into: Writable): Promise<string | null> {
  const filter = createMarkerFilter();
  async function* afterMarker(chunks: AsyncIterable<Buffer>) {
    for await (const chunk of chunks) yield filter(chunk);
  }
  return promises.pipeline(output, afterMarker, into).then(
    () => null,
    ({ message }: Error) => message,
  );
}

/** Starts a command line (scripts.ts) on the jump host. */
export const spawnRemoteCommand = (sshTarget: SshTarget, commandLine: string): ChildProcessWithoutNullStreams =>
  trackTraffic(sshTarget, spawnUnattendedSsh(sshTarget, [...buildSessionArgs(sshTarget), commandLine]));

/** Runs a short command on the jump host. The promise never rejects. */
export function runRemoteCommand(
  sshTarget: SshTarget,
  commandLine: string,
  { into, input }: RemoteCommandOptions = {},
): Promise<RemoteCommandResult> {
  return new Promise((resolve) => {
    const ssh = spawnRemoteCommand(sshTarget, commandLine);
    const captured = { stdout: '', stderr: '' };
    const written = into ? pipeAfterMarker(ssh.stdout, into) : null;
    if (!into) {
      ssh.stdout.setEncoding('utf8').on('data', (chunk: string) => {
        captured.stdout += chunk;
      });
    }
    ssh.stderr.setEncoding('utf8').on('data', (chunk: string) => {
      captured.stderr += chunk;
    });
    ssh.on('error', ({ message }) => resolve({ exitCode: 255, stdout: '', stderr: message }));
    ssh.on('close', async (exitCode) => {
      const failure = await written;
      if (failure) resolve({ exitCode: null, stdout: '', stderr: failure });
      else
        resolve({
          exitCode,
          stdout: getOutputAfterMarker(captured.stdout),
          stderr: getOutputAfterMarker(captured.stderr),
          hasStarted: captured.stderr.includes(outputStartMarker),
        });
    });
    // If the command exits before reading all its input, its exit code shows that.
    ssh.stdin.on('error', () => {});
    ssh.stdin.end(input);
  });
}
