import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect } from 'node:net';
import { createServer } from 'node:tls';
import { expect, it } from 'vitest';
import { fetchCertFingerprint } from '../../source/talosctl/maintenance.ts';

const read = (name: string) => readFileSync(`test/fixtures/tls/${name}`);

it('returns the SHA-256 of the public key, even if the server requests a client certificate', async () => {
  const server = createServer({ key: read('server.key'), cert: read('server.crt'), requestCert: true });
  server.on('tlsClientError', () => {}).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const dial = async () => connect(port, '127.0.0.1');
  const { signal } = new AbortController();
  const fingerprint = await fetchCertFingerprint('10.0.0.1', signal, dial);
  const key = new X509Certificate(read('server.crt')).publicKey.export({ type: 'spki', format: 'der' });
  const { createHash } = await import('node:crypto');
  expect(fingerprint).toBe(createHash('sha256').update(key).digest('base64'));
  server.close();
  await once(server, 'close');
  expect(await fetchCertFingerprint('10.0.0.1', signal, dial)).toBeNull();
});
