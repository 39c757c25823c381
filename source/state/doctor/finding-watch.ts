import { minuteMs } from '../../domain/base/duration.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isUpAndRunning } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import {
  getFindingId,
  isClusterProblem,
  type TrackedFinding,
  type TrackedFindings,
  trackFindings,
} from '../../domain/doctor/confirmation.ts';
import { isMachineFault, listDecidingParts } from '../../domain/doctor/deciding-parts.ts';
import { isGoingDown } from '../../domain/doctor/machine/machine.ts';
import type { ClusterState } from '../cluster.ts';
import { selectFullDiagnosis, selectReportedIds } from '../findings.ts';
import { abortableDelay } from '../pause.ts';
import { selectNodes, selectTroubledApps } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { getPartReading } from '../tabs/tab-store.ts';
import { followAppFailures } from './app-evidence.ts';
import { canReadInBackground, createBackgroundPace } from './background-pace.ts';
import type { DoctorController } from './doctor.ts';
import {
  isFindingRead,
  isOnStrugglingNode,
  mayComeFromReboot,
  planRereads,
  planRereadTurn,
  selectNodesToExamine,
} from './finding-nodes.ts';
import type { BackgroundPace } from './part-reader.ts';
import type { DoctorPartRequest } from './part-requests.ts';
import { hasSameValues, withRoundResult } from './round-result.ts';
import { type DoctorState, toDoctorReadings } from './select-diagnosis.ts';

/** The rules are too slow for every response of a large cluster. */
const reviewDelayMs = 500;
const minReviewIntervalMs = 3000;
const examinationSpacingMs = 200;
/** A problem that comes and goes gets a whole examination only this often. */
const minExaminationIntervalMs = 10 * minuteMs;
const rereadIntervalMs = minuteMs;

const getProblemKey = ({ causeId, isExplanation }: TrackedFinding): string => `${isExplanation} ${causeId}`;

/** Only the kernel log shows where a shutdown hangs, and the gauges need the mounts again after the boot. */
const rebootRequests: readonly DoctorPartRequest[] = [
  ['kernelLog', isGoingDown],
  ['mounts', (node, { read }) => isUpAndRunning(node) && getPartReading(read, 'mounts').loaded.status === 'loading'],
];

/** Changes with each election in etcd, whose reason only its log has. It is empty until a member has responded. */
function selectElection({ nodes }: ClusterState): string {
  const statuses = selectNodes(nodes).flatMap(({ facts }) => getLastValue(facts.etcdStatus) ?? []);
  return statuses.map(({ leaderId, raftTerm }) => `${leaderId} ${raftTerm}`).join();
}

/** Examines the nodes of each problem that begins, and puts the readings into the cluster's state. */
export class FindingWatch {
  readonly #cluster: ClusterStore;
  readonly #doctor: DoctorController;
  readonly #urgentPace: BackgroundPace;
  readonly #stopped = new AbortController();
  readonly #unsubscribes: readonly (() => void)[];
  /** When each problem was last examined. */
  readonly #examinedAt = new Map<string, number>();
  #tracked: TrackedFindings = new Map();
  #reviewed: { readonly state: ClusterState; readonly read: DoctorState } | null = null;
  #reviewedAt = Number.NEGATIVE_INFINITY;
  #activeReads = 0;
  #isConfirmingCauses = false;
  #reviewTimer: NodeJS.Timeout | undefined;
  #dueTimer: NodeJS.Timeout | undefined;

  constructor(cluster: ClusterStore, doctor: DoctorController, routinePace: BackgroundPace) {
    this.#cluster = cluster;
    this.#doctor = doctor;
    this.#urgentPace = createBackgroundPace(cluster, () => examinationSpacingMs);
    this.#unsubscribes = [cluster.subscribe(this.#scheduleUpdate), doctor.store.subscribe(this.#scheduleUpdate)];
    void this.#keepRereading(routinePace);
    const { signal } = this.#stopped;
    void followAppFailures(cluster, () => doctor.readAppEvidence(signal, { pace: this.#urgentPace }), signal);
  }

  /** Counts all that is found after this read, because the doctor's page shows it too. */
  async confirmBy(read: () => Promise<void>, signal: AbortSignal): Promise<void> {
    await this.#whileReading(read);
    if (signal.aborted) return;
    this.#review();
    this.#setDueTime(({ isUnread }) => !isUnread, null);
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
    this.#reviewTimer ??= setTimeout(() => {
      this.#review();
      this.#reviewTimer = undefined;
      this.#examineIfDue();
    }, delayMs);
  };

  async #whileReading(read: () => Promise<void>): Promise<void> {
    this.#activeReads += 1;
    await read();
    this.#activeReads -= 1;
    this.#scheduleUpdate();
  }

