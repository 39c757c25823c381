import { formatNameList } from '../base/count-text.ts';
import { getLastValue, getLoadError, type Loaded } from '../base/loaded.ts';
import type { DataCopy, StorageState } from '../storage/types.ts';
import type { KubernetesReport } from './survey.ts';

/** The risk to data on a lost node. `with the others` means that its other good replicas are on nodes lost earlier. */
type ReplicaRisk = 'last' | 'with the others' | 'unknown' | 'safe';

/** Groups the names of a node's data by risk. `node` and the `earlier` lost nodes are Kubernetes names. */
export function groupDataByRisk(
  { copies }: StorageState,
  node: string,
  earlier: readonly string[],
): ReadonlyMap<ReplicaRisk, readonly string[]> {
  const lost = Map.groupBy(
    copies.filter((copy) => earlier.includes(copy.node)),
    ({ subject }) => subject,
  );
  const getRisk = ({ subject, elsewhere }: DataCopy): ReplicaRisk => {
    if (elsewhere === null) return 'unknown';
    if (elsewhere === 0) return 'last';
    return elsewhere > (lost.get(subject)?.length ?? 0) ? 'safe' : 'with the others';
  };
  const own = Map.groupBy(
    copies.filter((copy) => copy.node === node),
    getRisk,
  );
  return new Map([...own].map(([risk, same]) => [risk, [...new Set(same.map(({ subject }) => subject))]]));
}

/** Each text completes e.g. "intel loses Longhorn data". The worst come first and list every name in full. */
const riskDescriptions: readonly (readonly [ReplicaRisk, (subjects: readonly string[]) => string])[] = [
  ['last', (all) => `permanently, because no other node has a good replica: ${all.join(', ')}`],
  [
    'with the others',
    (all) => `whose other replicas are wiped first, so it may be lost permanently: ${all.join(', ')}`,
  ],
  ['unknown', (all) => `that other nodes may not have: ${formatNameList(all)}`],
  ['safe', (all) => `that other nodes also have: ${formatNameList(all)}`],
];

/** Returns one sentence per storage system and risk for a wiped or removed machine, or none while loading. */
export function describeLostReplicas(
  kubernetes: Loaded<KubernetesReport>,
  node: string,
  earlier: readonly string[] = [],
): readonly string[] {
  const { storage = [], uncheckedStorage = [], unread } = getLastValue(kubernetes) ?? {};
  const unknown = (problem: string) => `unknown whether ${node} has the last replica of a volume: ${problem}`;
  const error = getLoadError(kubernetes);
  // A stale report could call a replica safe although it is now the last one.
  if (error) return [unknown(error.message)];
  const unchecked = [
    ...uncheckedStorage.map(({ title }) => unknown(`talos-tui does not check ${title}`)),
    ...(unread?.drivers === undefined ? [] : [unknown(unread.drivers)]),
  ];
  const atRisk: string[] = [];
  const safe: string[] = [];
  for (const reading of storage) {
    const { title } = reading;
    if (!('state' in reading)) {
      atRisk.push(`unknown which ${title} data is lost with ${node}: ${reading.problem}`);
      continue;
    }
    const subjectsByRisk = groupDataByRisk(reading.state, node, earlier);
    for (const [risk, describe] of riskDescriptions.filter(([risk]) => subjectsByRisk.has(risk))) {
      const list = risk === 'safe' ? safe : atRisk;
      list.push(`${node} loses ${title} data ${describe(subjectsByRisk.get(risk) ?? [])}`);
    }
  }
  return [...atRisk, ...unchecked, ...safe];
}
