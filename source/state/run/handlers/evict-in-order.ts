import { getLastValue } from '../../../domain/base/loaded.ts';
import { listPodsToSteer, type PodToRelease } from '../../../domain/drain/moves.ts';
import {
  type DrainOrder,
  type PodSelector,
  planDrainOrder,
  selectEachPodOnce,
} from '../../../domain/forecast/drain-order.ts';
import type { Placement } from '../../../domain/forecast/placement.ts';
import { listOperatorHeldPods } from '../../../domain/preflight/drain-waits.ts';
import { ignoresFailedDrain, isDrainedAfterInstall } from '../../../domain/run/drain/drain-first.ts';
import { listSteeringNodes } from '../../../domain/run/drain/start-first.ts';
import { getCurrentStep } from '../../../domain/run/machine/transitions.ts';
import type { RunPlanNode, RunState } from '../../../domain/run/types.ts';
import { asAppErrorOrRethrow } from '../../../text/errors.ts';
import { evictUntilEmpty } from '../../actions/node-objects.ts';
import { createUndoSignal, PodReplacer } from '../../actions/start-first.ts';
import { TemporaryChangeKeeper } from '../../actions/temporary-changes.ts';
import { abortableDelay } from '../../pause.ts';
import type { DrainCallbacks, HandlerOptions } from '../effect-handlers.ts';
import { getNodeObjectName } from './cordon.ts';
import { withDrainLimits } from './kubernetes-reader.ts';

export interface DrainJob extends DrainCallbacks {
  readonly options: HandlerOptions;
  readonly node: RunPlanNode;
  readonly name: string;
  readonly signal: AbortSignal;
}

/** The controllers need this long to create and schedule new pods. */
const controllerLagMs = 4000;

type PodFilter = (pod: string) => boolean;

/**
 * Empties a cordoned node in the order of least harm, and has the moved pods checked in between:
 * 1. New pods start where two may run, and spare replicas move. Nothing is down yet.
 * 2. The old pods leave, with the others that can move.
 * 3. What may have nowhere to go leaves last.
 */
class OrderedDrain {
  readonly #job: DrainJob;
  readonly #state: RunState;
  readonly #options: ReturnType<typeof withDrainLimits>;
  readonly #held: ReturnType<typeof listOperatorHeldPods>;
  readonly #order: DrainOrder;
  /** These may outlast a drain, which must fail before anything is installed. */
  readonly #slow: readonly string[];
  readonly #selectOnce: PodSelector;
  readonly #changes: TemporaryChangeKeeper;
  readonly #replacer: PodReplacer;
  #placement: Placement = { nodes: [], pods: [] };
  #steered: readonly string[] = [];
  /** When a pod was last evicted. */
  #movedAt = 0;

