import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLastList, getLastValue } from '../../domain/base/loaded.ts';
import { isContainerNode, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { listSymptoms } from '../../domain/cluster/status/health.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import { hasKernelDiskErrors } from '../../domain/doctor/kernel/disk-events.ts';
import { hasFailedDriver } from '../../domain/doctor/kernel/failed-drivers.ts';
import type { LogToRead } from '../../domain/doctor/logs/evidence-logs.ts';
import { isMachinedBusy } from '../../domain/doctor/machine/busy-processes.ts';
import { findEndpointOutliers } from '../../domain/doctor/machine/conflicts.ts';
import { isAwaitingConnectivity } from '../../domain/doctor/machine/network.ts';
import { listServicesToInspect } from '../../domain/doctor/machine/service-loop.ts';
import { lacksRoomForTalos } from '../../domain/doctor/machine/storage.ts';
import type { PartRequest } from '../../talosctl/readings/table.ts';
import { getPartKey } from '../../talosctl/readings/table.ts';
import { memoize } from '../selectors.ts';
import { getPartReading, type TabsState, withoutParts } from '../tabs/tab-store.ts';

const isNotReadyInKubernetes = ({ facts }: NodeRecord): boolean => getLastValue(facts.kubernetes)?.ready === false;

/** Above this many nodes, some data is read only from the control planes, since every machine lists all the others. */
export const maxSmallClusterSize = 30;

type NodeFilter = (node: NodeRecord, context: { all: readonly NodeRecord[]; read: TabsState }) => boolean;

const isSmallCluster: NodeFilter = (_, { all }) => all.length <= maxSmallClusterSize;
const isKeyNode: NodeFilter = (node, context) => isSmallCluster(node, context) || isControlPlane(node);

/** The number is capped, because a kernel log is first read in full and many failing nodes usually share one cause. */
const getFirstSymptomaticNodes = memoize(
  (all: readonly NodeRecord[]) =>
    new Set(
      all
        .filter((node) => !isUnresponsive(node) && (isNotReadyInKubernetes(node) || listSymptoms(node).length > 0))
        .slice(0, maxSmallClusterSize),
    ),
);

const shouldReadKernelLog: NodeFilter = (node, { all, read }) =>
  isKeyNode(node, { all, read }) ||
  getFirstSymptomaticNodes(all).has(node) ||
  // A log that was read before is refreshed, or it would keep showing a problem that is gone.
  getPartReading(read, 'kernelLog').loaded.status !== 'loading';

/** A container has no kernel log of its own, so only machined's log shows why its boot hangs. */
const shouldReadBootLog: NodeFilter = (node, { read }) =>
  isContainerNode(node) &&
  (getLastValue(node.facts.machineStatus)?.stage === 'booting' ||
    getPartReading(read, 'serviceLog', ['machined']).loaded.status !== 'loading');

const hasDiskErrors: NodeFilter = (_, { read }) =>
  getLastList(getPartReading(read, 'volumes').loaded).some(lacksRoomForTalos) ||
  hasKernelDiskErrors(getLastValue(getPartReading(read, 'kernelLog').loaded) ?? []) ||
  (getLastValue(getPartReading(read, 'diskHealth').loaded) ?? []).some(({ isHealthy }) => !isHealthy);

/** In a large cluster, a node that is not Ready is compared with the control planes. */
const shouldCompareNode: NodeFilter = (node, context) => isKeyNode(node, context) || isNotReadyInKubernetes(node);

/** A part to read, a filter for the nodes to read it from (all by default), and the part's argument. */
export type DoctorPartRequest = readonly [part: ReadingName, filter?: NodeFilter, argument?: string | undefined];

export const toPartRequest = ([part, , argument]: DoctorPartRequest): PartRequest => ({
  part,
  args: argument === undefined ? [] : [argument],
});

export const onlyFrom =
  (addresses: readonly string[]): NodeFilter =>
  ({ address }) =>
    addresses.includes(address);

/** The gauges need the mounts, so they come first, and then the most informative parts. */
const firstPassRequests: readonly DoctorPartRequest[] = [
  ['mounts'],
  ['diagnostics'],
  ['kernelLog', shouldReadKernelLog],
  ['serviceLog', (node, context) => isContainerNode(node) && shouldReadKernelLog(node, context), 'controller-runtime'],
  ['serviceLog', shouldReadBootLog, 'machined'],
  ['etcdLog', isControlPlane],
  ['timeStatus'],
  ['staticPods', isControlPlane],
  ['pods', isKeyNode],
  ['kubeletLog', isNotReadyInKubernetes],
  ['links'],
  // Its date says whether the next six are due again (due-readings.ts).
  ['configurationAt', (_, { read }) => getPartReading(read, 'volumes').loaded.status !== 'loading'],
  ['volumes'],
  ['wantedLinks'],
  ['sharedAddresses', isControlPlane],
  ['addresses', shouldCompareNode],
  ['clusterEndpoint', shouldCompareNode],
  ['kubeSpanPeers', isKeyNode],
  ['nameServers'],
  ['memoryActions'],
  ['diskHealth'],
  ['bootedEntry'],
  ['serviceLog', isKeyNode, 'kubelet'],
  ['serviceLog', isKeyNode, 'cri'],
  ['processes', isKeyNode],
];

/** The first pass leaves these large parts out for the workers of a large cluster. */
export const planWorkerDetails = (addresses: readonly string[]): readonly DoctorPartRequest[] => [
  ['kernelLog', onlyFrom(addresses)],
  ['pods', onlyFrom(addresses)],
  ['serviceLog', onlyFrom(addresses), 'kubelet'],
  ['serviceLog', onlyFrom(addresses), 'cri'],
  ['processes', onlyFrom(addresses)],
];

export const listUnscannedWorkers = (all: readonly NodeRecord[]): readonly string[] =>
  all.length <= maxSmallClusterSize ? [] : all.filter((node) => !isControlPlane(node)).map(({ address }) => address);

/** Failed readings stay, so that the check is not called complete. */
export function withoutWorkerDetails(read: TabsState): TabsState {
  const keys = planWorkerDetails([]).map(toPartRequest).map(getPartKey);
  return withoutParts(
    read,
    keys.filter((key) => read.readings[key]?.loaded.status === 'ok'),
  );
}

/** talosctl reads a file from one node at a time, so in a large cluster only unhealthy nodes are read. */
export const planDefaultEntries = (
  diagnosedNodes: readonly DiagnosedNode[],
  unhealthy: ReadonlySet<string>,
): readonly DoctorPartRequest[] =>
  diagnosedNodes
    .filter(({ getDetail }) => getLastValue(getDetail('bootedEntry')))
    .filter(({ node }) => diagnosedNodes.length <= maxSmallClusterSize || unhealthy.has(node.address))
    .slice(0, maxSmallClusterSize)
    .map(({ node }): DoctorPartRequest => ['defaultEntry', onlyFrom([node.address])]);

/** Only an installer changes the entry without a boot. So a routine round reads it once per boot, and from one more node. */
export function planDefaultEntriesInTurn(
  diagnosedNodes: readonly DiagnosedNode[],
  turn: number,
): readonly DoctorPartRequest[] {
  const withEntry = diagnosedNodes.filter(({ getDetail }) => getLastValue(getDetail('bootedEntry')));
  return withEntry
    .filter(
      ({ getDetail }, index) => index === turn % withEntry.length || getDetail('defaultEntry').status === 'loading',
    )
    .slice(0, maxSmallClusterSize)
    .map(({ node }): DoctorPartRequest => ['defaultEntry', onlyFrom([node.address])]);
}

/** The second pass sends these requests only to nodes that have a problem. */
const unhealthyNodeRequests: readonly DoctorPartRequest[] = [
  ['configurationAt'],
  [
    'routes',
    (node, { read }) =>
      listSymptoms(node).length > 0 ||
      getLastList(getPartReading(read, 'nameServers').loaded).some((one) => !one.isHealthy),
  ],
  ['probes', isAwaitingConnectivity],
  // Unlike the kernel log, this log has severity levels and each controller's first errors.
  ['serviceLog', (node, context) => !isContainerNode(node) && shouldReadKernelLog(node, context), 'controller-runtime'],
  ['disks', hasDiskErrors],
  ['systemDisk', hasDiskErrors],
];

/** The first pass includes the events of services that may be in a restart loop. */
export const planFirstPass = (nodes: readonly NodeRecord[], now: number): readonly DoctorPartRequest[] => [
  ...firstPassRequests,
  ...listServicesToInspect(nodes, now).map(
    ({ id, addresses }): DoctorPartRequest => ['serviceHistory', onlyFrom(addresses), id],
  ),
];

/** `unhealthy` holds the addresses of the nodes that have a problem after the first pass. */
export const planSecondPass = (
  diagnosedNodes: readonly DiagnosedNode[],
  unhealthy: ReadonlySet<string>,
  lacksDevice: boolean,
): readonly DoctorPartRequest[] => [
  ...unhealthyNodeRequests.map(
    ([part, shouldRead = () => true, argument]): DoctorPartRequest => [
      part,
      (node, context) => unhealthy.has(node.address) && shouldRead(node, context),
      argument,
    ],
  ),
  // The log of a node whose cluster endpoint differs from the others' shows whether that endpoint works.
  ['serviceLog', onlyFrom(findEndpointOutliers(diagnosedNodes)), 'controller-runtime'],
  ['serviceLog', onlyFrom(diagnosedNodes.filter(isMachinedBusy).map(({ node }) => node.address)), 'controller-runtime'],
  // This makes a machine query its time server, so it only runs on nodes that report an unsynchronised clock.
  ['timeCheck', (_, { read }) => getLastValue(getPartReading(read, 'timeStatus').loaded)?.synced === false],
  ['cards', (_, { read }) => lacksDevice || hasFailedDriver(getLastList(getPartReading(read, 'kernelLog').loaded))],
];

export const planPeerComparison = (addresses: readonly string[]): readonly DoctorPartRequest[] => [
  ['settings', onlyFrom(addresses)],
  ['routes', onlyFrom(addresses)],
  ['configurationAt', onlyFrom(addresses)],
];

export const planNetworkComparison = (addresses: readonly string[]): readonly DoctorPartRequest[] => [
  ['addresses', (node, context) => addresses.includes(node.address) && !shouldCompareNode(node, context)],
  ['linkFeatures', onlyFrom(addresses)],
  ['firewallRules', onlyFrom(addresses)],
];

export const toLogRequest = ({ part, name, addresses }: LogToRead): DoctorPartRequest => [
  part,
  onlyFrom(addresses),
  name,
];
