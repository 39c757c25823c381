import { lookWithTalosctl } from '../advice/steps.ts';
import type { EtcdSummary } from '../cluster/etcd/etcd.ts';
import { nodeName } from '../cluster/nodes/node.ts';
import { listNodesOutsideEtcd } from '../cluster/nodes/node-facts.ts';
import { checkEtcdQuorum, explainUnknownEtcdState, listEtcdMemberProblems } from '../doctor/etcd/etcd.ts';
import { formatRemedyClause } from '../doctor/finding.ts';
import { createGroupFinding } from './answers.ts';
import { etcdUnknownFindingKey, findEtcdBlockers } from './etcd.ts';
import { makeFinding, makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { DownNode, NodeDownPolicy, RuleResult } from './policy.ts';
import type { Finding } from './survey.ts';

const stillReadingResult: RuleResult = { findings: [], reading: 'etcd status and members' };

const isReading = ({ isPending, list }: EtcdSummary): boolean => isPending || list === 'loading';

type EtcdInput = Pick<PlanInput, 'etcd' | 'advise'>;

interface EtcdProblem {
  readonly kind: keyof NodeDownPolicy['etcd'];
  readonly reason: string;
  readonly remedy: string | null;
  /** The affected member. This is missing if the state of etcd is unknown. */
  readonly member?: { readonly id: string; readonly address: string | null };
}

function listEtcdProblems({ etcd, advise }: EtcdInput): readonly EtcdProblem[] {
  const unknown = explainUnknownEtcdState(etcd);
  return [
    ...(unknown ? [{ kind: 'unknown', reason: unknown.message, remedy: unknown.hint } as const] : []),
    ...listEtcdMemberProblems(etcd).map((problem) => ({
      kind: problem.name,
      reason: problem.sentence,
      remedy: formatRemedyClause(problem, advise),
      member: problem.member,
    })),
  ];
}

function findOverridableProblem(
  etcd: EtcdSummary,
  { reason, remedy, member }: EtcdProblem,
  { address, loss, isLast, rebootsFailedEtcd }: DownNode,
): readonly Finding[] {
  if (rebootsFailedEtcd) return [];
  if (member) {
    const isAtRisk = findEtcdBlockers(etcd, loss).unhealthy.some(({ id }) => id === member.id);
    return isAtRisk ? [makeFinding('blocked', reason, remedy, { address, key: `etcd-member/${member.id}` })] : [];
  }
  // Once the run has taken all the others down, no member is left to report, and there is no quorum to protect.
  const isHarmless = loss.role === 'worker' || (isLast === true && loss.down.length > 0);
  return [
    makeFinding(isHarmless ? 'warning' : 'blocked', reason, remedy, {
      address,
      key: etcdUnknownFindingKey,
      topics: { id: etcdUnknownFindingKey, nodes: [] },
    }),
  ];
}

/** Such a member has no vote to lose. No other control plane may go down until it is back. */
function checkMemberWithoutCri(
  { reason, member }: EtcdProblem,
  { name, address }: DownNode,
  isAlone: boolean,
): Finding {
  const remedy = isAlone ? null : `to cure it with another Talos, exclude every control plane but ${name}`;
  const about = { address, topics: `etcd-member/${member?.id}` };
  return makeFinding(isAlone ? 'warning' : 'blocked', `${reason}, and its CRI is down`, remedy, about);
}

/** Checks for members that are unknown, unhealthy or learners, and for alarms. */
export function checkEtcdMembers(input: EtcdInput, nodes: readonly DownNode[], policy: NodeDownPolicy): RuleResult {
  const { etcd } = input;
  if (isReading(etcd)) return stillReadingResult;
  const controlPlanes = nodes.filter(({ loss }) => loss.role !== 'worker');
  const hasControlPlane = controlPlanes.length > 0;
  const findings = listEtcdProblems(input).flatMap((problem) => {
    const { kind, reason, remedy, member } = problem;
    const effect = policy.etcd[kind];
    if (effect === 'override') return nodes.flatMap((node) => findOverridableProblem(etcd, problem, node));
    const cured = controlPlanes.find(({ address, isCriDown }) => isCriDown && address === member?.address);
    if (cured && kind === 'etcd-member') return checkMemberWithoutCri(problem, cured, controlPlanes.length === 1);
    const blocks = effect === 'block' || (effect === 'block control planes' && hasControlPlane);
    const about = member?.address ? { address: member.address } : {};
    return [
      makeFinding(blocks ? 'blocked' : 'warning', reason, remedy, { ...about, topics: `${kind}/${member?.id ?? ''}` }),
    ];
  });
  return { findings, reading: null };
}

/** The remedy depends on why the other members have no quorum. */
function chooseQuorumRemedy(etcd: EtcdSummary, { loss }: DownNode, policy: NodeDownPolicy, outsider?: string): string {
  const alternative = policy.canOverrideQuorum ? ', or confirm that etcd loses quorum' : '';
  if (findEtcdBlockers(etcd, loss).unhealthy.length > 0) return `bring the other members back first${alternative}`;
  if (loss.down.length > 0) return `leave more control planes running first${alternative}`;
  if (etcd.members?.some(({ healthy, learner }) => learner || !healthy)) {
    return `get every etcd member healthy and voting first${alternative}`;
  }
  if (outsider) return `get ${outsider} to join etcd first${alternative}`;
  return `add a third control plane${alternative ? ` first${alternative}` : ', or remove one of the two'}`;
}

/** Handles the last control plane, which has no quorum to keep. Returns null for other nodes or a sole member. */
function checkLastMember(etcd: EtcdSummary, { name, loss, isLast, losesMember }: DownNode): Finding | null {
  if (!isLast) return null;
  if (loss.leaves && loss.role !== 'worker') {
    const reason = `${name} is the last control plane, so its member cannot leave etcd`;
    return makeFinding('blocked', reason, 'turn off graceful; the cluster is lost then');
  }
  const { unknown, breaks } = findEtcdBlockers(etcd, loss);
  if (!losesMember || (unknown ?? breaks) === null) return null;
  return makeWarning('no-quorum-left', 'no other etcd member is up, so there is no quorum to keep', null);
}

type QuorumInput = Pick<PlanInput, 'nodes' | 'etcd'>;

/** Returns the names of the other control planes that respond, but are not members. */
const listOutsiders = ({ nodes, etcd }: QuorumInput, address: string): readonly string[] =>
  listNodesOutsideEtcd(nodes, etcd)
    .filter((node) => node.address !== address && node.contact.state === 'answering')
    .map(nodeName);

/** Describes the other control planes that respond, but have no vote. */
export const describeNonVoters = (input: QuorumInput, address: string): readonly string[] => [
  ...(input.etcd.members ?? [])
    .filter((member) => member.learner && member.healthy)
    .map(({ name }) => `${name} is a learner without a vote`),
  ...listOutsiders(input, address).map((name) => `${name} is not an etcd member`),
];

function findQuorumRisk(input: QuorumInput & EtcdInput, node: DownNode, policy: NodeDownPolicy): Finding | null {
  const { etcd } = input;
  const { name, loss } = node;
  if (node.rebootsFailedEtcd) return null;
  const { unknown, breaks } = findEtcdBlockers(etcd, loss);
  const isMember = loss.role !== 'worker';
  if (unknown !== null) {
    // Only warn here, because `checkEtcdMembers` already asks for an override.
    return policy.etcd.unknown === 'override'
      ? makeWarning('quorum-unknown', 'unknown whether etcd keeps quorum', null)
      : makeFinding('blocked', unknown, explainUnknownEtcdState(etcd)?.hint ?? null);
  }
  const [lost] = policy.needsWorkingNode ? checkEtcdQuorum(etcd).findings : [];
  if (lost) return makeFinding('blocked', lost.text, formatRemedyClause(lost, input.advise));
  if (policy.needsWorkingNode && isMember && !etcd.members?.some(({ id }) => id === loss.memberId)) {
    const remedy = `check its etcd: ${input.advise(lookWithTalosctl(node.address, 'service', 'etcd'))}`;
    return makeFinding('blocked', `${name}: its etcd member is unknown`, remedy);
  }
  if (breaks !== null) {
    const key = policy.canOverrideQuorum ? 'break-quorum' : undefined;
    const [outsider] = listOutsiders(input, node.address);
    const causes = describeNonVoters(input, node.address);
    const reason = causes.length > 0 ? `${causes.join(', ')}, so ${breaks}` : breaks;
    return makeFinding('blocked', reason, chooseQuorumRemedy(etcd, node, policy, outsider), { key });
  }
  return null;
}

/**
 * Checks that the other members keep quorum while each node is down.
 * @param warn - turns a warning, e.g. that the node has the only member, into the task's findings
 */
export function checkQuorum<N extends DownNode>(
  input: QuorumInput & EtcdInput,
  nodes: readonly N[],
  policy: NodeDownPolicy,
  warn: (node: N, warning: string) => readonly Finding[],
): RuleResult {
  const { etcd } = input;
  if (isReading(etcd)) return stillReadingResult;
  const all = nodes.flatMap((node) => {
    const risk = checkLastMember(etcd, node) ?? findQuorumRisk(input, node, policy);
    const warnings = risk ? [] : findEtcdBlockers(etcd, node.loss).warnings.flatMap((warning) => warn(node, warning));
    return (risk ? [risk] : warnings).map((found) => ({ node, found }));
  });
  // A reason shared by several nodes is reported once, unless each node needs its own override.
  const groups = Map.groupBy(all, ({ found }) => (found.canOverride ? found : found.reason));
  const findings = [...groups.values()].flatMap((same) =>
    createGroupFinding(
      same.map(({ node }) => node),
      () => same[0]?.found as Finding,
    ),
  );
  return { findings, reading: null };
}
