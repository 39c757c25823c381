import { type Call, endpointInUse, endpointReachability, type Moment, reach, targets } from './call.ts';
import { nextLifeMoment } from './life.ts';
import { timeline } from './periods.ts';
import type { Scenario } from './scenario.ts';
import { serviceMoments } from './service-actions.ts';
import { worldAt } from './world.ts';
import type { World } from './world-state.ts';

export const streamPollIntervalMs = 200;

/** A subscription lasts for one boot of the node. It is lost for good if the node reboots or goes offline. */
export interface Subscription {
  readonly target: string;
  /** This is null if the node was never reached. */
  readonly bootedAt: number | null;
  /** This is null while the node is healthy. `at` is when the error is reported, in ms since the epoch. */
  readonly loss: { readonly at: number; readonly error: string } | null;
}

/** The callbacks that a stream invokes on each poll. */
export interface StreamReader {
  /** Reads a healthy node's output after `from`, up to and including `to`. `world` dates from the last change. */
  readonly read: (subscription: Subscription, world: World, from: number, to: number) => Promise<void> | void;
  /** This is called once for each node that fails. */
  readonly lost: (error: string, target: string) => void;
  /** Returns whether the connection should break spontaneously now. The last read is then incomplete. */
  readonly isCut?: (world: World, now: number) => boolean;
}

/** A stream ends on a signal, when its last node is lost, or when the connection to the endpoint breaks. */
export type StreamEnding = 'signal' | 'last node' | 'endpoint';

export const signalNotice = 'Signal received, aborting, press Ctrl+C once again to abort immediately...\n';

export const brokenStream = 'rpc error: code = Unavailable desc = error reading from server: EOF';

/** Caches the result of `build` for each node until the world changes. */
export function remember<T>(
  build: (world: World, subscription: Subscription) => T,
): (subscription: Subscription, world: World) => T {
  const built = new Map<string, { readonly world: World; readonly value: T }>();
  return (subscription, world) => {
    const { target } = subscription;
    const known = built.get(target);
    if (known?.world === world) return known.value;
    const value = build(world, subscription);
    built.set(target, { world, value });
    return value;
  };
}

/** Unreachable nodes get a subscription too, which is marked as lost from the start. */
export function subscribe(call: Call): readonly Subscription[] {
  return targets(call).map((target) => {
    const state = reach(call.world, target);
    if (!('error' in state)) return { target, bootedAt: state.bootedAt, loss: null };
    return lose(call, call.world, { target, bootedAt: null, loss: null }, state.error);
  });
}

function lose(call: Call, world: World, subscription: Subscription, error: string): Subscription {
  const state = world.byName.get(subscription.target);
  const delay = state?.reachability === 'blackholed' ? call.world.scenario.dialTimeout : 0;
  return { ...subscription, loss: { at: world.now + delay, error } };
}

/** Polls until a signal arrives or there is nothing left to follow. */
export async function follow(call: Call, opened: readonly Subscription[], reader: StreamReader): Promise<StreamEnding> {
  const endpoint = endpointInUse(call);
  const reported = new Set<string>();
  let subscriptions = opened;
  let view = firstView(call);
  for (;;) {
    reportLostNodes(subscriptions, view.now, reported, reader);
    if (reported.size === subscriptions.length) return 'last node';
    if (!(await call.pause(streamPollIntervalMs))) return 'signal';
    const before = view;
    view = nextView(before, call.look());
    const { world } = view;
    await readAll(subscriptions, reader, world, before.now, view.now);
    if (reader.isCut?.(world, view.now)) return 'endpoint';
    if (world === before.world) continue;
    if (endpoint !== null && endpointReachability(world, endpoint) !== 'answers') return 'endpoint';
    subscriptions = subscriptions.map((one) => checked(call, world, one));
  }
}

async function readAll(
  subscriptions: readonly Subscription[],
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
interface View extends Moment {
  readonly world: World;
  /** The next time that the cluster's responses change without a new action, in ms since the epoch. */
  readonly changesAt: number;
}

function firstView({ world, look }: Call): View {
  const { actions } = look();
  return { actions, now: world.now, world, changesAt: nextChange(world.scenario, actions, world.now) };
}

function nextView(view: View, { actions, now }: Moment): View {
  if (actions === view.actions && now < view.changesAt) return { ...view, now };
  const { scenario } = view.world;
  const world = worldAt(scenario, actions, now);
  return { actions, now, world, changesAt: nextChange(scenario, actions, now) };
}

function nextChange(scenario: Scenario, actions: Moment['actions'], after: number): number {
  const coming = [...timeline(scenario, actions).map(({ at }) => at), ...serviceMoments(actions)];
  return Math.min(nextLifeMoment(scenario, after), ...coming.filter((at) => at > after));
}

function checked(call: Call, world: World, subscription: Subscription): Subscription {
  if (subscription.loss) return subscription;
  const state = reach(world, subscription.target);
  if ('error' in state) return lose(call, world, subscription, state.error);
  const hasRebooted = state.bootedAt !== subscription.bootedAt;
  return hasRebooted ? lose(call, world, subscription, brokenStream) : subscription;
}

function reportLostNodes(
  subscriptions: readonly Subscription[],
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
