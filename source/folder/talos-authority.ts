import type { TalosKeyPair } from '../config/client-certificate.ts';
import { readConfigurationFile } from '../config/read-file.ts';
import { getDocumentValue } from '../domain/drift/configuration-facts.ts';
import type { SecretsFile } from '../domain/talos/talosconfig.ts';
import { parseConfigDocuments } from '../talosctl/parse/configuration-documents.ts';
import { AppError } from '../text/errors.ts';
import { decryptOrThrow } from './sops.ts';

/**
 * Reads the Talos CA and its key from the cluster's secrets or a control plane's configuration. They are enough to
 * create a new talosconfig. Nothing is written to disk.
 * @throws AppError if the file cannot be read or decrypted, or has no such CA
 */
export async function readTalosAuthority(
  { path, isEncrypted, isConfiguration }: SecretsFile,
  tools: Parameters<typeof decryptOrThrow>[1],
): Promise<TalosKeyPair> {
  const text = isEncrypted ? await decryptOrThrow(path, tools) : await readConfigurationFile(path, 'secrets file');
  if (text === null) throw new AppError('configuration', `${path} does not exist`);
  const read = parseConfigDocuments(text);
  const caPath = isConfiguration ? ['machine', 'ca'] : ['certs', 'os'];
  const [crt, key] = ['crt', 'key'].map((name) =>
    'documents' in read ? getDocumentValue(read.documents, 'v1alpha1', ...caPath, name) : null,
  );
  if (typeof crt !== 'string' || typeof key !== 'string') {
    throw new AppError('configuration', `${path} has no certificate and key in ${caPath.join('.')}`);
  }
  return { crt: crt.replace(/\s/g, ''), key };
}
