import { noteFailure } from '../apps/assess.ts';
import type {
  AppPod,
  ClusterListener,
  NodeConditions,
  ObjectReference,
  RecordedFailure,
  WarningEvent,
} from '../apps/types.ts';
import { minuteMs, secondMs } from '../duration.ts';
import { type Occurrence, type Signal, type SignalLog, spreadOccurrences, toSubject } from './signals.ts';

/** A pod without a probe is ready for a moment between its crashes. */
const minUptimeMs = 10 * secondMs;
/** What a pod reports this soon after its creation, before it is ready, is part of its start. */
const startMs = 3 * minuteMs;
/** A kubelet kills what is left at the deadline, and needs a moment to report that. */
const lateLeaveMs = 30 * secondMs;
/** A state that lasts is a signal this often. */
export const signalRepeatMs = 10 * secondMs;
const maxCountedEvents = 20_000;
/** A CronJob names each Job after its scheduled time, in minutes. */
const cronJobRunPattern = /-\d{8}$/;
/** An object that keeps warning is read this often, to see whether somebody has changed it. */
const objectReadIntervalMs = minuteMs;
const maxReadObjects = 50;

/** 128 plus a signal's number. 143 is SIGTERM, which a program may also choose. */
const isKilledBySignal = (exitCode = 0): boolean => exitCode > 128 && exitCode < 160 && exitCode !== 143;

const isLateToLeave = ({ leavesAt }: AppPod, at: number): boolean => at > Number(leavesAt) + lateLeaveMs;

const isBadCondition = ({ type, status }: NodeConditions['conditions'][number]): boolean =>
  (status === 'True') !== (type === 'Ready');

const describeCondition = ({ type, message }: NodeConditions['conditions'][number]): string =>
  [type === 'Ready' ? 'NotReady' : type, message].filter(Boolean).join(': ');

interface CollectorOptions {
  readonly log: SignalLog;
  readonly findPod: (id: string) => AppPod | undefined;
  /** The log has everything up to this time, from before a resume. */
  readonly knownUntil: number;
  readonly begunAt: number;
  /** Somebody has created or edited an object of this subject during the run. */
  readonly onChanged: (subject: string) => void;
}

/** Turns what Kubernetes reports into signals. What the first lists tell of the past gives the time before the run. */
export class SignalCollector implements ClusterListener {
  readonly #log: SignalLog;
  readonly #findPod: CollectorOptions['findPod'];
  readonly #knownUntil: number;
  readonly #begunAt: number;
  readonly #onChanged: CollectorOptions['onChanged'];
  readonly #warningObjects = new Map<string, { api: string; subject: string; dueAt: number; hasWarned: boolean }>();
  readonly #nodes = new Map<string, NodeConditions>();
  readonly #eventCounts = new Map<string, number>();
  /** The latest time of any event whose count was forgotten. */
  #forgottenUntil: number;
  /** The pods that were ready, and are not now. */
  readonly #failures = new Map<string, readonly RecordedFailure[]>();
  readonly #leaving = new Set<string>();
  /** For each subject of Jobs and the like: its only owner, or null if it has had several or is older than the run. */
  readonly #onlyOwners = new Map<string, string | null>();
  /** An event says little without its pod, so events wait until the first lists are complete. */
  #firstEvents: WarningEvent[] | null = [];
  #repeatedAt = 0;
  /** The log has everything up to this time. */
  heardAt: number;

  constructor({ log, findPod, knownUntil, begunAt, onChanged }: CollectorOptions) {
    this.#begunAt = begunAt;
    this.#onChanged = onChanged;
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
    this.#log.add(
      signal,
      occurrences.filter(([at]) => at > this.#knownUntil),
    );
  }

  onPod(before: AppPod | undefined, pod: AppPod, now: number): void {
    if (pod.isLeaving) this.#leaving.add(pod.id);
    const about = { subject: toSubject(pod.id, pod.node), node: pod.node || null };
    const isOneOff = this.#isOneOff(about.subject, pod);
    if (pod.isLeaving || isOneOff) return;
    if (!this.hasListed) this.#notePast(about, pod);
    else if (pod.phase !== 'Failed') this.#noteFailure(about, before, pod, now);
    else if (before) this.#add(describeFailure(about, pod, now), [[now, 1]]);
  }

  onPodRemoved(id: string): void {
    this.#failures.delete(id);
    this.#leaving.delete(id);
  }

