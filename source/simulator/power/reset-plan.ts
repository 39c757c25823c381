import type { CommandLine, PowerFlags } from '../arguments.ts';
import { type TalosctlCall, withCurrentWorld } from '../call.ts';
import type { RebootAction } from '../cluster/actions.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { findRemovalBlocker } from '../commands/etcd-changes.ts';
import { etcdWipeLabel } from '../etcd/etcd-membership.ts';
import type { ResetSequenceOptions } from '../logs/shutdown-lines.ts';
import { listPartitions } from '../machine/disks.ts';
import { recordSelfDrain, shutdownDurationsMs } from '../upgrade/drain.ts';
import { buildRebootAction } from './await-reboot.ts';

const wipeModes = ['all', 'system-disk', 'user-disks'];

/** Returns the error that talosctl itself prints for invalid flags, or null if they are valid. */
export function findResetFlagError({ power: { wipeMode, insecure } }: CommandLine): string | null {
  if (!wipeModes.includes(wipeMode)) {
    const options = `possible options are: ${wipeModes.join(', ')}`;
    return `invalid argument ${JSON.stringify(wipeMode)} for "--wipe-mode" flag: ${options}`;
  }
  return insecure ? 'cannot use --wait and --insecure together' : null;
}

/** Returns the error with which the node rejects the reset (v1alpha1_server.go, Reset), or null. */
export function findResetRejection(flags: PowerFlags, { node, installed }: NodeState): string | null {
  const { wipeMode, userDisks, systemLabels } = flags;
  const invalid = 'reset failed: invalid input, wipe mode';
  if (userDisks.length > 0 && wipeMode === 'system-disk') {
    return `${invalid} SYSTEM_DISK doesn't support UserDisksToWipe parameter`;
  }
  const known = [installed.userDisks ?? [], installed.ephemeralDisk ?? []].flat().map((disk) => `/dev/${disk}`);
  const unknown = userDisks.find((disk) => !known.includes(disk));
  if (unknown !== undefined) {
    const isSystem = unknown === `/dev/${installed.systemDisk}`;
    return `reset user disk failed: device ${unknown} ${isSystem ? 'is the system disk' : "wasn't found"}`;
  }
  if (systemLabels.length > 0 && wipeMode === 'user-disks') {
    return `${invalid} USER_DISKS doesn't support SystemPartitionsToWipe parameter`;
  }
  const labels = listPartitions(installed).map(({ label }) => label);
  const unknownLabel = systemLabels.find((label) => !labels.includes(label));
  if (unknownLabel === undefined) return null;
  if (parseMinorVersion(node.talosVersion) < 8) return `label ${JSON.stringify(unknownLabel)} is not supported`;
  const resource = `VolumeStatuses.block.talos.dev(runtime/${unknownLabel}@undefined)`;
  return `failed to get volume status with label ${JSON.stringify(unknownLabel)}: resource ${resource} doesn't exist`;
}

interface ResetPlan {
  readonly sequence: ResetSequenceOptions;
  readonly reboots: boolean;
  /** The labels of the partitions, and the paths of the user disks, that are empty afterwards. */
  readonly wiped: readonly string[];
  readonly leavesEtcd: boolean;
  /** Why its member cannot leave etcd. talosctl reports that. */
  readonly leaveProblem: string | null;
  /** Talos has given up and reboots with its data, even if it was to power off (`handle` in machined/main.go). */
  readonly hasFailed: boolean;
  readonly hangs: boolean;
}

/** Without labels, Talos from 1.10 on wipes every disk with a system volume (`GetSystemDiskPaths`). */
function listWipedLabels({ node, installed }: NodeState, flags: PowerFlags): readonly string[] {
  const { wipeMode, systemLabels, userDisks } = flags;
  const wipesDisk = wipeMode !== 'user-disks' && systemLabels.length === 0;
  const disks = new Set(userDisks.map((path) => path.replace('/dev/', '')));
  if (wipesDisk) disks.add(installed.systemDisk);
  if (wipesDisk && installed.ephemeralDisk && parseMinorVersion(node.talosVersion) >= 10)
    disks.add(installed.ephemeralDisk);
  const partitions = listPartitions(installed).filter(
    ({ label, disk }) => disks.has(disk) || systemLabels.includes(label),
  );
  return [...partitions.map(({ label }) => label), ...userDisks];
}

