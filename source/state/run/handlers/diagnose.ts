import { getCurrentApps } from '../../../domain/apps/summary.ts';
import { minuteMs, secondMs } from '../../../domain/base/duration.ts';
import { getNodeRole, nodeName } from '../../../domain/cluster/nodes/node.ts';
import { findUnnoticedSilence } from '../../../domain/cluster/status/silent-kubelet.ts';
import { getFindingId } from '../../../domain/doctor/finding.ts';
import { withCurrentAddresses } from '../../../domain/run/plan-run.ts';
import { findRootCause } from '../../../domain/run/stop/root-cause.ts';
import type { RunState } from '../../../domain/run/types.ts';
import { listStoppingDifferences } from '../../../domain/run/undo/move-back.ts';
import { selectShownAdvice } from '../../advice.ts';
import type { ClusterState } from '../../cluster.ts';
import { selectDiagnosis } from '../../doctor/select-diagnosis.ts';
import { selectFindings } from '../../findings.ts';
import { stretchInterval } from '../../fully-read.ts';
import { abortableDelay } from '../../pause.ts';
import { selectNodes } from '../../selectors.ts';
import type { EffectHandlers, HandlerOptions } from '../effect-handlers.ts';
import type { CrashLogs } from './crash-logs.ts';

/** While the live view sees nothing new, the doctor's own readings are used for this long. */
const maxReadingAgeMs = minuteMs;

/** The live view needs a few attempts to find out why a node fails. */
const maxUnreadWaitMs = 20 * secondMs;
const lookIntervalMs = 4 * secondMs;

const listProblemKeys = (cluster: ClusterState): readonly string[] => [
  ...selectFindings(cluster).map(getFindingId),
  ...(getCurrentApps(cluster) ? [] : ['apps']),
];

export function createDiagnosisHandlers(
  options: HandlerOptions,
  crashes: CrashLogs,
): Pick<EffectHandlers, 'diagnose' | 'watchProblems'> {
  const { cluster, now } = options;
  let doctor: ReturnType<HandlerOptions['openDoctor']> | undefined;
  let read = { key: '', at: 0 };
  let stop = { ticket: -1, begunAt: 0, since: 0 };

  async function examine(planned: RunState, begunAt: number, signal: AbortSignal) {
    doctor ??= options.openDoctor();
    const run = withCurrentAddresses(planned, selectNodes(cluster.getState().nodes));
    const key = [run.ticket, ...listProblemKeys(cluster.getState())].join();
    const isDue = key !== read.key || now() - read.at >= stretchInterval(cluster, maxReadingAgeMs);
    const [crash] = await Promise.all([
      run.diagnosis?.crash ?? crashes.read(run, begunAt, listStoppingDifferences(run), signal),
      isDue && doctor.read(signal),
    ]);
    if (isDue && !signal.aborted) read = { key, at: now() };
    const { groups, unsettled } = selectDiagnosis(cluster.getState(), doctor.store.getState());
    const nodes = selectNodes(cluster.getState().nodes);
    const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane').map(nodeName);
    const hasUnreadNode =
      groups.some(({ cause }) => cause.name === 'unknown') ||
      nodes.some((node) => findUnnoticedSilence(node, cluster.getState().kubernetesNodes) !== null);
    const cause = findRootCause(run, {
      groups,
      controlPlanes,
      begunAt,
      showSteps: (steps) => selectShownAdvice(cluster.getState(), steps),
    });
    return { found: { cause, crash, starting: unsettled }, hasUnreadNode };
  }

  return {
    async diagnose(run, begunAt, signal) {
      if (stop.ticket !== run.ticket || stop.begunAt !== begunAt) stop = { ticket: run.ticket, begunAt, since: now() };
      for (; ; await abortableDelay(lookIntervalMs, signal)) {
        const { found, hasUnreadNode } = await examine(run, begunAt, signal);
        // A node that has only just failed shows symptoms at most, so the version would be blamed for it.
        const isEarly = hasUnreadNode && !found.cause?.isUnrelated && now() - stop.since < maxUnreadWaitMs;
        if (!isEarly || signal.aborted) return found;
      }
    },
    watchProblems(onChange) {
      let known = new Set(listProblemKeys(cluster.getState()));
      return cluster.subscribe((state) => {
        const keys = new Set(listProblemKeys(state));
        const isWorse = [...keys].some((key) => !known.has(key));
        if (isWorse || keys.size < known.size) onChange(isWorse);
        known = keys;
      });
    },
  };
}
