import { randomUUID } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import pLimit from 'p-limit';
import type { Failure } from '../domain/failure.ts';
import { isMutating } from '../talosctl/commands.ts';
import { fileArgument } from '../talosctl/private-file.ts';
import type { Answer, Call, Runner, StreamCall } from '../talosctl/runner.ts';
import { sanitizeLine, sanitizeMessage } from '../text/sanitize.ts';
import { sshFailure } from './failures.ts';
import type { SshLink } from './link.ts';
import { fetchLine, fileLines, removeLine, storeLine } from './scripts.ts';
import { runThere } from './session.ts';

/** ssh itself has failed; what runs there never ends with it (scripts.ts). */
const sshFailed = 255;
/**
 * An SSH server takes 10 sessions on one connection (MaxSessions): our keeper, so many questions and streams, and one for a step
 * or a file. Further streams have connections of their own.
 */
const callsAtOnce = 4;
const streamsAtOnce = 4;
/** A connection that stands and takes no more sessions: a question is asked again so often. */
const mostTries = 3;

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
/** What a shell says of a program that it cannot start. */
const notStarted = [126, 127];
export const missingThere: Failure = {
  kind: 'talosctl-missing',
  message: 'talosctl cannot be started on the jump host',
  hint: 'install it there, set its path with --talosctl PATH, or run it on this machine with --jump-mode forward',
};
const neverRun = { stderr: '', exitCode: null, durationMs: 0 } as const;

const notFetched = (why: string): Failure => {
  const reason = sanitizeLine(why.trim().split('\n').at(-1) ?? '');
  const message = `the file could not be copied from the jump host${reason === '' ? '' : `: ${reason}`}`;
  return { ...lost, message };
};

/** Copies a file from there to this machine, readable only by its user. */
async function fetchFile({ wire }: SshLink, from: string, to: string): Promise<Failure | null> {
  const into = createWriteStream(to, { mode: 0o600 });
  const { exitCode, stderr } = await runThere(wire, fetchLine(from), { into });
  return exitCode === 0 ? null : notFetched(stderr);
}

/** The same call with another file to write, there. */
const writingTo = (call: Call, file: string, there: string): Call => ({
  ...call,
  command: call.command.map((word) => (word === file ? there : word)),
});

/** Streams that end quickly, e.g. the end of a log. */
const isShort = ([name, ...words]: readonly string[]): boolean =>
  name === 'version' || (name === 'logs' && !words.includes('-f'));

/**
 * Streams over the one connection, as many as it takes; others over their own. If a login is refused because
 * it needs a password, it is not tried again, because that could lock the account.
 */
function createStreams(inner: Runner, apart: Runner, destination: string): Runner['follow'] {
  const open = new Set<StreamCall>();
  let isRefused = false;
  return async (call) => {
    if (open.size < streamsAtOnce) {
      const leave = (): void => void open.delete(call);
      open.add(call);
      // The next one may begin before it has ended.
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
 * Lets calls wait while the connection is lost, and repeats lost reads. Commands that change something never
 * run twice.
 *
 * @param inner - starts talosctl, there or here
 * @param apart - starts it there over a connection of its own; null where it is here
 */
export function heldByLink(inner: Runner, link: SshLink, apart: Runner | null): Runner {
  const limit = pLimit(callsAtOnce);
  const follow = apart ? createStreams(inner, apart, link.wire.host.destination) : inner.follow;

  async function ask(call: Call, tries = 1): Promise<Answer> {
    const signal = call.signal ?? new AbortController().signal;
    const isUp = await link.whenUp(signal);
    if (isUp !== 'up') return { ...neverRun, stdout: '', failure: isUp ?? cancelled };
    const answer = await limit(() => inner.run(call));
    const isLost = answer.exitCode === sshFailed || (answer.exitCode !== 0 && link.getState().kind !== 'up');
    if (!isLost || answer.failure) return answer;
    if (isMutating(call.command) || call.onOutput !== undefined || tries >= mostTries)
      return { ...answer, exitCode: null, failure: lost };
    // Else all tries may fail before the link has noticed that it is lost.
    await link.check(signal);
    return ask(call, tries + 1);
  }

  return {
    run: (call) => ask(call),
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

/**
 * For a talosctl that runs there: copies the file that it writes to this machine. @param held - as from
 * `heldByLink`
 */
export function bringingFiles(held: Runner, link: SshLink): Runner {
  /** @param file - here, as the command names it */
  async function askForFile(call: Call, file: string): Promise<Answer> {
    const there = nameThere();
    const answer = await held.run(writingTo(call, file, there));
    if (answer.exitCode !== 0) return answer;
    const failure = await fetchFile(link, there, file);
    const stdout = answer.stdout.replaceAll(there, file);
    return failure ? { ...answer, stdout, exitCode: null, failure } : { ...answer, stdout };
  }

  /** For what may stand in no file here: there it does for a moment, in the private folder. */
  async function askForText({ file: _, ...call }: Call): Promise<Answer> {
    const there = nameThere();
    const answer = await held.run(writingTo(call, fileArgument, there));
    if (answer.exitCode !== 0) return answer;
    const { exitCode, stdout, stderr } = await runThere(link.wire, fetchLine(there));
    return exitCode === 0 ? { ...answer, file: stdout } : { ...answer, exitCode: null, failure: notFetched(stderr) };
  }

  /** What the command reads stands there for a moment, in the private folder. */
  async function askWithInput({ input = '', ...call }: Call): Promise<Answer> {
    const there = nameThere();
    const { exitCode, stderr } = await runThere(link.wire, storeLine(there), { input: fileLines(input) });
    if (exitCode !== 0) {
      const message = `the configuration could not be sent to the jump host: ${sanitizeMessage(stderr.trim())}`;
      return { ...neverRun, stdout: '', failure: { ...lost, message } };
    }
    try {
      return await held.run(writingTo(call, fileArgument, there));
    } finally {
      await runThere(link.wire, removeLine(there));
    }
  }

  const nameThere = (): string => `${link.folder}/${randomUUID()}`;

  function ask(call: Call): Promise<Answer> {
    if (call.input !== undefined) return askWithInput(call);
    if (call.file) return askForText(call);
    return call.writes === undefined ? held.run(call) : askForFile(call, call.writes);
  }

  return {
    async run(call) {
      const answer = await ask(call);
      return notStarted.includes(answer.exitCode ?? 0) ? { ...answer, exitCode: null, failure: missingThere } : answer;
    },
    follow: held.follow,
    stop: held.stop,
  };
}
