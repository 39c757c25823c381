import { noteFailure } from '../apps/assess.ts';
import { stableRunMs } from '../apps/restart-loops.ts';
import type { AppPod, ClusterListener, NodeConditions, RecordedFailure, WarningEvent } from '../apps/types.ts';
import { minuteMs, secondMs } from '../base/duration.ts';
import { isHarmlessMessage } from '../doctor/logs/harmless-messages.ts';
import { toWorkloadKey } from '../kubernetes/workload.ts';
import type { DisruptionLog } from './disruptions.ts';
import { minUptimeMs, type Occurrence, type Signal, type SignalLog, spreadOccurrences, toSubject } from './signals.ts';
import type { WarningObjects } from './warning-objects.ts';

/** What a pod reports this soon after its creation, before it is ready, is part of its start. */
const startMs = 3 * minuteMs;
/** A kubelet kills what is left at the deadline, and needs a moment to report that. */
const lateLeaveMs = 30 * secondMs;
/** A state that lasts is a signal this often. */
export const signalRepeatMs = 10 * secondMs;
const maxCountedEvents = 20_000;
/** Kubernetes holds back no events of a pod that has had fewer than this. */
const manyEvents = 10;

/** 128 plus a signal's number. 143 is SIGTERM, which a program may also choose. */
const isKilledBySignal = (exitCode = 0): boolean => exitCode > 128 && exitCode < 160 && exitCode !== 143;

const isLateToLeave = ({ leavesAt }: AppPod, at: number): boolean => at > Number(leavesAt) + lateLeaveMs;

type Condition = NodeConditions['conditions'][number];

/** The kubelet's and node-problem-detector's conditions name a fault. Others end in "Ready". */
const isBadCondition = ({ type, status }: Condition): boolean => (status === 'True') !== type.endsWith('Ready');

const describeCondition = ({ type, message }: Condition, node: string) => {
  const name = type.replace(/Ready$/, 'NotReady');
  const text = `the node reported ${[name, message].filter(Boolean).join(': ')}`;
  return { source: 'pods', subject: '', node, text, brief: `Kubernetes keeps reporting ${name}` } as const;
};

type Place = Pick<Signal, 'source' | 'subject' | 'node'>;

const getPlace = ({ id, node }: AppPod): Place => ({
  source: 'pods',
  subject: toSubject(id, node),
  node: node || null,
});

interface CollectorSources {
  readonly findPod: (id: string) => AppPod | undefined;
  readonly claimBoot: DisruptionLog['claimBoot'];
}

/** Turns what Kubernetes reports into signals. What the first lists tell of the past gives the time before the run. */
export class SignalCollector implements ClusterListener {
  readonly #log: SignalLog;
  readonly #findPod: CollectorSources['findPod'];
  readonly #claimBoot: CollectorSources['claimBoot'];
  /** The log has everything up to this time, from before a resume. */
  readonly #knownUntil: number;
  readonly objects: WarningObjects;
  readonly #nodes = new Map<string, NodeConditions & { readonly bad: readonly Condition[] }>();
  readonly #eventCounts = new Map<string, number>();
  readonly #warningsByObject = new Map<string, number>();
  /** The latest time of any event whose count was forgotten. */
  #forgottenUntil: number;
  /** The pods that were ready, and are not now. */
  readonly #failures = new Map<string, readonly RecordedFailure[]>();
  readonly #leaving = new Set<string>();
  /** The subjects that worked at first. The crash loop of any other is no news. */
  readonly #working = new Set<string>();
  /** For each subject of Jobs and the like: its only owner, or null if it has had several or is older than the run. */
  readonly #onlyOwners = new Map<string, string | null>();
  /** An event says little without its pod, so events wait until the first lists are complete. */
  #firstEvents: WarningEvent[] | null = [];
  #repeatedAt = 0;
  /** The log has everything up to this time. */
  heardAt: number;

  constructor(log: SignalLog, objects: WarningObjects, { findPod, claimBoot }: CollectorSources, knownUntil = 0) {
    this.#claimBoot = claimBoot;
    this.objects = objects;
    this.#log = log;
    this.#findPod = findPod;
    this.#knownUntil = knownUntil;
    this.#forgottenUntil = knownUntil;
    this.heardAt = knownUntil;
  }

  get hasListed(): boolean {
    return this.#firstEvents === null;
  }