  constructor(job: DrainJob, state: RunState) {
    const { options, name, node } = job;
    const report = getLastValue(options.surveyStore.getState().cluster.kubernetes);
    this.#job = job;
    this.#state = state;
    this.#options = withDrainLimits(options, state.plan);
    this.#held = report ? listOperatorHeldPods(report, name) : [];
    this.#order = planDrainOrder(getCurrentStep(state)?.nodeState.before?.forecast ?? [], {
      held: this.#held.map(({ pod }) => pod),
      withClaims: (report?.placement?.pods ?? []).flatMap((pod) =>
        pod.node === name && pod.hasClaims ? pod.name : [],
      ),
    });
    this.#slow = report?.slow?.map(({ pod }) => pod) ?? [];
    this.#selectOnce = selectEachPodOnce(state.step !== null && ignoresFailedDrain(state.step));
    this.#changes = new TemporaryChangeKeeper(this.#options, job.record, node.address);
    const accepted = state.acceptedDifferences?.map(({ key }) => key) ?? [];
    this.#replacer = new PodReplacer(this.#options, {
      ...job,
      address: node.address,
      changes: this.#changes,
      accepted,
    });
  }

  /** Nothing needs these gone before the node goes down, so they stop while the drain goes on. */
  #mayLinger(pod: string): boolean {
    return (this.#replacer.isOldPod(pod) || this.#order.stateless.includes(pod)) && !this.#slow.includes(pod);
  }

  async #evict(isDue: PodFilter, isLast = false): Promise<string | null> {
    const { node, name, permit, notify, signal } = this.#job;
    const select: PodSelector = (pods) =>
      this.#selectOnce(pods).filter((pod) => {
        const id = `${pod.namespace}/${pod.name}`;
        if (isDue(id) && !pod.isTerminating) this.#movedAt = this.#options.now();
        return isDue(id) && (isLast || !(pod.isTerminating && this.#mayLinger(id)));
      });
    const target = { name, address: node.address, select, released: this.#held, permit };
    const end = await evictUntilEmpty(this.#options, target, notify, signal);
    return end.kind === 'taken' ? null : `${node.name}: ${end.text}`;
  }

  async #awaitMoved(isAll: boolean): Promise<string | null> {
    const movedAt = Math.max(this.#movedAt, this.#replacer.releasedAt);
    const restMs = movedAt + controllerLagMs - this.#options.now();
    if (restMs > 0) await abortableDelay(restMs, this.#job.signal);
    return this.#job.awaitMoved(isAll);
  }

  /** Returns the pods whose successors start first. */
  async #plan(): Promise<readonly PodToRelease[]> {
    if (!this.#options.moves.isEnabled) return [];
    const { placement, due } = await this.#replacer.plan();
    const { preferred, avoided } = listSteeringNodes(this.#state);
    this.#placement = placement;
    if (avoided.length > 0) this.#steered = listPodsToSteer(placement, this.#job.name, preferred);
    return due;
  }

  /** The taints stay only until the successors have a node. Without them a pod may merely move twice, so a failure stops nothing. */
  async #steer(pods: readonly string[], move: () => Promise<string | null>): Promise<string | null> {
    const { options, warn, signal } = this.#job;
    const nodes = listSteeringNodes(this.#state).avoided.map((node) => getNodeObjectName(options, node));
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
  async #move(due: readonly PodToRelease[], isEvicted: PodFilter): Promise<string | null> {
    const isReleased: PodFilter = (pod) => due.some(({ name }) => name === pod);
    const steered = this.#steered.filter((pod) => isReleased(pod) || isEvicted(pod));
    const move = async (isInGroup: PodFilter): Promise<string | null> => {
      await this.#replacer.release(due.filter(({ name }) => isInGroup(name)));
      return this.#evict((pod) => isInGroup(pod) && isEvicted(pod));
    };
    this.#steered = this.#steered.filter((pod) => !steered.includes(pod));
    const problem = steered.length > 0 ? await this.#steer(steered, () => move((pod) => steered.includes(pod))) : null;
    return problem ?? move((pod) => !steered.includes(pod));
  }

  /** Returns the reason to stop, or null. @throws AppError */
  async run(): Promise<string | null> {
    const { step } = this.#state;
    const { spare, stateless, last, deferrable } = this.#order;
    const replacer = this.#replacer;
    const due = await this.#plan();
    const isSpare: PodFilter = (pod) => spare.includes(pod) && !replacer.isReplaced(pod);
    const isOther: PodFilter = (pod) => !last.includes(pod);
    const isQuiet = spare.length + due.length + replacer.released.length === 0;
    const stop =
      (isQuiet ? null : ((await this.#move(due, isSpare)) ?? (await this.#awaitMoved(false)))) ??
      (await replacer.finish(() => this.#awaitMoved(false))) ??
      (await this.#move([], isOther)) ??
      (await this.#awaitMoved(true));
    if (stop !== null) return stop;
    // talosctl installs first, and its drain then waits for the pods that are still stopping.
    const isLeftToTalosctl = step !== null && isDrainedAfterInstall(step);
    const own = isLeftToTalosctl
      ? last.filter((pod) => !deferrable.includes(pod))
      : [...last, ...stateless, ...replacer.oldPods];
    return own.length > 0 ? this.#evict((pod) => own.includes(pod), true) : null;
  }
}

/** Returns the reason to stop, or null. */
export const evictInOrder = (job: DrainJob, state: RunState): Promise<string | null> =>
  new OrderedDrain(job, state)
    .run()
    .catch((error: unknown) => `${job.node.name}: not drained: ${asAppErrorOrRethrow(error).message}`);
