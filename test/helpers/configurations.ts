import { createPublicKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ConfigDocument } from '../../source/domain/drift/difference.ts';
import { parseNodeConfigurations } from '../../source/talosctl/configuration-client.ts';
import { parseConfigDocuments } from '../../source/talosctl/parse/configuration-documents.ts';

const folder = 'test/fixtures/configurations';

/** What `talosctl gen config` wrote, or `get machineconfig` printed. */
export const recorded = (version: string, file: string): string => readFileSync(`${folder}/${version}/${file}`, 'utf8');

export function documentsOf(text: string): readonly ConfigDocument[] {
  const read = parseConfigDocuments(text);
  if (!('documents' in read)) throw new Error(`${read.reason}, line ${read.line}`);
  return read.documents;
}

/** The configurations that a recorded node has, by id. */
export function nodeConfigurations(version: string, recording: string) {
  const { stdout } = JSON.parse(recorded(version, `${recording}.json`)) as { stdout: string };
  return Object.fromEntries(parseNodeConfigurations(stdout).map((one) => [one.id, one]));
}

export function publicKeyOf(pem: string): string | null {
  try {
    return createPublicKey(new X509Certificate(pem).publicKey.export({ format: 'pem', type: 'spki' }))
      .export({ format: 'der', type: 'spki' })
      .toString('hex');
  } catch {
    return null;
  }
}
