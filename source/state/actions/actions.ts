import { planAction } from '../../domain/actions/plan-action.ts';
import { createInitialActionState, isActionInProgress, reduceActionEvent } from '../../domain/actions/state-machine.ts';
import type {
  ActionEvent,
  ActionPlan,
  ActionRequest,
  ActionState,
  ActionStep,
  ActionTransition,
} from '../../domain/actions/types.ts';
import { findPermissionBlocker, type GuardedCommand } from '../../domain/talos/roles.ts';
import type { DataSource } from '../data-source.ts';
import { type ActionEffects, createActionEffects } from './effects.ts';
import type { ActionDependencies } from './options.ts';

/** Handles one request at a time: plans, checks, confirms, runs and verifies it. */
export interface ActionRunner extends DataSource<ActionState | null> {
  readonly plan: (request: ActionRequest) => ActionPlan;
  readonly begin: (request: ActionRequest, isJustRead?: boolean) => string | null;
  readonly confirm: (ticket: number, typed: string) => boolean;
  readonly retry: () => void;
  readonly skip: () => void;
  readonly close: () => void;
  /** Prevents new work and cancels everything that is waiting for a response. */
  readonly stop: () => void;
}

export const guardedCommandByKind: Readonly<Record<ActionRequest['kind'], GuardedCommand>> = {
  service: 'service',
  defragment: 'etcd defragment',
  'forfeit leadership': 'etcd forfeit leadership',
  disarm: 'etcd disarm',
  'remove member': 'etcd remove member',
  'delete node': 'delete node',
  cordon: 'cordon',
  drain: 'drain',
  'clean up': 'drain',
  'out of service': 'taint',
  'in service': 'taint',
  uncordon: 'uncordon',
  'wipe etcd': 'reset',
  'restore etcd': 'bootstrap',
  bootstrap: 'bootstrap',
};

/** Caches plans, because a page requests the same ones many times before anything changes. */
function createCachingPlanner({
  cluster,
  surveyStore,
  input,
}: ActionDependencies): (request: ActionRequest) => ActionPlan {
  let cachedInputs: readonly unknown[] = [];
  const plansByRequest = new Map<string, ActionPlan>();
  return (request) => {
    const now = [cluster.getState(), surveyStore.getState()];
    if (now.some((part, index) => part !== cachedInputs[index])) plansByRequest.clear();
    cachedInputs = now;
    const key = JSON.stringify(request);
    return plansByRequest.getOrInsertComputed(key, () => planAction(request, input()));
  };
}

export function createActionRunner(options: ActionDependencies): ActionRunner {
  const { cluster, feed, getBusyReason, limits, now } = options;
  const getCachedPlan = createCachingPlanner(options);
  const listeners = new Set<() => void>();
  const shutdown = new AbortController();
  let state: ActionState | null = null;
  /** These effects belong to the current request. Late results of earlier requests are ignored. */
  let effects: ActionEffects | null = null;
  /** The time at which the user was last asked to confirm. */
  let askedAt = 0;

  /** A node that a run has taken down is neither dead nor available, so steps that involve it are blocked. */
  function findBusyReason({ address, about }: ActionStep): string | null {
    const nodes = [address, about].filter((node) => node !== null);
    return nodes.map(getBusyReason).find((reason) => reason !== null) ?? null;
  }

  function plan(request: ActionRequest): ActionPlan {
    const planned = getCachedPlan(request);
    const steps = planned.steps.map((step) => {
      const busy = findBusyReason(step);
      return busy === null ? step : { ...step, blocked: [...step.blocked, busy] };
    });
    return { ...planned, steps };
  }

  function set(next: ActionState | null): void {
    if (next === state) return;
    state = next;
    for (const listener of [...listeners]) listener();
  }

  function applyAdvance({ state: next, effects: requestedEffects }: ActionTransition): void {
    const isConfirming = next.progress[next.at]?.state === 'confirming' && next.ticket !== state?.ticket;
    if (isConfirming) askedAt = now();
    // If any step was started, the live view is refreshed afterwards, including the member lists.
    const wasTouched = next.progress.some(({ startedAt }) => startedAt !== null);
    if (next.isOver && state?.isOver === false && wasTouched) void feed.readNow(shutdown.signal);
    effects?.abortStale(next.ticket);
    set(next);
    for (const effect of requestedEffects) effects?.begin(effect, next.plan);
  }

  function dispatch(event: ActionEvent): void {
    if (state !== null && !shutdown.signal.aborted) applyAdvance(reduceActionEvent(state, event, now()));
  }

  function startWithPlan(planned: ActionPlan, isJustRead: boolean): void {
    const own = createActionEffects({
      options,
      isJustRead,
      replan: () => plan(planned.request),
      dispatch: (event) => {
        if (own === effects) dispatch(event);
      },
      signal: shutdown.signal,
    });
    effects = own;
    applyAdvance(createInitialActionState(planned));
  }

  /** Returns whether the check has expired, or newer live data now blocks or removes the step. */
  function isOutdated({ plan: { request, steps }, at }: ActionState): boolean {
    if (now() - askedAt >= limits.question) return true;
    const step = plan(request).steps.find(({ key }) => key === steps[at]?.key);
    return step === undefined || step.blocked.length > 0;
  }

  function findStartBlocker(request: ActionRequest, planned: ActionPlan): string | null {
    if (shutdown.signal.aborted) return 'talos-tui is quitting';
    if (state !== null && (!state.isOver || isActionInProgress(state)))
      return `${state.plan.title} is still in progress`;
    const { readOnly, roles } = cluster.getState();
    const forbidden = findPermissionBlocker({ readOnly, roles }, guardedCommandByKind[request.kind]);
    if (forbidden !== null) return forbidden;
    if (planned.steps.length === 0) return 'nothing is selected';
    const busy = planned.steps.map(findBusyReason);
    return busy.find((reason) => reason !== null) ?? null;
  }

  return {
    getState: () => state,
    subscribe(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    plan,
    begin(request, isJustRead = false) {
      const planned = plan(request);
      const reason = findStartBlocker(request, planned);
      if (reason === null) startWithPlan(planned, isJustRead);
      return reason;
    },
    confirm(ticket, typed) {
      if (state === null || ticket !== state.ticket) return false;
      const step = state.plan.steps[state.at];
      if (state.progress[state.at]?.state !== 'confirming' || typed !== step?.word) return false;
      if (isOutdated(state)) {
        dispatch({ type: 'outdated', ticket });
        return false;
      }
      dispatch({ type: 'confirmed', ticket, typed });
      return true;
    },
    retry: () => dispatch({ type: 'retried' }),
    skip: () => dispatch({ type: 'skipped' }),
    close() {
      dispatch({ type: 'closed' });
      if (state !== null && !isActionInProgress(state)) set(null);
    },
    stop: () => shutdown.abort(),
  };
}
