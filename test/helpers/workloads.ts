import type { Workload, WorkloadPod, WorkloadReading } from '../../source/domain/compare/types.ts';

export const podOn = (
  node: string | null,
  problem: string | null = null,
  more: Partial<WorkloadPod> = {},
): WorkloadPod => ({
  ...{ name: 'shop/pod-1', node, problem, stage: 'same', hasStarted: problem === null, restarts: 0 },
  ...more,
});

export const workloadReading = (
  workloads: Record<string, Workload> = {},
  more: Partial<WorkloadReading> = {},
): WorkloadReading => ({
  ...{ workloads: new Map(Object.entries(workloads)), budgets: new Map(), nodes: new Map() },
  ...more,
});
