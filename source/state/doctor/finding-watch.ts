import { minuteMs } from '../../domain/base/duration.ts';
import {
  isClusterProblem,
  isDecidedByReread,
  type TrackedFinding,
  type TrackedFindings,
  trackFindings,
} from '../../domain/doctor/confirmation.ts';
import { listDecidingReadings, listFirstReadings } from '../../domain/doctor/deciding-readings.ts';
import { getFindingId } from '../../domain/doctor/finding.ts';
import type { ClusterState } from '../cluster.ts';
import { selectFullDiagnosis, selectReportedIds } from '../findings.ts';
import { selectProblemApps } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { followAppFailures } from './app-evidence.ts';
import {
  canReadAtFirstSign,
  canReadInBackground,
  createBackgroundPace,
  createFirstSignPace,
  urgentSpacingMs,
} from './background-pace.ts';
import type { DoctorController } from './doctor.ts';
import type { BackgroundPace } from './doctor-reader.ts';
import { Examinations } from './examinations.ts';
import { canConfirmFinding, isFindingRead, planRereads, selectNodesToExamine } from './finding-nodes.ts';
import { keepRereading, rereadIntervalMs } from './open-problems.ts';
import { hasSameValues, withRoundResult } from './round-result.ts';
import { type DoctorState, prepareDiagnosis, toDoctorReadings } from './select-diagnosis.ts';

/** The rules are too slow for every response of a large cluster. */
const reviewDelayMs = 500;
const minReviewIntervalMs = 3000;
/** A problem that comes and goes gets a whole examination only this often. */
const minExaminationIntervalMs = 10 * minuteMs;

const getProblemKey = ({ causeId, isExplanation }: TrackedFinding): string => `${isExplanation} ${causeId}`;

const getEntryId = ({ finding }: TrackedFinding): string => getFindingId(finding);

/**
 * Takes each new finding through two steps: the readings that decide it, and then an examination of its nodes. No
 * finding waits for those of other nodes. The result goes into the cluster's state.
 */
export class FindingWatch {
  readonly #cluster: ClusterStore;
  readonly #doctor: DoctorController;
  readonly #examinations: Examinations;
  readonly #firstSignPace: BackgroundPace;
  readonly #stopped = new AbortController();
  readonly #unsubscribes: readonly (() => void)[];
  /** The step of each finding that is on its way, by ID. Between the two, it waits until its nodes are free. */
  readonly #steps = new Map<string, 'rereading' | 'waiting' | 'examining'>();
  /** When each problem was last examined. */
  readonly #examinedAt = new Map<string, number>();
  #tracked: TrackedFindings = new Map();
  #reviewed: { readonly state: ClusterState; readonly read: DoctorState } | null = null;
  #reviewedAt = Number.NEGATIVE_INFINITY;
  #reviewTimer: NodeJS.Timeout | undefined;
  #dueTimer: NodeJS.Timeout | undefined;

