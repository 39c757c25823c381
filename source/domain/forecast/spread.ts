import type { PlacementLimit } from './limits.ts';
import { cacheResults } from './lookup.ts';
import { listBlockingTaints, matchesNodeRules } from './node-rules.ts';
import type { PlacementNode, PlacementPod, SpreadRule } from './placement.ts';
import type { DrainScene } from './scene.ts';

type Domain = string | undefined;

/** By default a cordoned node still counts, so that its empty domain holds all others down. */
const isCounted = (scene: DrainScene, pod: PlacementPod, rule: SpreadRule, node: PlacementNode): boolean =>
  pod.spread.every(({ topologyKey }) => node.labels[topologyKey] !== undefined) &&
  (!rule.shouldHonorAffinity || matchesNodeRules(pod.nodeRules, node)) &&
  (!rule.shouldHonorTaints || (scene.isOpen(pod, node) && listBlockingTaints(pod, node).length === 0));

/** The scheduler counts no pods for an empty selector. */
const hasRequirements = ({ selector }: SpreadRule): boolean =>
  selector !== null && Object.keys(selector.matchLabels).length + selector.matchExpressions.length > 0;

function buildSpreadLimit(scene: DrainScene, pod: PlacementPod, rule: SpreadRule): PlacementLimit {
  const { lookup, unsettled, gone, mayLand } = scene;
  const { topologyKey, minDomains } = rule;
  const selected = lookup.select(rule);
  const domains = lookup.getDomains(topologyKey);
  const podsByDomain = lookup.groupByDomain(topologyKey)(selected);
  const counts = (node?: PlacementNode): boolean => node !== undefined && isCounted(scene, pod, rule, node);
  const rivals = scene.rivals.filter((rival) => rival !== pod && selected.has(rival));
  const isBesideOldPod = pod.node === scene.drained && !gone.has(pod);
  const listPods = cacheResults((domain: Domain) =>
    (podsByDomain.get(domain) ?? []).filter(
      (placementPod) =>
        (placementPod !== pod || isBesideOldPod) &&
        !placementPod.isTerminating &&
        counts(lookup.nodesByName.get(placementPod.node)),
    ),
  );
  const countSettled = (domain: Domain): number =>
    listPods(domain).filter((placementPod) => !unsettled.has(placementPod)).length;
  const countAtPeak = (domain: Domain): number =>
    new Set([
      ...listPods(domain),
      ...rivals.filter((rival) => domains.get(domain)?.some((node) => mayLand(rival, node))),
    ]).size;
  const getMin = cacheResults((count: (domain: Domain) => number): number => {
    const found: number[] = [];
    for (const [domain, nodes] of domains) {
      if (nodes.some(counts)) found.push(count(domain));
      if (found.at(-1) === 0) return 0;
    }
    return found.length < minDomains ? 0 : Math.min(...found);
  });
  const maxLead = rule.maxSkew - Number(selected.has(pod));
  return {
    reason: 'topology spread',
    topologyKey,
    mayPass: ({ labels }) => countSettled(labels[topologyKey]) <= getMin(countAtPeak) + maxLead,
    getSlack: ({ labels }) =>
      getMin(countSettled) +
      maxLead -
      listPods(labels[topologyKey]).filter((placementPod) => !gone.has(placementPod)).length,
    getWeight: (rival) => Number(selected.has(rival)),
    // The emptiest domain is always open.
    listAlternatives() {
      const counted = [...domains.values()].filter((nodes) => nodes.some(counts));
      return counted.length < minDomains ? null : counted;
    },
  };
}

export const listSpreadLimits = (scene: DrainScene, pod: PlacementPod): readonly PlacementLimit[] =>
  pod.spread.filter(hasRequirements).map((rule) => buildSpreadLimit(scene, pod, rule));
