import { matchesLabelSelector } from '../kubernetes/label-selector.ts';
import { isSureToFit, listPlacementLimits } from './fit.ts';
import { type PlacementLookup, sumRequests } from './lookup.ts';
import { passesFilters } from './node-rules.ts';
import type { PlacementNode, PlacementPod } from './placement.ts';
import { buildDrainScene, type DrainScene, type SceneChanges } from './scene.ts';

/** Beyond this, following each victim takes long and proves nothing. */
const maxVictims = 200;

/** The pods of lower priority on the nodes where their removal could let this pod in. It stops beyond the maximum. */
function listVictims(scene: DrainScene, changes: SceneChanges, pod: PlacementPod): readonly PlacementPod[] {
  const { lookup, unsettled } = scene;
  if (!pod.canPreempt || pod.priority === lookup.minPriority || isSureToFit(scene, pod)) return [];
  const limits = listPlacementLimits(scene, pod);
  const victims: PlacementPod[] = [];
  for (const node of lookup.getAdmitting(pod)) {
    if (victims.length > maxVictims) break;
    if (!scene.isOpen(pod, node) || node.name === scene.drained) continue;
    const lower = lookup
      .listPodsOn(node.name)
      .filter((placementPod) => placementPod.priority < pod.priority && !unsettled.has(placementPod));
    if (!limits.every(({ mayPass, getWeight }) => mayPass(node) || lower.some(getWeight))) continue;
    const without = buildDrainScene(lookup, { ...changes, victims: [...(changes.victims ?? []), ...lower] });
    if (passesFilters(listPlacementLimits(without, pod), node)) victims.push(...lower);
  }
  return victims;
}

/** Adds the pods that may be preempted, and those that they may preempt in turn. Null if these are too many. */
export function buildSceneWithVictims(lookup: PlacementLookup, changes: SceneChanges): DrainScene | null {
  const scene = buildDrainScene(lookup, changes);
  for (const rival of scene.rivals) {
    const more = listVictims(scene, changes, rival);
    if (more.length === 0) continue;
    const victims = [...(changes.victims ?? []), ...more];
    return victims.length > maxVictims ? null : buildSceneWithVictims(lookup, { ...changes, victims });
  }
  return scene;
}

/** Every combination of the large pods is tried. */
const maxLargePods = 8;
const minLargeShare = 0.25;

/** Whether the small pods fit on the node beside any of the large ones that fit there. */
function hasRoomForSmall(
  scene: DrainScene,
  node: PlacementNode,
  large: readonly PlacementPod[],
  small: readonly PlacementPod[],
): boolean {
  const resources = [...new Set([...large, ...small].flatMap(({ requests }) => Object.keys(requests)))];
  const canFit = (pods: readonly PlacementPod[]): boolean =>
    resources.every((resource) => sumRequests(pods, resource) <= scene.getMaxRoom(resource)(node));
  const combinations: PlacementPod[][] = [[]];
  for (const pod of large) combinations.push(...combinations.map((some) => [...some, pod]).filter(canFit));
  return combinations.every((some) => canFit([...some, ...small]));
}

/**
 * The scheduler spares every victim that still fits. So if a few large pods fight for room, and the others fit whoever
 * wins, the fight concerns nobody else. Returns those few, or null if that cannot be shown.
 */
export function findContenders(scene: DrainScene, preemptors: readonly PlacementPod[]): readonly PlacementPod[] | null {
  const { lookup, down, rivals, unsettled } = scene;
  const open = lookup.nodes.filter(({ name }) => !down.has(name));
  const isLarge = ({ requests }: PlacementPod): boolean =>
    Object.entries(requests).some(([name, amount]) =>
      open.some(({ allocatable }) => amount >= minLargeShare * (allocatable[name] || Infinity)),
    );
  const all = [...new Set([...rivals, ...unsettled])];
  const large = all.filter(isLarge);
  if (large.length > maxLargePods || !preemptors.every(isLarge)) return null;
  const listTerms = (pod: PlacementPod) => [...pod.affinity, ...pod.antiAffinity, ...pod.spread];
  const terms = all.flatMap(listTerms);
  const isTied = (pod: PlacementPod): boolean =>
    listTerms(pod).length + pod.hostPorts.length > 0 ||
    terms.some(({ selector }) => selector && matchesLabelSelector(selector, pod.labels));
  const listSmall = (node: PlacementNode) =>
    all.filter(
      (pod) =>
        !large.includes(pod) &&
        (pod.node === node.name || ((pod.node === null || down.has(pod.node)) && scene.mayLand(pod, node))),
    );
  return !large.some(isTied) && open.every((node) => hasRoomForSmall(scene, node, large, listSmall(node)))
    ? large
    : null;
}

/** The pods that may have to push others out, before any has. */
export function listPreemptors(lookup: PlacementLookup, changes: SceneChanges): readonly PlacementPod[] {
  const scene = buildDrainScene(lookup, changes);
  // Small pods fit only by chance while a large one is a rival, which is no reason to suspect them.
  return scene.rivals.filter(
    (pod) => scene.findLandings(pod).next().done && listVictims(scene, changes, pod).length > 0,
  );
}
