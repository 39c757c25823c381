import { secondMs } from '../../../domain/base/duration.ts';
import { getLastValue } from '../../../domain/base/loaded.ts';
import type { AppImagePull, FailedPull } from '../../../domain/drain/images.ts';
import { planImagePulls } from '../../../domain/drain/images.ts';
import { shouldPullAppImages } from '../../../domain/run/drain/drain-first.ts';
import { listSteeringNodes } from '../../../domain/run/drain/moved-pods.ts';
import { getTaskAt } from '../../../domain/run/machine/transitions.ts';
import type { RunState } from '../../../domain/run/types.ts';
import { listAcceptedKeys } from '../../../domain/run/verify/comparison.ts';
import { AppImagePuller } from '../../drain/image-puller.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import { getNodeObjectName } from './cordon.ts';

/** Pulls the images of a node's applications while the run waits anyway: as it prepares, verifies the node before, and asks. */
export class RunImagePuller {
  readonly #options: HandlerOptions;
  #puller: AppImagePuller;

  constructor(options: HandlerOptions) {
    this.#options = options;
    this.#puller = new AppImagePuller(options);
  }

  /** Call it as a run begins. Returns a function that ends that run's pulls. */
  open(): () => void {
    const puller = new AppImagePuller(this.#options);
    this.#puller = puller;
    return () => puller.stop();
  }

  #plan(run: RunState): readonly AppImagePull[] {
    const node = run.plan.nodes[run.at];
    const report = getLastValue(this.#options.surveyStore.getState().cluster.kubernetes);
    if (!node || !report?.placement || !shouldPullAppImages(run)) return [];
    const { preferred, avoided } = listSteeringNodes(run);
    const tainted = avoided.map((avoidedNode) => getNodeObjectName(this.#options, avoidedNode));
    return planImagePulls(
      report.placement,
      getNodeObjectName(this.#options, node),
      preferred,
      tainted,
      listAcceptedKeys(run),
    );
  }

  /** Begins the pulls for a later step, as if those before it were done. */
  startEarly(run: RunState, at: number): void {
    const nodes = run.nodes.map((nodeState, index) =>
      index === run.at && index < at ? { ...nodeState, state: 'done' as const } : nodeState,
    );
    this.#puller.start(this.#plan({ ...run, nodes, at, action: getTaskAt(run.plan, at).kind }));
  }

  /** Begins the pulls of the current step. Returns whether it has any, and those that had failed before. */
  start(run: RunState): { readonly hasPulls: boolean; readonly failed: readonly FailedPull[] } {
    const pulls = this.#plan(run);
    const failed = this.#puller.listFailed(pulls);
    return { hasPulls: this.#puller.start(pulls).length > 0, failed };
  }

  wait(run: RunState, progress: Parameters<AppImagePuller['wait']>[2]): Promise<void> {
    return this.#puller.wait(this.#puller.start(this.#plan(run)), run.plan.choices.drainTimeout * secondMs, progress);
  }
}
