import type { Comparison } from '../../domain/comparison/findings.ts';
import type { PodToRelease } from '../../domain/drain/moves.ts';
import { listPodsToSteer } from '../../domain/drain/moves.ts';
import type { DrainPurpose, DrainStage, PodGroup, PodSelector } from '../../domain/drain/stages.ts';
import { isInGroup, planDrainStages, selectEachPodOnce } from '../../domain/drain/stages.ts';
import { findTemporaryChanges, withoutChanges } from '../../domain/drain/temporary-changes.ts';
import type { Placement } from '../../domain/forecast/placement.ts';
import { isClearOf } from '../../domain/run/drain/moved-pods.ts';
import { asAppErrorOrRethrow } from '../../text/errors.ts';
import { explainError } from '../../text/file-text.ts';
import { abortableDelay } from '../pause.ts';
import type { ChangeRecord } from './change-keeper.ts';
import { createUndoSignal, TemporaryChangeKeeper } from './change-keeper.ts';
import { evictUntilEmpty } from './evict.ts';
import type { DrainOptions } from './options.ts';
import type { ReplacerJob } from './pod-replacer.ts';
import { PodReplacer } from './pod-replacer.ts';

export interface DrainJob extends ReplacerJob {
  readonly purpose: DrainPurpose;
  readonly record: ChangeRecord;
  /** Pods without a controller stay, as they do if Talos drains. */
  readonly keepsUnmanaged?: boolean;
  /** By their names in Kubernetes: the nodes that have the new version, those that pods should go to, and those that are drained next. */
  readonly nodes?: { readonly [Group in 'changed' | 'preferred' | 'avoided']: readonly string[] };
  /** The stages that belong to a run's step. Each returns the reason the drain must not go on, or null. */
  readonly stepStages?: Readonly<Record<'begin install' | 'await install' | 'check', () => Promise<string | null>>>;
  readonly awaitImages?: () => Promise<void>;
  /** Waits for the pods that have moved so far. Returns the reason the drain must not go on, or null. */
  readonly awaitMoved?: (isAll: boolean, onWait?: (comparison: Comparison) => void) => Promise<string | null>;
}

/** The controllers need this long to create and schedule new pods. */
const controllerLagMs = 4000;

type PodFilter = (pod: string) => boolean;
type EvictingStage = Extract<DrainStage, { readonly evicted: PodGroup }>;

/** Goes through the stages of `planDrainStages`. A method returns the reason to stop or null, or throws an AppError. */
class Drain {
  readonly #options: DrainOptions;
  readonly #job: DrainJob;
  readonly #selectOnce: PodSelector;
  readonly #changes: TemporaryChangeKeeper;
  readonly #replacer: PodReplacer;
  #placement: Placement = { nodes: [], pods: [] };
  #due: readonly PodToRelease[] = [];
  #steered: readonly string[] = [];
  /** When a pod was last evicted. */
  #movedAt = 0;

  constructor(options: DrainOptions, job: DrainJob, changes: TemporaryChangeKeeper) {
    this.#options = options;
    this.#job = job;
    this.#changes = changes;
    this.#selectOnce = selectEachPodOnce(job.keepsUnmanaged);
    this.#replacer = new PodReplacer(options, job, changes);
  }

  async #plan(): Promise<readonly DrainStage[]> {
    const { name, purpose, nodes, warn, signal } = this.#job;
    if (this.#options.moves.isEnabled) {
      ({ placement: this.#placement, due: this.#due } = await this.#replacer.plan());
      if (nodes?.avoided[0]) this.#steered = listPodsToSteer(this.#placement, name, nodes.preferred);
    }
    // A run has undone them before the step.
    if (purpose.kind !== 'step') {
      const leftovers = withoutChanges(findTemporaryChanges(this.#placement), { pods: this.#replacer.released });
      const left = await this.#changes.undo(signal, leftovers);
      if (left !== null) warn(left);
    }
    return planDrainStages(purpose, this.#replacer.replaced);
  }

  #evict({ evicted, lingering }: EvictingStage, isDue: PodFilter): Promise<string | null> {
    return evictUntilEmpty(this.#options, this.#job, (pods) =>
      this.#selectOnce(pods).filter(({ namespace, name, isTerminating }) => {
        const id = `${namespace}/${name}`;
        if (!isInGroup(evicted, id) || !isDue(id)) return false;
        if (!isTerminating) this.#movedAt = this.#options.now();
        return !(isTerminating && lingering.includes(id));
      }),
    );
  }

  /** The taints stay only until the successors have a node. Without them a pod may merely move twice, so a failure stops nothing. */
  async #steer(pods: readonly string[], move: () => Promise<string | null>): Promise<string | null> {
    const { warn, signal } = this.#job;
    const nodes = this.#job.nodes?.avoided ?? [];
    try {
      await this.#changes
        .taint(nodes, signal)
        .catch((error: unknown) =>
          warn(`pods may move to a node that is drained later: ${asAppErrorOrRethrow(error).message}`),
        );
      const problem = await move();
      if (problem === null) await this.#replacer.awaitScheduled(this.#placement, pods);
      return problem;
    } finally {
      const left = await this.#changes.undo(createUndoSignal(), { pods: [], nodes });
      if (left !== null) warn(left);
    }
  }

