import type { AdviceStep } from '../../advice/steps.ts';
import { getLastList, getLastValue } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import { getEtcdActivity, getEtcdService, isEtcdWaitingToJoin } from '../../cluster/etcd/activity.ts';
import { getFreshEtcdStatus, hasEtcdPartition } from '../../cluster/etcd/etcd.ts';
import { computeQuorum } from '../../cluster/etcd/quorum.ts';
import { isUnresponsive, toStepNode } from '../../cluster/nodes/node.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import type { DoctorFinding, Findings, Remedy } from '../finding.ts';
import { cleanLogLine } from '../logs/evidence-line.ts';
import { type EtcdLogEntry, getEtcdLogEntries } from './etcd-log.ts';

export const foreignEtcdDataKey = 'etcd:other-data';

/** Returns the step that deletes the node's etcd data, and a description of what it wipes. */
export function getWipeInstructions({ node, getReading }: DiagnosedNode): {
  readonly what: string;
  readonly steps: readonly AdviceStep[];
} {
  const hasOwnPartition = hasEtcdPartition(getLastList(getReading('volumes')));
  const partition = hasOwnPartition ? 'ETCD' : 'EPHEMERAL';
  return {
    what: hasOwnPartition ? 'its ETCD partition' : 'its EPHEMERAL partition (this deletes its local volumes)',
    steps: [{ action: 'wipe', node: toStepNode(node), partition, isGraceful: false }],
  };
}

const buildLogEvidenceFields = ({ node }: DiagnosedNode, { line }: EtcdLogEntry) =>
  ({
    node: node.address,
    severity: 'bad',
    opens: { log: 'etcd' },
    evidence: [{ label: 'etcd log', text: cleanLogLine(line) }],
  }) as const;

/** A control plane that is switched on with its old data after a restore can never join. */
export function findForeignEtcdData(diagnosed: DiagnosedNode): DoctorFinding | null {
  const entry = getEtcdLogEntries(diagnosed).findLast(({ line }) => line.includes('cluster ID mismatch'));
  if (entry === undefined) return null;
  const { what, steps } = getWipeInstructions(diagnosed);
  return {
    ...buildLogEvidenceFields(diagnosed, entry),
    name: 'etcd-member',
    key: foreignEtcdDataKey,
    text: 'its etcd has the data of another cluster, e.g. from before a restore',
    next: `If etcd was restored on another machine, wipe ${what}, and do not start another old control plane until then. If it was restored here, never wipe it: switch the old control planes off.`,
    steps,
  };
}

/** Returns the last log entry that matches the fatal error pattern, unless etcd has served clients since. */
function findFatalLogEntry(diagnosed: DiagnosedNode, pattern: RegExp): EtcdLogEntry | undefined {
  const { node } = diagnosed;
  const stage = getLastValue(node.facts.machineStatus)?.stage;
  const isMeantToRun =
    !isUnresponsive(node) && (stage === 'running' || stage === 'booting') && !isEtcdWaitingToJoin(node);
  if (!isMeantToRun || getEtcdService(node)?.health === 'OK') return undefined;
  const entries = getEtcdLogEntries(diagnosed);
  const servedAt = entries.findLastIndex(({ message }) => message.includes('ready to serve client requests'));
  return entries.slice(servedAt + 1).findLast(({ message, error }) => pattern.test(`${message} ${error}`));
}

const hasQuorumWithoutMember = ({ etcd }: DiagnosedNode): boolean => etcd.list === 'read' && etcd.quorum?.held === true;

/** Talos stops etcd only when its member leaves, and then deletes its data (LeaveCluster in internal/pkg/etcd). */
export function getLeftEtcdRemedy({ node }: DiagnosedNode): Remedy | null {
  if (getEtcdActivity(node).kind !== 'stopped') return null;
  return {
    next: 'Reboot the node, so that it joins etcd again, or reset it to retire it. Leaving has deleted its copy.',
    steps: [{ action: 'reboot', node: toStepNode(node) }],
  };
}

function findRemovedMember(diagnosed: DiagnosedNode): Findings {
  const { etcd, member } = diagnosed;
  const entry = findFatalLogEntry(diagnosed, /permanently removed from the cluster/);
  const isListed = etcd.list === 'read' && etcd.members?.some(({ id }) => id === member?.id);
  if (entry === undefined || isListed) return [];
  const { what, steps } = getWipeInstructions(diagnosed);
  const base = { ...buildLogEvidenceFields(diagnosed, entry), name: 'etcd-data', key: 'etcd:removed' } as const;
  const leftRemedy = getLeftEtcdRemedy(diagnosed);
  if (leftRemedy) return { ...base, text: 'it has left etcd', ...leftRemedy };
  const text = 'it was removed from etcd, and cannot join again with its old data';
  if (!hasQuorumWithoutMember(diagnosed)) {
    return { ...base, text, next: 'Keep this member’s data for now, and get the other members healthy first.' };
  }
  const spare = etcd.quorum?.tolerates === 0 ? ' Until then, no other control plane may fail.' : '';
  return { ...base, text, next: `Wipe ${what}; the node then joins as a new member.${spare}`, steps };
}

/** bbolt, the write-ahead log and raft log these errors about files that they cannot use. The last means that the log is gone. */
const damagedDataPattern =
  /freepages: |invalid freelist page|invalid page type|invalid database|checksum error|crc mismatch|max entry size limit exceeded|failed to recover v3 backend|Was the raft log corrupted|has already been bootstrapped/;

function getDamagedDataRemedy(diagnosed: DiagnosedNode, isMajorityLeft: boolean): Remedy {
  if (hasQuorumWithoutMember(diagnosed)) {
    const { what, steps } = getWipeInstructions(diagnosed);
    // A node without data replaces the member that has its host name (`addMember` in Talos' services/etcd.go).
    return {
      next: `The other members have the data. Check this node’s disk, and wipe ${what}; it then joins as a new member.`,
      steps,
    };
  }
  if (isMajorityLeft) return { next: 'Wipe nothing yet. Bring the other members back first: they have the data.' };
  return {
    next: 'Too few of the known members have intact data to form a quorum. Check the disks and any other control plane, then restore a snapshot. The command asks before each step.',
    steps: [{ action: 'restore' }],
  };
}

/** Finds members that cannot run because of their data. `controlPlanes` includes machines of unknown role. */
export function findEtcdDataProblems(controlPlanes: readonly DiagnosedNode[]): Findings {
  const damaged = controlPlanes.flatMap((diagnosed) => {
    const entry =
      getFreshEtcdStatus(diagnosed.node) === null ? findFatalLogEntry(diagnosed, damagedDataPattern) : undefined;
    return entry ? [{ diagnosedNode: diagnosed, entry }] : [];
  });
  const voters = Math.max(controlPlanes.length, controlPlanes[0]?.etcd.memberCount ?? 0);
  const isMajorityLeft = computeQuorum(voters, voters - damaged.length).held;
  return [
    controlPlanes.map(findRemovedMember),
    damaged.map(({ diagnosedNode, entry }) => ({
      ...buildLogEvidenceFields(diagnosedNode, entry),
      name: 'etcd-data',
      key: 'etcd:damaged',
      text: withDetails('etcd cannot start', 'its database is damaged'),
      ...getDamagedDataRemedy(diagnosedNode, isMajorityLeft),
    })),
  ];
}
