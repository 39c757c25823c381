import path from 'node:path';
import { talosTuiLine } from '../domain/command-line.ts';
import { compareConfigurations } from '../domain/drift/compare.ts';
import type { ConfigurationDocument, Difference } from '../domain/drift/difference.ts';
import type { FolderConfiguration, FolderMistake, FolderPlace, MissingPart } from '../domain/drift/drift-state.ts';
import { type ConfigurationFacts, factsOf, valueAt } from '../domain/drift/facts-of.ts';
import { withLayers } from '../domain/drift/layers.ts';
import { userKey } from '../domain/own-keys.ts';
import type { GoodFile } from './list-files.ts';
import { likelyTarget, mayHavePatches, type PatchTarget, patchTargetOf } from './patches.ts';
import { type BrokenFile, isGood, type ReadFile } from './read-files.ts';
import { isRunningNodeCalled } from './running.ts';
import { hasSignature, withoutSignature } from './sops.ts';

/** The documents of a file, and how to find their lines. */
type Text = Pick<GoodFile, 'documents' | 'lineOf'>;

type Field = Pick<Difference, 'kind' | 'name'> & { readonly path: readonly (string | number)[] };

const main = (...steps: readonly string[]): Field => ({ kind: 'v1alpha1', name: null, path: steps });
const document = (kind: string, ...steps: readonly string[]): Field => ({ kind, name: null, path: steps });

const installer = [main('machine', 'install', 'image'), document('UnattendedInstallConfig', 'installer', 'image')];
const kubelet = [main('machine', 'kubelet', 'image'), document('KubeletConfig', 'image')];

/** A running version has no field of its own: the image decides it. */
function fieldsOf({ kind, name, path: steps }: Difference): readonly Field[] {
  if (kind === 'running') return steps[0] === 'Kubernetes' ? kubelet : installer;
  return [{ kind, name, path: steps.map((step) => (typeof step === 'string' ? step : (step.index ?? -1))) }];
}

/** Up to the first list, because an entry has another number in a patch. */
const withoutEntries = (steps: Field['path']): readonly string[] => {
  const names = steps.map((step) => (typeof step === 'string' ? step : null));
  const end = names.indexOf(null);
  return names.slice(0, end === -1 ? undefined : end).filter((name) => name !== null);
};

function hasField({ documents }: Text, { kind, name, path: steps }: Field): boolean {
  const same = documents.filter((one) => one.kind === kind && one.name === name);
  return same.some((one) => valueAt([one], kind, ...withoutEntries(steps)) !== undefined);
}

/** The line of a patch that sets the value; null if the patch does not have the field. */
export function lineInPatch(patch: Text, difference: Difference): number | null {
  const field = fieldsOf(difference).find((one) => hasField(patch, one));
  return field ? patch.lineOf(field, withoutEntries(field.path)) : null;
}

/** The last patch with the field decides. */
export function placeInPatches(
  patches: readonly (Text & Pick<GoodFile, 'file'>)[],
  difference: Difference,
): FolderPlace | null {
  for (const patch of patches.toReversed()) {
    const line = lineInPatch(patch, difference);
    if (line !== null) return { file: patch.file, line };
  }
  return null;
}

/** The line of a complete configuration that has the value, or the innermost field around it. */
function lineInWhole(file: Text, difference: Difference): number {
  const fields = fieldsOf(difference);
  const field = fields.find((one) => hasField(file, one)) ?? fields[0];
  return (field && file.lineOf(field, field.path)) ?? 1;
}

export interface Entries {
  readonly entries: readonly FolderConfiguration[];
  readonly mistakes: readonly FolderMistake[];
  readonly given: readonly string[];
}

export const mistakeText = ({ file, line, reason }: FolderMistake): string =>
  `${file}${line === null ? '' : `, line ${line}`}: ${reason}`;

/** For a command, too, where no key works. */
export const correctIt = 'Correct it there.';

