import { hostOf } from '../address.ts';
import type { KubernetesMachine } from '../kubernetes-nodes.ts';
import { lastValue } from '../loaded.ts';
import { listed } from '../words.ts';
import type { DoctorFinding } from './finding.ts';
import type { PodWarning } from './kubernetes.ts';
import type { Patient } from './patient.ts';

// Traffic that is lost while every node and pod is healthy, and nobody logs an error.

/** Talos puts it on control planes, and MetalLB announces no address from a node that has it. */
export const exclusionLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';

export function loadBalancerFindings(
  machines: readonly KubernetesMachine[],
  warnings: readonly PodWarning[],
): readonly DoctorFinding[] {
  const isExcluded =
    machines.length > 0 && machines.every(({ isExcludedFromBalancers }) => isExcludedFromBalancers);
  if (!isExcluded || !warnings.some(({ honoursExclusion }) => honoursExclusion)) return [];
  return [
    {
      name: 'load-balancer',
      key: 'load-balancer',
      node: null,
      gravity: 'warning',
      isAlone: true,
      text: 'MetalLB announces no address, because every node is excluded from load balancers',
      next: 'Remove the label from machine.nodeLabels in the machine config, or start the speaker with --ignore-exclude-lb.',
      opens: { tab: 'overview' },
      evidence: [{ label: 'label', text: exclusionLabel }],
    },
  ];
}

const usesNodeAddress = ({ flannelAddress = '', addresses }: KubernetesMachine): boolean =>
  addresses.map(hostOf).includes(flannelAddress);

/** Flannel takes the link of the default route. That may be another network on purpose, but then on most nodes. */
export function flannelFindings(patients: readonly Patient[]): readonly DoctorFinding[] {
  // The annotation stays after a change to another CNI.
  const machines = patients.flatMap(({ node, object, exam }) =>
    object?.flannelAddress && lastValue(exam('links'))?.some(({ name }) => name === 'flannel.1')
      ? { ...object, node: node.address }
      : [],
  );
  const isUsual = machines.filter(usesNodeAddress).length > machines.length / 2;
  const byAddress = Map.groupBy(machines, ({ flannelAddress }) => flannelAddress);
  return machines.flatMap((one): readonly DoctorFinding[] => {
    const isShared = (byAddress.get(one.flannelAddress)?.length ?? 0) > 1;
    if (usesNodeAddress(one) || !(isShared || isUsual)) return [];
    return [
      {
        name: 'flannel',
        key: 'flannel',
        node: one.node,
        gravity: 'warning',
        isAlone: true,
        text: `Flannel uses ${one.flannelAddress} for pod traffic, ${isShared ? 'as another node does' : 'which is not its node address'}`,
        next: 'If pods cannot reach other nodes, name the link for Flannel with --iface or --iface-can-reach in cluster.network.cni.flannel.extraArgs.',
        opens: { tab: 'network' },
        evidence: [{ label: 'node address', text: listed(one.addresses) }],
      },
    ];
  });
}
