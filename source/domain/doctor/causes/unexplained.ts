import { pluralize } from '../../base/count-text.ts';
import type { Failure } from '../../base/failure.ts';
import { getLoadError, type Loaded } from '../../base/loaded.ts';
import { getEtcdService } from '../../cluster/etcd/bootstrap.ts';
import type { EtcdSummary } from '../../cluster/etcd/etcd.ts';
import { describeUnknownEtcd } from '../../cluster/etcd/etcd-text.ts';
import { computeQuorum } from '../../cluster/etcd/quorum.ts';
import { hasApiEndpointFailed, isKubernetesApiDown, noApiServer } from '../../cluster/nodes/api-server.ts';
import { getNodeRole, isUnresponsive, type NodeRecord } from '../../cluster/nodes/node.ts';
import { assessNodeInDetail, hasServiceFailed, isServiceDown } from '../../cluster/status/health.ts';
import { describeNoQuorum, listEtcdMemberProblems, lostQuorumFields } from '../etcd/etcd.ts';
import { completeFindings, type DoctorFinding, type Findings } from '../finding.ts';
import { admitNoCause } from '../remedies/error-cures.ts';

/** The data from which the live view assesses the cluster's health. */
interface LiveClusterState {
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  readonly machines: Loaded<unknown>;
  readonly warnings: Loaded<unknown>;
  readonly isKubernetesLost?: boolean | undefined;
}

export const tryAgainRemedy =
  'Try again. If the error persists, check whether this computer, the endpoint or the node is too busy.';

const listAddresses = (nodes: readonly NodeRecord[]): readonly string[] => nodes.map(({ address }) => address);

export const isAwaitingResponse = (node: NodeRecord): boolean =>
  !isUnresponsive(node) && [node.facts.machineStatus, node.facts.services].some(({ status }) => status === 'loading');

function findUnexplainedOnNode(node: NodeRecord): Findings {
  const { health, reasons } = assessNodeInDetail(node);
  if (health === 'healthy' || (health === 'unknown' && isAwaitingResponse(node))) return [];
  const isUnknown = health === 'unknown';
  return {
    name: isUnknown ? 'unknown' : 'unexplained',
    node: node.address,
    command: 'get machinestatus',
    text: {
      short: reasons.map(({ short }) => short).join('; '),
      text: reasons.map(({ key, short, text }) => (key === 'contact' ? `${short}: ${text}` : text)).join('; '),
    },
    ...(isUnknown ? { next: tryAgainRemedy } : admitNoCause('Check the events of the node.')),
    opens: isUnknown ? { log: 'machined' } : { tab: 'events' },
  };
}

/** Even if no member reports a status, the service lists may show that too few members are left. */
function explainMissingEtcdStatus({ nodes, etcd }: LiveClusterState, controlPlanes: readonly NodeRecord[]): Findings {
  // With `--nodes`, the other members are left out on purpose.
  const isPart = nodes.some(({ sources }) => sources.includes('configuration'));
  if (controlPlanes.every(isUnresponsive) || etcd.notAllowed || etcd.isPending || (isPart && etcd.error === null))
    return [];
  const down = controlPlanes.flatMap((node) => {
    const service = isUnresponsive(node) ? undefined : getEtcdService(node);
    return service && isServiceDown(service) ? [service] : [];
  });
  const voters = etcd.memberCount ?? (isPart ? null : controlPlanes.length);
  const isLost = voters !== null && down.some(hasServiceFailed) && !computeQuorum(voters, voters - down.length).held;
  const common = { ...lostQuorumFields, command: 'etcd status', concerns: listAddresses(controlPlanes) };
  if (isLost) {
    const details = `it is down on ${down.length} of ${pluralize(voters, 'control plane')}`;
    const next =
      'Kubernetes is down until enough members are back. Bring etcd back on the control planes where it is down, and do not bootstrap again.';
    return { ...common, ...describeNoQuorum(details), next };
  }
  return {
    ...common,
    name: 'unknown',
    key: 'etcd:unknown',
    isAboutEtcd: true,
    text: etcd.error ? 'no etcd member reports its status' : describeUnknownEtcd(etcd),
    evidence: etcd.error ? [{ label: 'error', text: etcd.error.message }] : [],
    next: 'etcd may have lost its quorum. Check the etcd service on each control plane.',
    // Talos' own etcd health check needs a quorum, so etcd probably has one if no service is down.
    ...(etcd.error?.kind === 'timeout' && down.length === 0 && { severity: 'warning', next: tryAgainRemedy }),
  };
}

function findUnexplainedInEtcd(
  view: LiveClusterState,
  controlPlanes: readonly NodeRecord[],
  findings: readonly DoctorFinding[],
): Findings {
  const isReported = findings.some(({ name }) => name === 'bootstrap' || name === 'etcd-quorum');
  if (view.etcd.members === null) return isReported ? [] : explainMissingEtcdStatus(view, controlPlanes);
  const unhealthy = new Set(findings.map(({ node }) => node));
  const unreported = listEtcdMemberProblems(view.etcd).filter(
    ({ name, member: { address } }) => name !== 'etcd-alarm' && (address === null || !unhealthy.has(address)),
  );
  if (isReported || unreported.length === 0) return [];
  return {
    name: 'unexplained',
    key: 'etcd:unexplained',
    command: 'etcd status',
    isAboutEtcd: true,
    text: {
      short: unreported
        .map(({ member, brief, wording }) => `etcd member ${member.name} ${brief ?? wording}`)
        .join('; '),
      text: unreported.map(({ sentence }) => sentence).join('; '),
    },
    ...admitNoCause('Check the members, their disks and the network between them.'),
    opens: { tab: 'etcd' },
  };
}

function findEndpointFailure({ machines, warnings, isKubernetesLost }: LiveClusterState): Failure | null {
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

function findApiOutage(view: LiveClusterState, controlPlanes: readonly NodeRecord[]): Findings {
  const { nodes, etcd } = view;
  const common = {
    name: 'api-down',
    command: 'kubectl get nodes',
    concerns: listAddresses(controlPlanes),
  } as const;
  if (controlPlanes.length > 0 && isKubernetesApiDown(nodes, etcd)) {
    return { ...common, severity: 'bad', text: noApiServer, ...admitNoCause('Check etcd and the API servers.') };
  }
  const error = findEndpointFailure(view);
  if (!error || controlPlanes.every(isUnresponsive)) return [];
  return {
    ...common,
    text: 'the Kubernetes API is not available at the cluster’s endpoint',
    next: 'Check the load balancer, virtual IP or DNS name of the endpoint, then the API servers.',
    evidence: [{ label: 'error', text: error.message }],
  };
}

/** Reports the problems that the live view shows but no check found, so that the doctor never misses them. */
export function findUnexplainedProblems(
  view: LiveClusterState,
  findings: readonly DoctorFinding[],
): readonly DoctorFinding[] {
  const controlPlanes = view.nodes.filter((node) => getNodeRole(node) === 'controlplane');
  const unhealthy = new Set(findings.map(({ node }) => node));
  const ofNodes = completeFindings(
    view.nodes.map((node) => !unhealthy.has(node.address) && findUnexplainedOnNode(node)),
  );
  const ofEtcd = findUnexplainedInEtcd(view, controlPlanes, [...findings, ...ofNodes]);
  return completeFindings([ofNodes, ofEtcd, findApiOutage(view, controlPlanes)]);
}
