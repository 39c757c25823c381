import {
  type ClusterSetup,
  findMissingPrerequisite,
  formatMissingPrerequisite,
  listStartupWarnings,
  type MissingPrerequisite,
  practiceClusterHint,
  resolveClusterSetup,
} from '../../program/cluster-setup.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { AppError, exitCodes } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import { erasePreview } from './preview.ts';
import { createSetupTerminal } from './setup-terminal.ts';

export interface CommandOutput {
  readonly text: string;
  readonly exitCode: number;
}

/** The exit code depends on whether all, some or none of the nodes could be read. */
export function exitCodeForReadNodes(nodes: readonly { readonly isRead: boolean }[]): number {
  if (!nodes.some(({ isRead }) => isRead)) return exitCodes.nothingRead;
  return nodes.every(({ isRead }) => isRead) ? exitCodes.healthy : exitCodes.notHealthy;
}

export function formatJson(value: object): string {
  return `${JSON.stringify({ schema: 1, ...value }, null, 2)}\n`;
}

/** Writes a message to standard error. All commands without a screen use this. */
export function printWarning(text: string): void {
  erasePreview();
  process.stderr.write(`talos-tui: ${sanitizeText(text)}\n`);
}

/** Beside other clusters, each line starts with its context. */
export const getContextPrefix = ({ isOneOfSeveral, flags }: ProgramOptions): string =>
  isOneOfSeveral ? `${sanitizeLine(flags.context ?? '')}: ` : '';

/**
 * Loads the cluster setup and prints its warnings. `missing` is set and printed if talosctl cannot start.
 * @throws AppError `configuration` if there is no talosconfig, or `jump-host` if the first connection fails (unlike the
 * live view, a command does not wait for the next attempt)
 */
export async function loadCommandSetup(
  program: ProgramOptions,
  shutdown: Shutdown,
): Promise<{ readonly setup: ClusterSetup; readonly missing: MissingPrerequisite | null }> {
  const setup = await resolveClusterSetup(program, program.demo, createSetupTerminal());
  shutdown.onCleanUp('files', setup.remove);
  const jump = setup.transport.link?.getState();
  if (jump?.kind === 'lost') throw new AppError('jump-host', jump.failure.message, jump.failure.hint);
  const missing = findMissingPrerequisite(setup);
  if (missing?.kind === 'configuration') {
    throw new AppError('configuration', formatMissingPrerequisite(missing).join('\n'), practiceClusterHint);
  }
  for (const warning of listStartupWarnings(setup.settings, Date.now()))
    printWarning(getContextPrefix(program) + warning);
  if (missing) printWarning([...formatMissingPrerequisite(missing), practiceClusterHint].join('\n'));
  return { setup, missing };
}

/** Resolves with null once the text has been written, or with the error if the write failed. */
export function writeToStream(
  stdout: Pick<NodeJS.WriteStream, 'write'>,
  text: string,
): Promise<NodeJS.ErrnoException | null> {
  return new Promise((resolve) => {
    stdout.write(text, (error) => resolve(error ?? null));
  });
}

/** Writes to standard output. Resolves to false if the reader has gone. Other write errors end the program. */
export type StdoutPrinter = (text: string) => Promise<boolean>;

export function openStdoutPrinter(shutdown: Shutdown): StdoutPrinter {
  // A reader that stops early (`| head`) is not an error. The write callback still runs.
  process.stdout.on('error', () => {});
  return async (text) => {
    const error = await writeToStream(process.stdout, text);
    if (!error) return true;
    if (error.code === 'EPIPE') return false;
    printWarning(`the output could not be written: ${explainError(error)}`);
    shutdown.begin({ kind: 'quit', exitCode: exitCodes.outputLost, message: null });
    return false;
  };
}

/**
 * Loads the cluster setup, runs `work`, prints its output and exits with its code. main.ts handles errors.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runWithCluster(
  program: ProgramOptions,
  shutdown: Shutdown,
  work: (setup: ClusterSetup) => Promise<CommandOutput | number>,
): Promise<void> {
  const { setup, missing } = await loadCommandSetup(program, shutdown);
  const output = missing ? exitCodes.nothingRead : await work(setup);
  if (typeof output !== 'number') await openStdoutPrinter(shutdown)(output.text);
  const exitCode = typeof output === 'number' ? output : output.exitCode;
  shutdown.begin({ kind: 'quit', exitCode, message: null });
}
