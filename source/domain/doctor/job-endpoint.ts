import { toCanonicalHost } from '../address.ts';
import { getLastList, getLastValue } from '../loaded.ts';
import { getNodeRole } from '../node.ts';
import { listKnownHosts } from './compare-nodes.ts';
import type { DiagnosedNode } from './diagnosed-node.ts';
import type { DoctorFinding, FindingPass } from './finding.ts';
import { endpointCauses, findJobCause } from './job-causes.ts';

const listOwnHosts = (diagnosed: DiagnosedNode): readonly string[] => [
  ...listKnownHosts(diagnosed),
  ...getLastList(diagnosed.getDetail('sharedAddresses')).map(({ address }) => toCanonicalHost(address)),
];

/** Compares an endpoint that fails with the addresses that the nodes have. */
function explainEndpoint(finding: DoctorFinding, endpoint: string, nodes: readonly DiagnosedNode[]): DoctorFinding {
  const [, host = '', port = '443'] = /^(.*?)(?::(\d+))?$/.exec(endpoint) ?? [];
  const owner = nodes.find((one) => listOwnHosts(one).includes(toCanonicalHost(host)));
  const error = finding.evidence?.[0]?.text ?? '';
  if (/^(?:127\.0\.0\.1|localhost)$/.test(host)) return finding;
  if (owner && getNodeRole(owner.node) === 'worker') {
    const next = 'Set cluster.controlPlane.endpoint to a control plane, a virtual IP or a load balancer.';
    return { ...finding, text: `the cluster endpoint ${endpoint} is a worker, which runs no API server`, next };
  }
  if (owner && port !== '6443') {
    return {
      ...finding,
      text: `the cluster endpoint ${host} lacks the port 6443: no API server responds on port ${port}`,
      next: `Set cluster.controlPlane.endpoint to https://${host}:6443 on every node, or to the port in localAPIServerPort. Then get a new kubeconfig.`,
    };
  }
  const cause = findJobCause(endpointCauses, error);
  if (cause) return { ...finding, next: cause.next };
  const hints = [
    port === '443' && 'The endpoint uses port 443. If no load balancer listens there, add :6443.',
    !owner && /no route to host/.test(error) && /[\d\]]$/.test(host) && `No known node has the address ${host}.`,
  ];
  return { ...finding, next: [...hints, finding.next].filter(Boolean).join(' ') };
}

/** Names why the cluster endpoint fails. If the nodes cannot use it, the same failure on this computer is an effect. */
export const withEndpointCause: FindingPass = (findings, nodes) => {
  const logged = findings.find(({ endpoint }) => endpoint !== undefined);
  const [configured] = nodes.flatMap(({ getDetail }) => getLastValue(getDetail('clusterEndpoint')) ?? []);
  return findings.map((one) => {
    if (one.endpoint !== undefined) return explainEndpoint(one, one.endpoint, nodes);
    if (one.name !== 'api-down' || one.severity !== 'warning') return one;
    if (logged) return { ...one, causeKey: logged.key };
    return configured?.endsWith(':443') ? { ...one, next: explainEndpoint(one, configured, []).next } : one;
  });
};
