import { type Advise, asPlanned, openPlan } from '../../domain/advice/steps.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { describeLeaseHolder } from '../../domain/cluster/history/lease-holder.ts';
import { getNodeRole } from '../../domain/cluster/nodes/node.ts';
import type { PowerPlan, PowerRequest, PowerTask } from '../../domain/power/types.ts';
import { assessLease, isAwaitingLease, leaseDurationMs } from '../../domain/run/machine/lease.ts';
import { isInFinalCheck, isStopped } from '../../domain/run/machine/transitions.ts';
import { describeUnattendedRefusal, noLeaseKey } from '../../domain/run/machine/unattended.ts';
import { isAwaitingDiagnosis } from '../../domain/run/stop/diagnosis.ts';
import type { RunState } from '../../domain/run/types.ts';
import type { Engine } from '../../program/engine.ts';
import { openUpgradeServices } from '../../program/upgrade/upgrade.ts';
import { waitForState } from '../../state/pause.ts';
import { findRun } from '../../state/run/find-run.ts';
import { hasClusterFacts } from '../../state/run/handlers/read.ts';
import { selectNodes } from '../../state/selectors.ts';
import { exitCodes } from '../../text/errors.ts';
import type { RunSource, UpgradeSource } from '../../ui/core/screen.ts';
import { followRunToExitCode, type RunDialogue } from '../run/run-flow.ts';
import type { AnswerIntent, RunQuestion } from '../run/run-question.ts';
import { resolveOverrideKeys } from '../shared/overrides.ts';
import type { TypedAnswer } from '../shared/question.ts';
import { waitForPlan } from '../shared/wait-for-plan.ts';
import { blockedPreview, buildPowerPreview, type ChangePreview, type NodeChangeContext } from './preview.ts';

export interface PowerChange {
  readonly task: PowerTask;
  /** The keys of the blockers to override. */
  readonly overrides?: readonly string[] | undefined;
  /** Completes the prompt "Type NAME to …". */
  readonly purpose: string;
  /** A check beyond those of the plan. */
  readonly findBlocker?: (plan: PowerPlan) => Promise<string | null>;
}

const hasRunStarted = (state: RunState): boolean => state.phase === 'working' || isInFinalCheck(state);

/** Returns true if the run has started, and does this task on this node only. */
function isSameRun(state: RunState, { kind }: PowerTask, address: string): boolean {
  const { plan } = state;
  const [node, ...others] = plan.nodes;
  return plan.task.kind === kind && hasRunStarted(state) && node?.address === address && others.length === 0;
}

/** The timeout is long because the control planes may respond slowly while one of them reboots. */
const clusterIdTimeoutMs = 120_000;

/** Waits for the survey to read the cluster ID. Returns null if no control plane responds in time. */
async function waitForClusterId({ surveyStore }: Engine): Promise<string | null> {
  const id = (): string | null => getLastValue(surveyStore.getState().cluster.clusterId);
  await waitForState(surveyStore, () => id() !== null, AbortSignal.timeout(clusterIdTimeoutMs));
  return id();
}

/** Returns 'same' if this very task was left unfinished, a blocked preview if another run was, or else null. */
async function checkUnfinishedRun(
  { engine, setup, target }: NodeChangeContext,
  run: RunSource,
  task: PowerTask,
): Promise<'same' | ChangePreview | null> {
  const { clusterName, context } = engine.store.getState();
  const unfinishedText = run.unfinished(getLastValue(clusterName) ?? context);
  if (unfinishedText === null) return null;
  const clusterId = await waitForClusterId(engine);
  const earlier = clusterId === null ? null : findRun(setup.stateFolder, clusterId);
  if (earlier?.kind === 'run' && isSameRun(earlier.state, task, target.address)) return 'same';
  // The run belonged to another cluster with the same name, or it ended without a report.
  if (earlier?.kind === 'none' || (earlier?.kind === 'run' && earlier.state.phase === 'ended')) return null;
  // The run's description is fetched again, because the cluster ID now shows whether it belongs to this cluster.
  const updatedText = run.unfinished(getLastValue(clusterName) ?? context) ?? unfinishedText;
  return blockedPreview(
    updatedText,
    `finish or watch it first: ${setup.commandLines.formatStep(openPlan('upgrade', '--plain'))}`,
  );
}

async function previewLease({ engine, target }: NodeChangeContext): Promise<ChangePreview | null> {
  const change = { subject: target.name, address: target.address, stepLeaseMs: leaseDurationMs };
  const reading = await engine.changeGate.read(change, new AbortController().signal);
  const [reason] = assessLease(reading).blocked;
  if (reason !== undefined) return blockedPreview(reason);
  const problem = 'problem' in reading ? reading.problem : reading.writeProblem;
  if (problem === undefined || !engine.changeGate.requiresLease(change)) return null;
  return blockedPreview(
    describeUnattendedRefusal(problem),
    `make sure that nobody else takes a node down; then run this in a terminal without --yes, or add --override ${noLeaseKey}`,
  );
}

/**
 * Answers a run's questions automatically. The node is already confirmed, so the user is asked again only if
 * `listChanges` returns something. A failure or somebody else's lease ends the run, because nobody is asked what to do.
 */
