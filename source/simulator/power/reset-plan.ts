import type { CommandLine, PowerFlags } from '../arguments.ts';
import { type TalosctlCall, withCurrentWorld } from '../call.ts';
import type { RebootAction } from '../cluster/actions.ts';
import { isFaultActive } from '../cluster/faults.ts';
import { parseMinorVersion } from '../cluster/scenario.ts';
import type { NodeState, World } from '../cluster/world-state.ts';
import { findRemovalBlocker } from '../commands/etcd-changes.ts';
import { etcdWipeLabel } from '../etcd/etcd-membership.ts';
import type { ResetSequenceOptions } from '../logs/shutdown-lines.ts';
import { listSystemPartitions } from '../machine/disks.ts';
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
  const known = (installed.userDisks ?? []).map((disk) => `/dev/${disk}`);
  const unknown = userDisks.find((disk) => !known.includes(disk));
  if (unknown !== undefined) {
    const isSystem = unknown === `/dev/${installed.systemDisk}`;
    return `reset user disk failed: device ${unknown} ${isSystem ? 'is the system disk' : "wasn't found"}`;
  }
  if (systemLabels.length > 0 && wipeMode === 'user-disks') {
    return `${invalid} USER_DISKS doesn't support SystemPartitionsToWipe parameter`;
  }
  const labels = listSystemPartitions(installed).map(({ label }) => label);
  const unknownLabel = systemLabels.find((label) => !labels.includes(label));
  if (unknownLabel === undefined) return null;
  if (parseMinorVersion(node.talosVersion) < 8) return `label ${JSON.stringify(unknownLabel)} is not supported`;
  const resource = `VolumeStatuses.block.talos.dev(runtime/${unknownLabel}@undefined)`;
  return `failed to get volume status with label ${JSON.stringify(unknownLabel)}: resource ${resource} doesn't exist`;
}

interface ResetPlan {
  readonly sequence: ResetSequenceOptions;
  readonly reboots: boolean;
  /** The labels of the partitions that are empty afterwards. */
  readonly wiped: readonly string[];
  readonly leavesEtcd: boolean;
  readonly failure: { readonly task: string; readonly reason: string } | null;
}

export function planReset(world: World, state: NodeState, flags: PowerFlags): ResetPlan {
  const { node, installed } = state;
  const { graceful, systemLabels, wipeMode, userDisks } = flags;
  const has = (name: Parameters<typeof isFaultActive>[1]) => isFaultActive(world.faults, name, node.address);
  const leaves = graceful && node.role === 'controlplane';
  const wipesDisk = wipeMode !== 'user-disks' && systemLabels.length === 0;
  const system = wipesDisk ? 'disk' : systemLabels.length > 0 ? 'partitions' : null;
  const member = leaves && !state.etcdLost ? node.etcdMemberId : null;
  const refusal = member === null ? null : findRemovalBlocker(world, member);
  const wipeTask = system === 'partitions' ? 'resetSystemDiskSpec' : 'resetSystemDisk';
  const isBusy = has('reset-fails') && system !== null;
  return {
    sequence: { graceful, leaves, system, userDisks: userDisks.length > 0 },
    reboots: flags.reboots,
    wiped: wipesDisk ? listSystemPartitions(installed).map(({ label }) => label) : systemLabels,
    leavesEtcd: member !== null && !has('etcd-stays'),
    failure:
      refusal !== null
        ? { task: 'leaveEtcd', reason: `failed to leave cluster: ${refusal}` }
        : isBusy
          ? { task: wipeTask, reason: `failed to wipe /dev/${installed.systemDisk}: device or resource busy` }
          : null,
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

export function recordReset(call: TalosctlCall, state: NodeState, plan: ResetPlan): ResetTiming {
  const { address: node, etcdMemberId } = state.node;
  const { pace } = withCurrentWorld(call).world.scenario;
  const { sequence, failure } = plan;
  const at = call.readActionLog().now;
  const leadMs = Math.round(((sequence.graceful ? shutdownDurationsMs.drain : 0) + resetExtraDelayMs) * pace);
  const durationMs = leadMs + Math.round(shutdownDurationsMs.down * pace);
  if (sequence.graceful) recordSelfDrain(call, state, at);
  if (plan.leavesEtcd && etcdMemberId !== null && failure?.task !== 'leaveEtcd') {
    call.record({ at: at + leadMs, node, removedMember: etcdMemberId });
  }
  if (failure) {
    call.record({ at, node, descent: 'reset', off: null });
    return { at, durationMs, returnPollIntervalMs: null };
  }
  // A member that leaves etcd always deletes its etcd data (internal/pkg/etcd, LeaveCluster).
  const wiped = plan.leavesEtcd ? [...plan.wiped, etcdWipeLabel] : plan.wiped;
  if (wiped.length > 0) call.record({ at: at + durationMs, node, wiped });
  recordRejoin(call, state, wiped, at + durationMs);
  const losesConfig = plan.wiped.includes('STATE');
  if (!plan.reboots) {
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
  if (isOwnCordon && !losesConfig && boot.reboot !== 'never') {
    call.record({ at: at + action.running, clear: 'cordoned', node });
  }
  return { at, durationMs, returnPollIntervalMs: Math.ceil((action.booting - action.away) / 4) };
}
