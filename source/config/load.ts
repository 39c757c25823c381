import { dirname, join } from 'node:path';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { expandPath, getEnvVariable, getUserConfigPath, type HostEnv } from './paths.ts';
import { readConfigurationFile } from './read-file.ts';
import type { Config, ConfigInput } from './schema.ts';

/**
 * A config.json belongs to talos-tui if its `$schema` ends with this (as in
 * `https://unpkg.com/talos-tui/config.schema.json`) or equals `localSchemaPath`.
 */
const schemaUrlSuffix = 'talos-tui/config.schema.json';
/** This `$schema` refers to a schema file next to config.json, as in this project's own folder. */
const localSchemaPath = './config.schema.json';

export function isTalosTuiSchema(value: unknown): boolean {
  if (typeof value !== 'string') return false;
  return value === localSchemaPath || value === schemaUrlSuffix || value.endsWith(`/${schemaUrlSuffix}`);
}

export interface ConfigFile {
  /** The path is absolute. */
  readonly path: string;
  /** Relative paths in the file start at this folder. */
  readonly folder: string;
  /** True if the file was found in the working directory. The user did not choose it, so it must be trusted first. */
  readonly fromWorkingDirectory: boolean;
  readonly text: string;
  /** The settings as they are written in the file, without defaults. */
  readonly value: ConfigInput;
}

/**
 * Reads the first config.json from `--config`, `TALOS_TUI_CONFIG`, the user's XDG configuration folder or the working
 * directory (only with talos-tui's `$schema`). Returns null if there is none.
 * @param flag - the value of `--config`
 * @throws AppError `configuration` if a named file does not exist, or the file has errors (one line each)
 */
export async function findConfigFile(places: HostEnv, flag: string | undefined): Promise<ConfigFile | null> {
  const fromEnvironment = getEnvVariable(places, 'TALOS_TUI_CONFIG');
  if (flag !== undefined) return readExplicitConfigFile(places, flag, '--config');
  if (fromEnvironment) return readExplicitConfigFile(places, fromEnvironment, 'TALOS_TUI_CONFIG');
  const path = getUserConfigPath(places);
  const text = await readConfigurationFile(path, 'configuration file');
  if (text !== null) return parseConfigFile(path, text, false);
  return findWorkingDirectoryConfig(places);
}

/** Returns null if the working directory has no config.json, or if it belongs to another program. */
export async function findWorkingDirectoryConfig(places: HostEnv): Promise<ConfigFile | null> {
  const path = join(places.workingDirectory, 'config.json');
  // A read error is ignored, because this config.json may belong to another program.
  const text = await readConfigurationFile(path, 'configuration file').catch(() => null);
  if (text === null || !(await hasTalosTuiSchema(text))) return null;
  if (await isTalosTuiCheckout(places.workingDirectory)) return null;
  return parseConfigFile(path, text, true);
}

/** In a checkout of talos-tui, config.json is the bundled example and not the user's configuration. */
async function isTalosTuiCheckout(folder: string): Promise<boolean> {
  const text = await readConfigurationFile(join(folder, 'package.json'), 'package').catch(() => null);
  return text !== null && /^\s*\{\s*"name"\s*:\s*"talos-tui"/.test(text);
}

async function readExplicitConfigFile(places: HostEnv, named: string, namedBy: string): Promise<ConfigFile> {
  const path = expandPath(named, places.workingDirectory, places.homeDirectory);
  const text = await readConfigurationFile(path, 'configuration file');
  if (text === null) {
    throw new AppError(
      'configuration',
      `The configuration file ${sanitizeLine(path)}, named by ${namedBy}, does not exist.`,
      `Fix the path, or remove ${namedBy} to use ${sanitizeLine(getUserConfigPath(places))}.`,
    );
  }
  return parseConfigFile(path, text, false);
}

/** The parser is imported on demand, because most users have no config.json. */
const parseJson = async (text: string) => (await import('./json.ts')).parseJsonWithComments(text);

/** Invalid JSON is searched as text, so that a syntax error in a talos-tui file is not silently ignored. */
async function hasTalosTuiSchema(text: string): Promise<boolean> {
  const parsed = await parseJson(text);
  if ('problem' in parsed) return isTalosTuiSchema(/"\$schema"\s*:\s*"([^"]*)"/.exec(text)?.[1]);
  const value = parsed.value;
  return typeof value === 'object' && value !== null && '$schema' in value && isTalosTuiSchema(value.$schema);
}

