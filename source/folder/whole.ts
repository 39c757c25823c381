import path from 'node:path';
import { talosTuiLine } from '../domain/command-line.ts';
import { compareConfigurations } from '../domain/drift/compare.ts';
import type { ConfigurationDocument, Difference } from '../domain/drift/difference.ts';
import type { FolderConfiguration, FolderFileError, FolderPlace, MissingPart } from '../domain/drift/drift-state.ts';
import { type ConfigurationFacts, getConfigurationFacts, valueAt } from '../domain/drift/facts-of.ts';
import { withLayers } from '../domain/drift/layers.ts';
import { userKey } from '../domain/own-keys.ts';
import type { GoodFile } from './list-files.ts';
import { likelyTarget, mayHavePatches, type PatchTarget, parsePatchTarget } from './patches.ts';
import { type BrokenFile, isGood, type ReadFile } from './read-files.ts';
import { isRunningNodeCalled } from './running.ts';
import { hasSignature, withoutSignature } from './sops.ts';

type Text = Pick<GoodFile, 'documents' | 'lineOf'>;

type Field = Pick<Difference, 'kind' | 'name'> & { readonly path: readonly (string | number)[] };

const main = (...steps: readonly string[]): Field => ({ kind: 'v1alpha1', name: null, path: steps });
const document = (kind: string, ...steps: readonly string[]): Field => ({ kind, name: null, path: steps });

const installer = [main('machine', 'install', 'image'), document('UnattendedInstallConfig', 'installer', 'image')];
const kubelet = [main('machine', 'kubelet', 'image'), document('KubeletConfig', 'image')];

/** A running version has no field of its own, so the fields of the image that sets it are used. */
function getDifferenceFields({ kind, name, path: steps }: Difference): readonly Field[] {
  if (kind === 'running') return steps[0] === 'Kubernetes' ? kubelet : installer;
  return [{ kind, name, path: steps.map((step) => (typeof step === 'string' ? step : (step.index ?? -1))) }];
}

/** A list entry has a different index in a patch, so the path is only usable up to the first list. */
const withoutEntries = (steps: Field['path']): readonly string[] => {
  const names = steps.map((step) => (typeof step === 'string' ? step : null));
  const end = names.indexOf(null);
  return names.slice(0, end === -1 ? undefined : end).filter((name) => name !== null);
};

function hasField({ documents }: Text, { kind, name, path: steps }: Field): boolean {
  const same = documents.filter((one) => one.kind === kind && one.name === name);
  return same.some((one) => valueAt([one], kind, ...withoutEntries(steps)) !== undefined);
}

/** Returns the line of the patch that sets the value, or null if the patch does not have the field. */
export function lineInPatch(patch: Text, difference: Difference): number | null {
  const field = getDifferenceFields(difference).find((one) => hasField(patch, one));
  return field ? patch.lineOf(field, withoutEntries(field.path)) : null;
}

/** The last patch that has the field wins. */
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

/** Returns the line of a complete configuration that has the value, or else of the innermost enclosing field. */
function lineInWhole(file: Text, difference: Difference): number {
  const fields = getDifferenceFields(difference);
  const field = fields.find((one) => hasField(file, one)) ?? fields[0];
  return (field && file.lineOf(field, field.path)) ?? 1;
}

export interface Entries {
  readonly entries: readonly FolderConfiguration[];
  readonly mistakes: readonly FolderFileError[];
  readonly given: readonly string[];
}

export const formatFolderError = ({ file, line, reason }: FolderFileError): string =>
  `${file}${line === null ? '' : `, line ${line}`}: ${reason}`;

/** This names no key, because CLI commands print it too. */
export const correctIt = 'Correct it there.';

/** Says how to retry once a cause outside the folder is fixed. It suits both the UI and CLI commands. */
export const thenAgain = (): string => `press ${userKey('refresh', 'r')}, or run the command again.`;

/** Names the keys that lead to the prompt for allowing the folder's program. */
export const allowKeys = (): string => `${userKey('compare', 'c')}, then ${userKey('allow', 't')}`;

export const allowIt = (program: string): string =>
  `Allow ${program}: press ${allowKeys()}, or run ${talosTuiLine('trust', '--folder')}.`;

