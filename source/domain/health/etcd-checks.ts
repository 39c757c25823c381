import { clusterEtcdCheck, etcdUnknown, listEtcdMemberProblems } from '../doctor/etcd.ts';
import type { DoctorFinding } from '../doctor/finding.ts';
import { formatRemedyClause } from '../doctor/finding.ts';
import type { EtcdSummary } from '../etcd.ts';
import type { NodeRecord } from '../node.ts';
import { isSilent } from '../node.ts';
import { counted } from '../words.ts';
import { concludeCheck, type HealthCheck, type HealthFinding, healthFinding, type InspectTarget } from './types.ts';

const etcdPage: InspectTarget = { kind: 'etcd' };

const titles = {
  'etcd-members': 'etcd members are healthy',
  'etcd-quorum': 'etcd quorum',
  'etcd-leader': 'etcd leader',
  'etcd-alarms': 'etcd alarms',
} as const;

type EtcdCheckId = keyof typeof titles;

/** If the member's node responds, its log shows the reason. */
function getMemberTarget(address: string | null, nodes: readonly NodeRecord[]): InspectTarget {
  const node = nodes.find((one) => one.address === address);
  if (address === null || !node) return etcdPage;
  return isSilent(node) ? { kind: 'node', address } : { kind: 'log', address, service: 'etcd' };
}

/** Converts the doctor's findings about etcd members into health findings. */
function memberProblemFindings(
  etcd: EtcdSummary,
  nodes: readonly NodeRecord[],
  names: readonly DoctorFinding['name'][],
): readonly HealthFinding[] {
  return listEtcdMemberProblems(etcd)
    .filter(({ name }) => names.includes(name))
    .map(({ name, wording: says, member, ...problem }) =>
      healthFinding(
        name === 'etcd-join' ? 'warning' : 'failed',
        `${member.name}: ${says}`,
        name === 'etcd-member' ? getMemberTarget(member.address, nodes) : etcdPage,
        formatRemedyClause(problem),
      ),
    );
}

function quorumFindings(etcd: EtcdSummary): readonly HealthFinding[] {
  const { error, findings } = clusterEtcdCheck(etcd);
  if (error) return [healthFinding('warning', error.message, etcdPage, error.hint)];
  const lost = findings.map((one) => healthFinding('failed', one.text, etcdPage, formatRemedyClause(one)));
  if (lost.length > 0 || etcd.members?.filter(({ learner }) => !learner).length !== 2) return lost;
  const reason = 'etcd has two members and stops if either is down';
  return [healthFinding('warning', reason, etcdPage, 'add a third control plane')];
}

function describeQuorum({ quorum, healthyVoters }: EtcdSummary): string {
  return quorum ? `${healthyVoters} healthy, ${quorum.needed} needed: can lose ${quorum.tolerates}` : '';
}

/** Explains why the members' state is unknown. A read error fails, but members that were never read only warn. */
function unknownFindings(etcd: EtcdSummary): readonly HealthFinding[] {
  const failure = etcdUnknown(etcd);
  if (failure === null) return [];
  const state = failure.kind === 'permission' ? 'not allowed' : etcd.error ? 'failed' : 'warning';
  return [healthFinding(state, failure.message, etcdPage, failure.hint)];
}

export function etcdChecks(etcd: EtcdSummary, nodes: readonly NodeRecord[]): readonly HealthCheck[] {
  const { members, leaderId } = etcd;
  const isReading = members === null && clusterEtcdCheck(etcd).state === 'reading';
  const check = (id: EtcdCheckId, passed: string, findings: readonly HealthFinding[]): HealthCheck =>
    concludeCheck({
      id,
      title: titles[id],
      passed,
      findings: isReading ? [] : members === null ? unknownFindings(etcd) : findings,
      reading: isReading ? 'reading etcd' : null,
    });
  const ill = memberProblemFindings(etcd, nodes, ['etcd-member', 'etcd-join']);
  const leaderless = leaderId === null ? [healthFinding('failed', 'etcd has no leader', etcdPage)] : [];
  return [
    check('etcd-members', counted(members?.length ?? 0, 'member'), ill),
    check('etcd-quorum', describeQuorum(etcd), quorumFindings(etcd)),
    check('etcd-leader', members?.find(({ id }) => id === leaderId)?.name ?? leaderId ?? '', leaderless),
    check('etcd-alarms', 'none', memberProblemFindings(etcd, nodes, ['etcd-alarm'])),
  ];
}
