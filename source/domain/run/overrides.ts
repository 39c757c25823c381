import type { Tolerated } from '../storage/obstacles.ts';
import { isPower } from './kinds.ts';
import type { ReducedStorageBlocker, RunOverride, RunPlan, RunState, RunTask } from './types.ts';

/** All steps of a run share the same overrides. */
export const overridesIn = ({ task, choices }: RunPlan): readonly RunOverride[] =>
  isPower(task) ? task.overrides : choices.overrides;

const isSame = (a: RunOverride, b: RunOverride): boolean =>
  a.check === b.check && a.address === b.address && a.key === b.key;

/** Drops overrides whose blocker is gone, so that the blocker counts again if it returns. */
export function withoutOverrides(plan: RunPlan, ended: readonly RunOverride[]): RunPlan {
  if (ended.length === 0) return plan;
  const kept = <T extends RunOverride>(all: readonly T[]): readonly T[] =>
    all.filter((one) => !ended.some((other) => isSame(one, other)));
  const reduced = (task: RunTask): RunTask => (isPower(task) ? { ...task, overrides: kept(task.overrides) } : task);
  return {
    ...plan,
    task: reduced(plan.task),
    nodes: plan.nodes.map((node) => (node.task ? { ...node, task: reduced(node.task) } : node)),
    choices: { ...plan.choices, overrides: kept(plan.choices.overrides) },
  };
}

/** A storage problem that has healed, wholly or partly, is no longer accepted at its earlier extent. */
export function withReducedStorageBlockers(state: RunState, reduced: readonly ReducedStorageBlocker[]): RunState {
  const extents = new Map(reduced.map(({ key, extent }) => [key, extent]));
  const kept = <T extends Tolerated>(all: readonly T[]): readonly T[] =>
    all.flatMap((one) => {
      const extent = extents.get(one.key);
      return extent === null ? [] : [{ ...one, extent: Math.min(one.extent, extent ?? one.extent) }];
    });
  const { plan, storage } = state;
  return {
    ...state,
    plan: plan.storage ? { ...plan, storage: { ...plan.storage, accepted: kept(plan.storage.accepted) } } : plan,
    storage: storage && { ...storage, overridden: kept(storage.overridden) },
  };
}
