import { minuteMs } from '../base/duration.ts';
import { isOfKind } from '../kubernetes/workload.ts';
import type { PodWarning } from '../tabs/pods.ts';
import { assessApp, isUnwell, noteFailure } from './assess.ts';
import { type EndedPod, EventReadPlan, type EventSubject, listAppSubjects, listEndedSubjects } from './event-reads.ts';
import { listEvictionsInEvents } from './evictions.ts';
import { noteImages } from './images.ts';
import { isRestartingAgain } from './restart-loops.ts';
import { RunRecorder } from './runs.ts';
import { ServiceRecorder } from './services.ts';
import type { Application, AppOwner, AppPod, AppRecord, CustomOwner, ObjectReference, ServiceSlice } from './types.ts';
import { countWantedOfBuiltIn, countWantedOfCustom, keepCount } from './wanted.ts';
import { EventReading } from './warnings.ts';
import {
  getOwnerTimes,
  getSeenImages,
  noteEvictions,
  noteFinishedPod,
  settleEviction,
  type WorkloadEntry,
} from './workload-entry.ts';

export const watchedOwnerKinds = ['Deployment', 'StatefulSet', 'DaemonSet'] as const;

/** How often an owner that is not watched is read while its workload is not up. */
const ownerRereadMs = 15_000;
/** A Service that loses its pods this soon after a scale-down has lost them to it. */
const scaleDownMs = 10 * minuteMs;
const maxEndedPods = 3;
const noServices: readonly string[] = [];

const hasWatchedOwner = ({ workload, ownerApi }: AppPod): boolean =>
  ownerApi === undefined && workload !== null && isOfKind(workload, ...watchedOwnerKinds);

/** Builds the record of applications from changes of pods, owners and Services. A change costs only its own workload. */
export class AppRecorder {
  readonly #runs = new RunRecorder();
  readonly cronJobs = this.#runs.cronJobs;
  readonly jobs = this.#runs.jobs;
  readonly #pods = new Map<string, AppPod>();
  readonly #entries = new Map<string, WorkloadEntry>();
  readonly #services = new ServiceRecorder();
  readonly #changed = new Set<string>();
  /** When each owner that is not watched should be read next. */
  readonly #ownerReadTimes = new Map<string, number>();
  #record: AppRecord = new Map();
  readonly #events = new EventReading();
  readonly #eventReads = new EventReadPlan();
  #endedPods: readonly EndedPod[] = [];
  #hasNewEvents = false;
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
      ({ state, periods }) => state !== 'up' && periods.some((period) => period.state === 'up'),
    );
  }

  #open(key: string): WorkloadEntry {
    const entry = this.#entries.getOrInsertComputed(key, () => ({
      pods: new Map(),
      refusal: null,
      failures: [],
      images: [],
      evictions: [],
    }));
    this.#changed.add(key);
    return entry;
  }

  putPod(pod: AppPod, now: number): void {
    const before = this.#pods.get(pod.id);
    const isFinished = pod.phase === 'Failed' || pod.phase === 'Succeeded';
    if (isFinished || before?.workload !== pod.workload) this.#dropPod(pod.id);
    if (!isFinished) this.#pods.set(pod.id, pod);
    if (pod.workload === null) {
      this.cronJobs.putPod(pod);
      if (!isFinished) this.jobs.putPod(pod);
      return;
    }
    const entry = this.#open(pod.workload);
    if (isFinished) {
      noteFinishedPod(entry, before, pod, now);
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

  removePod(id: string, now = 0): void {
    const { workload, isLeaving } = this.#pods.get(id) ?? {};
    if (workload && !isLeaving) this.#endedPods = [...this.#endedPods, { id, at: now }].slice(-maxEndedPods);
    if (!workload) this.cronJobs.removePod(id);
    this.#dropPod(id);
  }

  #dropPod(id: string): void {
    this.jobs.removePod(id);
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
    this.#events.setWarnings(events);
    this.#hasNewEvents = true;
  }

  /** Returns the keys of the objects whose events should be read now. They then count as read. */
  takeEventsToRead(now: number): readonly string[] {
    return this.#eventReads.takeDue(() => this.#listEventSubjects(now), now);
  }

  /** @param events - all events of this object */
  setObjectEvents(key: string, events: readonly PodWarning[]): void {
    this.#events.setObjectEvents(key, events, (known) => this.#eventReads.isFollowed(known));
    this.#hasNewEvents = true;
  }

  #listEventSubjects(now: number): readonly EventSubject[] {
    const ofApps = [...this.#entries].flatMap(([key, { pods }]) =>
      listAppSubjects({ key, pods: [...pods.values()], app: this.#record.get(key), downNodes: this.#downNodes }, now),
    );
    return [...ofApps, ...this.#runs.listEventSubjects(now), ...listEndedSubjects(this.#endedPods, now)];
  }

  #noteNewEvents(now: number): void {
    this.#hasNewEvents = false;
    const evictions = this.#events.listEvictions();
    for (const [key, entry] of this.#entries) {
      const app = this.#record.get(key);
      const added = listEvictionsInEvents(key, evictions).filter(
        ({ pod, at }) => !entry.evictions.some((known) => known.pod === pod && known.at === at),
      );
      if (added.length > 0) noteEvictions(entry, added);
      if (added.length > 0 || (app && (isUnwell(app) || app.pods.some((pod) => isRestartingAgain(pod, now)))))
        this.#changed.add(key);
    }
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
    if (this.#hasNewEvents) this.#noteNewEvents(now);
    for (const key of this.#runs.settle(this.#events, this.#downNodes, now)) this.#changed.add(key);
    const waiting = [...this.#record.values()].filter(dependsOnTime).map(({ key }) => key);
    let next: Map<string, Application> | undefined;
    for (const key of new Set([...this.#changed, ...waiting])) {
      const app = this.#runs.findProblemApps(key) ?? this.#assess(key, now);
      if (app) this.#planOwnerRead(app, now);
      if (!this.#changed.has(key) && app?.hasProblem === this.#record.get(key)?.hasProblem) continue;
      next ??= new Map(this.#record);
      if (app) next.set(key, app);
      else next.delete(key);
    }
    this.#changed.clear();
    this.#record = next ?? this.#record;
    return this.#record;
  }

  #planOwnerRead({ key, state }: Application, now: number): void {
    if (state !== 'up' && this.#entries.get(key)?.custom && !this.#ownerReadTimes.has(key))
      this.#ownerReadTimes.set(key, now + ownerRereadMs);
  }

  #countWanted(key: string, { owner, custom }: WorkloadEntry, pods: readonly AppPod[], now: number): number {
    if (!custom) return countWantedOfBuiltIn(key, pods, owner, this.#downNodes);
    custom.kept = keepCount(custom.kept, pods, custom.owner, now);
    return countWantedOfCustom(pods, custom.owner, custom.kept);
  }

  /** Leaves out, from now on, the Services whose pods the owner no longer wants. */
  #listEmptyServices(key: string, { pods, loweredAt }: WorkloadEntry, wanted: number): readonly string[] {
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
      evictions: entry.evictions,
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

/** Time alone may begin or end its trouble. */
const dependsOnTime = ({ state, hasProblem, isRollingOut, trouble }: Application): boolean =>
  hasProblem ? trouble === 'between crashes' || trouble === 'between evictions' : state !== 'up' || isRollingOut;
