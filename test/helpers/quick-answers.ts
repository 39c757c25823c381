import { writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import type { Scenario } from '../../source/simulator/cluster/scenario.ts';
import { executeTalosctl } from '../../source/simulator/execute.ts';
import {
  encodeOutputBytes,
  openPracticeEnvironment,
  readScenario,
} from '../../source/simulator/practice/practice-folder.ts';

/**
 * A journey starts talosctl hundreds of times, and starting a Node would take most of its time. Here the test's
 * own process answers a small shell script. It leaves to a process of its own what takes time, changes the cluster or
 * writes a file: such a call is to be killed, to hang and to outlive the program as talosctl would.
 */

interface Answer {
  readonly exitCode: number;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

interface Question {
  /** As the environment has it; undefined: not at all. */
  readonly talosconfig: string | undefined;
  readonly argv: readonly string[];
}

/** Null: it is for a process of its own, and nothing has happened yet. */
async function answer(directory: string, scenario: Scenario, question: Question): Promise<Answer | null> {
  const { promise: left, resolve } = Promise.withResolvers<null>();
  const leave = (): void => resolve(null);
  const never = (): Promise<never> => {
    leave();
    return new Promise(() => {});
  };
  const { files, ...found } = openPracticeEnvironment(directory, scenario, question.talosconfig);
  /** A file that only the caller has open. */
  const read: typeof files.read = (path) => {
    if (!path.startsWith('/dev/fd/')) return files.read(path);
    leave();
    throw new Error(`${path} is not a file of this process`);
  };
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  const answered = executeTalosctl(question.argv, {
    ...found,
    stdout: (text) => stdout.push(encodeOutputBytes(text)),
    stderr: (text) => stderr.push(Buffer.from(text)),
    files: { ...files, read, write: leave },
    record: leave,
    wait: never,
    pause: never,
  }).then((exitCode) => ({ exitCode, stdout: Buffer.concat(stdout), stderr: Buffer.concat(stderr) }));
  return Promise.race([left, answered]);
}

/** How many words there are, the talosconfig behind a `=` where there is one, and the words: each ends with a NUL. */
function readQuestion(received: string): Question | null {
  const [count, talosconfig = '', ...words] = received.split('\0');
  if (words.length <= Number(count)) return null;
  return { talosconfig: talosconfig === '' ? undefined : talosconfig.slice(1), argv: words.slice(0, -1) };
}

type Responder = (question: Question) => Promise<Answer | null>;

function serve(socket: Socket, respond: Responder): void {
  let received = '';
  // Whoever asked may be killed at any time.
  socket.on('error', () => socket.destroy());
  socket.setEncoding('utf8').on('data', async (piece) => {
    received += piece;
    const question = readQuestion(received);
    if (!question) return;
    const answered = await respond(question);
    if (!answered) socket.end('left\n');
    else {
      const { exitCode, stdout, stderr } = answered;
      socket.end(Buffer.concat([Buffer.from(`${exitCode} ${stderr.length}\n`), stderr, stdout]));
    }
  });
}

/** Answers on a port that is written into a file as soon as it is there. */
export function answerQuickly(directory: string, portFile: string): { readonly stop: () => void } {
  const scenario = readScenario(directory);
  const server = createServer((socket) => serve(socket, (question) => answer(directory, scenario, question)));
  server.listen(0, '127.0.0.1', () => {
    const address = server.address();
    if (address && typeof address === 'object') writeFileSync(portFile, `${address.port}\n`);
  });
  server.unref();
  return { stop: () => server.close() };
}

/**
 * A program that has its calls answered so. It leaves descriptor 3 alone: there is the file that a call may have to write.
 *
 * @param log - gets a line for each call: its pid and its words. While there is a file of this name with ".COMMAND" behind it, such a
 *   call has begun and does nothing
 * @param own - the shell's command for all that is left to it, to which its words are added
 */
export function quickProgram(log: string, portFile: string, own: string): string {
  return `#!/bin/bash
printf '%s\\n' "$$ $*" >>'${log}'
while [ -e '${log}'".$1" ] || [ -e '${log}'".$1 $2" ]; do /bin/sleep 0.05; done
if read -r port 2>/dev/null <'${portFile}' && exec {socket}<>"/dev/tcp/127.0.0.1/$port"; then
  printf '%s\\0' "$#" "\${TALOSCONFIG+=$TALOSCONFIG}" "$@" >&$socket
  read -r code length <&$socket
  [ "$code $length" = '0 0' ] && exec /bin/cat <&$socket
  if [ "$code" != left ]; then
    [ "$length" = 0 ] || /usr/bin/head -c "$length" <&$socket >&2
    /bin/cat <&$socket
    exit "$code"
  fi
  exec {socket}>&-
fi
${own} "$@"
`;
}
