import { withCut } from '../await-down.ts';
import { awaitReboot, rebootAction, recordUpgrade } from '../await-reboot.ts';
import {
  type Call,
  fail,
  getClientRole,
  notAuthorized,
  passTime,
  reachOne,
  targets,
  withCurrentWorld,
} from '../call.ts';
import { drainFromHere, uncordonFromHere } from '../drain.ts';
import { holds } from '../faults.ts';
import { getFakeImageDigest, pullProblem } from '../images.ts';
import { olderServers } from '../older-servers.ts';
import { parseInstallerVersion } from '../releases.ts';
import { isTalosctlFrom, parseMinorVersion } from '../scenario.ts';
import { signalNotice } from '../stream.ts';
import type { NodeState } from '../world-state.ts';
import { legacyUpgrade } from './legacy-upgrade.ts';

/** `line` is the delay before each line of the installer's output. */
const takes = { pull: 4000, line: 800 } as const;

/**
 * Upgrades one node. talosctl 1.13 itself drives the pull, install, drain, reboot and uncordon. With an older talosctl,
 * an older node or `--legacy`, the node does all of that.
 */
export async function upgrade(heard: Call): Promise<number> {
  const call = withCut(heard);
  const state = await reachOne(call, 'upgrade');
  if ('problem' in state) return fail(call, state.problem);
  const target = targets(call)[0] ?? '';
  const { image } = call.line;
  if (image === null) return fail(call, 'the practice cluster has no default image: give --image');
  if (!isTalosctlFrom(13, call.world.scenario) || call.line.legacy) {
    return legacyUpgrade(call, target, state, image);
  }
  if (!('error' in state) && isOld(state)) {
    call.stderr('New upgrade API is not available, falling back to legacy\n');
    return legacyUpgrade(call, target, state, image);
  }
  if ('error' in state) return fail(call, `error pulling upgrade image: error from node ${target}: ${state.error}`);
  return fromHere(call, target, state, image);
}

const isOld = ({ node }: NodeState) => parseMinorVersion(node.talosVersion) < 13;

async function fromHere(call: Call, target: string, state: NodeState, image: string): Promise<number> {
  const { address } = state.node;
  const interrupted = () => fail(call, signalNotice.trimEnd());
  const isGoing = await passTime(call, takes.pull);
  const refusal = findPullError(call, state, image);
  if (refusal !== null) {
    return fail(call, `error pulling upgrade image: error from node ${target}: ${refusal}`);
  }
  if (!isGoing) return interrupted();
  call.record({ at: call.look().now, image, namespace: 'system', node: address });
  call.stderr(`${target}: pulled image ${image}@${getFakeImageDigest(image)}\n`);
  const installed = await install(call, target, state, image);
  if (installed === 'ended') return interrupted();
  if (installed === 'failed') {
    return fail(call, `error during upgrade: node ${target}: upgrade failed with exit code 1`);
  }
  const drains = call.line.drain !== false;
  if (drains && !(await drainFromHere(call, state))) return 1;
  call.stderr(olderServers(call, [target]));
  const action = rebootAction(call, state, 'before');
  recordUpgrade(call, action);
  // talosctl can skip the wait only if it did not drain the node.
  if (!drains && call.line.wait === false) return 0;
  const end = await awaitReboot(call, target, action, { upgrades: false });
  if (end === 'ended') return 1;
  if (drains && !(await uncordonFromHere(call, target, end === 'back'))) return 1;
  return end === 'back' ? 0 : 1;
}

/** Returns the RPC's error, or null if the image can be pulled. */
function findPullError(call: Call, state: NodeState, image: string): string | null {
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) !== 'os:admin') return notAuthorized.error;
  const isBroken = holds(world.faults, 'upgrade-pull-fails', state.node.address);
  const missing = `failed to resolve reference "${image}": ${image}: not found`;
  const problem = isBroken ? missing : pullProblem(world, state, image);
  return problem && `rpc error: code = Unknown desc = failed to pull image "${image}": ${problem}`;
}

/** If talosctl is stopped during the installation, nothing is installed. */
async function install(
  call: Call,
  target: string,
  { node, installed }: NodeState,
  image: string,
): Promise<'installed' | 'failed' | 'ended'> {
  const print = (...lines: readonly string[]) => call.stderr(lines.map((line) => `${target}: ${line}\n`).join(''));
  const timed = (line: string) => {
    const now = new Date(call.look().now).toISOString().slice(0, 19);
    return `${now.replaceAll('-', '/').replace('T', ' ')} ${line}`;
  };
  const version = parseInstallerVersion(image) ?? node.talosVersion;
  const disk = `/dev/${installed.systemDisk}`;
  const isUki = installed.bootedWithUki === true;
  const kernel = `/usr/install/${node.architecture}/vmlinuz.efi to /boot/EFI/Linux/Talos-${version}.efi`;
  const checks = [
    () => timed(`running Talos installer ${version}`),
    () => timed('WARNING: config validation:'),
    () => `  image "${image}" is being installed`,
    () => timed(`probing bootloader on ${disk}`),
    () => timed(`using bootloader: ${isUki ? 'systemd-boot' : 'grub'}`),
  ];
  const writes = [
    () => timed(`installing to ${disk}`),
    () => timed(isUki ? `copying ${kernel}` : `copying /usr/install/${node.architecture}/vmlinuz to /boot/A`),
    () => timed(isUki ? 'updating EFI variables' : 'executing: grub-install'),
  ];
  const isGoing = () => passTime(call, takes.line);
  for (const line of checks) {
    if (!(await isGoing())) return 'ended';
    print(line());
  }
  if (holds(withCurrentWorld(call).world.faults, 'upgrade-install-fails', node.address)) {
    if (!(await isGoing())) return 'ended';
    const failure = timed(`failed to install to ${disk}: no space left on device`);
    print(failure, 'Exit code: 1', 'upgrade failed with exit code 1');
    return 'failed';
  }
  for (const line of writes) {
    if (!(await isGoing())) return 'ended';
    print(line());
  }
  if (!(await isGoing())) return 'ended';
  call.record({ at: call.look().now, node: node.address, install: image });
  print(timed(`installation of ${version} complete`), 'Exit code: 0', 'upgrade completed');
  return 'installed';
}
