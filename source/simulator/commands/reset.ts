import {
  connectToSingleNode,
  failCall,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  type TalosctlCall,
  withCurrentWorld,
} from '../call.ts';
import { buildSequenceFailureLines, buildTaskLines, listResetTasks } from '../logs/shutdown-lines.ts';
import { waitForNodeDown, withTruncatedOutput } from '../power/await-down.ts';
import { findResetFlagError, findResetRejection, planReset, recordReset } from '../power/reset-plan.ts';
import { formatOlderServerWarning } from '../upgrade/older-servers.ts';

/** Simulates `reset` of one node. It waits unless `--wait=false`. */
export async function simulateReset(originalCall: TalosctlCall): Promise<number> {
  const call = withTruncatedOutput(originalCall);
  const { line } = call;
  const problem = findResetFlagError(line);
  if (problem !== null) return failCall(call, problem);
  const state = await connectToSingleNode(call, 'reset');
  if (!state) return 1;
  const target = getTargetNodes(call)[0] ?? '';
  const failed = (reason: string) =>
    failCall(call, line.wait === false ? `error executing reset: ${reason}` : `"${target}": ${reason}`);
  call.stderr(formatOlderServerWarning(call, [target]));
  if ('problem' in state) {
    // A node in maintenance mode has an unknown certificate, so talosctl prints a retry notice and then gives up.
    const isInMaintenance = call.world.byName.get(target)?.reachability === 'maintenance' && line.wait !== false;
    return failed(`${state.problem}${isInMaintenance ? `\n"${target}": unavailable, retrying...` : ''}`);
  }
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) !== 'os:admin') {
    return failed(notAuthorizedError.problem);
  }
  const refusal = findResetRejection(line.power, state);
  if (refusal !== null) return failed(`rpc error: code = Unknown desc = ${refusal}`);
  const plan = planReset(world, state, line.power);
  const { at, durationMs, returnPollIntervalMs } = recordReset(call, state, plan);
  if (line.wait === false) return 0;
  const tasks = listResetTasks(plan.sequence);
  const { leaveProblem } = plan;
  const usualEnding = plan.hangs ? 'hangs' : 'down';
  const ending =
    leaveProblem === null ? usualEnding : buildSequenceFailureLines('reset', tasks, 'leaveEtcd', leaveProblem);
  // Talos wipes the disks after its API has stopped, so talosctl sees neither those phases nor their failure.
  const reached =
    leaveProblem === null
      ? tasks.filter(([phase]) => !phase.startsWith('reset'))
      : tasks.slice(0, tasks.findIndex(([, task]) => task === 'leaveEtcd') + 1);
  const lines = buildTaskLines('reset', reached);
  return (await waitForNodeDown(call, target, { at, durationMs, lines, ending, returnPollIntervalMs })) ? 0 : 1;
}
