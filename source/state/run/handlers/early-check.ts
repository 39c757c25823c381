import { isReadWithin } from '../../../domain/base/freshness.ts';
import {
  canCheckDuringPreparation,
  findStepToCheckEarly,
  isImagePullNeeded,
  isNodeSettling,
  maxEarlyHealthAgeMs,
} from '../../../domain/run/preflight/early-check.ts';
import type { NodeObservation, RunState } from '../../../domain/run/types.ts';
import type { HandlerOptions } from '../effect-handlers.ts';
import type { RunImagePuller } from './app-images.ts';

/** Begins the slow parts of the next check during the wait before it. A struggling cluster is spared that. */
export class EarlyCheck {
  readonly #options: HandlerOptions;
  readonly #images: Pick<RunImagePuller, 'startEarly'>;
  #begun: { readonly step: number; readonly at: number } | null = null;

  constructor(options: HandlerOptions, images: Pick<RunImagePuller, 'startEarly'>) {
    this.#options = options;
    this.#images = images;
  }

  /** Returns whether it has begun now. */
  #beginHealth(step: number): boolean {
    const { cluster, survey, now } = this.#options;
    if (this.#begun?.step === step || !cluster.getState().allowance.early) return false;
    this.#begun = { step, at: now() };
    void survey.readAgain(['health']);
    return true;
  }

  /** Call it as the preparation begins to pull. */
  notePreparation(run: RunState): void {
    this.#begun = null;
    if (this.#options.cluster.getState().allowance.early) this.#images.startEarly(run, run.at);
    if (canCheckDuringPreparation(run)) this.#beginHealth(run.at);
  }

  /** @param steadyEndsAt - null unless the node's steady time runs */
  noteObservation(run: RunState, observation: NodeObservation, steadyEndsAt: number | null): void {
    const { survey, surveyStore, now } = this.#options;
    if (!isNodeSettling(run, observation)) {
      this.#begun = null;
      return;
    }
    const step = steadyEndsAt === null ? null : findStepToCheckEarly(run, steadyEndsAt - now());
    if (step === null || !this.#beginHealth(step)) return;
    this.#images.startEarly(run, step);
    const next = run.plan.nodes[step];
    // The check repeats a pull that fails, and reports it.
    if (next?.image && isImagePullNeeded(surveyStore.getState(), next, now()))
      survey.pull({ [next.address]: next.image }, { isAgain: true });
  }

  /** Whether `talosctl health` has begun lately for this step. Only its first check may use that. */
  takeHealth({ at: step }: RunState): boolean {
    const begun = this.#begun;
    this.#begun = null;
    return begun?.step === step && isReadWithin(maxEarlyHealthAgeMs, begun.at, this.#options.now());
  }
}
