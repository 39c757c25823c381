import { getBootTime } from '../../../domain/cluster/status/transitions.ts';
import { isDownAfterTask } from '../../../domain/run/kinds.ts';
import { isAwaitingLease } from '../../../domain/run/machine/lease.ts';
import { getTaskAt } from '../../../domain/run/machine/transitions.ts';
import {
  type ClusterObservation,
  listDisturbances,
  observeCluster,
} from '../../../domain/run/preflight/disturbances.ts';
import { isQuorumLossAccepted } from '../../../domain/run/preflight/etcd.ts';
import type { KeyedReason } from '../../../domain/run/stop/reasons.ts';
import type { RunState } from '../../../domain/run/types.ts';
import { isEmptied } from '../../../domain/run/undo/undo-state.ts';
import type { ClusterState } from '../../cluster.ts';
import { selectEtcd, selectNodes } from '../../selectors.ts';
import type { HandlerOptions } from '../effect-handlers.ts';

type ObservedNodeState = ClusterObservation['nodes'][string];

const emptyObservation: ClusterObservation = { nodes: {}, voters: null };

function withLastKnownValues(before: ObservedNodeState | undefined, now: ObservedNodeState): ObservedNodeState {
  return {
    ...now,
    stage: now.stage ?? before?.stage ?? null,
    bootMarker: now.bootMarker ?? before?.bootMarker ?? null,
    cordoned: now.cordoned ?? before?.cordoned ?? null,
  };
}

/**
 * Advances the baseline to the current values, except for those that count as a disturbance. These keep the old
 * baseline until they recover. `activeAddress` is the node that the run is working on, or null.
 */
function getNextBaseline(
  baseline: ClusterObservation,
  now: ClusterObservation,
  activeAddress: string | null,
): ClusterObservation {
  const disturbs = (before: Partial<ClusterObservation>, after: Partial<ClusterObservation>): boolean =>
    listDisturbances({ ...emptyObservation, ...before }, { ...emptyObservation, ...after }, activeAddress).length > 0;
  const nodes = Object.entries(now.nodes).map(([address, node]) => {
    const before = baseline.nodes[address];
    const isDisturbed =
      before !== undefined && disturbs({ nodes: { [address]: before } }, { nodes: { [address]: node } });
    return [address, isDisturbed ? before : withLastKnownValues(before, node)] as const;
  });
  const isQuorumDisturbed = disturbs({ voters: baseline.voters }, { voters: now.voters });
  return {
    nodes: Object.fromEntries(nodes),
    voters: isQuorumDisturbed ? baseline.voters : (now.voters ?? baseline.voters),
  };
}

/** Resets the baseline of a node that the run has finished with to its current state. */
function withNodeBaseline(baseline: ClusterObservation, now: ClusterObservation, address: string): ClusterObservation {
  const node = now.nodes[address];
  return node ? { ...baseline, nodes: { ...baseline.nodes, [address]: node } } : baseline;
}

const debounceMs = 250;

/** After no node could be reached, evaluation waits this long so that every node has been read again. */
const reconnectGraceMs = 30_000;

/** This is expected if the run reboots the only endpoint, and then says nothing about the health of the other nodes. */
function isClusterUnreachable({ nodes, accessFailure }: ClusterState): boolean {
  return accessFailure !== null || selectNodes(nodes).every(({ contact }) => contact.state !== 'answering');
}

/** Returns the node that the run is working on, or null. Changes on that node are never disturbances. */
function getActiveNodeAddress({ phase, at, plan, action }: RunState): string | null {
  // The node also counts as active during a trial, because the trial configuration may cut it off at any time.
  const isActive = phase === 'working' || phase === 'failed' || action === 'keep';
  return isActive ? (plan.nodes[at]?.address ?? null) : null;
}

/** Lists the nodes that the run has shut down or wiped. Their state does not matter. */
function listNodesTakenOffline({ plan, nodes }: RunState): readonly string[] {
  const touched = plan.nodes.flatMap(({ address }, index) =>
    (nodes[index]?.starts ?? 0) > 0 ? [[address, isDownAfterTask(getTaskAt(plan, index))] as const] : [],
  );
  // If a node has several steps, the last one counts.
  return [...new Map(touched)].flatMap(([address, isAway]) => (isAway ? [address] : []));
}

