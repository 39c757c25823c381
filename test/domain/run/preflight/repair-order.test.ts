import { expect, it } from 'vitest';
import { buildPowerPlan } from '../../../../source/domain/power/make-power-plan.ts';
import { buildPowerRunPlan } from '../../../../source/domain/run/plan-run.ts';
import { controlPlanes, makeInput } from '../../../helpers/plans.ts';

/** The steps from v1.36.2 to another version, while the API servers of these nodes are down. */
function stepsTo(to: string, repairs: readonly string[]): readonly string[] | undefined {
  const read = makeInput({ nodes: controlPlanes(3) });
  const differences = [
    ['cluster', 'apiServer', 'image'],
    ['machine', 'kubelet', 'image'],
  ].map((path) => ({
    kind: 'v1alpha1',
    name: null,
    path,
    node: 'a/b:v1.36.2',
    folder: `a/b:${to}`,
    isSecret: false,
  }));
  const standing = { kind: 'ready', change: { differences, lines: [], notes: [], method: 'trial' } } as const;
  const addresses = read.nodes.map(({ address }) => address);
  const changes = Object.fromEntries(addresses.map((address) => [address, standing]));
  const input = { ...read, survey: { ...read.survey, changes, repairs } };
  const task = { kind: 'apply', source: 'upgrade', trial: 300, kubernetes: true, upgrade: { to } } as const;
  const plan = buildPowerPlan(input, { task, addresses, overrides: [] });
  return buildPowerRunPlan(plan, input, { soak: 0, gateCommand: null, gateRetries: 0 })?.nodes.map(
    ({ name, task: step }) => `${name} ${step?.kind === 'apply' && step.upgrade?.part}`,
  );
}

it('a repair starts with the API server that is down, even on the etcd leader', () => {
  expect(stepsTo('v1.36.3', [])?.[2]).toBe('cp-1 kube-apiserver');
  expect(stepsTo('v1.36.3', ['10.0.0.1'])?.slice(0, 3)).toEqual([
    'cp-1 kube-apiserver',
    'cp-2 kube-apiserver',
    'cp-3 kube-apiserver',
  ]);
});

it('a patch downgrade also starts with the broken API server, and does the others last', () => {
  expect(stepsTo('v1.36.1', ['10.0.0.3'])).toEqual([
    'cp-3 kube-apiserver',
    'cp-3 kubelet',
    'cp-2 kubelet',
    'cp-1 kubelet',
    'cp-2 kube-apiserver',
    'cp-1 kube-apiserver',
  ]);
});
