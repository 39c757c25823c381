import { minuteMs } from '../base/duration.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import { assessApp, isUnwell, noteFailure } from './assess.ts';
import { CronJobRecorder } from './cron-jobs.ts';
import { noteImages } from './images.ts';
import { ServiceRecorder } from './services.ts';
import type {
  Application,
  AppOwner,
  AppPod,
  AppRecord,
  CustomOwner,
  ObjectReference,
  RecordedFailure,
  SeenImage,
  ServiceSlice,
} from './types.ts';
import { countWantedOfBuiltIn, countWantedOfCustom, type KeptCount, keepCount } from './wanted.ts';
import { EventReading } from './warnings.ts';

interface Entry {
  readonly pods: Map<string, AppPod>;
  owner?: AppOwner | undefined;
  /** Set if its owner is not watched. */
  custom?: { readonly api: string | undefined; owner?: CustomOwner; kept?: KeptCount };
  /** When it last wanted fewer pods than before. */
  loweredAt?: number;
  refusal: string | null;
  evicted?: Required<Pick<Application, 'evictedFrom' | 'eviction'>> | undefined;
  images: readonly SeenImage[];
  failures: readonly RecordedFailure[];
}

export const watchedOwnerKinds = ['Deployment', 'StatefulSet', 'DaemonSet'] as const;

/** How often an owner that is not watched is read while its workload is not up. */
const ownerRereadMs = 15_000;
/** A Service that loses its pods this soon after a scale-down has lost them to it. */
const scaleDownMs = 10 * minuteMs;
const noServices: readonly string[] = [];

const hasWatchedOwner = ({ workload, ownerApi }: AppPod): boolean =>
  ownerApi === undefined && workload !== null && isOfKind(workload, ...watchedOwnerKinds);

function noteFinishedPod(entry: Entry, before: AppPod | undefined, pod: AppPod): void {
  if (pod.isEvicted) entry.evicted = { evictedFrom: pod.node, eviction: pod.problem ?? '' };
  if (before?.phase === 'Pending' && !pod.isLeaving) entry.refusal = `${pod.node} refuses its pods: ${pod.problem}`;
}

/** Forgets an eviction once the application is up again. */
function settleEviction(entry: Entry, { state }: Application): Pick<Application, 'evictedFrom' | 'eviction'> {
  if (state === 'up') entry.evicted = undefined;
  return entry.evicted ?? {};
}

/** Builds the record of applications from changes of pods, owners and Services. A change costs only its own workload. */
export class AppRecorder {
  readonly cronJobs = new CronJobRecorder();
  #failedCronJobs: AppRecord = new Map();
  readonly #pods = new Map<string, AppPod>();
  readonly #entries = new Map<string, Entry>();
  readonly #services = new ServiceRecorder();
  readonly #changed = new Set<string>();
  /** When each owner that is not watched should be read next. */
  readonly #ownerReadTimes = new Map<string, number>();
  #record: AppRecord = new Map();
  #events = new EventReading();
  #downNodes: ReadonlySet<string> = new Set();

  /** With those that belong to no application, such as static pods. */
  listPods(): readonly AppPod[] {
    return [...this.#pods.values()];
  }

  findPod(id: string): AppPod | undefined {
    return this.#pods.get(id);
  }

  /** Whether an application that was seen up is not up now. */
  hasOpenOutage(): boolean {
    return [...this.#record.values()].some(
      ({ state, periods }) => state !== 'up' && periods.some((one) => one.state === 'up'),
    );
  }

  #open(key: string): Entry {
    const entry = this.#entries.get(key) ?? { pods: new Map(), refusal: null, failures: [], images: [] };
    this.#entries.set(key, entry);
    this.#changed.add(key);
    return entry;
  }

