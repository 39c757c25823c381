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

interface ClientKey {
  readonly publicKey: KeyObject;
  /** The private key as Talos writes it. */
  readonly pem: string;
}

/** Creates a key of the same kind as the CA's, as Talos does. Returns null for a kind that Talos does not use. */
function createKeyLike({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): ClientKey | null {
  const toClientKey = ({ publicKey, privateKey }: KeyPair, encoding: 'pkcs1' | 'pkcs8' | 'sec1'): ClientKey => ({
    publicKey,
    pem: privateKey.export({ type: encoding, format: 'pem' }).toString(),
  });
  switch (type) {
    case 'ed25519': {
      const { publicKey, pem } = toClientKey(generateKeyPairSync(type), 'pkcs8');
      return { publicKey, pem: pem.replaceAll('PRIVATE KEY', 'ED25519 PRIVATE KEY') };
    }
    case 'ec':
      return toClientKey(generateKeyPairSync(type, { namedCurve: details?.namedCurve ?? '' }), 'sec1');
    case 'rsa':
      return toClientKey(generateKeyPairSync(type, { modulusLength: details?.modulusLength ?? 0 }), 'pkcs1');
    case 'ml-dsa-44':
    case 'ml-dsa-65':
    case 'ml-dsa-87':
      // Node.js writes only the key's seed, which is the one form that talosctl reads.
      return toClientKey(generateKeyPairSync(type), 'pkcs8');
    default:
      return null;
  }
}

type KeyPair = Readonly<Record<'publicKey' | 'privateKey', KeyObject>>;

/** A larger curve gets a longer hash, or the signature would be weaker than the key. */
const hashByCurve: Readonly<Record<string, string>> = { secp384r1: 'SHA-384', secp521r1: 'SHA-512' };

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
  if (!certificate.checkPrivateKey(privateKey)) throw invalidCaError('does not match its key');
  const clientKey = createKeyLike(privateKey);
  if (!clientKey) {
    const reason = `the Talos CA in these secrets has an unsupported type of key, ${privateKey.asymmetricKeyType}`;
    throw new AppError('configuration', reason, 'Create the talosconfig with talosctl gen config instead.');
  }
  const { subjectName, publicKey } = new x509.X509Certificate(certificate.toString());
  const hash = hashByCurve[privateKey.asymmetricKeyDetails?.namedCurve ?? ''] ?? 'SHA-256';
  const algorithm = { hash, ...publicKey.algorithm };
  return { issuer: subjectName, signingKey: privateKey.toCryptoKey(algorithm, false, ['sign']), hash, clientKey };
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
  const { issuer, signingKey, hash, clientKey } = loadCertificateAuthority(authority);
  const certificate = await x509.X509CertificateGenerator.create({
    issuer,
    signingKey,
    signingAlgorithm: { ...signingKey.algorithm, hash },
    subject: roles.map((role) => ({ O: [role] })),
    publicKey: clientKey.publicKey.export({ type: 'spki', format: 'der' }),
    notBefore: new Date(now - maxClockSkewMs),
    notAfter: new Date(now + certificateLifetimeMs),
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
    ],
  });
  return { crt: toBase64(`${certificate.toString()}\n`), key: toBase64(clientKey.pem) };
}
