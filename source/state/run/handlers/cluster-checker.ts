import { withDrainFirst } from '../../../domain/run/drain-first.ts';
import { findApiServerBlocker, isStepStoppingApiServer } from '../../../domain/run/etcd.ts';
import { describeNewProblems } from '../../../domain/run/final-check.ts';
import { infoByAction, isDownAfterTask } from '../../../domain/run/kinds.ts';
import { getActiveOverrides } from '../../../domain/run/overrides.ts';
import { withCurrentAddress, withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { getOverrideObsoleteFlags } from '../../../domain/run/recheck.ts';
import { getFreshStorageReadings, listSoleCopiesOnNode } from '../../../domain/run/storage-wait.ts';
import { getKubeUpgrade, getTaskAt } from '../../../domain/run/transitions.ts';
import type { PendingConfirmation, RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { findApiRestartBlocker } from '../../../domain/upgrade-k8s/step-blockers.ts';
import { abortableDelay, waitSpeed } from '../../pause.ts';
import { refreshLiveData } from '../../preflight/read-live.ts';
import { selectEtcd, selectNodes } from '../../selectors.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { EffectHandlers, HandlerOptions, StepCheckResult } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';
import { getCurrentPlanInput, refreshClusterFacts } from './read.ts';
import type { WorkloadWatch } from './workloads.ts';

/** These retries outlast the restart of a controller manager that lost its lease, e.g. in an etcd election. */
const regressionRetryPolicy = { count: 6, pauseMs: 5000 / waitSpeed };

const regressionRemedy = 'repair that and continue, or abort the run and roll that node back';

/** Checks the rest of the cluster before a node goes down, and after the last node. */
interface ClusterChecker extends Pick<EffectHandlers, 'findRestartBlocker' | 'findRegressions' | 'findNewProblems'> {
  /** Adds to a node's check result how the node will be drained, which workloads run on it, and which overrides ended. */
  readonly completeCheck: (
    run: RunState,
    planned: RunPlanNode,
    result: StepCheckResult,
    signal: AbortSignal,
  ) => Promise<StepCheckResult>;
}

export function createClusterChecker(
  options: HandlerOptions,
  planes: ControlPlaneReader,
  workloads: WorkloadWatch,
): ClusterChecker {
  const { cluster, surveyStore } = options;
  const currentRun = (run: RunState): RunState => withCurrentAddresses(run, selectNodes(cluster.getState().nodes));
  const currentNode = (node: RunPlanNode): RunPlanNode =>
    withCurrentAddress(node, selectNodes(cluster.getState().nodes));

  /** Regressions never prevent a failed upgrade from being finished or rolled back. */
  async function findRegressions(run: RunState, signal: AbortSignal): Promise<readonly string[]> {
    const isRepair = run.plan.task.kind === 'upgrade' && run.action !== 'upgrade';
    return isRepair || !infoByAction[run.action].takesDown ? [] : workloads.regressions(currentRun(run), signal);
  }

  async function findLastingRegressions(run: RunState, signal: AbortSignal): Promise<readonly string[]> {
    for (let tries = 1; ; tries += 1) {
      const found = await findRegressions(run, signal);
      if (found.length === 0) return [];
      if (tries >= regressionRetryPolicy.count || signal.aborted) return [...found, regressionRemedy];
      await abortableDelay(regressionRetryPolicy.pauseMs, signal);
    }
  }

  function withStorage(run: RunState, node: RunPlanNode, found: PendingConfirmation): PendingConfirmation {
    const survey = surveyStore.getState();
    const { kubernetes } = survey.cluster;
    const name = findKubernetesNodeName(options, node);
    const report = kubernetes.status === 'ok' ? kubernetes.value : null;
    const drained = withDrainFirst(run, run.action, found, report, name);
    const onlyCopies = listSoleCopiesOnNode({ readings: getFreshStorageReadings(survey), node: name ?? node.name });
    return onlyCopies.length === 0 ? drained : { ...drained, before: { ...drained.before, onlyCopies } };
  }

  function withEndedOverrides(run: RunState, result: StepCheckResult): StepCheckResult {
    // If no checks ran, nothing was read that could show that an override has ended.
    if (result.checks.length === 0) return result;
    const isOver = getOverrideObsoleteFlags(currentRun(run), getCurrentPlanInput(options, run.plan.choices));
    const endedOverrides = getActiveOverrides(run.plan).filter((_, index) => isOver[index]);
    return endedOverrides.length === 0 ? result : { ...result, endedOverrides };
  }

  return {
    findRegressions,
    async completeCheck(run, planned, checked, signal) {
      const [result, node] = [withEndedOverrides(run, checked), currentNode(planned)];
      if (!result.found) return result;
      const found = withStorage(run, node, result.found);
      if (!infoByAction[run.action].takesDown || result.blocked.length > 0) return { ...result, found };
      const blocked = await findLastingRegressions(run, signal);
      if (blocked.length > 0 || isDownAfterTask(getTaskAt(run.plan, run.at))) return { ...result, found, blocked };
      return { ...result, found: await workloads.note(run, node, found, signal) };
    },
    async findRestartBlocker(run, node, action, signal) {
      const upgrade = getKubeUpgrade(getTaskAt(run.plan, run.at));
      if (upgrade && action === 'apply' && node.role !== 'worker') {
        return findApiRestartBlocker(upgrade, await planes.readAll(signal), currentNode(node));
      }
      if (!isStepStoppingApiServer(run, node)) return null;
      const servers = await planes.readServers(signal);
      return findApiServerBlocker(currentRun(run), currentNode(node), selectEtcd(cluster.getState()), servers);
    },
    async findNewProblems(run, signal) {
      const [readError, regressions] = await Promise.all([
        refreshLiveData(options, signal),
        workloads.regressions(currentRun(run), signal),
        refreshClusterFacts(options, ['apiServers'], signal),
      ]);
      if (readError !== null) return [readError];
      return [...describeNewProblems(currentRun(run), getCurrentPlanInput(options, run.plan.choices)), ...regressions];
    },
  };
}
