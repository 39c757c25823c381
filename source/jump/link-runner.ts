import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import pLimit from 'p-limit';
import type { Failure } from '../domain/base/failure.ts';
import { isDisruptiveCommand, isMutatingCommand } from '../talosctl/commands.ts';
import { privateFileChildPath } from '../talosctl/private-file.ts';
import {
  type CallResult,
  cancelledFailure,
  type RunnerCall,
  type StreamCall,
  type StreamResult,
  type TalosctlRunner,
} from '../talosctl/runner.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { isSessionRefused, sessionLimitFailure, sshFailureExitCode } from './failures.ts';
import type { SshLink } from './link.ts';
import { getStreamUse } from './remote-runner.ts';
import { buildFetchFileCommand, buildRemoveFileCommand, buildStoreFileCommand, encodeFileLines } from './scripts.ts';
import { runRemoteCommand } from './session.ts';

/** Leaves room for streams and a step among the 10 sessions that an SSH server allows by default. */
const maxConcurrentCalls = 4;
/** The limit stops endless retries on a connection that is up but whose sessions fail. */
const maxCallAttempts = 3;

const connectionLostFailure: Failure = {
  kind: 'jump-host',
  message: 'the connection to the jump host was lost',
  hint: null,
};
/** Unlike a lost connection, this leaves no doubt that nothing ran. */
const notSentFailure: Failure = {
  kind: 'other',
  message: 'not sent, because the jump host is lost',
  hint: 'try again once it is back',
};
/** A shell exits with these codes if it cannot start a program. */
const notStartedExitCodes = [126, 127];
export const remoteTalosctlMissingFailure: Failure = {
  kind: 'talosctl-missing',
  message: 'talosctl cannot be started on the jump host',
  hint: 'install it there, set its path with --talosctl PATH, or run it on this machine with --jump-mode forward',
};
const notRunResult = { stderr: '', exitCode: null, durationMs: 0 } as const;

const createDownloadFailure = (stderr: string): Failure => {
  if (isSessionRefused(stderr)) return sessionLimitFailure;
  const reason = sanitizeLine(stderr.trim().split('\n').at(-1) ?? '');
  const message = `the file could not be copied from the jump host${reason === '' ? '' : `: ${reason}`}`;
  return { ...connectionLostFailure, message };
};

/** Copies a file from the jump host to a local file that only its owner can read. */
async function fetchFile(link: SshLink, from: string, to: string): Promise<Failure | null> {
  const { exitCode, stderr } = await link.inSession((sshTarget) =>
    runRemoteCommand(sshTarget, buildFetchFileCommand(from), { into: createWriteStream(to, { mode: 0o600 }) }),
  );
  return exitCode === 0 ? null : createDownloadFailure(stderr);
}

/** Replaces the local file in a call's arguments with a path on the jump host. */
const withRemotePath = (call: RunnerCall, file: string, remotePath: string): RunnerCall => ({
  ...call,
  command: call.command.map((word) => (word === file ? remotePath : word)),
});

/**
 * Makes calls wait while the connection is lost, and repeats lost reads. Mutating commands never run twice.
 * A disruptive command does not wait, because its checks would be old by then.
 * @param inner - starts talosctl, remotely or locally, and calls `onStart`
 */
