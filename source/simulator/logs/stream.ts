import {
  type ActionLogSnapshot,
  connectToNode,
  findRespondingEndpoint,
  getEndpointReachability,
  getTargetNodes,
  type TalosctlCall,
} from '../call.ts';
import { listHealthChangeTimes, listHealthTimeouts } from '../cluster/health-timeouts.ts';
import { buildEventTimeline } from '../cluster/periods.ts';
import type { Scenario } from '../cluster/scenario.ts';
import { getWorldAt } from '../cluster/world.ts';
import type { World } from '../cluster/world-state.ts';
import { listServiceSettleTimes } from '../machine/service-actions.ts';
import { getNextRestartChangeTime } from '../machine/service-restarts.ts';

export const streamPollIntervalMs = 200;

/** A subscription lasts for one boot of the node. It is lost for good if the node reboots or goes offline. */
export interface NodeSubscription {
  readonly target: string;
  /** Null if the node was never reached. */
  readonly bootedAt: number | null;
  /** Null while the node is healthy. `at` is when the error is reported, in ms since the epoch. */
  readonly loss: { readonly at: number; readonly error: string } | null;
}

export interface StreamReader {
  /** Reads a healthy node's output after `from`, up to and including `to`. `world` is rebuilt only on a change. */
  readonly read: (subscription: NodeSubscription, world: World, from: number, to: number) => Promise<void> | void;
  /** Called once for each node that fails. */
  readonly lost: (error: string, target: string) => void;
  /** Returns whether the node has ended its stream without an error, as it does when a followed file is removed. */
  readonly hasEnded?: (subscription: NodeSubscription, world: World) => boolean;
  /** Returns whether to simulate a broken connection now, which leaves the last read incomplete. */
  readonly isCut?: (world: World, now: number) => boolean;
}

/** A stream ends on a signal, when its last node is lost, or when the connection to the endpoint breaks. */
export type StreamEnding = 'signal' | 'last node' | 'endpoint';

export const signalMessage = 'Signal received, aborting, press Ctrl+C once again to abort immediately...\n';

export const brokenStreamMessage = 'rpc error: code = Unavailable desc = error reading from server: EOF';

/** Caches the result of `build` for each node until the world changes. */
export function memoizePerNode<T>(
  build: (world: World, subscription: NodeSubscription) => T,
): (subscription: NodeSubscription, world: World) => T {
  const cache = new Map<string, { readonly world: World; readonly value: T }>();
  return (subscription, world) => {
    const { target } = subscription;
    const cached = cache.get(target);
    if (cached?.world === world) return cached.value;
    const value = build(world, subscription);
    cache.set(target, { world, value });
    return value;
  };
}

/** Unreachable nodes get a subscription too, which is marked as lost from the start. */
export function subscribeToNodes(call: TalosctlCall): readonly NodeSubscription[] {
  return getTargetNodes(call).map((target) => {
    const state = connectToNode(call.world, target);
    if (!('problem' in state)) return { target, bootedAt: state.bootedAt, loss: null };
    return markSubscriptionLost(call, call.world, { target, bootedAt: null, loss: null }, state.problem);
  });
}

function markSubscriptionLost(
  call: TalosctlCall,
  world: World,
  subscription: NodeSubscription,
  error: string,
): NodeSubscription {
  const state = world.byName.get(subscription.target);
  const delay = state?.reachability === 'blackholed' ? call.world.scenario.dialTimeout : 0;
  return { ...subscription, loss: { at: world.now + delay, error } };
}

/** Polls until a signal arrives or there is nothing left to follow. */
export async function followStream(
  call: TalosctlCall,
  opened: readonly NodeSubscription[],
  reader: StreamReader,
): Promise<StreamEnding> {
  const endpoint = findRespondingEndpoint(call);
  const reported = new Set<string>();
  let subscriptions = opened;
  let snapshot = createInitialSnapshot(call);
  for (;;) {
    reportLostNodes(subscriptions, snapshot.now, reported, reader);
    if (reported.size === subscriptions.length) return 'last node';
    if (!(await call.pause(streamPollIntervalMs))) return 'signal';
    const before = snapshot;
    snapshot = advanceSnapshot(before, call.readActionLog());
    const { world } = snapshot;
    await readSubscriptions(subscriptions, reader, world, before.now, snapshot.now);
    if (reader.isCut?.(world, snapshot.now)) return 'endpoint';
    if (world === before.world) continue;
    if (endpoint !== null && getEndpointReachability(world, endpoint) !== 'answers') return 'endpoint';
    subscriptions = subscriptions.map((subscription) => revalidateSubscription(call, world, subscription));
    if (subscriptions.every((subscription) => !subscription.loss && reader.hasEnded?.(subscription, world)))
      return 'last node';
  }
}

async function readSubscriptions(
  subscriptions: readonly NodeSubscription[],
  reader: StreamReader,
  world: World,
  from: number,
  to: number,
): Promise<void> {
  for (const subscription of subscriptions.filter(({ loss }) => !loss)) {
    const reading = reader.read(subscription, world, from, to);
    // Most reads are synchronous, and awaiting each would be slow for 500 nodes read five times a second.
    if (reading) await reading;
  }
}

/** The state at a stream's last poll. The world is rebuilt only if something in it may have changed. */
interface WorldSnapshot extends ActionLogSnapshot {
  readonly world: World;
  /** The next time that the cluster's responses change without a new action, in ms since the epoch. */
  readonly changesAt: number;
}

function createInitialSnapshot({ world, readActionLog }: TalosctlCall): WorldSnapshot {
  const { actions } = readActionLog();
  return { actions, now: world.now, world, changesAt: findNextChangeTime(world.scenario, actions, world.now) };
}

function advanceSnapshot(snapshot: WorldSnapshot, { actions, now }: ActionLogSnapshot): WorldSnapshot {
  if (actions === snapshot.actions && now < snapshot.changesAt) return { ...snapshot, now };
  const { scenario } = snapshot.world;
  const world = getWorldAt(scenario, actions, now);
  return { actions, now, world, changesAt: findNextChangeTime(scenario, actions, now) };
}

function findNextChangeTime(scenario: Scenario, actions: ActionLogSnapshot['actions'], after: number): number {
  const coming = [
    ...buildEventTimeline(scenario, actions).map(({ at }) => at),
    ...listServiceSettleTimes(actions),
    ...listHealthChangeTimes(listHealthTimeouts(actions)),
  ];
  return Math.min(getNextRestartChangeTime(scenario, after), ...coming.filter((at) => at > after));
}

function revalidateSubscription(call: TalosctlCall, world: World, subscription: NodeSubscription): NodeSubscription {
  if (subscription.loss) return subscription;
  const state = connectToNode(world, subscription.target);
  if ('problem' in state) return markSubscriptionLost(call, world, subscription, state.problem);
  const hasRebooted = state.bootedAt !== subscription.bootedAt;
  return hasRebooted ? markSubscriptionLost(call, world, subscription, brokenStreamMessage) : subscription;
}

function reportLostNodes(
  subscriptions: readonly NodeSubscription[],
  now: number,
  reported: Set<string>,
  reader: StreamReader,
): void {
  for (const { target, loss } of subscriptions) {
    if (!loss || loss.at > now || reported.has(target)) continue;
    reported.add(target);
    reader.lost(loss.error, target);
  }
}