/** What to do once a cause outside the folder is gone, on the screen and for a command. */
export const thenAgain = (): string => `press ${userKey('refresh', 'r')}, or run the command again.`;

/** The keys that lead to the question whether the folder's program may run. */
export const allowKeys = (): string => `${userKey('compare', 'c')}, then ${userKey('allow', 't')}`;

export const allowIt = (program: string): string =>
  `Allow ${program}: press ${allowKeys()}, or run ${talosTuiLine('trust', '--folder')}.`;

/** What is missing because of a mistake in the folder. */
export const missingBy = (mistake: FolderMistake): MissingPart => ({
  reason: mistakeText(mistake),
  next: mistake.next ?? correctIt,
  reportedAt: mistake.file,
});

const noFacts: ConfigurationFacts = {
  role: null,
  hostname: null,
  addresses: [],
  installImage: null,
  kubeletImage: null,
};

/** An entry without a configuration that can be used. */
export const withoutDocuments = (
  entry: Pick<FolderConfiguration, 'file'> & Partial<FolderConfiguration>,
): FolderConfiguration => ({ ...noFacts, documents: [], ...entry });

function brokenEntry({ file, mistake }: BrokenFile): FolderConfiguration {
  const role = /(?:^|[\\/])(controlplane|worker)\.ya?ml$/i.exec(file)?.[1]?.toLowerCase();
  return withoutDocuments({
    file,
    role: role === 'controlplane' || role === 'worker' ? role : null,
    problem: mistakeText(mistake),
  });
}

const mainDocument = { kind: 'v1alpha1', name: null } as const;

/** What the main document may have beside `machine`, also as a patch, and what SOPS adds. */
const besideMachine = ['version', 'debug', 'persist', 'cluster', '$patch', 'sops'];

/** Documents of Kubernetes have other versions. Values for Helm may have a `cluster`, too, but not alone. */
export const isOfTalos = ({ value }: ConfigurationDocument): boolean =>
  value.apiVersion === 'v1alpha1' ||
  'machine' in value ||
  ('cluster' in value && Object.keys(value).every((name) => besideMachine.includes(name)));

/** A complete configuration for a type of machine that does not exist is broken. Other files may have such a field, too. */
function withType(file: ReadFile): ReadFile {
  if (!isGood(file) || factsOf(file.documents).role !== null) return file;
  const [type, version, cluster] = [['machine', 'type'], ['version'], ['cluster']].map((path) =>
    valueAt(file.documents, mainDocument.kind, ...path),
  );
  if (type === undefined || (version !== 'v1alpha1' && cluster === undefined)) return file;
  const line = file.lineOf(mainDocument, ['machine', 'type']);
  const mistake = { file: file.file, line, reason: 'machine.type must be controlplane or worker' };
  return { file: file.file, path: file.path, mistake, isLikely: true };
}

/** Why a folder has no configuration at all, and what to do: it says what comes closest to one. */
export function whyNone(files: readonly ReadFile[]): readonly [message: string, hint: string] {
  const good = files.filter(isGood);
  const empty = good.find(({ file, documents }) => !/[\\/]/.test(file) && documents.length === 0);
  if (empty) return [`${empty.file} is empty`, 'Restore it, e.g. from the history of the repository.'];
  return [
    'no machine configuration in this folder',
    'Set the command that prints the configuration of a node: configCommand in config.json (talos-tui docs machine-config).',
  ];
}

const notice = 'secrets that are encrypted with SOPS';

/** A patch may set `machine.type` too, but it has no token and no certificate authority. */
const hasCredentials = ({ documents }: GoodFile): boolean =>
  ['token', 'ca'].some((field) => valueAt(documents, mainDocument.kind, 'machine', field) !== undefined);

/** The output of `gen config` with its secrets removed still has all of these. */
const isGenerated = ({ documents }: GoodFile): boolean =>
  [['version'], ['machine', 'kubelet', 'image'], ['machine', 'features'], ['cluster', 'controlPlane']].every(
    (steps) => valueAt(documents, mainDocument.kind, ...steps) !== undefined,
  );

