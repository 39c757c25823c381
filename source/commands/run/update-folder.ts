import { formatNameList, pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { getFolderVersionUpdate } from '../../domain/drift/meaning.ts';
import { getKubeUpgrade } from '../../domain/run/machine/transitions.ts';
import { findChangedParts } from '../../domain/upgrade-k8s/images.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { createFolderOpener, openDrift } from '../../program/drift/drift.ts';
import { refreshLiveData } from '../../state/preflight/read-live.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { createOption, createQuestion, isFirstOption } from '../shared/question.ts';
import type { PlainSession } from './plain-session.ts';

/** Lists the old versions that remain in the folder, with file and line, and without duplicates. */
function listOutdatedVersions({ nodes }: DriftState): readonly string[] {
  const lines = Object.values(nodes).flatMap((one) =>
    one.kind !== 'compared'
      ? []
      : one.drift.differences.flatMap((difference, index) => {
          const versions = getFolderVersionUpdate(difference);
          const position = one.places?.[index];
          const where = position
            ? `${position.file}:${position.line}`
            : `${one.file}, ${formatConfigLocation(difference)}`;
          return versions ? [`${where}: ${versions.from} → ${versions.to}`] : [];
        }),
  );
  return [...new Set(lines)];
}

const stripYamlComment = (line: string): string => line.replace(/\s#.*$/, '').trim();

/** Lists the Kubernetes components whose images are set on the nodes but not in the folder. */
function listUnsetKubernetesParts({ nodes }: DriftState): readonly string[] {
  const differences = Object.values(nodes).flatMap((one) => (one.kind === 'compared' ? one.drift.differences : []));
  return findChangedParts(differences.filter(({ folder }) => folder === undefined));
}

/** The operations that update the versions in the user's folder after an upgrade. */
export interface FolderVersionSource extends Pick<DriftSource, 'getState' | 'findVersions' | 'writeVersions'> {
  /** Compares the folder with the current state of the nodes. */
  read(): Promise<void>;
}

/**
 * Offers to write the running versions to the user's folder, because its next apply could otherwise revert them. Lines
 * that cannot be changed safely are listed.
 */
export async function offerToUpdateVersions(
  dialogue: Pick<Dialogue, 'print' | 'ask'>,
  source: FolderVersionSource,
): Promise<void> {
  await source.read();
  const { folder } = source.getState();
  if (folder.kind === 'none' || folder.kind === 'reading') return;
  if (folder.kind !== 'read') {
    const reason = folder.kind === 'failed' ? folder.error.message : 'its program is not allowed yet';
    await dialogue.print([`${folder.path} may contain the old versions, but cannot be read: ${reason}`]);
    return;
  }
  const [unread, ...more] = Object.values(source.getState().nodes).filter(({ kind }) => kind === 'unread');
  if (unread?.kind === 'unread') {
    const count = pluralize(more.length + 1, 'node');
    await dialogue.print([`${folder.path} could not be compared with ${count}: ${unread.reason}`]);
  }
  const missing = listUnsetKubernetesParts(source.getState());
  if (missing.length > 0) {
    await dialogue.print([
      `${folder.path} does not set the images of ${formatNameList(missing)}. talos-tui apply leaves them as they are; other tools would revert them.`,
      `To add them, press ${keyLabel('compare', 'c')} in the live view, then ${keyLabel('copy-for-folder', 'Y')} on each.`,
    ]);
  }
  if (listOutdatedVersions(source.getState()).length === 0) return;
  const reason = (await source.findVersions()) ?? (await confirmAndWriteVersions(dialogue, source, folder.path));
  if (reason === null) return;
  const left = listOutdatedVersions(source.getState());
  if (left.length > 0) await dialogue.print([`${folder.path} still has older versions: ${reason}`, ...left]);
}

/** Writes the edits if the user confirms them. Returns why old versions may remain, or null if the user declines. */
async function confirmAndWriteVersions(
  dialogue: Pick<Dialogue, 'print' | 'ask'>,
  source: FolderVersionSource,
  path: string,
): Promise<string | null> {
  const edits = source.getState().edits?.edits ?? [];
  const text = [
    `${path} has the versions from before the upgrade. These lines get the new ones:`,
    ...edits.map(
      ({ file, line, before, after }) => `${file}:${line}: ${stripYamlComment(before)} → ${stripYamlComment(after)}`,
    ),
  ];
  const answer = await dialogue.ask(createQuestion('folder', text, [createOption('write'), createOption('leave')]));
  if (!isFirstOption(answer)) return null;
  const { isWritten, message } = await source.writeVersions();
  await dialogue.print([message]);
  await source.read();
  return isWritten
    ? 'these lines cannot be changed safely: change them by hand'
    : 'make it writable, then run this again';
}

/** Returns true if the run has ended and upgraded a node. A Kubernetes upgrade counts only if no step failed. */
export function hasUpgraded(view: RunView): boolean {
  if (view.kind !== 'ours' || view.run.state.phase !== 'ended') return false;
  const { plan, nodes, outcome, disturbances } = view.run.state;
  // A node that was already done may have become unhealthy later, which aborts the run.
  const wasStopped = outcome === 'aborted' && disturbances.length > 0;
  const hasFailed = wasStopped || nodes.some(({ state, starts }) => starts > 0 && state !== 'done');
  const isUpgrade = plan.task.kind === 'upgrade' || (getKubeUpgrade(plan.task) !== null && !hasFailed);
  return isUpgrade && nodes.some(({ state }) => state === 'done');
}

/** Calls `offerToUpdateVersions` for this cluster's folder. */
export async function updateFolderAfterUpgrade({ engine, dialogue }: PlainSession, setup: ClusterSetup): Promise<void> {
  // The user did not ask to read the folder, so its `configCommand` must not prompt for a password.
  const { reader, source } = openDrift(engine, createFolderOpener(setup, false));
  await refreshLiveData(engine, new AbortController().signal);
  await offerToUpdateVersions(dialogue, { ...source, read: reader.read });
}
