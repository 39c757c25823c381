import { mapChangesToNodes, type PastChange } from '../domain/cluster/history/history.ts';
import { isUnresponsive, type NodeRecord, nodeName } from '../domain/cluster/nodes/node.ts';
import {
  findAbsentSoleControlPlane,
  isOnlyMissingControlPlane,
  isRebootOverdue,
} from '../domain/cluster/status/planned-outage.ts';
import { findChosenStop, isDownForRestart } from '../domain/doctor/causes/history.ts';
import { type DiagnosedNode, getUnresponsiveSince } from '../domain/doctor/diagnosed-node.ts';
import { isGoingDown } from '../domain/doctor/machine/machine.ts';
import { maxDetectionDelayMs } from '../domain/timeline/absences.ts';
import type { ClusterState } from './cluster.ts';
import { toDoctorInput } from './findings.ts';
import { selectPlannedWork } from './planned-work.ts';
import { memoize, selectNodes } from './selectors.ts';

/** The live view shows a machine's last stage until it has noticed the silence. */
const mayBeStopped = (node: NodeRecord): boolean => isUnresponsive(node) || isGoingDown(node);

interface TakenDownNode {
  readonly node: NodeRecord;
  readonly how: 'reset' | 'shut down' | 'restarted';
  /** Who did it on another computer. */
  readonly by?: string | undefined;
}

/** A machine counts only if it is known to have gone down right after our command. It may have run since. */
function explainAbsence(diagnosed: DiagnosedNode, changes: readonly PastChange[]): TakenDownNode['how'] | null {
  const { node, now, isGivenUp } = diagnosed;
  const stop = findChosenStop(diagnosed, changes);
  if (!stop)
    return !isGivenUp && isDownForRestart(diagnosed, changes) && !isRebootOverdue(node, now) ? 'restarted' : null;
  const hasJustStopped = stop.end === 'succeeded' && now - (stop.endedAt ?? 0) < maxDetectionDelayMs;
  if (isUnresponsive(node) ? getUnresponsiveSince(diagnosed) === null : !hasJustStopped) return null;
  return stop.kind === 'reset' ? 'reset' : 'shut down';
}

export const selectTakenDownNodes = memoize((state: ClusterState): readonly TakenDownNode[] => {
  const nodes = selectNodes(state.nodes);
  if (!state.pastChanges?.length || !nodes.some(mayBeStopped)) return [];
  const changes = mapChangesToNodes(state.pastChanges, nodes);
  return toDoctorInput(state).diagnosedNodes.flatMap((diagnosed) => {
    const how = mayBeStopped(diagnosed.node) && explainAbsence(diagnosed, changes);
    const by = changes.findLast(({ node }) => node === diagnosed.node.address)?.by;
    return how ? { node: diagnosed.node, how, ...(by && { by }) } : [];
  });
});

/** Returns null for a reboot from this computer, which its run describes. */
export function describeTakenDownNode({ node, how, by }: TakenDownNode): string | null {
  if (how !== 'restarted') return `${nodeName(node)} was ${how}${by ? ` by ${by}` : ''}`;
  return by ? `${by} is rebooting ${nodeName(node)}` : null;
}

/** The only control plane takes the cluster (null) down with it, and the workers that lack nothing else. */
export function selectPlannedAddresses(state: ClusterState): ReadonlySet<string | null> {
  const planned = [...selectTakenDownNodes(state), ...selectPlannedWork(state)].map(({ node }) => node.address);
  const nodes = selectNodes(state.nodes);
  const sole = planned.length > 0 ? findAbsentSoleControlPlane(nodes) : null;
  if (!sole || !planned.includes(sole.address)) return new Set(planned);
  const waiting = nodes.filter((node) => isOnlyMissingControlPlane(node, nodes));
  return new Set([null, ...planned, ...waiting.map(({ address }) => address)]);
}
