import { toUnreadFinding } from '../../../domain/comparison/findings.ts';
import type { FailedPull } from '../../../domain/drain/images.ts';
import { withFailedPulls } from '../../../domain/drain/images.ts';
import { listAwaitedWorkloads } from '../../../domain/forecast/backups.ts';
import { withClients } from '../../../domain/forecast/clients.ts';
import { getKeptForecast } from '../../../domain/forecast/forecast.ts';
import type { Placement } from '../../../domain/forecast/placement.ts';
import { withoutAcceptedStarts } from '../../../domain/forecast/start-first.ts';
import type { DrainForecast } from '../../../domain/forecast/types.ts';
import { formatFindingWithRemedy, isWarning } from '../../../domain/preflight/finding.ts';
import { listPastClients } from '../../../domain/preflight/survey.ts';
import { withDrainFirst } from '../../../domain/run/drain/drain-first.ts';
import { describeJobWait, listAwaitedJobs, mayAwaitJobs } from '../../../domain/run/drain/job-wait.ts';
import { getFreshStorageReadings, listSoleCopiesOnNode } from '../../../domain/run/drain/storage-wait.ts';
import { infoByAction } from '../../../domain/run/kinds.ts';
import { getKubeUpgrade, getTaskAt } from '../../../domain/run/machine/transitions.ts';
import { isCoveredByRow, listRowWorkers, mergeForecasts } from '../../../domain/run/machine/worker-row.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { findApiServerBlocker, isStepStoppingApiServer } from '../../../domain/run/preflight/etcd.ts';
import { checkVolumesOfStep } from '../../../domain/run/preflight/held-boot.ts';
import { getActiveOverrides } from '../../../domain/run/preflight/overrides.ts';
import { findLaterWarnings, getOverrideObsoleteFlags } from '../../../domain/run/preflight/recheck.ts';
import type { PendingConfirmation, RunAction, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { getAbsences, listAcceptedKeys } from '../../../domain/run/verify/comparison.ts';
import { listNewProblems } from '../../../domain/run/verify/final-check.ts';
import { findApiRestartBlocker } from '../../../domain/upgrade-k8s/step-blockers.ts';
import { rereadConfiguredFacts } from '../../preflight/read-configured-facts.ts';
import { refreshLiveData } from '../../preflight/read-live.ts';
import { selectEtcd, selectNodes } from '../../selectors.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { EffectHandlers, HandlerOptions, StepCheckResult } from '../effect-handlers.ts';
import type { RunImagePuller } from './app-images.ts';
import { checkInstaller, findBootSinceCheck } from './check.ts';
import type { Comparer } from './comparer.ts';
import { findKubernetesNodeName, getNodeObjectName } from './cordon.ts';
import { getCurrentPlanInput, refreshClusterFacts } from './read.ts';

/** Checks the rest of the cluster before a node goes down, and after the last node. */
interface ClusterChecker extends Pick<EffectHandlers, 'findRestartBlocker' | 'compare'> {
  /** Adds to a node's check result how the node will be drained, the baselines, and which overrides ended. */
  readonly completeCheck: (
    run: RunState,
    planned: RunPlanNode,
    result: StepCheckResult,
    signal: AbortSignal,
  ) => Promise<StepCheckResult>;
}

function withDrain(
  options: HandlerOptions,
  run: RunState,
  node: RunPlanNode,
  found: PendingConfirmation,
  hasPulls: boolean,
): PendingConfirmation {
  const survey = options.surveyStore.getState();
  const { kubernetes } = survey.cluster;
  const name = findKubernetesNodeName(options, node);
  const report = kubernetes.status === 'ok' ? kubernetes.value : null;
  const drained = withDrainFirst(run, run.action, found, report, name, hasPulls);
  const onlyCopies = listSoleCopiesOnNode({ readings: getFreshStorageReadings(survey), node: name ?? node.name });
  return onlyCopies.length === 0 ? drained : { ...drained, before: { ...drained.before, onlyCopies } };
}

function getPlacement({ surveyStore }: HandlerOptions): Placement | undefined {
  const { kubernetes } = surveyStore.getState().cluster;
  return kubernetes.status === 'ok' ? kubernetes.value.placement : undefined;
}

/** Finds what somebody else is doing to the node, or has done since its check. */
async function findNodeBlocker(
  options: HandlerOptions,
  run: RunState,
  node: RunPlanNode,
  action: RunAction,
  signal: AbortSignal,
): Promise<string | null> {
  // Once talosctl runs, the installer is its own.
  if (run.step?.isStarted || run.step?.install?.end === null) return null;
  const [installer, boot, volume] = await Promise.all([
    checkInstaller(options, node, action, signal),
    findBootSinceCheck(options, run, node, signal),
    findUnreadyVolume(options, run, node, action, signal),
  ]);
  return installer.blocker ?? boot ?? volume;
}

/** A volume may fail during the question or the drain. */
async function findUnreadyVolume(
  options: HandlerOptions,
  run: RunState,
  { address }: RunPlanNode,
  action: RunAction,
  signal: AbortSignal,
): Promise<string | null> {
  if (!infoByAction[action].takesDown || !(await rereadConfiguredFacts(options, ['volumes'], address, signal)))
    return null;
  const input = getCurrentPlanInput(options, run.plan.choices);
  const findings = checkVolumesOfStep(withCurrentAddresses(run, input.nodes), action, input);
  const blocker = findings.find((finding) => !isWarning(finding));
  return blocker ? formatFindingWithRemedy(blocker) : null;
}

export function createClusterChecker(
  options: HandlerOptions,
  planes: ControlPlaneReader,
  comparer: Comparer,
  images: RunImagePuller,
): ClusterChecker {
  const { cluster, surveyStore } = options;
  const currentRun = (run: RunState): RunState => withCurrentAddresses(run, selectNodes(cluster.getState().nodes));
  const currentNode = (node: RunPlanNode): RunPlanNode =>
    withCurrentAddress(node, selectNodes(cluster.getState().nodes));

  const getName = (node: RunPlanNode): string => getNodeObjectName(options, node);

  /** A Job that is awaited ends before the drain, so it is no outage. */
  function forecastNode(run: RunState, placement: Placement, node: RunPlanNode, isWaiting: boolean): DrainForecast {
    const away = getAbsences(currentRun(run), 'end').away.map(getName);
    const awaited = isWaiting && options.jobWaitMs ? listAwaitedWorkloads(placement, getName(node), options.now()) : [];
    const all = withoutAcceptedStarts(getKeptForecast(placement, getName(node), away), listAcceptedKeys(run));
    const forecast = all.filter(({ key }) => !awaited.includes(key));
    return withClients(forecast, placement, [getName(node), ...away], listPastClients(surveyStore.getState()));
  }

  /** Adds what the user must see to confirm a row. That takes time, so a row that goes on does without. */
  function withLaterWorkers(planned: RunState, found: PendingConfirmation): PendingConfirmation {
    const run = currentRun(planned);
    const later = listRowWorkers(run).slice(1);
    if (later.length === 0 || isCoveredByRow(planned, found)) return found;
    const placement = getPlacement(options);
    const ahead =
      placement && mergeForecasts(later.flatMap((planNode) => forecastNode(run, placement, planNode, true)));
    return {
      ...found,
      ...findLaterWarnings(run, getCurrentPlanInput(options, run.plan.choices)),
      ...(ahead && { ahead }),
    };
  }

  function withForecast(
    run: RunState,
    node: RunPlanNode,
    found: PendingConfirmation,
    failed: readonly FailedPull[],
  ): PendingConfirmation {
    const placement = getPlacement(options);
    if (!placement) return found;
    const forecast = withFailedPulls(forecastNode(run, placement, node, mayAwaitJobs(run, 0)), failed);
    const jobs =
      mayAwaitJobs(run, 0) && options.jobWaitMs
        ? describeJobWait(listAwaitedJobs(placement, getName(node), options.now()), options.jobWaitMs)
        : [];
    // What a failed attempt has evicted still waits for the node.
    const evicted = (run.nodes[run.at]?.starts ? (run.nodes[run.at]?.before?.forecast ?? []) : []).filter(
      ({ key, outcome }) => ['down', 'unknown'].includes(outcome) && !forecast.some((workload) => workload.key === key),
    );
    return {
      ...found,
      does: [...jobs, ...found.does],
      before: { ...found.before, forecast: [...evicted, ...forecast] },
    };
  }

  function withEndedOverrides(run: RunState, result: StepCheckResult): StepCheckResult {
    // If no checks ran, nothing was read that could show that an override has ended.
    if (result.checks.length === 0) return result;
    const isOver = getOverrideObsoleteFlags(currentRun(run), getCurrentPlanInput(options, run.plan.choices));
    const endedOverrides = getActiveOverrides(run.plan).filter((_, index) => isOver[index]);
    return endedOverrides.length === 0 ? result : { ...result, endedOverrides };
  }

  return {
    async completeCheck(run, planned, checked, signal) {
      const result = withEndedOverrides(run, checked);
      const node = currentNode(planned);
      if (!result.found) return result;
      const { hasPulls, failed } = images.start(currentRun(run));
      const found = withDrain(options, run, node, result.found, hasPulls);
      if (!infoByAction[run.action].takesDown || result.blocked.length > 0) return { ...result, found };
      const recorded = await comparer.record(run, node, withForecast(run, node, found, failed), signal);
      return { ...result, ...recorded, found: recorded.found && withLaterWorkers(run, recorded.found) };
    },
    async findRestartBlocker(run, node, action, signal) {
      const upgrade = getKubeUpgrade(getTaskAt(run.plan, run.at));
      if (upgrade && action === 'apply' && node.role !== 'worker') {
        return findApiRestartBlocker(upgrade, await planes.readAll(signal), currentNode(node));
      }
      const [servers, onNode] = await Promise.all([
        isStepStoppingApiServer(run, node) ? planes.readServers(signal, run.step?.isStarted) : null,
        findNodeBlocker(options, run, currentNode(node), action, signal),
      ]);
      const server =
        servers && findApiServerBlocker(currentRun(run), currentNode(node), selectEtcd(cluster.getState()), servers);
      return server ?? onNode;
    },
    async compare(run, moment, isFresh, signal) {
      const comparison = await comparer.compare(currentRun(run), moment, isFresh, signal);
      if (moment !== 'end') return comparison;
      const [text] = await Promise.all([
        refreshLiveData(options, signal),
        refreshClusterFacts(options, ['apiServers'], signal),
      ]);
      const problems =
        text === null
          ? listNewProblems(currentRun(run), getCurrentPlanInput(options, run.plan.choices))
          : [toUnreadFinding('unread', text)];
      return { ...comparison, findings: [...problems, ...comparison.findings] };
    },
  };
}
