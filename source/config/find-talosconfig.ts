import { join } from 'node:path';
import { AppError } from '../text/errors.ts';
import { sanitizeLine } from '../text/sanitize.ts';
import { expandPath, type Places, variable } from './paths.ts';
import { readConfigurationFile } from './read-file.ts';
import { contextsOf } from './talosconfig.ts';

/** Where a pod of Talos' own service accounts has its talosconfig (Talos, constants.ServiceAccountMountPath). */
const serviceAccountPath = '/var/run/secrets/talos.dev/config';

/** A place without a talosconfig. */
export interface TalosconfigSearch {
  /** A flag, a variable or a path. */
  readonly place: string;
  /** E.g. "no such file". */
  readonly found: string;
}

/** For the user to read. */
export const lookedText = ({ place, found }: TalosconfigSearch): string => `${place}: ${found}`;

export interface FoundTalosconfig {
  /** Absolute; null when there is none anywhere. */
  readonly file: { readonly path: string; readonly text: string } | null;
  /** The searched places, in order, for the screen that lists them. */
  readonly lookedFor: readonly TalosconfigSearch[];
}

/** What may name a talosconfig; paths in the configuration are absolute already. */
export interface TalosconfigNames {
  readonly flag: string | undefined;
  readonly config: string | undefined;
  readonly configDirectory: string | undefined;
  /** The path of the named file, if the command can create it: then it may be missing. */
  readonly newFile?: string | undefined;
}

/**
 * The first talosconfig of: `--talosconfig`, `TALOSCONFIG`, config.json, then where talosctl itself looks
 * (`$TALOS_HOME/config` or `~/.talos/config`, the service account's), then the configuration directory.
 *
 * talosctl passes over a `TALOSCONFIG` that does not exist. Here, a named file must exist, because the next
 * one could be for another cluster.
 *
 * @throws AppError `configuration` for a named file that does not exist, or one that cannot be read.
 */
export async function findTalosconfig(places: Places, names: TalosconfigNames): Promise<FoundTalosconfig> {
  const lookedFor: TalosconfigSearch[] = [];
  const named: [string, string | null | undefined, string][] = [
    ['--talosconfig', names.flag, 'not given'],
    ['TALOSCONFIG', variable(places, 'TALOSCONFIG'), 'not set'],
    ['talosconfig in config.json', names.config, 'not set'],
  ];
  for (const [by, name, without] of named) {
    if (name && names.newFile && (await readConfigurationFile(names.newFile, 'talosconfig')) === null)
      return { file: null, lookedFor };
    if (name) return { file: await readNamed(places, name, by, lookedFor), lookedFor };
    lookedFor.push({ place: by, found: without });
  }
  for (const path of usualPaths(places, names.configDirectory)) {
    const text = await readConfigurationFile(path, 'talosconfig');
    // talosctl itself makes such a file when it asks a machine without one.
    const isEmpty = text !== null && contextsOf(text)?.length === 0;
    if (text !== null && !isEmpty) return { file: { path, text }, lookedFor };
    lookedFor.push({ place: sanitizeLine(path), found: isEmpty ? 'no contexts in it' : 'no such file' });
  }
  return { file: null, lookedFor };
}

/** The talosconfig of `--talosconfig` alone: the practice cluster must never find a real one. */
export async function findNamedTalosconfig(places: Places, flag: string | undefined): Promise<FoundTalosconfig> {
  if (!flag) return { file: null, lookedFor: [{ place: '--talosconfig', found: 'not given' }] };
  return { file: await readNamed(places, flag, '--talosconfig', []), lookedFor: [] };
}

/** Where talosctl keeps its talosconfig, unless another one is named: `$TALOS_HOME/config` or `~/.talos/config`. */
export function ownTalosconfig(places: Places): string {
  const talosHome = variable(places, 'TALOS_HOME') ?? '~/.talos';
  return join(expandPath(talosHome, places.workingDirectory, places.homeDirectory), 'config');
}

/** The path that `--talosconfig` or `TALOSCONFIG` names, whether it exists or not. */
export function namedTalosconfig(places: Places, flag: string | undefined): string | undefined {
  const name = flag || variable(places, 'TALOSCONFIG');
  return name ? expandPath(name, places.workingDirectory, places.homeDirectory) : undefined;
}

function usualPaths(places: Places, configDirectory: string | undefined): string[] {
  const usual = [ownTalosconfig(places), serviceAccountPath];
  return configDirectory === undefined ? usual : [...usual, join(configDirectory, 'talosconfig')];
}

async function readNamed(places: Places, name: string, by: string, before: readonly TalosconfigSearch[]) {
  const path = expandPath(name, places.workingDirectory, places.homeDirectory);
  const text = await readConfigurationFile(path, 'talosconfig');
  if (text !== null) return { path, text };
  const looked = [...before, { place: by, found: `${sanitizeLine(path)}, no such file` }];
  throw new AppError(
    'configuration',
    [
      `The talosconfig ${sanitizeLine(path)}, named by ${by}, does not exist. Searched, in this order:`,
      ...looked.map(lookedText),
    ].join('\n'),
    `Fix ${by}, or remove it to use the next file found.`,
  );
}
