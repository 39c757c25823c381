import { getAppName } from '../../domain/apps/summary.ts';
import { formatNameList, joinFirst } from '../../domain/base/count-text.ts';
import { formatDuration, secondMs } from '../../domain/base/duration.ts';
import type { ChangePermit } from '../../domain/cluster/history/change-permit.ts';
import {
  areSuccessorsScheduled,
  findReasonToStay,
  isStillRunning,
  listPodsToRelease,
  type MoveReading,
  type PodToRelease,
} from '../../domain/drain/moves.ts';
import { findTemporaryChanges, type ReleasedPod, withoutChanges } from '../../domain/drain/temporary-changes.ts';
import type { Placement } from '../../domain/forecast/placement.ts';
import { AppError, asAppErrorOrRethrow } from '../../text/errors.ts';
import { abortableDelay } from '../pause.ts';
import { callKubernetes, isRetryUseless } from './call-kubernetes.ts';
import type { ActionDependencies } from './options.ts';
import type { TemporaryChangeKeeper } from './temporary-changes.ts';

export type StartFirstOptions = Pick<
  ActionDependencies,
  'survey' | 'cluster' | 'note' | 'now' | 'limits' | 'readKubernetes' | 'evictPods' | 'moves'
>;

interface StartFirstJob {
  readonly name: string;
  readonly address: string | null;
  readonly permit: ChangePermit;
  readonly changes: TemporaryChangeKeeper;
  /** The user has accepted that these workloads fail, so their new pods are not waited for. */
  readonly accepted?: readonly string[];
  readonly notify: (text: string) => void;
  readonly warn: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Every node's proxy has to learn of the new endpoint. */
const minServingMs = 2 * secondMs;
const maxScheduleWaitMs = 15 * secondMs;
const schedulePollMs = 500;
const maxListedNames = 3;
const turnOffHint = 'to evict without waiting for new pods, set upgrade.startPodsFirst to false';

const listNamespaces = (pods: readonly string[]): readonly string[] => [
  ...new Set(pods.map((name) => name.slice(0, name.indexOf('/')))),
];

/**
 * Moves the Deployments of a cordoned node without an outage: a pod is released from its ReplicaSet, and evicted once
 * its successor serves. A method throws an AppError if the drain must stop. Its caller then undoes the changes.
 */
export class PodReplacer {
  readonly #options: StartFirstOptions;
  readonly #job: StartFirstJob;
  readonly #tried = new Set<string>();
  readonly #oldPods = new Set<string>();
  #replaced: ReadonlySet<string> = new Set();
  #released: readonly ReleasedPod[] = [];
  /** Whether a released pod had a sibling on the node, which may need the same. */
  #hasSiblings = false;
  /** When a pod was last released. */
  releasedAt = 0;

  constructor(options: StartFirstOptions, job: StartFirstJob) {
    this.#options = options;
    this.#job = job;
  }

  get released(): readonly ReleasedPod[] {
    return this.#released;
  }

  isOldPod(name: string): boolean {
    return this.#oldPods.has(name);
  }

  /** Every pod that has been released, even if it is gone. */
  get oldPods(): readonly string[] {
    return [...this.#oldPods];
  }

  /** Whether the pod belongs to a Deployment that starts first, so that nothing else should evict it yet. */
  isReplaced(name: string): boolean {
    return this.#replaced.has(name);
  }

  /** Reads the cluster, and takes over the pods that an earlier drain of this node has released. */
  async plan(): Promise<{ readonly placement: Placement; readonly due: readonly PodToRelease[] }> {
    const { name, changes, accepted = [], signal } = this.#job;
    const { placement = { nodes: [], pods: [] } } = await callKubernetes(
      this.#options,
      this.#options.readKubernetes,
      signal,
    );
    const here = placement.pods.filter(({ node, isTerminating }) => node === name && !isTerminating);
    const found = findTemporaryChanges({ nodes: [], pods: here }).pods;
    changes.add({ pods: found });
    for (const pod of found) this.#noteReleased(pod);
    const due = listPodsToRelease(placement, name).filter(
      (pod) => !accepted.includes(pod.workload) && !this.#tried.has(pod.name),
    );
    const workloads = new Set([...due, ...found].map(({ workload }) => workload));
    this.#replaced = new Set(here.flatMap((pod) => (workloads.has(pod.workload) ? pod.name : [])));
    this.#hasSiblings = this.#replaced.size > workloads.size;
    return { placement, due };
  }

  /** A pod whose change Kubernetes refuses, e.g. by a policy, is left to the ordinary eviction. */
  async release(pods: readonly PodToRelease[]): Promise<void> {
    const { changes, warn, signal } = this.#job;
    for (const pod of pods) {
      this.#assertTurn();
      this.#tried.add(pod.name);
      const refusal = await changes.release(pod, signal);
      if (refusal === null) this.#noteReleased(pod);
      else warn(`${getAppName(pod.workload)} is evicted before its new pod starts: ${refusal}`);
    }
  }

  #noteReleased(pod: ReleasedPod): void {
    this.#released = [...this.#released, pod];
    this.#oldPods.add(pod.name);
    this.releasedAt = this.#options.now();
  }

  #assertTurn(): void {
    const rival = this.#job.permit.findRival();
    if (rival !== null) throw new AppError('other', rival);
  }

