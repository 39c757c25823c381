import { describe, expect, it } from 'vitest';
import { summarizeEtcd } from '../../../source/domain/cluster/etcd/etcd.ts';
import { factNames } from '../../../source/domain/cluster/nodes/node.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { ok } from '../../helpers/nodes.ts';
import {
  checkOf,
  controlPlanes,
  type InputOptions,
  makeInput,
  membersOf,
  readSurvey,
  talosctl,
  workers,
} from '../../helpers/plans.ts';

const loading = { status: 'loading' } as const;
const nodes = [...controlPlanes(3), ...workers(1)];
const { endpoints, endpoint, survey } = makeInput({ nodes });
const allLoading = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, loading]));
const surveyNames = Object.keys(readSurvey());
const clusterNames = ['clusterId', 'health', 'kubernetes', 'apiServers'];

function withLoadingFacts(names: readonly string[], only?: number): InputOptions {
  const partial = nodes.map((node, at) =>
    (only ?? at) === at ? { ...node, facts: { ...node.facts, ...allLoading(names) } } : node,
  );
  return { nodes: partial, etcd: summarizeEtcd(partial, ok(membersOf(nodes))) };
}

const cases: Readonly<Record<string, InputOptions>> = Object.fromEntries([
  ...factNames.flatMap((name) => [
    [name, withLoadingFacts([name])],
    ...nodes.map(({ address }, at) => [`${name} of ${address}`, withLoadingFacts([name], at)]),
  ]),
  ...surveyNames.map((name) => [`survey ${name}`, { survey: allLoading([name]) }]),
  ...clusterNames.map((name) => [`cluster ${name}`, { cluster: allLoading([name]) }]),
  ['etcd members', { etcd: summarizeEtcd(nodes, loading) }],
  ['talosctl', { cluster: { programs: [{ ...talosctl(''), version: loading }] } }],
  [
    'everything',
    { ...withLoadingFacts(factNames), survey: allLoading(surveyNames), cluster: allLoading(clusterNames) },
  ],
]);

const inputWith = (options: InputOptions = {}) =>
  makeInput({ nodes, endpoints, endpoint, ...options, cluster: { ...survey.cluster, ...options.cluster } });

const power = (task: Parameters<typeof buildPowerPlan>[1]['task']) => (input: PlanInput) =>
  buildPowerPlan(input, { task, addresses: ['10.0.0.2'], overrides: [] });

const planners = {
  upgrade: buildUpgradePlan,
  reboot: power({ kind: 'reboot', mode: 'default', drain: true }),
  force: power({ kind: 'reboot', mode: 'force', drain: false }),
  shutdown: power({ kind: 'shutdown', force: false }),
  rollback: power({ kind: 'rollback' }),
  reset: power({
    kind: 'reset',
    graceful: true,
    reboot: true,
    wipeMode: 'all',
    labels: [],
    userDisks: [],
    snapshot: true,
  }),
};

describe('a value that is still being read', () => {
  it.each(Object.entries(planners))('adds no finding to the plan: %s', (_name, plan) => {
    const listFindings = (options: InputOptions) =>
      plan(inputWith(options)).checks.flatMap(({ id, findings }) =>
        findings.map(({ reason }) => `${id}: ${reason.replace('10.0.0.2', 'cp-2')}`),
      );
    const usual = listFindings({});
    const added = Object.entries(cases).flatMap(([name, options]) =>
      listFindings(options).flatMap((text) => (usual.includes(text) ? [] : `${name} → ${text}`)),
    );
    expect(added).toEqual([]);
  });

  it.each([
    ['reboot', 'talosctl'],
    ['force', 'talosctl'],
    ['force', 'version'],
    ['rollback', 'version'],
    ['rollback', 'survey defaultVersion'],
    ['upgrade', 'survey defaultVersion'],
  ] as const)('holds back the plan, without a warning: %s, %s', (plan, name) => {
    const { checks } = planners[plan](inputWith(cases[name]));
    expect(checks.map(({ status }) => status)).toContain('reading');
    expect(checks.flatMap(({ status, findings }) => (status === 'reading' ? findings : []))).toEqual([]);
  });

  it('keeps the path from passing, and is warned of once it turns out to be unknown', () => {
    const getStatus = (options: InputOptions) => checkOf(buildUpgradePlan(makeInput(options)), 'path').status;
    expect(getStatus(withLoadingFacts(['kubernetesVersion']))).toBe('reading');
    expect(getStatus({ nodes: controlPlanes(3, { kubernetesVersion: null }) })).toBe('warning');
  });
});