  /** Releases and evicts pods: first those that should go to a finished node, then the others. */
  async #move(stage: EvictingStage, due: readonly PodToRelease[]): Promise<string | null> {
    const steered = this.#steered.filter(
      (pod) => due.some(({ name }) => name === pod) || isInGroup(stage.evicted, pod),
    );
    const move = async (isDue: PodFilter): Promise<string | null> => {
      await this.#replacer.release(due.filter(({ name }) => isDue(name)));
      return this.#evict(stage, isDue);
    };
    this.#steered = this.#steered.filter((pod) => !steered.includes(pod));
    const problem = steered.length > 0 ? await this.#steer(steered, () => move((pod) => steered.includes(pod))) : null;
    return problem ?? move((pod) => !steered.includes(pod));
  }

  async #awaitMoved(isAll: boolean, onWait?: (comparison: Comparison) => void): Promise<string | null> {
    const { awaitMoved, signal } = this.#job;
    if (!awaitMoved) return null;
    const restMs = Math.max(this.#movedAt, this.#replacer.releasedAt) + controllerLagMs - this.#options.now();
    if (restMs > 0) await abortableDelay(restMs, signal);
    return awaitMoved(isAll, onWait);
  }

  /** Old pods leave while the comparison waits for the slower new ones. On a changed node, it must have seen a successor first. */
  async #retireWhileJudging(): Promise<string | null> {
    const { now } = this.#options;
    const changed = this.#job.nodes?.changed ?? [];
    let verdict: string | null | undefined;
    // A comparison has begun after the one before it ended.
    let last: { readonly comparison: Comparison; readonly begunAt: number; readonly endedAt: number } | undefined;
    const judging = this.#awaitMoved(false, (comparison) => {
      last = { comparison, begunAt: last?.endedAt ?? 0, endedAt: now() };
    })
      .catch(explainError)
      .then((reason) => (verdict = reason));
    const retiring = this.#replacer.retire({
      isDeciding: () => verdict === undefined,
      isOver: () => typeof verdict === 'string',
      isTrusted: ({ workload }, successors, since) =>
        verdict === null ||
        !successors.some(({ node }) => changed.includes(node ?? '')) ||
        (last !== undefined && last.begunAt >= since && isClearOf(last.comparison, workload)),
    });
    await Promise.allSettled([judging, retiring]);
    return (await judging) ?? retiring.then(() => null);
  }

  async #retire(): Promise<string | null> {
    let reason = await this.#retireWhileJudging();
    while (reason === null && (await this.#replacer.releaseNext()))
      if (this.#replacer.released.length > 0) reason = await this.#retireWhileJudging();
    return reason;
  }

  async #runStage(stage: DrainStage): Promise<string | null> {
    switch (stage.kind) {
      case 'start first':
        return this.#move(stage, this.#due);
      case 'retire':
        return this.#retire();
      case 'await images':
        await this.#job.awaitImages?.();
        return null;
      case 'evict':
        return this.#move(stage, []);
      case 'judge':
        return this.#awaitMoved(true);
      default:
        return this.#job.stepStages?.[stage.kind]() ?? null;
    }
  }

  async run(): Promise<string | null> {
    for (const stage of await this.#plan()) {
      const reason = await this.#runStage(stage);
      if (reason !== null) return reason;
    }
    return null;
  }
}

/** Empties a cordoned node. Returns the reason to stop, or null. After a run's step, the run undoes what is left. */
export async function drainNode(options: DrainOptions, job: DrainJob): Promise<string | null> {
  const changes = new TemporaryChangeKeeper(options, job.record, job.address);
  const problem = await new Drain(options, job, changes)
    .run()
    .catch((error: unknown) => `not drained: ${asAppErrorOrRethrow(error).message}`);
  const left = problem === null || job.purpose.kind === 'step' ? null : await changes.undo(createUndoSignal());
  return left === null ? problem : `${problem}; ${left}`;
}
