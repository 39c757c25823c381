import { hostOf } from '../address.ts';
import { lastValue } from '../loaded.ts';
import { listed } from '../words.ts';
import type { DoctorFinding } from './finding.ts';
import type { Patient } from './patient.ts';

/** Flannel takes the link of the default route. If two nodes have the same address there, their pods are cut off. */
export function flannelFindings(patients: readonly Patient[]): readonly DoctorFinding[] {
  // The annotation stays after a change to another CNI.
  const machines = patients.flatMap(({ node, object, exam }) =>
    object?.flannelAddress && lastValue(exam('links'))?.some(({ name }) => name === 'flannel.1')
      ? { ...object, node: node.address }
      : [],
  );
  return [...Map.groupBy(machines, ({ flannelAddress }) => flannelAddress).values()]
    .flatMap((same) => (same.length > 1 ? same : []))
    .filter(({ flannelAddress = '', addresses }) => !addresses.map(hostOf).includes(flannelAddress))
    .map(({ node, flannelAddress, addresses }) => ({
      name: 'flannel',
      key: 'flannel',
      node,
      gravity: 'warning',
      isAlone: true,
      text: `Flannel uses ${flannelAddress} for pod traffic, as another node does`,
      next: 'Name the link for Flannel with --iface or --iface-can-reach in cluster.network.cni.flannel.extraArgs.',
      opens: { tab: 'network' },
      evidence: [{ label: 'node address', text: listed(addresses) }],
    }));
}
