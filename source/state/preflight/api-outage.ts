import { minuteMs } from '../../domain/base/duration.ts';
import { isComputerBusy } from '../../domain/base/failure.ts';
import { getLastValue, getLoadError, isNotAllowed } from '../../domain/base/loaded.ts';
import { hasApiStoppedResponding } from '../../domain/cluster/nodes/api-server.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { getBootTime } from '../../domain/cluster/status/transitions.ts';
import { listRecordedFaults } from '../../domain/incidents/incidents.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';

/** An API server restarts sooner, and a virtual IP usually moves sooner. */
const minOutageMs = 55_000;
const apiServerStartMs = 3 * minuteMs;

const shouldServeApi = (node: NodeRecord, now: number): boolean =>
  isControlPlane(node) &&
  node.contact.state === 'answering' &&
  !node.isTakenDown &&
  getLastValue(node.facts.machineStatus)?.stage === 'running' &&
  now - (getBootTime(node) ?? 0) > apiServerStartMs;

/** A failure says nothing about the API while our own link is lost, or no control plane is up. */
function isResponseDue({ linkOutage, accessFailure, kubernetesNodes, nodes }: ClusterState, now: number): boolean {
  if (linkOutage || accessFailure || isComputerBusy(getLoadError(kubernetesNodes))) return false;
  return selectNodes(nodes).some((node) => shouldServeApi(node, now));
}

/** An earlier view on this computer has seen the API fail, so no firewall explains that this one never reached it. */
export function isKnownOutage({ incidents, kubernetesNodes }: ClusterState): boolean {
  if (!incidents || kubernetesNodes.status !== 'failed' || isNotAllowed(kubernetesNodes)) return false;
  return listRecordedFaults(incidents).some(({ finding, goneAt }) => finding?.name === 'api-down' && goneAt === null);
}

/** Returns a function that decides `ClusterState.isKubernetesLost`. Call it after each read of the Nodes. */
export function createApiOutageTracker(): (state: ClusterState, now: number) => boolean {
  let failingSince: number | null = null;
  return (state, now) => {
    const isFailing = hasApiStoppedResponding(state.kubernetesNodes) || isKnownOutage(state);
    failingSince = isFailing && isResponseDue(state, now) ? (failingSince ?? now) : null;
    return isFailing && (state.isKubernetesLost || now - (failingSince ?? now) >= minOutageMs);
  };
}
