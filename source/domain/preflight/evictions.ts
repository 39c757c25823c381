import { formatNameList } from '../base/count-text.ts';
import { formatDuration } from '../base/duration.ts';
import { getEvictionRemedy } from './disruptions.ts';
import { canRunDrain } from './drain-mode.ts';
import { makeWarning } from './finding.ts';
import type { BlockedEviction, Finding, KubernetesReport } from './survey.ts';

type RefusedEviction = BlockedEviction & { readonly remedy: string };

const listStorageSystems = ({ storage = [] }: KubernetesReport) =>
  storage.flatMap((system) => ('state' in system ? [{ ...system.state, title: system.title }] : []));

/** The budgets that a storage system keeps after the cordon, because the node has data that must not go down. */
const listHeldBudgets = (report: KubernetesReport, node: string) =>
  listStorageSystems(report)
    .flatMap(({ hazards }) => hazards)
    .filter((hazard) => hazard.node === node && hazard.status === 'blocked')
    .map(({ budget }) => budget);

/** Lists the evictions that will still be refused after the node is cordoned. `node` is the node's Kubernetes name. */
export function listAllRefusedEvictions(report: KubernetesReport, node: string): readonly RefusedEviction[] {
  const { blocked, storage = [] } = report;
  const systems = listStorageSystems(report);
  const held = listHeldBudgets(report, node);
  const isLifted = ({ budget }: BlockedEviction): boolean =>
    !held.includes(budget) && systems.some(({ liftedBudgets }) => liftedBudgets.includes(budget));
  const isStorageRead = systems.length === storage.length;
  const defaultRemedy = (eviction: BlockedEviction): string =>
    isStorageRead || eviction.isIrreversible
      ? getEvictionRemedy(eviction)
      : `resolve the Storage check first: an operator may lift this budget after the cordon. If none does, ${getEvictionRemedy(eviction)}`;
  return blocked
    .filter((eviction) => eviction.node === node && !isLifted(eviction))
    .map(({ hasStandby, ...refused }) => {
      const healing = systems.find(({ healingBudgets }) => healingBudgets.includes(refused.budget));
      // A storage daemon has siblings too, but they may not hold its data.
      const isStorageDaemon = healing !== undefined || held.includes(refused.budget);
      const eviction = hasStandby && isStorageRead && !isStorageDaemon ? { ...refused, hasStandby } : refused;
      const remedy = healing ? `wait until ${healing.title} has recovered` : defaultRemedy(eviction);
      return { ...eviction, remedy };
    });
}

/** The refused evictions that a plan names. A budget that a storage hazard explains is left to the storage check. */
export function listRefusedEvictions(report: KubernetesReport, node: string): readonly RefusedEviction[] {
  const held = listHeldBudgets(report, node);
  return listAllRefusedEvictions(report, node).filter(({ budget }) => !held.includes(budget));
}

/** What becomes of a refused eviction if talos-tui does not drain first (DrainTimeout and Client.Drain in Talos). */
export const talosRefusalText = 'Talos retries for up to 5 minutes, and then stops the pod with the node';

/** A node that drains itself gives each pod this long, whatever the pod requests (Client.Drain in Talos). */
const talosDrainGraceSeconds = 60;

/**
 * Without a drain, the kubelet has 30 s to stop all pods, and keeps the last 10 s for critical ones
 * (KubeletShutdownGracePeriod and KubeletShutdownGracePeriodCriticalPods in Talos).
 */
const shutdownGraceSeconds = 20;

/** Finds the pods that ask for more than the limit, the slowest first. A pod with Kubernetes' default asks for nothing. */
function findSlowPods(slow: KubernetesReport['slow'], nodes: ReadonlySet<string>, limitSeconds: number) {
  const found = (slow ?? [])
    .filter(({ node, seconds }) => nodes.has(node) && seconds > limitSeconds)
    .toSorted((eviction, other) => other.seconds - eviction.seconds);
  const [slowest] = found;
  if (!slowest) return null;
  const pods = found.map(({ pod }) => pod);
  return { pods, need: `${formatNameList(pods)} may take up to ${formatDuration(slowest.seconds * 1000)} to stop` };
}

/** Warns about pods that may be killed early if their node goes down undrained. `node` is its Kubernetes name. */
export function checkUndrainedSlowPods(report: KubernetesReport, node: string): readonly Finding[] {
  // Database primaries count here, because no other instance takes over first.
  const slow = findSlowPods(report.slow, new Set([node]), shutdownGraceSeconds);
  if (!slow) return [];
  return [
    makeWarning(
      slow.pods.map((pod) => `killed-early/${pod}`),
      `${slow.need}, but by default Talos kills a pod after ${formatDuration(shutdownGraceSeconds * 1000)}`,
      'if that matters, stop the application first',
    ),
  ];
}

export interface DrainedNode {
  /** The node's Kubernetes name. */
  readonly kubernetes: string;
  readonly drainsItself: boolean;
}

/**
 * Warns about pods that may outlast the drain. They share one warning because most stop long before their limit.
 * @param timeout - the drain timeout of talos-tui and talosctl, in seconds
 * @param downAtOnce - the maximum number of nodes that are down at the same time
 */
export function checkSlowPods(
  report: KubernetesReport,
  nodes: readonly DrainedNode[],
  timeout: number,
  downAtOnce = 1,
): readonly Finding[] {
  const { storage = [] } = report;
  const quickPods = new Set(storage.flatMap((system) => ('state' in system ? system.state.quickPods : [])));
  const candidates = report.slow?.filter(({ pod }) => !quickPods.has(pod));
  const isLeftToTalos = ({ kubernetes, drainsItself }: DrainedNode): boolean =>
    drainsItself && !canRunDrain(report, kubernetes, downAtOnce);
  return [...Map.groupBy(nodes, isLeftToTalos)].flatMap(([byTalos, same]) => {
    const limit = byTalos ? talosDrainGraceSeconds : timeout;
    const slow = findSlowPods(candidates, new Set(same.map(({ kubernetes }) => kubernetes)), limit);
    if (!slow) return [];
    const { pods, need } = slow;
    const given = formatDuration(limit * 1000);
    return byTalos
      ? makeWarning(
          pods.map((pod) => `killed-early/${pod}`),
          `${need}, but Talos kills a pod after ${given}`,
          'if that matters, drain the node first',
        )
      : makeWarning(
          pods.map((pod) => `slow-to-stop/${pod}`),
          `${need}, but the drain times out after ${given}`,
          'if that happens, raise upgrade.drainTimeout in config.json',
        );
  });
}