export function withReconnect(inner: TalosctlRunner, link: SshLink): TalosctlRunner {
  const limit = pLimit(maxConcurrentCalls);
  const isLost = ({ exitCode, failure }: StreamResult): boolean =>
    !failure && (exitCode === sshFailureExitCode || (exitCode !== 0 && link.getState().kind !== 'up'));

  async function request(call: RunnerCall, tries = 1): Promise<CallResult> {
    if (link.getState().kind !== 'up' && isDisruptiveCommand(call.command))
      return { ...notRunResult, stdout: '', failure: notSentFailure };
    const signal = call.signal ?? new AbortController().signal;
    const linkResult = await link.whenUp(signal);
    if (linkResult !== 'up') return { ...notRunResult, stdout: '', failure: linkResult ?? cancelledFailure };
    const response = await limit(() => inner.run(call));
    if (!isLost(response)) return response;
    if (isMutatingCommand(call.command) || call.onOutput !== undefined || tries >= maxCallAttempts)
      return { ...response, exitCode: null, failure: connectionLostFailure };
    // Without this check, all attempts could fail before the link notices that it is lost.
    await link.check(signal);
    return request(call, tries + 1);
  }

  async function follow(call: StreamCall, tries = 1): Promise<StreamResult> {
    call.onWait?.();
    const linkResult = await link.whenUp(call.signal);
    if (linkResult !== 'up') return { ...notRunResult, failure: linkResult ?? cancelledFailure };
    let hasOutput = false;
    const onBytes = (chunk: Buffer): void => {
      hasOutput = true;
      call.onBytes(chunk);
    };
    const start = () => inner.follow({ ...call, onBytes });
    const isShort = getStreamUse(call.command) === 'call';
    const end = await (isShort ? limit(start) : start());
    if (!isLost(end)) return end;
    if (!isShort || hasOutput || isMutatingCommand(call.command) || tries >= maxCallAttempts)
      return { ...end, exitCode: null, failure: connectionLostFailure };
    await link.check(call.signal);
    return follow(call, tries + 1);
  }

  return { reportsStart: true, run: (call) => request(call), follow: (call) => follow(call), stop: inner.stop };
}

/** Copies the files that a remote talosctl reads or writes. `runner` comes from `withReconnect`. */
export function withFileTransfer(runner: TalosctlRunner, link: SshLink): TalosctlRunner {
  const runCommand = (line: string, input = '') =>
    link.inSession((sshTarget) => runRemoteCommand(sshTarget, line, { input }));

  /** @param file - the local path, as the command names it */
  async function runAndFetchFile(call: RunnerCall, file: string): Promise<CallResult> {
    const remotePath = newRemotePath();
    const response = await runner.run(withRemotePath(call, file, remotePath));
    if (response.exitCode !== 0) return response;
    const failure = await fetchFile(link, remotePath, file);
    const stdout = response.stdout.replaceAll(remotePath, file);
    return failure ? { ...response, stdout, exitCode: null, failure } : { ...response, stdout };
  }

  /** Fetches output that must not be stored locally. The output is briefly kept in the private remote folder. */
  async function runAndFetchText({ file: _, ...call }: RunnerCall): Promise<CallResult> {
    const remotePath = newRemotePath();
    const response = await runner.run(withRemotePath(call, privateFileChildPath, remotePath));
    if (response.exitCode !== 0) return response;
    const { exitCode, stdout, stderr } = await runCommand(buildFetchFileCommand(remotePath));
    return exitCode === 0
      ? { ...response, file: stdout }
      : { ...response, exitCode: null, failure: createDownloadFailure(stderr) };
  }

  /** The command's input is briefly kept in the private remote folder. */
  async function runWithInput({ input = '', ...call }: RunnerCall): Promise<CallResult> {
    const remotePath = newRemotePath();
    const { exitCode, stderr } = await runCommand(buildStoreFileCommand(remotePath), encodeFileLines(input));
    if (exitCode !== 0) {
      const message = `the configuration could not be sent to the jump host: ${sanitizeMessage(stderr.trim())}`;
      return { ...notRunResult, stdout: '', failure: { ...connectionLostFailure, message } };
    }
    try {
      return await runner.run(withRemotePath(call, privateFileChildPath, remotePath));
    } finally {
      await runCommand(buildRemoveFileCommand(remotePath));
    }
  }

  const newRemotePath = (): string => `${link.folder}/${randomUUID()}`;

  function request(call: RunnerCall): Promise<CallResult> {
    if (call.input !== undefined) return runWithInput(call);
    if (call.file) return runAndFetchText(call);
    return call.writes === undefined ? runner.run(call) : runAndFetchFile(call, call.writes);
  }

  return {
    ...runner,
    async run(call) {
      const response = await request(call);
      return notStartedExitCodes.includes(response.exitCode ?? 0)
        ? { ...response, exitCode: null, failure: remoteTalosctlMissingFailure }
        : response;
    },
  };
}
