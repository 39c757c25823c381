import { parse, stringify } from 'yaml';
import { joinFirst } from '../domain/base/count-text.ts';
import { keyLabel } from '../domain/base/custom-keys.ts';
import { isPlainObject, type PlainObject } from '../domain/base/plain-object.ts';
import { getDocumentValue } from '../domain/drift/configuration-facts.ts';
import { buildFixPatch, type ConfigDifference } from '../domain/drift/difference.ts';
import type { FolderFileError, PartialReadReason } from '../domain/drift/drift-state.ts';
import { findMachinesByName } from '../domain/drift/match-nodes.ts';
import { isUnknownKindError } from '../talosctl/validate-configuration.ts';
import type { ParsedFile } from './list-files.ts';
import { listUniqueNames, type RunningNode } from './running-cluster.ts';

export type PatchTarget = 'all' | 'controlplane' | 'worker' | { readonly node: string };

export interface PatchFile extends ParsedFile {
  readonly target: PatchTarget;
  /** The patch's position in the order, if that differs from the standard layout. */
  readonly rank?: number;
  /** This explains why the patch cannot be read. */
  readonly problem?: string;
  /** The decrypted text of an encrypted patch. */
  readonly text?: string;
  /** This explains why the patch is still encrypted. */
  readonly closed?: PartialReadReason;
}

const targetByFileName: Readonly<Record<string, PatchTarget>> = {
  all: 'all',
  controlplane: 'controlplane',
  'control-plane': 'controlplane',
  worker: 'worker',
};

/**
 * Recognises `patches/all.yaml`, `patches/worker.yaml`, `patches/nodes/NAME.yaml`, and folders with such names. Returns
 * undefined if the file is not a patch, and null if its target is unknown.
 */
export function parsePatchTarget(file: string): PatchTarget | null | undefined {
  const [top, ...rest] = file.replace(/(?:\.sops)?\.ya?ml$/i, '').split(/[\\/]/);
  const [first, second] = rest;
  if (top !== 'patches' || first === undefined) return undefined;
  if (first === 'nodes' || first === 'node') return second === undefined ? null : { node: second };
  return targetByFileName[first] ?? null;
}

/** Guesses the target of a freely named patch from its file name. Returns null if the name suggests none. */
export function guessPatchTarget(file: string): PatchTarget | null {
  const [, controlPlane, worker] = /(?:(control-?plane)|(worker))[^\\/]*$/i.exec(file) ?? [];
  return parsePatchTarget(file) ?? (controlPlane ? 'controlplane' : worker ? 'worker' : null);
}

/** Returns true if a path that could not be listed may contain patches. */
export const mayHavePatches = ({ file }: FolderFileError): boolean => parsePatchTarget(`${file}/any`) !== undefined;

export const createUnknownTargetError = (file: string): FolderFileError => ({
  file,
  line: null,
  reason:
    'unknown which nodes it is for: patches must be called all.yaml, controlplane.yaml, worker.yaml or nodes/NAME.yaml',
  next: 'Rename it, or move it out of patches/.',
});

/** A patch that is not for a single machine has none. */
const findNamedNodes = ({ target }: PatchFile, nodes: readonly RunningNode[]): readonly RunningNode[] =>
  typeof target === 'object' ? findMachinesByName(nodes, target.node) : [];

/** Explains that one of a node's patches names a machine by a name that several have, or returns null. */
export function describeAmbiguousPatch(own: readonly PatchFile[], nodes: readonly RunningNode[]): string | null {
  for (const patch of own) {
    const found = findNamedNodes(patch, nodes);
    if (found.length < 2) continue;
    const names = joinFirst(listUniqueNames(found, nodes), 3);
    return `${patch.file} is for a name that several machines have: use ${names} instead`;
  }
  return null;
}

/**
 * Returns the node's patches in the order applied: those for all nodes, those for its role, then its own.
 * @param nodes - the cluster, in which another machine may have the better claim to a name
 */
export function listPatchesForNode(
  patches: readonly PatchFile[],
  node: RunningNode,
  nodes: readonly RunningNode[] = [node],
): readonly PatchFile[] {
  const isForNode = (patch: PatchFile): boolean =>
    findNamedNodes(patch, [node]).length > 0 && findNamedNodes(patch, nodes).includes(node);
  const withTarget = (requested: PatchTarget | null): readonly PatchFile[] =>
    patches.filter(({ target }) => target === requested);
  const own = [...withTarget('all'), ...withTarget(node.role), ...patches.filter(isForNode)];
  return own.sort((file, other) => (file.rank ?? 0) - (other.rank ?? 0));
}

/** Finds the patches for machines that are not in the cluster. */
export const findOrphanedPatches = (
  patches: readonly PatchFile[],
  nodes: readonly RunningNode[],
): readonly PatchFile[] =>
  patches.filter((patch) => typeof patch.target === 'object' && findNamedNodes(patch, nodes).length === 0);

/** For example, "/machine/nodeLabels/a~1b" refers to the label "a/b". */
const parseJsonPointer = (pointer: string): readonly string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));

function parsePatchOperations(text: string): readonly PlainObject[] | null {
  let read: unknown;
  try {
    read = parse(text, { logLevel: 'silent', uniqueKeys: false });
  } catch {
    return null;
  }
  const isPatch = (operation: unknown): boolean =>
    isPlainObject(operation) && 'op' in operation && typeof operation.path === 'string';
  return Array.isArray(read) && read.length > 0 && read.every(isPatch) ? (read as readonly PlainObject[]) : null;
}