async function parseConfigFile(path: string, text: string, fromWorkingDirectory: boolean): Promise<ConfigFile> {
  const parsed = await parseJson(text);
  const name = `The configuration file ${sanitizeLine(path)}`;
  const hint = fromWorkingDirectory
    ? 'Fix it, or use another file with --config. `talos-tui docs configuration` lists every key.'
    : 'Fix it. `talos-tui docs configuration` lists every key and its values.';
  if ('problem' in parsed) {
    const { line, column, what } = parsed.problem;
    throw new AppError('configuration', `${name} is not valid JSON:\nline ${line}, column ${column}: ${what}`, hint);
  }
  const [{ configSchema }, { describeConfigProblems }, { normalizeChoices }] = await Promise.all([
    import('./schema.ts'),
    import('./problems.ts'),
    import('./choice-case.ts'),
  ]);
  // A valid file is spared the time that the JSON Schema takes to build.
  const value = configSchema.safeParse(parsed.value).success ? parsed.value : normalizeChoices(parsed.value);
  const checked = configSchema.safeParse(value);
  if (!checked.success) {
    const lines = describeConfigProblems(checked.error.issues, parsed.value);
    const count = lines.length === 1 ? 'a mistake' : 'mistakes';
    throw new AppError('configuration', `${name} has ${count}:\n${lines.join('\n')}`, hint);
  }
  return { path, folder: dirname(path), fromWorkingDirectory, text, value: value as ConfigInput };
}

/** A copy of the schema's defaults, used when there is no config.json, because the schema is slow to load. */
export const defaultConfigValues: Config = {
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
    gateAtEnds: false,
    gateRetries: 20,
    soak: 0,
    steadyTime: 30,
    podWatchTime: 120,
    startPodsFirst: true,
    testPodNetwork: true,
    jobWaitTime: 900,
    patience: 300,
    order: 'controlplanes-first',
    drainTimeout: 300,
    imageFactory: 'https://factory.talos.dev',
    updateReleases: false,
  },
  notify: { desktop: 'auto', health: true, questions: true, pause: 60 },
  doctor: { muted: [] },
  jumpHosts: {},
  jumpMode: 'auto',
  keys: {},
};

/** The effective configuration, with absolute paths. Without a file, it holds only the defaults. */
export interface LoadedConfig {
  readonly path: string | null;
  readonly config: Config;
  /** These messages tell the user which keys are ignored and what to do. */
  readonly warnings: readonly string[];
}

export function getDefaultLoadedConfig(): LoadedConfig {
  return { path: null, config: defaultConfigValues, warnings: [] };
}

/**
 * Finds and reads config.json (see `findConfigFile` for the search order and errors). From an untrusted working
 * directory only `keysAllowedWithoutTrust` apply, and a warning lists the other keys.
 */
export async function loadConfig(places: HostEnv, flag: string | undefined): Promise<LoadedConfig> {
  const file = await findConfigFile(places, flag);
  if (!file) return getDefaultLoadedConfig();
  const { resolveConfigFile } = await import('./resolve-config-file.ts');
  return resolveConfigFile(places, file);
}

/** A practice cluster uses only the key bindings from config.json. An error in the file becomes a warning. */
export async function loadPracticeKeyBindings(
  places: HostEnv,
  flag: string | undefined,
): Promise<Pick<Config, 'keys'> & Pick<LoadedConfig, 'warnings'>> {
  try {
    return { keys: (await loadConfig(places, flag)).config.keys, warnings: [] };
  } catch (error) {
    if (!(error instanceof AppError)) throw error;
    return { keys: {}, warnings: [`Your custom keys are ignored. ${sanitizeLine(error.message)}`] };
  }
}
