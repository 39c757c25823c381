import { toCanonicalHost } from '../../domain/base/address.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { isSilentFailure } from '../../domain/cluster/inventory/endpoint-failure.ts';
import { findSoleControlPlane } from '../../domain/cluster/status/planned-outage.ts';
import type { ReadPace } from '../../talosctl/read-pace.ts';
import type { Reading } from '../../talosctl/reading.ts';
import type { ClusterState, LinkOutage } from '../cluster.ts';
import { isLinkDown } from '../link-loss.ts';
import { abortableDelay } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { findEndpointNode } from './balancer.ts';
import type { FailoverChannel } from './channel.ts';

// A lost link is observed once (`state/reader/link-watch.ts`), and every screen reads `selectLinkLoss`. A jump host is
// lost from its first failure until it is up. Otherwise, if a call is overdue and nothing has arrived for three
// timeouts, every endpoint is asked for its version. After five (25 s on a quick cluster), the link is lost until the
// next response. Silence does not count while the only control plane restarts or is in a run.

/** Records in the store that nothing gets through: the jump host is lost, or every endpoint is silent. */
export interface LinkWatch {
  start(): void;
  /** Returns false if the link is down, and this reading does not show that it is back. */
  noteResponse(reading: Reading<unknown>): boolean;
  /** Whether the link is up, and something has come over it since this time on the monotonic clock. */
  hasWorkedSince(time: number): boolean;
  /** Asks the endpoints, and resolves to whether anything responds in time. Concurrent callers share the requests. */
  test(): Promise<boolean>;
  getPendingTest(): Promise<boolean> | undefined;
  /** Whether the silence of a node counts only while something else responds. */
  needsProof(): boolean;
  /** A stream's output or a run's own read shows that the link works. It ends no outage, as most values stay old. */
  noteOutput(): void;
  setRunActive(isActive: boolean): void;
  stop(): void;
}

interface LinkWatchOptions {
  readonly store: ClusterStore;
  readonly pace: Pick<ReadPace, 'patienceMs' | 'overdueMs' | 'listRecentCalls'>;
  readonly channel: Pick<FailoverChannel, 'readFact'>;
}

const checkIntervalMs = 1000;
const secondProbeDelayMs = 700;
const ageStepMs = 10_000;
/** Silence is counted in timeouts of a read, which are 5 s on a quick cluster and grow with the latency. */
const timeoutsBeforeProbe = 3;
const timeoutsBeforeLoss = 5;

/** talosctl makes up timeouts and broken connections itself, in the same words as an endpoint that relays them. */
export function hasCrossedLink({ values, errors, endpointAnswered, endpointFailure }: Reading<unknown>): boolean {
  if (values.size > 0) return true;
  if (!endpointAnswered || endpointFailure) return false;
  return [...errors.values()].some(
    (error) => error.kind === 'refused' || error.kind === 'no-route' || (error.isFromNode && !isSilentFailure(error)),
  );
}

/** A call that has failed in part may have printed the rest long before it ended, so it only vouches for its start. */
const getResponseTime = ({ errors, durationMs }: Reading<unknown>): number =>
  performance.now() - (errors.size > 0 ? durationMs : 0);

/** Nothing else could respond in its place. */
const hasOnlyOneMachine = (state: ClusterState): boolean =>
  state.nodes.ids.length === 1 && state.endpoints.every((endpoint) => findEndpointNode(state, endpoint));

/** Nothing can respond while the only control plane reboots, and it may go down before it has said so. */
function isSilenceExpected({ nodes }: ClusterState, isRunActive: boolean): boolean {
  const only = findSoleControlPlane(selectNodes(nodes));
  if (!only) return false;
  return isRunActive || getLastValue(only.facts.machineStatus)?.stage !== 'running';
}

/** The channel reports any response. */
function probeEndpoints(
  { store, channel, pace }: LinkWatchOptions,
  endpoints: readonly string[],
  signal: AbortSignal,
): void {
  const state = store.getState();
  const timeoutMs = timeoutsBeforeProbe * pace.patienceMs();
  const byLastResponse = state.nodes.ids.toSorted((a, b) => (state.answeredAt[b] ?? 0) - (state.answeredAt[a] ?? 0));
  for (const endpoint of endpoints) {
    const own = findEndpointNode(state, endpoint);
    // An endpoint that is no listed node is either a machine that `--nodes` left out, or a load balancer.
    const addresses = own ? [own.address] : [toCanonicalHost(endpoint), ...byLastResponse.slice(0, 1)];
    for (const address of addresses)
      void channel.readFact('version', [address], { endpoint, timeoutMs, signal, priority: 'guard' });
  }
}

