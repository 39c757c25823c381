import { join } from 'node:path';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { expandPath, getEnvVariable, type HostEnv } from './paths.ts';
import { readConfigurationFile } from './read-file.ts';
import { parseContextNames } from './talosconfig.ts';

/** A pod with a Talos service account has its talosconfig here (Talos, constants.ServiceAccountMountPath). */
const serviceAccountConfigPath = '/var/run/secrets/talos.dev/config';

/** A location that was searched and had no talosconfig. */
export interface SearchedLocation {
  /** The name of a flag or an environment variable, or a path. */
  readonly place: string;
  /** The result of the search there, e.g. "no such file". */
  readonly result: string;
}

export const formatSearchedLocation = ({ place, result }: SearchedLocation): string => `${place}: ${result}`;

export interface TalosconfigSearch {
  /** The path is absolute. `file` is null if no talosconfig was found. */
  readonly file: { readonly path: string; readonly text: string } | null;
  readonly searched: readonly SearchedLocation[];
}

/** The settings that can point to a talosconfig. Paths from the configuration are already absolute. */
export interface TalosconfigPathOptions {
  readonly flag: string | undefined;
  readonly config: string | undefined;
  readonly configDirectory: string | undefined;
  /** The path of an explicitly named talosconfig that the command can create. That file is allowed to be missing. */
  readonly newFile?: string | undefined;
}

/**
 * Searches `--talosconfig`, `TALOSCONFIG`, config.json, talosctl's defaults (`$TALOS_HOME/config` or `~/.talos/config`,
 * then the service account's) and the configuration directory, in that order. talosctl skips a missing `TALOSCONFIG`,
 * but here a named file must exist, because the next one could be for another cluster.
 * @throws AppError `configuration` if a named file does not exist, or a file cannot be read
 */
export async function findTalosconfig(places: HostEnv, names: TalosconfigPathOptions): Promise<TalosconfigSearch> {
  const searched: SearchedLocation[] = [];
  const named: [string, string | null | undefined, string][] = [
    ['--talosconfig', names.flag, 'not given'],
    ['TALOSCONFIG', getEnvVariable(places, 'TALOSCONFIG'), 'not set'],
    ['talosconfig in config.json', names.config, 'not set'],
  ];
  for (const [namedBy, name, unsetText] of named) {
    if (name && names.newFile && (await readConfigurationFile(names.newFile, 'talosconfig')) === null)
      return { file: null, searched };
    if (name) return { file: await readExplicitFile(places, name, namedBy, searched), searched };
    searched.push({ place: namedBy, result: unsetText });
  }
  for (const path of listDefaultPaths(places, names.configDirectory)) {
    const text = await readConfigurationFile(path, 'talosconfig');
    // talosctl itself creates an empty talosconfig when it contacts a machine without having one.
    const isEmpty = text !== null && parseContextNames(text)?.length === 0;
    if (text !== null && !isEmpty) return { file: { path, text }, searched };
    searched.push({ place: sanitizeLine(path), result: isEmpty ? 'no contexts in it' : 'no such file' });
  }
  return { file: null, searched };
}

/** Considers only `--talosconfig`, because a practice cluster must never find a real talosconfig. */
export async function findNamedTalosconfig(places: HostEnv, flag: string | undefined): Promise<TalosconfigSearch> {
  if (!flag) return { file: null, searched: [{ place: '--talosconfig', result: 'not given' }] };
  return { file: await readExplicitFile(places, flag, '--talosconfig', []), searched: [] };
}

/** Returns talosctl's default path, which is `$TALOS_HOME/config` or `~/.talos/config`. */
export function getDefaultTalosconfigPath(places: HostEnv): string {
  const talosHome = getEnvVariable(places, 'TALOS_HOME') ?? '~/.talos';
  return join(expandPath(talosHome, places.workingDirectory, places.homeDirectory), 'config');
}

/** Returns the path that `--talosconfig` or `TALOSCONFIG` names, whether or not the file exists. */
export function getExplicitTalosconfigPath(places: HostEnv, flag: string | undefined): string | undefined {
  const name = flag || getEnvVariable(places, 'TALOSCONFIG');
  return name ? expandPath(name, places.workingDirectory, places.homeDirectory) : undefined;
}

function listDefaultPaths(places: HostEnv, configDirectory: string | undefined): string[] {
  const defaultPaths = [getDefaultTalosconfigPath(places), serviceAccountConfigPath];
  return configDirectory === undefined ? defaultPaths : [...defaultPaths, join(configDirectory, 'talosconfig')];
}

async function readExplicitFile(places: HostEnv, name: string, namedBy: string, before: readonly SearchedLocation[]) {
  const path = expandPath(name, places.workingDirectory, places.homeDirectory);
  const text = await readConfigurationFile(path, 'talosconfig');
  if (text !== null) return { path, text };
  const allSearched = [...before, { place: namedBy, result: `${sanitizeLine(path)}, no such file` }];
  throw new AppError(
    'configuration',
    [
      `The talosconfig ${sanitizeLine(path)}, named by ${namedBy}, does not exist. Searched, in this order:`,
      ...allSearched.map(formatSearchedLocation),
    ].join('\n'),
    `Fix ${namedBy}, or remove it to use the next file found.`,
  );
}
