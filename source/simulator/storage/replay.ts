import { type FaultName, isOfStorage } from '../fault-catalogue.ts';
import { holds } from '../faults.ts';
import type { World } from '../world-state.ts';
import { cephClaim, cephPods, type Recovery, reconcileRecovery } from './ceph.ts';
import { longhornPods, type Replicas, reconcileReplicas, wholeReplicas } from './longhorn.ts';
import { type Primary, postgresPods, reconcilePrimary } from './postgres.ts';
import { type Conditions, getPodPlacement, type Placements, scheduled, suffers, type Workload } from './workloads.ts';

export interface Operators {
  readonly conditions: Conditions;
  readonly pods: Placements;
  readonly replicas: Replicas;
  readonly recovery: Recovery;
  readonly primary: Primary;
}

/** A storage fault installs the storage systems in any practice cluster, so that it has something to break. */
export function hasStorage({ scenario, history }: World): boolean {
  const isWanted = scenario.storage || history.some(({ faults }) => faults.some(({ name }) => isOfStorage(name)));
  return isWanted && scenario.nodes.length > 0;
}

export const listStorageWorkloads = ({ conditions, primary }: Operators): readonly Workload[] => [
  ...longhornPods(conditions),
  ...cephPods(conditions),
  ...postgresPods(primary, conditions),
];

const stopsPods: readonly FaultName[] = [
  ...(['node-down', 'node-blackholed', 'powered-off', 'maintenance', 'not-ready', 'cni-missing'] as const),
  ...(['booting', 'rebooting', 'reboot-hangs', 'shutting-down', 'resetting', 'image-missing'] as const),
];

function conditionsAt({ scenario: { nodes }, history }: World, at: number): Conditions {
  const faults = history.findLast((period) => period.at <= at)?.faults ?? [];
  const having = (names: readonly FaultName[], isWanted: boolean) =>
    nodes
      .filter(({ address }) => names.some((name) => holds(faults, name, address)) === isWanted)
      .map(({ hostname }) => hostname);
  return {
    // The last three nodes store the data, because a fault that names no node applies to the last one.
    hosts: nodes.slice(-3).map(({ hostname }) => hostname),
    up: having(stopsPods, false),
    cordoned: having(['cordoned'], true),
    faults: faults.map(({ name, node }) => ({
      name,
      node: nodes.find(({ address }) => address === node)?.hostname ?? null,
    })),
  };
}

function reconcile(before: Operators, conditions: Conditions, evicted: readonly string[]): Operators {
  const placed = listStorageWorkloads({ ...before, conditions }).map((pod) => {
    const isStuck = pod.claim === cephClaim && suffers(conditions, 'volume-never-detaches');
    const isEvicted = evicted.includes(pod.id);
    return [pod.id, scheduled(getPodPlacement(before.pods, pod), pod, conditions, { isEvicted, isStuck })];
  });
  const { pods, primary } = reconcilePrimary(before.primary, Object.fromEntries(placed), conditions);
  const replicas = reconcileReplicas(before.replicas, pods, conditions);
  return {
    conditions,
    pods,
    primary,
    replicas,
    recovery: reconcileRecovery(before.recovery, pods, conditions),
  };
}

export const getOperatorTickMs = ({ scenario }: World): number => Math.max(1, Math.round(1000 * scenario.pace));

/**
 * Replays the operators from the start of the practice cluster, so the recorded actions are their only state. Idle
 * periods are skipped.
 */
export function operatorsAt(world: World, until: number): Operators {
  const { startedAt } = world.scenario;
  const tick = getOperatorTickMs(world);
  const evictions = world.actions.filter((action) => 'evictedPod' in action);
  const moments = [...world.history, ...evictions].map(({ at }) => at).toSorted((a, b) => a - b);
  const conditions = conditionsAt(world, startedAt);
  const replicas = wholeReplicas(conditions);
  let state: Operators = {
    conditions,
    pods: {},
    replicas,
    recovery: null,
    primary: { current: 0, target: 0 },
  };
  for (let at = startedAt; at <= until; ) {
    const evicted = evictions.filter((one) => one.at > at - tick && one.at <= at).map((one) => one.evictedPod);
    const next = reconcile(state, conditionsAt(world, at), evicted);
    const isIdle = JSON.stringify(next) === JSON.stringify(state);
    const wakesAt = isIdle ? (moments.find((moment) => moment > at) ?? Number.POSITIVE_INFINITY) : at + tick;
    at += Math.ceil((wakesAt - at) / tick) * tick;
    state = next;
  }
  return state;
}
