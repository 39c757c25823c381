import { dirname, join } from 'node:path';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { parseJson } from './json.ts';
import { expandPath, type Places, userConfigPath, variable } from './paths.ts';
import { readConfigurationFile } from './read-file.ts';
import type { Config, ConfigInput } from './schema.ts';

/**
 * A config.json is ours when its `$schema` ends with this, as in
 * `https://unpkg.com/talos-tui/config.schema.json`, or is exactly `neighbourSchema`.
 */
const ourSchema = 'talos-tui/config.schema.json';
/** The other `$schema` that is ours: the schema file lying beside config.json, e.g. this project's own folder. */
const neighbourSchema = './config.schema.json';

/** Whether a `$schema` value says that its file is a config.json of talos-tui. */
export function isOurSchema(value: unknown): boolean {
  if (typeof value !== 'string') return false;
  return value === neighbourSchema || value === ourSchema || value.endsWith(`/${ourSchema}`);
}

/** A config.json that was found and has no mistakes. */
export interface ConfigFile {
  /** Absolute. */
  readonly path: string;
  /** Where its relative paths start. */
  readonly folder: string;
  /** The user did not choose the working directory's file, so it needs trust. */
  readonly fromWorkingDirectory: boolean;
  readonly text: string;
  /** As written: without defaults. */
  readonly value: ConfigInput;
}

/**
 * The first config.json of: `--config`, `TALOS_TUI_CONFIG`, the user's configuration folder (XDG), the working
 * directory (only when its `$schema` is ours). The others are not read. Null when there is none.
 *
 * @param flag the value of `--config`.
 * @throws AppError `configuration` for a file named by flag or variable that does not exist, and for any mistake
 *   in the file: all of them, one line each.
 */
export async function findConfigFile(places: Places, flag: string | undefined): Promise<ConfigFile | null> {
  const fromEnvironment = variable(places, 'TALOS_TUI_CONFIG');
  if (flag !== undefined) return readNamed(places, flag, '--config');
  if (fromEnvironment) return readNamed(places, fromEnvironment, 'TALOS_TUI_CONFIG');
  const path = userConfigPath(places);
  const text = await readConfigurationFile(path, 'configuration file');
  if (text !== null) return configFile(path, text, false);
  return findInWorkingDirectory(places);
}

/** The working directory's config.json; null when there is none or it is another program's. */
export async function findInWorkingDirectory(places: Places): Promise<ConfigFile | null> {
  const path = join(places.workingDirectory, 'config.json');
  // An unreadable file may belong to another program.
  const text = await readConfigurationFile(path, 'configuration file').catch(() => null);
  if (text === null || !saysItIsOurs(text) || (await isOurCheckout(places.workingDirectory))) return null;
  return configFile(path, text, true);
}

/** There config.json is the example that comes with the program, and no configuration. */
async function isOurCheckout(folder: string): Promise<boolean> {
  const text = await readConfigurationFile(join(folder, 'package.json'), 'package').catch(() => null);
  return text !== null && /^\s*\{\s*"name"\s*:\s*"talos-tui"/.test(text);
}

async function readNamed(places: Places, named: string, by: string): Promise<ConfigFile> {
  const path = expandPath(named, places.workingDirectory, places.homeDirectory);
  const text = await readConfigurationFile(path, 'configuration file');
  if (text === null) {
    throw new AppError(
      'configuration',
      `The configuration file ${sanitizeLine(path)}, named by ${by}, does not exist.`,
      `Fix the path, or remove ${by} to use ${sanitizeLine(userConfigPath(places))}.`,
    );
  }
  return configFile(path, text, false);
}

/** Searches the text of invalid JSON, so that a mistake in our own file is not ignored. */
function saysItIsOurs(text: string): boolean {
  const parsed = parseJson(text);
  if ('problem' in parsed) return isOurSchema(/"\$schema"\s*:\s*"([^"]*)"/.exec(text)?.[1]);
  const value = parsed.value;
  return typeof value === 'object' && value !== null && '$schema' in value && isOurSchema(value.$schema);
}

async function configFile(path: string, text: string, fromWorkingDirectory: boolean): Promise<ConfigFile> {
  const parsed = parseJson(text);
  const name = `The configuration file ${sanitizeLine(path)}`;
  const hint = fromWorkingDirectory
    ? 'Fix it, or use another file with --config. `talos-tui docs configuration` lists every key.'
    : 'Fix it. `talos-tui docs configuration` lists every key and its values.';
  if ('problem' in parsed) {
    const { line, column, what } = parsed.problem;
    throw new AppError('configuration', `${name} is not valid JSON:\nline ${line}, column ${column}: ${what}`, hint);
  }
  // Most users have no such file: what checks one is loaded with the first.
  const [{ configSchema }, { describeProblems }] = await Promise.all([import('./schema.ts'), import('./problems.ts')]);
  const checked = configSchema.safeParse(parsed.value);
  if (!checked.success) {
    const lines = describeProblems(checked.error.issues, parsed.value);
    const count = lines.length === 1 ? 'a mistake' : 'mistakes';
    throw new AppError('configuration', `${name} has ${count}:\n${lines.join('\n')}`, hint);
  }
  const value = parsed.value as ConfigInput;
  return { path, folder: dirname(path), fromWorkingDirectory, text, value };
}

/** What applies without any config.json: the defaults of the schema, which takes long to load. */
export const defaults: Config = {
  talosctl: { path: 'talosctl', perMinor: {} },
  poll: {
    machineStatus: 90,
    services: 90,
    kubernetes: 30,
    etcd: 30,
    resources: 90,
    inventory: 600,
    probeTimeout: 5,
  },
  readOnly: false,
  theme: 'auto',
  mouse: false,
  contexts: {},
  logs: { memoryMegabytes: 16, tailLines: 500 },
  upgrade: {
    gateRetries: 20,
    soak: 0,
    steadyTime: 30,
    order: 'controlplanes-first',
    drainTimeout: 300,
    imageFactory: 'https://factory.talos.dev',
    updateReleases: false,
  },
  notify: { bell: false, desktop: 'off', health: true, questions: true, pause: 60 },
  doctor: { muted: [] },
  jumpHosts: {},
  jumpMode: 'auto',
  keys: {},
};

/** The configuration in force, paths absolute; the defaults alone when there is no file. */
export interface LoadedConfig {
  readonly path: string | null;
  readonly config: Config;
  /** For the user: ignored keys, and what to do. */
  readonly warnings: readonly string[];
}

/** The defaults, for a start without any config.json. */
export function defaultConfig(): LoadedConfig {
  return { path: null, config: defaults, warnings: [] };
}

/**
 * Finds and reads config.json (see `findConfigFile`, also for the errors). In a working directory without
 * trust, only `keysWithoutTrust` apply; a warning lists the others.
 */
export async function loadConfig(places: Places, flag: string | undefined): Promise<LoadedConfig> {
  const file = await findConfigFile(places, flag);
  if (!file) return defaultConfig();
  const { appliedFile } = await import('./applied-file.ts');
  return appliedFile(places, file);
}

/** The user's own keys for a practice cluster, which uses nothing else of config.json. A mistake there is a warning. */
export async function practiceKeys(
  places: Places,
  flag: string | undefined,
): Promise<Pick<Config, 'keys'> & Pick<LoadedConfig, 'warnings'>> {
  try {
    return { keys: (await loadConfig(places, flag)).config.keys, warnings: [] };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return { keys: {}, warnings: [`Your custom keys are ignored. ${sanitizeLine(error.message)}`] };
  }
}
