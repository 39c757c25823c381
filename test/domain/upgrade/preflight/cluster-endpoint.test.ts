import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { PlanInput } from '../../../../source/domain/preflight/plan.ts';
import { ok } from '../../../helpers/nodes.ts';
import { failedWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const at = (clusterEndpoint: string | null) =>
  ok({ installImage: null, extraKernelArguments: [], clusterEndpoint, virtualAddresses: [] });

function check(rest: Partial<PlanInput>) {
  const input = makeInput(rest);
  return runUpgradeCheck('cluster-endpoint', input, makeDraft(input));
}
const with_ = (clusterEndpoint: string | null, rest: Partial<PlanInput> = {}) =>
  check({ survey: surveyWith({ configuration: at(clusterEndpoint) }), ...rest });

it('passes for an address that is not one of the nodes being upgraded', () => {
  expect(with_('https://192.168.1.200:6443')).toMatchObject({
    status: 'passed',
    summary: '192.168.1.200 is not one of the nodes being upgraded',
  });
});

it.each(['https://192.168.1.101:6443', 'https://10.9.9.1:6443', 'https://RYZEN:6443'])(
  'warns if the endpoint %s points to a node being upgraded',
  (endpoint) => {
    const memberAddresses = [['192.168.1.101', '10.9.9.1'], ['192.168.1.102']];
    expect(said(with_(endpoint, { memberAddresses }))).toEqual([
      'warning',
      'warning: ryzen is the cluster endpoint: kubectl fails while it is down [192.168.1.101]',
    ]);
  },
);

it("passes if the endpoint's node is not being upgraded", () => {
  const input = makeInput({ survey: surveyWith({ configuration: at('https://192.168.1.101:6443') }) });
  const draft = makeDraft(input, ({ address }) => (address.endsWith('101') ? { part: 'at target' } : {}));
  expect(runUpgradeCheck('cluster-endpoint', input, draft).status).toBe('passed');
});

it('is skipped without waiting for data if no node is upgraded', () => {
  const input = makeInput({ survey: surveyWith({ configuration: loadingState }) });
  const draft = makeDraft(input, () => ({ part: 'at target' }));
  expect(runUpgradeCheck('cluster-endpoint', input, draft)).toMatchObject({
    status: 'skipped',
    summary: 'no node to upgrade',
  });
});

it('warns for a host name, without resolving it', () => {
  expect(said(with_('https://k8s.example.com:6443'))).toEqual([
    'warning',
    'warning: could not check the cluster endpoint k8s.example.com, a host name: if it points to only one node, kubectl fails while that node is down',
  ]);
});

it("waits until any one node's configuration has been read", () => {
  const one = {
    '192.168.1.101': {},
    '192.168.1.102': { configuration: loadingState },
    '192.168.1.103': { configuration: failedWith('x') },
  };
  expect(check({ survey: surveyWith(one) }).status).toBe('passed');
  expect(check({ survey: surveyWith({ configuration: loadingState }) }).status).toBe('reading');
});

it('warns if the endpoint is unreadable or not configured', () => {
  expect(said(check({ survey: surveyWith({ configuration: failedWith('not authorized', 'permission') }) }))).toEqual([
    'warning',
    'warning: could not check the cluster endpoint in the machine configuration of ryzen, intel, m1mac: not authorized',
  ]);
  expect(said(with_(null))).toEqual([
    'warning',
    'warning: could not check the cluster endpoint: no machine configuration contains it',
  ]);
});
