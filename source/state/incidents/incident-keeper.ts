import { isDeepStrictEqual } from 'node:util';
import {
  emptyIncidentRecord,
  type Incident,
  type IncidentRecord,
  isIncident,
  mapRecordedFaults,
  type ProblemObservation,
  trackIncidents,
  withoutEndedMutes,
} from '../../domain/incidents/incidents.ts';
import { followMovedNodes } from '../../domain/incidents/moved-nodes.ts';
import { type MuteRequest, withMute, withoutMutes } from '../../domain/incidents/muting.ts';
import { listProblemFaults } from '../../domain/incidents/problem-parts.ts';
import type { ClusterProblem } from '../../domain/problems/problems.ts';
import { explainError } from '../../text/file-text.ts';
import type { ClusterState } from '../cluster.ts';
import { abortableDelay } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { IncidentFile } from './incident-file.ts';
import { observeProblems, selectNodeListing } from './observe-problems.ts';

/** The rules are too slow for every response of a large cluster. */
const observeDelayMs = 500;
/** Nothing announces that another talos-tui has changed the record. */
const pollIntervalMs = 5000;
/** A change holds its lock for milliseconds, and a message for seconds. A process that takes longer is stopped. */
const maxLockWaitsMs = { change: 3000, message: 15_000 };
const lockRetryMs = 100;

type RecordChange = (record: IncidentRecord) => IncidentRecord;
type Listener = (seen: ProblemObservation) => void;

const isLink = ({ subject }: ClusterProblem): boolean => subject.kind === 'link';

function releaseQuietly(unlock: () => void): void {
  try {
    unlock();
  } catch {
    // Others take a lock that is not released after a while.
  }
}

/** Keeps a cluster's incidents in its store and on disk, where all views and commands on this computer share them. */
export class IncidentKeeper {
  readonly #cluster: ClusterStore;
  readonly #file: IncidentFile;
  readonly #view: { readonly listedAt: Map<string, number>; readonly hasFixedNodes: boolean };
  readonly #listeners = new Set<Listener>();
  /** Since when each lock has been another process's, on the monotonic clock. */
  readonly #lockedSince = new Map<string | undefined, number>();
  /** A lost link is no fault of the cluster, so no other view hears of it. */
  #linkRecord = emptyIncidentRecord;
  #stop: (() => void) | null = null;
  #saveProblem: string | null = null;

  constructor(cluster: ClusterStore, file: IncidentFile, hasFixedNodes: boolean) {
    this.#cluster = cluster;
    this.#file = file;
    this.#view = { listedAt: new Map(), hasFixedNodes };
    this.reload();
  }

  get record(): IncidentRecord {
    return this.#cluster.getState().incidents ?? emptyIncidentRecord;
  }

  get linkIncidents(): readonly Incident[] {
    return this.#linkRecord.incidents;
  }

