import { durationText } from '../duration.ts';
import { listed } from '../words.ts';
import { evictionRemedy } from './disruptions.ts';
import { finding } from './finding.ts';
import type { BlockedEviction, Finding, KubernetesReport } from './survey.ts';

/**
 * The evictions from a node that will still be refused after its cordon, each with what lets it go. A budget that a hazard explains is
 * left to the storage check, which knows the cure.
 *
 * @param node - its name in Kubernetes
 */
export function heldEvictions(
  { blocked, storage = [] }: KubernetesReport,
  node: string,
): readonly (BlockedEviction & { readonly remedy: string })[] {
  const systems = storage.flatMap((one) => ('state' in one ? [{ ...one.state, title: one.title }] : []));
  const isKnown = ({ budget }: BlockedEviction): boolean =>
    systems.some(
      ({ liftedBudgets, hazards }) =>
        liftedBudgets.includes(budget) ||
        hazards.some((one) => one.node === node && one.budget === budget && one.status === 'blocked'),
    );
  const usualRemedy = (eviction: BlockedEviction): string =>
    systems.length === storage.length || eviction.isForGood
      ? evictionRemedy(eviction)
      : `resolve the Storage check first: an operator may lift this budget after the cordon. If none does, ${evictionRemedy(eviction)}`;
  return blocked
    .filter((eviction) => eviction.node === node && !isKnown(eviction))
    .map((eviction) => {
      const healing = systems.find(({ healingBudgets }) => healingBudgets.includes(eviction.budget));
      const remedy = healing ? `wait until ${healing.title} has recovered` : usualRemedy(eviction);
      return { ...eviction, remedy };
    });
}

/** A node that drains itself gives each pod this long, in seconds, whatever the pod asks for (Client.Drain in Talos' source). */
const talosGrace = 60;

/** A node that is drained. */
export interface DrainedNode {
  /** Its name in Kubernetes. */
  readonly kubernetes: string;
  readonly drainsItself: boolean;
}

/** True if a run drains this node before Talos does, and so gives its pods more time (run/drain-first.ts). */
function isDrainedByRun({ nodes, storage }: KubernetesReport, name: string, downAtOnce: number): boolean {
  const own = nodes.find((node) => node.name === name);
  return Boolean(own && (own.ready || own.hasVolumes || storage)) && nodes.length > downAtOnce;
}

/**
 * Pods that may take longer to stop than the drain waits. One warning names them all, because most pods stop long before their limit.
 *
 * @param timeout - of our drain and talosctl's, in seconds
 * @param downAtOnce - the most nodes that are down at the same time
 */
export function slowPodFindings(
  report: KubernetesReport,
  nodes: readonly DrainedNode[],
  timeout: number,
  downAtOnce = 1,
): readonly Finding[] {
  const { slow = [] } = report;
  const isLeftToTalos = ({ kubernetes, drainsItself }: DrainedNode): boolean =>
    drainsItself && !isDrainedByRun(report, kubernetes, downAtOnce);
  return [...Map.groupBy(nodes, isLeftToTalos)].flatMap(([byTalos, same]) => {
    const limit = byTalos ? talosGrace : timeout;
    const names = new Set(same.map(({ kubernetes }) => kubernetes));
    const pods = slow
      .filter(({ node, seconds }) => names.has(node) && seconds > limit)
      .toSorted((one, other) => other.seconds - one.seconds);
    const [slowest] = pods;
    if (!slowest) return [];
    const need = `${listed(pods.map(({ pod }) => pod))} may take up to ${durationText(slowest.seconds * 1000)} to stop`;
    const given = durationText(limit * 1000);
    return byTalos
      ? finding('warning', `${need}, but Talos kills a pod after ${given}`, 'if that matters, drain the node first')
      : finding(
          'warning',
          `${need}, but the drain times out after ${given}`,
          'if that happens, raise upgrade.drainTimeout in config.json',
        );
  });
}
