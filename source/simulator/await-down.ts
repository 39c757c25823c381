import { type Call, dialEndpoint, passTime, reach, targets, withCurrentWorld } from './call.ts';
import { lastPhase } from './down-lines.ts';
import { holds } from './faults.ts';
import { signalNotice } from './stream.ts';
import type { NodeState } from './world-state.ts';

/** Prints talosctl's progress lines while it waits for a node. */
export interface Tracker {
  readonly say: (lines: readonly string[]) => void;
  /** Returns whether the timeout has expired. */
  readonly over: () => boolean;
  /** Prints talosctl's notice that a signal was received. */
  readonly ended: () => 'ended';
}

/** This is talosctl's own default. */
const limit = 1_800_000;

/** Prints the first lines of a wait. @param since - when the request was sent, in ms since the epoch */
export function tracker(call: Call, target: string, since: number): Tracker {
  const print = (lines: readonly string[]) => call.stderr(lines.map((line) => `"${target}": ${line}\n`).join(''));
  const timeout = (call.line.timeout ?? limit) * call.world.scenario.pace;
  print(['waiting for actor ID', `actor ID: ${crypto.randomUUID()}`]);
  return {
    say: print,
    over: () => call.look().now - since >= timeout,
    ended: () => {
      call.stderr(signalNotice.repeat(2));
      return 'ended';
    },
  };
}

/** Returns the node's state as it was when the call started. */
export function reachedBefore({ world }: Call, target: string): NodeState {
  const state = world.byName.get(target);
  if (!state) throw new Error(`${target} was reached before`);
  return state;
}

interface ShutdownSequence {
  /** This is when the request was sent, in ms since the epoch. */
  readonly at: number;
  /** This is how long the machine takes to go down, in ms. */
  readonly takes: number;
  readonly lines: readonly (readonly string[])[];
  /** With `hangs`, the last group of lines is never reached. A list holds the final lines of a failure. */
  readonly ending: 'down' | 'hangs' | readonly string[];
  /** This is null if talosctl does not wait for the machine to come back. */
  readonly returnPollIntervalMs: number | null;
}

/** Follows a shutdown or reset as talosctl does. Returns false on failure, timeout or a signal. */
export async function awaitDown(call: Call, target: string, sequence: ShutdownSequence): Promise<boolean> {
  const track = tracker(call, target, sequence.at);
  const { say: print, over, ended } = track;
  const step = Math.ceil(sequence.takes / (sequence.lines.length + 1));
  const reached = sequence.ending === 'hangs' ? sequence.lines.slice(0, -1) : sequence.lines;
  for (const lines of reached) {
    print(lines);
    if (!(await call.pause(step))) return ended() !== 'ended';
  }
  if (typeof sequence.ending !== 'string') {
    print(sequence.ending);
    return false;
  }
  while (sequence.ending === 'hangs') {
    if (over()) return false;
    if (!(await passTime(call, 1000))) return ended() !== 'ended';
  }
  print([lastPhase, 'events check condition met']);
  return sequence.returnPollIntervalMs === null || isBack(call, target, sequence.returnPollIntervalMs, track);
}

/** talosctl first probes for maintenance mode without a certificate, and otherwise checks for a new boot. */
async function isBack(call: Call, target: string, every: number, { say: print, over }: Tracker): Promise<boolean> {
  const before = call.world.byName.get(target)?.bootedAt;
  for (;;) {
    if (!(await call.pause(every))) {
      call.stderr(signalNotice);
      return false;
    }
    const now = withCurrentWorld(call);
    const state = reach(now.world, target);
    const isWaiting = now.world.byName.get(target)?.reachability === 'maintenance';
    const hasBooted = !('error' in state) && state.bootedAt !== before && (await dialEndpoint(now)) === null;
    if (isWaiting || hasBooted) {
      print(['post check passed']);
      return true;
    }
    if (over()) return false;
    print(['unavailable, retrying...']);
  }
}

/** This many characters of the reboot output are printed before the cut. */
const kept = 1200;

/** With the fault, talosctl's output stops mid-line while the node goes down. The command continues silently. */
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
