import { limitLines } from '../../../domain/base/count-text.ts';
import { getLastValue } from '../../../domain/base/loaded.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../../domain/cluster/nodes/node-facts.ts';
import { describeStartFirst } from '../../../domain/drain/moves.ts';
import { forecastInterruptions } from '../../../domain/forecast/interruptions.ts';
import { describeInterruptions } from '../../../domain/forecast/text.ts';
import type { UpgradeChoices, UpgradePlan } from '../../../domain/preflight/plan.ts';
import { getPreparation } from '../../../domain/preflight/preparation.ts';
import { describePlannedSteps } from '../../../domain/run/machine/dialogue.ts';
import { getGoBackChoices } from '../../../domain/run/undo/go-back-text.ts';
import { isDowngradeChosen } from '../../../domain/run/undo/undo-state.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { waitForState } from '../../../state/pause.ts';
import { selectNodes } from '../../../state/selectors.ts';
import { AppError, exitCodes } from '../../../text/errors.ts';
import type { UpgradeSource } from '../../../ui/core/screen.ts';
import { longVerdictLabel } from '../../../ui/pages/plan-lines.ts';
import { getRunProgress } from '../../../ui/pages/run-view.ts';
import { costSummaryLines, summarizeUpgradeCosts } from '../../../views/cost-summary.ts';
import { followRunToExitCode, waitForRunLookup } from '../../run/run-flow.ts';
import { createOption } from '../../shared/question.ts';
import { askForOption, askForTarget, type PlanningContext, runNodeMenu } from './planning.ts';
import { runPreflightPage } from './preflight-page.ts';

const plannedCommandLines = (plan: UpgradePlan, format: UpgradeSource['shown']): readonly string[] =>
  describePlannedSteps(plan, format).flatMap(({ title, notes, down, commands }) => [
    `${title}:`,
    ...notes,
    ...down.flatMap(({ name, forecastRequest }) => describeInterruptions(forecastInterruptions(forecastRequest), name)),
    ...commands,
  ]);

const preparationTexts = {
  'snapshot and images': 'Starting saves an etcd snapshot and pulls the images. ',
  snapshot: 'Starting saves an etcd snapshot. ',
};

function formatStartNotice({ nodes }: UpgradePlan): string {
  const preparation = getPreparation(nodes);
  return `${preparation ? preparationTexts[preparation] : ''}No node goes down before you confirm it.`;
}

const startMenuOptions = ['start', 'back', 'quit'].map((label) => createOption(label));

/** Shows the commands, and asks until the run starts or the user goes back or quits. */
async function confirmAndStartRun(
  context: PlanningContext,
  choices: UpgradeChoices,
): Promise<'begun' | 'preflight' | 'quit'> {
  const { dialogue, upgrade } = context;
  const shown = upgrade.plan(choices);
  const duration = upgrade.describeDuration(shown);
  await dialogue.print([
    ...plannedCommandLines(shown, upgrade.shown),
    ...costSummaryLines(summarizeUpgradeCosts(shown)),
    ...describeStartFirst(shown.nodes),
    ...(duration === null ? [] : [duration]),
  ]);
  for (;;) {
    const chosen = await askForOption(context, 'commands', [formatStartNotice(shown)], startMenuOptions);
    if (chosen === 1) return 'preflight';
    if (chosen !== 0) return 'quit';
    const plan = upgrade.plan(choices);
    const refusal = plan.verdict === 'ready' ? upgrade.run.begin(choices) : longVerdictLabel(plan).text;
    if (refusal === null) return 'begun';
    await dialogue.print([`the run was not started: ${refusal}`]);
  }
}

/** Leads the user from choosing a target to starting the run. Returns true if a run has started. */
async function runPlanningPages(context: PlanningContext, given: UpgradeChoices): Promise<boolean> {
  await context.readUpgrades?.();
  let choices = await askForTarget(context, given);
  let page: 'nodes' | 'preflight' | 'commands' = 'nodes';
  while (choices) {
    if (page === 'nodes') {
      choices = await runNodeMenu(context, choices);
      page = 'preflight';
      continue;
    }
    if (page === 'preflight') {
      const outcome = await runPreflightPage(context, choices);
      if (outcome.next === 'quit') return false;
      choices = outcome.choices;
      page = outcome.next;
      continue;
    }
    const started = await confirmAndStartRun(context, choices);
    if (started !== 'preflight') return started === 'begun';
    page = 'preflight';
  }
  return false;
}

export interface PlainWizardOptions extends PlanningContext {
  /** True if the command line names nodes. If an unfinished run exists, these nodes are upgraded after it ends. */
  readonly isNamed?: boolean;
  /** True if it names a version. A run that does anything else is then not taken for this upgrade. */
  readonly hasTarget?: boolean;
  readonly now: () => number;
  /** Changes the choices before a new run is planned. If it returns an exit code, nothing is planned. */
  readonly prepare?: ((choices: UpgradeChoices) => Promise<UpgradeChoices | number>) | undefined;
}

function nodeVersionLines({ cluster }: PlanningContext): readonly string[] {
  return selectNodes(cluster.getState().nodes).map((node) => {
    const version = getLastValue(node.facts.version)?.talosVersion;
    if (version !== undefined) return `${nodeName(node)}: ${version}`;
    const { error } = node.contact;
    return `${nodeName(node)}: ${error ? `not responding: ${error.message}` : 'version unknown'}`;
  });
}

