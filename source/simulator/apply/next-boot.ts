import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { getDocumentKind, getNestedString, getNestedValue, type YamlMapping } from '../generate/documents.ts';
import { findSimulatedFile, type SimulatedFile } from '../machine/file-tree.ts';

type Documents = readonly YamlMapping[];

const toList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

const getMachineField = (documents: Documents, ...path: readonly string[]): unknown =>
  getNestedValue(
    documents.find((document) => getDocumentKind(document) === ''),
    'machine',
    ...path,
  );

const mayBeCreated = (path: string): boolean =>
  path.startsWith('/var/') ||
  posix.dirname(path) === '/etc/kubernetes/manifests' ||
  path === '/etc/cri/conf.d/20-customization.part';

/** Follows `WriteUserFiles` in Talos' v1alpha1_sequencer_tasks.go. */
function canWriteFiles(documents: Documents, root: SimulatedFile): boolean {
  const written = new Set<string>();
  for (const file of toList(getMachineField(documents, 'files'))) {
    const op = getNestedString(file, 'op');
    const path = getNestedString(file, 'path') ?? '';
    const found = findSimulatedFile(root, path);
    if (found?.entries) return false;
    const isPossible =
      op === 'create' ? mayBeCreated(path) : (op === 'overwrite' || op === 'append') && (found || written.has(path));
    if (!isPossible) return false;
    written.add(path);
  }
  return true;
}

function listEphemeralKeys(documents: Documents): readonly unknown[] {
  const own = documents.find(
    (document) => getDocumentKind(document) === 'VolumeConfig' && document.name === 'EPHEMERAL',
  );
  return toList(
    getNestedValue(own, 'encryption', 'keys') ??
      getMachineField(documents, 'systemDiskEncryption', 'ephemeral', 'keys'),
  );
}

/** Talos opens the volume with a key that it already has, and only then adds the others (`Handler.Open`). */
function canOpenEphemeral(before: Documents, after: Documents): boolean {
  const enrolled = listEphemeralKeys(before);
  const configured = listEphemeralKeys(after);
  if (enrolled.length === 0) return configured.length === 0;
  return configured.some((key) => enrolled.some((other) => isDeepStrictEqual(key, other)));
}

/** Talos validates none of this when it accepts a configuration. */
export const canBootWith = (active: Documents, next: Documents, root: SimulatedFile): boolean =>
  canWriteFiles(next, root) && canOpenEphemeral(active, next);
