import {
  connectToSingleNode,
  failCall,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  type TalosctlCall,
  withCurrentWorld,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { isTalosctlAtLeast } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import {
  buildRebootSequenceLines,
  buildSequenceFailureLines,
  buildTaskLines,
  listShutdownTasks,
} from '../logs/shutdown-lines.ts';
import { waitForNodeDown, withTruncatedOutput } from '../power/await-down.ts';
import { buildRebootAction, recordUpgradeReboot, waitForReboot } from '../power/await-reboot.ts';
import { drainFromClient, recordSelfDrain, shutdownDurationsMs, uncordonFromClient } from '../upgrade/drain.ts';
import { formatOlderServerWarning } from '../upgrade/older-servers.ts';
import { hasUnbootedInstallation } from '../upgrade/releases.ts';

/** Simulates `reboot` of one node. talosctl 1.13 drains first with `--drain`. It waits unless `--wait=false`. */
export async function simulateReboot(originalCall: TalosctlCall): Promise<number> {
  const call = withTruncatedOutput(originalCall);
  const problem = findRebootModeError(call);
  if (problem !== null) return failCall(call, problem);
  const state = await connectToSingleNode(call, 'reboot');
  if (!state) return 1;
  const target = getTargetNodes(call)[0] ?? '';
  const drains = call.line.drain === true && isTalosctl13OrLater(call);
  if (!drains) call.stderr(formatOlderServerWarning(call, [target]));
  if ('problem' in state) return failCall(call, `"${target}": ${state.problem}`);
  if (getClientRole(call.world) === 'os:reader') return failUnauthorized(call, target);
  if (!drains) return ['back', 'not waited for'].includes(await performReboot(call, target, state)) ? 0 : 1;
  if (!(await drainFromClient(call, state))) return 1;
  call.stderr(formatOlderServerWarning(call, [target]));
  const end = await performReboot(call, target, state);
  if (end === 'not waited for') return 0;
  if (end === 'ended') return 1;
  return (await uncordonFromClient(call, target, end === 'back')) && end === 'back' ? 0 : 1;
}

/** From 1.14 on, talosctl subscribes to the node's events before it sends the request. */
function failUnauthorized(call: TalosctlCall, target: string): number {
  const waits = isTalosctlAtLeast(14, call.world.scenario) ? `"${target}": waiting for actor ID\n` : '';
  return failCall(call, `${waits}"${target}": ${notAuthorizedError.problem}`);
}

type RebootResult = Awaited<ReturnType<typeof waitForReboot>> | 'not waited for';

async function performReboot(call: TalosctlCall, target: string, state: NodeState): Promise<RebootResult> {
  const isWaiting = call.line.wait !== false;
  const isUpgrade = hasUnbootedInstallation(state.node, call.readActionLog().actions);
  const action = buildRebootAction(call, state, isUpgrade ? 'before' : null);
  const powerCycle = call.line.power.mode !== 'default';
  if (!isFaultActive(call.world.faults, 'reboot-fails', state.node.address)) {
    if (isUpgrade) recordUpgradeReboot(call, action);
    else call.record(action);
    return isWaiting ? waitForReboot(call, target, action, { upgrades: false, powerCycle }) : 'not waited for';
  }
  const { at, node, away: durationMs } = action;
  call.record({ at, node, descent: 'reboot', off: null });
  // By then its services have stopped, as talosctl reports.
  call.record({ at: at + durationMs, node, fault: 'reboot-hangs' });
  if (!isWaiting) return 'not waited for';
  // With the `reboot-fails` fault, the node never finishes shutting down.
  const lines = buildRebootSequenceLines(call.world.scenario, { upgrades: false, powerCycle });
  await waitForNodeDown(call, target, { at, durationMs, lines, ending: 'hangs', returnPollIntervalMs: null });
  return 'ended';
}

const isTalosctl13OrLater = ({ world }: TalosctlCall) => isTalosctlAtLeast(13, world.scenario);

/** The mode `force` was added in talosctl 1.12. */
function findRebootModeError(call: TalosctlCall): string | null {
  const { mode } = call.line.power;
  const modes = ['default', 'powercycle', ...(isTalosctl13OrLater(call) ? ['force'] : [])];
  return modes.includes(mode) ? null : `invalid reboot mode: ${JSON.stringify(mode)}`;
}

/** Simulates `rollback` of one node, which reboots it. talosctl neither waits nor prints anything. */
export async function simulateRollback(call: TalosctlCall): Promise<number> {
  const state = await connectToSingleNode(call, 'rollback');
  if (!state) return 1;
  if ('problem' in state) return failCall(call, `error executing rollback: ${state.problem}`);
  if (getClientRole(call.world) !== 'os:admin')
    return failCall(call, `error executing rollback: ${notAuthorizedError.problem}`);
  if (state.releases.before === null && state.releases.next === null) {
    const reason = 'rpc error: code = Unknown desc = cannot rollback to next label: no previous boot entry';
    return failCall(call, `error executing rollback: ${reason}`);
  }
  const action = buildRebootAction(call, { ...state, releases: { ...state.releases, next: null } }, null);
  call.record({ at: action.at, node: state.node.address, install: null });
  call.record(action);
  return 0;
}

/** Simulates `shutdown` of one node, which drains itself unless `--force`. It waits unless `--wait=false`. */
export async function simulateShutdown(originalCall: TalosctlCall): Promise<number> {
  const call = withTruncatedOutput(originalCall);
  const { line } = call;
  const state = await connectToSingleNode(call, 'shutdown');
  if (!state) return 1;
  const target = getTargetNodes(call)[0] ?? '';
  const failed = (reason: string) =>
    failCall(call, line.wait === false ? `error executing shutdown: ${reason}` : `"${target}": ${reason}`);
  call.stderr(formatOlderServerWarning(call, [target]));
  if ('problem' in state) return failed(state.problem);
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) === 'os:reader') {
    return failed(notAuthorizedError.problem);
  }
  const { pace } = world.scenario;
  const drains = !line.force;
  const at = call.readActionLog().now;
  const off = Math.round(((drains ? shutdownDurationsMs.drain : 0) + shutdownDurationsMs.down) * pace);
  const hangs = isFaultActive(world.faults, 'shutdown-hangs', state.node.address);
  call.record({ at, node: state.node.address, descent: 'shutdown', off: hangs ? null : off });
  // Without etcd, Kubernetes takes no cordon. Talos then powers off without stopping its pods (`StoreShutdownEmergency`).
  const failsDrain = drains && world.etcd.leader === null;
  if (drains && !failsDrain) recordSelfDrain(call, state, at);
  if (line.wait === false) return 0;
  const tasks = listShutdownTasks({ drains });
  const lines = buildTaskLines('shutdown', failsDrain ? tasks.slice(0, 2) : tasks);
  const failure =
    failsDrain && buildSequenceFailureLines('shutdown', tasks, 'cordonAndDrainNode', 'context deadline exceeded');
  const ending = failure || (hangs ? 'hangs' : 'down');
  return (await waitForNodeDown(call, target, { at, durationMs: off, lines, ending, returnPollIntervalMs: null }))
    ? 0
    : 1;
}
