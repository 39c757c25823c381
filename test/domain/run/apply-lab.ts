import type { ApplyMethod } from '../../../source/domain/apply/change.ts';
import type { ConfigReplacement, NodeObservation, RunPlan, StateBeforeStep } from '../../../source/domain/run/types.ts';
import { powerPlan } from './power-lab.ts';
import { before, rolledBack, unchanged } from './run-lab.ts';

export const apply = { kind: 'apply', source: 'folder', trial: 120, kubernetes: false } as const;

/** Three nodes get a configuration each. */
export const applyPlan = (patch: Partial<RunPlan> = {}): RunPlan => powerPlan(apply, patch);

export const replacement = (method: ApplyMethod): ConfigReplacement => ({ method, from: 'old', to: 'new' });
export const beforeApply = (method: ApplyMethod): StateBeforeStep => ({
  ...before,
  configuration: replacement(method),
});

/** A node that is well, with these configurations. */
export const has = (active: string | null, disk: string | null): NodeObservation => ({
  ...unchanged,
  configuration: { active, disk },
});

/** The same after a reboot. */
export const bootedWith = (active: string | null, disk: string | null): NodeObservation => ({
  ...rolledBack,
  configuration: { active, disk },
});
