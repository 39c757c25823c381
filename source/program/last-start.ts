import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { getEnvVariable, getStateFolder, type HostEnvironment } from '../config/paths.ts';
import type { SettingsFlags } from '../config/settings.ts';
import { hashText } from '../domain/hash.ts';
import { type KeptNodes, parseRemembered, type RememberedNodes } from './remembered.ts';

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
type Sources = readonly (readonly [path: string, state: string])[];

/** This is the form in which a `LastStart` is saved to disk. */
export interface KeptStart extends Omit<LastStart, 'remembered'> {
  readonly format: 1;
  readonly names: KeptNodes;
  readonly key: string;
  readonly sources: Sources;
}

/** A start whose key hashes to the same file replaces the earlier one. */
const places = 64;
const maxFileBytes = 200_000;
/** Together with the flags, these variables decide which configuration is read. */
const variables = ['TALOS_TUI_CONFIG', 'TALOSCONFIG', 'TALOS_HOME', 'XDG_CONFIG_HOME', 'PATH'] as const;

export function startKey(at: HostEnvironment, flags: SettingsFlags): string {
  const environment = variables.map((name) => getEnvVariable(at, name));
  return JSON.stringify([flags, at.workingDirectory, at.homeDirectory, ...environment]);
}

export const getStartCachePath = (at: HostEnvironment, key: string): string =>
  path.join(getStateFolder(at), 'starts', `${hashText(key) % places}.json`);

/** Returns a string that changes whenever the file does. */
export function readFileStamp(file: string): string {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats ? [stats.mtimeMs, stats.size, stats.ino].join(' ') : 'missing';
}

const isText = (value: unknown): value is string => typeof value === 'string';
const areTexts = (value: unknown): value is readonly string[] => Array.isArray(value) && value.every(isText);

/** Returns null if no such start was saved, or if its configuration has changed since. */
export function readLastStart(at: HostEnvironment, flags: SettingsFlags): LastStart | null {
  try {
    const key = startKey(at, flags);
    const file = getStartCachePath(at, key);
    if (statSync(file).size > maxFileBytes) return null;
    const entry = JSON.parse(readFileSync(file, 'utf8')) as Partial<KeptStart>;
    const { format, sources = [], context, nodes, names, file: program, args } = entry;
    if (format !== 1 || entry.key !== key || sources.some(([source, state]) => readFileStamp(source) !== state)) {
      return null;
    }
    const isWhole = isText(context) && areTexts(nodes) && isText(program) && areTexts(args);
    return isWhole ? { context, nodes, remembered: parseRemembered(names), file: program, args } : null;
  } catch {
    return null;
  }
}
