import { isPodOfWorkload, type WorkloadKind } from '../../domain/logs/pod-names.ts';

/** Kubernetes appends this many words to the workload's name. A Job's pods are named like a DaemonSet's. */
const addedWordCounts: readonly (readonly [WorkloadKind, number])[] = [
  ['CronJob', 2],
  ['Deployment', 2],
  ['DaemonSet', 1],
  ['StatefulSet', 1],
];

/** Goes by the pod's name alone. Returns null if Kubernetes has not generated it. */
export function inferPodWorkload(pod: string): { readonly workload: WorkloadKind; readonly name: string } | null {
  for (const [workload, count] of addedWordCounts) {
    const name = pod.split('-').slice(0, -count).join('-');
    if (isPodOfWorkload(pod, workload, name)) return { workload, name };
  }
  return null;
}
