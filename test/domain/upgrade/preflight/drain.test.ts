import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodePlan } from '../../../../source/domain/preflight/plan.ts';
import type { KubernetesReport } from '../../../../source/domain/preflight/survey.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { commandWith, failedWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const nodes = ['ryzen', 'intel', 'm1mac'].map((name) => ({ name, cordoned: false, ready: true }));
const report: KubernetesReport = { nodes, evictable: { ryzen: 4, intel: 8 }, blocked: [] };

function check(kubernetes: Parameters<typeof surveyWith>[1], rest: Partial<NodePlan> = {}, input = makeInput()) {
  const own = { ...input, survey: surveyWith({}, kubernetes) };
  return runUpgradeCheck(
    'drain',
    own,
    makeDraft(own, ({ address }) => (address === '192.168.1.102' ? rest : {})),
  );
}

it('reports how many pods will be evicted', () => {
  expect(check({ kubernetes: ok(report) })).toMatchObject({
    status: 'passed',
    summary: 'nothing blocks it: 12 pods to evict, one node at a time',
  });
});

it.each([
  ['127.0.0.1', true, 'warning'],
  ['[::1]', true, 'warning'],
  ['127.0.0.1', false, 'passed'],
  ['192.168.1.100', true, 'passed'],
])('rates a drain through %s (forward mode: %s) as %s', (host, isForwarded, status) => {
  const clusterEndpoint = `https://${host}:6443`;
  const configuration = ok({ installImage: null, extraKernelArguments: [], clusterEndpoint, virtualAddresses: [] });
  const input = { ...makeInput(), isForwarded, survey: surveyWith({ configuration }, { kubernetes: ok(report) }) };
  expect(runUpgradeCheck('drain', input, makeDraft(input)).status).toBe(status);
});

it.each([
  ['127.0.0.1', 'blocked'],
  ['192.168.1.100', 'passed'],
])('rates a drain through %s behind proxy-url as %s', (host, status) => {
  const clusterEndpoint = `https://${host}:6443`;
  const configuration = ok({ installImage: null, extraKernelArguments: [], clusterEndpoint, virtualAddresses: [] });
  const survey = surveyWith({ configuration }, { kubernetes: ok(report) });
  const input = { ...makeInput(), hasProxyUrl: true, survey };
  expect(runUpgradeCheck('drain', input, makeDraft(input)).status).toBe(status);
});

it('warns for pods that no other node can take', () => {
  const nodes = report.nodes.map((node) => ({ ...node, cordoned: node.name !== 'intel' }));
  expect(said(check({ kubernetes: ok({ ...report, nodes }) })).join()).toContain(
    'on intel cannot run elsewhere: every other node is cordoned or not Ready',
  );
  const alone = { ...report, nodes: report.nodes.filter(({ name }) => name === 'intel') };
  expect(said(check({ kubernetes: ok(alone) })).join()).toContain('elsewhere: there is no other node');
});

const blocked = [
  { node: 'intel', pod: 'default/web-1', budget: 'default/web' },
  { node: 'elsewhere', pod: 'default/db-0', budget: 'default/db' },
];
const budgeted = { kubernetes: ok({ ...report, blocked }) };

it("blocks if a disruption budget would stall talosctl's drain, and names pod and budget", () => {
  expect(said(check(budgeted))).toEqual([
    'blocked',
    'blocked (overridable): default/web-1 on intel cannot be evicted now because of disruption budget default/web; the drain would time out after 300 s, with the new Talos installed but not booted [192.168.1.102]',
  ]);
  expect(check(budgeted, { part: 'at target' }).status).toBe('passed');
});

it('suggests a remedy for a pod with two budgets, which Kubernetes never evicts', () => {
  const both = [{ node: 'intel', pod: 'default/web-1', budget: 'default/a and default/b', isIrreversible: true }];
  expect(check({ kubernetes: ok({ ...report, blocked: both }) }).findings[0]?.remedy).toBe(
    'delete all but one of these budgets: Kubernetes never evicts a pod with several',
  );
});

it('shows the configured drain timeout, and only warns once overridden', () => {
  const { choices } = makeInput();
  const overrides = [{ check: 'drain', address: '192.168.1.102' }] as const;
  const typed = check(budgeted, {}, makeInput({ choices: { ...choices, drainTimeout: 900, overrides } }));
  expect(typed).toMatchObject({ status: 'warning', findings: [{ status: 'blocked', isOverridden: true }] });
  expect(typed.findings[0]?.reason).toContain('the drain would time out after 900 s,');
});

