import { getConfirmationWord } from '../../source/domain/run/confirmation.ts';
import type { RunPhase } from '../../source/domain/run/types.ts';
import type { Fault } from '../../source/simulator/practice.ts';
import type { RunProgress } from '../../source/state/run/run-view.ts';
import { selectEtcd } from '../../source/state/selectors.ts';
import { openWholeProgram, type StartedCall, type WholeProgram } from './whole-program.ts';

/** What the run was doing from `atMs` on. All times count from the start of the program. */
interface Stage {
  readonly atMs: number;
  readonly phase: RunPhase | 'preflight';
  readonly node: string | null;
}

interface CountedCall extends StartedCall, Stage {
  readonly activity: string | null;
  /** Null while talosctl runs. */
  durationMs: number | null;
}

interface MeasureOptions {
  readonly faults?: readonly Fault[];
  readonly seed?: number;
  /** Ends the measurement at the first question. */
  readonly isFirstCheckOnly?: boolean;
  /** How long the user takes to answer each question. */
  readonly answerMs?: number;
  /** The user continues a paused run this many times. The next pause ends the measurement. */
  readonly maxResumes?: number;
  /** Called before the first key, e.g. to subscribe to a store. */
  readonly onOpen?: (program: WholeProgram) => void;
}

const minuteMs = 60_000;
const upgrade = { to: 'v1.13.3', image: null, nodes: [], leaveOut: [], canary: null, order: null };

function getRun(program: WholeProgram | null): RunProgress | null {
  const view = program?.upgrade.run.getState();
  return view?.kind === 'ours' ? view.run : null;
}

async function startRun(program: WholeProgram): Promise<void> {
  const { until, text, press, pass } = program;
  await until(() => text().includes('▸2 nodes'), 'showed the nodes');
  await press('3');
  await until(() => /▸3 preflight[^\n]*(✔ ready|▲ )/.test(text()), 'passed the preflight');
  await press('4');
  // The key is refused if a health check has just failed.
  for (let tries = 0; getRun(program) === null; tries++) {
    if (tries === 20) throw new Error(`never started:\n${text()}`);
    await until(() => text().includes('R start run'), 'offered to start');
    await press('R');
    await pass(5000);
  }
}

async function answerRun(program: WholeProgram, options: MeasureOptions) {
  const { answerMs = 2 * minuteMs, maxResumes = 0, isFirstCheckOnly } = options;
  const lastPhases = ['failed', 'ended', ...(isFirstCheckOnly ? ['confirming'] : [])];
  const getState = () => (getRun(program) as RunProgress).state;
  const needsUser = () => ['confirming', 'paused', 'failed', 'ended'].includes(getState().phase);
  const pauses: string[] = [];
  for (;;) {
    await program.until(needsUser, 'came to a question', 60 * minuteMs);
    const state = getState();
    const node = state.plan.nodes[state.at];
    if (state.phase === 'paused') pauses.push(state.reasons.join('; '));
    if (!node || lastPhases.includes(state.phase) || pauses.length > maxResumes) return { state, pauses };
    await program.pass(answerMs);
    if (getState().phase !== state.phase) continue;
    const asked = getState();
    await program.press(state.phase === 'paused' ? 'p' : `${getConfirmationWord(node, state.plan)}\r`);
    await program.until(() => getState() !== asked, 'took the answer', minuteMs);
  }
}

/** Returns the most calls that started within any one minute. */
const countBusiestMinute = (calls: readonly CountedCall[]): number =>
  Math.max(
    0,
    ...calls.map((first) => calls.filter(({ atMs }) => atMs >= first.atMs && atMs < first.atMs + minuteMs).length),
  );

function computeFigures(
  calls: readonly CountedCall[],
  starts: readonly (Stage & { firstCall: number })[],
  endMs: number,
) {
  const stages = starts.map(({ phase, node, atMs, firstCall }, index) => ({
    phase,
    node,
    seconds: Math.round(((starts[index + 1]?.atMs ?? endMs) - atMs) / 1000),
    calls: calls.slice(firstCall, starts[index + 1]?.firstCall),
  }));
  const listCalls = (phase: RunPhase) => stages.filter((one) => one.phase === phase).map((one) => one.calls);
  const pulls = calls.filter(({ command }) => command[0] === 'image' && command[1] === 'pull');
  const duringPulls = calls.filter(
    (call) =>
      !pulls.includes(call) &&
      pulls.some(({ atMs, durationMs }) => call.atMs > atMs && call.atMs < atMs + (durationMs ?? endMs)),
  );
  const byEndpoint = Map.groupBy(
    calls.filter(({ endpoint }) => endpoint),
    ({ endpoint }) => String(endpoint),
  );
  return {
    total: calls.length,
    callsByCheck: listCalls('checking').map(({ length }) => length),
    maxPerMinuteOfPull: countBusiestMinute(duringPulls),
    maxPerMinuteOfQuestion: Math.max(0, ...listCalls('confirming').map(countBusiestMinute)),
    shareByEndpoint: Object.fromEntries(
      [...byEndpoint].map(([endpoint, own]) => [endpoint, own.length / calls.length]),
    ),
    seconds: Math.round(endMs / 1000),
    stages: stages.map((stage) => ({ ...stage, calls: stage.calls.length })),
  };
}

/** Upgrades three control planes in the wizard, by keys, and counts every talosctl call of the whole program. */
export async function measureUpgrade(options: MeasureOptions = {}) {
  const calls: CountedCall[] = [];
  const stages: (Stage & { firstCall: number })[] = [];
  let program: WholeProgram | null = null;
  let startedAt: number | undefined;
  function noteStage(): Stage {
    startedAt ??= Date.now();
    const state = getRun(program)?.state;
    const node = state?.plan.nodes[state.at]?.name ?? null;
    const stage: Stage = { atMs: Date.now() - startedAt, phase: state?.phase ?? 'preflight', node };
    const last = stages.at(-1);
    if (last?.phase !== stage.phase || last.node !== node) stages.push({ ...stage, firstCall: calls.length });
    return stage;
  }
  function onCall({ kind, command, endpoint, nodes }: StartedCall): () => void {
    const activity = getRun(program)?.activity?.text ?? null;
    const call: CountedCall = { kind, command, endpoint, nodes, ...noteStage(), activity, durationMs: null };
    calls.push(call);
    return () => {
      call.durationMs = noteStage().atMs - call.atMs;
    };
  }
  program = await openWholeProgram({ faults: [], ...options, first: { upgrade }, onCall });
  program.upgrade.run.subscribe(noteStage);
  let wasQuorumLost = false;
  program.engine.store.subscribe((cluster) => {
    wasQuorumLost ||= selectEtcd(cluster).quorum?.held === false;
  });
  options.onOpen?.(program);
  await startRun(program);
  const { state, pauses } = await answerRun(program, options);
  const { nodes, actions } = program.runner.world();
  const failed = actions.filter((action) => 'timedOut' in action);
  const failedHealthChecks = Object.fromEntries(
    nodes.map(({ node }) => [node.hostname, failed.filter((action) => action.node === node.address).length]),
  );
  const figures = { ...computeFigures(calls, stages, noteStage().atMs), pauses, failedHealthChecks, wasQuorumLost };
  return { program, state, calls, figures };
}
