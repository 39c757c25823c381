import { awaitDown, withCut } from '../await-down.ts';
import { type Call, fail, getClientRole, notAuthorized, reachOne, targets, withCurrentWorld } from '../call.ts';
import { failureLines, resetTasks, taskLines } from '../down-lines.ts';
import { olderServers } from '../older-servers.ts';
import { findResetRejection, flagProblem, planReset, recordReset } from '../reset-plan.ts';

/** Simulates `reset` of one node. It waits unless `--wait=false`. */
export async function reset(heard: Call): Promise<number> {
  const call = withCut(heard);
  const { line } = call;
  const problem = flagProblem(line);
  if (problem !== null) return fail(call, problem);
  const state = await reachOne(call, 'reset');
  if ('problem' in state) return fail(call, state.problem);
  const target = targets(call)[0] ?? '';
  const failed = (reason: string) =>
    fail(call, line.wait === false ? `error executing reset: ${reason}` : `"${target}": ${reason}`);
  call.stderr(olderServers(call, [target]));
  if ('error' in state) {
    // talosctl tries to follow a node in maintenance mode, whose certificate it does not know, and gives up.
    const isStrange = call.world.byName.get(target)?.reachability === 'maintenance' && line.wait !== false;
    return failed(`${state.error}${isStrange ? `\n"${target}": unavailable, retrying...` : ''}`);
  }
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) !== 'os:admin') {
    return failed(notAuthorized.error);
  }
  const refusal = findResetRejection(line.power, state);
  if (refusal !== null) return failed(`rpc error: code = Unknown desc = ${refusal}`);
  const plan = planReset(world, state, line.power);
  const { at, takes, returnPollIntervalMs: backEvery } = recordReset(call, state, plan);
  if (line.wait === false) return 0;
  const tasks = resetTasks(plan.course);
  const { failure } = plan;
  const reached = tasks.slice(0, failure ? tasks.findIndex(([, task]) => task === failure.task) + 1 : undefined);
  const ending = failure ? failureLines('reset', tasks, failure.task, failure.reason) : 'down';
  // Talos wipes the disks after its API has stopped, so talosctl does not print those phases.
  const lines = taskLines('reset', failure ? reached : reached.filter(([phase]) => !phase.startsWith('reset')));
  return (await awaitDown(call, target, { at, takes, lines, ending, returnPollIntervalMs: backEvery })) ? 0 : 1;
}
