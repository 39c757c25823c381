import { hasEmptyEntry, splitSelection } from '../domain/cluster/inventory/selection.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** A usage error whose only remedy is to read the help. */
class SeeHelpError extends AppError {}

/** A usage error ends the program with exit code 64. */
export function usageError(message: string, hint?: string): AppError {
  if (hint === undefined) return new SeeHelpError('configuration', message, 'see talos-tui --help');
  return new AppError('configuration', message, hint);
}

/** Changes an error's hint from the general help to the help of the command `name`, unless `name` is null. */
export function withCommandHelpHint(error: AppError, name: string | null): AppError {
  return error instanceof SeeHelpError && name !== null
    ? usageError(error.message, `see talos-tui ${name} --help`)
    : error;
}

/** As with talosctl, `-e a,b -e c` has three values. */
export function splitCommaLists(values: readonly string[] | undefined): readonly string[] | undefined {
  return values?.flatMap((value) => value.split(',')).map((value) => value.trim());
}

export const emptyWordHint = 'is a shell variable unset?';

/**
 * Parses the nodes that follow a command's name. The result is empty, which means all nodes, only without any words.
 * @throws AppError `configuration` for an empty name
 */
export function parseNodeArguments(words: readonly string[]): readonly string[] {
  if (words.some(hasEmptyEntry)) throw usageError(`a node's name is empty; ${emptyWordHint}`);
  return splitSelection(words);
}

/** @throws AppError `configuration` if `words` is not empty */
export function rejectExtraArguments(command: string, words: readonly string[], hint: string): void {
  if (words.length === 0) return;
  throw usageError(`${command} does not take ${JSON.stringify(sanitizeLine(words.join(' ')))}${hint}`);
}

/** @throws AppError `configuration` if the value is not in `known` */
export function parseOptionChoice<T extends string>(
  option: string,
  given: string | undefined,
  known: readonly T[],
): T | null {
  if (given === undefined) return null;
  const match = known.find((candidate) => candidate === given);
  if (match === undefined) throw usageError(`--${option} takes ${known.join(', ')}`);
  return match;
}

export const hasTerminal = (): boolean => process.stdin.isTTY === true && process.stdout.isTTY === true;

/** A dumb terminal cannot move its cursor, so it gets the same output as a pipe. */
export const canMoveCursor = (): boolean => process.env.TERM !== 'dumb';

export function requireTerminal(message: string): void {
  if (!hasTerminal()) throw usageError(message);
}

export function requireCursorControl(message: string): void {
  if (!canMoveCursor()) throw usageError(message);
}
