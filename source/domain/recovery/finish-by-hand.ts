import { type Advise, asPlanned } from '../advice/steps.ts';
import { toCanonicalHost } from '../base/address.ts';
import type { MessageLine } from '../base/lines.ts';
import { buildEtcdRestoreArgs, buildEtcdWipeArgs, type SnapshotToRestore } from '../cluster/etcd/etcd.ts';
import { groupControlPlanes } from '../cluster/etcd/etcd-members.ts';
import { joinNodeNames, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { hasFeature } from '../talos/talos-features.ts';
import { getNodeEtcdState, hasOwnEtcdVolume } from './control-plane-state.ts';
import { type RestoreObservation, type RestoreOutcome, restoreTimeoutsMs } from './restore-state.ts';
import { toDirectLookLine } from './restore-text.ts';

/** A snapshot that the user restores by hand. `before` explains how to obtain the file. */
export interface ManualRestoreSnapshot extends SnapshotToRestore {
  readonly before: readonly MessageLine[];
}

/** The command that the restore would run itself. Without quorum there is no virtual IP to send it to. */
export function toPlannedLine(advise: Advise, node: NodeRecord, ...args: readonly string[]): MessageLine {
  const host = toCanonicalHost(node.address);
  return { command: advise(asPlanned('talosctl', ...args, '--endpoints', host, '-n', host)) };
}

export const toWipeLine = (advise: Advise, observation: RestoreObservation, node: NodeRecord): MessageLine =>
  toPlannedLine(advise, node, ...buildEtcdWipeArgs(hasOwnEtcdVolume(observation, node) ?? false));

/** Other blockers name a danger that a command typed by hand would have too. */
const isStall = (end: RestoreOutcome): boolean =>
  end.kind === 'stalled' ||
  end.kind === 'unreachable' ||
  (end.kind === 'blocked' && ['unread', 'hangs'].includes(end.blocker));

/** Returns the control planes that were wiped, unless one has since been told to restore: a second one must not be. */
function listWipedAndNotRestored({
  nodes,
  orders: { wipes, restore },
  now,
}: RestoreObservation): readonly NodeRecord[] {
  const since = Math.max(now - restoreTimeoutsMs.resume, restore && !restore.hasFailed ? restore.at : 0);
  return nodes.filter(({ address }) => (wipes.get(address) ?? 0) > since);
}

/** Says how to see that a control plane has no etcd data. A node that is away may run either kind of Talos. */
function describeEmptyCheck(advise: Advise, node: NodeRecord): readonly MessageLine[] {
  const name = nodeName(node);
  if (hasFeature('etcdMembership', getTalosVersion(node))) {
    return [
      `Wait until ${name} reports the phase "joining":`,
      toDirectLookLine(advise, node, 'get', 'etcdmembershipstatus'),
    ];
  }
  return [`Wait until the kernel log of ${name} asks for a bootstrap:`, toDirectLookLine(advise, node, 'dmesg')];
}

/** Returns no lines unless the restore has stalled between a wipe and the snapshot. */
export function describeFinishByHand(
  advise: Advise,
  observation: RestoreObservation,
  end: RestoreOutcome,
  snapshot: ManualRestoreSnapshot,
): readonly MessageLine[] {
  const wiped = listWipedAndNotRestored(observation);
  const target = wiped.find(({ contact }) => contact.state === 'answering') ?? wiped[0];
  if (!isStall(end) || !target) return [];
  const { responding, silent } = groupControlPlanes(observation.nodes);
  const unwiped = responding.filter((node) => !wiped.includes(node) && getNodeEtcdState(observation, node) !== 'empty');
  const away = silent.filter((node) => !wiped.includes(node));
  const lines: MessageLine[] = [
    `${joinNodeNames(wiped)} got the command to wipe, and the snapshot is not restored yet. You can also finish by hand, but talosctl checks nothing.`,
  ];
  if (unwiped.length > 0) {
    lines.push(`First wipe ${joinNodeNames(unwiped)} too, because old etcd data would form a second cluster:`);
    lines.push(...unwiped.map((node) => toWipeLine(advise, observation, node)));
  }
  if (away.length > 0) lines.push(`Keep ${joinNodeNames(away)} switched off.`);
  return [
    ...lines,
    ...describeEmptyCheck(advise, target),
    ...snapshot.before,
    `Then restore the snapshot on ${nodeName(target)}, and on no other control plane:`,
    toPlannedLine(advise, target, ...buildEtcdRestoreArgs(snapshot)),
  ];
}
