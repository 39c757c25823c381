import type { StepOf } from '../../advice/steps.ts';
import { formatBytes } from '../../base/bytes.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { type EtcdSummary, isEtcdFull } from '../../cluster/etcd/etcd.ts';
import { type EtcdStatus, isUnresponsive, type NodeRecord, nodeName, toStepNode } from '../../cluster/nodes/node.ts';
import { nameSetting } from '../../talos/setting-advice.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, Findings, Remedy } from '../finding.ts';

/** etcd uses this if the flag is missing or 0. A negative value turns the quota off (server/storage/quota.go). */
const defaultQuotaBytes = 2 * 1024 ** 3;
const warningShare = 0.8;
/** talosctl rounds sizes to two digits. A larger database without an alarm has its quota from `machine.env`. */
const maxCredibleShare = 1.05;

/**
 * Reads the quota from the command line of the running etcd, because a changed machine config only applies once etcd
 * restarts. Returns null if it is unknown.
 */
export function findEtcdQuota({ getReading }: DiagnosedNode): number | null {
  const candidates = getLastList(getReading('processes')).filter(({ command }) =>
    command.startsWith('/usr/local/bin/etcd '),
  );
  // A pod may run an etcd too, but not with Talos' certificates.
  const etcd = candidates.find(({ command }) => command.includes('=/system/secrets/etcd/')) ?? candidates[0];
  if (!etcd) return null;
  const bytes = Number(/ --quota-backend-bytes=(\S+)/.exec(etcd.command)?.[1] ?? 0);
  if (Number.isNaN(bytes)) return null;
  return bytes < 0 ? Infinity : bytes || defaultQuotaBytes;
}

export const isNearDefaultQuota = ({ facts }: NodeRecord): boolean =>
  (getLastValue(facts.etcdStatus)?.dbBytes ?? 0) >= warningShare * defaultQuotaBytes;

export function describeDatabaseUse(node: NodeRecord, label = 'database'): NonNullable<DoctorFinding['evidence']> {
  const { dbBytes, inUseBytes } = getLastValue(node.facts.etcdStatus) ?? {};
  if (dbBytes == null || inUseBytes == null) return [];
  const freeBytes = Math.max(0, dbBytes - inUseBytes);
  return [{ label, text: `${formatBytes(inUseBytes)} in use; defragmenting frees ${formatBytes(freeBytes)}` }];
}

/** A database that was just defragmented has a few free pages again. */
const maxFreeShareAfterDefragmenting = 0.1;

const raiseQuotaAdvice = `raise quota-backend-bytes in ${nameSetting('etcdFlags')}, and reboot each control plane`;

/** NOSPACE takes two steps: every member is defragmented, and then the alarm is disarmed. Returns null for a database that is full of data. */
export function findNoSpaceStep(status: EtcdStatus | null, quotaBytes: number | null): 'defragment' | 'disarm' | null {
  const { dbBytes, inUseBytes } = status ?? {};
  if (dbBytes == null || inUseBytes == null) return 'defragment';
  // Free pages do not matter once the file is well below a known quota.
  if (quotaBytes !== null && dbBytes < warningShare * quotaBytes) return 'disarm';
  if (dbBytes - inUseBytes > maxFreeShareAfterDefragmenting * dbBytes) return 'defragment';
  return dbBytes < warningShare * (quotaBytes ?? defaultQuotaBytes) ? 'disarm' : null;
}

/** etcd refuses to defragment a learner. The leader goes last, as each change of leader costs an election. */
function listDefragmentSteps(
  { members, leaderId }: EtcdSummary,
  only?: readonly string[],
): readonly StepOf<'defragment'>[] {
  const voters = (members ?? []).filter(({ learner }) => !learner);
  return voters
    .toSorted((a, b) => Number(a.id === leaderId) - Number(b.id === leaderId))
    .flatMap(({ address, name }) =>
      address === null || only?.includes(address) === false ? [] : { action: 'defragment', node: { address, name } },
    );
}

export function getNoSpaceRemedy(diagnosed: DiagnosedNode): Remedy {
  const action = findNoSpaceStep(getLastValue(diagnosed.node.facts.etcdStatus), findEtcdQuota(diagnosed));
  const defragment = listDefragmentSteps(diagnosed.etcd);
  const disarm = { action: 'disarm', node: defragment[0]?.node ?? toStepNode(diagnosed.node) } as const;
  if (action === 'disarm')
    return { next: 'etcd has space again, but takes no writes until you disarm the alarm.', steps: [disarm] };
  const steps = [...defragment, disarm];
  if (action === 'defragment')
    return { next: 'Defragment etcd to free space. Then disarm the alarm, so that writes resume.', steps };
  // Only a compaction frees what was deleted, and the API server starts each with a write (storage/etcd3/compact.go).
  return {
    next: `etcd is full of data. Delete unneeded objects, defragment and disarm the alarm: Kubernetes then frees their space within ten minutes. If the alarm comes back, ${raiseQuotaAdvice}.`,
    steps,
  };
}

interface Database {
  readonly node: NodeRecord;
  readonly dbBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
}

const getShare = ({ dbBytes, quotaBytes }: Database): number => dbBytes / quotaBytes;

function measureDatabase(diagnosed: DiagnosedNode): Database | null {
  const { node } = diagnosed;
  const { dbBytes, inUseBytes } = getLastValue(node.facts.etcdStatus) ?? {};
  const quotaBytes = findEtcdQuota(diagnosed);
  if (dbBytes == null || quotaBytes === null || isUnresponsive(node)) return null;
  return { node, dbBytes, inUseBytes: inUseBytes ?? dbBytes, quotaBytes };
}

function getRemedy(databases: readonly Database[], etcd: EtcdSummary): Remedy {
  const risk = 'At the quota, Kubernetes can no longer write.';
  if (databases.some(({ inUseBytes, quotaBytes }) => inUseBytes >= warningShare * quotaBytes)) {
    return {
      next: `Defragmenting frees too little. Delete unneeded objects, and defragment ten minutes later. Or ${raiseQuotaAdvice}. ${risk}`,
    };
  }
  return {
    next: `Defragment one member at a time. ${risk}`,
    steps: listDefragmentSteps(
      etcd,
      databases.map(({ node }) => node.address),
    ),
  };
}

/** Returns one finding for the cluster, because the first member to reach its quota stops all writes. */
export function findEtcdNearQuota(controlPlanes: readonly DiagnosedNode[], etcd: EtcdSummary): Findings {
  if (isEtcdFull(etcd)) return null;
  const databases = controlPlanes
    .flatMap((diagnosed) => measureDatabase(diagnosed) ?? [])
    .filter((database) => getShare(database) >= warningShare && getShare(database) <= maxCredibleShare)
    .toSorted((a, b) => getShare(b) - getShare(a));
  const [fullest] = databases;
  if (!fullest) return null;
  return {
    name: 'etcd-space',
    key: 'etcd:space',
    text: withDetails(
      `the etcd database of ${nodeName(fullest.node)} is close to its quota`,
      `${formatBytes(fullest.dbBytes)} of ${formatBytes(fullest.quotaBytes)}`,
    ),
    ...getRemedy(databases, etcd),
    concerns: databases.map(({ node }) => node.address),
    evidence: databases.flatMap(({ node }) =>
      describeDatabaseUse(node, databases.length > 1 ? nodeName(node) : undefined),
    ),
  };
}