  /** A Job that somebody has started during the run has no time before to compare with. Its second run has. */
  #isOneOff(subject: string, { id, workload, owner = id, isStatic }: AppPod): boolean {
    if (workload !== null || isStatic || cronJobRunPattern.test(owner)) return false;
    const only = this.#onlyOwners.get(subject);
    const isOnly = this.hasListed && (only === undefined || only === owner);
    this.#onlyOwners.set(subject, isOnly ? owner : null);
    return isOnly;
  }

  #notePast(about: Pick<Signal, 'subject' | 'node'>, pod: AppPod): void {
    const { phase, crash, createdAt, changedAt, restarts } = pod;
    const endedAt = crash?.at ?? changedAt ?? createdAt;
    if (phase === 'Failed' && endedAt !== null) this.#add(describeFailure(about, pod, endedAt), [[endedAt, 1]]);
    else if (crash) {
      const signal = { ...about, signature: 'crash', kind: 'crash', text: `crashed with ${crash.reason}` } as const;
      // Restarts are also counted for reboots, so only those of a crash loop are certain to be crashes.
      const isCertain = pod.isInCrashLoop || restarts > 2;
      const earlier = spreadOccurrences(createdAt ?? crash.at, crash.at, restarts).slice(0, -1);
      if (isCertain) this.#add({ ...signal, kind: pod.isInCrashLoop ? 'crash' : 'starting' }, earlier);
      this.#add(signal, [[crash.at, 1]]);
    }
  }

  #noteFailure(about: Pick<Signal, 'subject' | 'node'>, before: AppPod | undefined, pod: AppPod, now: number): void {
    const known = this.#failures.get(pod.id) ?? [];
    const failure = noteFailure(known, before, pod, now).at(-1);
    if (pod.problem === null) this.#failures.delete(pod.id);
    else if (failure) this.#failures.set(pod.id, [failure]);
    if (!failure || failure === known[0]) return;
    const signal = describeCrashOrProbe(pod, failure);
    if (signal) this.#add({ ...about, ...signal, uptimeMs: failure.readyMs }, [[now, 1]]);
  }

  onEvent(event: WarningEvent): void {
    if (this.#firstEvents) {
      this.#firstEvents.push(event);
      return;
    }
    const { kind: objectKind, object, reason, message } = event;
    const occurrences = this.#takeNewOccurrences(event);
    const pod = objectKind === 'Pod' ? this.#findPod(object) : undefined;
    const kind = objectKind === 'Pod' ? getPodEventKind(pod, event.lastAt) : 'warning';
    const node = pod?.node || this.#findNode(event);
    const subject = objectKind === 'Node' ? '' : toSubject(object, node);
    const isOfNode = objectKind === 'Pod' || objectKind === 'Node';
    const text = `${isOfNode ? '' : `${objectKind}: `}${reason}: ${message}`;
    if (!kind || (pod && this.#isOneOff(subject, pod))) return;
    this.#add({ signature: `event ${reason}`, kind, subject, node, text }, occurrences);
    if (!isOfNode && event.count > 1 && event.lastAt > this.#begunAt) this.#planRead(event, subject);
  }

  #planRead({ kind, object, apiVersion }: WarningEvent, subject: string): void {
    const key = `${kind} ${object}`;
    const known = this.#warningObjects.get(key);
    if (known) known.hasWarned = true;
    else if (this.#warningObjects.size < maxReadObjects)
      this.#warningObjects.set(key, { api: apiVersion, subject, dueAt: 0, hasWarned: true });
  }

  takeObjectsToRead(now: number): readonly ObjectReference[] {
    return [...this.#warningObjects].flatMap(([key, one]) => {
      if (one.dueAt > now) return [];
      if (!one.hasWarned) this.#warningObjects.delete(key);
      const due = one.hasWarned ? { key, api: one.api } : [];
      Object.assign(one, { dueAt: now + objectReadIntervalMs, hasWarned: false });
      return due;
    });
  }

  onObjectRead(key: string, changedAt: number): void {
    const subject = this.#warningObjects.get(key)?.subject;
    if (subject && changedAt > this.#begunAt) this.#onChanged(subject);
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
    this.#nodes.set(node.id, node);
    if (!before) return;
    const about = { subject: '', node: node.id };
    if (before.bootId && node.bootId && node.bootId !== before.bootId)
      this.#add({ ...about, signature: 'boot', kind: 'boot', text: 'the node rebooted unasked' }, [[now, 1]]);
    for (const condition of node.conditions.filter(isBadCondition)) {
      if (before.conditions.some((one) => one.type === condition.type && isBadCondition(one))) continue;
      const text = `the node reported ${describeCondition(condition)}`;
      this.#add({ ...about, signature: `condition ${condition.type}`, kind: 'crash', text }, [[now, 1]]);
    }
  }

  onNodeRemoved(name: string): void {
    this.#nodes.delete(name);
  }

  /** Bad conditions and pods that do not leave change nothing, and so nothing else would show that they go on. */
  #repeatStates(now: number): void {
    this.#repeatedAt = now;
    const repeat = (signal: Omit<Signal, 'kind'>): void => this.#add({ ...signal, kind: 'warning' }, [[now, 1]]);
    for (const { id: node, conditions } of this.#nodes.values())
      for (const one of conditions.filter(isBadCondition))
        repeat({
          signature: `lasting ${one.type}`,
          subject: '',
          node,
          text: `the node reports ${describeCondition(one)}`,
        });
    for (const id of this.#leaving) {
      const pod = this.#findPod(id);
      if (!pod?.isLeaving) this.#leaving.delete(id);
      else if (isLateToLeave(pod, now))
        repeat({
          signature: 'late',
          subject: toSubject(id, pod.node),
          node: pod.node || null,
          text: 'stuck in Terminating',
        });
    }
  }
}

function describeCrashOrProbe(
  pod: AppPod,
  { crash, readyMs }: RecordedFailure,
): Omit<Signal, 'subject' | 'node'> | null {
  const isJob = pod.workload === null && !pod.isStatic;
  // A Job's pod becomes unready when it finishes. If it is not restarted, its phase shows whether it has failed.
  if (isJob && (crash === null || pod.restarts === 0)) return null;
  if (crash === null) return { signature: 'unready', kind: 'unready', text: 'became unready' };
  const kind = isJob ? 'failed' : readyMs < minUptimeMs ? 'starting' : 'crash';
  return { signature: 'crash', kind, text: `crashed with ${crash}`, isKilled: isKilledBySignal(pod.crash?.exitCode) };
}

function describeFailure(about: Pick<Signal, 'subject' | 'node'>, pod: AppPod, at: number): Signal {
  const text = `a pod failed: ${pod.problem || pod.crash?.reason || 'no reason given'}`;
  return { ...about, signature: 'failed', kind: 'failed', text, uptimeMs: at - (pod.createdAt ?? at) };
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
