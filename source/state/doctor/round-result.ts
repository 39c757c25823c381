import { isDeepStrictEqual } from 'node:util';
import { isUnresponsive, isUpAndRunning, nodeName } from '../../domain/cluster/nodes/node.ts';
import { assessNodeInDetail } from '../../domain/cluster/status/health.ts';
import { isClusterProblem, listChainFindings, type TrackedFindings } from '../../domain/doctor/confirmation.ts';
import type { DoctorFinding } from '../../domain/doctor/finding.ts';
import { getFindingId } from '../../domain/doctor/finding.ts';
import { findCurrentCheck, findFullCheckTime } from '../../domain/doctor/node-checks.ts';
import { toDiskMeter } from '../../domain/meters/gauges.ts';
import { emptyMeters, getNodeMeters } from '../../domain/meters/meters.ts';
import { withGauges } from '../../domain/meters/record.ts';
import type { FullCheck } from '../../domain/problems/explain/healthy-answer.ts';
import { countFailedChecks, type FailedCheck, withoutWorkingChecks } from '../../domain/problems/failing-checks.ts';
import type { ClusterState, DoctorReadings } from '../cluster.ts';
import { selectFullDiagnosis } from '../findings.ts';
import { selectNodes } from '../selectors.ts';
import { type DoctorState, toDoctorReadings } from './select-diagnosis.ts';

const listValues = ({ nodes, ...rest }: DoctorState): readonly unknown[] => [
  ...Object.values(rest),
  ...[...nodes.values()].flatMap(({ readings }) =>
    Object.values(readings).map(({ loaded }) => (loaded.status === 'ok' ? loaded.value : loaded)),
  ),
];

/** Ignores when they were read. An unchanged response keeps its object. */
export function hasSameValues(before: DoctorState, after: DoctorState): boolean {
  if (before === after) return true;
  const oldValues = listValues(before);
  const newValues = listValues(after);
  return oldValues.length === newValues.length && oldValues.every((value, index) => value === newValues[index]);
}

function withDiskGauges(state: ClusterState, { getNodeReadings }: DoctorReadings): ClusterState {
  const before = state.meters ?? emptyMeters;
  let meters = before;
  for (const node of selectNodes(state.nodes)) {
    const mounts = getNodeReadings(node).getReading?.('mounts');
    const disk = mounts?.status === 'ok' && !isUnresponsive(node) ? toDiskMeter(mounts.value) : null;
    if (!isDeepStrictEqual(disk, getNodeMeters(meters, node.address).disk))
      meters = withGauges(meters, node.address, { disk });
  }
  return meters === before ? state : { ...state, meters };
}

function selectFullCheck(state: ClusterState, read: DoctorState): FullCheck | null {
  const nodes = selectNodes(state.nodes);
  const at = findFullCheckTime(nodes, read.nodeChecks);
  // Only a round reads what belongs to no node.
  if (at === null || read.readAt === null) return null;
  const { failed, forbidden, outOfReach } = selectFullDiagnosis(state, toDoctorReadings(read)).unread;
  const spared = nodes.filter((node) => findCurrentCheck(node, read.nodeChecks)?.isSpared).map(nodeName);
  return { at, unread: [...failed, ...outOfReach], spared, forbidden };
}

function selectFailedChecks(state: ClusterState, read: DoctorState): readonly FailedCheck[] {
  if (read.readAt === null) return [];
  const { checks } = selectFullDiagnosis(state, toDoctorReadings(read));
  const before = (state.round?.failedChecks ?? []).filter(({ node }) => node in state.nodes.byId);
  if (read.readAt === state.round?.endedAt) return withoutWorkingChecks(before, checks);
  const fitNodes = selectNodes(state.nodes)
    .filter((node) => isUpAndRunning(node) && assessNodeInDetail(node).health === 'healthy')
    .filter((node) => findCurrentCheck(node, read.nodeChecks)?.isSpared === false)
    .map(({ address }) => address);
  return countFailedChecks(before, { checks, at: read.readAt, fitNodes: new Set(fitNodes) });
}

const selectCoverage = (state: ClusterState, read: DoctorState) => ({
  endedAt: read.readAt,
  nodeChecks: read.nodeChecks,
  fullCheck: selectFullCheck(state, read),
  failedChecks: selectFailedChecks(state, read),
});

/** Returns the same state if nothing has changed. */
export function withRoundResult(state: ClusterState, read: DoctorState, tracked: TrackedFindings): ClusterState {
  const readings = toDoctorReadings(read);
  const confirmed = new Set<string>();
  const suspected = new Map<string, DoctorFinding>();
  for (const [id, { finding, dueAt, isExplanation }] of tracked) {
    if (dueAt === null) confirmed.add(id);
    else if (!isExplanation && isClusterProblem(finding)) suspected.set(id, finding);
  }
  const round = { readings, confirmed, suspected, ...selectCoverage(state, read) };
  const isSame = readings === state.round?.readings && isDeepStrictEqual(round, state.round);
  return withDiskGauges(isSame ? state : { ...state, round }, readings);
}

/** For readings that were just made, so that all their findings count. */
export function withFreshReadings(state: ClusterState, read: DoctorState): ClusterState {
  const readings = toDoctorReadings(read);
  const confirmed = new Set(selectFullDiagnosis(state, readings).chains.flatMap(listChainFindings).map(getFindingId));
  return { ...state, round: { readings, confirmed, suspected: new Map(), ...selectCoverage(state, read) } };
}
