import { formatNameList } from '../base/count-text.ts';
import type { Failure } from '../base/failure.ts';
import { hashText } from '../base/hash.ts';
import { getLastValue, getLoadError } from '../base/loaded.ts';
import type { DataDamage, NodeHazard, StorageReading, StorageState } from '../storage/types.ts';
import { makeFinding, makeWarning } from './finding.ts';
import type { PlanInput } from './plan.ts';
import { groupDataByRisk } from './replicas.ts';
import type { Finding, KubernetesReport } from './survey.ts';
import type { Topic } from './warning-keys.ts';

export interface NodeOutage {
  readonly address: string;
  /** The node's Kubernetes name. */
  readonly kubernetes: string;
  readonly isDrained: boolean;
}

/** Returns the storage systems that were installed at the last successful read. */
export const getStorageSystems = ({ survey }: PlanInput): readonly StorageReading[] =>
  getLastValue(survey.cluster.kubernetes)?.storage ?? [];

/** The storage check is hidden only if there is known to be nothing to check. */
export const isStorageCheckShown = (input: PlanInput, findings: readonly Finding[]): boolean =>
  findings.length > 0 || getStorageSystems(input).length > 0;

export const formatStoragePassed = (input: PlanInput): string =>
  `healthy: ${formatNameList(getStorageSystems(input).map(({ title }) => title))}`;

/** Above this count, concerns of one kind are merged into one finding, as a node may have dozens of volumes. */
const maxUngroupedConcerns = 3;

type StorageConcern = Pick<DataDamage, 'key' | 'subject' | 'message' | 'remedy'> &
  Partial<Pick<DataDamage, 'severity' | 'extent'>>;

type ConcernGroup = StorageConcern & { readonly topics: readonly Topic[] };

const toTopic = ({ key, severity, extent }: StorageConcern): Topic => ({
  id: severity ? `${key} ${severity}` : key,
  extent,
});

const getConcernKind = ({ key }: StorageConcern): string => key.split('/', 2).join('/');

/** A group's key depends on its members, so that an earlier override does not cover a new member. */
function groupSimilarConcerns(concerns: readonly StorageConcern[]): readonly ConcernGroup[] {
  return [...Map.groupBy(concerns, getConcernKind)].flatMap(([kind, same]) => {
    const [first, ...others] = same;
    if (!first || same.length <= maxUngroupedConcerns)
      return same.map((concern) => ({ ...concern, topics: [toTopic(concern)] }));
    const members = same.map(({ key }) => key).toSorted();
    const message = `${first.message}; also ${formatNameList(others.map(({ subject }) => subject))}`;
    return [{ ...first, key: `${kind}/${hashText(members.join()).toString(16)}`, message, topics: same.map(toTopic) }];
  });
}

function concernsToFindings<T extends StorageConcern>(
  concerns: readonly T[],
  blocks: (concern: T) => boolean,
  blockedAt: string,
  warnedAt: { readonly address?: string },
): readonly Finding[] {
  return [
    ...groupSimilarConcerns(concerns.filter(blocks)).map(({ key, topics, message, remedy }) =>
      makeFinding('blocked', message, remedy, { address: blockedAt, key, topics }),
    ),
    ...groupSimilarConcerns(concerns.filter((address) => !blocks(address))).map(({ topics, message, remedy }) =>
      makeWarning(topics, message, remedy, warnedAt),
    ),
  ];
}

/** Marks a finding as cluster-wide, although the user overrides it by typing the first node's name. */
const markClusterWide = (item: Finding): Finding => ({ ...item, concerns: [] });

function checkStorageState(state: StorageState, outages: readonly NodeOutage[], first: NodeOutage, mayBlock: boolean) {
  const isBlocking = ({ status }: NodeHazard): boolean => mayBlock && status === 'blocked';
  const byNode = Map.groupBy(state.hazards, ({ node }) => node);
  return [
    ...concernsToFindings(state.damages, ({ severity }) => mayBlock && severity !== 'notice', first.address, {}).map(
      markClusterWide,
    ),
    ...outages.flatMap(({ address, kubernetes, isDrained }) => {
      const own = (byNode.get(kubernetes) ?? []).filter(({ when }) => isDrained || when === 'down');
      return concernsToFindings(own, isBlocking, address, { address });
    }),
  ];
}

