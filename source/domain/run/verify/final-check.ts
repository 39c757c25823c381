import { getLastList, getLastValue } from '../../base/loaded.ts';
import { isUnresponsive, nodeName } from '../../cluster/nodes/node.ts';
import { listNodesOutsideEtcd } from '../../cluster/nodes/node-facts.ts';
import { hasServiceFailed } from '../../cluster/nodes/service-state.ts';
import { hasHealthCheckTimedOut } from '../../cluster/status/flaps.ts';
import { describeServiceProblem } from '../../cluster/status/health.ts';
import { type RunFinding, stopAfterPatience } from '../../comparison/findings.ts';
import { explainUnknownEtcdState, listEtcdMemberProblems } from '../../doctor/etcd/etcd.ts';
import { formatApiServerProblem } from '../../preflight/api-servers.ts';
import type { PlanInput } from '../../preflight/plan.ts';
import { isDownAfterTask } from '../kinds.ts';
import { getTaskAt } from '../machine/transitions.ts';
import type { RunPlan, RunPlanNode, RunState } from '../types.ts';

interface ClusterProblem {
  /** The key stays the same while the problem lasts. */
  readonly key: string;
  /** Null if the problem concerns no node or the node is unknown. */
  readonly address: string | null;
  readonly text: string;
}

/** The baseline has this key if the API servers were not read, so it is unknown which were already down. */
const apiServersUnreadKey = 'api-servers-unread';

function findNodeProblems({ nodes }: PlanInput): readonly ClusterProblem[] {
  return nodes.flatMap((node) => {
    const { address } = node;
    const name = nodeName(node);
    const key = `node/${name}`;
    if (isUnresponsive(node)) return [{ key, address, text: `${name} is not responding` }];
    const isReady = getLastValue(node.facts.kubernetes)?.ready;
    return isReady === false ? [{ key, address, text: `${name} is not ready in Kubernetes` }] : [];
  });
}

function findEtcdProblems({ etcd }: PlanInput): readonly ClusterProblem[] {
  const unknown = explainUnknownEtcdState(etcd);
  if (unknown) return [{ key: 'etcd-unknown', address: null, text: unknown.message }];
  return listEtcdMemberProblems(etcd).map(({ name, member, sentence }) => ({
    key: `${name}/${member.id}`,
    address: member.address,
    text: sentence,
  }));
}

/** A member that has left is no longer listed, so etcd looks healthy without it. */
export function findMissingMembers({ nodes, etcd }: Pick<PlanInput, 'nodes' | 'etcd'>): readonly ClusterProblem[] {
  return listNodesOutsideEtcd(nodes, etcd).map((node) => ({
    key: `no-etcd-member/${nodeName(node)}`,
    address: node.address,
    text: `${nodeName(node)} is not an etcd member`,
  }));
}

function findApiServerProblems({ survey }: PlanInput): readonly ClusterProblem[] {
  return getLastList(survey.cluster.apiServers).flatMap((server) => {
    const text = server.state === 'down' ? formatApiServerProblem(server) : null;
    return text === null ? [] : [{ key: `api-server/${server.name}`, address: server.address, text }];
  });
}

const findClusterProblems = (input: PlanInput): readonly ClusterProblem[] => [
  ...findNodeProblems(input),
  ...findEtcdProblems(input),
  ...findMissingMembers(input),
  ...findApiServerProblems(input),
];

/** The comparison covers the services of extensions. */
function findServiceProblems({ nodes }: PlanInput) {
  return nodes
    .filter((node) => !isUnresponsive(node))
    .flatMap((node) =>
      getLastList(node.facts.services)
        .filter(
          (service) =>
            !service.id.startsWith('ext-') &&
            (hasServiceFailed(service) || (service.state === 'Running' && service.health === 'Fail')),
        )
        .map((service) => ({ key: `service/${nodeName(node)}/${service.id}`, node, service })),
    );
}

/** Lists the problems that exist before the run, so that they are not blamed on it. */
export function buildProblemBaseline(input: PlanInput): NonNullable<RunPlan['baseline']> {
  const isUnread = getLastValue(input.survey.cluster.apiServers) === null;
  const problems = [...findClusterProblems(input), ...findServiceProblems(input)];
  return [...problems.map(({ key }) => key), ...(isUnread ? [apiServersUnreadKey] : [])];
}

/** The run has taken these nodes down on purpose or has already reported them as failed. */
function listExpectedDownAddresses({ plan, nodes }: RunState): readonly string[] {
  return plan.nodes.flatMap(({ address }, index) => {
    const own = nodes[index];
    const isExplained = own && own.starts > 0 && (own.state !== 'done' || isDownAfterTask(getTaskAt(plan, index)));
    return isExplained ? [address] : [];
  });
}

/**
 * Lists the services that have broken since the plan, which warned of the others. No control plane is upgraded while
 * a health check of etcd times out, even if it did so then.
 */
export function listServiceBlockers(run: RunState, next: RunPlanNode, input: PlanInput): readonly string[] {
  const explained = listExpectedDownAddresses(run);
  return findServiceProblems(input).flatMap(({ key, node, service }) => {
    const isQuorumAtRisk = service.id === 'etcd' && next.role !== 'worker' && hasHealthCheckTimedOut(service);
    const isAccepted =
      explained.includes(node.address) || (run.plan.baseline?.includes(key) !== false && !isQuorumAtRisk);
    return isAccepted ? [] : `${nodeName(node)}: ${describeServiceProblem(service)}; continue once it is healthy`;
  });
}

/** Lists what has broken on the nodes, in etcd and in the API servers since the run started. */
export function listNewProblems(run: RunState, input: PlanInput): readonly RunFinding[] {
  const known = new Set(run.plan.baseline);
  const explained = new Set<string | null>(listExpectedDownAddresses(run));
  const servers = known.has(apiServersUnreadKey) ? [] : findApiServerProblems(input);
  // Removing the member of a dead machine is a repair.
  const missing = findMissingMembers({ ...input, nodes: input.nodes.filter((node) => !isUnresponsive(node)) });
  const problems = [...findNodeProblems(input), ...findEtcdProblems(input), ...missing, ...servers].filter(
    ({ key, address }) => !known.has(key) && !explained.has(address),
  );
  // A node that is down takes its etcd member and API server with it, so only its first problem is reported.
  return [...Map.groupBy(problems, ({ address, key }) => address ?? key).values()].flatMap(([first]) =>
    first
      ? { key: first.key, subject: { kind: 'cluster' }, node: null, ...stopAfterPatience, text: first.text, extent: 1 }
      : [],
  );
}
