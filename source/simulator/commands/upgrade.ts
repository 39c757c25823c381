import {
  connectToSingleNode,
  failCall,
  getClientRole,
  getTargetNodes,
  notAuthorizedError,
  pauseScaled,
  type TalosctlCall,
  withCurrentWorld,
} from '../call.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { keepMachineBusy, overloadedInstallerLineMs, overloadedPullMs } from '../cluster/overload.ts';
import { isTalosctlAtLeast, parseMinorVersion, type Scenario } from '../cluster/scenario.ts';
import type { NodeState } from '../cluster/world-state.ts';
import { signalMessage } from '../logs/stream.ts';
import { withTruncatedOutput } from '../power/await-down.ts';
import { buildRebootAction, recordUpgradeReboot, waitForReboot } from '../power/await-reboot.ts';
import { drainFromClient, uncordonFromClient } from '../upgrade/drain.ts';
import { findImagePullError, getFakeImageDigest, isPullSlow } from '../upgrade/images.ts';
import { formatOlderServerWarning } from '../upgrade/older-servers.ts';
import { parseInstallerVersion } from '../upgrade/releases.ts';
import { simulateLegacyUpgrade } from './legacy-upgrade.ts';

/** `line` is the delay before each line of the installer's output. */
const stepDurationsMs = { pull: 4000, line: 800 } as const;

/**
 * Upgrades one node. From 1.13 on, talosctl drives the pull, install, drain, reboot and uncordon. If talosctl or the
 * node is older than 1.13, or with `--legacy`, the node does all of that itself.
 */
export async function simulateUpgrade(originalCall: TalosctlCall): Promise<number> {
  const call = withTruncatedOutput(originalCall);
  if (call.line.installsOnly && !hasNoRebootFlag(call.world.scenario))
    return failCall(call, 'unknown flag: --no-reboot');
  const state = await connectToSingleNode(call, 'upgrade');
  if (!state) return 1;
  const target = getTargetNodes(call)[0] ?? '';
  const { image } = call.line;
  if (image === null) return failCall(call, 'the practice cluster has no default image: give --image');
  if (isTalosctlAtLeast(15, call.world.scenario)) call.stderr(`${target} upgrade image: ${image}\n`);
  if (!isTalosctlAtLeast(13, call.world.scenario) || call.line.legacy) {
    return simulateLegacyUpgrade(call, target, state, image);
  }
  if (!('problem' in state) && needsLegacyUpgrade(state)) {
    call.stderr('New upgrade API is not available, falling back to legacy\n');
    return simulateLegacyUpgrade(call, target, state, image);
  }
  if ('problem' in state)
    return failCall(call, `error pulling upgrade image: error from node ${target}: ${state.problem}`);
  return upgradeFromClient(call, target, state, image);
}

/** The flag was added in talosctl 1.13.7. */
const hasNoRebootFlag = (scenario: Scenario) =>
  scenario.talosctlVersion === '1.13.9' || isTalosctlAtLeast(14, scenario);

const needsLegacyUpgrade = ({ node }: NodeState) => parseMinorVersion(node.talosVersion) < 13;

async function upgradeFromClient(call: TalosctlCall, target: string, state: NodeState, image: string): Promise<number> {
  const { address } = state.node;
  const interrupted = () => failCall(call, signalMessage.trimEnd());
  const isGoing = isPullSlow(call.world, state, image)
    ? await keepMachineBusy(call, address, overloadedPullMs)
    : await pauseScaled(call, stepDurationsMs.pull);
  const refusal = findPullError(call, state, image);
  if (refusal !== null) {
    return failCall(call, `error pulling upgrade image: error from node ${target}: ${refusal}`);
  }
  if (!isGoing) return interrupted();
  const namespace = call.line.namespace === 'inmem' ? 'inmem' : 'system';
  call.record({ at: call.readActionLog().now, image, namespace, node: address });
  call.stderr(`${target}: pulled image ${image}@${getFakeImageDigest(image)}\n`);
  const installed = await runInstaller(call, target, state, image);
  if (installed === 'ended' && losesSignal(call)) {
    call.stderr(signalMessage);
    const pause = (milliseconds: number) => call.wait(milliseconds).then(() => true);
    return rebootFromClient({ ...call, pause }, target, state);
  }
  if (installed === 'ended') {
    const cause = 'rpc error: code = Canceled desc = context canceled';
    return failCall(call, `${signalMessage}error during upgrade: error from node ${target}: ${cause}`);
  }
  if (installed === 'failed') {
    return failCall(call, `error during upgrade: node ${target}: upgrade failed with exit code 1`);
  }
  if (call.line.installsOnly) return 0;
  return rebootFromClient(call, target, state);
}

/**
 * talosctl 1.13 may take a cancelled installation for a finished one. A drain then fails, but the reboot has a new
 * context. The real one does so about every second time, and this one always. The fault `half` sends no signal.
 */
