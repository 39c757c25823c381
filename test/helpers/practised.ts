import type { RecordedAction } from '../../source/simulator/cluster/actions.ts';
import { createHomelabScenario, type Scenario } from '../../source/simulator/cluster/scenario.ts';
import { type Simulated, simulate, start } from './simulate.ts';

/** A practice cluster in which one command after another is run, at times of the test's choosing. */
export interface Practised {
  /** Runs the command at the present. */
  readonly run: (command: string, files?: Map<string, string>) => Promise<Simulated>;
  /** The fault holds from now on. */
  readonly break: (action: Pick<Extract<RecordedAction, { fault: unknown }>, 'fault' | 'node'>) => void;
  readonly clear: (action: Pick<Extract<RecordedAction, { clear: unknown }>, 'clear' | 'node'>) => void;
  /** So many ms pass. */
  readonly pass: (milliseconds: number) => void;
  /** All that was done so far, and the present. */
  readonly moment: () => { readonly actions: readonly RecordedAction[]; readonly now: number };
}

export function practised(scenario: Scenario = createHomelabScenario(start)): Practised {
  const recorded: RecordedAction[] = [];
  let now = start + 60_000;
  const moment = () => ({ actions: recorded.toSorted((a, b) => a.at - b.at), now });
  return {
    run: async (command, files) => {
      const answer = await simulate(command, { scenario, ...moment(), recorded, ...(files && { files }) });
      now += 1;
      return answer;
    },
    break: (action) => recorded.push({ at: now, ...action }),
    clear: (action) => recorded.push({ at: now, ...action }),
    pass: (milliseconds) => {
      now += milliseconds;
    },
    moment,
  };
}