export function planReset(world: World, state: NodeState, flags: PowerFlags): ResetPlan {
  const { node } = state;
  const { graceful, systemLabels, wipeMode, userDisks } = flags;
  const has = (name: Parameters<typeof isFaultActive>[1]) => isFaultActive(world.faults, name, node.address);
  const leaves = graceful && node.role === 'controlplane';
  const wipesDisk = wipeMode !== 'user-disks' && systemLabels.length === 0;
  const system = wipesDisk ? 'disk' : systemLabels.length > 0 ? 'partitions' : null;
  const member = leaves && !state.etcdLost ? node.etcdMemberId : null;
  const refusal = member === null ? null : findRemovalBlocker(world, member);
  const hasFailed = refusal !== null || has('reset-fails');
  return {
    sequence: { graceful, leaves, system, userDisks: userDisks.length > 0 },
    reboots: flags.reboots,
    wiped: hasFailed ? [] : listWipedLabels(state, flags),
    leavesEtcd: member !== null && refusal === null && !has('etcd-stays'),
    leaveProblem: refusal === null ? null : `failed to leave cluster: ${refusal}`,
    hasFailed,
    hangs: has('reset-hangs'),
  };
}

/** A reset takes this much longer than a reboot or shutdown. */
const resetExtraDelayMs = 1000;

interface ResetTiming {
  /** The start time, in ms since the epoch. */
  readonly at: number;
  /** The time until the machine goes offline, in ms. */
  readonly durationMs: number;
  /** The interval for checking whether the machine is back, or null if it does not reboot. */
  readonly returnPollIntervalMs: number | null;
}

/** Without its old data, a node that etcd has removed joins as a new member. */
function recordRejoin(call: TalosctlCall, state: NodeState, wiped: readonly string[], at: number): void {
  const { address: node, etcdMemberId } = state.node;
  const { faults, etcd } = call.world;
  const canJoin = wiped.includes('EPHEMERAL') && etcd.leader !== null;
  if (etcdMemberId === null || !canJoin || !isFaultActive(faults, 'etcd-lost', node)) return;
  call.record({ at, node, removedMember: etcdMemberId });
  call.record({ at, node, clear: 'etcd-lost' });
}

function recordWipe(call: TalosctlCall, state: NodeState, plan: ResetPlan, at: number): void {
  // A member that leaves etcd always deletes its etcd data (internal/pkg/etcd, LeaveCluster).
  const wiped = plan.leavesEtcd ? [...plan.wiped, etcdWipeLabel] : plan.wiped;
  if (wiped.length > 0) call.record({ at, node: state.node.address, wiped });
  recordRejoin(call, state, wiped, at);
}

const getLeadMs = ({ sequence }: ResetPlan, pace: number): number =>
  Math.round(((sequence.graceful ? shutdownDurationsMs.drain : 0) + resetExtraDelayMs) * pace);

export function recordReset(call: TalosctlCall, state: NodeState, plan: ResetPlan): ResetTiming {
  const { address: node, etcdMemberId } = state.node;
  const { pace } = withCurrentWorld(call).world.scenario;
  const { sequence, hasFailed } = plan;
  const at = call.readActionLog().now;
  const leadMs = getLeadMs(plan, pace);
  const durationMs = leadMs + Math.round(shutdownDurationsMs.down * pace);
  if (sequence.graceful) recordSelfDrain(call, state, at);
  if (plan.leavesEtcd && etcdMemberId !== null) {
    call.record({ at: at + leadMs, node, removedMember: etcdMemberId });
  }
  if (plan.hangs) {
    call.record({ at, node, descent: 'reset', off: null });
    return { at, durationMs, returnPollIntervalMs: null };
  }
  recordWipe(call, state, plan, at + durationMs);
  const losesConfig = plan.wiped.includes('STATE');
  if (!plan.reboots && !hasFailed) {
    call.record({ at, node, descent: 'reset', off: durationMs });
    if (losesConfig) call.record({ at: at + durationMs, fault: 'maintenance', node });
    return { at, durationMs, returnPollIntervalMs: null };
  }
  const boot = buildRebootAction(call, state, null);
  const action: RebootAction = {
    ...boot,
    at,
    descent: 'reset',
    away: durationMs,
    booting: boot.booting + leadMs,
    running: boot.running + leadMs,
    reboot: losesConfig && boot.reboot !== 'never' ? 'maintenance' : boot.reboot,
  };
  call.record(action);
  const isOwnCordon = sequence.graceful && !state.cordoned;
  if (isOwnCordon && !['maintenance', 'never'].includes(action.reboot)) {
    call.record({ at: at + action.running, clear: 'cordoned', node });
  }
  const returnPollIntervalMs = plan.reboots ? Math.ceil((action.booting - action.away) / 4) : null;
  return { at, durationMs, returnPollIntervalMs };
}
