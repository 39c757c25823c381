import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { getEnvVariable, getStateFolder, type HostEnv } from '../config/paths.ts';
import type { SettingsFlags } from '../config/settings.ts';
import { hashText } from '../domain/base/hash.ts';
import { parseRememberedNodes, type RememberedNodes, type SavedNodeNames } from './remembered-nodes.ts';

/** Records the first request and the nodes of the last start with the same flags and working directory. */
export interface LastStart {
  readonly context: string;
  readonly nodes: readonly string[];
  readonly remembered: RememberedNodes;
  /** `file` and `args` are the first talosctl call, which reads the machines' status. */
  readonly file: string;
  readonly args: readonly string[];
}

/** Lists each file that affects the settings, with its stamp at the time. */
type ConfigFileStamps = readonly (readonly [path: string, state: string])[];

/** The form in which a `LastStart` is saved to disk. */
export interface SavedStart extends Omit<LastStart, 'remembered'> {
  readonly format: 1;
  readonly names: SavedNodeNames;
  readonly key: string;
  readonly sources: ConfigFileStamps;
}

/** Start keys are hashed into this many cache files. On a collision, the newer entry replaces the older one. */
const maxCacheFiles = 64;
const maxFileBytes = 200_000;
/** Together with the flags, these variables decide which configuration is read. */
const configEnvVariables = ['TALOS_TUI_CONFIG', 'TALOSCONFIG', 'TALOS_HOME', 'XDG_CONFIG_HOME', 'PATH'] as const;

export function buildStartKey(locations: HostEnv, flags: SettingsFlags): string {
  const environment = configEnvVariables.map((name) => getEnvVariable(locations, name));
  return JSON.stringify([flags, locations.workingDirectory, locations.homeDirectory, ...environment]);
}

export const getStartCachePath = (locations: HostEnv, key: string): string =>
  path.join(getStateFolder(locations), 'starts', `${hashText(key) % maxCacheFiles}.json`);

/** Returns a string that changes whenever the file does. */
export function readFileStamp(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats ? [stats.mtimeMs, stats.size, stats.ino].join(' ') : 'missing';
}

const isString = (value: unknown): value is string => typeof value === 'string';
const isStringArray = (value: unknown): value is readonly string[] => Array.isArray(value) && value.every(isString);

/** Returns null if no such start was saved, or if its configuration has changed since. */
export function readLastStart(locations: HostEnv, flags: SettingsFlags): LastStart | null {
  try {
    const key = buildStartKey(locations, flags);
    const file = getStartCachePath(locations, key);
    if (statSync(file).size > maxFileBytes) return null;
    const entry = JSON.parse(readFileSync(file, 'utf8')) as Partial<SavedStart>;
    const { format, sources = [], context, nodes, names, file: program, args } = entry;
    if (format !== 1 || entry.key !== key || sources.some(([source, state]) => readFileStamp(source) !== state)) {
      return null;
    }
    const isComplete = isString(context) && isStringArray(nodes) && isString(program) && isStringArray(args);
    return isComplete ? { context, nodes, remembered: parseRememberedNodes(names), file: program, args } : null;
  } catch {
    return null;
  }
}
