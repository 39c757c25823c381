import { type Advise, openPlan } from '../../domain/advice/steps.ts';
import { quoteForShell } from '../../domain/base/shell-quote.ts';
import type { ConfigDifference } from '../../domain/drift/difference.ts';
import { findDifferenceLocation, getUntrustedCommand } from '../../domain/drift/drift-state.ts';
import { canChangeKubernetesVersion } from '../../domain/upgrade-k8s/images.ts';
import type { ConfigFolder } from '../../folder/open-folder.ts';
import { buildPatchForFolder, buildPatchForNode } from '../../folder/patches.ts';
import type { DriftReader } from '../../state/drift/drift-reader.ts';
import { AppError } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftSource, FolderPatch } from '../../ui/core/data-sources.ts';
import { createPatchAssigner } from './assign-patches.ts';
import { createVersionWriter } from './write-versions.ts';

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
    versions: createVersionWriter(reader),
    saveClusterSettings,
    patches: createPatchAssigner(reader, open),
    trust,
  };
}
