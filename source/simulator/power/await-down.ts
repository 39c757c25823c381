import {
  connectToNode,
  dialEndpoint,
  getTargetNodes,
  pauseScaled,
  type TalosctlCall,
  withCurrentWorld,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { finalPhaseLine } from '../logs/shutdown-lines.ts';
import { signalMessage } from '../logs/stream.ts';

/** Prints talosctl's progress lines while it waits for a node. */
export interface ProgressTracker {
  readonly print: (lines: readonly string[]) => void;
  /** Returns whether the timeout has expired. */
  readonly over: () => boolean;
  /** Prints talosctl's notice that a signal was received. */
  readonly ended: () => 'ended';
}

/** This is talosctl's own default. */
const defaultWaitTimeoutMs = 1_800_000;

/** Prints the first lines of a wait. @param since - when the request was sent, in ms since the epoch */
export function startProgressTracker(call: TalosctlCall, target: string, since: number): ProgressTracker {
  const print = (lines: readonly string[]) => call.stderr(lines.map((line) => `"${target}": ${line}\n`).join(''));
  const timeout = (call.line.timeout ?? defaultWaitTimeoutMs) * call.world.scenario.pace;
  print(['waiting for actor ID', `actor ID: ${crypto.randomUUID()}`]);
  return {
    print,
    over: () => call.readActionLog().now - since >= timeout,
    ended: () => {
      call.stderr(signalMessage.repeat(2));
      return 'ended';
    },
  };
}

export function getInitialNodeState({ world }: TalosctlCall, target: string): NodeState {
  const state = world.byName.get(target);
  if (!state) throw new Error(`${target} was reached before`);
  return state;
}

interface ShutdownSequence {
  /** When the request was sent, in ms since the epoch. */
  readonly at: number;
  /** How long the machine takes to go down, in ms. */
  readonly durationMs: number;
  readonly lines: readonly (readonly string[])[];
  /** `down`: the machine goes down. `hangs`: the last group of lines is never printed. An array: a failure's lines. */
  readonly ending: 'down' | 'hangs' | readonly string[];
  /** Null if talosctl does not wait for the machine to come back. */
  readonly returnPollIntervalMs: number | null;
}

/** Follows a shutdown or reset as talosctl does. Returns false on failure, timeout or a signal. */
export async function waitForNodeDown(
  call: TalosctlCall,
  target: string,
  sequence: ShutdownSequence,
): Promise<boolean> {
  const progress = startProgressTracker(call, target, sequence.at);
  const { print, over, ended } = progress;
  const step = Math.ceil(sequence.durationMs / (sequence.lines.length + 1));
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
    if (!(await pauseScaled(call, 1000))) return ended() !== 'ended';
  }
  print([finalPhaseLine, 'events check condition met']);
  return (
    sequence.returnPollIntervalMs === null || waitUntilNodeIsBack(call, target, sequence.returnPollIntervalMs, progress)
  );
}

/** talosctl first probes for maintenance mode without a certificate, and otherwise checks for a new boot. */
async function waitUntilNodeIsBack(
  call: TalosctlCall,
  target: string,
  intervalMs: number,
  { print, over }: ProgressTracker,
): Promise<boolean> {
  const before = call.world.byName.get(target)?.bootedAt;
  for (;;) {
    if (!(await call.pause(intervalMs))) {
      call.stderr(signalMessage);
      return false;
    }
    const now = withCurrentWorld(call);
    const state = connectToNode(now.world, target);
    const isWaiting = now.world.byName.get(target)?.reachability === 'maintenance';
    const hasBooted = !('problem' in state) && state.bootedAt !== before && (await dialEndpoint(now)) === null;
    if (isWaiting || hasBooted) {
      print(['post check passed']);
      return true;
    }
    if (over()) return false;
    print(['unavailable, retrying...']);
  }
}

/** With the `upgrade-output-cut` fault, the reboot output stops after this many characters. */
const outputCutLength = 1200;

/** With the `upgrade-output-cut` fault, output stops mid-line as the node goes down. The command continues silently. */
export function withTruncatedOutput(call: TalosctlCall): TalosctlCall {
  const address = call.world.byName.get(getTargetNodes(call)[0] ?? '')?.node.address ?? '';
  if (!isFaultActive(call.world.faults, 'upgrade-output-cut', address)) return call;
  let remaining = Number.POSITIVE_INFINITY;
  return {
    ...call,
    stderr(text) {
      if (text.includes('waiting for actor ID')) remaining = outputCutLength;
      call.stderr(text.slice(0, remaining));
      remaining = Math.max(0, remaining - text.length);
    },
  };
}
