import { isApiDown, noApiServer } from '../api-server.ts';
import { getEtcdService } from '../bootstrap.ts';
import type { EtcdSummary } from '../etcd.ts';
import { unknownEtcd } from '../etcd-words.ts';
import { hasServiceFailed, isDown, nodeAssessment } from '../health.ts';
import { getLoadError, type Loaded } from '../loaded.ts';
import { isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { computeQuorum } from '../quorum.ts';
import { counted } from '../words.ts';
import { listEtcdMemberProblems } from './etcd.ts';
import type { DoctorFinding } from './finding.ts';

/** The data from which the live view assesses the cluster's health. */
interface LiveView {
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  /** The list of Kubernetes Node objects. */
  readonly machines: Loaded<unknown>;
  /** The result of the doctor's own request to Kubernetes. */
  readonly warnings: Loaded<unknown>;
}

export const tryAgain =
  'Try again. If the error persists, check whether this computer, the endpoint or the node is too busy.';

const listAddresses = (nodes: readonly NodeRecord[]): readonly string[] => nodes.map(({ address }) => address);

export const isAwaited = (node: NodeRecord): boolean =>
  !isSilent(node) && [node.facts.machineStatus, node.facts.services].some(({ status }) => status === 'loading');

function ofNode(node: NodeRecord): readonly DoctorFinding[] {
  const { health, reasons } = nodeAssessment(node);
  if (health === 'healthy' || (health === 'unknown' && isAwaited(node))) return [];
  const isUnknown = health === 'unknown';
  const name = isUnknown ? 'unknown' : 'unexplained';
  return [
    {
      name,
      key: name,
      node: node.address,
      gravity: 'warning',
      text: reasons.map(({ key, short, text }) => (key === 'contact' ? `${short}: ${text}` : text)).join('; '),
      next: isUnknown ? tryAgain : 'The cause is unknown. Check the events of the node.',
      opens: isUnknown ? { log: 'machined' } : { tab: 'events' },
    },
  ];
}

/** Even if no member reports a status, the service lists may show that too few members are left. */
function unreadEtcd({ nodes, etcd }: LiveView, planes: readonly NodeRecord[]): readonly DoctorFinding[] {
  // With `--nodes`, the other members are left out on purpose.
  const isPart = nodes.some(({ sources }) => sources.includes('configuration'));
  if (planes.every(isSilent) || etcd.notAllowed || etcd.isPending || (isPart && etcd.error === null)) return [];
  const down = planes.flatMap((node) => {
    const service = isSilent(node) ? undefined : getEtcdService(node);
    return service && isDown(service) ? [service] : [];
  });
  const voters = etcd.memberCount ?? (isPart ? null : planes.length);
  const isLost = voters !== null && down.some(hasServiceFailed) && !computeQuorum(voters, voters - down.length).held;
  const common = {
    node: null,
    gravity: 'bad',
    opens: { tab: 'etcd' },
    concerns: listAddresses(planes),
  } as const;
  return [
    isLost
      ? {
          ...common,
          name: 'etcd-quorum',
          key: 'etcd:quorum',
          text: `etcd has no quorum: it is down on ${down.length} of ${counted(voters, 'control plane')}`,
          next: 'Kubernetes is down until enough members are back. Fix what stops etcd, and do not bootstrap again.',
        }
      : {
          ...common,
          name: 'unknown',
          key: 'etcd:unknown',
          text: etcd.error ? 'no etcd member reports its status' : unknownEtcd(etcd),
          evidence: etcd.error ? [{ label: 'error', text: etcd.error.message }] : [],
          next: 'etcd may have lost its quorum. Check the etcd service and its log on each control plane.',
          // Talos' own etcd health check needs a quorum, so etcd probably has one if no service is down.
          ...(etcd.error?.kind === 'timeout' && down.length === 0 && { gravity: 'warning', next: tryAgain }),
        },
  ];
}

function ofEtcd(view: LiveView, planes: readonly NodeRecord[], findings: readonly DoctorFinding[]) {
  const isNamed = findings.some(({ name }) => name === 'bootstrap' || name === 'etcd-quorum');
  if (view.etcd.members === null) return isNamed ? [] : unreadEtcd(view, planes);
  const ill = new Set(findings.map(({ node }) => node));
  const untold = listEtcdMemberProblems(view.etcd).filter(
    ({ name, member: { address } }) => name !== 'etcd-alarm' && (address === null || !ill.has(address)),
  );
  if (isNamed || untold.length === 0) return [];
  const finding: DoctorFinding = {
    name: 'unexplained',
    key: 'etcd:unexplained',
    node: null,
    gravity: 'warning',
    text: untold.map(({ sentence }) => sentence).join('; '),
    next: 'The cause is unknown. Check the members and the etcd log.',
    opens: { tab: 'etcd' },
  };
  return [finding];
}

function ofApi({ nodes, etcd, machines, warnings }: LiveView, planes: readonly NodeRecord[]): readonly DoctorFinding[] {
  const common = {
    name: 'api-down',
    key: 'api-down',
    node: null,
    opens: { tab: 'containers' },
    concerns: listAddresses(planes),
  } as const;
  if (planes.length > 0 && isApiDown(nodes, etcd)) {
    const next = 'Check the kube-apiserver log on each control plane.';
    return [{ ...common, gravity: 'bad', text: noApiServer, next }];
  }
  const error = getLoadError(machines);
  // A timeout proves nothing, because many firewalls let only the Talos API through.
  if (error?.kind !== 'refused' && error?.kind !== 'unavailable') return [];
  // The live view lists the nodes rarely, so wait for the doctor's own request before trusting one failure.
  if (planes.every(isSilent) || warnings.status === 'loading') return [];
  return [
    {
      ...common,
      gravity: 'warning',
      text: 'the Kubernetes API is not available at the cluster’s endpoint',
      next: 'Check the load balancer, virtual IP or DNS name of the endpoint, then the API servers.',
      evidence: [{ label: 'error', text: error.message }],
    },
  ];
}

/** Reports the problems that the live view shows but no check found, so that the doctor never misses them. */
export function unexplainedIn(view: LiveView, findings: readonly DoctorFinding[]): readonly DoctorFinding[] {
  const planes = view.nodes.filter((node) => roleOfNode(node) === 'controlplane');
  const ill = new Set(findings.map(({ node }) => node));
  const ofNodes = view.nodes.filter(({ address }) => !ill.has(address)).flatMap(ofNode);
  return [...ofNodes, ...ofEtcd(view, planes, [...findings, ...ofNodes]), ...ofApi(view, planes)];
}
