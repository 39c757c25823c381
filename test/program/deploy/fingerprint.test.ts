import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readFingerprintLocally } from '../../../source/program/deploy/fingerprint.ts';

it('asks for a fingerprint through HTTPS_PROXY, as talosctl does', async () => {
  const targets: unknown[] = [];
  const proxy = createServer().on('connect', ({ url }, client) => {
    targets.push(url);
    client.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    vi.unstubAllEnvs();
    proxy.close();
  });
  vi.stubEnv('HTTPS_PROXY', `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`);
  expect(await readFingerprintLocally('192.0.2.4', new AbortController().signal)).toBeNull();
  expect(targets).toEqual(['192.0.2.4:50000']);
});
