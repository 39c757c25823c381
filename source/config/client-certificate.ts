// @peculiar/x509 needs this polyfill before it loads.
import 'reflect-metadata';
import { createPrivateKey, generateKeyPairSync, type KeyObject, X509Certificate } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { dayMs, minuteMs } from '../domain/base/duration.ts';
import { AppError } from '../text/errors.ts';

/*
 * Signs a client certificate for the Talos API. `talosctl gen config` creates one only for os:admin, and only from
 * secrets that pass unrelated checks. Signing here also keeps the CA's key off the disk. node:crypto reads certificates,
 * but cannot create them.
 */

/** A certificate and its key in the format that Talos uses, which is base64-encoded PEM. */
export interface TalosKeyPair {
  readonly crt: string;
  readonly key: string;
}

const certificateLifetimeMs = 365 * dayMs;
/** The certificate is backdated, so that a node whose clock is slightly behind accepts it immediately. */
const maxClockSkewMs = 5 * minuteMs;

/** Talos generates Ed25519 keys, but also accepts the others. */
const supportedKeyTypes: readonly (string | undefined)[] = ['ed25519', 'ec', 'rsa'];

const toBase64 = (pem: string): string => Buffer.from(pem).toString('base64');

/** @throws AppError `configuration`, whose message never contains any part of the key */
function loadCertificateAuthority({ crt, key }: TalosKeyPair) {
  const invalidCaError = (reason: string): AppError =>
    new AppError('configuration', `the Talos CA in these secrets ${reason}`, 'Use an intact copy of the secrets.');
  let certificate: X509Certificate;
  let privateKey: KeyObject;
  try {
    certificate = new X509Certificate(Buffer.from(crt, 'base64'));
    // Talos writes an ordinary PKCS #8 key with a non-standard PEM label.
    privateKey = createPrivateKey(Buffer.from(key, 'base64').toString().replaceAll('ED25519 PRIVATE', 'PRIVATE'));
  } catch {
    throw invalidCaError('is not a valid certificate with a key');
  }
  if (!supportedKeyTypes.includes(privateKey.asymmetricKeyType)) throw invalidCaError('has an unsupported type of key');
  if (!certificate.checkPrivateKey(privateKey)) throw invalidCaError('does not match its key');
  const { subjectName, publicKey } = new x509.X509Certificate(certificate.toString());
  const algorithm = { hash: 'SHA-256', ...publicKey.algorithm };
  return { issuer: subjectName, signingKey: privateKey.toCryptoKey(algorithm, false, ['sign']) };
}

/**
 * Creates a key and a certificate for these roles, valid for a year.
 * @param now - the current time in ms since the epoch
 * @throws AppError `configuration` if the CA cannot sign
 */
export async function signClientCertificate(
  authority: TalosKeyPair,
  roles: readonly string[],
  now: number,
): Promise<TalosKeyPair> {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const certificate = await x509.X509CertificateGenerator.create({
    ...loadCertificateAuthority(authority),
    subject: roles.map((role) => ({ O: [role] })),
    publicKey: publicKey.export({ type: 'spki', format: 'der' }),
    notBefore: new Date(now - maxClockSkewMs),
    notAfter: new Date(now + certificateLifetimeMs),
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
    ],
  });
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { crt: toBase64(`${certificate.toString()}\n`), key: toBase64(key.replaceAll('PRIVATE', 'ED25519 PRIVATE')) };
}
