import { secondMs } from '../../base/duration.ts';
import { isPodWell } from '../../comparison/compare-workloads.ts';
import type { RunFinding } from '../../comparison/findings.ts';
import type { NodeBaseline, WorkloadPod, WorkloadReading } from '../../comparison/types.ts';
import { isNetworkWorkload } from '../../doctor/pods/system-pods.ts';
import { toWorkloadKey } from '../../kubernetes/workload.ts';
import { stepDefinitionByKind } from '../kinds.ts';
import { getCurrentStep } from '../machine/transitions.ts';
import type { NodeCondition, NodeObservation, RunState, StepAttempt, WorkloadReport } from '../types.ts';
import { isEmptied } from '../undo/undo-state.ts';
import { hasRebooted, listHealthFaults } from '../verify/health.ts';
import { isCordonedUntilFit, isCordonInherited } from './own-cordon.ts';

// A node is fit for pods if it runs the planned or the previous system, its services, etcd member and Node are
// healthy, and the agents of its pod network are ready. No other pod counts, because the cordon may keep it away.

type NetworkAgents = NonNullable<WorkloadReport['agents']>;

/** An agent without a readiness probe, such as Flannel, is ready for a moment before each crash. */
const minReadyMs = { usual: 5 * secondMs, afterCrash: 20 * secondMs };

interface AgentSources {
  readonly name: string;
  readonly baseline: NodeBaseline;
  /** These already allow for an agent that was removed on purpose, or whose failure the user has accepted. */
  readonly findings: readonly RunFinding[];
  /** Null if Kubernetes cannot be read. */
  readonly reading: WorkloadReading | null;
  readonly now: number;
}

function hasJustStarted({ readySince, isUnstable }: WorkloadPod, clusterTime: number): boolean {
  if (readySince === undefined) return false;
  // A node whose clock is far ahead must not stay cordoned for that.
  return Math.abs(clusterTime - readySince) < (isUnstable ? minReadyMs.afterCrash : minReadyMs.usual);
}

/** Whatever an agent needs in order to start, such as Cilium's operator, must itself do without the pod network. */
function lacksHelper(agent: string, { placement, workloads }: WorkloadReading): boolean {
  const helpers = (placement?.pods ?? [])
    .filter(
      ({ namespace, isOnHostNetwork, isDaemon }) => agent.startsWith(`${namespace}/`) && isOnHostNetwork && !isDaemon,
    )
    .map(({ name }) => name);
  return [...workloads.values()].some(
    ({ pods }) => pods.some(({ name, node }) => node === null && helpers.includes(name)) && !pods.some(isPodWell),
  );
}

/** Finds the agents of the pod network that ran on a node before its reboot, and are not known to run again. */
export function assessNetworkAgents({ name, baseline, findings, reading, now }: AgentSources): NetworkAgents {
  const agents = baseline.items
    .filter(({ kind, id, problem }) => kind === 'DaemonSet pod' && problem === undefined && isNetworkWorkload(id))
    .map(({ id }) => id);
  if (!reading) return { awaited: agents, needUncordon: false };
  const isDown = (agent: string): boolean =>
    findings.some(
      ({ node, subject, verdict }) =>
        node === name && subject.kind === 'DaemonSet pod' && subject.app === agent && verdict === 'stop',
    );
  const isUnproven = (agent: string): boolean =>
    (reading.workloads.get(toWorkloadKey('DaemonSet', agent))?.pods ?? []).some(
      (pod) => pod.node === baseline.kubernetesName && hasJustStarted(pod, now + (reading.clockLeadMs ?? 0)),
    );
  return {
    awaited: agents.filter((agent) => isDown(agent) || isUnproven(agent)),
    needUncordon: agents.some((agent) => isDown(agent) && lacksHelper(agent, reading)),
  };
}

export function isAwaitingAgents(seen: NodeObservation | null): boolean {
  const agents = seen?.workloads?.agents;
  return agents !== undefined && agents.awaited.length > 0 && !agents.needUncordon;
}

/** Leaves out the cordon, and the readiness of a Node whose pod network cannot start under it. */
function withoutCordon(seen: NodeObservation): NodeObservation {
  if (!seen.workloads?.agents?.needUncordon) return { ...seen, cordoned: false };
  const unmet = seen.unmet?.filter((condition) => condition !== 'nodeReady');
  return { ...seen, cordoned: false, kubernetesReady: true, unmet };
}

/** If the exit code is unknown, talosctl's last request may still take effect. */
const isRebootCalledOff = ({ isStarted, withheldReboot, end }: StepAttempt): boolean =>
  isStarted && (withheldReboot !== undefined || (end?.kind === 'code' && end.code !== 0));

/** Pods are compared only after a reboot, so an attempt without one knows no more than the attempt before it. */
function wasUnfitBefore(step: StepAttempt): boolean {
  const { condition, observation } = step.prior.node;
  return isCordonInherited(step) && (condition === 'not as planned' || isAwaitingAgents(observation));
}

/** The node is back on its previous system, or has its previous configuration. */
const previousConditions: readonly NodeCondition[] = ['rolled back', 'reverted'];

/** Whether the current node may take pods again. What is unknown counts as unfit. */
export function isFitForPods(run: RunState, seen: NodeObservation): boolean {
  const turn = getCurrentStep(run);
  const { step } = run;
  const before = turn?.nodeState.before;
  if (!turn || !step || !before || isAwaitingAgents(seen)) return false;
  const now = withoutCordon(seen);
  if (listHealthFaults(before, { isMember: turn.node.role === 'controlplane' }, now).length > 0) return false;
  const isRebooted = hasRebooted(before, seen);
  if (isRebooted === false) return isRebootCalledOff(step) && !wasUnfitBefore(step) && !isEmptied(run, turn.node);
  if (isRebooted === null || !step.isStarted) return false;
  const { judge, wanted } = stepDefinitionByKind[turn.task.kind];
  const { condition } = judge({ ...turn, step, before, now });
  const isOnPreviousSystem =
    turn.task.kind === 'rollback' ? seen.version === before.version : previousConditions.includes(condition);
  return condition === wanted || isOnPreviousSystem;
}

/** Whether the run keeps its current node cordoned because the last observation does not show it to be fit. */
export function isCordonedAsUnfit(run: RunState): boolean {
  const seen = getCurrentStep(run)?.nodeState.observation;
  return isCordonedUntilFit(run) && seen?.cordoned !== false && !(seen && isFitForPods(run, seen));
}
