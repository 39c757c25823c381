import type { ChildProcess } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import { text } from 'node:stream/consumers';
import { computer, readProcessFile, readProcessState } from './computer.ts';
import { closeAllTerminals, openTerminal, type Terminal, type TerminalOptions } from './pty.ts';
import { compileCache, removeSandboxes, type Sandbox } from './sandbox.ts';

/** What users start. */
export const programPath = resolve('bin/talos-tui.cjs');

/** A release has its executable tested in its place, on a machine without Node (test/release). */
const [command = process.execPath, ...leading] = process.env.TALOS_TUI_COMMAND?.split(' ') ?? [
  process.execPath,
  programPath,
];

/** How a run without a terminal ended. */
export interface Ended {
  readonly exitCode: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stdout: string;
  readonly stderr: string;
}

const running = new Set<ChildProcess>();

/** Starts talos-tui without a terminal: standard input is closed, the output goes into pipes. */
export function spawnProgram(sandbox: Sandbox, args: readonly string[], environment = {}): ChildProcess {
  const env = { ...sandbox.environment, ...environment };
  const child = computer.spawn({ command, args: [...leading, ...args], cwd: sandbox.workingDirectory, env });
  running.add(child);
  return child;
}

/** How the child ends, with all that it printed. */
export async function whenEnded(child: ChildProcess): Promise<Ended> {
  const { promise, resolve: resolveEnd } = Promise.withResolvers<Pick<Ended, 'exitCode' | 'signal'>>();
  child.on('close', (exitCode, signal) => resolveEnd({ exitCode, signal }));
  const [end, stdout, stderr] = await computer.wait(Promise.all([promise, all(child.stdout), all(child.stderr)]));
  running.delete(child);
  return { ...end, stdout, stderr };
}

async function all(stream: ChildProcess['stdout']): Promise<string> {
  return stream === null || stream.destroyed ? '' : text(stream);
}

/** Runs talos-tui to its end without a terminal. */
export function runProgram(sandbox: Sandbox, args: readonly string[], environment = {}): Promise<Ended> {
  return whenEnded(spawnProgram(sandbox, args, environment));
}

/** Starts talos-tui in a terminal. */
export function openProgram(
  sandbox: Sandbox,
  args: readonly string[],
  options: Omit<TerminalOptions, 'args' | 'command' | 'cwd'> = {},
): Terminal {
  return openTerminal({
    ...options,
    command,
    args: [...leading, ...args],
    cwd: sandbox.workingDirectory,
    // NODE_COMPILE_CACHE overrides the program's own choice of one folder for screens and one for commands.
    environment: {
      ...sandbox.environment,
      NODE_COMPILE_CACHE: `${compileCache}-terminal`,
      ...options.environment,
    },
  });
}

/** For `afterEach`: ends whatever still runs, then removes the sandboxes. */
export async function cleanUp(): Promise<void> {
  await closeAllTerminals();
  for (const child of running) {
    if (child.pid !== undefined && child.exitCode === null) computer.kill(-child.pid, 'SIGKILL');
  }
  running.clear();
  removeSandboxes();
}

/** Whether the process has nothing to do: it has, while it waits for a busy processor, or for a thread of its own. */
export function isAsleep(pid: number): boolean {
  // The kernel's function in which it waits; "0" or empty where the kernel does not tell.
  return readProcessState(pid) === 'S' && /epoll|ep_poll|^0?$/.test(readProcessFile(`${pid}/wchan`));
}

/**
 * The pids of the programs that it has started, by any of its threads, and that are not gone yet. A program begins as a copy of the one
 * that starts it, which waits until that has changed: it would wait for ever if somebody stopped the copy.
 */
export function childrenOf(pid: number): readonly number[] {
  const command = readProcessFile(`${pid}/cmdline`);
  return threadsOf(pid)
    .flatMap((thread) => readProcessFile(`${pid}/task/${thread}/children`).split(' '))
    .filter((child) => child !== '' && readProcessFile(`${child}/cmdline`) !== command)
    .map(Number);
}

function threadsOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return [];
  }
}

/** Runs the program in a shell that keeps the terminal afterwards, and prints "exited with CODE". */
export function openInShell(sandbox: Sandbox, args: readonly string[]): Terminal {
  const script = 'trap : INT QUIT; ulimit -c 0; "$@"; code=$?; echo; echo "exited with $code"; read line';
  return openTerminal({
    command: '/bin/sh',
    args: ['-c', script, 'sh', command, ...leading, ...args],
    cwd: sandbox.workingDirectory,
    environment: sandbox.environment,
  });
}