  #readMoves(pods: readonly string[]): Promise<MoveReading> {
    const { moves } = this.#options;
    const namespaces = listNamespaces(pods);
    return callKubernetes(
      this.#options,
      (kubeconfig, limits) => moves.read(kubeconfig, namespaces, limits),
      this.#job.signal,
    );
  }

  /** Waits briefly until the successors of these pods have a node. */
  async awaitScheduled(before: Placement, moved: readonly string[]): Promise<void> {
    const { now } = this.#options;
    const { signal } = this.#job;
    for (const until = now() + maxScheduleWaitMs; now() < until && !signal.aborted; ) {
      const reading = await this.#readMoves(moved).catch(asAppErrorOrRethrow);
      if (!(reading instanceof AppError) && areSuccessorsScheduled(before, reading, moved)) return;
      await abortableDelay(schedulePollMs, signal);
    }
  }

  /** Returns why an eviction was refused, by pod. */
  async #evict(pods: readonly ReleasedPod[]): Promise<ReadonlyMap<string, string | null>> {
    const { evictPods, note } = this.#options;
    const { name, address, signal } = this.#job;
    if (pods.length === 0) return new Map();
    const remaining = await callKubernetes(
      this.#options,
      (kubeconfig, limits) =>
        evictPods(
          kubeconfig,
          name,
          limits,
          (path) => note({ node: address, what: ['POST', path], outcome: 'begun' }),
          (all) => all.filter((one) => pods.some((pod) => pod.name === `${one.namespace}/${one.name}`)),
        ),
      signal,
    );
    return new Map(remaining.map(({ pod, refusal }) => [pod, refusal]));
  }

  /** Evicts the old pods that can go now. Returns what the others wait for. */
  async #retireOnce(servingSince: Map<string, number>): Promise<readonly string[]> {
    const { changes, accepted = [] } = this.#job;
    const reading = await this.#readMoves(this.#released.map(({ name }) => name));
    const now = this.#options.now();
    function findWait(pod: ReleasedPod): string | null {
      if (!isStillRunning(reading, pod) || accepted.includes(pod.workload)) return null;
      const reason = findReasonToStay(reading, pod);
      const since = servingSince.get(pod.name) ?? now;
      if (reason === null) servingSince.set(pod.name, since);
      else servingSince.delete(pod.name);
      const minMs = Math.max(minServingMs, (reading.deployments.get(pod.workload)?.minReadySeconds ?? 0) * secondMs);
      return reason ?? (now - since < minMs ? 'just ready' : null);
    }
    const waits = new Map(this.#released.map((pod) => [pod, findWait(pod)]));
    const refusals = await this.#evict(this.#released.filter((pod) => waits.get(pod) === null));
    const getReason = (pod: ReleasedPod) => waits.get(pod) ?? refusals.get(pod.name);
    changes.forget({ pods: this.#released.filter((pod) => !getReason(pod)) });
    this.#released = this.#released.filter(getReason);
    return this.#released.map((pod) => `${getAppName(pod.workload)} (${getReason(pod)})`);
  }

  /** Evicts each released pod once its successor is ready and in its Services. It does not wait for them to stop. */
  async #retire(): Promise<void> {
    const { limits, now } = this.#options;
    const { notify, signal } = this.#job;
    const until = now() + limits.command.drain;
    const servingSince = new Map<string, number>();
    while (this.#released.length > 0) {
      this.#assertTurn();
      const waits = await this.#retireOnce(servingSince).catch((error: unknown) => {
        const failure = asAppErrorOrRethrow(error);
        if (isRetryUseless(failure)) throw failure;
        servingSince.clear();
        return [failure.message];
      });
      if (waits.length === 0) return;
      const text = `waiting for new pods: ${joinFirst(waits, maxListedNames)}`;
      if (now() >= until || signal.aborted) {
        const names = formatNameList(this.#released.map(({ workload }) => getAppName(workload)));
        const time = formatDuration(limits.command.drain);
        throw new AppError(
          'timeout',
          `after ${time}, still ${text}; the old pods of ${names} keep running; ${turnOffHint}`,
        );
      }
      notify(text);
      await abortableDelay(limits.evict, signal);
    }
  }

  /**
   * Ends what is released, and goes on with the next pod of each Deployment whose budget holds several on the node.
   * @param awaitStarted - waits for the new pods of each further round, and returns a reason to stop
   */
  async finish(awaitStarted?: () => Promise<string | null>): Promise<string | null> {
    await this.#retire();
    while (this.#hasSiblings && !this.#job.signal.aborted) {
      // The budget's status follows an eviction a moment later.
      await abortableDelay(this.#options.limits.evict, this.#job.signal);
      await this.release((await this.plan()).due);
      const reason = this.#released.length > 0 ? await awaitStarted?.() : null;
      if (reason) return reason;
      await this.#retire();
    }
    return null;
  }
}

/** Undoing must not end with the drain that the user has stopped, but must not hold up a quit for long either. */
export const createUndoSignal = (): AbortSignal => AbortSignal.timeout(10 * secondMs);

/**
 * The whole job, for a drain without a judge. Returns the reason to stop, after undoing its changes.
 * @param meanwhile - runs while the new pods start, and returns a reason to stop
 */
export async function replacePodsFirst(
  options: StartFirstOptions,
  job: StartFirstJob,
  meanwhile?: (isReplaced: (pod: string) => boolean) => Promise<string | null>,
): Promise<string | null> {
  if (!options.moves.isEnabled) return null;
  const { changes, warn, signal } = job;
  const replacer = new PodReplacer(options, job);

  async function replace(): Promise<string | null> {
    const { placement, due } = await replacer.plan();
    const left = await changes.undo(
      signal,
      withoutChanges(findTemporaryChanges(placement), { pods: replacer.released }),
    );
    if (left !== null) warn(left);
    await replacer.release(due);
    return (await meanwhile?.((pod) => replacer.isReplaced(pod))) ?? replacer.finish();
  }

  const problem = await replace().catch((error: unknown) => `not drained: ${asAppErrorOrRethrow(error).message}`);
  const left = problem === null ? null : await changes.undo(createUndoSignal());
  return left === null ? problem : `${problem}; ${left}`;
}
