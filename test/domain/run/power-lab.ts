import type { PowerTask } from '../../../source/domain/power/types.ts';
import type { RunPlan, RunPlanNode } from '../../../source/domain/run/types.ts';
import { nodesOfLab, runPlan } from './run-lab.ts';

export const reboot: PowerTask = { kind: 'reboot', mode: 'default', drain: false };
export const shutdown: PowerTask = { kind: 'shutdown', force: false };
export const rollback: PowerTask = { kind: 'rollback' };
export const reset: PowerTask = {
  kind: 'reset',
  graceful: true,
  reboot: false,
  wipeMode: 'all',
  labels: [],
  userDisks: [],
  snapshot: false,
};
export const resetVar: PowerTask = { ...reset, reboot: true, labels: ['EPHEMERAL'] };

const asBefore = (node: RunPlanNode): RunPlanNode => ({
  ...node,
  toVersion: node.fromVersion,
  image: null,
  schematic: null,
  extensions: [],
});

/** The nodes of the lab, two control planes and a worker, for this task. */
export function powerPlan(task: PowerTask, patch: Partial<RunPlan> = {}): RunPlan {
  const nodes = nodesOfLab.map(asBefore);
  return runPlan({ task: { ...task, overrides: [] }, step: null, nodes, ...patch });
}

/** A run whose steps differ, each given by the name of its node. */
export function stepsPlan(steps: readonly (readonly [name: string, task: PowerTask])[]): RunPlan {
  const nodes = steps.flatMap(([name, task]) =>
    nodesOfLab
      .filter((node) => node.name === name)
      .map((node) => ({ ...asBefore(node), task: { ...task, overrides: [] } })),
  );
  return powerPlan(reboot, { nodes });
}

/** Two nodes in turn, with two different steps for the first. */
export const alternating = stepsPlan([
  ['m1mac', reboot],
  ['intel', reboot],
  ['m1mac', rollback],
]);
