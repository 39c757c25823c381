import { awaitDown, withCut } from '../await-down.ts';
import { awaitReboot, rebootAction } from '../await-reboot.ts';
import { type Call, fail, getClientRole, notAuthorized, reachOne, targets, withCurrentWorld } from '../call.ts';
import { downLines, shutdownTasks, taskLines } from '../down-lines.ts';
import { drainFromHere, drainInNode, takes, uncordonFromHere } from '../drain.ts';
import { holds } from '../faults.ts';
import { olderServers } from '../older-servers.ts';
import { isTalosctlFrom } from '../scenario.ts';
import type { NodeState } from '../world-state.ts';

/** Simulates `reboot` of one node. talosctl 1.13 drains first with `--drain`. It waits unless `--wait=false`. */
export async function reboot(heard: Call): Promise<number> {
  const call = withCut(heard);
  const problem = modeProblem(call);
  if (problem !== null) return fail(call, problem);
  const state = await reachOne(call, 'reboot');
  if ('problem' in state) return fail(call, state.problem);
  const target = targets(call)[0] ?? '';
  const drains = call.line.drain === true && isModern(call);
  if (!drains) call.stderr(olderServers(call, [target]));
  if ('error' in state) return fail(call, `"${target}": ${state.error}`);
  if (getClientRole(call.world) === 'os:reader') return refuse(call, target);
  if (!drains) return ['back', 'not waited for'].includes(await rebootNow(call, target, state)) ? 0 : 1;
  if (!(await drainFromHere(call, state))) return 1;
  call.stderr(olderServers(call, [target]));
  const end = await rebootNow(call, target, state);
  if (end === 'not waited for') return 0;
  if (end === 'ended') return 1;
  return (await uncordonFromHere(call, target, end === 'back')) && end === 'back' ? 0 : 1;
}

/** From 1.14 on, talosctl subscribes to the node's events before it sends the request. */
function refuse(call: Call, target: string): number {
  const waits = isTalosctlFrom(14, call.world.scenario) ? `"${target}": waiting for actor ID\n` : '';
  return fail(call, `${waits}"${target}": ${notAuthorized.error}`);
}

type End = Awaited<ReturnType<typeof awaitReboot>> | 'not waited for';

async function rebootNow(call: Call, target: string, state: NodeState): Promise<End> {
  const isWaiting = call.line.wait !== false;
  const action = rebootAction(call, state, null);
  const powerCycle = call.line.power.mode !== 'default';
  if (!holds(call.world.faults, 'reboot-fails', state.node.address)) {
    call.record(action);
    return isWaiting ? awaitReboot(call, target, action, { upgrades: false, powerCycle }) : 'not waited for';
  }
  const { at, node, away: takes } = action;
  call.record({ at, node, descent: 'reboot', off: null });
  if (!isWaiting) return 'not waited for';
  // With this fault, the node never finishes shutting down.
  const lines = downLines(call.world.scenario, { upgrades: false, powerCycle });
  await awaitDown(call, target, { at, takes, lines, ending: 'hangs', returnPollIntervalMs: null });
  return 'ended';
}

const isModern = ({ world }: Call) => isTalosctlFrom(13, world.scenario);

/** The mode `force` was added in talosctl 1.12. */
function modeProblem(call: Call): string | null {
  const { mode } = call.line.power;
  const modes = ['default', 'powercycle', ...(isModern(call) ? ['force'] : [])];
  return modes.includes(mode) ? null : `invalid reboot mode: ${JSON.stringify(mode)}`;
}

/** Simulates `rollback` of one node, which reboots it. talosctl neither waits nor prints anything. */
export async function rollback(call: Call): Promise<number> {
  const state = await reachOne(call, 'rollback');
  if ('problem' in state) return fail(call, state.problem);
  if ('error' in state) return fail(call, `error executing rollback: ${state.error}`);
  if (getClientRole(call.world) !== 'os:admin') return fail(call, `error executing rollback: ${notAuthorized.error}`);
  if (state.releases.before === null && state.releases.next === null) {
    const reason = 'rpc error: code = Unknown desc = cannot rollback to next label: no previous boot entry';
    return fail(call, `error executing rollback: ${reason}`);
  }
  const action = rebootAction(call, { ...state, releases: { ...state.releases, next: null } }, null);
  call.record({ at: action.at, node: state.node.address, install: null });
  call.record(action);
  return 0;
}

/** Simulates `shutdown` of one node, which drains itself unless `--force`. It waits unless `--wait=false`. */
export async function shutdown(heard: Call): Promise<number> {
  const call = withCut(heard);
  const { line } = call;
  const state = await reachOne(call, 'shutdown');
  if ('problem' in state) return fail(call, state.problem);
  const target = targets(call)[0] ?? '';
  const failed = (reason: string) =>
    fail(call, line.wait === false ? `error executing shutdown: ${reason}` : `"${target}": ${reason}`);
  call.stderr(olderServers(call, [target]));
  if ('error' in state) return failed(state.error);
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) === 'os:reader') {
    return failed(notAuthorized.error);
  }
  const { pace } = world.scenario;
  const drains = !line.force;
  const at = call.look().now;
  const off = Math.round(((drains ? takes.drain : 0) + takes.down) * pace);
  const hangs = holds(world.faults, 'shutdown-hangs', state.node.address);
  call.record({ at, node: state.node.address, descent: 'shutdown', off: hangs ? null : off });
  if (drains) drainInNode(call, state, at);
  if (line.wait === false) return 0;
  const lines = taskLines('shutdown', shutdownTasks({ drains }));
  const ending = hangs ? 'hangs' : 'down';
  return (await awaitDown(call, target, { at, takes: off, lines, ending, returnPollIntervalMs: null })) ? 0 : 1;
}
