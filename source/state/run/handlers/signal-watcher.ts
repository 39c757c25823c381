import { isDeepStrictEqual } from 'node:util';
import { getCurrentApps, isAppMuted } from '../../../domain/apps/summary.ts';
import { minuteMs } from '../../../domain/base/duration.ts';
import { getLoadError, loadingState } from '../../../domain/base/loaded.ts';
import { getKubernetesName } from '../../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../../domain/cluster/nodes/node.ts';
import { signalRepeatMs } from '../../../domain/comparison/collector.ts';
import { countSignals } from '../../../domain/comparison/count-signals.ts';
import { type RunFinding, toUnreadFinding } from '../../../domain/comparison/findings.ts';
import {
  hasBegunAskedReboot,
  listLogSignals,
  listNodeSignals,
  listServiceWarnings,
} from '../../../domain/comparison/machine-signals.ts';
import type { RunContext } from '../../../domain/comparison/occurrences.ts';
import { SignalRecord } from '../../../domain/comparison/record.ts';
import { toSubject } from '../../../domain/comparison/signals.ts';
import { tallySignals } from '../../../domain/comparison/tally.ts';
import type { WorkloadReading } from '../../../domain/comparison/types.ts';
import type { DiagnosedNode } from '../../../domain/doctor/diagnosed-node.ts';
import { getAppName } from '../../../domain/kubernetes/workload.ts';
import { prefer } from '../../../domain/pod-network/choose-calls.ts';
import { getCurrentStep } from '../../../domain/run/machine/transitions.ts';
import type { RunNodeRef, RunState } from '../../../domain/run/types.ts';
import {
  getNodeInProgress,
  listChangedNodes,
  listSkippedUpgradedNodes,
} from '../../../domain/run/verify/changed-nodes.ts';
import { countApps, findLatestNetworkTest, type RunEvidence } from '../../../domain/run/verify/evidence.ts';
import { hasRebooted } from '../../../domain/run/verify/health.ts';
import type { ClusterState } from '../../cluster.ts';
import { createReadingLookup } from '../../doctor/select-diagnosis.ts';
import { stretchInterval } from '../../fully-read.ts';
import { selectNodes } from '../../selectors.ts';
import { readTabs } from '../../tabs/read-tabs.ts';
import type { HandlerOptions, SignalWatch, WatchedRun } from '../effect-handlers.ts';
import { loadSignals, saveSignals } from '../signal-file.ts';
import { getNodeObjectName } from './cordon.ts';

const saveIntervalMs = 30_000;
const evidenceIntervalMs = 3000;
/** While the run waits for an error in a log, it reads that log this often, and those of a few old nodes. */
const logIntervalsMs = { new: 15_000, old: minuteMs };
const maxOldLogs = 2;
/** How far off our estimate of a node's clock may be. */
const clockErrorMs = 5000;
/** What a node reports this soon after its boot is part of the boot. */
const bootMs = 3 * minuteMs;

interface Watched extends WatchedRun {
  readonly record: SignalRecord;
  readonly watchedAt: number;
}

/** Collects the signals of one run at a time, and has them judged. */
export class SignalWatcher {
  readonly #options: HandlerOptions;
  #watched: Watched | null = null;
  /** The time of the latest error that has been counted, by node and by its own clock. */
  #logTimes = new Map<string, number>();
  /** The nodes that have not responded since the whole cluster was out of reach. They come back one by one. */
  readonly #cutOff = new Set<string>();

  constructor(options: HandlerOptions) {
    this.#options = options;
  }

  /** When the watched run began. */
  get begunAt(): number {
    return this.#watched?.begunAt ?? 0;
  }

  #getName(node: RunNodeRef): string {
    return getNodeObjectName(this.#options, node);
  }

