import { infoByAction } from '../../domain/run/kinds.ts';
import { describeLeaseHolder, getLeaseWait, isLeaseNeeded, isSameHolder } from '../../domain/run/lease.ts';
import type { LeaseHolder, RunState } from '../../domain/run/types.ts';
import { abortableDelay, runWithTimeout } from '../pause.ts';
import type { EffectContext } from './effect-context.ts';
import type { StatusReporter } from './effect-handlers.ts';

const releaseTimeoutMs = 5000;

const describeMissingLease = (problem: string): string =>
  `the cluster's lease is unavailable, so make sure that nobody else takes a node down: ${problem}`;

/** Keeps two runs on different computers from taking nodes down at the same time. */
export class LeaseKeeper {
  /** Why the current step has started without the lease. */
  warning: string | null = null;
  readonly #context: EffectContext;
  #isRenewing = false;
  #lostTo: LeaseHolder | null = null;
  #findPeerGoingDown: ((signal: AbortSignal) => Promise<string | null>) | null = null;
  #renewing = Promise.resolve();

  constructor(context: EffectContext) {
    this.#context = context;
  }

  #noteHolder(holder: LeaseHolder | null): void {
    const { state, dispatch } = this.#context;
    if (!isSameHolder(holder, state().awaitedLease)) dispatch({ type: 'lease awaited', holder });
  }

  /** Waits while another run holds the lease. Returns a warning for the question if it cannot be read. */
  async awaitFree(report: StatusReporter, signal: AbortSignal): Promise<readonly string[]> {
    const { tools, state } = this.#context;
    let readAt = tools.now();
    while (infoByAction[state().action].takesDown && !signal.aborted) {
      const response = await tools.handlers.requestLease(state(), 'read', signal);
      if (signal.aborted) break;
      if ('holder' in response) readAt = tools.now();
      const wait = getLeaseWait(response, state().awaitedLease, tools.now() - readAt);
      this.#noteHolder(wait?.holder ?? null);
      if (!wait) return 'problem' in response ? [describeMissingLease(response.problem)] : [];
      report(wait.text);
      await abortableDelay(tools.limits.members, signal);
    }
    return [];
  }

  /** Takes the lease for the step that was just confirmed. Returns the reason why that must not start, or null. */
  async take(signal: AbortSignal): Promise<string | null> {
    const { tools, state } = this.#context;
    [this.warning, this.#lostTo, this.#findPeerGoingDown] = [null, null, null];
    if (!isLeaseNeeded(state())) return null;
    this.#findPeerGoingDown = tools.handlers.watchPeers(state());
    // The release for the previous node must not arrive after this.
    if (!this.#isRenewing) await this.#renewing;
    const response = await tools.handlers.requestLease(state(), 'hold', signal);
    if ('problem' in response) this.warning = describeMissingLease(response.problem);
    else if (response.holder) {
      this.#noteHolder(response.holder);
      return describeLeaseHolder(response.holder);
    }
    this.#renew();
    return null;
  }

  /** Takes up the lease of a step that an earlier talos-tui started. */
  resume(): void {
    const { tools, state } = this.#context;
    if (this.#isRenewing || !isLeaseNeeded(state())) return;
    this.#findPeerGoingDown = tools.handlers.watchPeers(state());
    this.#renew();
  }

  #renew(): void {
    const { tools, tasks, state } = this.#context;
    this.#isRenewing = true;
    const isActive = (run: RunState): boolean => run.phase !== 'ended' && isLeaseNeeded(run);
    const renew = async (signal: AbortSignal): Promise<void> => {
      for (; !signal.aborted && isActive(state()); await abortableDelay(tools.limits.members, signal)) {
        const response = await tools.handlers.requestLease(state(), 'hold', signal);
        if ('holder' in response) this.#lostTo = response.holder;
      }
      // If talos-tui exits during the step, the lease stays until it expires.
      if (isLeaseNeeded(state())) return;
      this.#isRenewing = false;
      await runWithTimeout(releaseTimeoutMs, new AbortController().signal, (until) =>
        tools.handlers.requestLease(state(), 'release', until),
      );
    };
    tasks.begin('lease', isActive, (signal) => {
      this.#renewing = renew(signal);
      return this.#renewing;
    });
  }

  /** Returns why the step must stop for somebody else, or null. */
  async findRival(signal: AbortSignal): Promise<string | null> {
    return this.#lostTo ? describeLeaseHolder(this.#lostTo) : ((await this.#findPeerGoingDown?.(signal)) ?? null);
  }

  /** Resolves once a lease that is no longer needed has been released. */
  settled(): Promise<void> {
    return this.#renewing;
  }
}