  onCurrent(now: number): void {
    const events = this.#firstEvents ?? [];
    this.#firstEvents = null;
    this.heardAt = now;
    for (const event of events) this.onEvent(event);
    if (now - this.#repeatedAt >= signalRepeatMs) this.#repeatStates(now);
  }

  #add(signal: Signal, occurrences: readonly Occurrence[]): void {
    const fresh = occurrences.filter(([at]) => at > this.#knownUntil);
    this.#log.add(signal, fresh);
  }

  onPod(before: AppPod | undefined, pod: AppPod, now: number): void {
    if (pod.isLeaving) this.#leaving.add(pod.id);
    const about = getPlace(pod);
    for (const kind of pod.isLeaving ? (['crash', 'unready'] as const) : [])
      this.#log.setState({ ...about, kind, signature: kind }, { at: now, isFailing: false });
    const isFirstRun = this.#isFirstRun(about.subject, pod);
    if (!pod.isLeaving && !this.hasListed) this.#notePast(about, pod, now);
    if (pod.isLeaving || !this.hasListed) return;
    const signal = pod.phase === 'Failed' ? before && describeFailure(pod, now) : this.#findFailure(before, pod, now);
    if (signal) this.#add({ ...about, ...signal, ...(isFirstRun && { kind: 'notice' }) }, [[now, 1]]);
  }

  onPodRemoved(id: string, now: number): void {
    this.#failures.delete(id);
    this.#leaving.delete(id);
    this.objects.noteRead(toWorkloadKey('Pod', id), { isRemoved: true }, now);
  }

  /** A Job that has started during the run may never have worked. Its second run counts. */
  #isFirstRun(subject: string, { id, workload, owner = id, isStatic, phase }: AppPod): boolean {
    if (workload !== null || isStatic || (!this.hasListed && phase === 'Failed')) return false;
    const only = this.#onlyOwners.get(subject);
    const isOnly = this.hasListed && (only === undefined || only === owner);
    this.#onlyOwners.set(subject, isOnly ? owner : null);
    return isOnly;
  }