function withValueAtPath(fields: PlainObject, [key = '', ...rest]: readonly string[], value: unknown): PlainObject {
  const inner = fields[key];
  return {
    ...fields,
    [key]: rest.length === 0 ? value : withValueAtPath(isPlainObject(inner) ? inner : {}, rest, value),
  };
}

/** Returns true if one path equals the other or is a prefix of it. */
const doPathsOverlap = (first: readonly string[], other: readonly string[]): boolean =>
  first.every((step, at) => other[at] === undefined || other[at] === step);

/**
 * Converts a JSON patch (a list of operations) to a document with the fields that it sets. Returns null for any other
 * text. talosctl accepts such a patch only for a single-document configuration.
 */
export function readJsonPatch(text: string): Pick<ParsedFile, 'documents' | 'lineOf'> | null {
  const operations = parsePatchOperations(text);
  if (!operations) return null;
  const value = operations.reduce<PlainObject>(
    (fields, { op, path, value: fieldValue = null }) =>
      withValueAtPath(fields, parseJsonPointer(String(path)), op === 'remove' ? { $patch: 'delete' } : fieldValue),
    {},
  );
  const pointers = text.split('\n').map((line) => /\bpath["']?\s*:\s*["']?(\/[^\s"',}]*)/.exec(line)?.[1]);
  return {
    documents: [{ kind: 'v1alpha1', name: null, value }],
    lineOf(_document, steps) {
      const requested = steps.map(String);
      const at = pointers.findIndex(
        (pointer) => pointer !== undefined && doPathsOverlap(parseJsonPointer(pointer), requested),
      );
      return at === -1 ? null : at + 1;
    },
  };
}

/** Returns the YAML patch that gives a node the folder's value, or the reason why there is none. */
export function buildPatchForNode(
  difference: ConfigDifference,
): { readonly text: string } | { readonly problem: string } {
  const fix = buildFixPatch(difference);
  if (typeof fix.reason === 'string') return { problem: fix.reason };
  return { text: stringify(fix, { lineWidth: 0 }) };
}

const formatOpenFileHint = (): string => `${keyLabel('open-file', 'o')} opens the file`;

/** Returns the YAML patch that gives the folder a node's value, or the reason why there is none. */
export function buildPatchForFolder(
  difference: ConfigDifference,
): { readonly text: string } | { readonly problem: string } {
  const { kind, folder, node, isSecret } = difference;
  if (kind === 'running')
    return { problem: `this is a version: ${keyLabel('write-versions', 'v')} writes it into the folder` };
  if (isSecret) return { problem: 'this is a secret: it is not copied' };
  if (node === undefined) return { problem: `the node does not have it: ${formatOpenFileHint()}, to remove it there` };
  const patch = buildPatchForNode({ ...difference, folder: node, node: folder });
  return 'problem' in patch
    ? { problem: `a patch appends to lists: ${formatOpenFileHint()}, to change it there` }
    : patch;
}

/**
 * talosctl's error names no file, so the patches are added one at a time until it fails.
 * @param isRefused - tests whether talosctl fails with these patches
 * @returns null if talosctl fails even without patches
 */
export async function findRefusedPatch(
  patches: readonly PatchFile[],
  isRefused: (subset: readonly PatchFile[]) => Promise<boolean>,
): Promise<PatchFile | null> {
  for (let count = 0; count < patches.length; count += 1) {
    if (await isRefused(patches.slice(0, count))) return patches[count - 1] ?? null;
  }
  return patches.at(-1) ?? null;
}

/** Returns the line of the field that talosctl does not know, or of the value or document that its message names. */
function findErrorLine(
  { documents, lineOf: find }: PatchFile,
  message: string,
  unknownField: string | null,
): number | null {
  const field = unknownField?.split('.') ?? [];
  const document = documents.find(
    (configDocument) => getDocumentValue([configDocument], configDocument.kind, ...field) !== undefined,
  );
  if (field.length > 0 && document) return find(document, field);
  // The line in brackets is only where the document starts.
  const line = (/\bline (\d+): /.exec(message) ?? /\(line (\d+)\)/.exec(message))?.[1];
  return line === undefined ? null : Number(line);
}

/** Returns undefined if there is no advice beyond correcting the patch. */
function suggestPatchRemedy(message: string, unknownField: string | null): string | undefined {
  if (message.includes('JSON6902')) {
    return 'Write it as a strategic merge patch, with the fields as they are in a configuration.';
  }
  if (unknownField !== null || isUnknownKindError(message)) {
    return 'Correct it, or use a talosctl as new as the Talos that the patch is for.';
  }
  return undefined;
}

/** @param reason - talosctl's error message */
export function refusedPatchError(patch: PatchFile, reason: string, unknownField: string | null): FolderFileError {
  // talosctl takes a file without a document for a JSON patch.
  if (patch.documents.length === 0 && patch.problem === undefined && reason.includes('JSON6902'))
    return {
      file: patch.file,
      line: null,
      reason: 'the file is empty, or has only comments',
      next: 'Delete it, or write a patch into it.',
    };
  const message = reason.replace(/^error parsing config JSON patch: /, '');
  const next = suggestPatchRemedy(message, unknownField);
  return {
    file: patch.file,
    line: findErrorLine(patch, message, unknownField),
    reason: `talosctl refuses it: ${message}`,
    ...(next !== undefined && { next }),
  };
}