function createAutoDialogue(
  { prompter, target: { name } }: NodeChangeContext,
  run: RunSource,
  purpose: string,
  listChanges: () => readonly string[],
): RunDialogue {
  let key: string | null = null;

  /** Returns true for the answer that ends a run which cannot continue without the user. */
  function endsStalledRun(intent: AnswerIntent): boolean {
    const view = run.getState();
    if (view.kind !== 'ours') return false;
    if (view.run.problem !== null) return intent.kind === 'quit';
    const { state } = view.run;
    const isStalled = (isStopped(state) && !isAwaitingDiagnosis(state)) || isAwaitingLease(state);
    return isStalled && 'choice' in intent && intent.choice === 'abort';
  }

  async function answerTo({ typed, options }: RunQuestion): Promise<TypedAnswer | null> {
    if (typed?.kind === 'confirm') {
      const lines = listChanges();
      await prompter.print(lines);
      if (lines.length > 0) await prompter.confirm(name, purpose);
    }
    if (typed !== null) return { kind: 'typed' };
    const index = options.findIndex(endsStalledRun);
    if (index < 0) return null;
    const view = run.getState();
    const holder = view.kind === 'ours' && view.run.state.awaitedLease;
    if (holder) await prompter.print([`blocked: ${describeLeaseHolder(holder)}; try again later`]);
    return { kind: 'option', index };
  }

  return {
    isUnattended: true,
    print: prompter.print,
    printedAt: prompter.printedAt,
    setStatusLines: prompter.setStatusLines,
    openKey: () => key,
    close() {
      key = null;
    },
    open(question, onAnswer, meaning) {
      key = question.key;
      void answerTo(meaning).then((answer) => {
        if (answer !== null && key === question.key) onAnswer(answer);
      });
    },
  };
}

/**
 * Lists new warnings, and the command if it has changed since the user confirmed the node.
 * @param before - null if the node was not confirmed in this process, so the command is always listed
 */
function listChangesSincePreview(before: ChangePreview | null, { run, shown }: UpgradeSource): readonly string[] {
  const view = run.getState();
  const asked = view.kind === 'ours' ? view.run.state.pendingConfirmation : null;
  if (!asked) return [];
  const command = shown(asked.command);
  const known = before?.findings.map(({ reason }) => reason) ?? [];
  return [
    ...asked.warnings.filter((warning) => !known.includes(warning)).map((warning) => `warning: ${warning}`),
    ...(command === before?.command ? [] : [`command: ${command}`]),
  ];
}

/** Aborts the run if it has not started. Returns lines that say what continues after exit and how to watch it. */
function prepareToExit(run: RunSource, { kind }: PowerTask, name: string, advise: Advise): readonly string[] {
  const view = run.getState();
  const state = view.kind === 'ours' ? view.run.state : null;
  if (state?.phase === 'ended') return [`left: the ${kind} of ${name} has ended`];
  if (view.kind !== 'theirs' && !(state && hasRunStarted(state))) {
    run.choose('abort');
    return ['left: nothing was changed'];
  }
  return [
    ...run.leftRunning().map((sentence) => `left: ${sentence}`),
    `to watch it again, run: ${advise(kind === 'reboot' ? asPlanned('talos-tui', 'reboot', name) : openPlan('upgrade', '--plain'))}`,
  ];
}

/** The checks need the configurations and boot entries only of this node and of the control planes. */
function leaveOutOtherWorkers({ engine, target }: NodeChangeContext): void {
  const workers = selectNodes(engine.store.getState().nodes).filter((node) => getNodeRole(node) === 'worker');
  const leftOut = new Set(workers.map(({ address }) => address).filter((address) => address !== target.address));
  engine.surveyStore.setState({ leftOut });
}

/** Takes a node down as the live view does, with a run's journal and supervisor. Returns the exit code. */
export async function runPowerTask(
  job: NodeChangeContext,
  { task, overrides = [], purpose, findBlocker }: PowerChange,
): Promise<number> {
  const { engine, setup, target, prompter, setExitNotice, confirmPreview } = job;
  const { upgrade, power, loadRunner } = openUpgradeServices(engine, setup, null);
  const { run, shown, start } = upgrade;
  setExitNotice(() => prepareToExit(run, task, target.name, job.setup.commandLines.formatStep));
  leaveOutOtherWorkers(job);
  start();
  await loadRunner();
  const earlier = await checkUnfinishedRun(job, run, task);
  let request: PowerRequest = { task, addresses: [target.address], overrides: [] };
  let preview: ChangePreview | null = null;
  if (earlier === 'same') {
    await prompter.print([`the ${task.kind} of ${target.name} is already in progress`]);
    run.open();
  } else {
    let blocked = earlier;
    if (earlier === null) {
      power.prepare(request);
      const plan = await waitForPlan(engine, power, request, hasClusterFacts);
      request = { ...request, overrides: resolveOverrideKeys(plan, overrides) };
      const blocker = await findBlocker?.(plan);
      if (blocker) blocked = blockedPreview(blocker);
    }
    preview = blocked ?? (await previewLease(job)) ?? buildPowerPreview(power.plan(request), shown);
    const exitCode = await confirmPreview(preview);
    if (exitCode !== null) return exitCode;
    const refusal = power.begin(request);
    if (refusal !== null) {
      // Somebody else may have begun while the question was open.
      const held = (await previewLease(job))?.findings[0]?.reason;
      await prompter.print([`nothing was changed: ${held ?? refusal}`]);
      return exitCodes.notHealthy;
    }
  }
  engine.apps.start();
  const dialogue = createAutoDialogue(job, run, purpose, () => listChangesSincePreview(preview, upgrade));
  return followRunToExitCode(upgrade, dialogue, engine.store, Date.now);
}