  #show(incidents: IncidentRecord): void {
    if (!isDeepStrictEqual(incidents, this.record)) this.#cluster.setState({ incidents });
  }

  /** Takes in what other processes have changed. */
  reload(): void {
    const stored = this.#file.readIfChanged();
    if (stored) this.#show(withoutEndedMutes(stored, Date.now()));
  }

  /**
   * Locks the record, or the right to send to a receiver. Returns null if the lock is worth waiting for. Without a
   * lock, two views may send the same message.
   */
  lock(receiver?: string): (() => void) | null {
    try {
      const unlock = this.#file.lock(receiver);
      if (unlock) {
        this.#lockedSince.delete(receiver);
        return () => releaseQuietly(unlock);
      }
      const since = this.#lockedSince.getOrInsertComputed(receiver, () => performance.now());
      if (performance.now() - since < maxLockWaitsMs[receiver === undefined ? 'change' : 'message']) return null;
    } catch {
      // The write then fails too, and says why.
    }
    return () => {};
  }

  /**
   * Applies a change to the latest record. Returns false if another process is changing it just now. A record that
   * cannot be saved lasts as long as this process.
   */
  change(apply: RecordChange): boolean {
    const unlock = this.lock();
    if (!unlock) return false;
    this.reload();
    const record = apply(this.record);
    this.#saveProblem = null;
    try {
      this.#file.write(record);
    } catch (error) {
      this.#saveProblem = explainError(error);
    }
    unlock();
    this.#show(record);
    return true;
  }

  #observe(state: ClusterState, incidents: IncidentRecord, at: number): ProblemObservation {
    const isSame = incidents === (state.incidents ?? emptyIncidentRecord);
    return observeProblems(isSame ? state : { ...state, incidents }, at, this.#view);
  }

  #track(state: ClusterState, before: IncidentRecord, at: number): IncidentRecord {
    const listing = selectNodeListing(state);
    const moved = followMovedNodes(before, listing);
    const record = isDeepStrictEqual(moved, before) ? before : moved;
    const seen = this.#observe(state, record, at);
    const problems = seen.problems.filter((problem) => !isLink(problem));
    return followMovedNodes(trackIncidents(record, { ...seen, problems }), listing);
  }

  /** Records the problems of this state, and tells the listeners. */
  update(state?: ClusterState): void {
    const at = Date.now();
    this.reload();
    const getState = (): ClusterState => state ?? this.#cluster.getState();
    const track: RecordChange = (record) => this.#track(getState(), record, at);
    if (!isDeepStrictEqual(track(this.record), this.record) && !this.change(track)) return;
    const seen = this.#observe(getState(), this.record, at);
    const links = seen.problems.filter(isLink).map((problem) => ({ ...problem, effects: [], reasons: [] }));
    this.#linkRecord = trackIncidents(this.#linkRecord, { ...seen, problems: links });
    const { listedAt } = this.#view;
    const recorded = mapRecordedFaults(this.record);
    for (const key of listedAt.keys()) if (!recorded.has(key)) listedAt.delete(key);
    for (const { key } of seen.problems.filter(isIncident).flatMap(listProblemFaults)) listedAt.set(key, at);
    for (const listener of this.#listeners) listener(seen);
  }

  /** A record that cannot be written has missed the ends of its faults, so only its permanent mutes still count. */
  #forgetIfOutdated(): void {
    const { incidents, mutes, nodeNames } = this.record;
    if (incidents.length === 0) return;
    this.change((record) => record);
    if (this.#saveProblem !== null)
      this.#show({ ...emptyIncidentRecord, nodeNames, mutes: mutes.filter(({ isAlways }) => isAlways) });
  }

  /** Follows the cluster's problems until `stop`. */
  keepUpdated(): void {
    if (this.#stop) return;
    this.#forgetIfOutdated();
    let observeTimer: NodeJS.Timeout | undefined;
    const pollTimer = setInterval(() => this.update(), pollIntervalMs);
    const unsubscribe = this.#cluster.subscribe(() => {
      observeTimer ??= setTimeout(() => {
        this.update();
        observeTimer = undefined;
      }, observeDelayMs);
    });
    this.#stop = () => {
      unsubscribe();
      clearInterval(pollTimer);
      clearTimeout(observeTimer);
    };
  }

  /** Returns a function that unsubscribes. */
  subscribe(listener: Listener): () => void {
    this.keepUpdated();
    this.#listeners.add(listener);
    this.update();
    return () => this.#listeners.delete(listener);
  }

  /** Resolves with the reason why the change lasts only until this process ends, or with null. */
  async changeSoon(apply: RecordChange): Promise<string | null> {
    while (!this.change(apply)) await abortableDelay(lockRetryMs);
    return this.#saveProblem;
  }

  readonly mute = (request: MuteRequest): Promise<string | null> =>
    this.changeSoon((record) => {
      const at = Date.now();
      return withMute(this.#track(this.#cluster.getState(), record, at), { ...request, at });
    });

  readonly unmute = (keys: readonly string[]): Promise<string | null> =>
    this.changeSoon((record) => withoutMutes(record, keys));

  stop(): void {
    this.#stop?.();
  }
}
