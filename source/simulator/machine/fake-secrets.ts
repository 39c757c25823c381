import type { Scenario } from '../cluster/scenario.ts';

/**
 * Every practice secret contains FAKE-SECRET, so finding that text anywhere else reveals a leak. Keys and certificates
 * are PEM in base64, as Talos requires, where the marker reads "RkFLRS1TRUNSRVQt".
 */
export function createFakeSecrets({ clusterName }: Scenario) {
  const text = (name: string): string => `FAKE-SECRET-${name}-of-the-practice-cluster`;
  const pem = (name: string): string => `-----BEGIN FAKE-----\n${text(name)}-${clusterName}\n-----END FAKE-----\n`;
  return { text, pem, encoded: (name: string): string => Buffer.from(pem(name)).toString('base64') };
}
