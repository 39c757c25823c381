import { expect, it } from 'vitest';
import { getLastValue, loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodeRecord } from '../../../../source/domain/cluster/nodes/node.ts';
import { failingContact, homelabNode, ok } from '../../../helpers/nodes.ts';
import { failedWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const report = (...nodes: readonly (readonly [name: string, ready: boolean])[]) =>
  surveyWith(
    {},
    {
      kubernetes: ok({
        nodes: nodes.map(([name, ready]) => ({ name, ready, cordoned: false })),
        evictable: {},
        blocked: [],
      }),
    },
  );

/** Kubernetes lists the registered nodes, all Ready. */
const check = (...nodes: readonly NodeRecord[]) => {
  const registered = nodes.filter(({ facts }) => facts.kubernetes.status !== 'ok' || facts.kubernetes.value);
  const names = registered.map((node) => [getLastValue(node.facts.hostname) ?? '', true] as const);
  const input = makeInput({ nodes, survey: report(...names) });
  return runUpgradeCheck('kubernetes', input, makeDraft(input));
};
const ryzen = homelabNode('ryzen');

it('passes with every node Ready', () => {
  expect(check(ryzen, homelabNode('intel'))).toMatchObject({
    status: 'passed',
    summary: 'every node is Ready',
  });
});

it('blocks on any NotReady node, upgraded or not, and uses its Kubernetes name in the remedy', () => {
  const nodes = [ryzen, homelabNode('intel', { kubernetes: { name: 'k8s-intel', ready: false, cordoned: false } })];
  const input = makeInput({ nodes, survey: report(['ryzen', true], ['k8s-intel', false]) });
  const result = runUpgradeCheck(
    'kubernetes',
    input,
    makeDraft(input, () => ({ part: 'left out' })),
  );
  expect(said(result)).toEqual(['blocked', 'blocked (overridable): intel is not Ready in Kubernetes [192.168.1.102]']);
  expect(result.findings[0]?.remedy).toBe(
    'find out why: kubectl describe node k8s-intel, or type intel to continue anyway',
  );
});

it('does not call a node unregistered if Kubernetes lists it', () => {
  const nodes = [ryzen, homelabNode('intel', { kubernetes: null })];
  const input = makeInput({ nodes, survey: report(['ryzen', true], ['intel', true]) });
  expect(runUpgradeCheck('kubernetes', input, makeDraft(input)).status).toBe('passed');
});

it('warns of an unregistered node, unless no node is registered', () => {
  expect(said(check(ryzen, homelabNode('intel', { kubernetes: null })))).toEqual([
    'warning',
    'warning: not registered in Kubernetes: intel [192.168.1.102]',
  ]);
  expect(check(homelabNode('intel', { kubernetes: null }))).toMatchObject({
    status: 'passed',
    summary: 'no node is registered in Kubernetes',
  });
});

it('gives one warning for all nodes whose Kubernetes state is unreadable', () => {
  const kubernetes = failedWith('not authorized', 'permission');
  expect(said(check(homelabNode('ryzen', { kubernetes }), homelabNode('intel', { kubernetes })))).toEqual([
    'warning',
    'warning: could not check the Kubernetes state of ryzen, intel: not authorized',
  ]);
});

it('does not trust the last known state of an unresponsive node', () => {
  const silent = homelabNode('intel', {}, { contact: failingContact(2) });
  expect(check(ryzen, silent).status).toBe('warning');
});

it("waits while a node's state is loading, but warns if the node does not respond", () => {
  expect(check(homelabNode('intel', { kubernetes: loadingState }))).toMatchObject({
    status: 'reading',
    summary: 'reading the Kubernetes state of intel',
  });
  const silent = homelabNode('intel', { kubernetes: loadingState }, { contact: failingContact(2) });
  expect(said(check(silent))).toEqual([
    'warning',
    'warning: could not check the Kubernetes state of intel: not responding [192.168.1.102]',
  ]);
});

it('allows overriding NotReady nodes, as in a cluster without a CNI', () => {
  const nodes = [homelabNode('ryzen', { kubernetes: { name: 'ryzen', ready: false, cordoned: false } })];
  const { choices } = makeInput();
  const typed = makeInput({
    nodes,
    choices: { ...choices, overrides: [{ check: 'kubernetes', address: '192.168.1.101' }] },
  });
  expect(check(...nodes).status).toBe('blocked');
  expect(runUpgradeCheck('kubernetes', typed, makeDraft(typed)).status).toBe('warning');
});

it('blocks if the Kubernetes API reports NotReady although the node reports Ready', () => {
  const input = makeInput({
    nodes: [ryzen, homelabNode('intel')],
    survey: report(['ryzen', true], ['intel', false]),
  });
  expect(said(runUpgradeCheck('kubernetes', input, makeDraft(input)))).toEqual([
    'blocked',
    'blocked (overridable): intel is not Ready in Kubernetes [192.168.1.102]',
  ]);
});

it('warns that nodes known only to Kubernetes are not checked or upgraded', () => {
  const input = makeInput({
    nodes: [ryzen],
    survey: report(['ryzen', true], ['w-7', true], ['w-8', false]),
  });
  expect(said(runUpgradeCheck('kubernetes', input, makeDraft(input)))).toEqual([
    'warning',
    'warning: Kubernetes has nodes that talos-tui does not know, so they are not checked or upgraded: w-7, w-8 (not Ready)',
  ]);
});

it("reports a renamed machine's old Node object as a duplicate, not as an unknown node", () => {
  const old = { name: 'old-ryzen', ready: false, cordoned: false, addresses: ['192.168.1.101'] };
  const nodes = [{ name: 'ryzen', ready: true, cordoned: false, addresses: ['192.168.1.101'] }, old];
  const survey = surveyWith({}, { kubernetes: ok({ nodes, evictable: {}, blocked: [] }) });
  const input = makeInput({ nodes: [ryzen], survey });
  const { findings } = runUpgradeCheck('kubernetes', input, makeDraft(input));
  expect(findings.map(({ reason }) => reason)).toEqual([
    'ryzen is in Kubernetes twice: old-ryzen is an earlier name of ryzen',
  ]);
  expect(findings[0]?.remedy).toMatch(/delete the old Node: talos-tui fix delete-node old-ryzen$/);
});