  constructor(cluster: ClusterStore, doctor: DoctorController, routinePace: BackgroundPace) {
    const { signal } = this.#stopped;
    this.#cluster = cluster;
    this.#doctor = doctor;
    this.#examinations = new Examinations(cluster, doctor, signal);
    this.#firstSignPace = createFirstSignPace(cluster);
    this.#unsubscribes = [
      cluster.subscribe(({ nodes }, before) => nodes !== before.nodes && this.#examinations.forgetAbsentNodes()),
      cluster.subscribe(this.#scheduleUpdate),
      doctor.store.subscribe(this.#scheduleUpdate),
    ];
    const listConfirmed = () => this.#list(({ dueAt }) => dueAt === null).map(({ finding }) => finding);
    void keepRereading({ cluster, doctor, pace: routinePace, listConfirmed, signal });
    const appPace = createBackgroundPace(cluster, () => urgentSpacingMs);
    void followAppFailures(cluster, () => doctor.readAppEvidence(signal, { pace: appPace }), signal);
  }

  /** Counts all that is found after this read of every node, because the doctor's page shows it too. */
  async confirmBy(read: () => Promise<void>, signal: AbortSignal): Promise<void> {
    const addresses = [...this.#cluster.getState().nodes.ids];
    await this.#examinations.track(addresses, read);
    this.#scheduleUpdate();
    if (signal.aborted) return;
    this.#review();
    this.#noteExamined(addresses);
    this.#setDueTime(
      this.#list(({ isUnread }) => !isUnread),
      null,
    );
  }

  stop(): void {
    this.#stopped.abort();
    for (const unsubscribe of this.#unsubscribes) unsubscribe();
    clearTimeout(this.#reviewTimer);
    clearTimeout(this.#dueTimer);
  }

  readonly #scheduleUpdate = (): void => {
    if (this.#stopped.signal.aborted) return;
    const delayMs = Math.max(reviewDelayMs, this.#reviewedAt + minReviewIntervalMs - performance.now());
    this.#reviewTimer ??= setTimeout(async () => {
      const state = this.#cluster.getState();
      const read = this.#doctor.store.getState();
      if (this.#reviewed?.read !== read && this.#hasNews(state, read)) await prepareDiagnosis(state, read);
      this.#review();
      this.#reviewTimer = undefined;
      this.#advance();
    }, delayMs);
  };

  #list(test: (entry: TrackedFinding) => boolean): readonly TrackedFinding[] {
    return [...this.#tracked.values()].filter(test);
  }

  #listNodes({ finding }: TrackedFinding): readonly string[] {
    return selectNodesToExamine(this.#cluster.getState(), finding);
  }

  /** In a healthy cluster, most reads bring the same values again, and the rules need not run. */
  #hasNews(state: ClusterState, read: DoctorState): boolean {
    const before = this.#reviewed;
    // The start belongs to the first verdict.
    if (!before) return read.nodes.size > 0 || read.readAt !== null;
    if (!hasSameValues(before.read, read)) return true;
    if (this.#tracked.size > 0) return true;
    if (!canReadAtFirstSign(state)) return false;
    return selectReportedIds(state).size + selectProblemApps(state).length > 0 || state.clock !== before.state.clock;
  }

  #review(): void {
    const state = this.#cluster.getState();
    const read = this.#doctor.store.getState();
    if (this.#stopped.signal.aborted || !this.#hasNews(state, read)) return;
    this.#reviewed = { state, read };
    this.#reviewedAt = performance.now();
    this.#tracked = trackFindings(this.#tracked, {
      chains: selectFullDiagnosis(state, toDoctorReadings(read)).chains,
      reported: selectReportedIds(state),
      isRead: (finding) => isFindingRead(state, read, finding),
      now: performance.now(),
    });
    this.#publish();
  }

  #publish(): void {
    updateStore(this.#cluster, (state) => withRoundResult(state, this.#doctor.store.getState(), this.#tracked));
  }

  #setDueTime(entries: readonly TrackedFinding[], dueAt: number | null): void {
    const pending = entries.filter((entry) => entry.dueAt !== null);
    if (pending.length === 0) return;
    const tracked = new Map(this.#tracked);
    for (const entry of pending) tracked.set(getEntryId(entry), { ...entry, dueAt });
    this.#tracked = tracked;
    this.#publish();
  }

  /** Starts every step that can start. */
  #advance(): void {
    clearTimeout(this.#dueTimer);
    const state = this.#cluster.getState();
    if (this.#stopped.signal.aborted || !canReadAtFirstSign(state)) return;
    for (const [id, step] of this.#steps) {
      // It is gone, or has outlasted the problem that it explained and starts over.
      const { dueAt = Number.POSITIVE_INFINITY } = this.#tracked.get(id) ?? {};
      if (step === 'waiting' && dueAt !== null && dueAt > performance.now()) this.#steps.delete(id);
    }
    const isCalm = canReadInBackground(state);
    // On a struggling cluster, only a reported problem is worth a read.
    const pending = this.#list(
      (entry) => entry.dueAt !== null && !this.#steps.has(getEntryId(entry)) && (isCalm || entry.isExplanation),
    );
    const now = performance.now();
    const due = pending.filter(({ dueAt }) => Number(dueAt) <= now);
    if (due.length > 0) void this.#reread(due);
    const nextAt = Math.min(...pending.map(({ dueAt }) => Number(dueAt)).filter((dueAt) => dueAt > now));
    if (Number.isFinite(nextAt)) this.#dueTimer = setTimeout(this.#scheduleUpdate, nextAt - now);
    if (!isCalm) return;
    this.#examineWaiting();
    this.#examinations.checkUncheckedNodes();
  }

  #examineWaiting(): void {
    const ready = this.#list(
      (entry) =>
        this.#steps.get(getEntryId(entry)) === 'waiting' &&
        !this.#listNodes(entry).some((address) => this.#examinations.isRunningOn(address)),
    );
    const toExamine = ready.filter((entry) => this.#needsExamination(entry) && this.#listNodes(entry).length > 0);
    const done = ready.filter((entry) => !toExamine.includes(entry));
    for (const entry of done) this.#steps.delete(getEntryId(entry));
    this.#setDueTime(
      done.filter((entry) => this.#canConfirm(entry)),
      null,
    );
    if (toExamine.length > 0) void this.#examine(toExamine);
  }

  /** Runs a step, and returns the findings that are left after it. The others must wait, or are gone. */
  async #runStep(
    step: 'rereading' | 'examining',
    entries: readonly TrackedFinding[],
    read: () => Promise<void>,
  ): Promise<readonly TrackedFinding[]> {
    const startedAt = performance.now();
    for (const entry of entries) this.#steps.set(getEntryId(entry), step);
    await read();
    for (const entry of entries) this.#steps.delete(getEntryId(entry));
    this.#review();
    // An explanation that has outlasted its problem meanwhile is due later, and starts over.
    const left = entries
      .flatMap((entry) => this.#tracked.get(getEntryId(entry)) ?? [])
      .filter(({ dueAt }) => dueAt === null || dueAt <= startedAt);
    const postponed = left.filter((entry) => !this.#canConfirm(entry));
    this.#setDueTime(postponed, startedAt + rereadIntervalMs);
    return left.filter((entry) => !postponed.includes(entry));
  }

  #canConfirm(entry: TrackedFinding): boolean {
    return canConfirmFinding(this.#cluster.getState(), entry, Date.now());
  }

  /** A few reads dismiss most passing states. Only what remains is worth a whole examination. */
  async #reread(entries: readonly TrackedFinding[]): Promise<void> {
    const findings = entries.map(({ finding }) => finding);
    const requests = planRereads(this.#cluster.getState(), findings, listFirstReadings);
    const left = await this.#runStep('rereading', entries, () =>
      this.#doctor.readRequested(requests, this.#stopped.signal, { pace: this.#firstSignPace, isReread: true }),
    );
    for (const entry of left) this.#steps.set(getEntryId(entry), 'waiting');
    this.#setDueTime(left.filter(isDecidedByReread), null);
    this.#advance();
  }

  async #examine(entries: readonly TrackedFinding[]): Promise<void> {
    const addresses = [...new Set(entries.flatMap((entry) => this.#listNodes(entry)))];
    const left = await this.#runStep('examining', entries, () => this.#examinations.examine(addresses));
    this.#noteExamined(addresses, entries);
    this.#setDueTime(left, null);
    this.#advance();
  }

  #needsExamination(entry: TrackedFinding): boolean {
    const { finding, isExplanation, dueAt } = entry;
    const isUndecided = dueAt !== null && !isExplanation && listDecidingReadings(finding).length === 0;
    if (isUndecided && isClusterProblem(finding)) return true;
    return performance.now() - (this.#examinedAt.get(getProblemKey(entry)) ?? -Infinity) >= minExaminationIntervalMs;
  }

  /** An examination serves every problem of its nodes, including those that it has found. */
  #noteExamined(addresses: readonly string[], wanted: readonly TrackedFinding[] = []): void {
    const now = performance.now();
    for (const [key, at] of this.#examinedAt) if (now - at >= minExaminationIntervalMs) this.#examinedAt.delete(key);
    const served = this.#list((entry) => this.#listNodes(entry).every((address) => addresses.includes(address)));
    for (const entry of [...wanted, ...served]) this.#examinedAt.set(getProblemKey(entry), now);
  }
}
