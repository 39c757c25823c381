import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { isApplicationFinding } from '../../domain/cluster/status/finding-kinds.ts';
import { isMachineFault, listDecidingParts } from '../../domain/doctor/deciding-parts.ts';
import { hasJustBooted } from '../../domain/doctor/diagnosed-node.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import type { ClusterState } from '../cluster.ts';
import { selectTakenDownNodes } from '../planned-nodes.ts';
import { selectPlannedWork } from '../planned-work.ts';
import { selectNodes } from '../selectors.ts';
import { forCurrentBoot, getPartReading } from '../tabs/tab-store.ts';
import { isStruggling } from './background-pace.ts';
import { type DoctorPartRequest, onlyFrom } from './part-requests.ts';
import type { DoctorState } from './select-diagnosis.ts';

/** Returns the addresses to examine. The control planes stand for the cluster, but not for an application. */
export function selectNodesToExamine(state: ClusterState, finding: DoctorFinding): readonly string[] {
  if (finding.node !== null) return [finding.node];
  const nodes = selectNodes(state.nodes);
  const host = finding.podHost && nodes.find((node) => getKubernetesName(node) === finding.podHost);
  if (host) return [host.address];
  return isApplicationFinding(finding) ? [] : nodes.filter(isControlPlane).map(({ address }) => address);
}

/** Returns one request for each reading that shows whether these findings still hold. */
export function planRereads(state: ClusterState, findings: readonly DoctorFinding[]): readonly DoctorPartRequest[] {
  const reads = findings.flatMap((finding) =>
    listDecidingParts(finding).map((part) => ({ part, addresses: selectNodesToExamine(state, finding) })),
  );
  return [...Map.groupBy(reads, ({ part }) => part)].map(([part, same]) => [
    part,
    onlyFrom(same.flatMap(({ addresses }) => addresses)),
  ]);
}

/** Findings that rest on the same readings share a turn, in which all of those are read. */
export function planRereadTurn(
  state: ClusterState,
  findings: readonly DoctorFinding[],
  turn: number,
): readonly DoctorPartRequest[] {
  const decidable = findings.filter((finding) => listDecidingParts(finding).length > 0);
  const groups = [...Map.groupBy(decidable, (finding) => listDecidingParts(finding).join()).values()];
  return planRereads(state, groups[turn % groups.length] ?? []);
}

/** Whether its absence means that the finding is over. */
export function isFindingRead(state: ClusterState, read: DoctorState, finding: DoctorFinding): boolean {
  const node = state.nodes.byId[finding.node ?? ''];
  if (!node) return true;
  const readings = forCurrentBoot(node, read.nodes.get(node.address));
  return (
    !isUnresponsive(node) &&
    listDecidingParts(finding).every((part) => getPartReading(readings, part).loaded.status !== 'loading')
  );
}

export const isOnStrugglingNode = (state: ClusterState, finding: DoctorFinding, now: number): boolean =>
  selectNodesToExamine(state, finding).some((address) => {
    const node = state.nodes.byId[address];
    return node !== undefined && isStruggling(node, now);
  });

/** A reboot moves the virtual IP, stalls etcd and fills the other nodes' logs with errors, all of which passes. */
export function mayComeFromReboot(state: ClusterState, finding: DoctorFinding, now: number): boolean {
  if (isMachineFault(finding)) return false;
  if (selectPlannedWork(state).length > 0 || selectTakenDownNodes(state).some(({ how }) => how === 'restarted'))
    return true;
  const involved = [finding.node, ...(finding.concerns ?? [])];
  return selectNodes(state.nodes).some(
    (node) => (isControlPlane(node) || involved.includes(node.address)) && hasJustBooted({ node, now }),
  );
}
