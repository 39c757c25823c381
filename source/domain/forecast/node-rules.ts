import { type LabelRequirement, matchesLabelSelector } from '../kubernetes/label-selector.ts';
import type { NodeTerms, PlacementNode, PlacementPod } from './placement.ts';
import type { NodeTaint, NodeTraits } from './types.ts';

export const cordonTaint: NodeTaint = { key: 'node.kubernetes.io/unschedulable', value: '', effect: 'NoSchedule' };
export const notReadyTaint: NodeTaint = { ...cordonTaint, key: 'node.kubernetes.io/not-ready' };

const outageKeys = [cordonTaint.key, notReadyTaint.key, 'node.kubernetes.io/unreachable'];

/** Whether the taint only says that its node is cordoned or not ready. */
export const isOutageTaint = ({ key }: NodeTaint): boolean => outageKeys.includes(key);

export const canTolerate = ({ tolerations }: PlacementPod, taint: NodeTaint): boolean =>
  taint.effect === 'PreferNoSchedule' ||
  tolerations.some(
    ({ key, operator, value, effect }) =>
      (effect === '' || effect === taint.effect) &&
      (key === '' || key === taint.key) &&
      (operator === 'Exists' || value === taint.value),
  );

const integerPattern = /^[+-]?\d+$/;

export function meetsRequirement(requirement: LabelRequirement, labels: NodeTraits['labels']): boolean {
  const { key, operator, values } = requirement;
  const value = labels[key];
  // By far the most common, and asked for each volume and node.
  if (operator === 'In') return value !== undefined && values.includes(value);
  if (operator !== 'Gt' && operator !== 'Lt')
    return matchesLabelSelector({ matchLabels: {}, matchExpressions: [requirement] }, labels);
  const difference = Number(value) - Number(values[0]);
  return integerPattern.test(value ?? '') && (operator === 'Gt' ? difference > 0 : difference < 0);
}

/** An empty term matches no node. */
export const matchesNodeRules = (rules: readonly NodeTerms[], { name, labels }: PlacementNode): boolean =>
  rules.every((terms) =>
    terms.some(
      ({ matchExpressions, matchFields }) =>
        matchExpressions.length + matchFields.length > 0 &&
        matchExpressions.every((requirement) => meetsRequirement(requirement, labels)) &&
        matchFields.every((requirement) => meetsRequirement(requirement, { 'metadata.name': name })),
    ),
  );

export const listBlockingTaints = (pod: PlacementPod, { taints }: NodeTraits): readonly NodeTaint[] =>
  taints.filter((taint) => !isOutageTaint(taint) && !canTolerate(pod, taint));

export const listScarceResources = ({ requests }: PlacementPod, { allocatable }: NodeTraits): readonly string[] =>
  Object.keys(requests).filter((resource) => (requests[resource] ?? 0) > (allocatable[resource] ?? 0));

export const listMissingTopology = ({ affinity, spread }: PlacementPod, { labels }: NodeTraits): readonly string[] =>
  [...affinity, ...spread].map(({ topologyKey }) => topologyKey).filter((key) => labels[key] === undefined);

const gpuPattern = /gpu|^nvidia\.com\//;

/** The resources of device plugins have a domain. */
export function describeShortage(resource: string): string {
  if (gpuPattern.test(resource)) return 'needs its GPU';
  return resource.includes('/') ? `needs ${resource}` : 'no room elsewhere';
}

export interface NodeFilter {
  readonly reason: string;
  readonly mayPass: (node: PlacementNode) => boolean;
}

/** The rules that depend neither on other pods nor on an outage, with the most telling reason first. */
export const listNodeFilters = (pod: PlacementPod): readonly NodeFilter[] => [
  { reason: 'local volume', mayPass: (node) => matchesNodeRules(pod.volumeRules, node) },
  { reason: 'pinned to this node', mayPass: ({ name }) => !pod.isPinned || name === pod.node },
  ...Object.entries(pod.requests).map(
    ([resource, amount]): NodeFilter => ({
      reason: describeShortage(resource),
      mayPass: ({ allocatable }) => amount <= (allocatable[resource] ?? 0),
    }),
  ),
  { reason: 'node selector', mayPass: (node) => matchesNodeRules(pod.nodeRules, node) },
  { reason: 'taints elsewhere', mayPass: (node) => listBlockingTaints(pod, node).length === 0 },
  ...[...pod.affinity, ...pod.spread].map(
    ({ topologyKey }): NodeFilter => ({
      reason: `needs the label ${topologyKey}`,
      mayPass: ({ labels }) => labels[topologyKey] !== undefined,
    }),
  ),
];

export const passesFilters = (filters: readonly NodeFilter[], node: PlacementNode): boolean =>
  filters.every(({ mayPass }) => mayPass(node));
