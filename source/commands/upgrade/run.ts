import { getLastValue } from '../../domain/base/loaded.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { hasQuotedField } from '../../domain/preflight/older-talos.ts';
import { isTargetSet, type UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import { describeRunDuration } from '../../domain/run/overview/estimate.ts';
import type { UpgradeTarget } from '../../domain/talos/image-reference.ts';
import { builtInReleases, parseVersionInput, type ReleaseTable } from '../../domain/talos/releases.ts';
import { buildUpgradePlan } from '../../domain/upgrade/make-plan.ts';
import { listVersionChanges } from '../../domain/upgrade/preflight/check.ts';
import { chooseDefaultTarget } from '../../domain/upgrade/targets.ts';
import type { ClusterSetup } from '../../program/cluster-setup.ts';
import { type Engine, startEngine, waitForAllNodesRead } from '../../program/engine.ts';
import { createFieldLocator } from '../../program/preflight/field-places.ts';
import { openTargetValidator } from '../../program/preflight/validator.ts';
import type { ProgramOptions, UpgradeArgs } from '../../program/program-options.ts';
import { getReleaseCatalogue } from '../../program/releases/releases.ts';
import { fixUpgradeNodes } from '../../program/selection.ts';
import { readUpgrades } from '../../program/timeline/timeline.ts';
import { buildUpgradeChoices, nodeDiscoveryTimeoutMs } from '../../program/upgrade/choices.ts';
import { createFolderSchematicReader } from '../../program/upgrade/folder-schematics.ts';
import { resolveUpgradeTarget } from '../../program/upgrade/target.ts';
import type { ClusterState } from '../../state/cluster.ts';
import type { DataSource } from '../../state/data-source.ts';
import { stretchDeadline } from '../../state/fully-read.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import { waitForCompleteSurvey } from '../../state/preflight/survey.ts';
import { withOwnCordons } from '../../state/run/own-cordons.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { type CommandOutput, printWarning, runWithCluster } from '../shared/print.ts';
import { isAnyNodeResponding, withUnreachableError } from '../shared/read-cluster.ts';
import { buildUpgradePlanJson } from './plan-json.ts';
import { buildUpgradePlanText, type DryRunOutcome, type PlanClusterInfo } from './plan-text.ts';

/** A notice is printed after this long, because `talosctl health` waits up to a minute on an unhealthy cluster. */
const slowNoticeDelayMs = 3000;

type SurveySource = DataSource<PlanSurvey>;

/** Returns what `talosctl health` is waiting for, e.g. "etcd to be healthy", or null. */
function getAwaitedHealthStep({ cluster }: PlanSurvey): string | null {
  const steps = getLastValue(cluster.health)?.steps ?? [];
  return steps.find(({ state }) => state === 'waiting')?.name ?? null;
}

/** Prints what a slow survey is waiting for, so that it does not seem to hang. Returns a stop function. */
export function reportSlowSurvey(survey: SurveySource, print: (text: string) => void): () => void {
  let step = getAwaitedHealthStep(survey.getState());
  const printNotice = (): void =>
    print(step === null ? 'reading the cluster' : `talosctl health is waiting for ${step}, up to a minute`);
  let timer = setTimeout(printNotice, slowNoticeDelayMs);
  const unsubscribe = survey.subscribe(() => {
    const now = getAwaitedHealthStep(survey.getState());
    if (now === step) return;
    step = now;
    clearTimeout(timer);
    timer = setTimeout(printNotice, slowNoticeDelayMs);
  });
  return () => {
    clearTimeout(timer);
    unsubscribe();
  };
}

/** The timeout is long because `talosctl health` alone waits up to 60 s on an unhealthy cluster. */
const surveyTimeoutMs = 180_000;

/** What a command such as `extensions` adds to a dry run: new choices, lines before the plan, and JSON fields. */
export interface DryRunAdjustment {
  readonly choices: UpgradeChoices;
  readonly lines: readonly string[];
  readonly json: object;
}

type DryRunAdjuster = (setup: ClusterSetup, engine: Engine, choices: UpgradeChoices) => Promise<DryRunAdjustment>;

interface DryRunContext {
  readonly adjust?: DryRunAdjuster | undefined;
  readonly upgrade: UpgradeArgs;
  readonly setup: ClusterSetup;
  readonly target: UpgradeTarget;
  readonly releases: ReleaseTable;
}

function resolveChoices({ upgrade, setup, target }: DryRunContext, state: ClusterState): UpgradeChoices {
  return withUnreachableError(state, () =>
    buildUpgradeChoices(target, upgrade, setup.settings.upgrade, selectNodes(state.nodes)),
  );
}

/** As in the wizard, the default target is the newest release that the cluster can reach. */
function withDefaultTarget(job: DryRunContext, state: ClusterState): DryRunContext {
  if (isTargetSet(job.target)) return job;
  const versions = selectNodes(state.nodes).map(getTalosVersion);
  const found = chooseDefaultTarget(versions, job.releases);
  if (found === null) return job;
  const { version, isNewer } = found;
  printWarning(
    isNewer
      ? `no target given: planning for ${version}, the latest release that this cluster can reach`
      : `no target given, and no release newer than ${version} is known`,
  );
  return { ...job, target: { version, image: null } };
}

async function readUpgradePlan(
  context: DryRunContext,
  engine: Engine,
): Promise<DryRunOutcome & Partial<DryRunAdjustment>> {
  const { store, survey, surveyStore } = engine;
  const isSettled = await waitForAllNodesRead(engine, nodeDiscoveryTimeoutMs);
  // This rejects unknown node names before the long wait.
  const typed = resolveChoices(context, store.getState());
  const adjusted = await context.adjust?.(context.setup, engine, typed);
  survey.start();
  const stopReporting = process.stderr.isTTY ? reportSlowSurvey(surveyStore, printWarning) : () => {};
  const isSurveyed = await waitForCompleteSurvey(survey, stretchDeadline(engine.store, surveyTimeoutMs));
  stopReporting();
  await readUpgrades(engine, context.setup);
  if (!isSettled || !isSurveyed) printWarning('some requests timed out');
  const state = store.getState();
  // The target is resolved again, because the release list may have been refreshed during the survey.
  const { target } = resolveUpgradeTarget(context.upgrade, context.setup.settings.upgrade, context.releases);
  const choices = adjusted?.choices ?? resolveChoices(withDefaultTarget({ ...context, target }, state), state);
  const getKnown = () => withOwnCordons(surveyStore.getState(), context.setup.stateFolder);
  const buildPlan = () => buildUpgradePlan(buildPlanInput(state, getKnown(), choices, context.releases, Date.now()));
  await openTargetValidator(engine, context.setup)(listVersionChanges(buildPlan()));
  await createFolderSchematicReader(engine, context.setup).read(buildPlan());
  if (hasQuotedField(buildPlan().checks)) await createFieldLocator(engine, context.setup)();
  const plan = buildPlan();
  const duration = describeRunDuration(plan, getKnown(), context.setup.settings.upgrade);
  return { ...adjusted, plan, duration, isAnswered: isAnyNodeResponding(state) };
}

function getClusterInfo({ transport, commandLines, faults }: ClusterSetup, state: ClusterState): PlanClusterInfo {
  return {
    clusterName: getLastValue(state.clusterName) ?? state.context,
    identity: transport.identity,
    commandLines,
    isPractice: faults !== null,
  };
}

async function buildPlanOutput(job: DryRunContext, isJson: boolean, shutdown: Shutdown): Promise<CommandOutput> {
  const engine = startEngine({ ...job.setup, keepUpdated: false });
  shutdown.stopOnExit(engine);
  if (process.stderr.isTTY)
    printWarning('reading the cluster; this takes up to a few minutes if something does not respond');
  const outcome = await readUpgradePlan(job, engine);
  const heading = getClusterInfo(job.setup, engine.store.getState());
  if (isJson) return buildUpgradePlanJson(outcome, heading, job.releases, outcome.json);
  const { text, exitCode } = buildUpgradePlanText(outcome, heading);
  return { text: outcome.lines ? [...outcome.lines, '', text].join('\n') : text, exitCode };
}

/** @throws AppError `configuration` if the target is unclear */
async function createDryRunContext(upgrade: UpgradeArgs, setup: ClusterSetup): Promise<DryRunContext> {
  const configured = setup.settings.upgrade;
  const { table: releases, list } = getReleaseCatalogue(setup);
  const refreshed = list?.refresh().then((outcome) => outcome === null || printWarning(outcome));
  // The fresh release list is awaited only if the target version is missing from the current list.
  const to = upgrade.to ?? configured.to;
  if (to !== null && parseVersionInput(to, releases) === 'no release') await refreshed;
  const { target, note } = resolveUpgradeTarget(upgrade, configured, releases);
  if (note !== null) printWarning(note);
  return { upgrade, setup, target, releases };
}

/** Rejects a target that no cluster could accept, before looking for talosctl. @throws AppError `configuration` */
function validateTypedTarget({ to, image }: UpgradeArgs): void {
  const isInvalidVersion = to !== null && parseVersionInput(to, builtInReleases) === 'no version';
  resolveUpgradeTarget(
    { to: isInvalidVersion ? to : null, image },
    { to: null, installerImage: null },
    builtInReleases,
  );
}

/**
 * Prints an upgrade plan on standard output without changing anything. Messages go to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runUpgradeDryRun(
  program: ProgramOptions,
  upgrade: UpgradeArgs,
  shutdown: Shutdown,
  adjust?: DryRunAdjuster,
): Promise<void> {
  validateTypedTarget(upgrade);
  await runWithCluster(program, shutdown, async (found) =>
    buildPlanOutput(
      { ...(await createDryRunContext(await fixUpgradeNodes(found, upgrade), found)), adjust },
      program.json,
      shutdown,
    ),
  );
}
