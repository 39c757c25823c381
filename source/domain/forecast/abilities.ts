import {
  listBlockingTaints,
  listMissingTopology,
  listNodeFilters,
  listScarceResources,
  matchesNodeRules,
  meetsRequirement,
  passesFilters,
} from './node-rules.ts';
import type { Placement, PlacementNode, PlacementPod } from './placement.ts';
import type { NodeTraits } from './types.ts';

interface LostAbility {
  /** "taint KEY", "label KEY" or "resource NAME". */
  readonly cause: string;
  readonly reason: string;
  readonly workloads: readonly string[];
}

function describeLabelChange(key: string, before: string | undefined, now: string | undefined): string {
  if (now === undefined) return `the label ${key} is gone`;
  return before === undefined ? `new label ${key}=${now}` : `the label ${key} changed from ${before} to ${now}`;
}

function listCauses(pod: PlacementPod, before: PlacementNode, now: PlacementNode) {
  const labels = [...pod.nodeRules, ...pod.volumeRules]
    .filter((terms) => !matchesNodeRules([terms], now))
    .flatMap((terms) => terms.filter((term) => matchesNodeRules([[term]], before)))
    .flatMap(({ matchExpressions }) =>
      matchExpressions.filter((requirement) => !meetsRequirement(requirement, now.labels)),
    )
    .map(({ key }) => key);
  return [
    ...listBlockingTaints(pod, now)
      // A pinned pod bypasses the scheduler.
      .filter(({ effect }) => !pod.isPinned || effect === 'NoExecute')
      .map(({ key, value, effect }) => ({
        cause: `taint ${key}`,
        reason: `new taint ${key}${value && `=${value}`}:${effect}`,
      })),
    ...[...labels, ...listMissingTopology(pod, now)].map((key) => ({
      cause: `label ${key}`,
      reason: describeLabelChange(key, before.labels[key], now.labels[key]),
    })),
    ...listScarceResources(pod, now).map((resource) => ({
      cause: `resource ${resource}`,
      reason: `${now.allocatable[resource] ? 'too little' : 'no'} ${resource} is allocatable`,
    })),
  ];
}

/** Finds the workloads that the node could run with its earlier traits, and cannot now. A cordon does not count. */
export function listLostAbilities(placement: Placement, node: string, before: NodeTraits): readonly LostAbility[] {
  const now = placement.nodes.find(({ name }) => name === node);
  if (!now) return [];
  const earlier = { ...now, ...before };
  const found = placement.pods
    .filter((pod) => pod.hasOwner && !pod.isDaemon && !pod.isTerminating)
    .filter((pod) => passesFilters(listNodeFilters(pod), earlier))
    .flatMap((pod) => listCauses(pod, earlier, now).map((cause) => ({ ...cause, workload: pod.workload.key })));
  return [...Map.groupBy(found, ({ cause }) => cause)].map(([cause, same]) => ({
    cause,
    reason: [...new Set(same.map(({ reason }) => reason))].join(', '),
    workloads: [...new Set(same.map(({ workload }) => workload))].sort(),
  }));
}
