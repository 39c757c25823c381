import { isContainerNode } from '../../../domain/node.ts';
import { assessNewFaults, recordExistingFaults } from '../../../domain/run/faults.ts';
import { hasRebooted } from '../../../domain/run/health.ts';
import { getCurrentStep, getTaskAt } from '../../../domain/run/transitions.ts';
import type {
  NodeObservation,
  PendingConfirmation,
  RunPlanNode,
  RunState,
  WorkloadBaseline,
} from '../../../domain/run/types.ts';
import {
  assessWorkloads,
  buildWorkloadBaseline,
  buildWorkloadReading,
  findRegressions,
  initialWorkloadTimer,
  workloadStartTimeoutMs,
} from '../../../domain/run/workloads.ts';
import type { ControlPlaneReader } from '../../upgrade-k8s/control-plane-reader.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { findKubernetesNodeName } from './cordon.ts';
import type { KubernetesReader } from './kubernetes-reader.ts';
import { readNodeForDiagnosis } from './read-diagnosis-data.ts';

/** Verifies that the workloads that ran on a node before its reboot also run afterwards. */
export interface WorkloadWatch {
  /** Adds the workloads that are ready on the node now to the result of its check. */
  readonly note: (
    run: RunState,
    node: RunPlanNode,
    found: PendingConfirmation,
    signal: AbortSignal,
  ) => Promise<PendingConfirmation>;
  /** Adds the state of the recorded workloads to an observation of the rebooted node. */
  readonly complete: (
    run: RunState,
    node: RunPlanNode,
    observation: NodeObservation,
    signal: AbortSignal,
  ) => Promise<NodeObservation>;
  /** Returns one sentence for each thing that has broken on nodes since they were verified. */
  readonly regressions: (run: RunState, signal: AbortSignal) => Promise<readonly string[]>;
}

export function createWorkloadWatch(
  options: HandlerOptions,
  planes: ControlPlaneReader,
  readKubernetes: KubernetesReader,
): WorkloadWatch {
  const { cluster, feed, client } = options;
  /** If talos-tui restarts, the wait starts again. */
  let last = { step: '', timer: initialWorkloadTimer };

  async function readPods(name: string | null, noted: WorkloadBaseline | undefined, signal: AbortSignal) {
    if (name === null) return { problem: 'the node is not registered in Kubernetes' };
    const expected = noted?.ready.flatMap(({ kind, id }) => (kind === 'DaemonSet pod' ? [id] : [])) ?? [];
    return readKubernetes((kubeconfig, limits) => options.listWorkloads(kubeconfig, name, expected, limits), signal);
  }

  async function readWorkloads(node: RunPlanNode, noted: WorkloadBaseline | undefined, signal: AbortSignal) {
    const { address, role } = node;
    const kubernetesName = findKubernetesNodeName(options, node);
    const [staticPods, pods] = await Promise.all([
      planes.readPods(address, signal),
      readPods(kubernetesName, noted, signal),
    ]);
    const server = role === 'worker' ? null : await planes.readServer(address, staticPods, signal);
    const record = cluster.getState().nodes.byId[address];
    return buildWorkloadReading({ record, kubernetesName, pods, staticPods, server });
  }

  async function findNodeRegressions({ plan, nodes }: RunState, index: number, signal: AbortSignal) {
    const [node, noted] = [plan.nodes[index], nodes[index]?.before?.workloads];
    if (!node || !noted) return [];
    const { address, name } = node;
    const { values } = await feed.readFromNodes([address], (all, via) => client.readFact('services', all, via), {
      signal,
    });
    // Other checks report a node that does not respond.
    if (!values.has(address)) return [];
    feed.note('services', values);
    return findRegressions(noted, await readWorkloads(node, noted, signal), getTaskAt(plan, index).kind === 'apply')
      .filter(({ isUnknown }) => !isUnknown)
      .map(({ text }) => `${name}: ${text}`);
  }

  /** Machine faults are checked only once the workloads are steady, as devices and volumes may need that long too. */
  async function withFaults(
    { address }: RunPlanNode,
    { faults }: WorkloadBaseline,
    { report, timer }: ReturnType<typeof assessWorkloads>,
    signal: AbortSignal,
  ) {
    if (!faults || report.state !== 'steady') return report;
    const diagnosed = await readNodeForDiagnosis(options, address, signal);
    const isLate = options.now() - (timer.runningSince ?? 0) >= workloadStartTimeoutMs;
    return diagnosed ? assessNewFaults(faults, diagnosed, isLate) : report;
  }

  return {
    async note(run, node, found, signal) {
      const { starts = 0, before } = getCurrentStep(run)?.nodeState ?? {};
      const earlier = starts > 0 ? before?.workloads : undefined;
      const [reading, diagnosed] = await Promise.all([
        readWorkloads(node, undefined, signal),
        // A retry keeps the first baseline, so that faults caused by the failed attempt still count as new.
        earlier ? null : readNodeForDiagnosis(options, node.address, signal),
      ]);
      const faults = diagnosed ? recordExistingFaults(diagnosed) : earlier?.faults;
      const workloads = { ...buildWorkloadBaseline(reading, earlier), ...(faults && { faults }) };
      // The checks have their own warning if Kubernetes cannot be read at all.
      const isWarned = options.surveyStore.getState().cluster.kubernetes.status !== 'ok';
      const warnings = Object.entries(reading.unread)
        .filter(([kind]) => kind !== 'DaemonSet pod' || (!isWarned && reading.kubernetesName !== null))
        .map(([kind, reason]) => `the ${kind}s of ${node.name} will not be verified: ${reason}`);
      if (diagnosed && !faults?.read.includes('dmesg') && !isContainerNode(diagnosed.node)) {
        warnings.push(`the kernel log of ${node.name} cannot be read, so new errors in it will not be noticed`);
      }
      last = { step: '', timer: initialWorkloadTimer };
      return { ...found, before: { ...found.before, workloads }, warnings: [...found.warnings, ...warnings] };
    },
    async complete(run, node, observation, signal) {
      const { task, nodeState } = getCurrentStep(run) ?? {};
      const baseline = nodeState?.before?.workloads;
      if (!nodeState?.before || !baseline) return observation;
      const step = `${run.step?.ticket} ${observation.bootId}`;
      const timer = last.step === step ? last.timer : initialWorkloadTimer;
      if (!observation.answers || hasRebooted(nodeState.before, observation) !== true) {
        last = { step, timer: initialWorkloadTimer };
        return observation;
      }
      const reading = await readWorkloads(node, baseline, signal);
      // An aborted observation is dropped, so that it does not reset the time for which the pods were healthy.
      if (signal.aborted) return observation;
      const [at, steadyMs, isReconfigured] = [options.now(), options.steadyMs, task?.kind === 'apply'];
      const assessed = assessWorkloads({ baseline, reading, isReconfigured, node: observation, at, steadyMs }, timer);
      last = { step, timer: assessed.timer };
      const report = await withFaults(node, baseline, assessed, signal);
      return signal.aborted ? observation : { ...observation, workloads: report };
    },
    async regressions(run, signal) {
      const verified = run.nodes.flatMap(({ state, before }, index) =>
        state === 'done' && before?.workloads ? [index] : [],
      );
      // Only two nodes are rechecked: the first has had the most time to fail, and the last has been watched the least.
      const sample = new Set([...verified.slice(0, 1), ...verified.slice(-1)]);
      return (await Promise.all([...sample].map((index) => findNodeRegressions(run, index, signal)))).flat();
    },
  };
}
