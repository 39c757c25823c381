import path from 'node:path';
import { getConfigurationFacts, valueAt } from '../domain/drift/facts-of.ts';
import type { SecretsFile } from '../domain/talosconfig.ts';
import { findFolder } from './find-folder.ts';
import { type GoodFile, type ListedFile, listFiles } from './list-files.ts';
import { isEncrypted, plainFolder } from './plain.ts';
import { createFileReader, isGood, type ReadFile } from './read-files.ts';
import { hasSignature } from './sops.ts';
import { type PlainFolder, valuesFile } from './written-values.ts';

const plainText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' && !value.startsWith('ENC[') ? value : null;

const isControlPlane = ({ documents }: GoodFile): boolean => getConfigurationFacts(documents).role === 'controlplane';

/** A complete control plane configuration has all of the cluster's secrets, but one made for display has no keys. */
const hasKeys = ({ documents }: GoodFile): boolean => Boolean(valueAt(documents, 'v1alpha1', 'machine', 'ca', 'key'));

function fromConfigurations(files: readonly ReadFile[]): SecretsFile | null {
  const all = files.filter(isGood).filter(isControlPlane);
  const found = all.find(hasKeys);
  if (!found) return null;
  const { path, documents } = found;
  const written = (...steps: readonly string[]): unknown => valueAt(documents, 'v1alpha1', ...steps);
  const own = all.flatMap((one) => getConfigurationFacts(one.documents).addresses);
  return {
    path,
    isEncrypted: hasSignature(documents),
    isConfiguration: true,
    authority: plainText(written('machine', 'ca', 'crt')),
    clusterName: plainText(written('cluster', 'clusterName')),
    // The Kubernetes endpoint is not used: a virtual IP vanishes without etcd quorum, and a load balancer may serve
    // only port 6443.
    addresses: [...new Set(own)],
  };
}

function fromSecrets(folder: PlainFolder): SecretsFile {
  const { secrets, written } = folder;
  const certificates = secrets.documents.map(({ value }) =>
    plainText((value.certs as { readonly os?: { readonly crt?: unknown } } | undefined)?.os?.crt),
  );
  return {
    path: secrets.path,
    isEncrypted: isEncrypted(folder),
    isConfiguration: false,
    authority: certificates.find((one) => one !== null) ?? null,
    clusterName: written.clusterName ?? null,
    addresses: [],
  };
}

async function readSecrets(folder: string, list: readonly ListedFile[]): Promise<SecretsFile | null> {
  const files = await createFileReader()(list, new AbortController().signal);
  const plain = plainFolder(folder, files);
  return plain && plain.secrets.problem === undefined ? fromSecrets(plain) : fromConfigurations(files);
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
export async function secretsIn(file: string): Promise<SecretsFile | null> {
  const folder = path.dirname(file);
  const names = [...new Set([path.basename(file), valuesFile])];
  return readSecrets(
    folder,
    names.map((name) => ({ file: name, path: path.join(folder, name) })),
  );
}

/** Searches the common configuration folders for secrets, from the working directory upwards. */
export async function findSecretsFrom(workingDirectory: string): Promise<SecretsFile | null> {
  const found = new Map<string, SecretsFile>();
  const folder = await findFolder(workingDirectory, async (one, levels) => {
    const secrets = await findSecrets(one, levels);
    if (secrets) found.set(one, secrets);
    return secrets !== null;
  });
  return found.get(folder ?? '') ?? null;
}
