import { expect, it } from 'vitest';
import { loadingState } from '../../../../source/domain/base/loaded.ts';
import type { NodePlan } from '../../../../source/domain/preflight/plan.ts';
import { homelabNode, ok } from '../../../helpers/nodes.ts';
import { commandWith, failedWith, makeDraft, makeInput, said, surveyWith } from './homelab.ts';
import { runUpgradeCheck } from './run-check.ts';

const cordoned = homelabNode('intel', { kubernetes: { name: 'k8s-intel', ready: true, cordoned: true } });
const ryzen = homelabNode('ryzen');

function check(rest: Partial<NodePlan>) {
  const input = makeInput({ nodes: [ryzen, cordoned] });
  return runUpgradeCheck(
    'cordons',
    input,
    makeDraft(input, (node) => (node === cordoned ? rest : {})),
  );
}

it('does not pass a node whose Node neither Talos nor Kubernetes has reported', () => {
  const nodes = [ryzen, homelabNode('intel', { kubernetes: null })];
  const input = makeInput({ nodes, survey: surveyWith({}, { kubernetes: failedWith('timed out') }) });
  expect(runUpgradeCheck('cordons', input, makeDraft(input)).status).toBe('warning');
});

it('passes where no node is cordoned', () => {
  const input = makeInput();
  expect(runUpgradeCheck('cordons', input, makeDraft(input))).toMatchObject({
    status: 'passed',
    summary: 'no node is cordoned',
  });
});

it.each<{ name: string; rest: Partial<NodePlan>; reason: string; remedy: string | null }>([
  {
    name: 'that cannot be drained',
    rest: { command: commandWith('--drain=false') },
    reason: 'intel is cordoned, and stays cordoned [192.168.1.102]',
    remedy: 'to let pods return: kubectl uncordon k8s-intel',
  },
  {
    name: 'that is drained',
    rest: { command: commandWith('--wait'), from: 'v1.12.11' },
    reason:
      'intel is cordoned; it is drained and stays cordoned, so pods that can run only there stay down [192.168.1.102]',
    remedy: 'to let pods return: kubectl uncordon k8s-intel',
  },
  {
    name: 'not upgraded',
    rest: { part: 'left out' },
    reason: 'cordoned, and stays cordoned: intel; evicted pods cannot move there [192.168.1.102]',
    remedy: null,
  },
])('warns about a cordoned node: $name', ({ rest, reason, remedy }) => {
  const result = check(rest);
  expect(said(result)).toEqual(['warning', `warning: ${reason}`]);
  expect(result.findings[0]?.remedy).toBe(remedy);
});

it('finds a cordon that only the Kubernetes API reports', () => {
  const nodes = [{ name: 'intel', cordoned: true, ready: true }];
  const input = makeInput({
    nodes: [homelabNode('intel', { kubernetes: failedWith('no response') })],
    survey: surveyWith({}, { kubernetes: ok({ nodes, evictable: {}, blocked: [] }) }),
  });
  expect(runUpgradeCheck('cordons', input, makeDraft(input)).findings).toHaveLength(2);
});

it('waits while the cordon state is loading, and warns if loading fails', () => {
  const of = (kubernetes: typeof loadingState) => {
    const input = makeInput({ nodes: [homelabNode('intel', { kubernetes })] });
    return said(runUpgradeCheck('cordons', input, makeDraft(input)));
  };
  expect(of(loadingState)).toEqual(['reading']);
  expect(of(failedWith('no response'))).toEqual([
    'warning',
    'warning: could not check the cordon of intel: no response [192.168.1.102]',
  ]);
});

it('warns that a node left cordoned by an interrupted run will be drained again', () => {
  const input = makeInput();
  const { survey } = input;
  const [first] = input.nodes;
  const left = { ...input, survey: { ...survey, ownCordons: [first?.address ?? ''] } };
  expect(said(runUpgradeCheck('cordons', left, makeDraft(left)))).toEqual([
    'warning',
    expect.stringContaining('is still cordoned from an interrupted run; it will be drained again'),
  ]);
});
