import { toCanonicalHost } from '../../domain/base/address.ts';
import type { FailureKind } from '../../domain/base/failure.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import { findSoleControlPlane } from '../../domain/cluster/status/planned-outage.ts';
import type { ReadPace } from '../../talosctl/read-pace.ts';
import type { Reading } from '../../talosctl/reading.ts';
import type { ClusterState, LinkOutage } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { findEndpointNode } from './balancer.ts';
import type { FailoverChannel } from './channel.ts';

// A lost link is observed once (`state/feed/link-watch.ts`), and every screen reads `selectLinkLoss`. A jump host is
// lost from its first failure until it is up. Otherwise, if a call is overdue and nothing has arrived for three
// timeouts, every endpoint is asked for its version. After five (25 s on a quick cluster), the link is lost until the
// next response. Silence does not count while the only control plane restarts or is in a run.

/** Records in the store that nothing gets through: the jump host is lost, or every endpoint is silent. */
export interface LinkWatch {
  start(): void;
  noteResponse(reading: Reading<unknown>): void;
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
const ageStepMs = 10_000;
/** Silence is counted in timeouts of a read, which are 5 s on a quick cluster and grow with the latency. */
const timeoutsBeforeProbe = 3;
const timeoutsBeforeLoss = 5;
/** Any other failure, such as a refused connection, either came over the link or never used it. */
const silentFailureKinds: readonly FailureKind[] = ['timeout', 'no-route', 'unavailable', 'name'];

/** A handshake that timed out reads the same whether talosctl or the endpoint reports it. */
const hasCrossedLink = ({ values, errors }: Reading<unknown>): boolean =>
  values.size > 0 ||
  [...errors.values()].some(({ isFromNode, kind }) => isFromNode || kind === 'refused' || kind === 'no-route');

/** Nothing can respond while the only control plane reboots, and it may go down before it has said so. */
function isSilenceExpected({ nodes }: ClusterState, isRunActive: boolean): boolean {
  const only = findSoleControlPlane(selectNodes(nodes));
  if (!only) return false;
  return isRunActive || getLastValue(only.facts.machineStatus)?.stage !== 'running';
}

/** One dead endpoint is no lost link, so all are asked. The channel reports any response. */
function probeEndpoints({ store, channel, pace }: LinkWatchOptions): void {
  const state = store.getState();
  const timeoutMs = timeoutsBeforeProbe * pace.patienceMs();
  const byLastResponse = state.nodes.ids.toSorted((a, b) => (state.answeredAt[b] ?? 0) - (state.answeredAt[a] ?? 0));
  for (const endpoint of state.endpoints) {
    const own = findEndpointNode(state, endpoint);
    // An endpoint that is no listed node is either a machine that `--nodes` left out, or a load balancer.
    const addresses = own ? [own.address] : [toCanonicalHost(endpoint), ...byLastResponse.slice(0, 1)];
    for (const address of addresses)
      void channel.readFact('version', [address], { endpoint, timeoutMs, priority: 'guard' });
  }
}

export function createLinkWatch(options: LinkWatchOptions): LinkWatch {
  const { store, pace } = options;
  /** These times are on the monotonic clock. */
  let heardAt: number | null = null;
  let probedAt: number | null = null;
  let isRunActive = false;
  let timer: NodeJS.Timeout | undefined;
  let unsubscribe = (): void => {};

  const setOutage = (linkOutage: LinkOutage | undefined): void =>
    updateStore(store, (state) => (state.linkOutage === linkOutage ? state : { ...state, linkOutage }));

  function noteOutput(): void {
    heardAt = performance.now();
    probedAt = null;
  }

  function followJumpHost({ jump, linkOutage }: ClusterState): void {
    if (jump?.state.kind === 'lost' && jump.state.failure !== linkOutage?.jumpFailure) {
      setOutage({ jumpFailure: jump.state.failure, checkedAt: Date.now() });
    } else if (jump?.state.kind === 'up' && linkOutage?.jumpFailure) {
      if (heardAt !== null) noteOutput();
      setOutage(undefined);
    }
  }

  function checkSilence({ accessFailure }: ClusterState, since: number): void {
    const now = performance.now();
    const patienceMs = pace.patienceMs();
    if (now - since < timeoutsBeforeProbe * patienceMs) return;
    const isLost = accessFailure
      ? silentFailureKinds.includes(accessFailure.kind)
      : probedAt !== null && now - probedAt >= patienceMs && now - since >= timeoutsBeforeLoss * patienceMs;
    if (isLost) setOutage({ jumpFailure: null, checkedAt: Date.now() });
    if (accessFailure || probedAt !== null) return;
    // Silence means nothing unless a call is overdue, so an idle cluster gets no probes.
    const overdueMs = pace.overdueMs({ command: [], nodes: [] });
    if (!pace.listRecentCalls().some(({ at, isStream }) => !isStream && at > since && now - at >= overdueMs)) return;
    probedAt = now;
    probeEndpoints(options);
  }

  function check(): void {
    const state = store.getState();
    const { linkOutage } = state;
    if (linkOutage) {
      if (Math.abs(Date.now() - linkOutage.checkedAt) >= ageStepMs) setOutage({ ...linkOutage, checkedAt: Date.now() });
    } else if (heardAt !== null && !isSilenceExpected(state, isRunActive)) checkSilence(state, heardAt);
  }

  return {
    start() {
      timer = setInterval(check, checkIntervalMs);
      unsubscribe = store.subscribe(() => followJumpHost(store.getState()));
    },
    noteOutput,
    noteResponse(reading) {
      if (!hasCrossedLink(reading)) return;
      noteOutput();
      if (!store.getState().linkOutage?.jumpFailure) setOutage(undefined);
    },
    setRunActive(isActive) {
      isRunActive = isActive;
    },
    stop() {
      clearInterval(timer);
      unsubscribe();
    },
  };
}
