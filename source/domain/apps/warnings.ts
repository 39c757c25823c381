import { parseWorkloadKey, toWorkloadKey } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { Application, AppPod, AppRecord } from './types.ts';

/** "Pod apps/web-1", like the key of an application. */
const toObjectKey = ({ namespace, object }: PodWarning): string => object.replace('/', ` ${namespace}/`);

/** A Deployment names its ReplicaSets after itself, followed by a hash. */
const replicaSetPattern = /^ReplicaSet (.+)-[a-z0-9]+$/;

const toOwnerKey = (warning: PodWarning): string => toObjectKey(warning).replace(replicaSetPattern, 'Deployment $1');

function listPodObjects({ id, claims = [] }: AppPod): readonly string[] {
  const namespace = id.slice(0, id.indexOf('/'));
  return [toWorkloadKey('Pod', id), ...claims.map((name) => `PersistentVolumeClaim ${namespace}/${name}`)];
}

const maxKeptEvents = 100;

const compareByTime = (a: PodWarning, b: PodWarning): number => (a.lastAt ?? 0) - (b.lastAt ?? 0);

/** The warning events that were read last. */
export class EventReading {
  readonly #byNamespace: ReadonlyMap<string, readonly PodWarning[]>;

  constructor(events: readonly PodWarning[] = []) {
    this.#byNamespace = Map.groupBy(events, ({ namespace }) => namespace);
  }

  /** Returns those about a workload and its pods, oldest first, with the `kept` ones that Kubernetes has dropped. */
  listFor(key: string, pods: readonly AppPod[], kept: readonly PodWarning[] = []): readonly PodWarning[] {
    const all = [...kept, ...(this.#byNamespace.get(parseWorkloadKey(key).namespace) ?? [])];
    if (all.length === 0) return all;
    const objects = new Set([key, ...pods.flatMap(listPodObjects)]);
    const own = all.filter((event) => objects.has(toObjectKey(event)) || objects.has(toOwnerKey(event)));
    const distinct = new Map(own.sort(compareByTime).map((event) => [`${event.object} ${event.message}`, event]));
    return [...distinct.values()].sort(compareByTime).slice(-maxKeptEvents);
  }
}

/** The record knows the state of all of these. A CronJob appends the scheduled time to the name of each run. */
const recordedObjectPattern = /^(?:Deployment|ReplicaSet|StatefulSet|DaemonSet)\//;
const cronJobRunPattern = /^Job\/.*-\d{8}$/;

const isRecorded = ({ object, reason }: PodWarning): boolean =>
  recordedObjectPattern.test(object) || (cronJobRunPattern.test(object) && reason !== 'FailedCreate');

/** Leaves out what Kubernetes says about applications, their pods and their claims, because the record covers them. */
export function withoutAppWarnings(warnings: readonly PodWarning[], apps: AppRecord | null): readonly PodWarning[] {
  if (!apps || warnings.length === 0) return warnings;
  const objects = new Set([...apps.values()].flatMap(({ pods }) => pods.flatMap(listPodObjects)));
  return warnings.filter((warning) => !isRecorded(warning) && !objects.has(toObjectKey(warning)));
}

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
  const latestFirst = events
    .filter((event) => own.has(toObjectKey(event)) || own.has(toOwnerKey(event)))
    .sort((a, b) => (b.lastAt ?? 0) - (a.lastAt ?? 0));
  const byText = Map.groupBy(latestFirst, ({ reason, message }) => `${reason} ${message}`);
  return [...byText.values()].flatMap((same) => same.slice(0, 1));
}