it('only warns of a blocked eviction on a node that drains itself', () => {
  const own = { command: commandWith('--wait'), from: 'v1.12.11' };
  expect(said(check(budgeted, own))).toEqual([
    'warning',
    'warning: default/web-1 on intel cannot be evicted now because of disruption budget default/web [192.168.1.102]',
  ]);
});

it('warns that pods stop with a node upgraded with --drain=false', () => {
  const undrained = { command: commandWith('--drain=false') };
  expect(said(check({ kubernetes: ok(report) }, undrained))).toEqual([
    'warning',
    'warning: intel is upgraded with --drain=false, so its 8 pods will stop with the node [192.168.1.102]',
  ]);
  expect(said(check({ kubernetes: ok({ ...report, evictable: { intel: 1 } }) }, undrained))[1]).toContain(
    'its 1 pod will stop with the node',
  );
  expect(check({ kubernetes: ok({ ...report, evictable: {} }) }, undrained).status).toBe('passed');
});

it('explains the effect of an unreachable Kubernetes API for each Talos version', () => {
  const own = { command: commandWith('--wait'), from: 'v1.12.11' };
  expect(said(check({ kubernetes: failedWith('connection refused', 'refused') }, own))).toEqual([
    'warning',
    'warning: the Kubernetes API cannot be reached from here (connection refused), so ryzen, m1mac will not be drained: pods stop with the node, and disruption budgets are ignored',
    'warning: the Kubernetes API cannot be reached from here (connection refused): the nodes (intel) drain themselves; unknown whether anything blocks that [192.168.1.102]',
  ]);
});

it('passes for a single node: there is nothing to drain to', () => {
  const input = makeInput({ nodes: [homelabNode('ryzen')] });
  expect(check({ kubernetes: failedWith('refused') }, {}, input)).toMatchObject({
    status: 'passed',
    summary: 'only one node, so pods have nowhere to move',
  });
  const own = makeDraft(input, () => ({ command: commandWith('--wait'), from: 'v1.12.11' }));
  expect(runUpgradeCheck('drain', input, own)).toMatchObject({
    status: 'passed',
    summary: 'only one node; it still drains itself, for up to 5 minutes',
  });
});

it('says that an older Talos stops a protected pod anyway if it drains the only node', () => {
  const blocked = [{ node: 'ryzen', pod: 'data/db-0', budget: 'data/db', isPermanent: true as const }];
  const kubernetes = ok({ ...report, nodes: nodes.slice(0, 1), blocked });
  const input = makeInput({ nodes: [homelabNode('ryzen')], survey: surveyWith({}, { kubernetes }) });
  const own = makeDraft(input, () => ({ command: commandWith('--wait'), from: 'v1.12.11' }));
  expect(runUpgradeCheck('drain', input, own)).toMatchObject({
    status: 'warning',
    summary: expect.stringContaining('Talos retries for up to 5 minutes, and then stops the pod with the node'),
  });
});

it('is skipped if there is no node to upgrade', () => {
  const input = makeInput({ survey: surveyWith({}, { kubernetes: loadingState }) });
  expect(
    runUpgradeCheck(
      'drain',
      input,
      makeDraft(input, () => ({ part: 'at target' })),
    ),
  ).toMatchObject({ status: 'skipped', summary: 'no node to upgrade' });
});

it('waits for the Kubernetes API, but warns if the cluster cannot be accessed at all', () => {
  expect(check({ kubernetes: loadingState })).toMatchObject({
    status: 'reading',
    summary: 'reading pods and disruption budgets',
  });
  expect(
    check(
      { kubernetes: loadingState },
      {},
      makeInput({ accessFailure: { kind: 'talosctl-missing', message: 'talosctl is missing', hint: null } }),
    ).status,
  ).toBe('warning');
});

it('does not pass if a registered node is missing from the Kubernetes node list', () => {
  const kubernetes = ok({
    nodes: [{ name: 'ryzen', cordoned: false, ready: true }],
    evictable: {},
    blocked: [],
  });
  const input = makeInput({
    nodes: [homelabNode('ryzen'), homelabNode('intel')],
    survey: surveyWith({}, { kubernetes }),
  });
  expect(said(runUpgradeCheck('drain', input, makeDraft(input)))).toEqual([
    'warning',
    'warning: could not check the pods of intel: Kubernetes does not list this node [192.168.1.102]',
  ]);
  const unregistered = makeInput({
    nodes: [homelabNode('ryzen'), homelabNode('intel', { kubernetes: null })],
    survey: surveyWith({}, { kubernetes }),
  });
  expect(runUpgradeCheck('drain', unregistered, makeDraft(unregistered)).status).toBe('passed');
});
