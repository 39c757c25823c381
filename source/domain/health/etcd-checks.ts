import type { Advise } from '../advice/steps.ts';
import { pluralize } from '../base/count-text.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { describeEtcdDoubt, type EtcdDoubt } from '../cluster/etcd/etcd-doubt.ts';
import { isUnresponsive, type NodeRecord } from '../cluster/nodes/node.ts';
import { checkEtcdQuorum, explainUnknownEtcdState, listEtcdMemberProblems } from '../doctor/etcd/etcd.ts';
import { type DoctorFinding, formatRemedyClause } from '../doctor/finding.ts';
import { createHealthCheck, type HealthCheck, type HealthFinding, healthFinding, type InspectTarget } from './types.ts';

const etcdPageTarget: InspectTarget = { kind: 'etcd' };

const checkTitles = {
  'etcd-members': 'etcd members are healthy',
  'etcd-quorum': 'etcd quorum',
  'etcd-leader': 'etcd leader',
  'etcd-alarms': 'etcd alarms',
} as const;

type EtcdCheckId = keyof typeof checkTitles;

/** If the member's node responds, its log shows the reason. */
function getMemberTarget(address: string | null, nodes: readonly NodeRecord[]): InspectTarget {
  const node = nodes.find((record) => record.address === address);
  if (address === null || !node) return etcdPageTarget;
  return isUnresponsive(node) ? { kind: 'node', address } : { kind: 'log', address, service: 'etcd' };
}

/** Converts the doctor's findings about etcd members into health findings. */
function listMemberFindings(
  etcd: EtcdSummary,
  nodes: readonly NodeRecord[],
  names: readonly DoctorFinding['name'][],
  advise: Advise,
): readonly HealthFinding[] {
  return listEtcdMemberProblems(etcd)
    .filter(({ name }) => names.includes(name))
    .map(({ name, wording, member, ...problem }) =>
      healthFinding(
        name === 'etcd-join' ? 'warning' : 'failed',
        `${member.name}: ${wording}`,
        name === 'etcd-member' ? getMemberTarget(member.address, nodes) : etcdPageTarget,
        formatRemedyClause(problem, advise),
      ),
    );
}

function listQuorumFindings(etcd: EtcdSummary, advise: Advise): readonly HealthFinding[] {
  const { error, findings } = checkEtcdQuorum(etcd);
  if (error) return [healthFinding('warning', error.message, etcdPageTarget, error.hint)];
  const lost = findings.map((finding) =>
    healthFinding('failed', finding.text, etcdPageTarget, formatRemedyClause(finding, advise)),
  );
  if (lost.length > 0 || etcd.members?.filter(({ learner }) => !learner).length !== 2) return lost;
  const reason = 'etcd has two members and stops if either is down';
  return [healthFinding('warning', reason, etcdPageTarget, 'add a third control plane')];
}

function describeQuorum({ quorum, healthyVoters }: EtcdSummary, doubt?: EtcdDoubt | null): string {
  if (!quorum) return '';
  return `${healthyVoters} healthy, ${quorum.needed} needed${doubt ? `, ${describeEtcdDoubt(doubt)}` : `: can lose ${quorum.tolerates}`}`;
}

/** Explains why the members' state is unknown. A read error fails the check, whereas unread members only warn. */
function listUnknownEtcdFindings(etcd: EtcdSummary): readonly HealthFinding[] {
  const failure = explainUnknownEtcdState(etcd);
  if (failure === null) return [];
  const state = failure.kind === 'permission' ? 'not allowed' : etcd.error ? 'failed' : 'warning';
  return [healthFinding(state, failure.message, etcdPageTarget, failure.hint)];
}

export function checkEtcdHealth(
  advise: Advise,
  etcd: EtcdSummary,
  nodes: readonly NodeRecord[],
  doubt?: EtcdDoubt | null,
): readonly HealthCheck[] {
  const { members, leaderId } = etcd;
  const isReading = members === null && checkEtcdQuorum(etcd).state === 'reading';
  const check = (id: EtcdCheckId, passed: string, findings: readonly HealthFinding[]): HealthCheck =>
    createHealthCheck({
      id,
      title: checkTitles[id],
      passed,
      findings: isReading ? [] : members === null ? listUnknownEtcdFindings(etcd) : findings,
      reading: isReading ? 'reading etcd' : null,
    });
  const memberFindings = listMemberFindings(etcd, nodes, ['etcd-member', 'etcd-join'], advise);
  const leaderless = leaderId === null ? [healthFinding('failed', 'etcd has no leader', etcdPageTarget)] : [];
  return [
    check('etcd-members', pluralize(members?.length ?? 0, 'member'), memberFindings),
    check('etcd-quorum', describeQuorum(etcd, doubt), listQuorumFindings(etcd, advise)),
    check('etcd-leader', members?.find(({ id }) => id === leaderId)?.name ?? leaderId ?? '', leaderless),
    check('etcd-alarms', 'none', listMemberFindings(etcd, nodes, ['etcd-alarm'], advise)),
  ];
}
