import type { Workload, WorkloadPod, WorkloadReading } from '../../source/domain/comparison/types.ts';
import type { Placement } from '../../source/domain/forecast/placement.ts';
import { parseWorkloadKey } from '../../source/domain/kubernetes/workload.ts';

export const podOn = (
  node: string | null,
  problem: string | null = null,
  more: Partial<WorkloadPod> = {},
): WorkloadPod => ({
  ...{ name: 'shop/pod-1', node, problem, stage: 'same', hasStarted: problem === null },
  ...more,
});

export const workloadReading = (
  workloads: Record<string, Workload> = {},
  more: Partial<WorkloadReading> = {},
): WorkloadReading => ({
  ...{ workloads: new Map(Object.entries(workloads)), budgets: new Map(), nodes: new Map() },
  ...more,
});

/** Ready nodes, and the unscheduled pod shop/pod-1 of a workload, which only `onlyOn` can run, if that is given. */
export function placementWithPending(
  workload: string,
  names: readonly string[],
  onlyOn?: string,
  tainted?: string,
): Placement {
  const nodes = names.map((name) => ({
    ...{ name, isReady: true, isCordoned: false, labels: { host: name }, allocatable: { pods: 110 } },
    taints: name === tainted ? [{ key: 'agent', value: '', effect: 'NoSchedule' }] : [],
  }));
  const term = { matchExpressions: [{ key: 'host', operator: 'In', values: [String(onlyOn)] }], matchFields: [] };
  const pod = {
    ...{
      name: 'shop/pod-1',
      namespace: 'shop',
      workload: parseWorkloadKey(workload),
      node: null,
      labels: {},
      doubt: null,
      priority: 0,
    },
    ...{ isReady: false, isTerminating: false, hasOwner: true, isDaemon: false, isPinned: false, canPreempt: false },
    ...{ hasOtherScheduler: false, hasClaims: false, requests: { pods: 1 }, volumeRules: onlyOn ? [[term]] : [] },
    ...{ tolerations: [], nodeRules: [], hostPorts: [], affinity: [], antiAffinity: [], spread: [] },
  };
  return { nodes, pods: [pod] };
}
