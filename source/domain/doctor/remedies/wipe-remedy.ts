import { getLastList, getLastValue } from '../../base/loaded.ts';
import { hasEtcdPartition } from '../../cluster/etcd/etcd.ts';
import { getNodeRole, toStepNode } from '../../cluster/nodes/node.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, Remedy } from '../finding.ts';
import { createDiskResolver } from '../kernel/kernel-devices.ts';

/** A SMART warning and yesterday's errors explain no other finding, but they speak against a wipe. */
const isSystemDiskFault = (
  { name, subject, node, isAlone, damaged }: DoctorFinding,
  diagnosed: DiagnosedNode,
): boolean =>
  (name === 'disk' || (name === 'file-system' && damaged === undefined)) &&
  node === diagnosed.node.address &&
  (!isAlone || (subject?.kind === 'disk' && createDiskResolver(diagnosed, [])(subject.name).use === 'system'));

/** Returns null if the other members are known to keep etcd's data and its quorum. */
function findEtcdReasonToWait({ etcd, member, getReading }: DiagnosedNode): Remedy | null {
  const isListed = etcd.list === 'read' && etcd.memberCount !== null;
  const voters = (etcd.memberCount ?? 0) - (etcd.learners ?? 0);
  const isHealthyVoter = member?.health === 'healthy' && member.role !== 'learner';
  // A node whose member is unknown may be one of the healthy voters.
  const others = (etcd.healthyVoters ?? 0) - Number(isHealthyVoter || member === undefined);
  if (isListed && others > voters / 2) return null;
  const isApart = hasEtcdPartition(getLastList(getReading('volumes')));
  const risk = isApart ? 'etcd may need this member' : 'it may hold the only usable copy of etcd';
  const next =
    isListed && voters > 1
      ? 'Do not wipe EPHEMERAL yet: etcd needs this member for its quorum. First get a majority of healthy members without it.'
      : `Do not wipe EPHEMERAL yet: ${risk}. First get a snapshot, and back up its local volumes. ${isApart ? 'Then reset only EPHEMERAL, not gracefully.' : 'Then restore the snapshot, which wipes EPHEMERAL.'}`;
  return { next, ...(isHealthyVoter && { steps: [{ action: 'snapshot', file: 'etcd.db' }] }) };
}

/** Offers the reset plan for EPHEMERAL alone, unless the wipe would not last or could cost the cluster. */
export function getWipeRemedy(diagnosed: DiagnosedNode, findings: readonly DoctorFinding[]): Remedy {
  const { node, member, getReading } = diagnosed;
  if (findings.some((finding) => isSystemDiskFault(finding, diagnosed))) {
    return { next: 'The system disk has errors, so a wipe would not last. Back up its data, and fix the disk first.' };
  }
  const isWorker = getNodeRole(node) === 'worker';
  const wait = isWorker ? null : findEtcdReasonToWait(diagnosed);
  if (wait) return wait;
  if (getLastValue(getReading('kernelLog')) === null) {
    return { next: 'Do not wipe EPHEMERAL yet: the state of its disk is unknown. Run the doctor again.' };
  }
  // A graceful reset fails if the node cannot leave etcd, and a drain needs the kubelet.
  const isGraceful = isWorker
    ? getLastList(node.facts.services).some(({ id, state }) => id === 'kubelet' && state === 'Running')
    : member?.health === 'healthy';
  const losesEtcd = !isWorker && (isGraceful || !hasEtcdPartition(getLastList(getReading('volumes'))));
  return {
    next: `Wipe the node’s EPHEMERAL partition. That deletes the images, logs and local volumes on it${losesEtcd ? ', and its copy of etcd' : ''}; the machine config stays.`,
    steps: [{ action: 'wipe', node: toStepNode(node), partition: 'EPHEMERAL', isGraceful }],
  };
}
