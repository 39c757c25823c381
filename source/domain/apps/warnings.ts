import { toWorkloadKey } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { Application, AppPod } from './types.ts';

/** "Pod apps/web-1", like the key of an application. */
const toObjectKey = ({ namespace, object }: PodWarning): string => object.replace('/', ` ${namespace}/`);

/** A Deployment names its ReplicaSets after itself, followed by a hash. */
const replicaSetPattern = /^ReplicaSet (.+)-[a-z0-9]+$/;

/**
 * Returns the events about an application, its ReplicaSets, pods and Services, or only those about one pod. The latest
 * comes first, and stands for the others with the same text.
 */
export function listAppWarnings(events: readonly PodWarning[], app: Application, pod?: AppPod): readonly PodWarning[] {
  const own = new Set(
    pod
      ? [toWorkloadKey('Pod', pod.id)]
      : [
          app.key,
          ...app.pods.map(({ id }) => toWorkloadKey('Pod', id)),
          ...app.failures.map((failure) => toWorkloadKey('Pod', failure.pod)),
          ...app.services.map(({ name }) => toWorkloadKey('Service', name)),
        ],
  );
  const isOwn = (key: string): boolean => own.has(key) || own.has(key.replace(replicaSetPattern, 'Deployment $1'));
  const latestFirst = events
    .filter((event) => isOwn(toObjectKey(event)))
    .sort((a, b) => (b.lastAt ?? 0) - (a.lastAt ?? 0));
  const byText = Map.groupBy(latestFirst, ({ reason, message }) => `${reason} ${message}`);
  return [...byText.values()].flatMap((same) => same.slice(0, 1));
}
