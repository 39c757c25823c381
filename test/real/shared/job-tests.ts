import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { callTargets } from '../../../source/kubernetes/probes/call-targets.ts';
import { readJobTargets } from '../../../source/kubernetes/probes/job-targets.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { addPod, podsPath } from '../helpers/kubelet.ts';
import type { RealKubernetes } from '../helpers/kubernetes.ts';
import { unhurried } from '../helpers/objects.ts';
import { lacksKubernetes } from '../helpers/programs.ts';
import { freePort } from '../helpers/server.ts';
import { takeSharedKubernetes } from './server.ts';

/** The proxy refuses loopback. Only the network namespace of `.ci/only-loopback` has another address that is ours. */
const ownAddress = networkInterfaces().nowhere?.find(({ family }) => family === 'IPv4')?.address;

describe.skipIf(lacksKubernetes)('the tests of jobs, on a real API server', () => {
  let cluster: RealKubernetes;
  beforeAll(async () => {
    cluster = await takeSharedKubernetes();
  });

  const addService = (name: string, spec: object = {}) =>
    cluster.must('POST', '/api/v1/namespaces/default/services', {
      metadata: { name },
      spec: { ports: [{ port: 443 }], ...spec },
    });

  /** It has no rules, so it refuses nothing. */
  function addWebhook(name: string, more: object = {}) {
    const clientConfig = { service: { namespace: 'default', name } };
    return cluster.must('POST', '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
      metadata: { name },
      webhooks: [
        { name: `${name}.hook.test`, clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'], ...more },
      ],
    });
  }

  async function listen(status: number, options: object = {}): Promise<number> {
    const pair = cluster.authority.server([]);
    const server = createServer({ cert: pair.certificate, key: pair.key, ...options }, (_, response) =>
      response.writeHead(status).end('text'),
    ).listen(0, ownAddress);
    onTestFinished(() => server.close().closeAllConnections());
    await once(server, 'listening');
    return (server.address() as AddressInfo).port;
  }

  async function tryAll(prefix: string) {
    const all = await readJobTargets(toAccess(cluster.kubeconfig, unhurried));
    const targets = all.targets.filter(({ name }) => name.startsWith(prefix));
    const results = await callTargets(toAccess(cluster.kubeconfig, { ...unhurried, silenceMs: 60_000 }), targets);
    return Object.fromEntries(targets.map(({ name }, at) => [name, results[at]]));
  }

  it('lists the required webhooks, the aggregated APIs and the load balancers', async () => {
    await Promise.all([
      addService('empty'),
      addService('public', { type: 'LoadBalancer' }),
      addService('alias', { type: 'ExternalName', externalName: 'hook.test' }),
      ...['empty', 'gone', 'alias'].map((name) => addWebhook(name)),
      addWebhook('optional', { failurePolicy: 'Ignore' }),
      cluster.must('POST', '/apis/apiregistration.k8s.io/v1/apiservices', {
        metadata: { name: 'v1.metrics.test' },
        spec: {
          ...{ group: 'metrics.test', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 },
          service: { namespace: 'default', name: 'gone' },
        },
      }),
    ]);
    const { targets, loadBalancers } = await readJobTargets(toAccess(cluster.kubeconfig, unhurried));
    expect(targets).toMatchObject([
      { name: 'alias.hook.test', backend: null, path: null },
      { name: 'empty.hook.test', backend: { state: 'no ready endpoint', changedAt: expect.any(Number) }, path: null },
      { name: 'gone.hook.test', backend: { state: 'missing' }, configuration: 'validatingwebhookconfiguration/gone' },
      { name: 'v1.metrics.test', kind: 'api', backend: { service: 'default/gone', state: 'missing' } },
    ]);
    expect(loadBalancers).toMatchObject({ services: [{ name: 'default/public', hasAddress: false }], metalLb: null });
  });

  it.skipIf(!ownAddress)('calls each kubelet through the API server', async () => {
    const ports = { fine: await listen(200), refusing: await listen(401), closed: await freePort() };
    for (const [name, Port] of Object.entries(ports))
      await cluster.must('POST', '/api/v1/nodes', {
        metadata: { name: `node-${name}` },
        status: {
          addresses: [{ type: 'InternalIP', address: ownAddress }],
          daemonEndpoints: { kubeletEndpoint: { Port } },
        },
      });
    expect(await tryAll('node-')).toEqual({
      'node-fine': { kind: 'ok' },
      'node-refusing': { kind: 'failed', error: 'text' },
      'node-closed': { kind: 'failed', error: expect.stringContaining('connection refused') },
    });
  });

  it.skipIf(!ownAddress)(
    'takes any response of a webhook for a success, and its demand for a certificate too',
    async () => {
      const strict = { requestCert: true, rejectUnauthorized: true };
      const ports = {
        'call-fine': await listen(404),
        'call-strict': await listen(200, strict),
        'call-closed': await freePort(),
      };
      for (const [name, port] of Object.entries(ports)) {
        await Promise.all([
          addService(name),
          addWebhook(name),
          addPod(cluster, { namespace: 'default', name, node: 'w1' }),
        ]);
        await cluster.must('PATCH', `${podsPath('default')}/${name}/status`, {
          status: { podIP: ownAddress, podIPs: [{ ip: ownAddress }] },
        });
        const targetRef = { kind: 'Pod', namespace: 'default', name };
        await cluster.must('POST', '/api/v1/namespaces/default/endpoints', {
          metadata: { name },
          subsets: [{ addresses: [{ ip: ownAddress, targetRef }], ports: [{ port }] }],
        });
        await cluster.must('POST', '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices', {
          metadata: { name, labels: { 'kubernetes.io/service-name': name } },
          ...{ addressType: 'IPv4', endpoints: [{ addresses: [ownAddress], targetRef }], ports: [{ port }] },
        });
      }
      expect(await tryAll('call-')).toEqual({
        'call-fine.hook.test': { kind: 'ok' },
        'call-strict.hook.test': { kind: 'ok' },
        'call-closed.hook.test': { kind: 'failed', error: expect.stringContaining('connection refused') },
      });
    },
  );
});
