import { connectToNode, dialEndpoint, pauseScaled, type TalosctlCall, withCurrentWorld } from '../call.ts';
import type { RebootAction, RebootOutcome } from '../cluster/actions.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { overloadedRebootDelaysMs, recordBootTimeouts } from '../cluster/overload.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { buildBootOutputGroups } from '../logs/boot-lines.ts';
import { buildRebootSequenceLines } from '../logs/shutdown-lines.ts';
import { type ProgressTracker, startProgressTracker } from './await-down.ts';

/** These delays are measured from the request. An upgrade takes longer, as the node first drains and installs. */
const rebootDelaysMs = { away: 3000, booting: 20_000, running: 32_000 } as const;
const upgradeRebootDelaysMs = { away: 13_000, booting: 30_000, running: 42_000 } as const;

/** As in the recorded talosctl output, three attempts fail and the fourth reaches the node. */
const reconnectAttempts = 4;

/** Says whether this call (`here`) or an earlier one (`before`) installs a new version. */
type Upgrades = 'here' | 'before' | null;

export const buildRebootAction = (call: TalosctlCall, state: NodeState, upgrades: Upgrades): RebootAction => ({
  ...createRebootAction(withCurrentWorld(call).world, state, upgrades),
  at: call.readActionLog().now,
});

export function createRebootAction(world: World, state: NodeState, upgrades: Upgrades): RebootAction {
  const { pace } = world.scenario;
  const usual = upgrades === 'here' ? upgradeRebootDelaysMs : rebootDelaysMs;
  const times = state.has('overloaded') ? overloadedRebootDelaysMs : usual;
  const paced = (time: number) => Math.round(time * pace);
  return {
    at: world.now,
    node: state.node.address,
    reboot: getRebootOutcome(world, state, upgrades !== null),
    away: paced(times.away),
    booting: paced(times.booting),
    running: paced(times.running),
  };
}

/** With the `upgrade-other-dies` fault, another node dies during this reboot, once. */
export function recordUpgradeReboot(call: TalosctlCall, action: RebootAction): void {
  const { nodes, faults } = withCurrentWorld(call).world;
  call.record(action);
  if (action.reboot !== 'never' && isFaultActive(faults, 'overloaded', action.node)) recordBootTimeouts(call, action);
  const at = action.at + action.away;
  for (const { node } of nodes) {
    const { address } = node;
    if (address === action.node || !isFaultActive(faults, 'upgrade-other-dies', address)) continue;
    call.record({ at, fault: 'node-down', node: address });
    call.record({ at, clear: 'upgrade-other-dies', node: address });
  }
}

function getRebootOutcome(
  { faults }: World,
  { node, releases, configHistory }: NodeState,
  upgrades: boolean,
): RebootOutcome {
  const hasFault = (name: Parameters<typeof isFaultActive>[1]) => isFaultActive(faults, name, node.address);
  if (hasFault('upgrade-never-comes-back')) return 'never';
  if (configHistory.at(-1)?.disk?.failsBoot) return 'stuck';
  if (hasFault('upgrade-rolls-back') && (upgrades || releases.next !== null)) return 'rolled back';
  if (hasFault('upgrade-panics') && upgrades) return 'old chosen';
  if (hasFault('upgrade-panics') && releases.next !== null) return 'never';
  if (hasFault('upgrade-not-ready-after')) return 'not ready';
  return hasFault('upgrade-etcd-lost') && node.etcdMemberId !== null ? 'etcd lost' : 'well';
}

/**
 * Prints a reboot's progress as talosctl does, from shutdown to boot. Returns `not back` if it times out before the
 * node is ready, and `ended` on a signal.
 */
export async function waitForReboot(
  call: TalosctlCall,
  target: string,
  reboot: RebootAction,
  options: { readonly upgrades: boolean; readonly powerCycle?: boolean },
): Promise<'back' | 'not back' | 'ended'> {
  const { print, over, ended } = startProgressTracker(call, target, reboot.at);
  const down = buildRebootSequenceLines(call.world.scenario, options);
  for (const lines of down) {
    print(lines);
    if (!(await call.pause(Math.ceil(reboot.away / down.length)))) return ended();
  }
  const isHung = isFaultActive(withCurrentWorld(call).world.faults, 'upgrade-hangs', reboot.node);
  const interval = Math.ceil((reboot.booting - reboot.away) / reconnectAttempts);
  if (!isHung) print(['unavailable, retrying...']);
  for (;;) {
    if (!(await call.pause(interval))) return ended();
    if (!isHung && (await isNodeReachable(call, target))) break;
    if (over()) return 'not back';
    if (!isHung) print(['unavailable, retrying...']);
  }
  return waitForBoot(call, { target, reboot, print, over, ended });
}

interface RebootWaitContext extends ProgressTracker {
  readonly target: string;
  readonly reboot: RebootAction;
}

/** Prints the node's boot messages and waits for it to become ready. */
async function waitForBoot(call: TalosctlCall, { target, reboot, print, over, ended }: RebootWaitContext) {
  const { world } = withCurrentWorld(call);
  const state = connectToNode(world, target);
  const isHealthy = reboot.reboot !== 'not ready';
  const lines = 'problem' in state ? [] : buildBootOutputGroups(world, state, isHealthy);
  for (const group of lines) {
    print(group);
    if (!(await call.pause(Math.round((reboot.running - reboot.booting) / lines.length)))) return ended();
  }
  while (!isNodeReady(withCurrentWorld(call), target)) {
    if (over()) return 'not back' as const;
    if (!(await pauseScaled(call, readyPollIntervalMs))) return ended();
  }
  print(['events check condition met', 'post check passed']);
  return 'back' as const;
}

const readyPollIntervalMs = 1000;

async function isNodeReachable(call: TalosctlCall, target: string): Promise<boolean> {
  const now = withCurrentWorld(call);
  return (await dialEndpoint(now)) === null && !('problem' in connectToNode(now.world, target));
}

function isNodeReady({ world }: TalosctlCall, target: string): boolean {
  const state = connectToNode(world, target);
  return !('problem' in state) && !state.booting && !state.kubeletFailed;
}
