import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { parseApiConnection } from '../../../source/kubernetes/kubeconfig/kubeconfig.ts';
import { kubeconfigOf } from '../../helpers/api-server.ts';
import { failureOf } from '../lab.ts';

const server = 'https://127.0.0.1:6443';
const secret = 'bm90LWEtc2VjcmV0';

const failure = (text: string) => failureOf(Promise.resolve().then(() => parseApiConnection(text)));

function changed(change: (file: Record<string, unknown>) => object): string {
  return stringify(
    change({
      clusters: [{ name: 'c', cluster: { server } }],
      users: [{ name: 'u', user: { token: secret } }],
      contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
      'current-context': 'x',
    }),
  );
}

describe('parseApiConnection', () => {
  it("reads the server and the client certificate's expiry from a Talos kubeconfig", () => {
    const { url, tls, token, certificateNotAfter } = parseApiConnection(kubeconfigOf({ server }));
    expect({ host: url.host, serverName: tls?.serverName, token }).toEqual({
      host: '127.0.0.1:6443',
      serverName: null,
      token: null,
    });
    expect(new Date(certificateNotAfter ?? 0).getUTCFullYear()).toBeGreaterThan(2100);
  });

  it('parses the recorded output of talosctl 1.13.3', () => {
    const path = '../../fixtures/talosctl/v1.13.3/healthy/kubeconfig-merge-false-n-192.168.1.101.json';
    const text = readFileSync(new URL(path, import.meta.url), 'utf8');
    const { stdout } = JSON.parse(text) as { readonly stdout: string };
    const { url, certificateNotAfter } = parseApiConnection(stdout);
    expect(url.href).toBe('https://127.0.0.1:6443/');
    expect(certificateNotAfter).toBe(Date.parse('2027-11-23T04:58:21Z'));
  });

  it('supports a TLS server name, and plain HTTP on loopback addresses', () => {
    const text = kubeconfigOf({ server, serverName: 'kubernetes.default' });
    expect(parseApiConnection(text).tls?.serverName).toBe('kubernetes.default');
    for (const local of ['http://127.0.0.1:8080', 'http://127.3.2.1:1', 'http://[::1]:8080']) {
      expect(parseApiConnection(kubeconfigOf({ server: local })).tls).toBeNull();
    }
  });

  it.each([
    ['is empty', '\n'],
    ['is larger than 1 MiB', `token: ${'x'.repeat(1024 * 1024)}`],
    ['is not valid YAML', `token: "${secret}`],
    ['is not valid YAML', `a: &a [${secret}]\nb: *nobody`],
    ['has a wrong format', `- ${secret}`],
    ['has a wrong format', changed((file) => ({ ...file, users: secret }))],
    [
      'has a wrong format',
      changed((file) => ({
        ...file,
        users: [{ name: 'u', user: { 'client-certificate-data': `***${secret}` } }],
      })),
    ],
    ['has no complete current context', changed((file) => ({ ...file, 'current-context': secret }))],
    ['has no complete current context', changed((file) => ({ ...file, users: [] }))],
    [
      'has neither a client certificate nor a token',
      changed((file) => ({ ...file, users: [{ name: 'u', user: { username: secret } }] })),
    ],
    [
      'has a proxy-url that is not an http, https or socks5 URL',
      kubeconfigOf({ server: 'https://127.0.0.1', proxy: `ftp://u:${secret}@127.0.0.1` }),
    ],
    [
      'needs a login program (exec), and talos-tui never runs a program that a node names',
      changed((file) => ({ ...file, users: [{ name: 'u', user: { exec: { command: secret } } }] })),
    ],
    [
      'has certificates or a key that cannot be read',
      changed((file) => ({
        ...file,
        users: [{ name: 'u', user: { 'client-certificate-data': secret, 'client-key-data': secret } }],
      })),
    ],
    [
      'has an invalid token',
      changed((file) => ({ ...file, users: [{ name: 'u', user: { token: `${secret}\r\nX: y` } }] })),
    ],
    ['has a server URL without https', kubeconfigOf({ server: `file:///${secret}` })],
    ['has a server URL without https', kubeconfigOf({ server: secret })],
    ['has a password in its server URL', kubeconfigOf({ server: `https://u:${secret}@127.0.0.1` })],
    ['has a server without TLS, to which no credentials are sent', kubeconfigOf({ server: 'http://192.0.2.1:8080' })],
    ['has a server without TLS, to which no credentials are sent', kubeconfigOf({ server: 'http://localhost:8080' })],
  ])('reports that the kubeconfig %s, without quoting its content', async (expected, text) => {
    const { kind, message, hint, cause } = await failure(text);
    expect({ kind, message, cause }).toEqual({
      kind: 'configuration',
      message: `the kubeconfig ${expected}`,
      cause: undefined,
    });
    expect(`${message}${hint}`).not.toContain(secret);
  });
});
