import { pluralize } from '../../domain/base/count-text.ts';
import { minuteMs } from '../../domain/base/duration.ts';
import { withoutNoPruneFlag } from '../../domain/upgrade-k8s/manifests.ts';
import type { ManifestsPrompter } from '../../domain/upgrade-k8s/manifests-prompter.ts';
import { type ManifestChanges, parseManifestChanges } from '../../talosctl/parse/manifest-changes.ts';

type CommandArguments = readonly string[];

export interface ManifestsUpdateOptions {
  readonly guide: ManifestsPrompter;
  readonly clusterName: string;
  /** This talosctl command updates the manifests without deleting anything. */
  readonly command: CommandArguments;
  readonly shown: (command: CommandArguments) => string;
  /** Returns talosctl's output, or null if it failed or was not run. The user has then been told why. */
  readonly run: (command: CommandArguments, timeoutMs: number) => Promise<string | null>;
}

const indentLines = (lines: readonly string[], verb = ''): readonly string[] => lines.map((line) => `  ${verb}${line}`);

function formatManifestPreview(changes: ManifestChanges | null): readonly string[] {
  if (changes === null) return ['talosctl printed no list of changes, so they are unknown.'];
  const { created, changed, deleted, unknown } = changes;
  const known = [...indentLines(created, 'create '), ...indentLines(changed, 'change ')];
  const lines = [
    ...(known.length > 0 ? ['talosctl would also:', ...known] : []),
    ...(unknown.length > 0
      ? ['talosctl printed lines that talos-tui does not understand:', ...indentLines(unknown)]
      : []),
    ...(deleted.length > 0 ? ['These objects are no longer in the manifests:', ...indentLines(deleted)] : []),
  ];
  return lines.length === 0 ? ['No other manifest changes.'] : lines;
}

/** Deletion is offered only if every line of the list could be parsed. */
const listDeletableObjects = (changes: ManifestChanges | null): readonly string[] =>
  changes === null || changes.unknown.length > 0 ? [] : changes.deleted;

function confirmDeletion({ guide }: ManifestsUpdateOptions, objects: readonly string[]): Promise<boolean> {
  return guide.ask({
    key: 'delete objects',
    text: [
      'Deleting cannot be undone. A Namespace or CustomResourceDefinition is deleted with everything in it.',
      'Keep them if another tool, such as Flux or Argo CD, manages them now.',
    ],
    command: null,
    word: 'delete',
    purpose: `delete ${pluralize(objects.length, 'object')}`,
    decline: 'keep them',
  });
}

function formatManifestResult(done: ManifestChanges | null, kept: readonly string[]): readonly string[] {
  const pruneHint = 'talosctl upgrade-k8s will delete them unless you pass --manifests-no-prune.';
  return [
    'The manifests are updated.',
    ...indentLines(done?.deleted ?? [], 'deleted '),
    ...(kept.length > 0 ? [`Kept ${pluralize(kept.length, 'object')}. A later ${pruneHint}`] : []),
  ];
}

/**
 * Previews the changes and updates the manifests after a typed confirmation. Deletions are confirmed separately.
 * Returns whether the manifests were updated.
 */
export async function updateManifests(update: ManifestsUpdateOptions): Promise<boolean> {
  const { guide, clusterName, command, shown: formatCommand, run } = update;
  const preview = () => run([...withoutNoPruneFlag(command), '--dry-run'], 10 * minuteMs);
  await guide.setActivity('asking talosctl what it would change, which can take a few minutes');
  const printed = await preview();
  if (printed === null) return false;
  const changes = parseManifestChanges(printed);
  await guide.print([
    // Talos generates the kube-proxy manifest from the configuration, which a dry run leaves unchanged.
    'kube-proxy gets the new version if it is used; a dry run does not show that.',
    ...formatManifestPreview(changes),
  ]);
  const objects = listDeletableObjects(changes);
  const isPruning = objects.length > 0 && (await confirmDeletion(update, objects));
  const chosen = isPruning ? withoutNoPruneFlag(command) : command;
  const isConfirmed = await guide.ask({
    key: 'update manifests',
    text: [`This deletes ${isPruning ? pluralize(objects.length, 'object') : 'nothing'}:`],
    command: formatCommand(chosen),
    word: clusterName,
    purpose: 'update the manifests',
    decline: 'leave them',
  });
  if (!isConfirmed) return false;
  await guide.setActivity('updating them, which can take a few minutes');
  // The preview is repeated, as talosctl decides by itself what to delete and the configuration may have changed.
  if (isPruning) {
    const secondPreview = await preview();
    if (secondPreview === null) return false;
    const now = listDeletableObjects(parseManifestChanges(secondPreview));
    if (now.length === 0 || now.some((object) => !objects.includes(object))) {
      await guide.print(['The list of objects to delete has changed, so nothing was updated.']);
      return updateManifests(update);
    }
  }
  const done = await run(chosen, 30 * minuteMs);
  if (done === null) return false;
  await guide.print(formatManifestResult(parseManifestChanges(done), isPruning ? [] : (changes?.deleted ?? [])));
  return true;
}
