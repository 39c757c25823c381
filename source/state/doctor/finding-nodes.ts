import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import type { TrackedFinding } from '../../domain/doctor/confirmation.ts';
import { isMachineFault, listDecidingReadings } from '../../domain/doctor/deciding-readings.ts';
import type { DoctorRead } from '../../domain/doctor/declaration.ts';
import { hasJustBooted } from '../../domain/doctor/diagnosed-node.ts';
import type { DoctorFinding, FindingSource } from '../../domain/doctor/finding.ts';
import { onlyFrom } from '../../domain/doctor/node-filters.ts';
import type { ClusterState } from '../cluster.ts';
import { selectTakenDownNodes } from '../planned-nodes.ts';
import { selectPlannedWork } from '../planned-work.ts';
import { selectNodes } from '../selectors.ts';
import { forCurrentBoot } from '../tabs/tab-store.ts';
import { isStruggling } from './background-pace.ts';
import type { DoctorState } from './select-diagnosis.ts';
import { createReadingLookup } from './select-diagnosis.ts';

/** Returns the addresses to examine. The control planes stand for the cluster, but not for an application. */
export function selectNodesToExamine(state: ClusterState, finding: DoctorFinding): readonly string[] {
  if (finding.node !== null) return [finding.node];
  const nodes = selectNodes(state.nodes);
  const host = finding.podHost && nodes.find((node) => getKubernetesName(node) === finding.podHost);
  if (host) return [host.address];
  return isApplicationFinding(finding) ? [] : nodes.filter(isControlPlane).map(({ address }) => address);
}

/** Returns one request for each of these findings' readings. */
export function planRereads(
  state: ClusterState,
  findings: readonly DoctorFinding[],
  listReadings: (finding: DoctorFinding) => readonly FindingSource[],
): readonly DoctorRead[] {
  const reads = new Map<string, { readonly source: FindingSource; readonly addresses: string[] }>();
  for (const finding of findings) {
    for (const source of listReadings(finding)) {
      const read = reads.getOrInsert(`${source.reading} ${source.argument}`, { source, addresses: [] });
      read.addresses.push(...(source.node === undefined ? selectNodesToExamine(state, finding) : [source.node]));
    }
  }
  return [...reads.values()].map(({ source: { reading, argument }, addresses }) => ({
    reading,
    argument,
    from: onlyFrom(addresses),
  }));
}

/** Whether its absence means that the finding is over. */
export function isFindingRead(state: ClusterState, read: DoctorState, finding: DoctorFinding): boolean {
  const node = state.nodes.byId[finding.node ?? ''];
  if (!node) return true;
  const getReading = createReadingLookup(forCurrentBoot(node, read.nodes.get(node.address)));
  return (
    !isUnresponsive(node) &&
    listDecidingReadings(finding).every(({ reading, argument }) => getReading(reading, argument).status !== 'loading')
  );
}

const isOnStrugglingNode = (state: ClusterState, finding: DoctorFinding, now: number): boolean =>
  selectNodesToExamine(state, finding).some((address) => {
    const node = state.nodes.byId[address];
    return node !== undefined && isStruggling(node, now);
  });

/** A reboot moves the virtual IP, stalls etcd and fills the other nodes' logs with errors, all of which passes. */
function mayComeFromReboot(state: ClusterState, finding: DoctorFinding, now: number): boolean {
  if (isMachineFault(finding)) return false;
  if (selectPlannedWork(state).length > 0 || selectTakenDownNodes(state).some(({ how }) => how === 'restarted'))
    return true;
  const involved = [finding.node, ...(finding.concerns ?? [])];
  return selectNodes(state.nodes).some(
    (node) => (isControlPlane(node) || involved.includes(node.address)) && hasJustBooted({ node, now }),
  );
}

/** Whether a finding that has just been read again counts, or must wait for calmer times. */
export function canConfirmFinding(state: ClusterState, entry: TrackedFinding, now: number): boolean {
  const { finding, isExplanation, isUnread } = entry;
  if (isUnread || isOnStrugglingNode(state, finding, now)) return false;
  return isExplanation || !mayComeFromReboot(state, finding, now);
}
