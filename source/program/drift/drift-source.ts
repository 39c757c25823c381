import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import { type ConfigDifference, formatConfigLocation } from '../../domain/drift/difference.ts';
import {
  type DriftState,
  type FolderLocation,
  findDifferenceLocation,
  getUntrustedCommand,
  type NodeComparison,
  type PendingVersionEdits,
} from '../../domain/drift/drift-state.ts';
import { getFolderVersionUpdate } from '../../domain/drift/meaning.ts';
import type { VersionsByNode } from '../../domain/drift/running-versions.ts';
import { canChangeKubernetesVersion } from '../../domain/upgrade-k8s/images.ts';
import type { SourceLocator } from '../../folder/cluster-values.ts';
import type { ConfigFolder } from '../../folder/open-folder.ts';
import { buildPatchForFolder, buildPatchForNode } from '../../folder/patches.ts';
import type { VersionUpdate } from '../../folder/version-edits.ts';
import type { DriftReader } from '../../state/drift/drift-reader.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftSource, FolderPatch } from '../../ui/core/data-sources.ts';
import { createPatchAssigner } from './assign-patches.ts';

interface ComparedMachine {
  readonly address: string;
  readonly comparison: NodeComparison & { readonly kind: 'compared' };
}

/** Describes a line whose version is outdated after an upgrade, and the machines that show this. */
interface OutdatedLine extends VersionUpdate {
  readonly difference: ConfigDifference;
  readonly machines: Set<string>;
}

const getLocationKey = ({ file, line }: FolderLocation): string => `${file}:${line}`;

function findOutdatedLines(machines: readonly ComparedMachine[], locator: SourceLocator): readonly OutdatedLine[] {
  const lines = new Map<string, OutdatedLine>();
  for (const { address, comparison } of machines) {
    for (const difference of comparison.drift.differences) {
      const versions = getFolderVersionUpdate(difference);
      const location = versions && locator.place(address, comparison.file, difference);
      if (!location) continue;
      const key = `${getLocationKey(location)} ${versions.to}`;
      const line = lines.get(key) ?? { place: location, difference, ...versions, machines: new Set<string>() };
      line.machines.add(address);
      lines.set(key, line);
    }
  }
  return [...lines.values()];
}

/** Returns true if another machine gets its version from the same line but runs a different version. */
function isSharedWithOthers(
  line: OutdatedLine,
  folder: string,
  machines: readonly ComparedMachine[],
  locator: SourceLocator,
): boolean {
  return machines.some(({ address, comparison: { file } }) => {
    if (line.machines.has(address)) return false;
    // A complete configuration does not apply to machines that use another file.
    const isCompleteConfig = machines.some((one) => path.join(folder, one.comparison.file) === line.place.file);
    if (isCompleteConfig && path.join(folder, file) !== line.place.file) return false;
    const location = locator.place(address, file, line.difference);
    return location !== null && getLocationKey(location) === getLocationKey(line.place);
  });
}

/**
 * Returns the lines to change after an upgrade, or why there are none. A line that several machines share is changed
 * only once all of them are upgraded.
 */
export async function planVersionEdits(
  { folder, nodes }: DriftState,
  locator: SourceLocator | null,
): Promise<PendingVersionEdits | string> {
  if (folder.kind !== 'read' || locator === null) return 'the folder does not show where its versions are';
  const machines = Object.entries(nodes).flatMap(([address, comparison]) =>
    comparison.kind === 'compared' ? [{ address, comparison }] : [],
  );
  const lines = findOutdatedLines(machines, locator);
  const waiting = lines.filter((line) => isSharedWithOthers(line, folder.path, machines, locator));
  const ready = lines.filter((line) => !waiting.includes(line));
  const { findVersionEdits } = await import('../../folder/version-edits.ts');
  const result = await findVersionEdits(folder.path, ready);
  if (result.edits.length > 0) return result;
  const [first] = waiting;
  if (first) return `not all nodes run ${first.to} yet (${formatConfigLocation(first.difference)}): upgrade them first`;
  return 'no line can be changed safely: open the file and change it by hand';
}

const changedVersionsText = 'the versions of the nodes may have changed since the comparison; try again';

