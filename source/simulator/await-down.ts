import { type Call, dialEndpoint, lookedAgain, passTime, reach, targets } from './call.ts';
import { lastPhase } from './down-lines.ts';
import { holds } from './faults.ts';
import { signalNotice } from './stream.ts';
import type { NodeState } from './world-state.ts';

/** What talosctl writes while it waits for what a node is doing. */
export interface Tracker {
  readonly say: (lines: readonly string[]) => void;
  /** Whether its time is over. */
  readonly over: () => boolean;
  /** Says that a signal came. */
  readonly ended: () => 'ended';
}

/** In ms: talosctl's own limit. */
const limit = 1_800_000;

/**
 * Begins to wait for a node, and says so.
 *
 * @param since - when the node was asked, in ms since the epoch.
 */
export function tracker(call: Call, target: string, since: number): Tracker {
  const say = (lines: readonly string[]) => call.stderr(lines.map((line) => `"${target}": ${line}\n`).join(''));
  const timeout = (call.line.timeout ?? limit) * call.world.scenario.pace;
  say(['waiting for actor ID', `actor ID: ${crypto.randomUUID()}`]);
  return {
    say,
    over: () => call.look().now - since >= timeout,
    ended: () => {
      call.stderr(signalNotice.repeat(2));
      return 'ended';
    },
  };
}

/** The node as the call began. */
export function reachedBefore({ world }: Call, target: string): NodeState {
  const state = world.byName.get(target);
  if (!state) throw new Error(`${target} was reached before`);
  return state;
}

/** How a machine goes down. */
interface WayDown {
  /** When it was asked, in ms since the epoch. */
  readonly at: number;
  /** In ms: until it is away. */
  readonly takes: number;
  readonly lines: readonly (readonly string[])[];
  /** `hangs`: it never comes to the last line. Else the words with which it ends in the last group. */
  readonly ending: 'down' | 'hangs' | readonly string[];
  /** In ms: how often is asked whether it is back; null where nobody waits for that. */
  readonly backEvery: number | null;
}

/** Follows a shutdown or a reset, as talosctl does; false when it has failed, its time is over or a signal came. */
export async function awaitDown(call: Call, target: string, way: WayDown): Promise<boolean> {
  const track = tracker(call, target, way.at);
  const { say, over, ended } = track;
  const step = Math.ceil(way.takes / (way.lines.length + 1));
  const reached = way.ending === 'hangs' ? way.lines.slice(0, -1) : way.lines;
  for (const lines of reached) {
    say(lines);
    if (!(await call.pause(step))) return ended() !== 'ended';
  }
  if (typeof way.ending !== 'string') {
    say(way.ending);
    return false;
  }
  while (way.ending === 'hangs') {
    if (over()) return false;
    if (!(await passTime(call, 1000))) return ended() !== 'ended';
  }
  say([lastPhase, 'events check condition met']);
  return way.backEvery === null || isBack(call, target, way.backEvery, track);
}

/** talosctl asks without a certificate, for the maintenance mode, and else whether the boot is another one. */
async function isBack(call: Call, target: string, every: number, { say, over }: Tracker): Promise<boolean> {
  const before = call.world.byName.get(target)?.bootedAt;
  for (;;) {
    if (!(await call.pause(every))) {
      call.stderr(signalNotice);
      return false;
    }
    const now = lookedAgain(call);
    const state = reach(now.world, target);
    const isWaiting = now.world.byName.get(target)?.reachability === 'maintenance';
    const hasBooted = !('error' in state) && state.bootedAt !== before && (await dialEndpoint(now)) === null;
    if (isWaiting || hasBooted) {
      say(['post check passed']);
      return true;
    }
    if (over()) return false;
    say(['unavailable, retrying...']);
  }
}

/** How many characters of a reboot are still written. */
const kept = 1200;

/** With the fault, what talosctl writes breaks off in the middle of a line while the node goes down. It goes on unheard. */
export function withCut(call: Call): Call {
  const address = call.world.byName.get(targets(call)[0] ?? '')?.node.address ?? '';
  if (!holds(call.world.faults, 'upgrade-output-cut', address)) return call;
  let left = Number.POSITIVE_INFINITY;
  return {
    ...call,
    stderr(text) {
      if (text.includes('waiting for actor ID')) left = kept;
      call.stderr(text.slice(0, left));
      left = Math.max(0, left - text.length);
    },
  };
}
