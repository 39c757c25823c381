import type { AppPod, AppRecord } from '../../apps/types.ts';
import { formatNameList } from '../../base/count-text.ts';
import { secondMs } from '../../base/duration.ts';
import type { KubernetesMachine } from '../../cluster/inventory/kubernetes-nodes.ts';
import { maxPortWaitMs } from '../../drain/serving.ts';
import { upcomingDrainTaint } from '../../kubernetes/drain-marks.ts';
import { buildCheckIfFound, type DoctorCheck, type FindingDraft } from '../finding.ts';

/** A drain waits at most this long for a successor that is ready, unless a budget holds the old pod. */
const maxOverlapMs = maxPortWaitMs + 30 * secondMs;
/** Cordons are polled, by default every 30 s, whereas pods are watched. */
const maxCordonDelayMs = 60 * secondMs;

export interface LeftPod {
  readonly pod: AppPod;
  /** The Deployment's own pods. */
  readonly others: readonly AppPod[];
}

export const listLeftPods = (apps: AppRecord): readonly LeftPod[] =>
  [...apps.values()].flatMap(({ pods }) =>
    pods
      .filter(({ releasedHash, isLeaving }) => releasedHash && !isLeaving)
      .map((pod) => ({ pod, others: pods.filter(({ releasedHash, isLeaving }) => !releasedHash && !isLeaving) })),
  );

/** Its successor has the same hash, so their ReplicaSet exists, but is not ready. */
const isStillNeeded = ({ pod, others }: LeftPod): boolean =>
  others.some(({ templateHash, problem }) => problem !== null && templateHash === pod.releasedHash);

/** A drain that is in progress looks the same, but its node is cordoned, and its successor has only just started. */
function mayBeMoving(left: LeftPod, cordoned: readonly string[], now: number): boolean {
  const limitMs = cordoned.includes(left.pod.node ?? '') ? maxOverlapMs : maxCordonDelayMs;
  const isNew = ({ changedAt, createdAt }: AppPod): boolean => now - (changedAt ?? createdAt ?? now) < limitMs;
  return isStillNeeded(left) || left.others.some(isNew);
}

function toFinding(node: string, left: readonly LeftPod[], isMoving: boolean): FindingDraft {
  const names = formatNameList(left.map(({ pod }) => pod.id));
  const steps = [{ action: 'clean up', name: node }] as const;
  return isMoving
    ? {
        steps,
        name: 'drain-leftover',
        key: `drain-leftover:pods:${node}`,
        severity: 'notice',
        text: `a drain by talos-tui keeps ${names} running until the new pod serves`,
        next: 'If no drain is in progress, clean up the old pods now.',
      }
    : {
        steps,
        name: 'released-pod',
        key: `released-pod:${node}`,
        severity: 'warning',
        text: `a drain left ${names} running on ${node}`,
        next: 'Clean up what the interrupted drain left: no rollout or scaling reaches such a pod, so it keeps serving its old version. The next run or drain cleans up too.',
      };
}

export function checkDrainLeftovers(
  left: readonly LeftPod[],
  machines: readonly KubernetesMachine[],
  cordoned: readonly string[],
  now: number,
): readonly DoctorCheck[] {
  const nodes = machines.filter(({ hasDrainTaint }) => hasDrainTaint).map(({ name }) => name);
  const ofPods = [...Map.groupBy(left, ({ pod }) => pod.node ?? '')].map(([node, own]) =>
    toFinding(
      node,
      own,
      own.every((pod) => mayBeMoving(pod, cordoned, now)),
    ),
  );
  const ofNodes: FindingDraft = {
    name: 'drain-leftover',
    key: 'drain-leftover:taints',
    severity: 'notice',
    text: `a drain by talos-tui has left a taint on ${formatNameList(nodes)}, so new pods prefer other nodes`,
    next: 'If no drain is in progress, remove the taint now. The next run or drain does so too, as does a resumed run.',
    steps: [{ action: 'untaint', names: nodes, taints: [upcomingDrainTaint.key] }],
  };
  return buildCheckIfFound('drains', 'kubectl get pods,nodes -A', [ofPods, nodes.length > 0 && ofNodes]);
}
