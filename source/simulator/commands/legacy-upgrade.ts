import { awaitReboot, rebootAction, recordUpgrade } from '../await-reboot.ts';
import { type Call, fail, getClientRole, notAuthorized, passTime, withCurrentWorld } from '../call.ts';
import { listedMembers } from '../etcd-member.ts';
import { holds } from '../faults.ts';
import { table } from '../go-format.ts';
import { pullProblem } from '../images.ts';
import { olderServers } from '../older-servers.ts';
import type { NodeState, World } from '../world-state.ts';

/** The image is checked before the response. The node drains and installs afterwards. */
const takes = { check: 2000, drain: 1500, install: 11_000 } as const;

/** With the old API, the node pulls, checks etcd, drains, installs, reboots and uncordons all by itself. */
export async function legacyUpgrade(
  call: Call,
  target: string,
  state: NodeState | { readonly error: string },
  image: string,
): Promise<number> {
  call.stderr(olderServers(call, [target]));
  if ('error' in state) return fail(call, `"${target}": ${state.error}`);
  if (getClientRole(call.world) !== 'os:admin') {
    return fail(call, `"${target}": ${notAuthorized.error}`);
  }
  const refused = (reason: string) => fail(call, `"${target}": rpc error: code = Unknown desc = ${reason}`);
  const problem = imageProblem(call.world, state, image);
  if (problem !== null) return refused(problem);
  if (!(await passTime(call, takes.check))) return fail(call, 'context canceled');
  const etcd = call.line.force ? null : etcdProblem(withCurrentWorld(call).world, state);
  if (etcd !== null) return refused(`error validating etcd for upgrade: ${etcd}`);
  const action = begin(call, state, image);
  if (call.line.wait === false) {
    const started = `${new Date(action.at).toISOString().replace('T', ' ').slice(0, 23)}000000 +0000 UTC m=+0.476589453`;
    // talosctl's table has one column more than its header.
    call.stdout(
      table([
        ['NODE', 'ACK', 'STARTED'],
        [target, 'Upgrade request received', `${started}   `],
      ]),
    );
    return 0;
  }
  return (await awaitReboot(call, target, action, { upgrades: true })) === 'back' ? 0 : 1;
}

/** Records everything that the node now does by itself. It lifts only a cordon that it set. */
function begin(call: Call, state: NodeState, image: string) {
  const { world } = withCurrentWorld(call);
  const { address: node } = state.node;
  const paced = (time: number) => Math.round(time * world.scenario.pace);
  const action = rebootAction(call, state, 'here');
  const { at } = action;
  const fails = holds(world.faults, 'upgrade-install-fails', node);
  const isOwnCordon = !world.byName.get(node)?.cordoned;
  if (isOwnCordon) call.record({ at, fault: 'cordoned', node });
  call.record({ at: at + paced(takes.drain), node, evicted: true });
  // If the installation fails, the node boots its old version. There is no recording of that output.
  if (!fails) call.record({ at: at + paced(takes.install), node, install: image });
  recordUpgrade(call, action);
  const comesBack = action.reboot !== 'never';
  if (isOwnCordon && comesBack) call.record({ at: at + action.running, clear: 'cordoned', node });
  return action;
}

function imageProblem(world: World, state: NodeState, image: string): string | null {
  const isBroken = holds(world.faults, 'upgrade-pull-fails', state.node.address);
  const missing = `failed to resolve reference "${image}": ${image}: not found`;
  const problem = isBroken ? missing : pullProblem(world, state, image);
  if (problem === null) return null;
  const message = `failed to pull image "${image}": 1 error(s) occurred:\n\t${problem}`;
  return `error validating installer image "${image}": ${message}`;
}

/** Talos checks etcd like this before it upgrades a control plane (internal/pkg/etcd, ValidateForUpgrade). */
function etcdProblem(world: World, { node }: NodeState): string | null {
  if (node.etcdMemberId === null) return null;
  const members = listedMembers(world);
  if (members.length === 2) {
    return 'etcd member count(2) is insufficient to maintain quorum if upgrade commences';
  }
  const ill = members.find(({ isRun }) => !isRun);
  if (!ill) return null;
  const all = 'all members must be healthy to perform an upgrade';
  return `etcd member ${ill.id} is not healthy; ${all}: context deadline exceeded`;
}
