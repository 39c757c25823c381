import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import type { Assignments } from '../domain/drift/assignment.ts';
import type { Difference } from '../domain/drift/difference.ts';
import type { FolderConfiguration, FolderFileError, FolderPlace } from '../domain/drift/drift-state.ts';
import type { GoodFile } from './list-files.ts';
import type { PatchFile } from './patches.ts';
import { isGood, type ReadFile } from './read-files.ts';
import type { RunningNode, WrittenValues } from './running.ts';

/** This file, next to secrets.yaml, has the values that talosctl needs and that no secret or patch can set. */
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
  /** This is null if the file is missing or unreadable. */
  readonly file: GoodFile | null;
  readonly values: WrittenValues;
  readonly mistakes: readonly FolderFileError[];
}

/** Reads the values from `cluster.yaml`, if the folder has that file. */
export function readValues(files: readonly ReadFile[]): ReadValues {
  const file = files.find((one) => one.file === valuesFile);
  if (!file) return { file: null, values: {}, mistakes: [] };
  if (!isGood(file)) return { file: null, values: {}, mistakes: [file.mistake] };
  const content = file.documents[0]?.value ?? {};
  const there = fields.filter((field) => content[field] !== undefined);
  const isRight = (field: keyof WrittenValues): boolean => rules[field].pattern.test(String(content[field]));
  return {
    file,
    values: Object.fromEntries(there.filter(isRight).map((field) => [field, String(content[field])])),
    mistakes: there
      .filter((field) => !isRight(field))
      .map((field) => ({ file: valuesFile, line: null, reason: `${field} must be ${rules[field].must}` })),
  };
}

/** Returns the text of `cluster.yaml`. */
export function valuesText(given: WrittenValues): string {
  const values = Object.fromEntries(fields.flatMap((field) => (given[field] ? [[field, given[field]]] : [])));
  const head =
    '# Given to `talosctl gen config` beside secrets.yaml and the patches. Change kubernetesVersion after `talosctl upgrade-k8s`;\n' +
    '# talosVersion is the version that the cluster was created with, and stays.\n';
  return head + stringify(values);
}

/**
 * Writes the values to a new `cluster.yaml` in the folder and returns its path.
 * @throws a file system error, including when the file already exists
 */
export async function writeValues(folder: string, given: WrittenValues): Promise<string> {
  const file = path.join(folder, valuesFile);
  await writeFile(file, valuesText(given), { flag: 'wx' });
  return file;
}

/** Says where a patch belongs and how it is written there. */
export interface PatchHome {
  /** The path is relative to the folder. */
  readonly file: string;
  /** This describes the position, e.g. "in the entry of ryzen". It is null if the patch gets a new file. */
  readonly where: string | null;
  write(patch: string): string;
}

/** Finds where values are defined in a folder, and where new ones belong. */
export interface WrittenIn {
  /**
   * Returns the full path and line that set a value of a node, or null if they are unknown.
   * @param file - the file that the node was compared with
   */
  place(address: string, file: string, difference: Difference): FolderPlace | null;
  /** Returns the destination of a patch for one node, or for all nodes if `address` is null. */
  home(address: string | null, file: string): PatchHome;
}

const merged = { where: 'merged into what is there', write: (patch: string): string => patch };

export interface SecretsFile extends GoodFile {
  /** This explains why the file cannot be read. */
  readonly problem?: string;
  /** If set, the folder has no secrets file, and each node keeps its own secrets. */
  readonly isAbsent?: true;
}

/** Describes a folder that holds a cluster's secrets, as written by `talosctl gen secrets`, and patches. */
export interface PlainFolder {
  readonly path: string;
  readonly secrets: SecretsFile;
  readonly patches: readonly PatchFile[];
  /** This is set if a patch cannot be read or has an unknown target, so that no configuration is complete. */
  readonly lost: FolderFileError | null;
  readonly mistakes: readonly FolderFileError[];
  /** These are the cluster values that the folder defines. */
  readonly written: WrittenValues;
  /** This is the file that defines those values, if there is one. */
  readonly valuesFile: GoodFile | null;
  /** This says which nodes get which patch, and why. It is absent for the standard layout with secrets. */
  readonly assignments?: Assignments;
}

/** Handles folders of complete configurations and folders of talosctl patches. */
export function writtenInFiles(
  folder: string,
  plain: PlainFolder | null,
  entries: readonly FolderConfiguration[],
  nodes: readonly RunningNode[],
): WrittenIn {
  return {
    place(address, file, difference) {
      const entry = entries.find((one) => (plain ? one.addresses.includes(address) : one.file === file));
      const place = entry?.locate?.(difference);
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
