import type { RebootAction, RebootOutcome } from './actions.ts';
import { type Tracker, tracker } from './await-down.ts';
import { bootLines } from './boot-lines.ts';
import { type Call, dialEndpoint, passTime, reach, withCurrentWorld } from './call.ts';
import { downLines } from './down-lines.ts';
import { holds } from './faults.ts';
import type { NodeState, World } from './world-state.ts';

/** These count from the request. In an upgrade, the node drains and installs before it goes down. */
const plain = { away: 3000, booting: 20_000, running: 32_000 } as const;
const withUpgrade = { away: 13_000, booting: 30_000, running: 42_000 } as const;

/** As in the recordings, three attempts fail before the node responds again. */
const retries = 4;

/** `upgrades` says whether this call (`here`) or an earlier one (`before`) installs a new version. */
export function rebootAction(call: Call, state: NodeState, upgrades: 'here' | 'before' | null): RebootAction {
  const { world } = withCurrentWorld(call);
  const { pace } = world.scenario;
  const times = upgrades === 'here' ? withUpgrade : plain;
  const paced = (time: number) => Math.round(time * pace);
  return {
    at: call.look().now,
    node: state.node.address,
    reboot: getRebootOutcome(world, state, upgrades !== null),
    away: paced(times.away),
    booting: paced(times.booting),
    running: paced(times.running),
  };
}

/** With the `upgrade-other-dies` fault, another node dies during this reboot, once. */
export function recordUpgrade(call: Call, action: RebootAction): void {
  const { nodes, faults } = withCurrentWorld(call).world;
  call.record(action);
  const at = action.at + action.away;
  for (const { node } of nodes) {
    const { address } = node;
    if (address === action.node || !holds(faults, 'upgrade-other-dies', address)) continue;
    call.record({ at, fault: 'node-down', node: address });
    call.record({ at, clear: 'upgrade-other-dies', node: address });
  }
}

function getRebootOutcome({ faults }: World, { node, releases }: NodeState, upgrades: boolean): RebootOutcome {
  const has = (name: Parameters<typeof holds>[1]) => holds(faults, name, node.address);
  if (has('upgrade-never-comes-back')) return 'never';
  if (has('upgrade-rolls-back') && (upgrades || releases.next !== null)) return 'rolled back';
  if (has('upgrade-panics') && upgrades) return 'old chosen';
  if (has('upgrade-panics') && releases.next !== null) return 'never';
  if (has('upgrade-not-ready-after')) return 'not ready';
  return has('upgrade-etcd-lost') && node.etcdMemberId !== null ? 'etcd lost' : 'well';
}

/**
 * Prints a reboot's progress as talosctl does, from shutdown to boot. Returns `not back` if it times out before the
 * node is ready, and `ended` on a signal.
 */
export async function awaitReboot(
  call: Call,
  target: string,
  reboot: RebootAction,
  options: { readonly upgrades: boolean; readonly powerCycle?: boolean },
): Promise<'back' | 'not back' | 'ended'> {
  const { say: print, over, ended } = tracker(call, target, reboot.at);
  const down = downLines(call.world.scenario, options);
  for (const lines of down) {
    print(lines);
    if (!(await call.pause(Math.ceil(reboot.away / down.length)))) return ended();
  }
  const isHung = holds(withCurrentWorld(call).world.faults, 'upgrade-hangs', reboot.node);
  const interval = Math.ceil((reboot.booting - reboot.away) / retries);
  if (!isHung) print(['unavailable, retrying...']);
  for (;;) {
    if (!(await call.pause(interval))) return ended();
    if (!isHung && (await isThere(call, target))) break;
    if (over()) return 'not back';
    if (!isHung) print(['unavailable, retrying...']);
  }
  return awaitBoot(call, { target, reboot, say: print, over, ended });
}

interface Waiting extends Tracker {
  readonly target: string;
  readonly reboot: RebootAction;
}

/** Prints the node's boot messages and waits for it to become ready. */
async function awaitBoot(call: Call, { target, reboot, say: print, over, ended }: Waiting) {
  const { world } = withCurrentWorld(call);
  const state = reach(world, target);
  const isWell = reboot.reboot !== 'not ready';
  const lines = 'error' in state ? [] : bootLines(world, state, isWell);
  for (const group of lines) {
    print(group);
    if (!(await call.pause(Math.round((reboot.running - reboot.booting) / lines.length)))) return ended();
  }
  while (!isReady(withCurrentWorld(call), target)) {
    if (over()) return 'not back' as const;
    if (!(await passTime(call, readyEvery))) return ended();
  }
  print(['events check condition met', 'post check passed']);
  return 'back' as const;
}

const readyEvery = 1000;

async function isThere(call: Call, target: string): Promise<boolean> {
  const now = withCurrentWorld(call);
  return (await dialEndpoint(now)) === null && !('error' in reach(now.world, target));
}

function isReady({ world }: Call, target: string): boolean {
  const state = reach(world, target);
  return !('error' in state) && !state.booting && !state.kubeletFailed;
}
