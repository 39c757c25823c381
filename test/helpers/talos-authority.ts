import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { TalosKeyPair } from '../../source/config/client-certificate.ts';

/** What `talosctl gen secrets` wrote for a cluster that has never existed. */
export const recordedSecretsFile = 'test/fixtures/folders/topf/secrets.yaml';

/** `os` has an Ed25519 key, the others ECDSA keys. */
export const authorities: Readonly<Record<'os' | 'etcd' | 'k8s', TalosKeyPair>> = parse(
  readFileSync(recordedSecretsFile, 'utf8'),
).certs;

/** Talos CAs from the library behind `talosctl gen secrets` 1.15.0, without and with `--with-pqc`. No cluster has used them. */
export const talosAuthorityByKind: Readonly<Record<'p384' | 'pqc', TalosKeyPair>> = parse(
  readFileSync('test/fixtures/talos-authorities.yaml', 'utf8'),
);
