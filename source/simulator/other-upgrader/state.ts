import type { SimulatedApplication } from '../applications/types.ts';
import type { RecordedAction } from '../cluster/actions.ts';
import type { FaultName } from '../cluster/fault-catalogue.ts';
import type { Scenario } from '../cluster/scenario.ts';
import type { World } from '../cluster/world-state.ts';
import type { OtherUpgrade, OtherUpgradeAction } from './types.ts';

export const findOtherUpgrade = ({ actions, now }: Pick<World, 'actions' | 'now'>): OtherUpgradeAction | undefined =>
  actions.findLast((action): action is OtherUpgradeAction => 'otherUpgrade' in action && action.at <= now);

export const hasEnded = ({ step }: OtherUpgrade): boolean => step === 'completed' || step === 'failed';

export const getCurrentNode = (upgrade: OtherUpgrade): string | undefined =>
  upgrade.attempts.length > 0 && !hasEnded(upgrade) ? upgrade.remaining[0] : undefined;

/** tuppr taints the nodes that it has yet to upgrade, so evicted pods prefer the others. */
export function listOutdatedNodes(world: Pick<World, 'actions' | 'now'>): readonly string[] {
  const upgrade = findOtherUpgrade(world)?.otherUpgrade;
  return upgrade?.by === 'tuppr' && !hasEnded(upgrade) ? upgrade.remaining : [];
}

/** Each of these faults starts an upgrade. */
export const upgradersByFault: Partial<Record<FaultName, OtherUpgrade['by']>> = {
  'tuppr-upgrades': 'tuppr',
  'morning-after': 'tuppr',
  'talosctl-upgrades': 'talosctl',
};

export const tupprId = 'system-upgrade/tuppr';

export const hasTuppr = ({ applications = [] }: Scenario): boolean => applications.some(({ id }) => id === tupprId);

export const createTuppr = (hostnames: readonly string[]): SimulatedApplication => ({
  id: tupprId,
  image: 'ghcr.io/home-operations/tuppr:0.5.0',
  homes: hostnames.toSorted().slice(0, 1),
  millicores: 5,
  megabytes: 48,
  log: ['@ INFO Reconciling TalosUpgrade name=cluster'],
});

/** The history of faults is cached by scenario, so each scenario gets only one copy. */
const scenariosWithTuppr = new WeakMap<Scenario, Scenario>();

/** A fault of tuppr installs it in a cluster that lacks it. */
export function withTuppr(scenario: Scenario, actions: readonly RecordedAction[], now: number): Scenario {
  const isInitial = scenario.faults.some(({ name }) => upgradersByFault[name] === 'tuppr');
  const later = actions.find(
    (action) => 'fault' in action && upgradersByFault[action.fault] === 'tuppr' && action.at <= now,
  );
  if ((!isInitial && !later) || hasTuppr(scenario)) return scenario;
  const tuppr = {
    ...createTuppr(scenario.nodes.map(({ hostname }) => hostname)),
    ...(later && !isInitial && { createdAt: later.at }),
  };
  return scenariosWithTuppr.getOrInsertComputed(scenario, () => ({
    ...scenario,
    applications: [...(scenario.applications ?? []), tuppr],
  }));
}

export const listUnreachableNodes = ({ byName }: World, { remaining }: OtherUpgrade): readonly string[] =>
  remaining.filter((name) => byName.get(name)?.reachability !== 'answers');
