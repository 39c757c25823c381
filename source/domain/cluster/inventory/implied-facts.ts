import type { Loaded } from '../../base/loaded.ts';
import type { FactValues, NodeRecord } from '../nodes/node.ts';
import type { DiscoveryMember } from './kubernetes-nodes.ts';

// Each reading starts talosctl. These three need none if what the node has just reported agrees with discovery.

export type ImpliedFacts = { [K in 'machineType' | 'hostname' | 'etcdMemberId']?: FactValues[K] };

const getFreshValue = <T>(loaded: Loaded<T>): T | null => (loaded.status === 'ok' ? loaded.value : null);

/** Only a control plane runs trustd. A machine that boots may not list it yet. */
function findRole({ facts }: NodeRecord, member: DiscoveryMember): FactValues['machineType'] | null {
  const ids = getFreshValue(facts.services)?.map(({ id }) => id);
  if (!ids?.includes('kubelet') || getFreshValue(facts.machineStatus)?.stage !== 'running') return null;
  const role = ids.includes('trustd') ? 'controlplane' : 'worker';
  return role === member.role ? role : null;
}

/** Discovery may be behind, and Kubernetes may use another name. A name with a dot may include a domain. */
function findHostname({ facts }: NodeRecord, { hostname }: DiscoveryMember): string | null {
  if (hostname.includes('.')) return null;
  return getFreshValue(facts.kubernetes)?.name === hostname ? hostname : null;
}

/** Leaves out what is not certain, which must then be read. */
export function listImpliedFacts(node: NodeRecord, member: DiscoveryMember): ImpliedFacts {
  const implied: ImpliedFacts = {};
  const role = findRole(node, member);
  const hostname = findHostname(node, member);
  const etcdStatus = getFreshValue(node.facts.etcdStatus);
  if (role !== null) implied.machineType = role;
  if (hostname !== null) implied.hostname = hostname;
  if (role === 'worker') implied.etcdMemberId = null;
  else if (etcdStatus !== null) implied.etcdMemberId = etcdStatus.memberId;
  return implied;
}
