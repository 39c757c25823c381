import { getHostEnv } from '../../config/paths.ts';
import { trustWorkingDirectory } from '../../config/resolve-config-file.ts';
import type { SettingsFlags } from '../../config/settings.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import { findFolderCommand } from '../../program/folder-command.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { sanitizeLine, sanitizeText } from '../../text/sanitize.ts';
import { askOnce } from '../shared/open-dialogue.ts';

/** Says how often a folder's command runs, and what it does. */
export function describeFolderCommand(command: readonly string[]): { readonly when: string; readonly does: string } {
  const has = (placeholder: string): boolean => command.some((word) => word.includes(placeholder));
  if (command[0] === 'sops' && command[1] === '--decrypt' && !has('{node}'))
    return { when: 'once for each file', does: 'It decrypts these files.' };
  const when = has('{output}') ? 'once for each change' : 'once for each node';
  return { when, does: 'It generates machine configurations.' };
}

/**
 * Runs `talos-tui trust --folder`, which shows the folder's `configCommand` and allows it to run there. Without a
 * terminal nothing is asked, because calling `trust` counts as consent. Returns the exit code.
 */
export async function runTrustFolder(flags: SettingsFlags, isTerminal: boolean, shutdown: Shutdown): Promise<number> {
  const { folder, command, isTrusted, trust } = await findFolderCommand(flags);
  const commandText = quoteForShell(command);
  const { when, does } = describeFolderCommand(command);
  process.stdout.write(`In ${sanitizeLine(folder)}, ${when}:\n  ${sanitizeLine(commandText)}\n${does}\n`);
  if (isTrusted) {
    process.stdout.write('It is already allowed.\n');
    return exitCodes.healthy;
  }
  if (
    isTerminal &&
    !['y', 'yes'].includes((await askOnce(shutdown, ['Allow it to run?'], 'yes or no')).toLowerCase())
  ) {
    process.stdout.write('Not allowed.\n');
    return exitCodes.notHealthy;
  }
  await trust();
  process.stdout.write('Allowed. If the command changes, it asks again.\n');
  return exitCodes.healthy;
}

/** Runs `talos-tui trust`, which allows the current content of ./config.json to run programs and set hosts. */
export async function runTrust(): Promise<void> {
  const { path, keys } = await trustWorkingDirectory(getHostEnv());
  const what = keys.length > 0 ? `, with its ${keys.join(', ')}` : '';
  process.stdout.write(`${sanitizeText(`Trusted: ${path}${what}. When the file changes, it asks again.`)}\n`);
}
