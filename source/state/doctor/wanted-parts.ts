import { findEndpointOutliers } from '../../domain/doctor/compare.ts';
import { hasKernelDiskErrors } from '../../domain/doctor/kernel-disks.ts';
import type { DiagnosedNode, NodeDetailName } from '../../domain/doctor/patient.ts';
import { listHistoriesToRead } from '../../domain/doctor/service-loop.ts';
import type { LogToRead } from '../../domain/doctor/witness.ts';
import { listSymptoms } from '../../domain/health.ts';
import { getLastValue } from '../../domain/loaded.ts';
import { getNodeRole, isContainerNode, isUnresponsive, type NodeRecord } from '../../domain/node.ts';
import type { PartName } from '../../talosctl/tabs/parts.ts';
import { memoize } from '../selectors.ts';
import { getPartReading, type TabsState } from '../tabs/tab-store.ts';

const isControlPlane = (node: NodeRecord): boolean => getNodeRole(node) === 'controlplane';
const isNotReady = ({ facts }: NodeRecord): boolean => getLastValue(facts.kubernetes)?.ready === false;

/** Every machine lists all the others, so in a larger cluster it is enough to read the control planes. */
export const fewNodes = 30;

interface Known {
  readonly all: readonly NodeRecord[];
  /** The data that the doctor has read from the node so far. */
  readonly read: TabsState;
}

type NodeFilter = (node: NodeRecord, known: Known) => boolean;

/** The number is capped, because each kernel log is read in full and many failing nodes usually share one cause. */
const firstWithSigns = memoize(
  (all: readonly NodeRecord[]) =>
    new Set(
      all
        .filter((node) => !isUnresponsive(node) && (isNotReady(node) || listSymptoms(node).length > 0))
        .slice(0, fewNodes),
    ),
);

const needsKernelLog: NodeFilter = (node, { all, read }) =>
  all.length <= fewNodes ||
  isControlPlane(node) ||
  firstWithSigns(all).has(node) ||
  // A log that was read before is refreshed, or it would keep showing a problem that is gone.
  getPartReading(read, 'kernelLog').loaded.status !== 'loading';

/** A container has no kernel log of its own, so only machined's log shows why its boot hangs. */
const needsBootLog: NodeFilter = (node, { read }) =>
  isContainerNode(node) &&
  (getLastValue(node.facts.machineStatus)?.stage === 'booting' ||
    getPartReading(read, 'serviceLog', ['machined']).loaded.status !== 'loading');

const hasDiskErrors: NodeFilter = (_, { read }) =>
  hasKernelDiskErrors(getLastValue(getPartReading(read, 'kernelLog').loaded) ?? []) ||
  (getLastValue(getPartReading(read, 'diskHealth').loaded) ?? []).some(({ isHealthy }) => !isHealthy);

/** In a large cluster, a node that is not Ready is compared with the control planes. */
const isCompared: NodeFilter = (node, { all }) => all.length <= fewNodes || isControlPlane(node) || isNotReady(node);

/** A part to read, a filter for the nodes to read it from (all by default), and the part's argument. */
export type Wanted = readonly [part: NodeDetailName & PartName, isAsked?: NodeFilter, word?: string | undefined];

/** The most informative parts come first. */
const wanted: readonly Wanted[] = [
  ['diagnostics'],
  ['kernelLog', needsKernelLog],
  ['serviceLog', (node, known) => isContainerNode(node) && needsKernelLog(node, known), 'controller-runtime'],
  ['serviceLog', needsBootLog, 'machined'],
  ['timeStatus'],
  ['mounts'],
  ['volumes'],
  ['staticPods', isControlPlane],
  ['pods', (node, { all }) => all.length <= fewNodes || isControlPlane(node)],
  ['kubeletLog', isNotReady],
  ['wantedLinks'],
  ['links'],
  ['sharedAddresses', isControlPlane],
  ['addresses', isCompared],
  ['clusterEndpoint', isCompared],
  ['nameServers'],
  ['kubeSpanPeers', (node, { all }) => all.length <= fewNodes || isControlPlane(node)],
  ['memoryActions'],
  ['etcdLog', isControlPlane],
  ['diskHealth'],
  ['bootedEntry'],
  ['serviceLog', (_, { all }) => all.length <= fewNodes, 'kubelet'],
  ['serviceLog', (_, { all }) => all.length <= fewNodes, 'cri'],
  // This makes a machine query its time server, so it only runs on nodes that report an unsynchronised clock.
  ['timeCheck', (_, { read }) => getLastValue(getPartReading(read, 'timeStatus').loaded)?.synced === false],
];

/** The log shows whether an endpoint that differs from the others works. */
function wantedToCompare(patients: readonly DiagnosedNode[]): Wanted {
  const odd = findEndpointOutliers(patients);
  return ['serviceLog', ({ address }) => odd.has(address), 'controller-runtime'];
}

/** talosctl reads a file from one node at a time, so in a large cluster only unhealthy nodes are read. */
const wantedDefaults = (patients: readonly DiagnosedNode[], ill: ReadonlySet<string>): readonly Wanted[] =>
  patients
    .filter(({ getDetail }) => getLastValue(getDetail('bootedEntry')))
    .filter(({ node }) => patients.length <= fewNodes || ill.has(node.address))
    .slice(0, fewNodes)
    .map(({ node }): Wanted => ['defaultVersion', ({ address }) => address === node.address]);

/** The second pass sends these requests only to nodes that have a problem. */
const wantedOfIll: readonly Wanted[] = [
  ['configurationAt'],
  // This log has the levels and each controller's first errors, which the kernel log lacks.
  ['serviceLog', (node, known) => !isContainerNode(node) && needsKernelLog(node, known), 'controller-runtime'],
  ['disks', hasDiskErrors],
  ['systemDisk', hasDiskErrors],
];

/** The first pass includes the events of services that may be in a restart loop. */
export const firstPass = (nodes: readonly NodeRecord[], now: number): readonly Wanted[] => [
  ...wanted,
  ...listHistoriesToRead(nodes, now).map(
    ({ id, addresses }): Wanted => ['serviceHistory', ({ address }) => addresses.includes(address), id],
  ),
];

/** `unhealthy` holds the addresses of the nodes that have a problem after the first pass. */
export const planSecondPass = (patients: readonly DiagnosedNode[], ill: ReadonlySet<string>): readonly Wanted[] => [
  ...wantedOfIll.map(
    ([part, shouldRead = () => true, argument]): Wanted => [
      part,
      (node, known) => ill.has(node.address) && shouldRead(node, known),
      argument,
    ],
  ),
  wantedToCompare(patients),
  ...wantedDefaults(patients, ill),
];

export const wantedLog = ({ part, name, addresses }: LogToRead): Wanted => [
  part,
  ({ address }) => addresses.includes(address),
  name,
];
