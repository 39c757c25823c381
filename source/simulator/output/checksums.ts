import { createRequire } from 'node:module';
import type { SimulatedNode } from '../cluster/scenario.ts';

/** crypto is loaded lazily, because few calls need it and loading it noticeably slows the start. */
const lazyRequire = createRequire(import.meta.url);

export function sha256(data: string | Uint8Array): Buffer {
  const { createHash } = lazyRequire('node:crypto') as typeof import('node:crypto');
  return createHash('sha256').update(data).digest();
}

/** Returns the fingerprint of the machine's self-signed certificate, as shown on its console. */
export function getCertFingerprint({ address, nodeId }: Pick<SimulatedNode, 'address' | 'nodeId'>): string {
  return sha256(`certificate of ${nodeId} at ${address}`).toString('base64');
}
