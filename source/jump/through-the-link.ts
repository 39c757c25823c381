import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import pLimit from 'p-limit';
import type { Failure } from '../domain/failure.ts';
import { isMutating } from '../talosctl/commands.ts';
import { fileArgument } from '../talosctl/private-file.ts';
import type { Call, CallResult, Runner, StreamCall } from '../talosctl/runner.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { sshFailure } from './failures.ts';
import type { SshLink } from './link.ts';
import { fetchLine, fileLines, removeLine, storeLine } from './scripts.ts';
import { runThere } from './session.ts';

/** This code always means that ssh itself failed, because remote programs never exit with it (scripts.ts). */
const sshFailed = 255;
/**
 * An SSH server allows 10 sessions per connection (MaxSessions): our keeper script, these calls and streams, and one
 * for a step or a file. Further streams use their own connections.
 */
const callsAtOnce = 4;
const streamsAtOnce = 4;
/** The limit stops endless retries on a connection that is up but accepts no more sessions. */
const maxCallAttempts = 3;

const cancelled: Failure = { kind: 'cancelled', message: 'canceled before it finished', hint: null };
const lost: Failure = {
  kind: 'jump-host',
  message: 'the connection to the jump host was lost',
  hint: null,
};
const full: Failure = {
  kind: 'jump-host',
  message: 'the jump host accepts no more sessions on this connection, and refuses another login',
  hint: 'close other logs; to allow more, add your key to the agent (`ssh-add`)',
};
/** A shell exits with these codes if it cannot start a program. */
const notStarted = [126, 127];
export const missingThere: Failure = {
  kind: 'talosctl-missing',
  message: 'talosctl cannot be started on the jump host',
  hint: 'install it there, set its path with --talosctl PATH, or run it on this machine with --jump-mode forward',
};
const neverRun = { stderr: '', exitCode: null, durationMs: 0 } as const;

const notFetched = (stderr: string): Failure => {
  const reason = sanitizeLine(stderr.trim().split('\n').at(-1) ?? '');
  const message = `the file could not be copied from the jump host${reason === '' ? '' : `: ${reason}`}`;
  return { ...lost, message };
};

/** Copies a file from the jump host to a local file that only its owner can read. */
async function fetchFile({ sshTarget }: SshLink, from: string, to: string): Promise<Failure | null> {
  const into = createWriteStream(to, { mode: 0o600 });
  const { exitCode, stderr } = await runThere(sshTarget, fetchLine(from), { into });
  return exitCode === 0 ? null : notFetched(stderr);
}

/** Replaces the local file in a call's arguments with a path on the jump host. */
const writingTo = (call: Call, file: string, there: string): Call => ({
  ...call,
  command: call.command.map((word) => (word === file ? there : word)),
});

/** Returns true for a stream that ends quickly, e.g. the tail of a log. */
const isShort = ([name, ...args]: readonly string[]): boolean =>
  name === 'version' || (name === 'logs' && !args.includes('-f'));

/**
 * Streams use the shared connection up to its limit, and then their own. A login that is refused because it needs a
 * password is not retried, because that could lock the account.
 */
function createStreams(inner: Runner, apart: Runner, destination: string): Runner['follow'] {
  const open = new Set<StreamCall>();
  let isRefused = false;
  return async (call) => {
    if (open.size < streamsAtOnce) {
      const leave = (): void => void open.delete(call);
      open.add(call);
      // The slot is freed on abort, because the next stream may start before this one has ended.
      call.signal.addEventListener('abort', leave);
      return inner.follow(call).finally(leave);
    }
    if (isRefused) return { ...neverRun, failure: full };
    const end = await apart.follow(call);
    if (end.exitCode !== sshFailed) return end;
    const { isWorthAnotherTry, ...failure } = sshFailure(destination, end.stderr);
    isRefused = !isWorthAnotherTry;
    return { ...end, exitCode: null, failure: isRefused ? full : failure };
  };
}

