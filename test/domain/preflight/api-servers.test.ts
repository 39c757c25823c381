import { describe, expect, it } from 'vitest';
import type { Loaded } from '../../../source/domain/base/loaded.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import type { ApiServerStatus } from '../../../source/domain/preflight/survey.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { denied, ok } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput, workers } from '../../helpers/plans.ts';
import { reboot, reset, rollback, shutdown } from '../run/power-lab.ts';

const nodes = [...controlPlanes(3), ...workers(1)];
const [first = '', second = '', third = '', worker = ''] = nodes.map(({ address }) => address);

function withServers(apiServers: Loaded<readonly ApiServerStatus[]>): PlanInput {
  const input = makeInput({ nodes });
  return { ...input, survey: { ...input.survey, cluster: { ...input.survey.cluster, apiServers } } };
}

const cluster = (...states: readonly ApiServerStatus['state'][]): PlanInput =>
  withServers(
    ok(
      states.map((state, at) => ({
        name: `cp-${at + 1}`,
        address: nodes[at]?.address ?? '',
        state,
        reason: 'why',
      })),
    ),
  );

const checkOf = (input: PlanInput, task: PowerTask, ...addresses: readonly string[]) =>
  buildPowerPlan(input, { task, addresses, overrides: [] }).checks.find(({ id }) => id === 'api-servers');

describe.each([reboot, shutdown, rollback, reset])('the API server check for a $kind', (task) => {
  it.each([
    [['serving', 'serving', 'serving'], 'passed'],
    [['serving', 'down', 'serving'], 'warning'],
    [['serving', 'down', 'down'], 'blocked'],
    [['serving', 'unknown', 'down'], 'blocked'],
    [['unknown', 'down', 'down'], 'blocked'],
    [['down', 'down', 'down'], 'warning'],
  ] as const)('of the first control plane, with API servers %j, has status %s', (states, status) => {
    expect(checkOf(cluster(...states), task, first)?.status).toBe(status);
  });

  it('of a worker is omitted', () => {
    expect(checkOf(cluster('serving', 'down', 'down'), task, worker)).toBeUndefined();
  });
});

it('the check does not pass while the API server states are loading or unreadable', () => {
  expect(checkOf(withServers({ status: 'loading' }), reboot, first)?.status).toBe('reading');
  expect(checkOf(withServers(denied), reboot, first)?.status).toBe('blocked');
});

it('a control plane that is reset earlier in the plan does not count as serving', () => {
  const input = cluster('serving', 'serving', 'down');
  const blockers = checkOf(input, reset, first, second)?.findings.filter(({ status }) => status === 'blocked');
  expect(blockers).toHaveLength(1);
});

it('the node with the only working API server is upgraded after its peers, and needs an override', () => {
  const input = cluster('down', 'serving', 'down');
  const plan = buildUpgradePlan(input);
  expect([plan.verdict, plan.nodes.map(({ address }) => address)]).toEqual(['blocked', [first, third, second, worker]]);
  const overrides = [{ check: 'api-servers', address: second, key: 'last-api-server' }] as const;
  expect(buildUpgradePlan({ ...input, choices: { ...input.choices, overrides } }).verdict).toBe('ready');
});
