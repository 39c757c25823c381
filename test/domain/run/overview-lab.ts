import { expect } from 'vitest';
import type { FactLabel } from '../../../source/domain/base/frame.ts';
import type { Difference } from '../../../source/domain/comparison/findings.ts';
import type { CurrentStep } from '../../../source/domain/run/kinds/kind.ts';
import type { ReportedProgress } from '../../../source/domain/run/machine/progress.ts';
import { advanceRun } from '../../../source/domain/run/machine/state-machine.ts';
import { getCurrentStep, withNodeState } from '../../../source/domain/run/machine/transitions.ts';
import { buildRunPage, listAllFacts } from '../../../source/domain/run/page/page.ts';
import type { RunPageData, RunPageInput } from '../../../source/domain/run/page/types.ts';
import { isGoingOn, listRemedies } from '../../../source/domain/run/stop/remedies.ts';
import type {
  NodeCondition,
  PendingConfirmation,
  RunNodeState,
  RunPlan,
  RunState,
  StepAttempt,
  StopCause,
  StopDiagnosis,
} from '../../../source/domain/run/types.ts';
import { type Drive, drive, exit, foundAt, runNode, runPlan, upgraded, working } from './run-lab.ts';

export const causeOn = (name: string, more: Partial<StopCause> = {}): StopCause => ({
  ...{
    key: 'service:kubelet',
    service: 'kubelet',
    nodes: [name],
    text: 'kubelet failed',
    error: 'last event: exit code 1',
  },
  ...{ cure: 'Read its log.', commands: [], isUnrelated: false, ...more },
});

/** The watch of the stop has found this. Unless it says otherwise, the best remedy has passed its checks. */
export function diagnosed(
  state: RunState,
  found: Partial<StopDiagnosis> = {},
  reported: ReportedProgress | null = null,
): RunState {
  const [remedy = null] = listRemedies(state, { cause: null, ...found }, reported);
  const diagnosis = { cause: null, remedy, status: remedy ? 'ready' : 'blocked', blockers: [], ...found } as const;
  return advanceRun(state, { type: 'diagnosed', ticket: state.ticket, diagnosis }).state;
}

/** Unless it has a diagnosis, the stop is as it began: what has held the run before a node is still there. */
export function withFirstDiagnosis(state: RunState, reported: ReportedProgress | null = null): RunState {
  if (state.diagnosis) return state;
  const found = diagnosed(state, {}, reported);
  const isHeld = isGoingOn(found.diagnosis?.remedy ?? null) && state.nodes[state.at]?.starts === 0;
  return isHeld
    ? diagnosed(state, { status: 'blocked', blockers: state.reasons.map(({ text }) => text) }, reported)
    : found;
}

export const buildPage = (state: RunState, facts: Partial<RunPageInput> = {}, now = 0): RunPageData =>
  buildRunPage({ state: withFirstDiagnosis(state, facts.reported), turns: [], reported: null, ...facts }, now);

/** Those on the page, and those in its details. */
export const listItems = (page: RunPageData, label: FactLabel): readonly string[] =>
  listAllFacts(page).find((fact) => fact.label === label)?.items ?? [];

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
  run.send({ type: 'gate passed', ticket: run.state().ticket });
  const { ticket, plan, at } = run.state();
  const blocked = differences.map(({ text }) => text);
  run.send({ type: 'checked', blocked, isByJudge: true, found: null, ticket, address: plan.nodes[at]?.address ?? '' });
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

export const getFirstStep = (state: RunState): CurrentStep =>
  getCurrentStep({ ...state, at: 0 }) ?? expect.unreachable();
