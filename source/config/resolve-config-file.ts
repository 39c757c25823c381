import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { type ConfigFile, findWorkingDirectoryConfig, type LoadedConfig } from './load.ts';
import { expandPath, expandProgramPath, type HostEnv } from './paths.ts';
import { type Config, type ConfigInput, configSchema, keysAllowedWithoutTrust } from './schema.ts';
import { getTrustStatus, trustConfigFile } from './trust.ts';

/** Returns the file's settings that may be used, with defaults for the rest. */
export async function resolveConfigFile(places: HostEnv, file: ConfigFile): Promise<LoadedConfig> {
  const { value, warnings } = await filterByTrust(places, file);
  return { path: file.path, config: withAbsolutePaths(configSchema.parse(value), file.folder, places), warnings };
}

/**
 * Trusts the current content of the working directory's config.json, for `talos-tui trust`.
 * @returns its path and the keys that take effect from now on
 * @throws AppError `configuration` if there is no talos-tui config.json there, or it is invalid
 */
export async function trustWorkingDirectory(places: HostEnv): Promise<{ path: string; keys: string[] }> {
  const file = await findWorkingDirectoryConfig(places);
  if (!file) {
    throw new AppError(
      'configuration',
      `${sanitizeLine(places.workingDirectory)} has no config.json for talos-tui.`,
      'Change to the directory that has it. Its "$schema" ends with "talos-tui/config.schema.json" or is "./config.schema.json".',
    );
  }
  await trustConfigFile(places, places.workingDirectory, file.text);
  return { path: file.path, keys: splitByTrust(file.value).needTrust };
}

async function filterByTrust(places: HostEnv, file: ConfigFile): Promise<{ value: ConfigInput; warnings: string[] }> {
  if (!file.fromWorkingDirectory) return { value: file.value, warnings: [] };
  const trust = await getTrustStatus(places, file.folder, file.text);
  const { allowed, needTrust } = splitByTrust(file.value);
  if (trust === 'trusted' || needTrust.length === 0) return { value: file.value, warnings: [] };
  const reason = trust === 'changed' ? 'has changed since it was trusted' : 'is not trusted';
  const warning =
    `${sanitizeLine(file.path)} ${reason}, so these keys are ignored: ${needTrust.join(', ')}. ` +
    'Read the file, then run `talos-tui trust` in its directory.';
  return { value: allowed, warnings: [warning] };
}

/** Splits a file into the settings that apply without trust, and the dotted keys of the rest. */
function splitByTrust(value: ConfigInput): { allowed: ConfigInput; needTrust: string[] } {
  const allowed: Record<string, unknown> = {};
  const needTrust: string[] = [];
  for (const [key, entry] of Object.entries(value)) {
    if (keysAllowedWithoutTrust.includes(key)) allowed[key] = entry;
    else if (!keysAllowedWithoutTrust.some((free) => free.startsWith(`${key}.`))) needTrust.push(key);
    else {
      const inner = Object.entries(entry as object);
      allowed[key] = Object.fromEntries(inner.filter(([name]) => keysAllowedWithoutTrust.includes(`${key}.${name}`)));
      needTrust.push(
        ...inner.map(([name]) => `${key}.${name}`).filter((dotted) => !keysAllowedWithoutTrust.includes(dotted)),
      );
    }
  }
  const contexts = Object.entries(value.contexts ?? {});
  const withFolder = contexts.filter(([, own]) => own.configDirectory !== undefined);
  if (withFolder.length === 0) return { allowed, needTrust };
  allowed.contexts = Object.fromEntries(contexts.map(([name, { configDirectory: _, ...marks }]) => [name, marks]));
  return {
    allowed,
    needTrust: [...needTrust, ...withFolder.map(([name]) => `contexts.${sanitizeLine(name)}.configDirectory`)],
  };
}

/** Relative paths start at the file's folder. The jump host's talosctl path is remote, so it is unchanged. */
function withAbsolutePaths(config: Config, folder: string, places: HostEnv): Config {
  const path = (value: string) => expandPath(value, folder, places.homeDirectory);
  const program = (value: string) => expandProgramPath(value, folder, places.homeDirectory);
  const { talosctl, upgrade, notify, talosconfig, configDirectory, configCommand } = config;
  const command = (words: readonly string[]) => words.map((word, at) => (at === 0 ? program(word) : word));
  const perMinor = Object.entries(talosctl.perMinor).map(([minor, value]) => [minor, program(value)]);
  return {
    ...config,
    talosctl: { path: program(talosctl.path), perMinor: Object.fromEntries(perMinor) },
    upgrade: { ...upgrade, ...(upgrade.gateCommand && { gateCommand: command(upgrade.gateCommand) }) },
    notify: { ...notify, ...(notify.command && { command: command(notify.command) }) },
    ...(talosconfig === undefined ? {} : { talosconfig: path(talosconfig) }),
    ...(configDirectory === undefined ? {} : { configDirectory: path(configDirectory) }),
    contexts: Object.fromEntries(
      Object.entries(config.contexts).map(([name, own]) => [
        name,
        own.configDirectory === undefined ? own : { ...own, configDirectory: path(own.configDirectory) },
      ]),
    ),
    // This command runs in the configuration folder, so its relative paths start there.
    ...(configCommand?.[0]?.startsWith('~/') && {
      configCommand: [path(configCommand[0]), ...configCommand.slice(1)],
    }),
  };
}