  /** In a healthy cluster, most reads bring the same values again, and the rules need not run. */
  #hasNews(state: ClusterState, read: DoctorState): boolean {
    const before = this.#reviewed;
    // The start belongs to the first verdict.
    if (!before) return read.nodes.size > 0 || read.readAt !== null;
    if (!hasSameValues(before.read, read)) return true;
    if (this.#tracked.size > 0) return true;
    if (!canReadInBackground(state)) return false;
    return selectReportedIds(state).size + selectTroubledApps(state).length > 0 || state.clock !== before.state.clock;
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

  #setDueTime(applies: (entry: TrackedFinding) => boolean, dueAt: number | null): void {
    const tracked = new Map(this.#tracked);
    for (const [id, entry] of tracked) if (entry.dueAt !== null && applies(entry)) tracked.set(id, { ...entry, dueAt });
    this.#tracked = tracked;
    this.#publish();
  }

  #examineIfDue(): void {
    clearTimeout(this.#dueTimer);
    const state = this.#cluster.getState();
    if (!canReadInBackground(state)) return;
    if (this.#activeReads > 0) {
      void this.#confirmCauses();
      return;
    }
    const waitMs = Math.min(...[...this.#tracked.values()].flatMap(({ dueAt }) => dueAt ?? [])) - performance.now();
    if (waitMs <= 0) void this.#whileReading(() => this.#examineDue());
    else if (Number.isFinite(waitMs)) this.#dueTimer = setTimeout(this.#scheduleUpdate, waitMs);
  }

  #canConfirm({ finding, isExplanation, isUnread }: TrackedFinding): boolean {
    const state = this.#cluster.getState();
    if (isUnread || isOnStrugglingNode(state, finding, Date.now())) return false;
    return isExplanation || !mayComeFromReboot(state, finding, Date.now());
  }

  /** Examining a slow machine takes minutes. A cause that one read can confirm, such as a full disk, does not wait. */
  async #confirmCauses(): Promise<void> {
    if (this.#isConfirmingCauses) return;
    const isCandidate = (entry: TrackedFinding): boolean =>
      entry.dueAt !== null && entry.isExplanation && isMachineFault(entry.finding) && this.#canConfirm(entry);
    const causes = [...this.#tracked.values()].filter(isCandidate).map(({ finding }) => finding);
    if (causes.length === 0) return;
    this.#isConfirmingCauses = true;
    await this.#readParts(planRereads(this.#cluster.getState(), causes), this.#urgentPace);
    this.#isConfirmingCauses = false;
    this.#review();
    const ids = new Set(causes.map(getFindingId));
    this.#setDueTime((entry) => ids.has(getFindingId(entry.finding)) && isCandidate(entry), null);
  }

  /** A few reads dismiss most passing states. Only what remains is worth a whole examination. */
  async #examineDue(): Promise<void> {
    const startedAt = performance.now();
    const isDue = ({ dueAt }: TrackedFinding): boolean => dueAt !== null && dueAt <= startedAt;
    const listDue = () => [...this.#tracked.values()].filter(isDue);
    const findings = listDue().map(({ finding }) => finding);
    await this.#readParts(planRereads(this.#cluster.getState(), findings), this.#urgentPace);
    this.#review();
    this.#setDueTime((entry) => isDue(entry) && !this.#canConfirm(entry), startedAt + rereadIntervalMs);
    const toExamine = listDue().filter((entry) => this.#needsExamination(entry));
    // These rest only on what was just read again, so the user need not wait for the examination.
    this.#setDueTime((entry) => isDue(entry) && isMachineFault(entry.finding), null);
    const isExamined = await this.#examine(toExamine);
    const isConfirmed = (entry: TrackedFinding): boolean => isDue(entry) || (entry.isExplanation && isExamined(entry));
    this.#setDueTime((entry) => isConfirmed(entry) && this.#canConfirm(entry), null);
  }

  #needsExamination(entry: TrackedFinding): boolean {
    const { finding, isExplanation } = entry;
    if (!isExplanation && isClusterProblem(finding) && listDecidingParts(finding).length === 0) return true;
    return performance.now() - (this.#examinedAt.get(getProblemKey(entry)) ?? -Infinity) >= minExaminationIntervalMs;
  }

  /** Returns a test for the findings whose nodes were all examined. */
  async #examine(entries: readonly TrackedFinding[]): Promise<(entry: TrackedFinding) => boolean> {
    const listNodes = ({ finding }: TrackedFinding) => selectNodesToExamine(this.#cluster.getState(), finding);
    const addresses = [...new Set(entries.flatMap(listNodes))];
    if (addresses.length === 0) return () => false;
    await this.#doctor.read(this.#stopped.signal, { addresses, pace: this.#urgentPace });
    this.#review();
    const isExamined = (entry: TrackedFinding) => listNodes(entry).every((address) => addresses.includes(address));
    const now = performance.now();
    for (const [key, at] of this.#examinedAt) if (now - at >= minExaminationIntervalMs) this.#examinedAt.delete(key);
    for (const entry of [...entries, ...this.#tracked.values()].filter(isExamined))
      this.#examinedAt.set(getProblemKey(entry), now);
    return isExamined;
  }

  #readParts(requests: readonly DoctorPartRequest[], pace: BackgroundPace): Promise<void> {
    return this.#doctor.readParts(requests, this.#stopped.signal, { pace });
  }

  /** A problem should end soon after its repair, so each minute the evidence of an open one is read again. */
  async #keepRereading(pace: BackgroundPace): Promise<void> {
    const { signal } = this.#stopped;
    let election = selectElection(this.#cluster.getState());
    for (let turn = 0; !signal.aborted; turn += 1) {
      await abortableDelay(rereadIntervalMs, signal);
      await pace.awaitCalm(signal);
      if (signal.aborted) return;
      const alarms = [...this.#tracked.values()].filter(({ dueAt, isExplanation }) => dueAt === null && !isExplanation);
      if (alarms.some(({ finding }) => isClusterProblem(finding) && !isMachineFault(finding)))
        await this.#doctor.readWarnings(signal);
      const causes = alarms.flatMap(({ finding, causeId }) => (getFindingId(finding) === causeId ? finding : []));
      const due = [...rebootRequests, ...planRereadTurn(this.#cluster.getState(), causes, turn)];
      const before = election;
      election = selectElection(this.#cluster.getState());
      if (before !== '' && election !== before) due.unshift(['etcdLog', isControlPlane]);
      await this.#readParts(due, pace);
    }
  }
}
