import { createPrivateKey, generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { dayMs, minuteMs } from '../domain/base/duration.ts';
import { AppError } from '../text/errors.ts';

/*
 * Signs a client certificate for the Talos API (RFC 5280). `talosctl gen config` creates one only for os:admin, and
 * only from secrets that pass unrelated checks. Signing here also keeps the CA's key off the disk.
 */

/** A certificate and its key in the format that Talos uses, which is base64-encoded PEM. */
export interface TalosKeyPair {
  readonly crt: string;
  readonly key: string;
}

const certificateLifetimeMs = 365 * dayMs;
/** The certificate is backdated, so that a node whose clock is slightly behind accepts it immediately. */
const maxClockSkewMs = 5 * minuteMs;

/** Encodes one DER value. Two length bytes are enough for anything in a certificate. */
function encodeDer(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

/** Returns the values inside a DER sequence, each with its tag and length. */
function splitDerSequence(value: Buffer): readonly Buffer[] {
  const bounds = (at: number): readonly [start: number, end: number] => {
    const first = value.readUInt8(at + 1);
    const more = first < 0x80 ? 0 : first & 0x7f;
    const start = at + 2 + more;
    return [start, start + (more === 0 ? first : value.readUIntBE(at + 2, more))];
  };
  const parts: Buffer[] = [];
  for (let [at] = bounds(0); at < value.length; at = bounds(at)[1]) parts.push(value.subarray(at, bounds(at)[1]));
  return parts;
}

const fromHex = (text: string): Buffer => Buffer.from(text, 'hex');
const derSequence = (...parts: readonly Uint8Array[]): Buffer => encodeDer(0x30, ...parts);
const derOid = (id: string): Buffer => encodeDer(0x06, fromHex(id));
const x509Version3Der = encodeDer(0xa0, fromHex('020102'));
const organizationOid = derOid('55040a');
const clientExtensionsDer = encodeDer(
  0xa3,
  derSequence(
    // The critical key usage extension allows digital signatures.
    derSequence(derOid('551d0f'), fromHex('0101ff'), encodeDer(0x04, fromHex('03020780'))),
    // The extended key usage extension allows client authentication.
    derSequence(derOid('551d25'), encodeDer(0x04, derSequence(derOid('2b06010505070302')))),
  ),
);

/** The CA's key type selects the algorithm. Talos generates Ed25519 keys, but also accepts the others. */
const algorithmByKeyType: Readonly<Record<string, { readonly id: Buffer; readonly hash: string | null }>> = {
  ed25519: { id: derSequence(derOid('2b6570')), hash: null },
  ec: { id: derSequence(derOid('2a8648ce3d040302')), hash: 'sha256' },
  rsa: { id: derSequence(derOid('2a864886f70d01010b'), encodeDer(0x05)), hash: 'sha256' },
};

/** Encodes a certificate time. The year has two digits up to 2049, and four digits after that. */
function derTime(ms: number): Buffer {
  const text = new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '');
  return text < '2050' ? encodeDer(0x17, Buffer.from(text.slice(2))) : encodeDer(0x18, Buffer.from(text));
}

function getSubjectDer({ raw }: X509Certificate): Buffer {
  const fields = splitDerSequence(splitDerSequence(raw)[0] ?? raw);
  // The version is optional. Serial number, algorithm, issuer and validity come before the subject.
  return fields[fields[0]?.[0] === 0xa0 ? 5 : 4] ?? derSequence();
}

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
  const algorithm = algorithmByKeyType[privateKey.asymmetricKeyType ?? ''];
  if (!algorithm) throw invalidCaError('has an unsupported type of key');
  if (!certificate.checkPrivateKey(privateKey)) throw invalidCaError('does not match its key');
  return { issuer: getSubjectDer(certificate), privateKey, algorithm };
}

/**
 * Creates a key and a certificate for these roles, valid for a year.
 * @param now - the current time in ms since the epoch
 * @throws AppError `configuration` if the CA cannot sign
 */
export function signClientCertificate(authority: TalosKeyPair, roles: readonly string[], now: number): TalosKeyPair {
  const { issuer, privateKey, algorithm } = loadCertificateAuthority(authority);
  const own = generateKeyPairSync('ed25519');
  const signed = derSequence(
    x509Version3Der,
    // The first byte keeps the serial number positive.
    encodeDer(0x02, fromHex('01'), randomBytes(15)),
    algorithm.id,
    issuer,
    derSequence(derTime(now - maxClockSkewMs), derTime(now + certificateLifetimeMs)),
    derSequence(
      ...roles.map((role) => encodeDer(0x31, derSequence(organizationOid, encodeDer(0x0c, Buffer.from(role))))),
    ),
    own.publicKey.export({ type: 'spki', format: 'der' }),
    clientExtensionsDer,
  );
  const signature = encodeDer(0x03, fromHex('00'), sign(algorithm.hash, signed, privateKey));
  const key = own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return {
    crt: toBase64(new X509Certificate(derSequence(signed, algorithm.id, signature)).toString()),
    key: toBase64(key.replaceAll('PRIVATE', 'ED25519 PRIVATE')),
  };
}
