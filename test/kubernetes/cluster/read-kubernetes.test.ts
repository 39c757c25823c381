import type { TLSSocket } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { healthy, json, nodesAre, read, status } from '../lab.ts';
import { report as disruptions, podObject } from '../objects.ts';

const report = { ...disruptions, placement: expect.any(Object) };

describe('reading the Kubernetes report', () => {
  it('fetches nodes, evictable pods and eviction blockers over mutual TLS', async () => {
    const subjects: string[] = [];
    const { port, requests } = await openApiServer((request, response) => {
      subjects.push(String((request.socket as TLSSocket).getPeerCertificate().subject.CN));
      expect(request.headers.authorization).toBeUndefined();
      healthy(request, response);
    });
    expect(await read(kubeconfigOf({ server: `https://127.0.0.1:${port}` }))).toEqual(report);
    expect(subjects).toEqual(Array(16).fill('admin'));
    expect(requests.toSorted()).toEqual([
      '/api/v1/namespaces?limit=250',
      '/api/v1/nodes?limit=250',
      '/api/v1/persistentvolumes?limit=250',
      '/api/v1/pods?limit=250&fieldSelector=status.phase%21%3DSucceeded%2Cstatus.phase%21%3DFailed',
      '/api/v1/resourcequotas?limit=250',
      '/api/v1/services?limit=250',
      '/apis',
      '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?limit=250',
      '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?limit=250',
      '/apis/apps/v1/daemonsets?limit=250',
      '/apis/apps/v1/deployments?limit=250',
      '/apis/apps/v1/replicasets?limit=250&labelSelector=%21pod-template-hash',
      '/apis/apps/v1/statefulsets?limit=250',
      '/apis/discovery.k8s.io/v1/endpointslices?limit=250',
      '/apis/policy/v1/poddisruptionbudgets?limit=250',
      '/apis/storage.k8s.io/v1/csidrivers?limit=250',
    ]);
  });

  it('uses the bearer token and the path prefix of the server URL', async () => {
    const { port, requests } = await openApiServer(
      (request, response) => {
        expect(request.headers.authorization).toBe('Bearer practice-token');
        request.url = request.url?.replace('/clusters/one', '') ?? '';
        healthy(request, response);
      },
      { certificate: null },
    );
    const server = `http://127.0.0.1:${port}/clusters/one/`;
    expect(await read(kubeconfigOf({ server, client: null, token: 'practice-token' }))).toEqual(report);
    expect(requests).toContain('/clusters/one/api/v1/nodes?limit=250');
  });

  it("verifies the certificate against the kubeconfig's TLS server name", async () => {
    const { port } = await openApiServer(healthy, { certificate: 'elsewhere' });
    const server = `https://127.0.0.1:${port}`;
    expect(await read(kubeconfigOf({ server, serverName: 'elsewhere.test' }))).toEqual(report);
  });

  it('takes an IP address as the TLS server name, if the certificate has it', async () => {
    const { port } = await openApiServer(healthy, { certificate: 'elsewhere' });
    const server = `https://127.0.0.1:${port}`;
    expect(await read(kubeconfigOf({ server, serverName: '192.0.2.1' }))).toEqual(report);
    await expect(read(kubeconfigOf({ server, serverName: '192.0.2.2' }))).rejects.toThrow(/certificate/);
  });

  it('follows pagination', async () => {
    const { port, requests } = await openApiServer((request, response) => {
      const url = new URL(request.url ?? '', 'http://api');
      if (url.pathname !== '/api/v1/pods') return healthy(request, response);
      const page = Number(url.searchParams.get('continue') ?? 0);
      const metadata = page < 2 ? { continue: String(page + 1), remainingItemCount: 1 } : { continue: '' };
      json(response, { metadata, items: [podObject({ name: `web-${page}` })] });
    });
    const { evictable } = await read(kubeconfigOf({ server: `https://127.0.0.1:${port}` }));
    expect(evictable).toEqual({ ryzen: 3, intel: 0 });
    const pages = requests.filter((path) => path.includes('/pods')).map((path) => path.split('continue=')[1]);
    expect(pages).toEqual([undefined, '1', '2']);
  });

  it('restarts a list once when its continue token has expired', async () => {
    let starts = 0;
    const { port } = await openApiServer(
      nodesAre((request, response) => {
        if (request.url?.includes('continue='))
          return status(response, 410, 'The provided continue parameter is too old');
        starts += 1;
        json(response, { metadata: { continue: starts === 1 ? 'old' : '' }, items: [] });
      }),
    );
    const { nodes } = await read(kubeconfigOf({ server: `https://127.0.0.1:${port}` }));
    expect({ nodes, starts }).toEqual({ nodes: [], starts: 2 });
  });

  it('treats null items as an empty list', async () => {
    const { port } = await openApiServer((_, response) => json(response, { items: null, groups: null }));
    const empty = {
      nodes: [],
      evictable: {},
      blocked: [],
      placement: { nodes: [], pods: [], slices: [], budgets: [] },
    };
    expect(await read(kubeconfigOf({ server: `https://127.0.0.1:${port}` }))).toEqual(empty);
  });

  it('strips control characters', async () => {
    const hostile = '\u001b]0;owned\u0007\u001b[2Jry\u202ezen\n';
    const { port } = await openApiServer((request, response) => {
      if (request.url === '/apis') return healthy(request, response);
      if (!request.url?.includes('/pods')) {
        return json(response, { items: [{ metadata: { name: hostile, namespace: hostile }, spec: {} }] });
      }
      json(response, { items: [podObject({ name: hostile, node: hostile })] });
    });
    const answer = await read(kubeconfigOf({ server: `https://127.0.0.1:${port}` }));
    expect(answer).toEqual({
      nodes: [{ name: 'ryzen', cordoned: false, ready: false }],
      drivers: ['ryzen'],
      placement: {
        nodes: [expect.objectContaining({ name: 'ryzen' })],
        pods: [expect.objectContaining({ name: expect.stringMatching(/^[\w-]+.ryzen$/), node: 'ryzen' })],
        slices: [{ id: 'ryzen/ryzen', service: null, endpoints: [] }],
        budgets: [expect.objectContaining({ namespace: 'ryzen' })],
      },
      evictable: { ryzen: 1 },
      blocked: [],
    });
  });
});