export const missingBy = (mistake: FolderFileError): MissingPart => ({
  reason: formatFolderError(mistake),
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

/** Creates an entry that has no usable configuration. */
export const withoutDocuments = (
  entry: Pick<FolderConfiguration, 'file'> & Partial<FolderConfiguration>,
): FolderConfiguration => ({ ...noFacts, documents: [], ...entry });

function brokenEntry({ file, mistake }: BrokenFile): FolderConfiguration {
  const role = /(?:^|[\\/])(controlplane|worker)\.ya?ml$/i.exec(file)?.[1]?.toLowerCase();
  return withoutDocuments({
    file,
    role: role === 'controlplane' || role === 'worker' ? role : null,
    problem: formatFolderError(mistake),
  });
}

const mainDocument = { kind: 'v1alpha1', name: null } as const;

/** Besides `machine`, the main document or a patch for it may have these keys. SOPS adds the last one. */
const besideMachine = ['version', 'debug', 'persist', 'cluster', '$patch', 'sops'];

/** Kubernetes documents have other API versions. Helm values may have a `cluster` key too, but among other keys. */
export const isOfTalos = ({ value }: ConfigurationDocument): boolean =>
  value.apiVersion === 'v1alpha1' ||
  'machine' in value ||
  ('cluster' in value && Object.keys(value).every((name) => besideMachine.includes(name)));

/** Marks a complete configuration with an invalid machine type as broken. Unrelated files may have that field too. */
function withType(file: ReadFile): ReadFile {
  if (!isGood(file) || getConfigurationFacts(file.documents).role !== null) return file;
  const [type, version, cluster] = [['machine', 'type'], ['version'], ['cluster']].map((path) =>
    valueAt(file.documents, mainDocument.kind, ...path),
  );
  if (type === undefined || (version !== 'v1alpha1' && cluster === undefined)) return file;
  const line = file.lineOf(mainDocument, ['machine', 'type']);
  const mistake = { file: file.file, line, reason: 'machine.type must be controlplane or worker' };
  return { file: file.file, path: file.path, mistake, isLikely: true };
}

/** Explains why a folder has no configuration and what to do, naming an empty file if there is one. */
export function explainNoConfigs(files: readonly ReadFile[]): readonly [message: string, hint: string] {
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

/** The output of `gen config` has all of these fields, even with its secrets removed. */
const isGenerated = ({ documents }: GoodFile): boolean =>
  [['version'], ['machine', 'kubelet', 'image'], ['machine', 'features'], ['cluster', 'controlPlane']].every(
    (steps) => valueAt(documents, mainDocument.kind, ...steps) !== undefined,
  );

export function wholeConfigurations(listed: readonly ReadFile[]): Entries {
  let isEncrypted = false;
  const files = listed.map(withType);
  const isPatch = ({ file }: ReadFile): boolean => parsePatchTarget(file) !== undefined;
  const broken = files.filter((file): file is BrokenFile => !isGood(file) && (file.isLikely || isPatch(file)));
  // Some folders keep the credentials in one shared file, and the machine type in each machine's file.
  const hasBase = files.some(
    (one) => isGood(one) && hasCredentials(one) && getConfigurationFacts(one.documents).role === null,
  );
  const entries = files.filter(isGood).flatMap((one): readonly FolderConfiguration[] => {
    const { file, documents } = one;
    const facts = getConfigurationFacts(documents);
    if (facts.role === null || !(hasBase || hasCredentials(one) || isGenerated(one))) return [];
    const locate = (difference: Difference) => ({ file, line: lineInWhole(one, difference) });
    isEncrypted ||= hasSignature(documents);
    return [{ ...facts, file, documents: withoutSignature(documents), locate }];
  });
  return {
    entries: [...entries, ...broken.filter((file) => !isPatch(file)).map(brokenEntry)],
    mistakes: broken.map(({ mistake }) => mistake),
    given: isEncrypted ? [notice] : [],
  };
}

/** Returns true if a patch may be for the machine with this file. A patch with an unknown target always may. */
function mayBeFor(target: PatchTarget | null, { file, hostname, role, addresses }: FolderConfiguration): boolean {
  if (typeof target !== 'object') return target === 'all' || target === role;
  const name = hostname ?? path.parse(file).name;
  const isShared = /^(?:controlplane|worker)$/.test(name);
  const [address = ''] = addresses;
  return target === null || isShared || isRunningNodeCalled({ hostname: name, address, role }, target.node);
}

/**
 * Patches next to complete configurations get merged, e.g. with `talosctl apply-config --config-patch`. So a file that
 * lacks their values is only a part of its node's configuration.
 * @param isFor - tests whether a patch is for an entry's node; returns undefined if that is unknown
 */
export function withPatchesBeside(
  whole: Entries,
  files: readonly ReadFile[],
  unlisted: readonly FolderFileError[],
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
      locate: (difference) => placeInPatches(good, difference) ?? entry.locate?.(difference) ?? null,
    };
  });
  return { ...whole, entries };
}
