import { advanceRun, initRunState } from '../../source/domain/run/machine/state-machine.ts';
import type { RunEvent, RunPlan, RunState } from '../../source/domain/run/types.ts';

/** The run after all of these events. */
export function replayRun(plan: RunPlan, events: readonly RunEvent[]): RunState {
  return events.reduce((state, event) => advanceRun(state, event).state, initRunState(plan).state);
}
