import type { ReadingName } from '../base/freshness.ts';
import type { NodeRecord } from '../cluster/nodes/node.ts';
import { isControlPlane } from '../cluster/nodes/node-facts.ts';
import { declaredChecks } from './checks.ts';
import type { DoctorRead, FirstPassResult, RoundRead } from './declaration.ts';
import { configurationDateReads } from './differences/of-records.ts';
import { logStormReads } from './logs/log-storm.ts';
import { maxSmallClusterSize, onlyFrom } from './node-filters.ts';

// Plans the passes of a round from what the checks declare.

export const declaredReads = [
  ...configurationDateReads,
  ...declaredChecks.flatMap(({ reads }) => reads),
  ...logStormReads,
];

/** Returns the declaration of a reading that takes no argument. */
export const findDeclaredRead = (name: ReadingName): RoundRead | undefined =>
  declaredReads.find(({ reading, argument }) => reading === name && argument === undefined);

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

const firstPassReads = listReadsFor('first pass').toSorted((a, b) => getRank(a) - getRank(b));

export const planFirstPass = (nodes: readonly NodeRecord[], now: number): readonly DoctorRead[] => [
  ...firstPassReads,
  ...declaredChecks.flatMap((check) => check.planFirstPass?.(nodes, now) ?? []),
];

export const listUnscannedWorkers = (all: readonly NodeRecord[]): readonly string[] =>
  all.length <= maxSmallClusterSize ? [] : all.filter((node) => !isControlPlane(node)).map(({ address }) => address);

/** Returns what the first pass leaves out for the workers of a large cluster. */
export const planWorkerScan = (addresses: readonly string[]): readonly DoctorRead[] =>
  firstPassReads.filter(({ scansWorkers }) => scansWorkers).map((read) => ({ ...read, from: onlyFrom(addresses) }));

export function planSecondPass(result: FirstPassResult): readonly DoctorRead[] {
  const onlyIfUnhealthy = ({ from = () => true, ...read }: RoundRead): DoctorRead => ({
    ...read,
    from: (node, context) => result.unhealthy.has(node.address) && from(node, context),
  });
  return [
    ...listReadsFor('on a problem').map(onlyIfUnhealthy),
    ...listReadsFor('second pass'),
    ...declaredChecks.flatMap((check) => check.planSecondPass?.(result) ?? []),
  ];
}
