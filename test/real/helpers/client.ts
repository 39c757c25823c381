import type { IncomingHttpHeaders } from 'node:http';
import { type Agent, request } from 'node:https';
import { json } from 'node:stream/consumers';
import { stringify } from 'yaml';
import type { KeyPair } from './certificates.ts';

/** Where an API server is, and who asks it. */
export interface Access {
  readonly url: string;
  /** The CA's certificate. */
  readonly authority: string;
  readonly user: KeyPair;
  /** Without it, each request has its own connection. */
  readonly agent?: Agent | undefined;
}

export interface RawAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** null if it is not JSON. */
  readonly body: unknown;
}

/** One request that shares no code with the client under test. A PATCH is a merge patch. */
export function rawRequest(access: Access, method: string, path: string, body?: object): Promise<RawAnswer> {
  const { url, authority: ca, user } = access;
  const headers = { 'content-type': `application/${method === 'PATCH' ? 'merge-patch+json' : 'json'}` };
  const options = { method, headers, ca, cert: user.certificate, key: user.key, agent: access.agent ?? false };
  return new Promise((resolve, reject) => {
    request(`${url}${path}`, options, async (response) => {
      const value = await json(response).catch(() => null);
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body: value });
    })
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
}

const encoded = (text: string): string => Buffer.from(text).toString('base64');

/**
 * A kubeconfig in the form in which Talos writes it.
 * @param cluster - more fields of its cluster, e.g. `tls-server-name`
 */
export function realKubeconfig({ url, authority, user }: Access, cluster: object = {}): string {
  const server = { server: url, 'certificate-authority-data': encoded(authority), ...cluster };
  const keys = { 'client-certificate-data': encoded(user.certificate), 'client-key-data': encoded(user.key) };
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'real', cluster: server }],
    users: [{ name: 'user@real', user: keys }],
    contexts: [{ name: 'user@real', context: { cluster: 'real', namespace: 'default', user: 'user@real' } }],
    'current-context': 'user@real',
  });
}
