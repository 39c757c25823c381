import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { buildPowerPlan } from '../../domain/power/make-power-plan.ts';
import type { PowerRequest } from '../../domain/power/types.ts';
import { defaultUpgradeChoices, type PlanInput, type UpgradeChoices } from '../../domain/preflight/plan.ts';
import { summarizeLastRun } from '../../domain/run/last-run.ts';
import { reportsGoingDown } from '../../domain/run/machine/progress.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import { buildPowerRunPlan, buildUpgradeRunPlan } from '../../domain/run/plan-run.ts';
import type { RunPhase, RunState } from '../../domain/run/types.ts';
import { hasRebooted } from '../../domain/run/verify/health.ts';
import type { ReleaseTable } from '../../domain/talos/releases.ts';
import { buildUpgradePlan } from '../../domain/upgrade/make-plan.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import type { TargetValidator } from '../../state/preflight/validator.ts';
import { createLateRunDriver } from '../../state/run/late-driver.ts';
import type { RunDriver } from '../../state/run/run-driver.ts';
import { updateStore } from '../../state/store.ts';
import { applyLastRun, applyTakenDown } from '../../state/updates.ts';
import type { PowerSource } from '../../ui/core/data-sources.ts';
import type { RunSource } from '../../ui/core/screen.ts';
import { getRunProgress } from '../../ui/pages/run-view.ts';
import { openPendingConfigurations } from '../apply/configurations.ts';
import type { ClusterSetup } from '../cluster-setup.ts';
import type { FolderOpener } from '../drift/drift.ts';
import type { Engine } from '../engine.ts';
import { watchCordons } from '../watch-cordons.ts';
import { stayAwakeDuringSteps, withComputerAwake } from './stay-awake.ts';
import { createUnfinishedRunCheck, createUnfinishedRunOpener } from './unfinished-run.ts';

export interface OpenRunOptions {
  readonly engine: Engine;
  readonly setup: ClusterSetup;
  readonly releases: ReleaseTable;
  /** New configurations are read from this folder. */
  readonly folder: FolderOpener;
  readonly validateForTarget: TargetValidator;
  readonly findClusterBlockers: Parameters<typeof openPendingConfigurations>[2]['findClusterBlockers'];
}

export interface RunServices {
  readonly run: RunSource;
  readonly power: PowerSource;
  /** Returns true while our own run is waiting or working. The survey keeps being refreshed meanwhile. */
  readonly isInProgress: () => boolean;
  /** Loads the code that carries out a run. Only a command that begins one without `run.open` has to call it. */
  readonly loadRunner: () => Promise<void>;
}

/** Makes the runner check its current node at once when the live view sees that node change. */
function nudgeRunOnNodeChange({ store }: Engine, runner: RunDriver): () => void {
  return store.subscribe(({ nodes, allowance, runNode: address }, before) => {
    if (nodes === before.nodes || address === undefined) return;
    const previous = before.nodes.byId[address];
    const now = nodes.byId[address];
    // A health check that flaps must not cause more reads.
    const getStatus = (node?: NodeRecord) =>
      node && !allowance.early ? getLastValue(node.facts.machineStatus)?.stage : node?.facts.machineStatus;
    const hasChanged = getStatus(previous) !== getStatus(now) || previous?.contact.state !== now?.contact.state;
    if (hasChanged) runner.nudge(address);
  });
}

function markRunNode({ store }: Engine, runner: RunDriver): () => void {
  return runner.subscribe(() => {
    const view = runner.getState();
    const state = view.kind === 'ours' ? view.run.state : null;
    const runNode = state?.phase === 'working' ? state.plan.nodes[state.at]?.address : undefined;
    updateStore(store, (cluster) => (cluster.runNode === runNode ? cluster : { ...cluster, runNode }));
  });
}

/** A question, a stop or a soak may last for hours, so after this time the doctor's rounds go on. */
const maxBusyWaitMs = 180_000;

