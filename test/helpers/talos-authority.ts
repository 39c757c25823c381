import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { TalosKeyPair } from '../../source/config/client-certificate.ts';

/** What `talosctl gen secrets` wrote for a cluster that has never existed. */
export const recordedSecretsFile = 'test/fixtures/folders/topf/secrets.yaml';

/** `os` has an Ed25519 key, the others ECDSA keys. */
export const authorities: Readonly<Record<'os' | 'etcd' | 'k8s', TalosKeyPair>> = parse(
  readFileSync(recordedSecretsFile, 'utf8'),
).certs;