  putPod(pod: AppPod, now: number): void {
    const before = this.#pods.get(pod.id);
    const isFinished = pod.phase === 'Failed' || pod.phase === 'Succeeded';
    if (isFinished || before?.workload !== pod.workload) this.removePod(pod.id);
    if (!isFinished) this.#pods.set(pod.id, pod);
    if (pod.workload === null) {
      this.cronJobs.putPod(pod);
      return;
    }
    const entry = this.#open(pod.workload);
    if (isFinished) {
      noteFinishedPod(entry, before, pod);
      return;
    }
    entry.pods.set(pod.id, pod);
    entry.images = noteImages(entry.images, before, pod, now);
    if (!hasWatchedOwner(pod) && (before?.uid !== pod.uid || before.isLeaving !== pod.isLeaving)) {
      entry.custom = { ...entry.custom, api: pod.ownerApi };
      this.#ownerReadTimes.set(pod.workload, 0);
    }
    if (!pod.isLeaving && !this.#downNodes.has(pod.node))
      entry.failures = noteFailure(entry.failures, before, pod, now);
  }

  removePod(id: string): void {
    const workload = this.#pods.get(id)?.workload;
    this.#pods.delete(id);
    if (!workload) return;
    const { pods, custom } = this.#open(workload);
    pods.delete(id);
    if (custom) this.#ownerReadTimes.set(workload, 0);
  }

  putSlice(slice: ServiceSlice): void {
    this.#services.putSlice(slice);
  }

  removeSlice(id: string): void {
    this.#services.removeSlice(id);
  }

  /** The owners that are not watched and may have changed, with their API versions. They then count as read. */
  takeOwnersToRead(now: number): readonly ObjectReference[] {
    return [...this.#ownerReadTimes].flatMap(([key, dueAt]) => {
      const custom = this.#entries.get(key)?.custom;
      if (dueAt > now || !custom) return [];
      const isUp = this.#record.get(key)?.state === 'up';
      if (isUp) this.#ownerReadTimes.delete(key);
      else this.#ownerReadTimes.set(key, now + ownerRereadMs);
      return dueAt > 0 && isUp ? [] : { key, api: custom.api };
    });
  }

  setCustomOwner(key: string, owner: CustomOwner): void {
    const custom = this.#entries.get(key)?.custom;
    if (!custom) return;
    custom.owner = owner;
    this.#changed.add(key);
  }

  setOwner(key: string, owner: AppOwner | undefined): void {
    this.#open(key).owner = owner;
  }

