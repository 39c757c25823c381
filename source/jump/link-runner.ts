import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import pLimit from 'p-limit';
import type { Failure } from '../domain/failure.ts';
import { isMutatingCommand } from '../talosctl/commands.ts';
import { privateFileChildPath } from '../talosctl/private-file.ts';
import type { CallResult, RunnerCall, StreamCall, TalosctlRunner } from '../talosctl/runner.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { classifySshFailure } from './failures.ts';
import type { SshLink } from './link.ts';
import { buildFetchFileCommand, buildRemoveFileCommand, buildStoreFileCommand, encodeFileLines } from './scripts.ts';
import { runRemoteCommand } from './session.ts';

/** This code always means that ssh itself failed, because remote programs never exit with it (scripts.ts). */
const sshFailureExitCode = 255;
/**
 * An SSH server allows 10 sessions per connection (MaxSessions). We use one for the folder keeper script, four for
 * calls, four for streams, and one for a step or a file. Any more streams open their own connections.
 */
const maxConcurrentCalls = 4;
const maxSharedStreams = 4;
/** The limit stops endless retries on a connection that is up but accepts no more sessions. */
const maxCallAttempts = 3;

const cancelledFailure: Failure = { kind: 'cancelled', message: 'canceled before it finished', hint: null };
const connectionLostFailure: Failure = {
  kind: 'jump-host',
  message: 'the connection to the jump host was lost',
  hint: null,
};
const sessionLimitFailure: Failure = {
  kind: 'jump-host',
  message: 'the jump host accepts no more sessions on this connection, and refuses another login',
  hint: 'close other logs; to allow more, add your key to the agent (`ssh-add`)',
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
  const reason = sanitizeLine(stderr.trim().split('\n').at(-1) ?? '');
  const message = `the file could not be copied from the jump host${reason === '' ? '' : `: ${reason}`}`;
  return { ...connectionLostFailure, message };
};

/** Copies a file from the jump host to a local file that only its owner can read. */
async function fetchFile({ sshTarget }: SshLink, from: string, to: string): Promise<Failure | null> {
  const into = createWriteStream(to, { mode: 0o600 });
  const { exitCode, stderr } = await runRemoteCommand(sshTarget, buildFetchFileCommand(from), { into });
  return exitCode === 0 ? null : createDownloadFailure(stderr);
}

/** Replaces the local file in a call's arguments with a path on the jump host. */
const withRemotePath = (call: RunnerCall, file: string, remotePath: string): RunnerCall => ({
  ...call,
  command: call.command.map((word) => (word === file ? remotePath : word)),
});

/** Returns true for a stream that ends quickly, e.g. the tail of a log. */
const isShortStream = ([name, ...args]: readonly string[]): boolean =>
  name === 'version' || (name === 'logs' && !args.includes('-f'));

/**
 * Streams use the shared connection up to its limit; beyond that, each opens its own. A login that is refused because
 * it needs a password is not retried, as that could lock the account.
 */
function createStreamFollower(
  inner: TalosctlRunner,
  separate: TalosctlRunner,
  destination: string,
): TalosctlRunner['follow'] {
  const open = new Set<StreamCall>();
  let isRefused = false;
  return async (call) => {
    if (open.size < maxSharedStreams) {
      const leave = (): void => void open.delete(call);
      open.add(call);
      // The slot is freed on abort, because the next stream may start before this one has ended.
      call.signal.addEventListener('abort', leave);
      return inner.follow(call).finally(leave);
    }
    if (isRefused) return { ...notRunResult, failure: sessionLimitFailure };
    const end = await separate.follow(call);
    if (end.exitCode !== sshFailureExitCode) return end;
    const { isRetryable, ...failure } = classifySshFailure(destination, end.stderr);
    isRefused = !isRetryable;
    return { ...end, exitCode: null, failure: isRefused ? sessionLimitFailure : failure };
  };
}

/**
 * Makes calls wait while the connection is lost, and repeats lost reads. Mutating commands never run twice.
 * @param inner - starts talosctl, remotely or locally
 * @param separate - starts talosctl remotely over its own connection; null if talosctl runs locally
 */
export function withReconnect(inner: TalosctlRunner, link: SshLink, separate: TalosctlRunner | null): TalosctlRunner {
  const limit = pLimit(maxConcurrentCalls);
  const follow = separate ? createStreamFollower(inner, separate, link.sshTarget.host.destination) : inner.follow;

  async function request(call: RunnerCall, tries = 1): Promise<CallResult> {
    const signal = call.signal ?? new AbortController().signal;
    const linkResult = await link.whenUp(signal);
    if (linkResult !== 'up') return { ...notRunResult, stdout: '', failure: linkResult ?? cancelledFailure };
    const response = await limit(() => inner.run(call));
    const isLost =
      response.exitCode === sshFailureExitCode || (response.exitCode !== 0 && link.getState().kind !== 'up');
    if (!isLost || response.failure) return response;
    if (isMutatingCommand(call.command) || call.onOutput !== undefined || tries >= maxCallAttempts)
      return { ...response, exitCode: null, failure: connectionLostFailure };
    // Without this check, all attempts could fail before the link notices that it is lost.
    await link.check(signal);
    return request(call, tries + 1);
  }

  return {
    run: (call) => request(call),
    async follow(call) {
      const linkResult = await link.whenUp(call.signal);
      if (linkResult !== 'up') return { ...notRunResult, failure: linkResult ?? cancelledFailure };
      const end = await (isShortStream(call.command) ? limit(() => inner.follow(call)) : follow(call));
      return end.exitCode === sshFailureExitCode ? { ...end, exitCode: null, failure: connectionLostFailure } : end;
    },
    async stop() {
      await Promise.all([inner.stop(), separate?.stop()]);
    },
  };
}

/** Copies the files that a remote talosctl reads or writes. `runner` comes from `withReconnect`. */
export function withFileTransfer(runner: TalosctlRunner, link: SshLink): TalosctlRunner {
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
    const { exitCode, stdout, stderr } = await runRemoteCommand(link.sshTarget, buildFetchFileCommand(remotePath));
    return exitCode === 0
      ? { ...response, file: stdout }
      : { ...response, exitCode: null, failure: createDownloadFailure(stderr) };
  }

  /** The command's input is briefly kept in the private remote folder. */
  async function runWithInput({ input = '', ...call }: RunnerCall): Promise<CallResult> {
    const remotePath = newRemotePath();
    const { exitCode, stderr } = await runRemoteCommand(link.sshTarget, buildStoreFileCommand(remotePath), {
      input: encodeFileLines(input),
    });
    if (exitCode !== 0) {
      const message = `the configuration could not be sent to the jump host: ${sanitizeMessage(stderr.trim())}`;
      return { ...notRunResult, stdout: '', failure: { ...connectionLostFailure, message } };
    }
    try {
      return await runner.run(withRemotePath(call, privateFileChildPath, remotePath));
    } finally {
      await runRemoteCommand(link.sshTarget, buildRemoveFileCommand(remotePath));
    }
  }

  const newRemotePath = (): string => `${link.folder}/${randomUUID()}`;

  function request(call: RunnerCall): Promise<CallResult> {
    if (call.input !== undefined) return runWithInput(call);
    if (call.file) return runAndFetchText(call);
    return call.writes === undefined ? runner.run(call) : runAndFetchFile(call, call.writes);
  }

  return {
    async run(call) {
      const response = await request(call);
      return notStartedExitCodes.includes(response.exitCode ?? 0)
        ? { ...response, exitCode: null, failure: remoteTalosctlMissingFailure }
        : response;
    },
    follow: runner.follow,
    stop: runner.stop,
  };
}
