import { describe, expect, it } from 'vitest';
import { type Loaded, loadingState } from '../../../source/domain/base/loaded.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import type { Finding, MachineConfigSummary } from '../../../source/domain/preflight/survey.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, readSurvey } from '../../helpers/plans.ts';

const address = '10.0.0.2';
const plain = { installImage: null, extraKernelArguments: [], clusterEndpoint: null, virtualAddresses: [] };
const inputWith = (configuration: Loaded<MachineConfigSummary>) =>
  makeInput({
    nodes: controlPlanes(3),
    surveys: { [address]: readSurvey({ configuration }) },
    choices: { target: { version: 'v1.13.9', image: null } },
  });
const planOf = (task: PowerTask, configuration: Loaded<MachineConfigSummary>) =>
  buildPowerPlan(inputWith(configuration), { task, addresses: [address], overrides: [] });
const said = ({ checks }: { readonly checks: readonly { readonly findings: readonly Finding[] }[] }) =>
  checks.flatMap(({ findings }) => findings.map(({ status, reason }) => `${status}: ${reason}`)).join('\n');

const reboot = { kind: 'reboot', mode: 'default', drain: true } as const;
const reset = {
  kind: 'reset',
  graceful: true,
  reboot: true,
  wipeMode: 'all',
  userDisks: [],
  snapshot: false,
} as const;

describe.each([
  ['staged', /warning: cp-2 has a staged configuration/],
  ['trial', /warning: cp-2 has a configuration in try mode/],
] as const)('a pending %s configuration', (pending, words) => {
  const configuration = ok({ ...plain, pending });

  it('causes a warning before an upgrade', () => {
    expect(said(buildUpgradePlan(inputWith(configuration)))).toMatch(words);
  });

  it.each<PowerTask>([
    reboot,
    { kind: 'shutdown', force: false },
    { kind: 'rollback' },
    { ...reset, labels: ['EPHEMERAL'] },
  ])('causes a warning before a $kind', (task) => {
    expect(said(planOf(task, configuration))).toMatch(words);
  });

  it('causes no warning before a reset that wipes it', () => {
    expect(said(planOf({ ...reset, labels: [] }, configuration))).not.toMatch(words);
  });
});

it('a reboot waits for the configuration, and warns if it cannot be read', () => {
  expect(planOf(reboot, loadingState).verdict).toBe('reading');
  const error = { kind: 'permission', message: 'not authorized', hint: null } as const;
  const plan = planOf(reboot, { status: 'failed', error, at: 0 });
  expect(plan.verdict).toBe('ready');
  expect(said(plan)).toMatch(/warning: unknown whether cp-2 has a configuration staged or in try mode/);
});

const task = {
  kind: 'apply',
  source: 'upgrade',
  trial: 300,
  kubernetes: true,
  upgrade: { to: 'v1.34.3' },
} as const;

it('a Kubernetes upgrade warns of any failed service, a reboot only of those on other nodes', () => {
  const services = [{ id: 'kubelet', state: 'Failed', health: '?', message: '', changedAt: null }] as const;
  const input = makeInput({ nodes: controlPlanes(3, { services }) });
  const saidOf = (task: PowerTask) => said(buildPowerPlan(input, { task, addresses: [address], overrides: [] }));
  expect(saidOf(task)).toMatch(/warning: cp-2: kubelet failed/);
  expect(saidOf(reboot).match(/cp-\d(?=: kubelet failed)/g)).toEqual(['cp-1', 'cp-3']);
});

it('a Kubernetes upgrade warns that a virtual IP briefly refuses kubectl connections', () => {
  expect(said(planOf(task, ok({ ...plain, virtualAddresses: ['10.0.0.100'] })))).toMatch(
    /warning: the virtual IP 10\.0\.0\.100 refuses kubectl for about 50 s/,
  );
  expect(said(planOf(task, ok(plain)))).not.toMatch(/kubectl/);
});