function markRunBusy({ store }: Engine, runner: RunDriver): () => void {
  let timer: NodeJS.Timeout | undefined;
  let lastPhase: RunPhase = 'ended';
  const unsubscribe = runner.subscribe(() => {
    const view = runner.getState();
    const phase = view.kind === 'ours' ? view.run.state.phase : 'ended';
    if (phase === lastPhase) return;
    lastPhase = phase;
    clearTimeout(timer);
    store.setState({ isRunBusy: phase !== 'ended' });
    if (['confirming', 'between', 'paused', 'failed'].includes(phase))
      timer = setTimeout(() => store.setState({ isRunBusy: false }), maxBusyWaitMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}

/** A node stops without an event, and a read of it then takes half a minute to fail. */
function markNodeTakenDown({ store }: Engine, runner: RunDriver): () => void {
  let marked: string | null = null;
  let returnedTicket: number | null = null;
  return runner.subscribe(() => {
    const { state, step } = getRunProgress(runner.getState()) ?? {};
    // The talosctl of the node before may have been left hanging.
    const isRunning = state?.phase === 'working' && step?.endedAt === null && step.ticket === state.step?.ticket;
    const { before, observation } = (state && getCurrentStep(state)?.nodeState) ?? {};
    // The next run uses the same tickets.
    if (step?.ticket !== returnedTicket) returnedTicket = null;
    // A talosctl that has lost its endpoint never reports the node's return.
    if (isRunning && before && observation && hasRebooted(before, observation)) returnedTicket = step.ticket;
    const address =
      isRunning && step.ticket !== returnedTicket && reportsGoingDown(step.reported) ? step.address : null;
    if (address === marked) return;
    marked = address;
    updateStore(store, (cluster) => applyTakenDown(cluster, address, Date.now()));
  });
}

/**
 * The next plan learns from a run's report, which is written after the last read of any node. Once the user closes the
 * run, the cluster is read again too: a downgrade must know what fails now.
 */
function refreshSurveyAfterRun({ survey }: Engine, runner: RunDriver): () => void {
  let hadReport = false;
  return runner.subscribe(() => {
    const hasReport = Boolean(getRunProgress(runner.getState())?.report);
    if (hasReport && !hadReport) survey.refreshPast();
    if (hadReport && !hasReport) survey.forgetPods('everything');
    hadReport = hasReport;
  });
}

/** The header and the doctor must agree with the run about its nodes. */
function shareLastRun({ store }: Engine, runner: RunDriver): () => void {
  let shared: RunState | undefined;
  return runner.subscribe(() => {
    const state = getRunProgress(runner.getState())?.state;
    if (!state || state === shared) return;
    shared = state;
    updateStore(store, (cluster) => applyLastRun(cluster, summarizeLastRun(state)));
  });
}

function isRunInProgress(runner: RunDriver): boolean {
  const view = runner.getState();
  return view.kind === 'ours' && view.run.state.phase !== 'ended';
}

/** Connects runs to the live view, and builds their plans. */
export function openRun(options: OpenRunOptions): RunServices {
  const { engine, setup, releases } = options;
  const { settings, stateFolder } = setup;
  const { store, surveyStore, feed } = engine;
  const { upgrade } = settings;
  const powerChoices: UpgradeChoices = {
    ...defaultUpgradeChoices,
    drainTimeout: upgrade.drainTimeout,
    ...(upgrade.powercycleNodes && { powercycle: upgrade.powercycleNodes }),
  };
  const buildInput = (choices: UpgradeChoices): PlanInput =>
    buildPlanInput(store.getState(), surveyStore.getState(), choices, releases, Date.now());
  const configurations = openPendingConfigurations(engine, options.folder, { ...setup, ...options });
  const runner = createLateRunDriver(async () =>
    (await import('./driver.ts')).openRunDriver(options, configurations.all),
  );
  const stops = [
    markRunNode(engine, runner),
    markRunBusy(engine, runner),
    runner.subscribe(() => feed.setRunActive(isRunInProgress(runner))),
    nudgeRunOnNodeChange(engine, runner),
    markNodeTakenDown(engine, runner),
    refreshSurveyAfterRun(engine, runner),
    shareLastRun(engine, runner),
    configurations.follow(runner),
    watchCordons(engine, runner, stateFolder),
    ...(setup.transport.isPractice ? [] : [stayAwakeDuringSteps(runner)]),
  ];
  engine.beforeStop(async () => {
    for (const stop of stops) stop();
    const wait = await runner.close();
    // A practice cluster ends with the program.
    if (wait && !setup.transport.isPractice) engine.delayExit(withComputerAwake(wait));
  });

  function begin(choices: UpgradeChoices): string | null {
    const input = buildInput(choices);
    const plan = buildUpgradePlan(input);
    const runPlan = buildUpgradeRunPlan(plan, input, upgrade);
    return runPlan === null ? 'the plan is not ready' : runner.begin(runPlan);
  }

  function beginPower(request: PowerRequest): string | null {
    const input = buildInput(powerChoices);
    const plan = buildPowerPlan(input, request);
    const runPlan = buildPowerRunPlan(plan, input, upgrade);
    if (runPlan !== null) return runner.begin(runPlan);
    const isUnknown = getLastValue(input.survey.cluster.clusterId) === null;
    return isUnknown ? 'the cluster ID is still unknown' : 'the plan is not ready';
  }

  return {
    run: {
      ...runner,
      unfinished: createUnfinishedRunCheck(engine, stateFolder),
      open: createUnfinishedRunOpener(engine, runner),
      begin,
    },
    power: {
      plan: (request) => buildPowerPlan(buildInput(powerChoices), request),
      prepare: configurations.prepare,
      begin: beginPower,
    },
    isInProgress: () => isRunInProgress(runner),
    loadRunner: runner.load,
  };
}
