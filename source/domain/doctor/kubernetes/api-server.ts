import type { Failure } from '../../base/failure.ts';
import { getLoadError, type Loaded } from '../../base/loaded.ts';
import { withDetails } from '../../base/sentence.ts';
import type { EtcdSummary } from '../../cluster/etcd/etcd.ts';
import {
  describeApiServerProblem,
  getApiServerProblem,
  hasApiEndpointFailed,
  isKubernetesApiDown,
  noApiServer,
} from '../../cluster/nodes/api-server.ts';
import { getNodeRole, isUnresponsive } from '../../cluster/nodes/node.ts';
import { apiServerIdentity } from '../../cluster/status/health.ts';
import type { DiagnosedNode } from '../diagnosed-node.ts';
import { completeFindings, createCheck, type DoctorCheck, type DoctorFinding, type Findings } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

/** Reports an API server problem that the live view has detected. Returns no check if there is none. */
export function checkApiServer({ node }: Pick<DiagnosedNode, 'node'>): readonly DoctorCheck[] {
  const problem = getApiServerProblem(node);
  if (problem === null) return [];
  if (problem.kind === 'unread') {
    const error = { kind: 'other', message: problem.message, hint: null } as const;
    return [createCheck('API server', 'containers -k', null, { state: 'not read', error })];
  }
  const finding = {
    name: 'static-pods',
    ...apiServerIdentity,
    node: node.address,
    severity: 'bad',
    text: withDetails(...describeApiServerProblem(problem)),
    ...admitNoCause('Check etcd and the memory of the node.'),
  } as const;
  return [createCheck('API server', 'containers -k', finding)];
}

interface ApiSources {
  readonly diagnosedNodes: readonly DiagnosedNode[];
  readonly etcd: EtcdSummary;
  readonly machines: Loaded<unknown>;
  readonly warnings: Loaded<unknown>;
  readonly isKubernetesLost?: boolean | undefined;
}

function findEndpointFailure({ machines, warnings, isKubernetesLost }: ApiSources): Failure | null {
  if (isKubernetesLost !== undefined) return isKubernetesLost ? getLoadError(machines) : null;
  // The list of machines is read rarely, so the doctor's own request may know better.
  const isOwnNewer = warnings.status !== 'loading' && machines.status !== 'loading' && warnings.at > machines.at;
  const error =
    isOwnNewer && (warnings.status === 'ok' || machines.status === 'ok')
      ? getLoadError(warnings)
      : getLoadError(machines);
  // A failure that may be on this side, or may be brief, counts only once the doctor has made its own request.
  const isSuspect = error?.kind === 'refused' || error?.kind === 'unavailable';
  const hasFailed = hasApiEndpointFailed(machines) || (isSuspect && warnings.status !== 'loading');
  return hasFailed ? error : null;
}

function findApiOutage(cluster: ApiSources): Findings {
  const { diagnosedNodes, etcd } = cluster;
  const nodes = diagnosedNodes.map(({ node }) => node);
  const controlPlanes = nodes.filter((node) => getNodeRole(node) === 'controlplane');
  const common = {
    name: 'api-down',
    command: 'kubectl get nodes',
    concerns: controlPlanes.map(({ address }) => address),
  } as const;
  if (controlPlanes.length > 0 && isKubernetesApiDown(nodes, etcd)) {
    return { ...common, severity: 'bad', text: noApiServer, ...admitNoCause('Check etcd and the API servers.') };
  }
  const error = findEndpointFailure(cluster);
  if (!error || controlPlanes.every(isUnresponsive)) return [];
  return {
    ...common,
    text: 'the Kubernetes API is not available at the cluster’s endpoint',
    next: 'Check the load balancer, virtual IP or DNS name of the endpoint, then the API servers.',
    evidence: [{ label: 'error', text: error.message }],
  };
}

export const withApiOutage = (findings: readonly DoctorFinding[], cluster: ApiSources): readonly DoctorFinding[] => [
  ...findings,
  ...completeFindings(findApiOutage(cluster)),
];
