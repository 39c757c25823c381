import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLastValue } from '../../domain/base/loaded.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { isControlPlane } from '../../domain/cluster/nodes/node-facts.ts';
import { declaredReads, planFurtherReads } from '../../domain/doctor/checks.ts';
import type { ReadFilter, RoundRead } from '../../domain/doctor/declaration.ts';
import type { DiagnosedNode } from '../../domain/doctor/diagnosed-node.ts';
import type { LogToRead } from '../../domain/doctor/logs/evidence-logs.ts';
import { listServicesToInspect } from '../../domain/doctor/machine/service-loop.ts';
import { maxSmallClusterSize, onlyFrom, shouldCompareNode } from '../../domain/doctor/node-filters.ts';
import type { ReadingRequest } from '../../talosctl/readings/table.ts';
import { getReadingKey } from '../../talosctl/readings/table.ts';
import { type TabsState, withoutReadings } from '../tabs/tab-store.ts';

/** A reading to read, a filter for the nodes to read it from (all by default), and the reading's argument. */
export type DoctorReadRequest = readonly [reading: ReadingName, filter?: ReadFilter, argument?: string | undefined];

export const toReadingRequest = ([reading, , argument]: DoctorReadRequest): ReadingRequest => ({
  reading,
  args: argument === undefined ? [] : [argument],
});

const toRequest = ({ reading, from = () => true, argument }: RoundRead): DoctorReadRequest => [reading, from, argument];

/** Its date says whether the readings that change with the configuration are due again (due-readings.ts). */
const configurationDateRead: RoundRead = {
  reading: 'configurationAt',
  from: (_, { getReading }) => getReading('volumes').status !== 'loading',
};

/**
 * A routine round takes minutes, so it begins with the mounts, which the gauges need, and then the most informative
 * readings. Those that are not named here come last.
 */
const readingOrder = [
  ...['mounts', 'diagnostics', 'kernelLog', 'controller-runtime', 'machined', 'etcdLog', 'timeStatus', 'staticPods'],
  ...['pods', 'kubeletLog', 'links', 'configurationAt', 'volumes', 'wantedLinks', 'sharedAddresses', 'addresses'],
  ...[
    'clusterEndpoint',
    'kubeSpanPeers',
    'nameServers',
    'memoryActions',
    'diskHealth',
    'bootedEntry',
    'kubelet',
    'cri',
  ],
];

function getRank({ reading, argument = reading }: RoundRead): number {
  return readingOrder.includes(argument) ? readingOrder.indexOf(argument) : readingOrder.length;
}

const listReadsFor = (pass: RoundRead['when']): readonly RoundRead[] =>
  declaredReads.filter(({ when = 'first pass' }) => when === pass);

const firstPassRequests = [configurationDateRead, ...listReadsFor('first pass')]
  .toSorted((a, b) => getRank(a) - getRank(b))
  .map(toRequest);

/** The first pass leaves these large readings out for the workers of a large cluster. */
export const planWorkerReadings = (addresses: readonly string[]): readonly DoctorReadRequest[] => [
  ['kernelLog', onlyFrom(addresses)],
  ['pods', onlyFrom(addresses)],
  ['serviceLog', onlyFrom(addresses), 'kubelet'],
  ['serviceLog', onlyFrom(addresses), 'cri'],
  ['processes', onlyFrom(addresses)],
];

export const listUnscannedWorkers = (all: readonly NodeRecord[]): readonly string[] =>
  all.length <= maxSmallClusterSize ? [] : all.filter((node) => !isControlPlane(node)).map(({ address }) => address);

/** Failed readings stay, so that the check is not called complete. */
export function withoutWorkerReadings(read: TabsState): TabsState {
  const keys = planWorkerReadings([]).map(toReadingRequest).map(getReadingKey);
  return withoutReadings(
    read,
    keys.filter((key) => read.readings[key]?.loaded.status === 'ok'),
  );
}

/** talosctl reads a file from one node at a time, so in a large cluster only unhealthy nodes are read. */
export const planDefaultEntries = (
  diagnosedNodes: readonly DiagnosedNode[],
  unhealthy: ReadonlySet<string>,
): readonly DoctorReadRequest[] =>
  diagnosedNodes
    .filter(({ getReading }) => getLastValue(getReading('bootedEntry')))
    .filter(({ node }) => diagnosedNodes.length <= maxSmallClusterSize || unhealthy.has(node.address))
    .slice(0, maxSmallClusterSize)
    .map(({ node }): DoctorReadRequest => ['defaultEntry', onlyFrom([node.address])]);

/** Only an installer changes the entry without a boot. So a routine round reads it once per boot, and from one more node. */
export function planDefaultEntriesInTurn(
  diagnosedNodes: readonly DiagnosedNode[],
  turn: number,
): readonly DoctorReadRequest[] {
  const withEntry = diagnosedNodes.filter(({ getReading }) => getLastValue(getReading('bootedEntry')));
  return withEntry
    .filter(
      ({ getReading }, index) => index === turn % withEntry.length || getReading('defaultEntry').status === 'loading',
    )
    .slice(0, maxSmallClusterSize)
    .map(({ node }): DoctorReadRequest => ['defaultEntry', onlyFrom([node.address])]);
}

/** The first pass includes the events of services that may be in a restart loop. */
export const planFirstPass = (nodes: readonly NodeRecord[], now: number): readonly DoctorReadRequest[] => [
  ...firstPassRequests,
  ...listServicesToInspect(nodes, now).map(
    ({ id, addresses }): DoctorReadRequest => ['serviceHistory', onlyFrom(addresses), id],
  ),
];

/** `unhealthy` holds the addresses of the nodes that have a problem after the first pass. */
export function planSecondPass(
  diagnosedNodes: readonly DiagnosedNode[],
  unhealthy: ReadonlySet<string>,
  lacksDevice: boolean,
): readonly DoctorReadRequest[] {
  const onlyIfUnhealthy = ({ from = () => true, ...read }: RoundRead): RoundRead => ({
    ...read,
    from: (node, context) => unhealthy.has(node.address) && from(node, context),
  });
  const reads: readonly RoundRead[] = [
    onlyIfUnhealthy({ reading: 'configurationAt' }),
    ...listReadsFor('on a problem').map(onlyIfUnhealthy),
    ...planFurtherReads(diagnosedNodes),
    ...(lacksDevice ? [{ reading: 'cards' } as const] : []),
    ...listReadsFor('second pass'),
  ];
  return reads.map(toRequest);
}

export const planPeerComparison = (addresses: readonly string[]): readonly DoctorReadRequest[] => [
  ['settings', onlyFrom(addresses)],
  ['routes', onlyFrom(addresses)],
  ['configurationAt', onlyFrom(addresses)],
];

export const planNetworkComparison = (addresses: readonly string[]): readonly DoctorReadRequest[] => [
  ['addresses', (node, context) => addresses.includes(node.address) && !shouldCompareNode(node, context)],
  ['linkFeatures', onlyFrom(addresses)],
  ['firewallRules', onlyFrom(addresses)],
];

export const toLogRequest = ({ reading, name, addresses }: LogToRead): DoctorReadRequest => [
  reading,
  onlyFrom(addresses),
  name,
];