  watch(run: WatchedRun): SignalWatch {
    const { apps, cluster, now } = this.#options;
    const saved = loadSignals(run.journal);
    const record = new SignalRecord((id) => apps.findPod(id), run.begunAt, saved);
    const watched = { ...run, record, watchedAt: now() };
    this.#watched = watched;
    this.#logTimes = new Map();
    let lastSaved = '';
    function save(): void {
      const revision = JSON.stringify([record.signals.revision, record.disruptions.current]);
      if (revision !== lastSaved) saveSignals(run.journal, record.current);
      lastSaved = revision;
    }
    let lastEvidence: RunEvidence | undefined;
    const reportEvidence = (): void => {
      const evidence = this.#collectEvidence(watched);
      if (!isDeepStrictEqual(evidence, lastEvidence)) run.onEvidence(evidence);
      lastEvidence = evidence;
    };
    const timers = [
      setInterval(save, saveIntervalMs),
      setInterval(reportEvidence, evidenceIntervalMs),
      setInterval(() => this.#noteServices(record), signalRepeatMs),
    ];
    const stops = [
      ...timers.map((timer) => timer.unref()).map((timer) => () => clearInterval(timer)),
      apps.listen(record.collector),
      cluster.subscribe((state, before) => this.#noteCluster(record, state, before)),
    ];
    record.disruptions.noteApps(getCurrentApps(cluster.getState()), now());
    return {
      noteRun: () => {
        const state = run.getState();
        const node = getNodeInProgress(state);
        const { ticket = 0, isStarted = false } = state.step ?? {};
        const step = node && { ticket, isStarted, node: this.#getName(node), isControlPlane: node.role !== 'worker' };
        const { before, observation } = getCurrentStep(state)?.nodeState ?? {};
        const hasBooted = before && observation && hasRebooted(before, observation);
        const isNewBoot = hasBooted && record.disruptions.noteBoot(ticket, observation.bootId);
        if (record.disruptions.noteStep(step, now()) || isNewBoot) save();
      },
      stop() {
        if (stops.length === 0) return;
        for (const stop of stops.splice(0)) stop();
        reportEvidence();
        saveSignals(run.journal, run.getState().phase === 'ended' ? null : record.current);
      },
    };
  }

  #noteCluster({ signals, disruptions }: SignalRecord, state: ClusterState, before: ClusterState): void {
    const now = this.#options.now();
    if (state.apps !== before.apps) disruptions.noteApps(getCurrentApps(state), now);
    if (state.nodes === before.nodes) return;
    for (const node of selectNodes(state.nodes)) {
      const last = before.nodes.byId[node.address];
      const name = getKubernetesName(node);
      if (before.accessFailure || before.linkOutage) this.#cutOff.add(node.address);
      const wasCutOff = this.#cutOff.has(node.address);
      if (node.contact.state === 'answering') this.#cutOff.delete(node.address);
      if (!last || last === node || name === null || wasCutOff) continue;
      if (hasBegunAskedReboot(last, node)) disruptions.noteAskedBoot(name);
      for (const signal of listNodeSignals(last, node)) signals.add({ ...signal, subject: '', node: name }, [[now, 1]]);
    }
  }

  #noteServices({ signals }: SignalRecord): void {
    const { cluster, now } = this.#options;
    for (const node of selectNodes(cluster.getState().nodes)) {
      const name = getKubernetesName(node);
      const { services } = node.facts;
      if (name === null || services.status !== 'ok' || isUnresponsive(node)) continue;
      for (const signal of listServiceWarnings(services.value))
        signals.add({ ...signal, subject: '', node: name }, [[now(), 1]]);
    }
  }

  /** Takes the errors from a node's kernel log. The log from before its step shows which are usual. */
  noteLog(diagnosed: Pick<DiagnosedNode, 'node' | 'getReading'>): void {
    const { address, clockDifferenceMs } = diagnosed.node;
    const record = this.#watched?.record;
    const node = getKubernetesName(diagnosed.node);
    const log = diagnosed.getReading('kernelLog');
    const readAt = record?.logsReadAt[node ?? ''] ?? 0;
    if (!record || node === null || log.status !== 'ok' || log.at <= readAt) return;
    // An error's time by our clock moves a little with each estimate of the difference, and a lot if the node's is set.
    const marked = (this.#logTimes.get(address) ?? readAt + clockDifferenceMs) - clockDifferenceMs;
    const countedUntil = Math.min(marked, readAt + clockErrorMs);
    const errors = listLogSignals(diagnosed).filter(([, at]) => at > countedUntil && at <= log.at + clockErrorMs);
    record.addLog(node, errors, log.at);
    this.#logTimes.set(address, Math.max(countedUntil, ...errors.map(([, at]) => at)) + clockDifferenceMs);
  }

  /** Call it before the first node. */
  noteCronJobs({ cronJobs }: WorkloadReading): void {
    if (!this.#watched || !cronJobs || 'problem' in cronJobs) return;
    const failing = [...cronJobs].flatMap(([key, { isFailing }]) => (isFailing ? toSubject(getAppName(key)) : []));
    this.#watched.record.disruptions.failingJobs = failing;
  }

  #listNewNodes(
    run: RunState,
    { record, watchedAt }: Watched,
    changed = listChangedNodes(run),
  ): RunContext['newNodes'] {
    const { steps } = record.disruptions.current;
    const earlier = (run.plan.upgradedBefore ?? []).map((node) => ({ node, since: (node.bootedAt ?? 0) + bootMs }));
    // A resumed run may have no record of a node's step.
    const own = changed.map((node) => {
      const hasStep = steps.some((step) => step.node === this.#getName(node) && step.downAt !== null);
      return { node, since: hasStep ? undefined : watchedAt };
    });
    return new Map([...earlier, ...own].map(({ node, since }) => [this.#getName(node), { name: node.name, since }]));
  }

  #collectEvidence(watched: Watched): RunEvidence | undefined {
    const { cluster, now, patienceMs } = this.#options;
    const { record, begunAt, getState } = watched;
    const run = getState();
    const newNodes = this.#listNewNodes(run, watched, [...listChangedNodes(run), ...listSkippedUpgradedNodes(run)]);
    if (newNodes.size === 0) return undefined;
    const apps = record.collector.hasListed ? getCurrentApps(cluster.getState()) : null;
    const { signals, ...disruptions } = record.current;
    return {
      watched: apps && {
        ...tallySignals(signals, { ...disruptions, now: now(), begunAt, newNodes, patienceMs }),
        apps: countApps([...apps.values()], new Set(newNodes.keys())),
      },
      network: findLatestNetworkTest(getState()),
    };
  }

  #count(run: RunState, { record, begunAt }: Watched, newNodes: RunContext['newNodes']): readonly RunFinding[] {
    const { cluster, now, patienceMs } = this.#options;
    const state = cluster.getState();
    const muted = [...(getCurrentApps(state)?.values() ?? [])].flatMap((app) =>
      isAppMuted(app, state) ? app.key : [],
    );
    const accepted = (run.acceptedDifferences ?? []).flatMap(({ subject }) => subject.app ?? []);
    const ignored = [...muted.map(getAppName), ...accepted].map((name) => toSubject(name));
    return countSignals({ ...record.current, now: now(), begunAt, newNodes, patienceMs, ignored });
  }

  /** Only a later reading shows that an error has ended, and only old nodes show that it is not the change's fault. */
  #listDueLogs(
    found: readonly RunFinding[],
    { record }: Watched,
    newNodes: RunContext['newNodes'],
  ): readonly NodeRecord[] {
    const { cluster, now } = this.#options;
    const names = found.flatMap(({ subject, verdict, node, failsOn = node ? [node] : [] }) =>
      subject.kind === 'log' && verdict === 'stop' ? failsOn : [],
    );
    const nodes = selectNodes(cluster.getState().nodes).filter((node) => !isUnresponsive(node));
    const getNewName = (node: NodeRecord) => newNodes.get(getKubernetesName(node) ?? '')?.name;
    const suspects = nodes.filter((node) => names.includes(getNewName(node) ?? ''));
    const old = prefer(
      nodes.filter((node) => suspects.length > 0 && getNewName(node) === undefined),
      (node) => suspects.some((candidate) => getNodeRole(candidate) === getNodeRole(node)),
    );
    const isOlderThan = (ms: number) => (node: NodeRecord) =>
      now() - (record.logsReadAt[getKubernetesName(node) ?? ''] ?? 0) >= stretchInterval(cluster, ms);
    return [
      ...suspects.filter(isOlderThan(logIntervalsMs.new)),
      ...old.slice(0, maxOldLogs).filter(isOlderThan(logIntervalsMs.old)),
    ];
  }

  /** Without the watch, a quiet cluster proves nothing. */
  #findLostWatch({ collector }: SignalRecord): readonly RunFinding[] {
    const error = getLoadError(this.#options.cluster.getState().apps ?? loadingState);
    const text = `events and crashes are not seen: ${error?.message ?? 'they are still being listed'}`;
    return collector.hasListed && !error ? [] : [toUnreadFinding('unread signals', text)];
  }

  /** @param signal - for the logs that it has to read */
  async judge(run: RunState, signal: AbortSignal): Promise<readonly RunFinding[]> {
    const { client, feed, now } = this.#options;
    const watched = this.#watched;
    const newNodes = watched && this.#listNewNodes(run, watched);
    if (!watched || !newNodes?.size) return [];
    const found = this.#count(run, watched, newNodes);
    const due = this.#listDueLogs(found, watched, newNodes);
    const lost = () => (run.workloadBaseline ? this.#findLostWatch(watched.record) : []);
    if (due.length === 0) return [...found, ...lost()];
    const options = { client, readFromNodes: feed.readFromNodes, signal, now, queue: { maxAgeMs: 0 } };
    const parts = await readTabs(due, [{ reading: 'kernelLog', args: [] }], options);
    for (const node of due) this.noteLog({ node, getReading: createReadingLookup(parts.get(node.address)) });
    return [...this.#count(run, watched, newNodes), ...lost()];
  }
}
