import { expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import type { UpgradeChoices } from '../../../source/domain/preflight/plan.ts';
import { selectNodes } from '../../../source/state/selectors.ts';
import { createPlanReader } from '../../../source/ui/pages/upgrade-view.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';

it('replans only when the cluster, the survey or a choice changes', () => {
  const cluster = createStore(() => clusterOf(homelabNodes));
  let made = 0;
  const upgrade = fakeUpgrade((chosen) => {
    made++;
    return planFor(selectNodes(cluster.getState().nodes), chosen);
  });
  const read = createPlanReader(cluster, upgrade);
  const planOf = (chosen: UpgradeChoices) => read({ choices: chosen, unknownNodes: null });
  const first = planOf(choices);
  expect(planOf(choices)).toBe(first);
  expect(made).toBe(1);
  cluster.setState({ clock: 1 });
  expect(planOf(choices)).not.toBe(first);
  upgrade.survey.setState({ pulls: {} });
  planOf(choices);
  planOf({ ...choices, canary: '192.168.1.102' });
  planOf({ ...choices, canary: '192.168.1.102' });
  expect(made).toBe(5);
  expect(planOf(choices).nodes).toHaveLength(3);
});
