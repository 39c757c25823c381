// A drain makes two changes that must not outlast it. Both can be recognised in the cluster alone, so that any
// talos-tui can undo them.

export const templateHashLabel = 'pod-template-hash';

/** A pod that has lost its hash label stays in its Services, but its ReplicaSet replaces it. This keeps the hash. */
export const releasedHashAnnotation = 'talos-tui/pod-template-hash';

/** Makes the scheduler prefer the nodes that a run has finished. */
export const upcomingDrainTaint = { key: 'talos-tui/upcoming-drain', value: '', effect: 'PreferNoSchedule' };

export const isUpcomingDrainTaint = ({ key }: { readonly key: string }): boolean => key === upcomingDrainTaint.key;

/** On a Deployment, "true" starts its new pod first although its own rollouts do not, and "false" never does. */
export const startFirstAnnotation = 'talos-tui/start-first';

/** Tells Kubernetes that a machine is off, so that it moves even the pods that a drain would wait for. */
export const outOfServiceTaint = {
  key: 'node.kubernetes.io/out-of-service',
  value: 'nodeshutdown',
  effect: 'NoExecute',
};

/** The argument with which `kubectl taint` sets that taint, or lifts it. */
export function formatOutOfServiceTaint(isWanted: boolean): string {
  const { key, value, effect } = outOfServiceTaint;
  return isWanted ? `${key}=${value}:${effect}` : `${key}-`;
}
