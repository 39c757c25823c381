import { generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto';

/** One DER value. Node.js reads certificates but makes none, and openssl is not on every machine. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const { length } = body;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length & 255];
  return Buffer.concat([Buffer.from([tag, ...size]), body]);
}

const sequence = (...parts: readonly Buffer[]): Buffer => der(0x30, ...parts);
const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
const oid = (digits: string): Buffer => der(0x06, hex(digits));
const attribute = (type: string, value: string): Buffer =>
  der(0x31, sequence(oid(type), der(0x0c, Buffer.from(value))));
const extension = (type: string, value: Buffer): Buffer => sequence(oid(type), der(0x04, value));
const time = (at: number): Buffer =>
  der(0x17, Buffer.from(`${new Date(at).toISOString().replace(/\D/g, '').slice(2, 14)}Z`));

// The object identifiers of RFC 5280.
const commonName = '550403';
const organization = '55040a';
const basicConstraints = '551d13';
const subjectAltName = '551d11';
const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'));

const dayMs = 86_400_000;

/** In PEM. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

interface Issuer {
  readonly name: Buffer;
  readonly key: KeyObject;
}

/** @param issuer - null for a certificate that signs itself */
function certify(name: Buffer, extensions: readonly Buffer[], issuer: Issuer | null) {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const content = sequence(
    der(0xa0, der(0x02, hex('02'))),
    der(0x02, hex('01'), randomBytes(8)),
    ecdsaWithSha256,
    issuer?.name ?? name,
    sequence(time(Date.now() - dayMs), time(Date.now() + dayMs)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  const signature = der(0x03, hex('00'), sign('sha256', content, issuer?.key ?? privateKey));
  const lines = sequence(content, ecdsaWithSha256, signature)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return {
    privateKey,
    certificate: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`,
    key: privateKey.export({ type: 'sec1', format: 'pem' }).toString(),
  };
}

export interface Authority {
  readonly certificate: string;
  /** For 127.0.0.1 and these names. */
  readonly server: (names: readonly string[]) => KeyPair;
  /** Kubernetes reads the user and the group from it. */
  readonly client: (user: string, group: string) => KeyPair;
}

/** A throw-away CA. Its certificates are valid for a day. */
export function createAuthority(): Authority {
  const name = sequence(attribute(organization, 'kubernetes'));
  const own = certify(name, [extension(basicConstraints, sequence(der(0x01, hex('ff'))))], null);
  const issuer = { name, key: own.privateKey };
  const notAnAuthority = extension(basicConstraints, sequence());
  return {
    certificate: own.certificate,
    server(names) {
      const all = sequence(der(0x87, hex('7f000001')), ...names.map((one) => der(0x82, Buffer.from(one))));
      const subject = sequence(attribute(commonName, 'kube-apiserver'));
      return certify(subject, [notAnAuthority, extension(subjectAltName, all)], issuer);
    },
    client: (user, group) =>
      certify(sequence(attribute(organization, group), attribute(commonName, user)), [notAnAuthority], issuer),
  };
}