/** Lists a node's boot markers from before and after each of its steps. */
function listRunBootMarkers({ plan, nodes }: RunState, address: string): readonly (string | null)[] {
  const own = nodes.filter((_, index) => plan.nodes[index]?.address === address);
  return own.flatMap(({ before, observation }) => [before?.bootMarker ?? null, observation?.bootMarker ?? null]);
}

/**
 * Hides the changes that the run causes on purpose. Nodes that it took offline always appear unresponsive, and the
 * reboots that it caused are ignored, even if they are noticed late.
 */
function withoutExpectedChanges(observation: ClusterObservation, run: RunState): ClusterObservation {
  const away = listNodesTakenOffline(run);
  const voters = isQuorumLossAccepted(run) ? null : observation.voters;
  const nodes = Object.entries(observation.nodes).map(([address, { bootMarker, ...node }]) => {
    const isOwnBoot = bootMarker !== null && listRunBootMarkers(run, address).includes(bootMarker);
    const cordoned = isEmptied(run, { address }) ? null : node.cordoned;
    const expected = { ...node, cordoned, bootMarker: isOwnBoot ? 'of the run' : bootMarker };
    return [address, away.includes(address) ? { ...expected, isSilent: true, stage: null } : expected] as const;
  });
  return { ...observation, nodes: Object.fromEntries(nodes), voters };
}

/** A boot that began while another run held the lease is that run's, even if it is noticed later. */
function withoutBootsBefore(until: number, observation: ClusterObservation, state: ClusterState): ClusterObservation {
  const nodes = Object.entries(observation.nodes).map(([address, node]) => {
    const record = state.nodes.byId[address];
    const bootedAt = record ? getBootTime(record) : null;
    return [address, bootedAt !== null && bootedAt < until ? { ...node, bootMarker: null } : node] as const;
  });
  return { ...observation, nodes: Object.fromEntries(nodes) };
}

/**
 * Reports each disturbance once, and again only if it clears and returns. Changes on the active node are ignored,
 * as is an unreachable cluster during that node's step. Continuing after a pause accepts the cluster as it is.
 * Returns a function that ends the watch.
 */
export function watchForDisturbances(
  { cluster }: Pick<HandlerOptions, 'cluster'>,
  current: () => RunState,
  onDisturbed: (reasons: readonly KeyedReason[]) => void,
): () => void {
  let leaseAwaitedAt = Number.NEGATIVE_INFINITY;
  const observation = (): ClusterObservation => {
    const state = cluster.getState();
    return withoutExpectedChanges(observeCluster(selectNodes(state.nodes), selectEtcd(state)), current());
  };
  let baseline = observation();
  let reported: ReadonlySet<string> = new Set();
  let isPaused = current().phase === 'paused';
  let lastActive = getActiveNodeAddress(current());
  let timer: NodeJS.Timeout | null = null;
  let unreachableAt = Number.NEGATIVE_INFINITY;

  /** Returns how long to wait before observations of the other nodes can be trusted. */
  function getRemainingGraceMs(): number {
    if (getActiveNodeAddress(current()) === null) return 0;
    if (isClusterUnreachable(cluster.getState())) unreachableAt = Date.now();
    return Math.max(0, unreachableAt + reconnectGraceMs - Date.now());
  }

  function evaluate(): void {
    const wait = getRemainingGraceMs();
    timer = wait > 0 ? setTimeout(evaluate, wait) : null;
    if (wait > 0) return;
    const now = observation();
    const state = current();
    const active = getActiveNodeAddress(state);
    const isContinued = isPaused && state.phase !== 'paused';
    if (isContinued) baseline = now;
    else if (lastActive !== null && lastActive !== active) baseline = withNodeBaseline(baseline, now, lastActive);
    isPaused = state.phase === 'paused';
    lastActive = active;
    baseline = withoutExpectedChanges(baseline, state);
    if (isAwaitingLease(state)) leaseAwaitedAt = Date.now();
    const reasons = listDisturbances(baseline, withoutBootsBefore(leaseAwaitedAt, now, cluster.getState()), active);
    baseline = getNextBaseline(baseline, now, active);
    const fresh = reasons.filter(({ key }) => !reported.has(key));
    reported = new Set(reasons.map(({ key }) => key));
    if (fresh.length > 0) onDisturbed(fresh);
  }

  const unsubscribe = cluster.subscribe((_, before) => {
    if (isClusterUnreachable(before)) unreachableAt = Date.now();
    timer ??= setTimeout(evaluate, debounceMs);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer ?? undefined);
  };
}
