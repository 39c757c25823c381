import {
  type ClusterSetup,
  find,
  type Missing,
  missingLines,
  practiceHint,
  warningsOf,
  whatIsMissing,
} from '../../program/find.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { whyFailed } from '../../text/file-words.ts';
import { sanitizeText } from '../../text/sanitize.ts';

/** What a command prints, and the exit code that goes with it. */
export interface Output {
  readonly text: string;
  readonly exitCode: number;
}

/** Whether all nodes, some or none could be read. */
export function readExitCode(nodes: readonly { readonly isRead: boolean }[]): number {
  if (!nodes.some(({ isRead }) => isRead)) return exitCodes.nothingRead;
  return nodes.every(({ isRead }) => isRead) ? exitCodes.healthy : exitCodes.notHealthy;
}

/** One JSON object, with its schema's number. */
export function jsonText(value: object): string {
  return `${JSON.stringify({ schema: 1, ...value }, null, 2)}\n`;
}

/** Shared by all commands without a screen: messages go to standard error. */
export function warn(text: string): void {
  process.stderr.write(`talos-tui: ${sanitizeText(text)}\n`);
}

/**
 * The cluster, with warnings about it printed; `missing`: talosctl cannot be started, which is printed, too.
 *
 * @throws AppError `configuration` without a talosconfig; `jump-host` where the first connection fails: a screen waits for the
 *   next one, a command says so.
 */
export async function findPlainly(
  program: ProgramOptions,
  shutdown: Shutdown,
): Promise<{ readonly found: ClusterSetup; readonly missing: Missing | null }> {
  const found = await find(program, program.demo, (work) => work());
  shutdown.onCleanUp('files', found.remove);
  const jump = found.way.link?.getState();
  if (jump?.kind === 'lost') throw new AppError('jump-host', jump.failure.message, jump.failure.hint);
  const missing = whatIsMissing(found);
  if (missing?.kind === 'configuration') {
    throw new AppError('configuration', missingLines(missing).join('\n'), practiceHint);
  }
  for (const warning of warningsOf(found.settings, Date.now())) warn(warning);
  if (missing) warn([...missingLines(missing), practiceHint].join('\n'));
  return { found, missing };
}

/** Resolves once the text was written: to null, or to the reason if it was not. */
export function written(
  stdout: Pick<NodeJS.WriteStream, 'write'>,
  text: string,
): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    stdout.write(text, (error) => resolve(error ?? null));
  });
}

/**
 * Writes text to standard output. @returns false if nobody reads it any more. One that is lost ends the
 * program.
 */
export type Print = (text: string) => Promise<boolean>;

export function openPrint(shutdown: Shutdown): Print {
  // A reader that stops early (`| head`) is not an error; the callback of the write still runs.
  process.stdout.on('error', () => {});
  return async (text) => {
    const error = await written(process.stdout, text);
    if (!error) return true;
    if (error.code === 'EPIPE') return false;
    warn(`the output could not be written: ${whyFailed(error)}`);
    shutdown.begin({ kind: 'quit', exitCode: exitCodes.outputLost, message: null });
    return false;
  };
}

/**
 * Finds the cluster, does the work, prints its output if it gives one, and ends the program with its exit code. What it
 * throws ends the program in main.ts.
 *
 * @throws AppError `configuration` without a talosconfig
 */
export async function withCluster(
  program: ProgramOptions,
  shutdown: Shutdown,
  work: (found: ClusterSetup) => Promise<Output | number>,
): Promise<void> {
  const { found, missing } = await findPlainly(program, shutdown);
  const output = missing ? exitCodes.nothingRead : await work(found);
  if (typeof output !== 'number') await openPrint(shutdown)(output.text);
  const exitCode = typeof output === 'number' ? output : output.exitCode;
  shutdown.begin({ kind: 'quit', exitCode, message: null });
}

/** Ends the program with the exit code that the work gives. What it throws ends it in main.ts. */
export async function endWith(work: () => Promise<number>, shutdown: Shutdown): Promise<void> {
  shutdown.begin({ kind: 'quit', exitCode: await work(), message: null });
}
