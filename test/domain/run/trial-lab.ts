import type { ApplyMethod } from '../../../source/domain/apply/change.ts';
import type { RunPlan } from '../../../source/domain/run/types.ts';
import { beforeApply, has } from './apply-lab.ts';
import { type Recorder, record } from './recorder.ts';
import { runNode, runPlan } from './run-lab.ts';

export const applyPlan: RunPlan = runPlan({
  task: { kind: 'apply', source: 'folder', trial: 60, kubernetes: false, overrides: [] },
  step: null,
  nodes: [runNode('pi', '10.0.0.4', 'worker'), runNode('pi2', '10.0.0.5', 'worker')],
});

/** The new configuration is in use, the old one on disk. */
export const onTrial = has('new', 'old');

/** A run whose first node got its new configuration, as far as talosctl says. */
export function applied(method: ApplyMethod, code: number | null = 0): Recorder {
  const run = record(applyPlan);
  run.prepare(null);
  run.check({ before: beforeApply(method) });
  run.confirm();
  run.started();
  run.end(code === null ? { kind: 'unknown' } : { kind: 'code', code }, 'not known');
  return run;
}