/** Proposes and writes only versions that the nodes still run. */
function createVersionWriter(reader: DriftReader, open: () => Promise<ConfigFolder>) {
  const { store } = reader;
  /** The versions that the pending edits were made for. */
  let editedFor: VersionsByNode | null = null;

  async function findVersions(): Promise<string | null> {
    if (reader.getComparedVersions() === null) await reader.read();
    const locator = (await open()).written();
    const versions = reader.getComparedVersions();
    if (versions === null) return changedVersionsText;
    const result = await planVersionEdits(store.getState(), locator);
    if (typeof result === 'string') return result;
    editedFor = versions;
    store.setState({ edits: result });
    return null;
  }

  async function writeVersions(): ReturnType<DriftSource['writeVersions']> {
    const { edits } = store.getState();
    if (!edits) return { isWritten: false, message: 'nothing to write' };
    store.setState({ edits: null });
    if (!isDeepStrictEqual(editedFor, reader.getComparedVersions()))
      return { isWritten: false, message: `not written: ${changedVersionsText}` };
    const { writeVersionEdits } = await import('../../folder/version-edits.ts');
    try {
      const files = await writeVersionEdits(edits);
      void reader.read();
      return { isWritten: true, message: sanitizeLine(`written: ${files.join(', ')}`) };
    } catch (error) {
      return { isWritten: false, message: `not written: ${explainError(error)}` };
    }
  }

  return { findVersions, writeVersions };
}

/** Provides the actions of the page that compares the nodes with the folder. */
export function createDriftSource(reader: DriftReader, open: () => Promise<ConfigFolder>, advise: Advise): DriftSource {
  const { store } = reader;

  async function forFolder(
    addresses: readonly string[],
    difference: ConfigDifference,
  ): Promise<FolderPatch | { readonly problem: string }> {
    const patch = buildPatchForFolder(difference);
    if ('problem' in patch) return patch;
    const { nodes } = store.getState();
    const [address = ''] = addresses;
    const comparison = nodes[address];
    const isForAll = addresses.length > 1 && addresses.length === Object.keys(nodes).length;
    const file = comparison?.kind === 'compared' ? comparison.file : '';
    const home = (await open()).written()?.home(isForAll ? null : address, file);
    if (!home) return { problem: 'only the tool that generates the folder knows where it belongs' };
    const others = isForAll ? 0 : addresses.length - 1;
    return { text: home.write(patch.text), file: home.file, where: home.where, others };
  }

  async function saveClusterSettings(): Promise<string> {
    try {
      const file = await (await open()).saveClusterSettings();
      if (file === null) return 'nothing to write: the folder has all values';
      void reader.read();
      return sanitizeLine(`written to ${file}`);
    } catch (error) {
      const alreadyExists = (error as NodeJS.ErrnoException).code === 'EEXIST';
      return `not written: ${alreadyExists ? 'the folder already has a cluster.yaml' : explainError(error)}`;
    }
  }

  async function trust(): Promise<string> {
    const folder = await open();
    const { folder: view } = store.getState();
    const command = getUntrustedCommand(view);
    // Exactly the command that was shown to the user is allowed.
    if (command === null || !('path' in view)) return 'there is nothing to allow';
    try {
      await folder.trust({ folder: view.path, command });
    } catch (error) {
      if (!(error instanceof AppError)) throw error;
      return error.message;
    }
    void reader.read();
    return sanitizeLine(`allowed in ${view.path}: ${quoteForShell(command)}`);
  }

  return {
    getState: store.getState,
    subscribe: store.subscribe,
    refresh() {
      void open().then((folder) => {
        folder.again();
        return reader.read();
      });
    },
    patch: (difference) =>
      canChangeKubernetesVersion(difference)
        ? {
            problem: `it would change the Kubernetes version without checks: use ${advise(openPlan('upgrade-k8s'))}`,
          }
        : buildPatchForNode(difference),
    forFolder,
    async place(address, difference) {
      const { folder: view, nodes } = store.getState();
      const comparison = nodes[address];
      if (comparison?.kind !== 'compared' || view.kind !== 'read') return null;
      const location = findDifferenceLocation(comparison, difference);
      return location && { file: `${view.path}/${location.file}`, line: location.line };
    },
    ...createVersionWriter(reader, open),
    saveClusterSettings,
    patches: createPatchAssigner(reader, open),
    trust,
  };
}
