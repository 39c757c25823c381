import { isSureToFit, listPlacementLimits } from './fit.ts';
import type { PlacementLookup } from './lookup.ts';
import { passesFilters } from './node-rules.ts';
import type { PlacementPod } from './placement.ts';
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
    const lower = lookup.listPodsOn(node.name).filter((one) => one.priority < pod.priority && !unsettled.has(one));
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
