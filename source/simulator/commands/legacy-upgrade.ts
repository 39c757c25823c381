import {
  failCall,
  getClientRole,
  notAuthorizedError,
  pauseScaled,
  type RpcFailure,
  type TalosctlCall,
  withCurrentWorld,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { listAllEtcdMembers } from '../etcd/etcd-member.ts';
import { formatGoTable } from '../output/go-format.ts';
import { buildRebootAction, recordUpgradeReboot, waitForReboot } from '../power/await-reboot.ts';
import { findImagePullError } from '../upgrade/images.ts';
import { formatOlderServerWarning } from '../upgrade/older-servers.ts';

/** The node checks the image before it responds to the request, and drains and installs afterwards. */
const stepDurationsMs = { check: 2000, drain: 1500, install: 11_000 } as const;

/** With the old API, the node pulls, checks etcd, drains, installs, reboots and uncordons all by itself. */
export async function simulateLegacyUpgrade(
  call: TalosctlCall,
  target: string,
  state: NodeState | RpcFailure,
  image: string,
): Promise<number> {
  call.stderr(formatOlderServerWarning(call, [target]));
  if ('problem' in state) return failCall(call, `"${target}": ${state.problem}`);
  if (getClientRole(call.world) !== 'os:admin') {
    return failCall(call, `"${target}": ${notAuthorizedError.problem}`);
  }
  const refuse = (reason: string) => failCall(call, `"${target}": rpc error: code = Unknown desc = ${reason}`);
  const problem = findImageError(call.world, state, image);
  if (problem !== null) return refuse(problem);
  if (!(await pauseScaled(call, stepDurationsMs.check))) return failCall(call, 'context canceled');
  const etcd = call.line.force ? null : findEtcdUpgradeBlocker(withCurrentWorld(call).world, state);
  if (etcd !== null) return refuse(`error validating etcd for upgrade: ${etcd}`);
  const action = recordLegacyUpgrade(call, state, image);
  if (call.line.wait === false) {
    const started = `${new Date(action.at).toISOString().replace('T', ' ').slice(0, 23)}000000 +0000 UTC m=+0.476589453`;
    // talosctl's table has one column more than its header.
    call.stdout(
      formatGoTable([
        ['NODE', 'ACK', 'STARTED'],
        [target, 'Upgrade request received', `${started}   `],
      ]),
    );
    return 0;
  }
  return (await waitForReboot(call, target, action, { upgrades: true })) === 'back' ? 0 : 1;
}

/** Records the steps that the node now takes by itself. It uncordons only if it was the one that cordoned. */
function recordLegacyUpgrade(call: TalosctlCall, state: NodeState, image: string) {
  const { world } = withCurrentWorld(call);
  const { address: node } = state.node;
  const paced = (time: number) => Math.round(time * world.scenario.pace);
  const action = buildRebootAction(call, state, 'here');
  const { at } = action;
  const fails = isFaultActive(world.faults, 'upgrade-install-fails', node);
  const isOwnCordon = !world.byName.get(node)?.cordoned;
  if (isOwnCordon) call.record({ at, fault: 'cordoned', node });
  call.record({ at: at + paced(stepDurationsMs.drain), node, evicted: true });
  // If the installation fails, the node boots its old version. There is no recording of that output.
  if (!fails) call.record({ at: at + paced(stepDurationsMs.install), node, install: image });
  recordUpgradeReboot(call, action);
  const comesBack = action.reboot !== 'never';
  if (isOwnCordon && comesBack) call.record({ at: at + action.running, clear: 'cordoned', node });
  return action;
}

function findImageError(world: World, state: NodeState, image: string): string | null {
  const isBroken = isFaultActive(world.faults, 'upgrade-pull-fails', state.node.address);
  const missing = `failed to resolve reference "${image}": ${image}: not found`;
  const problem = isBroken ? missing : findImagePullError(world, state, image);
  if (problem === null) return null;
  const message = `failed to pull image "${image}": 1 error(s) occurred:\n\t${problem}`;
  return `error validating installer image "${image}": ${message}`;
}

/** Talos checks etcd like this before it upgrades a control plane (internal/pkg/etcd, ValidateForUpgrade). */
function findEtcdUpgradeBlocker(world: World, { node }: NodeState): string | null {
  if (node.etcdMemberId === null) return null;
  const members = listAllEtcdMembers(world);
  if (members.length === 2) {
    return 'etcd member count(2) is insufficient to maintain quorum if upgrade commences';
  }
  const unhealthy = members.find(({ isRun }) => !isRun);
  if (!unhealthy) return null;
  const rule = 'all members must be healthy to perform an upgrade';
  return `etcd member ${unhealthy.id} is not healthy; ${rule}: context deadline exceeded`;
}
