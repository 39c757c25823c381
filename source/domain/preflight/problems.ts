import { getLastValue } from '../base/loaded.ts';
import { getKubernetesName } from '../cluster/inventory/kubernetes-nodes.ts';
import { getNodeRole, isUnresponsive, type NodeRecord, nodeName } from '../cluster/nodes/node.ts';
import { findingRulesByName, isProblemFinding } from '../cluster/status/finding-kinds.ts';
import { isAbout } from '../cluster/status/finding-subject.ts';
import { isConditionFlapping, listConditionSubjects } from '../cluster/status/flaps.ts';
import { apiServerIdentity } from '../cluster/status/health.ts';
import { runBasicNodeChecks } from '../doctor/checks.ts';
import { toBasicDiagnosedNode } from '../doctor/diagnosed-node.ts';
import { collectFindings, type DoctorFinding } from '../doctor/finding.ts';
import { withUsedPlaces } from '../doctor/remedies/used-places.ts';
import { makeOverridableBlocker, makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import type { Finding } from './survey.ts';
import { type Topic, toTopics } from './warning-keys.ts';

const isNodeRunning = (node: NodeRecord): boolean =>
  !isUnresponsive(node) && (getLastValue(node.facts.machineStatus)?.stage ?? 'running') === 'running';

/** Unlike the doctor, a plan also counts problems that are muted or are normal just after a boot. */
function listNodeProblems(node: NodeRecord, { now, etcd, survey, problems = [] }: PlanInput): readonly DoctorFinding[] {
  const listed = getLastValue(survey.cluster.kubernetes)?.nodes.find(({ name }) => name === getKubernetesName(node));
  const object = listed && {
    name: listed.name,
    ready: listed.ready,
    role: getNodeRole(node) ?? 'worker',
    addresses: [],
  };
  const own = collectFindings(
    runBasicNodeChecks({ ...toBasicDiagnosedNode(node, now), member: undefined, etcd, ...(object && { object }) }),
  )
    .filter(isProblemFinding)
    .map((finding) => withUsedPlaces(finding, [toBasicDiagnosedNode(node, now)]));
  const isNew = (finding: DoctorFinding): boolean =>
    finding.node === node.address && !own.some(({ key }) => key === finding.key);
  // The doctor's reading of a condition is never newer than the node's own status.
  return [...own, ...problems.filter((finding) => isNew(finding) && finding.name !== 'condition')];
}

const extentBySeverity = { notice: 1, warning: 2, bad: 3 } as const;

/** A problem is new to the user again once it is more severe, or affects more pods or nodes. */
export function listProblemTopics({
  name,
  key,
  variant = '',
  severity,
  pods,
  concerns,
}: DoctorFinding): readonly Topic[] {
  const id = `${name}/${key}/${variant}`;
  return [
    { id, extent: extentBySeverity[severity] },
    ...(pods ? [{ id: `${id}/pods`, extent: pods.length }] : []),
    ...(concerns ? [{ id: `${id}/nodes`, extent: concerns.length }] : []),
  ];
}

const flapRemedy = 'wait: on a busy machine this clears by itself; if it lasts, check the logs';

/** Returns null unless the problem is a condition that may clear by itself. */
function toFlapFinding(
  node: NodeRecord,
  { key, subject }: DoctorFinding,
  reason: string,
  canBlock: boolean,
): Finding | null {
  const condition = getLastValue(node.facts.machineStatus)?.unmetConditions.find(({ name }) =>
    isAbout({ subject }, 'condition', name),
  );
  if (!condition || !isConditionFlapping(condition, node)) return null;
  const about = { name: nodeName(node), address: node.address };
  // The same failure is a warning once the service list has it, and the two are never read at the same moment.
  const isServiceOnly = condition.name === 'services' && !listConditionSubjects(condition).includes('etcd');
  const topics = toTopics([
    key,
    ...listConditionSubjects(condition).map((conditionSubject) => `${key}/${conditionSubject}`),
  ]);
  return canBlock && !isServiceOnly
    ? { ...makeOverridableBlocker(key, reason, flapRemedy, about), topics, isSettling: true }
    : makeWarning(topics, reason, flapRemedy, about);
}

interface ProblemCheckOptions {
  /** Only the problems of these nodes count, plus those of the whole cluster. */
  readonly nodes: readonly NodeRecord[];
  /** Only an upgrade is blocked by problems that have no dedicated check. */
  readonly canBlock: boolean;
  /** If true, the plan has its own API server check, which already reports servers that are down. */
  readonly checksApiServers: boolean;
}

/** Turns the doctor's problems into findings for a plan that takes nodes down, according to `findingRulesByName`. */
export function checkKnownProblems(
  input: PlanInput,
  { nodes, canBlock, checksApiServers }: ProblemCheckOptions,
): readonly Finding[] {
  function toFindings(problem: DoctorFinding, node: NodeRecord | null): readonly Finding[] {
    const { name, key, text, next } = problem;
    const { beforeDown } = findingRulesByName[name];
    if (beforeDown === 'guard' || beforeDown === 'ignore' || (key === apiServerIdentity.key && checksApiServers))
      return [];
    const topics = listProblemTopics(problem);
    if (node === null) return [makeWarning(topics, text, next)];
    const about = { name: nodeName(node), address: node.address };
    const reason = `${about.name}: ${text}`;
    const flap = toFlapFinding(node, problem, reason, canBlock);
    if (flap) return [flap];
    return [
      beforeDown === 'block' && canBlock
        ? { ...makeOverridableBlocker(key, reason, next, about), topics }
        : makeWarning(topics, reason, next, about),
    ];
  }
  // For a node that is not running, only the first problem is shown, as the rest follow from its stage. Upgrade plans
  // skip this, because they have their own check for stages.
  const notRunning = (canBlock ? [] : nodes)
    .filter((node) => !isUnresponsive(node) && !isNodeRunning(node))
    .flatMap((node) =>
      listNodeProblems(node, input)
        .slice(0, 1)
        .map((finding) =>
          makeWarning(listProblemTopics(finding), `${nodeName(node)}: ${finding.text}`, finding.next, {
            address: node.address,
          }),
        ),
    );
  return [
    ...notRunning,
    ...nodes
      .filter(isNodeRunning)
      .flatMap((node) => listNodeProblems(node, input).flatMap((finding) => toFindings(finding, node))),
    ...(input.problems ?? []).flatMap((finding) => (finding.node === null ? toFindings(finding, null) : [])),
  ];
}
