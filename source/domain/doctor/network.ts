import { toCanonicalHost } from '../address.ts';
import { getLoadError, lastValue } from '../loaded.ts';
import { getHostname, isSilent, type NodeRecord, roleOfNode } from '../node.ts';
import { bootedAt, freshBoot } from '../on-the-way.ts';
import { counted, listed } from '../words.ts';
import { listTalosMessages, quoteTalos } from './complaint-log.ts';
import type { DoctorCheck } from './finding.ts';
import { buildNodeCheck, type NodeFinding, toOurClock } from './finding.ts';
import type { DiagnosedNode, KubeSpanPeer, NameServer } from './patient.ts';

const opens = { tab: 'network' } as const;

function nameServerFindings(servers: readonly NameServer[], node: NodeRecord): readonly NodeFinding[] {
  const ill = servers.filter(({ isHealthy }) => !isHealthy).map(({ address }) => address);
  // Names still resolve as long as one server works.
  if (ill.length === 0 || ill.length < servers.length) return [];
  return [
    {
      name: 'dns',
      key: 'dns',
      gravity: 'bad',
      text: 'names do not resolve: no name server responds',
      next: 'Check that it can reach them, or set others in its configuration.',
      opens,
      // The outage started when the last server stopped responding.
      since: toOurClock(node, Math.max(...servers.map(({ changedAt }) => changedAt ?? 0)) || null),
      evidence: [{ label: 'asked', text: listed(ill) }],
    },
  ];
}

export const nameServersCheck = ({ node, getDetail }: DiagnosedNode): DoctorCheck =>
  buildNodeCheck(node, {
    name: 'name servers',
    command: 'get dnsupstreams',
    loaded: getDetail('nameServers'),
    findings: (servers) => nameServerFindings(servers, node),
    fine: (servers) => `${counted(servers.filter(({ isHealthy }) => isHealthy).length, 'server')} healthy`,
  });

/** A peer is "unknown" until its first handshake, which is due soon after both machines have booted. */
function isLost(
  { name, state, handshakeAt }: KubeSpanPeer,
  { node, now }: DiagnosedNode,
  others: readonly NodeRecord[],
): boolean {
  if (state !== 'unknown') return state === 'down';
  if (handshakeAt !== null) return true;
  const other = others.find((one) => getHostname(one) === name);
  return other !== undefined && [node, other].every((one) => now - (bootedAt(one) ?? now) > 2 * freshBoot);
}

/** @param others - all nodes, to tell a broken tunnel from a machine that is off */
export const kubeSpanCheck = (diagnosed: DiagnosedNode, others: readonly NodeRecord[]): DoctorCheck =>
  buildNodeCheck(diagnosed.node, {
    name: 'KubeSpan',
    command: 'get kubespanpeerstatuses',
    loaded: diagnosed.getDetail('kubeSpanPeers'),
    findings: (peers) =>
      peers
        .filter((peer) => isLost(peer, diagnosed, others))
        .map(({ name, state, handshakeAt }) => ({
          name: 'kubespan',
          key: `kubespan:${name}`,
          gravity: 'warning',
          text: `KubeSpan has no connection to ${name}`,
          next: 'Open UDP port 51820 between them. If only large packets are lost, set a smaller MTU.',
          opens,
          since: handshakeAt,
          concerns: others.filter((other) => getHostname(other) === name).map(({ address }) => address),
          evidence: [{ label: 'state', text: state }],
        })),
    fine: (peers) => (peers.length === 0 ? 'not in use' : `${counted(peers.length, 'peer')} up`),
  });

/** Reports a virtual IP that no control plane has. The result is unknown if an unresponsive one might have it. */
export function virtualAddressCheck(diagnosedNodes: readonly DiagnosedNode[]): DoctorCheck {
  const controlPlanes = diagnosedNodes.filter(({ node }) => roleOfNode(node) === 'controlplane');
  const responding = controlPlanes.filter(({ node }) => !isSilent(node));
  const readings = responding.flatMap(({ getDetail }) => [getDetail('addresses'), getDetail('sharedAddresses')]);
  const error = readings.map(getLoadError).find((one) => one !== null) ?? null;
  const isRead = error === null && responding.every(({ getDetail }) => getDetail('addresses').status === 'ok');
  const own = new Set(
    responding
      .flatMap(({ getDetail }) => lastValue(getDetail('addresses')) ?? [])
      .map(({ address }) => toCanonicalHost(address.split('/')[0] ?? '')),
  );
  const wanted = responding.flatMap(({ getDetail }) => lastValue(getDetail('sharedAddresses')) ?? []);
  const missing = [...new Map(wanted.map((one) => [one.address, one])).values()].filter(
    ({ address }) => !own.has(toCanonicalHost(address)),
  );
  const shared = [...new Set(wanted.map(({ address }) => address))];
  // The control plane that wins the election logs why it cannot take the address.
  const failure = (missing.length > 0 ? responding : [])
    .flatMap(listTalosMessages)
    .findLast(({ text }) => text === 'campaign failure');
  const isUnknown =
    responding.length === 0 || error !== null || (missing.length > 0 && responding.length < controlPlanes.length);
  return {
    name: 'virtual IP',
    command: 'get addresses',
    state: isUnknown ? 'not read' : isRead ? 'read' : 'reading',
    fine: shared.length === 0 ? 'not in use' : shared.join(', '),
    error,
    findings:
      isUnknown || !isRead
        ? []
        : missing.map(({ address, link }) => ({
            name: 'virtual-ip',
            key: `virtual-ip:${address}`,
            node: null,
            gravity: 'bad',
            text: `no control plane has the virtual IP ${address}`,
            next: `It needs etcd with a quorum, and the link ${link}. Never use it as an endpoint of talosctl.`,
            opens,
            concerns: controlPlanes.map(({ node }) => node.address),
            ...(failure && { evidence: [{ label: 'Talos log', text: quoteTalos(failure) }] }),
          })),
  };
}