/**
 * Makes calls wait while the connection is lost, and repeats lost reads. Mutating commands never run twice.
 * @param inner - starts talosctl, remotely or locally
 * @param separate - starts talosctl remotely over its own connection; null if talosctl runs locally
 */
export function heldByLink(inner: Runner, link: SshLink, apart: Runner | null): Runner {
  const limit = pLimit(callsAtOnce);
  const follow = apart ? createStreams(inner, apart, link.sshTarget.host.destination) : inner.follow;

  async function request(call: Call, tries = 1): Promise<CallResult> {
    const signal = call.signal ?? new AbortController().signal;
    const isUp = await link.whenUp(signal);
    if (isUp !== 'up') return { ...neverRun, stdout: '', failure: isUp ?? cancelled };
    const response = await limit(() => inner.run(call));
    const isLost = response.exitCode === sshFailed || (response.exitCode !== 0 && link.getState().kind !== 'up');
    if (!isLost || response.failure) return response;
    if (isMutating(call.command) || call.onOutput !== undefined || tries >= maxCallAttempts)
      return { ...response, exitCode: null, failure: lost };
    // Without this check, all attempts could fail before the link notices that it is lost.
    await link.check(signal);
    return request(call, tries + 1);
  }

  return {
    run: (call) => request(call),
    async follow(call) {
      const isUp = await link.whenUp(call.signal);
      if (isUp !== 'up') return { ...neverRun, failure: isUp ?? cancelled };
      const end = await (isShort(call.command) ? limit(() => inner.follow(call)) : follow(call));
      return end.exitCode === sshFailed ? { ...end, exitCode: null, failure: lost } : end;
    },
    async stop() {
      await Promise.all([inner.stop(), apart?.stop()]);
    },
  };
}

/** Copies the files that a remote talosctl reads or writes. `runner` comes from `withReconnectRetry`. */
export function bringingFiles(held: Runner, link: SshLink): Runner {
  /** @param file - the local path, as the command names it */
  async function runAndFetchFile(call: Call, file: string): Promise<CallResult> {
    const there = nameThere();
    const response = await held.run(writingTo(call, file, there));
    if (response.exitCode !== 0) return response;
    const failure = await fetchFile(link, there, file);
    const stdout = response.stdout.replaceAll(there, file);
    return failure ? { ...response, stdout, exitCode: null, failure } : { ...response, stdout };
  }

  /** This handles output that must not be stored locally. It is briefly kept in the private remote folder. */
  async function runAndFetchText({ file: _, ...call }: Call): Promise<CallResult> {
    const there = nameThere();
    const response = await held.run(writingTo(call, fileArgument, there));
    if (response.exitCode !== 0) return response;
    const { exitCode, stdout, stderr } = await runThere(link.sshTarget, fetchLine(there));
    return exitCode === 0
      ? { ...response, file: stdout }
      : { ...response, exitCode: null, failure: notFetched(stderr) };
  }

  /** The command's input is briefly kept in the private remote folder. */
  async function runWithInput({ input = '', ...call }: Call): Promise<CallResult> {
    const there = nameThere();
    const { exitCode, stderr } = await runThere(link.sshTarget, storeLine(there), { input: fileLines(input) });
    if (exitCode !== 0) {
      const message = `the configuration could not be sent to the jump host: ${sanitizeMessage(stderr.trim())}`;
      return { ...neverRun, stdout: '', failure: { ...lost, message } };
    }
    try {
      return await held.run(writingTo(call, fileArgument, there));
    } finally {
      await runThere(link.sshTarget, removeLine(there));
    }
  }

  const nameThere = (): string => `${link.folder}/${randomUUID()}`;

  function request(call: Call): Promise<CallResult> {
    if (call.input !== undefined) return runWithInput(call);
    if (call.file) return runAndFetchText(call);
    return call.writes === undefined ? held.run(call) : runAndFetchFile(call, call.writes);
  }

  return {
    async run(call) {
      const response = await request(call);
      return notStarted.includes(response.exitCode ?? 0)
        ? { ...response, exitCode: null, failure: missingThere }
        : response;
    },
    follow: held.follow,
    stop: held.stop,
  };
}
