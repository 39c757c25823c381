import type { UpgradeTarget } from '../../domain/image-reference.ts';
import { getLastValue } from '../../domain/loaded.ts';
import type { UpgradeChoices } from '../../domain/preflight/plan.ts';
import type { PlanSurvey } from '../../domain/preflight/survey.ts';
import { builtInReleases, parseVersionInput, type ReleaseTable } from '../../domain/releases.ts';
import { makePlan } from '../../domain/upgrade/make-plan.ts';
import { chooseDefaultTarget } from '../../domain/upgrade/targets.ts';
import { type Engine, startEngine, whenWhole } from '../../program/engine.ts';
import type { ClusterSetup } from '../../program/find.ts';
import type { ProgramOptions, WantedUpgrade } from '../../program/program-options.ts';
import { openReleases } from '../../program/releases/releases.ts';
import { choicesFrom, settleDeadlineMs } from '../../program/upgrade/choices.ts';
import { readTarget } from '../../program/upgrade/target.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { buildPlanInput } from '../../state/preflight/plan-input.ts';
import { waitForCompleteSurvey } from '../../state/preflight/survey.ts';
import { withOwnCordons } from '../../state/run/own-cordons.ts';
import { selectNodes } from '../../state/selectors.ts';
import type { Shutdown } from '../../terminal/shutdown.ts';
import { type Output, warn, withCluster } from '../shared/print.ts';
import { isAnswered, whileAnswered } from '../shared/read-cluster.ts';
import { planJson } from './plan-json.ts';
import { type Heading, type PlanOutcome, planText } from './plan-text.ts';

/** A longer wait is reported, because `talosctl health` waits up to a minute on an unhealthy cluster. */
const longMs = 3000;

interface SurveySource {
  getState(): PlanSurvey;
  subscribe(listener: () => void): () => void;
}

/** Returns what `talosctl health` is waiting for, e.g. "etcd to be healthy", or null. */
function waitingFor({ cluster }: PlanSurvey): string | null {
  const steps = getLastValue(cluster.health)?.steps ?? [];
  return steps.find(({ state }) => state === 'waiting')?.name ?? null;
}

/** Prints what a slow survey is waiting for, so that it does not seem to hang. Returns a stop function. */
export function reportSlowSurvey(survey: SurveySource, print: (text: string) => void): () => void {
  let step = waitingFor(survey.getState());
  const printNotice = (): void =>
    print(step === null ? 'reading the cluster' : `talosctl health is waiting for ${step}, up to a minute`);
  let timer = setTimeout(printNotice, longMs);
  const unsubscribe = survey.subscribe(() => {
    const now = waitingFor(survey.getState());
    if (now === step) return;
    step = now;
    clearTimeout(timer);
    timer = setTimeout(printNotice, longMs);
  });
  return () => {
    clearTimeout(timer);
    unsubscribe();
  };
}

/** `talosctl health` alone waits up to 60 s on an unhealthy cluster. */
const surveyDeadlineMs = 180_000;

/** Another command's changed choices, with lines to print before the plan and fields to add to the JSON. */
export interface Adjusted {
  readonly choices: UpgradeChoices;
  readonly lines: readonly string[];
  readonly json: object;
}

type Adjust = (setup: ClusterSetup, engine: Engine, choices: UpgradeChoices) => Promise<Adjusted>;

interface Job {
  readonly adjust?: Adjust | undefined;
  readonly upgrade: WantedUpgrade;
  readonly setup: ClusterSetup;
  readonly target: UpgradeTarget;
  readonly releases: ReleaseTable;
}

function choose({ upgrade, setup, target }: Job, state: ClusterState): UpgradeChoices {
  return whileAnswered(state, () => choicesFrom(target, upgrade, setup.settings.upgrade, selectNodes(state.nodes)));
}

const isNamed = ({ version, image }: UpgradeTarget): boolean => version !== null || image !== null;

