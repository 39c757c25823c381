import { minuteMs } from '../base/duration.ts';
import { isOfKind, parseWorkloadKey, toWorkloadKey } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import type { Application, AppPod, AppRecord } from './types.ts';

/** "Pod apps/web-1", like the key of an application. */
const toObjectKey = ({ namespace, object }: PodWarning): string => object.replace('/', ` ${namespace}/`);

/** A Deployment names its ReplicaSets after itself, followed by a hash. */
const replicaSetPattern = /^ReplicaSet (.+)-[a-z0-9]+$/;

const toOwnerKey = (warning: PodWarning): string => toObjectKey(warning).replace(replicaSetPattern, 'Deployment $1');

export function listPodObjects({ id, claims = [] }: AppPod): readonly string[] {
  const namespace = id.slice(0, id.indexOf('/'));
  return [toWorkloadKey('Pod', id), ...claims.map((name) => `PersistentVolumeClaim ${namespace}/${name}`)];
}

/** Events are dated by the cluster's clock, and pods by ours. */
const clockSlackMs = minuteMs;

/** A StatefulSet's pod inherits the name of its predecessor, but not its events. */
export const isAboutPod = ({ id, createdAt }: AppPod, event: PodWarning): boolean =>
  toObjectKey(event) === toWorkloadKey('Pod', id) && (event.lastAt ?? 0) >= (createdAt ?? 0) - clockSlackMs;

export const isAboutClaimOf = (pod: AppPod, event: PodWarning): boolean =>
  event.object.startsWith('PersistentVolumeClaim/') && listPodObjects(pod).includes(toObjectKey(event));

/** The kubelet cannot set up a pod's volumes or its sandbox. */
export const isStartFailure = ({ reason }: PodWarning): boolean =>
  /^Failed(?:Mount|AttachVolume|MapVolume|CreatePod\w+)$/.test(reason);

/** Whether a later event shows that the pod or the claim has got past this failure. */
function isOvercome(failure: PodWarning, later: PodWarning): boolean {
  if (later.object !== failure.object || (later.lastAt ?? 0) <= (failure.lastAt ?? 0)) return false;
  if (later.reason === 'ProvisioningSucceeded') return true;
  if (later.reason === 'SuccessfulAttachVolume') return failure.reason === 'FailedAttachVolume';
  return isStartFailure(failure) && ['Pulling', 'Pulled'].includes(later.reason);
}

const maxKeptEvents = 100;

const compareByTime = (a: PodWarning, b: PodWarning): number => (a.lastAt ?? 0) - (b.lastAt ?? 0);

const isEviction = ({ reason }: PodWarning): boolean => reason === 'Evicted';

/** The events that were read last: the cluster's warnings, and all events of a few objects. */
export class EventReading {
  #warnings: ReadonlyMap<string, readonly PodWarning[]> = new Map();
  #evictions: readonly PodWarning[] = [];
  readonly #byObject = new Map<string, readonly PodWarning[]>();

  setWarnings(events: readonly PodWarning[]): void {
    this.#warnings = Map.groupBy(events, ({ namespace }) => namespace);
    this.#evictions = events.filter(isEviction);
  }

  /** @param isFollowed - says which objects are still of interest */
  setObjectEvents(key: string, events: readonly PodWarning[], isFollowed: (key: string) => boolean): void {
    for (const known of this.#byObject.keys()) if (!isFollowed(known)) this.#byObject.delete(known);
    this.#byObject.set(key, events);
  }

  listEvictions(): readonly PodWarning[] {
    return [...this.#evictions, ...[...this.#byObject.values()].flatMap((events) => events.filter(isEviction))];
  }

  /** Returns those about a workload and its pods, oldest first, with the `kept` ones that Kubernetes has dropped. */
  listFor(key: string, pods: readonly AppPod[], kept: readonly PodWarning[] = []): readonly PodWarning[] {
    const objects = new Set([key, ...pods.flatMap(listPodObjects)]);
    const own = [
      ...kept,
      ...(this.#warnings.get(parseWorkloadKey(key).namespace) ?? []),
      ...[...objects].flatMap((object) => this.#byObject.get(object) ?? []),
    ].filter((event) => objects.has(toObjectKey(event)) || objects.has(toOwnerKey(event)));
    const distinct = new Map(own.sort(compareByTime).map((event) => [`${event.object} ${event.message}`, event]));
    const latest = [...distinct.values()].sort(compareByTime).slice(-maxKeptEvents);
    return latest.filter((event) => !latest.some((later) => isOvercome(event, later)));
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
  for (const key of apps.keys()) if (isOfKind(key, 'Job')) objects.add(key);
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