/**
 * A cluster-wide problem blocks only the first node, and the run applies that override to all nodes.
 * @param mayBlock - false if no node stays up, so there is no availability to protect
 */
export function checkStorageSystems(
  { storage = [] }: KubernetesReport,
  outages: readonly NodeOutage[],
  mayBlock: boolean,
): readonly Finding[] {
  const [first] = outages;
  if (!first) return [];
  return storage.flatMap((reading) => {
    if ('state' in reading) return checkStorageState(reading.state, outages, first, mayBlock);
    const reason = `the state of ${reading.title} is unknown: ${reading.problem}`;
    const about = { address: first.address, key: `${reading.id}/unknown` };
    return [
      markClusterWide(
        makeFinding(mayBlock ? 'blocked' : 'warning', reason, 'fix that, or check its health by hand', about),
      ),
    ];
  });
}

/** Finds data that survives each outage alone, but not all of them at once. */
function checkCombinedOutages({ storage = [] }: KubernetesReport, outages: readonly NodeOutage[]): readonly Finding[] {
  const names = outages.map(({ kubernetes }) => kubernetes);
  return storage.flatMap((reading) =>
    outages.flatMap(({ address, kubernetes }, index) => {
      if (!('state' in reading)) return [];
      const subjects = groupDataByRisk(reading.state, kubernetes, names.slice(0, index)).get('with the others') ?? [];
      const concerns = subjects.map((subject) => ({
        key: `${reading.id}/all-replicas/${subject}`,
        subject,
        message: `${reading.title}: all good replicas of ${subject} are on nodes that stay down`,
        remedy: 'leave one of these nodes running, or move a replica to another node first',
      }));
      return concernsToFindings(concerns, () => true, address, {});
    }),
  );
}

/** Warns about storage that talos-tui has no rules for. `hasGate` means a gate command can run between nodes. */
export function warnUncheckedStorage(
  { nodes, uncheckedStorage = [], unread }: KubernetesReport,
  hasGate: boolean,
): readonly Finding[] {
  if (nodes.length <= 1) return [];
  const remedy = `check the replicas yourself${hasGate ? '; to wait for them between nodes, set upgrade.gateCommand' : ' first'}`;
  const unchecked = uncheckedStorage.map(({ title, isReplicated }) => {
    const reason = isReplicated
      ? `talos-tui does not check or wait for the replicas of ${title}`
      : `talos-tui does not know the storage driver ${title}; if it has replicas on the nodes, they are not checked`;
    return makeWarning(`unchecked/${title}`, reason, remedy);
  });
  if (unread?.drivers === undefined) return unchecked;
  const reason = `unknown which storage drivers the cluster has: ${unread.drivers}`;
  return [...unchecked, makeWarning('drivers-unknown', reason, remedy)];
}

function warnUnreachableStorage(input: PlanInput, { message, hint }: Failure): Finding {
  const titles = formatNameList(getStorageSystems(input).map(({ title }) => title));
  if (titles !== '') return makeWarning('unreachable', `could not check ${titles}: ${message}`, hint);
  const remedy = 'if the cluster has replicated storage, check its health yourself before each node';
  const brief = 'the storage is not checked, because Kubernetes cannot be read';
  return { ...makeWarning('unreachable', `the state of the storage is unknown: ${message}`, remedy), brief };
}

/**
 * An unreachable Kubernetes API only causes a warning, because a reboot may be what repairs it.
 * @param staysDown - true if each node is still down when the next one goes down
 */
export function checkStorageForPlan(
  input: PlanInput,
  outages: readonly NodeOutage[],
  staysDown: boolean,
): readonly Finding[] {
  const { kubernetes } = input.survey.cluster;
  const report = getLastValue(kubernetes);
  const error = getLoadError(kubernetes) ?? (report ? null : input.accessFailure);
  if (outages.length === 0) return [];
  if (error) return [warnUnreachableStorage(input, error)];
  if (!report) return [];
  const down = new Set(outages.map((outage) => outage.kubernetes));
  const isAllDown = report.nodes.every(({ name }) => down.has(name)) && (staysDown || down.size === 1);
  const together = staysDown && !isAllDown ? checkCombinedOutages(report, outages) : [];
  return [
    ...checkStorageSystems(report, outages, !isAllDown),
    ...together,
    ...(isAllDown ? [] : warnUncheckedStorage(report, !staysDown)),
  ];
}
