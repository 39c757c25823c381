import type { Difference } from '../../../source/domain/judge/findings.ts';
import type { ReportedProgress } from '../../../source/domain/run/machine/progress.ts';
import { withNodeState } from '../../../source/domain/run/machine/transitions.ts';
import { buildRunOverview, type RunFacts, type RunOverview } from '../../../source/domain/run/overview/overview.ts';
import type {
  NodeCondition,
  PendingConfirmation,
  RunNodeState,
  RunPlan,
  RunState,
  StepAttempt,
} from '../../../source/domain/run/types.ts';
import { type Drive, drive, exit, foundAt, runNode, runPlan, upgraded, working } from './run-lab.ts';

export const overviewOf = (state: RunState, facts: Partial<RunFacts> = {}, now = 0): RunOverview =>
  buildRunOverview({ state, turns: [], reported: null, ...facts }, now);

/** The workers are named w0, w1 and so on. */
export const workersPlan = (count: number, patch: Partial<RunPlan> = {}): RunPlan =>
  runPlan({
    nodes: Array.from({ length: count }, (_, at) => runNode(`w${at}`, `10.0.1.${at}`, 'worker')),
    ...patch,
  });

export function askWith(run: Drive, patch: Partial<PendingConfirmation>): void {
  if (run.state().phase === 'between') run.send({ type: 'gate passed', ticket: run.state().ticket });
  const { plan, at, ticket } = run.state();
  const address = plan.nodes[at]?.address ?? '';
  run.send({ type: 'checked', blocked: [], found: { ...foundAt(address), ...patch }, address, ticket });
}

/** The node in progress comes back as planned. */
export function finishNode(run: Drive): void {
  run.end(exit(0), 'yes');
  run.see(upgraded);
}

/** A run whose first node is done. */
export function afterFirstNode(plan = runPlan(), before: Parameters<Drive['toQuestion']>[0] = {}): Drive {
  const run = drive(plan);
  run.toQuestion(before);
  run.confirm();
  finishNode(run);
  return run;
}

export const webKey = 'Deployment apps/web';

export const failingOn = (name: string, more: Partial<Difference> = {}): Difference => ({
  key: webKey,
  subject: { kind: 'workload', app: 'apps/web' },
  node: null,
  verdict: 'worse',
  text: `apps/web on ${name}: OOMKilled`,
  extent: 1,
  failsOn: [name],
  ...more,
});

/** The comparison between two nodes finds these differences. */
export function stopAtGate(run: Drive, ...differences: readonly Difference[]): Drive {
  run.send({ type: 'compared', comparison: { workloads: null, differences } });
  run.send({ type: 'gate failed', reason: differences.map(({ text }) => text).join('; '), ticket: run.state().ticket });
  return run;
}

/** talosctl has printed this error. */
export const reportedWith = (message: string, hint: string | null = null): ReportedProgress => ({
  generation: 'client-driven',
  steps: [],
  evictions: [],
  problems: [{ kind: 'install', message, hint, isRefusal: false }],
  isPostCheckPassed: false,
  isSequenceDone: false,
});

/** The run has stopped at its first node, which it has changed. */
export function failedIn(
  condition: NodeCondition,
  own: Partial<RunNodeState> = {},
  more: Partial<RunState> = {},
  step: Partial<StepAttempt> = {},
): RunState {
  const state = working((run) => run.end(exit(1), 'yes'), more.plan).state();
  return {
    ...withNodeState(state, { state: 'failed', condition, observation: upgraded, ...own }),
    phase: 'failed',
    step: state.step && { ...state.step, ...step },
    ...more,
  };
}

export const comparing = (...differences: readonly Difference[]): Partial<RunState> => ({
  comparison: { workloads: null, differences },
});
