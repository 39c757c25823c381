import { createPrivateKey, X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { signClientCertificate } from '../../source/config/client-certificate.ts';
import { parseClientCertificate } from '../../source/config/talosconfig.ts';
import { authorities, talosAuthorityByKind } from '../helpers/talos-authority.ts';

const decoded = (text: string): string => Buffer.from(text, 'base64').toString();

it.each([
  ['os', '2027-01-01T12:00:00Z', '2028-01-01T12:00:00Z'],
  ['etcd', '2049-06-01T00:00:00Z', '2050-06-01T00:00:00Z'],
] as const)('OpenSSL accepts what the CA %s signs on %s', async (name, now, end) => {
  const roles = ['os:reader', 'os:etcd:backup'];
  const { crt, key } = await signClientCertificate(authorities[name], roles, Date.parse(now));
  const authority = new X509Certificate(decoded(authorities[name].crt));
  const certificate = new X509Certificate(decoded(crt));
  expect(certificate.checkIssued(authority)).toBe(true);
  expect(certificate.verify(authority.publicKey)).toBe(true);
  expect(certificate.checkPrivateKey(createPrivateKey(decoded(key).replaceAll('ED25519 ', '')))).toBe(true);
  expect([certificate.ca, certificate.keyUsage]).toEqual([false, ['1.3.6.1.5.5.7.3.2']]);
  expect(parseClientCertificate(crt)).toEqual({ roles, notAfter: Date.parse(end) });
});

it.each([
  ['ed25519', authorities.os, 'ED25519 PRIVATE KEY', 'ED25519'],
  ['P-384', talosAuthorityByKind.p384, 'EC PRIVATE KEY', 'ecdsa-with-SHA384'],
  ['ML-DSA', talosAuthorityByKind.pqc, 'PRIVATE KEY', 'ML-DSA-65'],
])('gives the certificate a key of the same kind as a CA with %s', async (_, pair, label, signature) => {
  const { crt, key } = await signClientCertificate(pair, ['os:admin'], Date.parse('2027-01-01'));
  const authority = new X509Certificate(decoded(pair.crt));
  const certificate = new X509Certificate(decoded(crt));
  expect(certificate.verify(authority.publicKey)).toBe(true);
  expect(certificate.signatureAlgorithm).toBe(signature);
  expect(certificate.publicKey.asymmetricKeyType).toBe(authority.publicKey.asymmetricKeyType);
  expect(certificate.publicKey.asymmetricKeyDetails).toEqual(authority.publicKey.asymmetricKeyDetails);
  expect(decoded(key)).toContain(`-----BEGIN ${label}-----`);
  // talosctl reads only the short form of an ML-DSA key, its seed.
  expect(decoded(key)).toHaveLength(decoded(pair.key).length);
  expect(parseClientCertificate(crt)?.roles).toEqual(['os:admin']);
});

it('refuses to sign with a damaged or mismatched CA key', async () => {
  const withKey = (key: string) => signClientCertificate({ ...authorities.os, key }, ['os:admin'], 0);
  await expect(withKey('S0VZ')).rejects.toThrow('is not a valid certificate with a key');
  await expect(withKey(authorities.etcd.key)).rejects.toThrow('does not match its key');
});
