import { formatNameList, pluralize } from '../../domain/base/count-text.ts';
import { keyLabel } from '../../domain/base/custom-keys.ts';
import { formatConfigLocation } from '../../domain/drift/difference.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { getFolderVersionUpdate } from '../../domain/drift/meaning.ts';
import { canWrite, isChosenAtFirst } from '../../domain/drift/version-lines/judge.ts';
import {
  explainVersionLine,
  formatLineChange,
  formatLinePlace,
  listLineDiffs,
} from '../../domain/drift/version-lines/line-text.ts';
import { getKubeUpgrade } from '../../domain/run/machine/transitions.ts';
import { findChangedParts } from '../../domain/upgrade-k8s/images.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { createFolderOpener, openDrift } from '../../program/drift/drift.ts';
import { refreshLiveData } from '../../state/preflight/read-live.ts';
import type { RunView } from '../../state/run/run-view.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { createOption, createQuestion, isFirstOption } from '../shared/question.ts';
import type { PlainSession } from './plain-session.ts';

/** Lists the lines that the search or the comparison finds, with the reason why they were not written. */
function listRemainingLines({ nodes, versionLines = [] }: DriftState): readonly string[] {
  const searched = versionLines.map((line) => {
    const why = explainVersionLine(line)?.why;
    return `${formatLinePlace(line)}: ${formatLineChange(line)}${why === undefined ? '' : `. ${why}`}`;
  });
  // The search leaves out a file that is encrypted or behind a link.
  const compared = Object.values(nodes).flatMap((node) =>
    node.kind !== 'compared'
      ? []
      : node.drift.differences.flatMap((difference, index) => {
          const versions = getFolderVersionUpdate(difference);
          const isSearched = versionLines.some(({ from }) => from === versions?.from);
          const position = node.places?.[index];
          const where = position
            ? `${position.file}:${position.line}`
            : `${node.file}, ${formatConfigLocation(difference)}`;
          return versions && !isSearched ? `${where}: ${versions.from} → ${versions.to}. Change it by hand.` : [];
        }),
  );
  return [...new Set([...searched, ...compared])].map(sanitizeLine);
}

/** Lists the Kubernetes components whose images are set on the nodes but not in the folder. */
function listUnsetKubernetesParts({ nodes }: DriftState): readonly string[] {
  const differences = Object.values(nodes).flatMap((comparison) =>
    comparison.kind === 'compared' ? comparison.drift.differences : [],
  );
  return findChangedParts(differences.filter(({ folder }) => folder === undefined));
}

/** The operations that update the versions in the user's folder after an upgrade. */
export interface FolderVersionSource extends Pick<DriftSource, 'getState' | 'versions'> {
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
    await dialogue.print([`${folder.path} could not be compared with the nodes: ${reason}`]);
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
  const isProposed =
    source.getState().versionLines?.some(isChosenAtFirst) && (await source.versions.propose()) === null;
  if (isProposed && !(await confirmAndWriteVersions(dialogue, source, folder.path))) return;
  const left = listRemainingLines(source.getState());
  if (left.length === 0) return;
  const keys = `${keyLabel('compare', 'c')} in the live view, then ${keyLabel('write-versions', 'v')}`;
  const hint = source.getState().versionLines?.some(canWrite) ? [`To choose among them, press ${keys}.`] : [];
  await dialogue.print([`${folder.path} still names other versions than the nodes run:`, ...left, ...hint]);
}

/** Writes the sure lines if the user confirms them. Returns false if the user declines. */
async function confirmAndWriteVersions(
  dialogue: Pick<Dialogue, 'print' | 'ask'>,
  source: FolderVersionSource,
  path: string,
): Promise<boolean> {
  const text = [
    `${path} has the versions from before the upgrade. These lines get the new ones:`,
    ...listLineDiffs(source.getState().versionChoice?.chosen ?? []).map(({ place, before, after }) =>
      sanitizeLine(`${place}: ${before} → ${after}`),
    ),
  ];
  const answer = await dialogue.ask(createQuestion('folder', text, [createOption('write'), createOption('leave')]));
  if (!isFirstOption(answer)) return false;
  await dialogue.print([(await source.versions.write()).message]);
  await source.read();
  return true;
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
