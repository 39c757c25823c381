import path from 'node:path';
import { getConfigFacts, getDocumentValue } from '../domain/drift/configuration-facts.ts';
import { readSetting } from '../domain/talos/setting-places.ts';
import type { SecretsFile } from '../domain/talos/talosconfig.ts';
import { clusterValuesFileName, type PatchFolder } from './cluster-values.ts';
import { findConfigFolder } from './find-folder.ts';
import { type ListedFile, listFiles, type ParsedFile } from './list-files.ts';
import { hasEncryptedSecrets, parsePatchFolder } from './patch-folder.ts';
import { createFileReader, type FileReadResult, isParsedFile } from './read-files.ts';
import { hasSopsMetadata } from './sops.ts';

const toUnencryptedText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' && !value.startsWith('ENC[') ? value : null;

const isControlPlaneConfig = ({ documents }: ParsedFile): boolean => getConfigFacts(documents).role === 'controlplane';

/** Only a control plane configuration with the CA key has the cluster's secrets. A redacted copy has no keys. */
const hasCaKey = ({ documents }: ParsedFile): boolean =>
  Boolean(getDocumentValue(documents, 'v1alpha1', 'machine', 'ca', 'key'));

function secretsFromConfigs(files: readonly FileReadResult[]): SecretsFile | null {
  const all = files.filter(isParsedFile).filter(isControlPlaneConfig);
  const found = all.find(hasCaKey);
  if (!found) return null;
  const { path, documents } = found;
  const getValue = (...steps: readonly string[]): unknown => getDocumentValue(documents, 'v1alpha1', ...steps);
  const own = all.flatMap((file) => getConfigFacts(file.documents).addresses);
  return {
    path,
    isEncrypted: hasSopsMetadata(documents),
    isConfiguration: true,
    authority: toUnencryptedText(getValue('machine', 'ca', 'crt')),
    clusterName: toUnencryptedText(readSetting(documents, 'clusterName')),
    // The Kubernetes endpoint is not used: a virtual IP vanishes without etcd quorum, and a load balancer may serve
    // only port 6443.
    addresses: [...new Set(own)],
  };
}

function secretsFromBundle(folder: PatchFolder): SecretsFile {
  const { secrets, written: getValue } = folder;
  const certificates = secrets.documents.map(({ value }) =>
    toUnencryptedText((value.certs as { readonly os?: { readonly crt?: unknown } } | undefined)?.os?.crt),
  );
  return {
    path: secrets.path,
    isEncrypted: hasEncryptedSecrets(folder),
    isConfiguration: false,
    authority: certificates.find((certificate) => certificate !== null) ?? null,
    clusterName: getValue.clusterName ?? null,
    addresses: [],
  };
}

async function readSecrets(folder: string, list: readonly ListedFile[]): Promise<SecretsFile | null> {
  const files = await createFileReader()(list, new AbortController().signal);
  const plain = parsePatchFolder(folder, files);
  return plain && plain.secrets.problem === undefined ? secretsFromBundle(plain) : secretsFromConfigs(files);
}

/**
 * Finds the cluster's secrets in a folder: the output of `talosctl gen secrets`, or else a control plane's
 * configuration. Returns null if there are none or they cannot be read.
 * @param levels - how many folder levels to search; generators write their output one level down
 */
export async function findSecrets(folder: string, levels = 2): Promise<SecretsFile | null> {
  const list = await listFiles(folder, /\.ya?ml$/i, new AbortController().signal, levels).catch(() => null);
  return list === null || 'problem' in list ? null : readSecrets(folder, list.files);
}

/** Reads the secrets from one file, along with the cluster details in its folder. */
export async function readSecretsFile(file: string): Promise<SecretsFile | null> {
  const folder = path.dirname(file);
  const names = [...new Set([path.basename(file), clusterValuesFileName])];
  return readSecrets(
    folder,
    names.map((name) => ({ file: name, path: path.join(folder, name) })),
  );
}

/** Searches the common configuration folders for secrets, from the working directory upwards. */
export async function findSecretsUpwards(workingDirectory: string): Promise<SecretsFile | null> {
  const found = new Map<string, SecretsFile>();
  const folder = await findConfigFolder(workingDirectory, async (candidate, levels) => {
    const secrets = await findSecrets(candidate, levels);
    if (secrets) found.set(candidate, secrets);
    return secrets !== null;
  });
  return found.get(folder ?? '') ?? null;
}
