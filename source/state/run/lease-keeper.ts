import type { Clearance } from '../../domain/cluster/history/change-permit.ts';
import { describeLeaseHolder, isSameHolder, type LeaseHolder } from '../../domain/cluster/history/lease-holder.ts';
import { infoByAction } from '../../domain/run/kinds.ts';
import { isStepUnasked } from '../../domain/run/machine/confirmation.ts';
import { assessLease, getLeaseWait, getStepLeaseMs, isLeaseNeeded } from '../../domain/run/machine/lease.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import type { GatedChange, GateTurn } from '../change-gate.ts';
import { abortableDelay } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';
import type { StatusReporter } from './effect-handlers.ts';

export const toGatedChange = (run: RunState): GatedChange => ({
  subject: getCurrentStep(run)?.node.name ?? '',
  address: getCurrentStep(run)?.node.address,
  isUnasked: isStepUnasked(run),
  stepLeaseMs: getStepLeaseMs(run),
  takeFrom: run.leaseTakenFrom,
});

const isLeaseRenewed = (run: RunState): boolean => run.phase !== 'ended' && isLeaseNeeded(run);

/** Takes each step of a run through the gate. Unlike other changes, a run waits for its turn. */
export class LeaseKeeper {
  readonly #context: EffectContext;
  #turn: GateTurn | null = null;
  #findPeerGoingDown: ((signal: AbortSignal) => Promise<string | null>) | null = null;
  #leaving = Promise.resolve();

  constructor(context: EffectContext) {
    this.#context = context;
  }

  /** Why the current step has started without the lease. */
  get warning(): string | null {
    return this.#turn?.warning ?? null;
  }

  #noteHolder(holder: LeaseHolder | null): void {
    const { state, dispatch } = this.#context;
    if (!isSameHolder(holder, state().awaitedLease)) dispatch({ type: 'lease awaited', holder });
  }

  /** A trial is kept in the turn that began it, because a slow API would use up its time. */
  #isTurnContinued(): boolean {
    return this.#context.state().action === 'keep' && this.#turn?.findRival() === null;
  }

  #watchPeers(): void {
    const { tools, state } = this.#context;
    this.#findPeerGoingDown = infoByAction[state().action].takesDown ? tools.handlers.watchPeers(state()) : null;
  }

  /** Waits while somebody else holds the lease. Returns a warning for the question if it cannot be read or written. */
  async awaitFree(report: StatusReporter, signal: AbortSignal): Promise<readonly string[]> {
    const { tools, state } = this.#context;
    if (this.#isTurnContinued()) return [];
    for (let readAt = tools.now(); !signal.aborted; await abortableDelay(tools.limits.members, signal)) {
      const reading = await tools.handlers.changeGate.read(toGatedChange(state()), signal);
      if (signal.aborted) break;
      if ('holder' in reading) readAt = tools.now();
      const wait = getLeaseWait(reading, state().awaitedLease, tools.now() - readAt);
      this.#noteHolder(wait?.holder ?? null);
      if (!wait) return assessLease(reading).warnings;
      report(wait.text);
    }
    return [];
  }

  /** Takes the lease for the step that was just confirmed. Returns the reason why that must not start, or null. */
  async take(signal: AbortSignal): Promise<string | null> {
    const { tools, state } = this.#context;
    if (this.#isTurnContinued()) return null;
    this.#watchPeers();
    // The release for the previous node must not arrive after this.
    await this.#leaving;
    const turn = await tools.handlers.changeGate.enter(toGatedChange(state()), signal);
    if ('holder' in turn) {
      this.#noteHolder(turn.holder);
      return describeLeaseHolder(turn.holder);
    }
    this.#keep(turn);
    return null;
  }

  /** Takes up the lease of a step that an earlier talos-tui started. */
  resume(): void {
    const { tools, state } = this.#context;
    if (this.#turn || !isLeaseRenewed(state())) return;
    this.#watchPeers();
    this.#keep(tools.handlers.changeGate.reenter(toGatedChange(state())));
  }

  /** Releases the lease that a killed talos-tui took for a step that turns out to be over, or never started. */
  releaseLeftover(): void {
    const { tools, state } = this.#context;
    if (!this.#turn && !isLeaseNeeded(state()))
      this.#leaving = tools.handlers.changeGate.reenter(toGatedChange(state())).leave();
  }

  #keep(turn: GateTurn): void {
    const { tasks, state } = this.#context;
    this.#turn = turn;
    const end = (): void => {
      if (this.#turn === turn) this.#turn = null;
      // If talos-tui exits during the step, the lease stays until it expires.
      if (isLeaseNeeded(state())) turn.abandon();
      else this.#leaving = turn.leave();
    };
    const ended = Promise.withResolvers<unknown>();
    let isBegun = false;
    tasks.begin('lease', isLeaseRenewed, async (signal) => {
      isBegun = !signal.aborted && isLeaseRenewed(state());
      if (!isBegun) return;
      signal.addEventListener('abort', end);
      signal.addEventListener('abort', ended.resolve);
      await ended.promise;
      await this.#leaving;
    });
    if (!isBegun) end();
  }

  async clear(recheck: () => Promise<string | null>): Promise<Clearance> {
    return (await this.#turn?.clear(recheck)) ?? { problem: 'the run has ended' };
  }

  /** Returns why the step must stop for somebody else, or null. */
  async findRival(signal: AbortSignal): Promise<string | null> {
    return this.#turn?.findRival() ?? (await this.#findPeerGoingDown?.(signal)) ?? null;
  }

  /** Resolves once a lease that is no longer needed has been released. */
  settled(): Promise<void> {
    return this.#leaving;
  }
}
