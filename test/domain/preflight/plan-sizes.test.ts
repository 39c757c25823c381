import { describe, expect, it } from 'vitest';
import { planAction } from '../../../source/domain/actions/plan-action.ts';
import { buildPowerPlan } from '../../../source/domain/power/make-power-plan.ts';
import type { PowerTask } from '../../../source/domain/power/types.ts';
import type { PlanInput } from '../../../source/domain/preflight/plan.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { miscounted } from '../../helpers/miscounted.ts';
import { controlPlanes, makeInput, workers } from '../../helpers/plans.ts';
import { reboot, reset, resetVar, rollback, shutdown } from '../run/power-lab.ts';

/** Control planes and workers of each cluster. */
const shapes = [
  [1, 0],
  [1, 1],
  [2, 0],
  [3, 2],
  [3, 25],
] as const;

/** Every sentence in a plan: all texts with a space in them. */
function sentencesOf(plan: unknown): readonly string[] {
  if (typeof plan === 'string') return plan.includes(' ') ? [plan] : [];
  return plan !== null && typeof plan === 'object' ? Object.values(plan).flatMap(sentencesOf) : [];
}

const tasks: readonly PowerTask[] = [
  reboot,
  { kind: 'reboot', mode: 'default', drain: true },
  shutdown,
  rollback,
  reset,
  resetVar,
];

function allPlans(input: PlanInput): readonly unknown[] {
  const addresses = input.nodes.map(({ address }) => address);
  const members = (input.etcd.members ?? []).map(({ id }) => id);
  const [first = ''] = addresses;
  return [
    buildUpgradePlan(input),
    ...tasks.flatMap((task) =>
      [[first], addresses.slice(-1), addresses].map((some) =>
        buildPowerPlan(input, { task, addresses: some, overrides: [] }),
      ),
    ),
    planAction({ kind: 'defragment', addresses }, input),
    ...members.map((memberId) => planAction({ kind: 'remove member', memberId }, input)),
  ];
}

describe.each(shapes)('the plans of %i control planes and %i workers', (cps, ws) => {
  it('use correct singular and plural forms', () => {
    const sentences = new Set(
      allPlans(makeInput({ nodes: [...controlPlanes(cps), ...workers(ws)] })).flatMap(sentencesOf),
    );
    expect(miscounted([...sentences])).toEqual([]);
  });
});
