import path from 'node:path';
import { factsOf, valueAt } from '../domain/drift/facts-of.ts';
import type { SecretsFile } from '../domain/talosconfig.ts';
import { findFolder } from './find-folder.ts';
import { type GoodFile, type ListedFile, listFiles } from './list-files.ts';
import { isEncrypted, plainFolder } from './plain.ts';
import { createFileReader, isGood, type ReadFile } from './read-files.ts';
import { hasSignature } from './sops.ts';
import { type PlainFolder, valuesFile } from './written-values.ts';

/** Encrypted values are unknown. */
const plainText = (value: unknown): string | null =>
  typeof value === 'string' && value !== '' && !value.startsWith('ENC[') ? value : null;

const isControlPlane = ({ documents }: GoodFile): boolean => factsOf(documents).role === 'controlplane';

/** A complete configuration of a control plane has all secrets of its cluster; one that was made for showing has no keys. */
const hasKeys = ({ documents }: GoodFile): boolean => Boolean(valueAt(documents, 'v1alpha1', 'machine', 'ca', 'key'));

function fromConfigurations(files: readonly ReadFile[]): SecretsFile | null {
  const all = files.filter(isGood).filter(isControlPlane);
  const found = all.find(hasKeys);
  if (!found) return null;
  const { path, documents } = found;
  const written = (...steps: readonly string[]): unknown => valueAt(documents, 'v1alpha1', ...steps);
  const own = all.flatMap((one) => factsOf(one.documents).addresses);
  return {
    path,
    isEncrypted: hasSignature(documents),
    isConfiguration: true,
    authority: plainText(written('machine', 'ca', 'crt')),
    clusterName: plainText(written('cluster', 'clusterName')),
    // Never the Kubernetes endpoint: a virtual IP is gone when etcd loses quorum, and a load balancer may serve port 6443 alone.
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
 * The secrets of the cluster in its folder: what `talosctl gen secrets` wrote, else the configuration of a control plane. Null if
 * there are none, or they cannot be read.
 *
 * @param levels - how many folders deep; what generators write is one below
 */
export async function findSecrets(folder: string, levels = 2): Promise<SecretsFile | null> {
  const list = await listFiles(folder, /\.ya?ml$/i, new AbortController().signal, levels).catch(() => null);
  return list === null || 'problem' in list ? null : readSecrets(folder, list.files);
}

/** The same of one file, with what its folder says about the cluster. */
export async function secretsIn(file: string): Promise<SecretsFile | null> {
  const folder = path.dirname(file);
  const names = [...new Set([path.basename(file), valuesFile])];
  return readSecrets(
    folder,
    names.map((name) => ({ file: name, path: path.join(folder, name) })),
  );
}

/** The same at the usual places from here upwards. */
export async function findSecretsFrom(workingDirectory: string): Promise<SecretsFile | null> {
  const found = new Map<string, SecretsFile>();
  const folder = await findFolder(workingDirectory, async (one, levels) => {
    const secrets = await findSecrets(one, levels);
    if (secrets) found.set(one, secrets);
    return secrets !== null;
  });
  return found.get(folder ?? '') ?? null;
}