/** The complete machine configurations among these files. */
export function wholeConfigurations(listed: readonly ReadFile[]): Entries {
  let isEncrypted = false;
  const files = listed.map(withType);
  const isPatch = ({ file }: ReadFile): boolean => patchTargetOf(file) !== undefined;
  const broken = files.filter((file): file is BrokenFile => !isGood(file) && (file.isLikely || isPatch(file)));
  // Some folders have the credentials in one shared file, and the type in that of each machine.
  const hasBase = files.some((one) => isGood(one) && hasCredentials(one) && factsOf(one.documents).role === null);
  const entries = files.filter(isGood).flatMap((one): readonly FolderConfiguration[] => {
    const { file, documents } = one;
    const facts = factsOf(documents);
    if (facts.role === null || !(hasBase || hasCredentials(one) || isGenerated(one))) return [];
    const placeOf = (difference: Difference) => ({ file, line: lineInWhole(one, difference) });
    isEncrypted ||= hasSignature(documents);
    return [{ ...facts, file, documents: withoutSignature(documents), placeOf }];
  });
  return {
    entries: [...entries, ...broken.filter((file) => !isPatch(file)).map(brokenEntry)],
    mistakes: broken.map(({ mistake }) => mistake),
    given: isEncrypted ? [notice] : [],
  };
}

/** Whether a patch may be for a machine with this file. Nobody knows whom patches with other names are for. */
function mayBeFor(target: PatchTarget | null, { file, hostname, role, addresses }: FolderConfiguration): boolean {
  if (typeof target !== 'object') return target === 'all' || target === role;
  const name = hostname ?? path.parse(file).name;
  const isShared = /^(?:controlplane|worker)$/.test(name);
  const [address = ''] = addresses;
  return target === null || isShared || isRunningNodeCalled({ hostname: name, address, role }, target.node);
}

/**
 * Patches beside complete configurations: somebody merges them, e.g. with `talosctl apply-config --config-patch`. Unless a file already
 * has what they say, it is only a part of what its node should have.
 *
 * @param isFor - whether a patch is for the node of an entry; undefined if that is unknown
 */
export function withPatchesBeside(
  whole: Entries,
  files: readonly ReadFile[],
  unlisted: readonly FolderMistake[],
  isFor: (file: string, entry: FolderConfiguration) => boolean | undefined,
): Entries {
  const patches = files.filter(
    (one) =>
      !whole.entries.some(({ file, problem }) => file === one.file && problem === undefined) &&
      (!isGood(one) || one.documents.some(isOfTalos)),
  );
  const lost = unlisted.find(mayHavePatches);

  function isOpen(entry: FolderConfiguration, patch: ReadFile): boolean {
    const isLikely = /patch/i.test(patch.file) && mayBeFor(likelyTarget(patch.file), entry);
    if (!(isFor(patch.file, entry) ?? isLikely)) return false;
    if (!isGood(patch)) return true;
    const merged = withLayers(entry.documents, [withoutSignature(patch.documents)]);
    return compareConfigurations(merged, entry.documents, () => null).length > 0;
  }

  const entries = whole.entries.map((entry): FolderConfiguration => {
    const open = entry.problem === undefined ? patches.filter((patch) => isOpen(entry, patch)) : [];
    const good = open.filter(isGood);
    const mistake = lost ?? open.find((one): one is BrokenFile => !isGood(one))?.mistake;
    const [first] = good;
    if (!mistake && !first) return entry;
    return {
      ...entry,
      layers: [entry.documents, ...good.map(({ documents }) => withoutSignature(documents))],
      missing: mistake
        ? missingBy(mistake)
        : {
            reason: `${entry.file} does not have what ${first?.file} says`,
            next: 'Write it into that file, too, or set a command that prints the merged configuration: configCommand in config.json.',
          },
      placeOf: (difference) => placeInPatches(good, difference) ?? entry.placeOf?.(difference) ?? null,
    };
  });
  return { ...whole, entries };
}
