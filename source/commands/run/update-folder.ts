import { placeText } from '../../domain/drift/difference.ts';
import type { DriftState } from '../../domain/drift/drift-state.ts';
import { leftBehind } from '../../domain/drift/meaning.ts';
import { userKey } from '../../domain/own-keys.ts';
import { upgradeIn } from '../../domain/run/turn.ts';
import { partsIn } from '../../domain/upgrade-k8s/images.ts';
import { counted, listed } from '../../domain/words.ts';
import { folderOpener, openDrift } from '../../program/drift/drift.ts';
import type { ClusterSetup } from '../../program/find.ts';
import { readLive } from '../../state/preflight/read-live.ts';
import type { RunView } from '../../state/run/run-view.ts';
import type { DriftSource } from '../../ui/core/data-sources.ts';
import type { Dialogue } from '../shared/dialogue.ts';
import { option } from '../shared/question.ts';
import type { PlainSession } from './talk.ts';

/** What the folder still names, with file and line, each once. */
function olderVersions({ nodes }: DriftState): readonly string[] {
  const lines = Object.values(nodes).flatMap((one) =>
    one.kind !== 'compared'
      ? []
      : one.drift.differences.flatMap((difference, index) => {
          const versions = leftBehind(difference);
          const place = one.places?.[index];
          const where = place ? `${place.file}:${place.line}` : `${one.file}, ${placeText(difference)}`;
          return versions ? [`${where}: ${versions.from} → ${versions.to}`] : [];
        }),
  );
  return [...new Set(lines)];
}

const withoutComment = (line: string): string => line.replace(/\s#.*$/, '').trim();

/** The parts of Kubernetes whose images only the nodes name. */
function partsLeftOut({ nodes }: DriftState): readonly string[] {
  const differences = Object.values(nodes).flatMap((one) => (one.kind === 'compared' ? one.drift.differences : []));
  return partsIn(differences.filter(({ folder }) => folder === undefined));
}

/** The user's folder, as far as it is brought up to date after an upgrade. */
export interface FolderOfUpgrade extends Pick<DriftSource, 'getState' | 'findVersions' | 'writeVersions'> {
  /** Compares it with the nodes now. */
  read(): Promise<void>;
}

/**
 * Offers to write the versions that run into the user's folder: its next apply could take them back. What cannot be written safely is
 * named with its line.
 */
export async function offerVersions(dialogue: Pick<Dialogue, 'say' | 'ask'>, source: FolderOfUpgrade): Promise<void> {
  await source.read();
  const { folder } = source.getState();
  if (folder.kind === 'none' || folder.kind === 'reading') return;
  if (folder.kind !== 'read') {
    const why = folder.kind === 'failed' ? folder.error.message : 'its program is not allowed yet';
    await dialogue.say([`${folder.path} may contain the old versions, but cannot be read: ${why}`]);
    return;
  }
  const [unread, ...more] = Object.values(source.getState().nodes).filter(({ kind }) => kind === 'unread');
  if (unread?.kind === 'unread') {
    const count = counted(more.length + 1, 'node');
    await dialogue.say([`${folder.path} could not be compared with ${count}: ${unread.reason}`]);
  }
  const missing = partsLeftOut(source.getState());
  if (missing.length > 0) {
    await dialogue.say([
      `${folder.path} does not set the images of ${listed(missing)}. talos-tui apply leaves them as they are; other tools would revert them.`,
      `To add them, press ${userKey('compare', 'c')} in the live view, then ${userKey('copy-for-folder', 'Y')} on each.`,
    ]);
  }
  if (olderVersions(source.getState()).length === 0) return;
  const why = (await source.findVersions()) ?? (await askToWrite(dialogue, source, folder.path));
  if (why === null) return;
  const left = olderVersions(source.getState());
  if (left.length > 0) await dialogue.say([`${folder.path} still has older versions: ${why}`, ...left]);
}

/** Shows the lines, and writes them if the user agrees. @returns why some may be left; null if the user leaves them all */
async function askToWrite(
  dialogue: Pick<Dialogue, 'say' | 'ask'>,
  source: FolderOfUpgrade,
  path: string,
): Promise<string | null> {
  const edits = source.getState().edits?.edits ?? [];
  const answer = await dialogue.ask({
    key: 'folder',
    text: [
      `${path} has the versions from before the upgrade. These lines get the new ones:`,
      ...edits.map(
        ({ file, line, before, after }) => `${file}:${line}: ${withoutComment(before)} → ${withoutComment(after)}`,
      ),
    ],
    typed: null,
    options: [option('write'), option('leave')],
    other: null,
    isByLabel: true,
  });
  if (answer.kind !== 'option' || answer.index !== 0) return null;
  const { isWritten, message } = await source.writeVersions();
  await dialogue.say([message]);
  await source.read();
  return isWritten
    ? 'these lines cannot be changed safely: change them by hand'
    : 'make it writable, then run this again';
}

/** Whether a run that has ended gave any node a new version. One of Kubernetes does not count if it has failed anywhere. */
export function hasUpgraded(view: RunView): boolean {
  if (view.kind !== 'ours' || view.run.state.phase !== 'ended') return false;
  const { plan, nodes, outcome, disturbances } = view.run.state;
  // What was done may have broken later, and stopped the run.
  const wasStopped = outcome === 'aborted' && disturbances.length > 0;
  const hasFailed = wasStopped || nodes.some(({ state, starts }) => starts > 0 && state !== 'done');
  const isUpgrade = plan.task.kind === 'upgrade' || (upgradeIn(plan.task) !== null && !hasFailed);
  return isUpgrade && nodes.some(({ state }) => state === 'done');
}

/** The same with the folder of this cluster. */
export async function updateFolder({ engine, dialogue }: PlainSession, found: ClusterSetup): Promise<void> {
  // Nobody waits for the folder: its program must not ask for a password now.
  const { reader, source } = openDrift(engine, folderOpener(found, false));
  await readLive(engine, new AbortController().signal);
  await offerVersions(dialogue, { ...source, read: reader.read });
}