/** As in the wizard, the default target is the newest release that the cluster can reach. */
function withTarget(job: Job, state: ClusterState): Job {
  if (isNamed(job.target)) return job;
  const versions = selectNodes(state.nodes).map(({ facts }) => getLastValue(facts.version)?.talosVersion ?? null);
  const found = chooseDefaultTarget(versions, job.releases);
  if (found === null) return job;
  const { version, isNewer } = found;
  warn(
    isNewer
      ? `no target given: planning for ${version}, the latest release that this cluster can reach`
      : `no target given, and no release newer than ${version} is known`,
  );
  return { ...job, target: { version, image: null } };
}

async function readPlan(context: Job, engine: Engine): Promise<PlanOutcome & Partial<Adjusted>> {
  const { store, survey, surveyStore } = engine;
  const isSettled = await whenWhole(engine, settleDeadlineMs);
  // This rejects unknown node names before the long wait.
  const typed = choose(context, store.getState());
  const adjusted = await context.adjust?.(context.setup, engine, typed);
  survey.start();
  const stopTelling = process.stderr.isTTY ? reportSlowSurvey(surveyStore, warn) : () => {};
  const isSurveyed = await waitForCompleteSurvey(survey, surveyDeadlineMs);
  stopTelling();
  if (!isSettled || !isSurveyed) warn('some requests timed out');
  const state = store.getState();
  // Newer releases may have arrived in the meantime.
  const { target } = readTarget(context.upgrade, context.setup.settings.upgrade, context.releases);
  const choices = adjusted?.choices ?? choose(withTarget({ ...context, target }, state), state);
  const known = withOwnCordons(surveyStore.getState(), context.setup.stateFolder);
  const input = buildPlanInput(state, known, choices, context.releases, Date.now());
  return { ...adjusted, plan: makePlan(input), isAnswered: isAnswered(state) };
}

function getClusterInfo({ transport, faults }: ClusterSetup, state: ClusterState): Heading {
  return {
    clusterName: getLastValue(state.clusterName) ?? state.context,
    identity: transport.identity,
    isPractice: faults !== null,
  };
}

async function planned(job: Job, isJson: boolean, shutdown: Shutdown): Promise<Output> {
  const engine = startEngine({ ...job.setup, keepUpdated: false });
  shutdown.onCleanUp('processes', engine.stop);
  if (process.stderr.isTTY) warn('reading the cluster; this takes up to a few minutes if something does not respond');
  const outcome = await readPlan(job, engine);
  const heading = getClusterInfo(job.setup, engine.store.getState());
  if (isJson) return planJson(outcome, heading, job.releases, outcome.json);
  const { text, exitCode } = planText(outcome, heading);
  return { text: outcome.lines ? [...outcome.lines, '', text].join('\n') : text, exitCode };
}

/** @throws AppError `configuration` if the target is unclear */
async function createDryRunContext(upgrade: WantedUpgrade, setup: ClusterSetup): Promise<Job> {
  const configured = setup.settings.upgrade;
  const { table: releases, list } = openReleases(setup);
  const refreshed = list?.refresh().then((outcome) => outcome === null || warn(outcome));
  // The command waits for a fresh release list only if it would fail without one.
  const to = upgrade.to ?? configured.to;
  if (to !== null && parseVersionInput(to, releases) === 'no release') await refreshed;
  const { target, note } = readTarget(upgrade, configured, releases);
  if (note !== null) warn(note);
  return { upgrade, setup, target, releases };
}

/** Rejects a target that no cluster could accept, before looking for talosctl. @throws AppError `configuration` */
function checkTyped({ to, image }: WantedUpgrade): void {
  const isInvalidVersion = to !== null && parseVersionInput(to, builtInReleases) === 'no version';
  readTarget({ to: isInvalidVersion ? to : null, image }, { to: null, installerImage: null }, builtInReleases);
}

/**
 * Prints an upgrade plan on standard output without changing anything. Messages go to standard error.
 * @throws AppError `configuration` for invalid usage, or if there is no talosconfig
 */
export async function runUpgrade(
  program: ProgramOptions,
  upgrade: WantedUpgrade,
  shutdown: Shutdown,
  adjust?: Adjust,
): Promise<void> {
  checkTyped(upgrade);
  await withCluster(program, shutdown, async (found) =>
    planned({ ...(await createDryRunContext(upgrade, found)), adjust }, program.json, shutdown),
  );
}
