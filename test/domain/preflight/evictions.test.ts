import { expect, it } from 'vitest';
import { listAllRefusedEvictions, listRefusedEvictions } from '../../../source/domain/preflight/evictions.ts';
import type { KubernetesReport } from '../../../source/domain/preflight/survey.ts';

const budget = 'longhorn-system/instance-manager-intel';

/** The instance managers of other nodes look like standbys. */
function reportWith(node: string, status: 'blocked' | 'warning') {
  const state = { liftedBudgets: [budget], healingBudgets: [], hazards: [{ node, status, budget }] };
  const blocked = [{ node: 'intel', pod: budget, budget, hasStandby: true }];
  return { blocked, storage: [{ title: 'Longhorn', state }] } as unknown as KubernetesReport;
}

it("counts a budget that guards a node's last replica, but leaves it to a plan's storage check", () => {
  const report = reportWith('intel', 'blocked');
  expect(listAllRefusedEvictions(report, 'intel')).toEqual([
    { node: 'intel', pod: budget, budget, remedy: expect.any(String) },
  ]);
  expect(listRefusedEvictions(report, 'intel')).toEqual([]);
});

it.each([
  ['intel', 'warning'],
  ['ryzen', 'blocked'],
] as const)('expects the cordon to lift it if the hazard is on %s, and its status is %s', (node, status) => {
  expect(listAllRefusedEvictions(reportWith(node, status), 'intel')).toEqual([]);
});
