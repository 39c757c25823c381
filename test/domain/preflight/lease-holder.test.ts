import { describe, expect, it } from 'vitest';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { buildPlanPage } from '../../../source/views/plan-page.ts';
import type { PlanPageInput } from '../../../source/views/plan-rows.ts';
import { failingContact } from '../../helpers/nodes.ts';
import { controlPlanes, makeInput } from '../../helpers/plans.ts';

const nodes = controlPlanes(3);
const withSilentNode = nodes.map((node, at) => (at === 2 ? { ...node, contact: failingContact(3) } : node));
const leaseHolder = { identity: 'alice@laptop_1', node: 'cp-3', since: 0, until: 1 };
const withHolder = (input: PlanInput): PlanInput => ({ ...input, survey: { ...input.survey, leaseHolder } });

const planUpgrade = (input: PlanInput): PlanPageInput => ({
  kind: 'talos',
  plan: buildUpgradePlan(input),
  duration: null,
});

function planReboot(input: PlanInput): PlanPageInput {
  const task = { kind: 'reboot', mode: 'default', drain: false } as const;
  const plan = buildPowerPlan(input, { task, addresses: [nodes[0]?.address ?? ''], overrides: [] });
  return { kind: 'power', plan, changes: {} };
}

describe.each([
  ['an upgrade', planUpgrade],
  ['a reboot', planReboot],
])('the plan of %s, while somebody else holds the lease,', (_, makePlan) => {
  it('names them once if it is blocked, and keeps its blockers', () => {
    const input = makeInput({ nodes: withSilentNode });
    const named = makePlan(withHolder(input));
    const findings = named.plan.checks.flatMap((check) => check.findings).filter((one) => one.isOtherChange);
    expect(findings).toMatchObject([
      { status: 'warning', reason: expect.stringContaining('alice@laptop is changing') },
    ]);
    expect(buildPlanPage(named).answer.text).toBe('Blocked: alice@laptop is changing cp-3. Wait until that is done.');
    expect(buildPlanPage(named).blockers).toEqual(buildPlanPage(makePlan(input)).blockers);
  });

  it('is unchanged if nothing blocks it', () => {
    const input = makeInput({ nodes });
    expect(makePlan(input).plan.verdict).toBe('ready');
    expect(makePlan(withHolder(input)).plan.checks).toEqual(makePlan(input).plan.checks);
  });
});