  #notePast(about: Place, pod: AppPod, now: number): void {
    const { phase, crash, createdAt, changedAt, restarts } = pod;
    if (pod.problem === null && !(crash && now - crash.at < stableRunMs)) this.#working.add(about.subject);
    const endedAt = crash?.at ?? changedAt ?? createdAt;
    if (phase === 'Failed' && endedAt !== null)
      this.#add({ ...about, ...describeFailure(pod, endedAt) }, [[endedAt, 1]]);
    else if (crash) {
      const signal = { ...about, ...describeCrash(crash.reason), kind: 'crash' } as const;
      // Restarts are also counted for reboots, so only those of a crash loop are certain to be crashes.
      const isCertain = pod.isInCrashLoop || restarts > 2;
      const earlier = spreadOccurrences(createdAt ?? crash.at, crash.at, restarts).slice(0, -1);
      if (isCertain) this.#add({ ...signal, kind: pod.isInCrashLoop ? 'crash' : 'starting' }, earlier);
      this.#add(signal, [[crash.at, 1]]);
    }
  }

  #findFailure(before: AppPod | undefined, pod: AppPod, now: number): Omit<Signal, keyof Place> | null {
    const known = this.#failures.get(pod.id) ?? [];
    const failure = noteFailure(known, before, pod, now).at(-1);
    if (pod.problem === null) this.#failures.delete(pod.id);
    else if (failure) this.#failures.set(pod.id, [failure]);
    if (!failure || failure === known[0]) return null;
    const { crash, readyMs: uptimeMs } = failure;
    const isJob = pod.workload === null && !pod.isStatic;
    // A Job's pod becomes unready when it finishes. If it is not restarted, its phase shows whether it has failed.
    if (isJob && (crash === null || pod.restarts === 0)) return null;
    if (crash === null) return { signature: 'unready', kind: 'unready', text: 'became unready', uptimeMs };
    const hasWorked = uptimeMs >= minUptimeMs || this.#working.has(getPlace(pod).subject);
    const kind = isJob ? 'failed' : hasWorked ? 'crash' : 'starting';
    return { ...describeCrash(crash), kind, uptimeMs, isKilled: isKilledBySignal(pod.crash?.exitCode) };
  }

  onEvent(event: WarningEvent): void {
    if (this.#firstEvents) {
      this.#firstEvents.push(event);
      return;
    }
    const { kind: objectKind, object } = event;
    const objectWarnings = this.#countObjectWarnings(event);
    const occurrences = this.#takeNewOccurrences(event);
    const pod = objectKind === 'Pod' ? this.#findPod(object) : undefined;
    const kind = objectKind === 'Pod' ? getPodEventKind(pod, event.lastAt) : 'warning';
    if (!kind) return;
    const node = pod?.node || this.#findNode(event);
    const subject = objectKind === 'Node' ? '' : toSubject(object, node);
    const isWarning = kind === 'warning';
    const isHarmless = isHarmlessEvent(event) || (pod && this.#isFirstRun(subject, pod));
    const signal: Signal = { ...describeEvent(event), subject, node, kind: isWarning && isHarmless ? 'notice' : kind };
    this.#add({ ...signal, objectWarnings }, occurrences);
    if (signal.kind === 'warning' && objectKind !== 'Node' && (!pod || event.count >= manyEvents))
      this.objects.note(event, signal);
  }

  /** Call it before the event's occurrences are taken. */
  #countObjectWarnings({ id, kind, object, count }: WarningEvent): number {
    const counts = this.#warningsByObject;
    const key = `${kind} ${object}`;
    const total = (counts.get(key) ?? 0) + Math.max(0, count - (this.#eventCounts.get(id) ?? 0));
    counts.delete(key);
    counts.set(key, total);
    if (counts.size > maxCountedEvents) counts.delete(String(counts.keys().next().value));
    return total;
  }

  #takeNewOccurrences({ id, count, firstAt, lastAt }: WarningEvent): readonly Occurrence[] {
    const known = this.#eventCounts.get(id);
    this.#eventCounts.delete(id);
    this.#eventCounts.set(id, count);
    if (known !== undefined) return count > known ? [[lastAt, count - known]] : [];
    const fresh = spreadOccurrences(firstAt, lastAt, count).filter(([at]) => at > this.#forgottenUntil);
    if (this.#eventCounts.size > maxCountedEvents) {
      this.#eventCounts.delete(String(this.#eventCounts.keys().next().value));
      this.#forgottenUntil = Math.max(this.#forgottenUntil, lastAt - secondMs);
    }
    return fresh;
  }

  /** A controller names the node in its message, if at all. */
  #findNode({ kind, object, host, message }: WarningEvent): string | null {
    if (kind === 'Node') return object.slice(object.indexOf('/') + 1);
    if (this.#nodes.has(host)) return host;
    const named = new Set(message.match(/[\w-]+(?:\.[\w-]+)*/g)?.filter((word) => this.#nodes.has(word)));
    return named.size === 1 ? String([...named][0]) : null;
  }

  onNode(node: NodeConditions, now: number): void {
    const before = this.#nodes.get(node.id);
    const had = (all: readonly Condition[] = [], { type }: Condition) =>
      all.some((condition) => condition.type === type);
    const turned = node.conditions.filter(
      (condition) => before && isBadCondition(condition) && !had(before.conditions.filter(isBadCondition), condition),
    );
    // An unknown condition that has always been true may be a good one.
    const lasting = node.conditions.filter(
      (condition) =>
        isBadCondition(condition) && (before ? had(before.bad, condition) : condition.type.endsWith('Pressure')),
    );
    this.#nodes.set(node.id, { ...node, bad: [...lasting, ...turned] });
    const hasBooted = Boolean(before?.bootId) && node.bootId !== before?.bootId;
    if (node.bootId && !this.#claimBoot(node.id, node.bootId, hasBooted) && hasBooted) {
      const texts = { text: 'the node rebooted unasked', brief: 'Talos has rebooted unasked' };
      this.#add({ ...texts, source: 'pods', subject: '', node: node.id, signature: 'boot', kind: 'boot' }, [[now, 1]]);
    }
    for (const condition of turned)
      this.#add({ ...describeCondition(condition, node.id), signature: `condition ${condition.type}`, kind: 'crash' }, [
        [now, 1],
      ]);
  }

  onNodeRemoved(name: string): void {
    this.#nodes.delete(name);
  }

  /** Bad conditions and pods that do not leave change nothing, and so nothing else would show that they go on. */
  #repeatStates(now: number): void {
    this.#repeatedAt = now;
    const repeat = (signal: Omit<Signal, 'kind'>): void => this.#add({ ...signal, kind: 'warning' }, [[now, 1]]);
    for (const { id, bad } of this.#nodes.values())
      for (const condition of bad)
        repeat({ ...describeCondition(condition, id), signature: `lasting ${condition.type}` });
    for (const id of this.#leaving) {
      const pod = this.#findPod(id);
      if (!pod?.isLeaving) this.#leaving.delete(id);
      else if (isLateToLeave(pod, now))
        repeat({ ...getPlace(pod), signature: 'late', text: 'stuck in Terminating', brief: 'is stuck in Terminating' });
    }
  }
}

/** A missed probe does harm only if the pod then turns unready. */
const isHarmlessEvent = ({ reason }: WarningEvent): boolean =>
  reason === 'Unhealthy' || isHarmlessMessage('event', reason);

const describeEvent = ({ kind, reason, message }: WarningEvent) =>
  ({
    source: 'event',
    // Kubernetes keeps no other history of when a pod was unready.
    signature: reason === 'Unhealthy' ? 'unready' : `event ${reason}`,
    text: `${['Pod', 'Node'].includes(kind) ? '' : `${kind}: `}${reason}: ${message}`,
    brief: `${kind === 'Node' ? 'Kubernetes ' : ''}keeps reporting ${reason}`,
  }) as const;

const describeCrash = (reason: string) => ({ signature: 'crash', text: `crashed with ${reason}` });

function describeFailure(pod: AppPod, at: number): Omit<Signal, keyof Place> {
  const text = `a pod failed: ${pod.problem || pod.crash?.reason || 'no reason given'}`;
  return { signature: 'failed', kind: 'failed', text, uptimeMs: at - (pod.createdAt ?? at) };
}

/** Null for what every pod may report while it starts or stops. */
function getPodEventKind(pod: AppPod | undefined, at: number): Signal['kind'] | null {
  if (!pod) return 'starting';
  if (pod.isLeaving) return at > Number(pod.leavesAt) ? 'warning' : null;
  if (pod.problem === null && at > Number(pod.changedAt)) return 'warning';
  // Nothing else waits for the pod of a Job.
  if (pod.workload === null && !pod.isStatic && pod.node !== '') return 'warning';
  return at - Number(pod.createdAt) < startMs ? null : 'starting';
}
