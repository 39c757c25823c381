import type { AcceptedStorageBlocker } from '../../storage/blockers.ts';
import { isPowerTask } from '../kinds.ts';
import type { HealedStorageBlocker, RunOverride, RunPlan, RunState, RunTask } from '../types.ts';

/** All steps of a run share the same overrides. */
export const getActiveOverrides = ({ task, choices }: RunPlan): readonly RunOverride[] =>
  isPowerTask(task) ? task.overrides : choices.overrides;

const isSameOverride = (a: RunOverride, b: RunOverride): boolean =>
  a.check === b.check && a.address === b.address && a.key === b.key;

/** Drops overrides whose blocker is gone, so that the blocker counts again if it returns. */
export function withoutOverrides(plan: RunPlan, ended: readonly RunOverride[]): RunPlan {
  if (ended.length === 0) return plan;
  const retain = <T extends RunOverride>(all: readonly T[]): readonly T[] =>
    all.filter((override) => !ended.some((other) => isSameOverride(override, other)));
  const reduced = (task: RunTask): RunTask =>
    isPowerTask(task) ? { ...task, overrides: retain(task.overrides) } : task;
  return {
    ...plan,
    task: reduced(plan.task),
    nodes: plan.nodes.map((node) => (node.task ? { ...node, task: reduced(node.task) } : node)),
    choices: { ...plan.choices, overrides: retain(plan.choices.overrides) },
  };
}

/** Shrinks or drops accepted storage problems that have healed, so that they block the run if they get worse again. */
export function withHealedBlockers(state: RunState, reduced: readonly HealedStorageBlocker[]): RunState {
  const extents = new Map(reduced.map(({ key, extent }) => [key, extent]));
  const retain = <T extends AcceptedStorageBlocker>(all: readonly T[]): readonly T[] =>
    all.flatMap((override) => {
      const extent = extents.get(override.key);
      return extent === null ? [] : [{ ...override, extent: Math.min(override.extent, extent ?? override.extent) }];
    });
  const { plan, storage } = state;
  return {
    ...state,
    plan: plan.storage ? { ...plan, storage: { ...plan.storage, accepted: retain(plan.storage.accepted) } } : plan,
    storage: storage && { ...storage, overridden: retain(storage.overridden) },
  };
}
