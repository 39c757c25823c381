import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** Wrong usage with no better remedy than the help. */
class SeeHelp extends AppError {}

/** Wrong usage: exit code 64. */
export function usage(message: string, hint?: string): AppError {
  if (hint === undefined) return new SeeHelp('configuration', message, 'see talos-tui --help');
  return new AppError('configuration', message, hint);
}

/** The same error; if it points to the help, then to that of this command. @param name - null without a command */
export function pointingToHelp(error: AppError, name: string | null): AppError {
  return error instanceof SeeHelp && name !== null ? usage(error.message, `see talos-tui ${name} --help`) : error;
}

/** `-n a,b -n c` is three nodes, as with talosctl. */
export function listOf(values: readonly string[] | undefined): readonly string[] | undefined {
  return values?.flatMap((value) => value.split(',')).map((value) => value.trim());
}

/** Nodes after the name of a command. None: all. */
export function nodesOf(words: readonly string[]): readonly string[] {
  return (listOf(words) ?? []).filter((name) => name !== '');
}

/** @throws AppError `configuration` if a command gets words that it does not take. */
export function refuseWords(command: string, words: readonly string[], hint: string): void {
  if (words.length === 0) return;
  throw usage(`${command} does not take ${JSON.stringify(sanitizeLine(words.join(' ')))}${hint}`);
}

/** @throws AppError `configuration` for a value that is not one of these. */
export function oneOf<T extends string>(option: string, given: string | undefined, known: readonly T[]): T | null {
  if (given === undefined) return null;
  const found = known.find((one) => one === given);
  if (found === undefined) throw usage(`--${option} takes ${known.join(', ')}`);
  return found;
}

/** Whether a user can answer questions. */
export const hasTerminal = (): boolean => process.stdin.isTTY === true && process.stdout.isTTY === true;

/** A dumb terminal cannot move its cursor: it gets what a pipe gets. */
export const hasCursor = (): boolean => process.env.TERM !== 'dumb';

export function needsTerminal(otherwise: string): void {
  if (!hasTerminal()) throw usage(otherwise);
}

export function needsCursor(otherwise: string): void {
  if (!hasCursor()) throw usage(otherwise);
}