const losesSignal = ({ line, world: { scenario, faults } }: TalosctlCall): boolean =>
  line.drain === false &&
  !line.installsOnly &&
  !isTalosctlAtLeast(14, scenario) &&
  faults.every(({ name }) => name !== 'half');

async function rebootFromClient(call: TalosctlCall, target: string, state: NodeState): Promise<number> {
  const drains = call.line.drain !== false;
  if (drains && !(await drainFromClient(call, state))) return 1;
  call.stderr(formatOlderServerWarning(call, [target]));
  const action = buildRebootAction(call, state, 'before');
  recordUpgradeReboot(call, action);
  // talosctl can skip the wait only if it did not drain the node.
  if (!drains && call.line.wait === false) return 0;
  const end = await waitForReboot(call, target, action, { upgrades: false });
  // talosctl does not count a cancelled wait as an error, unless it has an uncordon left to do.
  if (end === 'ended') return drains ? 1 : 0;
  if (drains && !(await uncordonFromClient(call, target, end === 'back'))) return 1;
  return end === 'back' ? 0 : 1;
}

/** Returns the RPC's error, or null if the image can be pulled. */
function findPullError(call: TalosctlCall, state: NodeState, image: string): string | null {
  const { world } = withCurrentWorld(call);
  if (getClientRole(world) !== 'os:admin') return notAuthorizedError.problem;
  const isBroken = isFaultActive(world.faults, 'upgrade-pull-fails', state.node.address);
  const missing = `failed to resolve reference "${image}": ${image}: not found`;
  const problem = isBroken ? missing : findImagePullError(world, state, image);
  return problem && `rpc error: code = Unknown desc = failed to pull image "${image}": ${problem}`;
}

/** Talos finishes an installation without talosctl, so its end is recorded at its start. */
async function runInstaller(
  call: TalosctlCall,
  target: string,
  { node, installed, has }: NodeState,
  image: string,
): Promise<'installed' | 'failed' | 'ended'> {
  const print = (...lines: readonly string[]) => call.stderr(lines.map((line) => `${target}: ${line}\n`).join(''));
  const withTimestamp = (line: string) => {
    const now = new Date(call.readActionLog().now).toISOString().slice(0, 19);
    return `${now.replaceAll('-', '/').replace('T', ' ')} ${line}`;
  };
  const version = parseInstallerVersion(image) ?? node.talosVersion;
  const disk = `/dev/${installed.systemDisk}`;
  const isUki = installed.bootedWithUki === true;
  const kernel = `/usr/install/${node.architecture}/vmlinuz.efi to /boot/EFI/Linux/Talos-${version}.efi`;
  const checks = [
    () => withTimestamp(`running Talos installer ${version}`),
    () => withTimestamp('WARNING: config validation:'),
    () => `  image "${image}" is being installed`,
    () => withTimestamp(`probing bootloader on ${disk}`),
    () => withTimestamp(`using bootloader: ${isUki ? 'systemd-boot' : 'grub'}`),
  ];
  const writes = [
    () => withTimestamp(`installing to ${disk}`),
    () => withTimestamp(isUki ? `copying ${kernel}` : `copying /usr/install/${node.architecture}/vmlinuz to /boot/A`),
    () => withTimestamp(isUki ? 'updating EFI variables' : 'executing: grub-install'),
  ];
  const { now, faults, scenario } = withCurrentWorld(call).world;
  const fails = isFaultActive(faults, 'upgrade-install-fails', node.address);
  const lineMs = Math.floor((has('overloaded') ? overloadedInstallerLineMs : stepDurationsMs.line) * scenario.pace);
  const at = now + lineMs * (checks.length + writes.length);
  function isGoing(): Promise<boolean> {
    if (has('overloaded')) return keepMachineBusy(call, node.address, overloadedInstallerLineMs);
    // If talosctl's computer has slept through the installation, the remaining lines come at once.
    return pauseScaled(call, call.readActionLog().now > at + stepDurationsMs.line ? 0 : stepDurationsMs.line);
  }
  if (!fails) call.record({ at, node: node.address, install: image, startedAt: now });
  for (const line of checks) {
    if (!(await isGoing())) return 'ended';
    print(line());
  }
  if (fails) {
    if (!(await isGoing())) return 'ended';
    const failure = withTimestamp(`failed to install to ${disk}: no space left on device`);
    print(failure, 'Exit code: 1', 'upgrade failed with exit code 1');
    return 'failed';
  }
  for (const line of writes) {
    if (!(await isGoing())) return 'ended';
    print(line());
  }
  if (!(await isGoing())) return 'ended';
  print(withTimestamp(`installation of ${version} complete`), 'Exit code: 0', 'upgrade completed');
  return 'installed';
}