  /** @param events - all warning events of the cluster */
  setEvents(events: readonly PodWarning[]): void {
    this.#events = new EventReading(events);
    for (const app of this.#record.values()) if (isUnwell(app)) this.#changed.add(app.key);
  }

  /** @param names - their names in Kubernetes */
  setDownNodes(names: ReadonlySet<string>): void {
    const isChanged = (node: string): boolean => names.has(node) !== this.#downNodes.has(node);
    for (const { node, workload } of this.#pods.values()) if (workload && isChanged(node)) this.#changed.add(workload);
    this.#services.recheckNodes(isChanged);
    this.#downNodes = names;
  }

  /** Nothing was seen from this time until the next `settle`. */
  markUnseen(since: number): void {
    const mark = (app: Application): Application => {
      const last = app.periods.at(-1);
      if (last?.state === 'not seen') return app;
      return { ...app, periods: [...app.periods, { state: 'not seen', since: Math.max(since, last?.since ?? 0) }] };
    };
    this.#record = new Map([...this.#record].map(([key, app]) => [key, mark(app)]));
    for (const key of this.#record.keys()) this.#changed.add(key);
    for (const [key, { custom }] of this.#entries) if (custom) this.#ownerReadTimes.set(key, 0);
  }

  /** Returns the same record if nothing has changed. Time alone can make an application troubled. */
  settle(now: number): AppRecord {
    for (const key of this.#services.settle(this.#pods, this.#downNodes, now)) this.#changed.add(key);
    this.#settleCronJobs();
    const waiting = [...this.#record.values()].filter(dependsOnTime).map(({ key }) => key);
    let next: Map<string, Application> | undefined;
    for (const key of new Set([...this.#changed, ...waiting])) {
      const app = this.#getFailedCronJob(key) ?? this.#assess(key, now);
      if (app) this.#planOwnerRead(app, now);
      if (!this.#changed.has(key) && app?.isTroubled === this.#record.get(key)?.isTroubled) continue;
      next ??= new Map(this.#record);
      if (app) next.set(key, app);
      else next.delete(key);
    }
    this.#changed.clear();
    this.#record = next ?? this.#record;
    return this.#record;
  }

  /** A CronJob is in the record only while its last run has failed. */
  #settleCronJobs(): void {
    const failed = this.cronJobs.settle();
    if (!failed) return;
    const before = this.#failedCronJobs;
    this.#failedCronJobs = new Map(failed.map((app) => [app.key, app]));
    for (const key of [...before.keys(), ...this.#failedCronJobs.keys()]) {
      const old = before.get(key);
      const current = this.#failedCronJobs.get(key);
      if (old?.since !== current?.since || old?.failedPod !== current?.failedPod) this.#changed.add(key);
    }
  }

  #getFailedCronJob(key: string): Application | undefined {
    const app = this.#failedCronJobs.get(key);
    if (!app?.failedPod) return app;
    return { ...app, events: this.#events.listFor(key, [app.failedPod], this.#record.get(key)?.events) };
  }

  #planOwnerRead({ key, state }: Application, now: number): void {
    if (state !== 'up' && this.#entries.get(key)?.custom && !this.#ownerReadTimes.has(key))
      this.#ownerReadTimes.set(key, now + ownerRereadMs);
  }

  #countWanted(key: string, { owner, custom }: Entry, pods: readonly AppPod[], now: number): number {
    if (!custom) return countWantedOfBuiltIn(key, pods, owner, this.#downNodes);
    custom.kept = keepCount(custom.kept, pods, custom.owner, now);
    return countWantedOfCustom(pods, custom.owner, custom.kept);
  }

  /** Leaves out, from now on, the Services whose pods the owner no longer wants. */
  #listEmptyServices(key: string, { pods, loweredAt }: Entry, wanted: number): readonly string[] {
    const empty = this.#services.listEmpty(key);
    if (empty.length === 0) return noServices;
    return empty.flatMap((service) => {
      const haveLeft = service.pods.every((id) => pods.get(id)?.isLeaving ?? true);
      const isScaledDown = haveLeft && loweredAt !== undefined && service.since - loweredAt < scaleDownMs;
      if (wanted > 0 && !isScaledDown) return service.name;
      this.#services.forget(key, service.name);
      return [];
    });
  }

  /** Null for what was removed, or scaled to 0 and has no pods left. */
  #assess(key: string, now: number): Application | null {
    const entry = this.#entries.get(key);
    if (!entry) return null;
    const before = this.#record.get(key);
    const pods = [...entry.pods.values()];
    const wanted = this.#countWanted(key, entry, pods, now);
    if (before && wanted < before.wanted && !isOfKind(key, 'DaemonSet')) entry.loweredAt = now;
    const emptyServices = this.#listEmptyServices(key, entry, wanted);
    const isRemoved = entry.custom ? entry.custom.owner?.isRemoved : !entry.owner;
    if (wanted === 0 && (pods.length === 0 || (isRemoved && pods.every(({ isLeaving }) => isLeaving)))) {
      if (pods.length === 0) for (const map of [this.#entries, this.#ownerReadTimes]) map.delete(key);
      return null;
    }
    // The pods of an adopted ReplicaSet do not name their Deployment, and are listed under the ReplicaSet.
    if (pods.length === 0 && entry.owner?.hasReadyPods && !before) return null;
    const { owner, refusal, failures } = entry;
    const services = this.#services.listServices(key);
    const evidence = {
      key,
      pods,
      owner,
      wanted,
      services,
      emptyServices,
      refusal,
      failures,
      downNodes: this.#downNodes,
      listEvents: () => this.#events.listFor(key, pods, before?.events),
    };
    const app = assessApp(evidence, before, now);
    entry.refusal = app.refusal;
    return {
      ...app,
      ...getOwnerTimes(entry),
      ...settleEviction(entry, app),
      ...getSeenImages(entry, app),
    };
  }
}

const getSeenImages = ({ images }: Entry, { isTroubled }: Application): Pick<Application, 'seenImages'> =>
  isTroubled ? { seenImages: images } : {};

function getOwnerTimes({ owner, custom }: Entry): Pick<Application, 'changedAt' | 'unavailableSince'> {
  const changedAt = (custom?.owner ?? owner)?.changedAt;
  return {
    ...(changedAt && { changedAt }),
    ...(owner?.unavailableSince && { unavailableSince: owner.unavailableSince }),
  };
}

/** Time alone may begin or end its trouble. */
const dependsOnTime = ({ state, isTroubled, isRollingOut, trouble }: Application): boolean =>
  isTroubled ? trouble === 'between crashes' : state !== 'up' || isRollingOut;