/** At most this many nodes are printed while connecting. The plan later lists all of them. */
const maxPrintedNodes = 20;

/** This leaves time for two requests to a node that does not respond. */
const nodeResponseTimeoutMs = 30_000;

/** Resolves once each node has reported its version or is known to be unreachable. */
async function waitForNodeVersions({ cluster }: PlainWizardOptions): Promise<void> {
  const isSettled = (node: NodeRecord): boolean => isUnresponsive(node) || node.facts.version.status !== 'loading';
  const isOver = ({ nodes }: ClusterState): boolean => selectNodes(nodes).every(isSettled);
  await waitForState(cluster, isOver, AbortSignal.timeout(nodeResponseTimeoutMs));
}

/**
 * Waits for the cluster ID, and resumes an unfinished run immediately.
 * @returns the choices from the command line, or null if a run exists
 * @throws AppError if no node responds, or if the command line names an unknown node
 */
async function connectToCluster(options: PlainWizardOptions): Promise<UpgradeChoices | null> {
  const { dialogue, upgrade, cluster } = options;
  const { run } = upgrade;
  const { context, clusterName } = cluster.getState();
  const name = getLastValue(clusterName) ?? context;
  const unfinished = run.unfinished(name);
  await dialogue.print([`connecting to ${name}`, ...(unfinished === null ? [] : [unfinished])]);
  dialogue.setStatusLines(() => [
    `still connecting to ${name}`,
    ...nodeVersionLines(options).slice(0, maxPrintedNodes),
  ]);
  run.open();
  const runLookup = waitForRunLookup(run);
  const choosing = upgrade.commandLine?.() ?? Promise.resolve(upgrade.defaults);
  // Once `choosing` settles, every node is listed, including those that only other nodes or Kubernetes know.
  const versionsRead = choosing.catch(() => {}).then(() => waitForNodeVersions(options));
  await Promise.race([runLookup, versionsRead]);
  // Only a new run has to wait for the nodes' versions. An existing run resumes even if nodes do not respond.
  if (['looking', 'none'].includes(run.getState().kind)) {
    await versionsRead;
    await dialogue.print(limitLines(nodeVersionLines(options), maxPrintedNodes));
    // During an unfinished run, silence does not prove an outage, because a cluster's only node may be rebooting.
    const isClusterDown = unfinished === null && selectNodes(cluster.getState().nodes).every(isUnresponsive);
    if (isClusterDown) throw new AppError('unavailable', 'no node responds', 'see the lines above');
    await runLookup;
  }
  dialogue.setStatusLines(() => []);
  return run.getState().kind === 'none' ? choosing : null;
}

/**
 * Runs the plain wizard from the connection to the report. The exit code is 0 for a complete run.
 * @throws AppError if no upgrade can be planned
 */
export async function runPlainWizard(options: PlainWizardOptions): Promise<number> {
  const { dialogue, upgrade } = options;
  const choices = await connectToCluster(options);
  if (choices) return planAndRun(options, choices);
  const exitCode = await followAndGoBack(options);
  const others = exitCode === exitCodes.healthy ? await getChoicesForRemainingNodes(options) : null;
  if (others === null) return exitCode;
  await dialogue.print(['that run is over; now the nodes that you named']);
  upgrade.run.dismiss();
  return planAndRun(options, others);
}

async function planAndRun(options: PlainWizardOptions, given: UpgradeChoices): Promise<number> {
  const { upgrade, prepare } = options;
  const choices = prepare ? await prepare(given) : given;
  if (typeof choices === 'number') return choices;
  upgrade.start();
  return (await runPlanningPages(options, choices)) ? followAndGoBack(options) : exitCodes.notHealthy;
}

/** Follows a run, and then the downgrade if the user has ended the run for one. The exit code is that of the first. */
async function followAndGoBack(options: PlainWizardOptions): Promise<number> {
  const { dialogue, upgrade, now } = options;
  const exitCode = await followRunToExitCode(upgrade, dialogue, options.cluster, now);
  const view = upgrade.run.getState();
  const choices = view.kind === 'ours' && isDowngradeChosen(view.run.state) && getGoBackChoices(view.run.state);
  if (!choices) return exitCode;
  upgrade.run.dismiss();
  await planAndRun({ ...options, prepare: undefined }, choices);
  return exitCode;
}

/** Returns the command line's choices if it names nodes that the finished run did not cover, or else null. */
async function getChoicesForRemainingNodes({
  isNamed,
  hasTarget,
  upgrade,
  cluster,
}: PlainWizardOptions): Promise<UpgradeChoices | null> {
  const plan = getRunProgress(upgrade.run.getState())?.state.plan;
  if (!plan || !upgrade.commandLine || !(isNamed || hasTarget)) return null;
  const choices = await upgrade.commandLine();
  const { version } = choices.target;
  const isSameUpgrade = plan.task.kind === 'upgrade' && (!hasTarget || plan.choices.target.version === version);
  if (isSameUpgrade && !isNamed) return null;
  const isDone = (node: NodeRecord): boolean =>
    (isSameUpgrade && plan.nodes.some(({ address }) => address === node.address)) ||
    (hasTarget === true && getTalosVersion(node) === version);
  const requested = selectNodes(cluster.getState().nodes).filter(({ address }) => !choices.leftOut.includes(address));
  return requested.every(isDone) ? null : choices;
}