/** One dead endpoint is no lost link, so the others are asked too, unless the first responds quickly. */
async function probeEndpointsInTurn(options: LinkWatchOptions, signal: AbortSignal): Promise<void> {
  const state = options.store.getState();
  const first = state.endpoints.find((endpoint) => findEndpointNode(state, endpoint)?.contact.state === 'answering');
  if (first !== undefined) {
    probeEndpoints(options, [first], signal);
    await abortableDelay(secondProbeDelayMs, signal);
  }
  const others = state.endpoints.filter((endpoint) => endpoint !== first);
  if (!signal.aborted) probeEndpoints(options, others, signal);
}

export function createLinkWatch(options: LinkWatchOptions): LinkWatch {
  const { store, pace } = options;
  /** These times are on the monotonic clock. */
  let heardAt: number | null = null;
  let probedAt: number | null = null;
  let downAt: number | null = null;
  let pendingTest: { readonly startedAt: number; readonly result: PromiseWithResolvers<boolean> } | null = null;
  let isRunActive = false;
  const stopped = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let unsubscribe = (): void => {};

  const setOutage = (linkOutage: LinkOutage | undefined): void =>
    updateStore(store, (state) => (state.linkOutage === linkOutage ? state : { ...state, linkOutage }));

  function noteOutput(at = performance.now()): void {
    if (heardAt !== null && at < heardAt) return;
    heardAt = at;
    if (probedAt !== null && at >= probedAt) probedAt = null;
    if (pendingTest && at >= pendingTest.startedAt) pendingTest.result.resolve(true);
  }

  function test(): Promise<boolean> {
    if (pendingTest) return pendingTest.result.promise;
    const result = Promise.withResolvers<boolean>();
    const ended = new AbortController();
    const deadline = setTimeout(() => result.resolve(false), pace.patienceMs());
    pendingTest = { startedAt: performance.now(), result };
    void result.promise.then(() => {
      pendingTest = null;
      clearTimeout(deadline);
      ended.abort();
    });
    void probeEndpointsInTurn(options, ended.signal);
    return result.promise;
  }

  function followJumpHost({ jump, linkOutage }: ClusterState): void {
    if (jump?.state.kind === 'lost' && jump.state.failure !== linkOutage?.jumpFailure) {
      setOutage({ jumpFailure: jump.state.failure, checkedAt: Date.now() });
    } else if (jump?.state.kind === 'up' && linkOutage?.jumpFailure) {
      if (heardAt !== null) noteOutput();
      setOutage(undefined);
    }
  }

  function checkSilence({ accessFailure, endpoints }: ClusterState, since: number): void {
    const now = performance.now();
    const patienceMs = pace.patienceMs();
    if (now - since < timeoutsBeforeProbe * patienceMs) return;
    const isLost = accessFailure
      ? isSilentFailure(accessFailure)
      : probedAt !== null && now - probedAt >= patienceMs && now - since >= timeoutsBeforeLoss * patienceMs;
    if (isLost) setOutage({ jumpFailure: null, checkedAt: Date.now() });
    if (accessFailure || probedAt !== null) return;
    // Silence means nothing unless a call is overdue, so an idle cluster gets no probes.
    const overdueMs = pace.overdueMs({ command: [], nodes: [] });
    if (!pace.listRecentCalls().some(({ at, isStream }) => !isStream && at > since && now - at >= overdueMs)) return;
    probedAt = now;
    probeEndpoints(options, endpoints, stopped.signal);
  }

  function check(): void {
    const state = store.getState();
    const { linkOutage, accessFailure } = state;
    // An endpoint that refuses us has responded.
    if (linkOutage && !linkOutage.jumpFailure && accessFailure?.kind === 'certificate') setOutage(undefined);
    else if (linkOutage) {
      if (Math.abs(Date.now() - linkOutage.checkedAt) >= ageStepMs) setOutage({ ...linkOutage, checkedAt: Date.now() });
    } else if (heardAt !== null && !isSilenceExpected(state, isRunActive)) checkSilence(state, heardAt);
  }

  return {
    start() {
      timer = setInterval(check, checkIntervalMs);
      unsubscribe = store.subscribe(() => {
        followJumpHost(store.getState());
        downAt = isLinkDown(store.getState()) ? (downAt ?? performance.now()) : null;
      });
    },
    noteOutput: () => noteOutput(),
    noteResponse(reading) {
      if (!hasCrossedLink(reading)) return downAt === null;
      const at = getResponseTime(reading);
      noteOutput(at);
      if (downAt !== null && at < downAt) return false;
      if (!store.getState().linkOutage?.jumpFailure) setOutage(undefined);
      return true;
    },
    hasWorkedSince: (time) => downAt === null && heardAt !== null && heardAt >= time,
    test,
    getPendingTest: () => pendingTest?.result.promise,
    needsProof() {
      const state = store.getState();
      if (timer === undefined || stopped.signal.aborted) return false;
      return state.linkOutage !== undefined || !(isSilenceExpected(state, isRunActive) || hasOnlyOneMachine(state));
    },
    setRunActive(isActive) {
      isRunActive = isActive;
    },
    stop() {
      clearInterval(timer);
      unsubscribe();
      stopped.abort();
      pendingTest?.result.resolve(false);
    },
  };
}
