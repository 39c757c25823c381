import { statSync } from 'node:fs';
import { loadConfig } from '../config/load.ts';
import { expandPath, getHostEnv } from '../config/paths.ts';
import { resolveSettings } from '../config/resolve.ts';
import type { SettingsFlags } from '../config/settings.ts';
import { isCommandTrusted, trustCommand } from '../config/trust.ts';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';

/** Holds the command that prints machine configurations, and the folder in which it would run. */
export interface FolderCommand {
  readonly folder: string;
  readonly command: readonly string[];
  readonly isTrusted: boolean;
  /** Allows the command in this folder. Throws an AppError if that cannot be saved. */
  trust(): Promise<void>;
}

/** @throws AppError `configuration` if neither config.json nor the folder names a command, or the folder is missing */
export async function findFolderCommand(flags: SettingsFlags): Promise<FolderCommand> {
  const places = getHostEnv();
  const { config, warnings } = await loadConfig(places, flags.config);
  const { workingDirectory, homeDirectory } = places;
  const named = flags.folder ? expandPath(flags.folder, workingDirectory, homeDirectory) : null;
  const { findDefaultFolder } = await import('../folder/find-folder.ts');
  const { context } = await resolveSettings({ ...places, flags }).catch(() => ({ context: flags.context }));
  const own = Object.entries(config.contexts).find(([name]) => name === context)?.[1].configDirectory;
  const folder = named ?? own ?? config.configDirectory ?? (await findDefaultFolder(workingDirectory));
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) {
    throw new AppError(
      'configuration',
      `The folder ${sanitizeLine(folder)} does not exist.`,
      'Set it with --folder PATH, or configDirectory in config.json.',
    );
  }
  const { getGeneratorCommand } = await import('../folder/forms/read-form.ts');
  const { getFolderDecryptCommand } = await import('../folder/loose-files/read-loose-files.ts');
  const command =
    config.configCommand ?? (await getGeneratorCommand(folder)) ?? (await getFolderDecryptCommand(folder));
  if (command === null) {
    throw new AppError(
      'configuration',
      `config.json has no configCommand, and ${sanitizeLine(folder)} needs none, so there is nothing to allow.`,
      warnings[0] ?? 'Reading files needs no permission.',
    );
  }
  return {
    folder,
    command,
    isTrusted: await isCommandTrusted(places, folder, command),
    trust: () => trustCommand(places, folder, command),
  };
}
