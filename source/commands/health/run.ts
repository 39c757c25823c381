import type { Failure } from '../../domain/base/failure.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { evaluateHealthSteps } from '../../domain/health/talosctl-steps.ts';
import type { HealthCheck } from '../../domain/health/types.ts';
import type { Engine } from '../../program/engine.ts';
import { openHealthCheck } from '../../program/health/health.ts';
import type { ProgramOptions } from '../../program/program-options.ts';
import { selectAdvise } from '../../state/advice.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectHealthChecks } from '../../state/health/select-checks.ts';
import { listUncheckedParts } from '../../state/json-snapshot.ts';
import { findHealthCheckBlocker } from '../../state/preflight/cluster-reader.ts';
import { selectNodeNameLookup, selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { exitCodes } from '../../text/errors.ts';
import { openStdoutPrinter, printWarning, runWithCluster, type StdoutPrinter } from '../shared/print.ts';
import { isAnyNodeResponding } from '../shared/read-cluster.ts';
import { describeUnchecked, readSnapshot } from '../shared/read-snapshot.ts';
import { formatHealthCheck, formatHealthJson, type HealthOutcome, healthExitCode, healthSummary } from './output.ts';

type TalosctlHealthResult = NonNullable<HealthOutcome['talosctl']>;

type HealthRun = ReturnType<typeof openHealthCheck>;

/** Returns why `talosctl health` is not started, if it would only wait for its timeout. */
function startTalosctlHealth(engine: Engine): HealthRun | Failure {
  const blocker = findHealthCheckBlocker(engine.store.getState());
  if (blocker) return blocker;
  const health = openHealthCheck(engine);
  health.start();
  return health;
}

/** Follows `talosctl health` to its end, and calls `onPassed` as soon as each step passes. */
async function followTalosctlHealth(
  engine: Engine,
  health: HealthRun | Failure,
  onPassed: (check: HealthCheck) => void,
): Promise<TalosctlHealthResult> {
  if ('message' in health) return { node: null, steps: [], error: health };
  const reportedIds = new Set<string>();
  const ended = Promise.withResolvers<void>();
  const stepsNow = (): readonly HealthCheck[] => {
    const { report } = health.getState();
    const state = engine.store.getState();
    return report ? evaluateHealthSteps(selectAdvise(state), report, selectNodes(state.nodes)) : [];
  };
  const notePassedSteps = (): void => {
    for (const check of stepsNow()) {
      if (check.state !== 'passed' || reportedIds.has(check.id)) continue;
      reportedIds.add(check.id);
      onPassed(check);
    }
    if (!health.getState().isRunning) ended.resolve();
  };
  health.subscribe(notePassedSteps);
  notePassedSteps();
  await ended.promise;
  const { node, error } = health.getState();
  return { node: error ? null : node, steps: stepsNow(), error };
}

interface HealthCheckOptions {
  readonly engine: Engine;
  readonly state: ClusterState;
  /** Null with `--talos`. */
  readonly health: HealthRun | Failure | null;
  /** Prints lines as they become available. It is null for JSON, which is printed once at the end. */
  readonly print: ((lines: readonly string[]) => void) | null;
}

/** Runs the Talos checks, then `talosctl health`. Each check is printed as soon as its result is known. */
async function runHealthChecks(options: HealthCheckOptions): Promise<HealthOutcome> {
  const { engine, state, health, print: printLines } = options;
  const nameOf = selectNodeNameLookup(state);
  const formatCheck = (check: HealthCheck): readonly string[] =>
    formatHealthCheck(check, nameOf, selectAdvise(engine.store.getState()));
  const talos = selectHealthChecks(state);
  const cluster = getLastValue(state.clusterName) ?? state.context;
  printLines?.([`Talos checks of ${cluster}`, ...talos.flatMap(formatCheck)]);
  const outcome = {
    cluster,
    context: state.context,
    isAnswered: isAnyNodeResponding(state),
    notChecked: listUncheckedParts(state),
    talos,
    talosctl: null,
  };
  if (health === null) return outcome;
  printLines?.(['', 'talosctl health (waits up to a minute if something is unhealthy)']);
  const talosctl = await followTalosctlHealth(engine, health, (check) => printLines?.(formatCheck(check)));
  const { steps, error } = talosctl;
  printLines?.(steps.filter((check) => check.state !== 'passed').flatMap(formatCheck));
  if (error) printLines?.([`✖ did not run: ${error.message}`, ...(error.hint === null ? [] : [`  → ${error.hint}`])]);
  return { ...outcome, talosctl };
}

/** Prints lines in order, and ends the program when standard output is closed. */
function createLinePrinter(
  print: StdoutPrinter,
  shutdown: Shutdown,
): { print(lines: readonly string[]): void; done(): Promise<unknown> } {
  let last: Promise<boolean> = Promise.resolve(true);
  async function write(before: Promise<boolean>, text: string): Promise<boolean> {
    if (!(await before)) return false;
    const isOpen = await print(text);
    if (!isOpen) shutdown.begin({ kind: 'quit', exitCode: exitCodes.healthy, message: null });
    return isOpen;
  }
  return {
    print(lines) {
      if (lines.length > 0) last = write(last, `${lines.join('\n')}\n`);
    },
    done: () => last,
  };
}

/**
 * Runs `talos-tui health`, which prints the health that Talos reports and then each `talosctl health` check.
 * @throws AppError `configuration` if there is no talosconfig
 */
export async function runHealthCommand(program: ProgramOptions, talosOnly: boolean, shutdown: Shutdown): Promise<void> {
  await runWithCluster(program, shutdown, async (setup) => {
    const printer = createLinePrinter(openStdoutPrinter(shutdown), shutdown);
    let health: HealthCheckOptions['health'] = null;
    const { engine, state } = await readSnapshot({ ...setup, hasPreview: !program.json }, shutdown, (started) => {
      if (!talosOnly) health = startTalosctlHealth(started);
    });
    if (!talosOnly && program.json && process.stderr.isTTY)
      printWarning('talosctl health waits up to a minute if something is unhealthy');
    const outcome = await runHealthChecks({ engine, state, health, print: program.json ? null : printer.print });
    printer.print(
      program.json ? [formatHealthJson(outcome).trimEnd()] : ['', describeUnchecked(state), healthSummary(outcome)],
    );
    await printer.done();
    return healthExitCode(outcome);
  });
}
