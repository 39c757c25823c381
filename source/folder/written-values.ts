import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import type { Assignments } from '../domain/drift/assignment.ts';
import type { Difference } from '../domain/drift/difference.ts';
import type { FolderConfiguration, FolderMistake, FolderPlace } from '../domain/drift/drift-state.ts';
import type { GoodFile } from './list-files.ts';
import type { PatchFile } from './patches.ts';
import { isGood, type ReadFile } from './read-files.ts';
import type { RunningNode, WrittenValues } from './running.ts';

/** Beside secrets.yaml: values that talosctl needs, and that neither the secrets nor a patch can set. */
export const valuesFile = 'cluster.yaml';

const version = /^v?\d+\.\d+(\.\d+(-[0-9A-Za-z.-]+)?)?$/;

const rules: Readonly<Record<keyof WrittenValues, { readonly pattern: RegExp; readonly must: string }>> = {
  clusterName: { pattern: /^[^-\s]\S*$/, must: 'a name without spaces' },
  endpoint: { pattern: /^https:\/\/\S+$/, must: 'an address, e.g. https://10.0.0.10:6443' },
  talosVersion: { pattern: version, must: 'a version, e.g. v1.13' },
  kubernetesVersion: { pattern: version, must: 'a version, e.g. v1.36.1' },
};

const fields = Object.keys(rules) as readonly (keyof WrittenValues)[];

interface ReadValues {
  /** null if there is none, or it cannot be read. */
  readonly file: GoodFile | null;
  readonly values: WrittenValues;
  readonly mistakes: readonly FolderMistake[];
}

/** The values of `cluster.yaml`, if the folder has it. */
export function readValues(files: readonly ReadFile[]): ReadValues {
  const file = files.find((one) => one.file === valuesFile);
  if (!file) return { file: null, values: {}, mistakes: [] };
  if (!isGood(file)) return { file: null, values: {}, mistakes: [file.mistake] };
  const found = file.documents[0]?.value ?? {};
  const there = fields.filter((field) => found[field] !== undefined);
  const isRight = (field: keyof WrittenValues): boolean => rules[field].pattern.test(String(found[field]));
  return {
    file,
    values: Object.fromEntries(there.filter(isRight).map((field) => [field, String(found[field])])),
    mistakes: there
      .filter((field) => !isRight(field))
      .map((field) => ({ file: valuesFile, line: null, reason: `${field} must be ${rules[field].must}` })),
  };
}

/** The text of that file. */
export function valuesText(given: WrittenValues): string {
  const values = Object.fromEntries(fields.flatMap((field) => (given[field] ? [[field, given[field]]] : [])));
  const head =
    '# Given to `talosctl gen config` beside secrets.yaml and the patches. Change kubernetesVersion after `talosctl upgrade-k8s`;\n' +
    '# talosVersion is the version that the cluster was created with, and stays.\n';
  return head + stringify(values);
}

/**
 * Writes the values into a new file of the folder.
 *
 * @returns its path
 * @throws the error of the file system, also if the file already exists
 */
export async function writeValues(folder: string, given: WrittenValues): Promise<string> {
  const file = path.join(folder, valuesFile);
  await writeFile(file, valuesText(given), { flag: 'wx' });
  return file;
}

/** Where a patch belongs, and how it is written there. */
export interface PatchHome {
  /** Below the folder. */
  readonly file: string;
  /** In words, e.g. "in the entry of ryzen"; null for a new file of its own. */
  readonly where: string | null;
  write(patch: string): string;
}

/** Where values are written in a folder, and where new ones belong. */
export interface WrittenIn {
  /**
   * The line that sets a value of any node, with the whole path of its file; null if unknown.
   *
   * @param file - that the node was compared with
   */
  place(address: string, file: string, difference: Difference): FolderPlace | null;
  /** For a patch of one node, or of all. */
  home(address: string | null, file: string): PatchHome;
}

const merged = { where: 'merged into what is there', write: (patch: string): string => patch };

export interface SecretsFile extends GoodFile {
  /** Why it cannot be read. */
  readonly problem?: string;
  /** The folder has none: each node keeps its own. */
  readonly isAbsent?: true;
}

/** A folder as `talosctl gen secrets` begins it: the secrets of a cluster, and patches. */
export interface PlainFolder {
  readonly path: string;
  readonly secrets: SecretsFile;
  readonly patches: readonly PatchFile[];
  /** Patches that cannot be read, or that may be for any node: without them, no configuration is whole. */
  readonly lost: FolderMistake | null;
  readonly mistakes: readonly FolderMistake[];
  /** What the folder says of its cluster. */
  readonly written: WrittenValues;
  /** The file that says so, if there is one. */
  readonly valuesFile: GoodFile | null;
  /** Who gets which patch, and why; not for the standard layout with secrets. */
  readonly assignments?: Assignments;
}

/** For a folder of complete configurations, or of patches for talosctl. */
export function writtenInFiles(
  folder: string,
  plain: PlainFolder | null,
  entries: readonly FolderConfiguration[],
  nodes: readonly RunningNode[],
): WrittenIn {
  return {
    place(address, file, difference) {
      const entry = entries.find((one) => (plain ? one.addresses.includes(address) : one.file === file));
      const place = entry?.placeOf?.(difference);
      return place ? { ...place, file: path.join(folder, place.file) } : null;
    },
    home(address, file) {
      if (!plain) return { file, ...merged };
      const node = nodes.find((one) => one.address === address);
      const name = node && (node.hostname?.split('.', 1)[0] ?? node.address);
      return { file: `patches/${name === undefined ? 'all' : `nodes/${name}`}.yaml`, ...merged };
    },
  };
}
