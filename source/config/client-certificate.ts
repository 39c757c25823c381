import { createPrivateKey, generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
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

const yearMs = 365 * 86_400_000;
/** The certificate is backdated, so that a node whose clock is slightly behind accepts it immediately. */
const skewMs = 5 * 60_000;

/** Encodes one DER value. Two length bytes are enough for anything in a certificate. */
function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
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

const hex = (text: string): Buffer => Buffer.from(text, 'hex');
const sequence = (...parts: readonly Uint8Array[]): Buffer => der(0x30, ...parts);
const oid = (id: string): Buffer => der(0x06, hex(id));
const version3 = der(0xa0, hex('020102'));
const organization = oid('55040a');
const extensions = der(
  0xa3,
  sequence(
    // The critical key usage extension allows digital signatures.
    sequence(oid('551d0f'), hex('0101ff'), der(0x04, hex('03020780'))),
    // The extended key usage extension allows client authentication.
    sequence(oid('551d25'), der(0x04, sequence(oid('2b06010505070302')))),
  ),
);

/** The CA's key type selects the algorithm. Talos generates Ed25519 keys, but also accepts the others. */
const algorithms: Readonly<Record<string, { readonly id: Buffer; readonly hash: string | null }>> = {
  ed25519: { id: sequence(oid('2b6570')), hash: null },
  ec: { id: sequence(oid('2a8648ce3d040302')), hash: 'sha256' },
  rsa: { id: sequence(oid('2a864886f70d01010b'), der(0x05)), hash: 'sha256' },
};

/** The year has two digits until 2049. */
function time(ms: number): Buffer {
  const text = new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '');
  return text < '2050' ? der(0x17, Buffer.from(text.slice(2))) : der(0x18, Buffer.from(text));
}

function getSubjectDer({ raw }: X509Certificate): Buffer {
  const fields = splitDerSequence(splitDerSequence(raw)[0] ?? raw);
  // The version is optional. Serial number, algorithm, issuer and validity come before the subject.
  return fields[fields[0]?.[0] === 0xa0 ? 5 : 4] ?? sequence();
}

const encoded = (pem: string): string => Buffer.from(pem).toString('base64');

/** @throws AppError `configuration`, whose message never contains any part of the key */
function openAuthority({ crt, key }: TalosKeyPair) {
  const refused = (reason: string): AppError =>
    new AppError('configuration', `the Talos CA in these secrets ${reason}`, 'Use an intact copy of the secrets.');
  let certificate: X509Certificate;
  let privateKey: KeyObject;
  try {
    certificate = new X509Certificate(Buffer.from(crt, 'base64'));
    // Talos writes an ordinary PKCS #8 key with a non-standard PEM label.
    privateKey = createPrivateKey(Buffer.from(key, 'base64').toString().replaceAll('ED25519 PRIVATE', 'PRIVATE'));
  } catch {
    throw refused('is not a valid certificate with a key');
  }
  const algorithm = algorithms[privateKey.asymmetricKeyType ?? ''];
  if (!algorithm) throw refused('has an unsupported type of key');
  if (!certificate.checkPrivateKey(privateKey)) throw refused('does not match its key');
  return { issuer: getSubjectDer(certificate), privateKey, algorithm };
}

/**
 * Creates a key and a certificate for these roles, valid for a year.
 * @param now - the current time in ms since the epoch
 * @throws AppError `configuration` if the CA cannot sign
 */
export function signClientCertificate(authority: TalosKeyPair, roles: readonly string[], now: number): TalosKeyPair {
  const { issuer, privateKey, algorithm } = openAuthority(authority);
  const own = generateKeyPairSync('ed25519');
  const signed = sequence(
    version3,
    // The first byte keeps the serial number positive.
    der(0x02, hex('01'), randomBytes(15)),
    algorithm.id,
    issuer,
    sequence(time(now - skewMs), time(now + yearMs)),
    sequence(...roles.map((role) => der(0x31, sequence(organization, der(0x0c, Buffer.from(role)))))),
    own.publicKey.export({ type: 'spki', format: 'der' }),
    extensions,
  );
  const signature = der(0x03, hex('00'), sign(algorithm.hash, signed, privateKey));
  const key = own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return {
    crt: encoded(new X509Certificate(sequence(signed, algorithm.id, signature)).toString()),
    key: encoded(key.replaceAll('PRIVATE', 'ED25519 PRIVATE')),
  };
}
