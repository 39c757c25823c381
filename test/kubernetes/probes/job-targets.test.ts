import { describe, expect, it } from 'vitest';
import type { JobTarget } from '../../../source/domain/doctor/jobs/job-tests.ts';
import { exclusionLabel } from '../../../source/domain/doctor/jobs/load-balancers.ts';
import { callTargets } from '../../../source/kubernetes/probes/call-targets.ts';
import { readJobTargets } from '../../../source/kubernetes/probes/job-targets.ts';
import { toAccess } from '../../helpers/api-access.ts';
import { type Answer, kubeconfigOf, openApiServer } from '../../helpers/api-server.ts';
import { type ApiObject, apiObject, serveObjects } from '../../helpers/storage-objects.ts';
import { json, status } from '../lab.ts';

const limits = { signal: new AbortController().signal, timeoutMs: 15_000 };

async function open(answer: Answer): Promise<string> {
  const { port } = await openApiServer(answer, { certificate: null });
  return kubeconfigOf({ server: `http://127.0.0.1:${port}`, client: null, token: 'token' });
}

describe('MetalLB', () => {
  const service = apiObject(
    'v1',
    'Service',
    'apps/web',
    { spec: { type: 'LoadBalancer' }, status: { loadBalancer: { ingress: [{ ip: '192.168.1.200' }] } } },
    { annotations: { 'metallb.io/ip-allocated-from-pool': 'lan' } },
  );
  const labelled = apiObject('v1', 'Node', 'ryzen', {}, { labels: { [exclusionLabel]: '' } });
  const read = async (...objects: readonly ApiObject[]) =>
    (await readJobTargets(toAccess(await open(serveObjects([service, labelled, ...objects])), limits))).loadBalancers
      .metalLb;

  it.each([
    ['ryzen', 'v0.14.9', [], true],
    ['intel', 'v0.14.9', [], false],
    ['ryzen', 'v0.13.12', [], false],
    ['ryzen', 'main', [], false],
    ['ryzen', 'v0.15.2', ['--ignore-exclude-lb'], false],
  ])('skips the node %s with %s and the flags %j: %s', async (nodeName, tag, args, isExcluded) => {
    const containers = [{ image: `quay.io/metallb/speaker:${tag}`, args }];
    const metalLb = await read(apiObject('v1', 'Pod', 'metallb-system/speaker', { spec: { nodeName, containers } }));
    expect(metalLb?.speakers[0]).toEqual({ node: nodeName, isExcluded });
  });

  it.each([
    [{ ipAddressPools: ['lan'] }, []],
    [{}, []],
    [{ ipAddressPools: ['dmz'], ipAddressPoolSelectors: [{}] }, []],
    [{ ipAddressPools: ['dmz'] }, ['lan']],
  ])('with the advertisement %j leaves the pools %j silent', async (spec, silentPools) => {
    const own = (kind: string, rest = {}) => apiObject('metallb.io/v1beta1', kind, 'metallb-system/lan', rest);
    expect(await read(own('IPAddressPool'), own('L2Advertisement', { spec }))).toMatchObject({ silentPools });
  });
});

describe('a call', () => {
  const call = async (kind: JobTarget['kind'], answer: Answer, silenceMs = 15_000) => {
    const target = { kind, name: 'a', path: '/target' } as JobTarget;
    return callTargets(toAccess(await open(answer), { ...limits, silenceMs }), [target]);
  };
  const refuse =
    (code: number, headers: Record<string, string> = { 'audit-id': '1' }): Answer =>
    (_, response) =>
      status(response.setHeaders(new Map(Object.entries(headers))), code, 'no');

  it.each([
    ['kubelet', 'an error of the API server', refuse(500), 'failed'],
    ['kubelet', 'a missing permission', refuse(403), 'unknown'],
    ['kubelet', 'an error of a load balancer', refuse(503, {}), 'unknown'],
    ['webhook', 'a missing permission', refuse(403), 'unknown'],
    ['api', 'an unavailable service', refuse(503), 'failed'],
    ['api', 'a busy API server', refuse(429), 'unknown'],
  ] as const)('to a %s with %s is judged', async (kind, _, answer, expected) => {
    expect(await call(kind, answer)).toMatchObject([{ kind: expected }]);
  });

  it('fails after a silence only if the API server itself responds', async () => {
    const onlyVersion =
      (code: number): Answer =>
      ({ url }, response) =>
        url === '/version' && json(response, {}, code);
    expect(await call('api', onlyVersion(200), 50)).toEqual([
      { kind: 'failed', error: 'no response within 0.05 s', isSilent: true },
    ]);
    await expect(call('api', onlyVersion(500), 50)).rejects.toThrow();
  });
});
