import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { stringify } from 'yaml';
import type { PatchAssignments } from '../domain/drift/assignment.ts';
import type { FolderFileError } from '../domain/drift/drift-state.ts';
import type { ParsedFile } from './list-files.ts';
import type { PatchFile } from './patches.ts';
import { type FileReadResult, isParsedFile } from './read-files.ts';
import type { ClusterValues, RunningNode } from './running-cluster.ts';

/** This file, next to secrets.yaml, has the values that talosctl needs and that no secret or patch can set. */
export const clusterValuesFileName = 'cluster.yaml';

const versionPattern = /^v?\d+\.\d+(\.\d+(-[0-9A-Za-z.-]+)?)?$/;

const rulesByField: Readonly<Record<keyof ClusterValues, { readonly pattern: RegExp; readonly must: string }>> = {
  clusterName: { pattern: /^[^-\s]\S*$/, must: 'a name without spaces' },
  endpoint: { pattern: /^https:\/\/\S+$/, must: 'an address, e.g. https://10.0.0.10:6443' },
  talosVersion: { pattern: versionPattern, must: 'a version, e.g. v1.13' },
  kubernetesVersion: { pattern: versionPattern, must: 'a version, e.g. v1.36.1' },
};

const valueFieldNames = Object.keys(rulesByField) as readonly (keyof ClusterValues)[];

interface ClusterValuesResult {
  /** Null if the file is missing or unreadable. */
  readonly file: ParsedFile | null;
  readonly values: ClusterValues;
  readonly fileErrors: readonly FolderFileError[];
}

export function parseClusterValues(files: readonly FileReadResult[]): ClusterValuesResult {
  const file = files.find((readFile) => readFile.file === clusterValuesFileName);
  if (!file) return { file: null, values: {}, fileErrors: [] };
  if (!isParsedFile(file)) return { file: null, values: {}, fileErrors: [file.fileError] };
  const content = file.documents[0]?.value ?? {};
  const present = valueFieldNames.filter((field) => content[field] !== undefined);
  const isValid = (field: keyof ClusterValues): boolean => rulesByField[field].pattern.test(String(content[field]));
  return {
    file,
    values: Object.fromEntries(present.filter(isValid).map((field) => [field, String(content[field])])),
    fileErrors: present
      .filter((field) => !isValid(field))
      .map((field) => ({
        file: clusterValuesFileName,
        line: null,
        reason: `${field} must be ${rulesByField[field].must}`,
      })),
  };
}

export function formatClusterValues(inputs: ClusterValues): string {
  const values = Object.fromEntries(
    valueFieldNames.flatMap((field) => (inputs[field] ? [[field, inputs[field]]] : [])),
  );
  const head =
    '# Given to `talosctl gen config` beside secrets.yaml and the patches. Change kubernetesVersion after `talosctl upgrade-k8s`;\n' +
    '# talosVersion is the version that the cluster was created with, and stays.\n';
  return head + stringify(values);
}

/**
 * Writes the values to a new `cluster.yaml` in the folder and returns its path.
 * @throws a file system error, including when the file already exists
 */
export async function writeClusterValues(folder: string, inputs: ClusterValues): Promise<string> {
  const file = path.join(folder, clusterValuesFileName);
  await writeFile(file, formatClusterValues(inputs), { flag: 'wx' });
  return file;
}

/** Says where a patch belongs and how it is written there. */
export interface PatchDestination {
  /** The path is relative to the folder. */
  readonly file: string;
  /** This describes the position, e.g. "in the entry of ryzen". It is null if the patch gets a new file. */
  readonly where: string | null;
  write(patch: string): string;
}

/** Finds where new values belong in a folder. */
export interface SourceLocator {
  /** Returns the destination of a patch for one node, or for all nodes if `address` is null. */
  home(address: string | null, file: string): PatchDestination;
}

const mergedPatchDestination = { where: 'merged into what is there', write: (patch: string): string => patch };

export interface FolderSecretsFile extends ParsedFile {
  /** This explains why the file cannot be read. */
  readonly problem?: string;
  /** If set, the folder has no secrets file, and each node keeps its own secrets. */
  readonly isAbsent?: true;
}

/** Describes a folder that holds a cluster's secrets, as written by `talosctl gen secrets`, and patches. */
export interface PatchFolder {
  readonly path: string;
  readonly secrets: FolderSecretsFile;
  readonly patches: readonly PatchFile[];
  /** Set if a patch cannot be read or its nodes are unknown. No node's configuration is then complete. */
  readonly lost: FolderFileError | null;
  readonly fileErrors: readonly FolderFileError[];
  readonly written: ClusterValues;
  readonly valuesFile: ParsedFile | null;
  /** This says which nodes get which patch, and why. It is absent for the standard layout with secrets. */
  readonly assignments?: PatchAssignments;
}

/** Handles folders of complete configurations and folders of talosctl patches. */
export function createFileLocator(plain: PatchFolder | null, nodes: readonly RunningNode[]): SourceLocator {
  return {
    home(address, file) {
      if (!plain) return { file, ...mergedPatchDestination };
      const node = nodes.find((runningNode) => runningNode.address === address);
      const name = node && (node.hostname?.split('.', 1)[0] ?? node.address);
      return { file: `patches/${name === undefined ? 'all' : `nodes/${name}`}.yaml`, ...mergedPatchDestination };
    },
  };
}
