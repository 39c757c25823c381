import type { Application } from '../apps/types.ts';
import { parseBootTime } from '../base/age.ts';
import { type Failure, isClientSideFailure } from '../base/failure.ts';
import { getLastList, getLastValue, type Loaded, loadingState } from '../base/loaded.ts';
import type { EtcdMember, EtcdSummary } from '../cluster/etcd/etcd.ts';
import { getKubernetesName, type KubernetesMachine } from '../cluster/inventory/kubernetes-nodes.ts';
import { getBootMarker, isUnresponsive, type NodeRecord, shutdownStages } from '../cluster/nodes/node.ts';
import { findLeaderAddress, getKubernetesVersion, getTalosVersion } from '../cluster/nodes/node-facts.ts';
import { hasServiceFailed } from '../cluster/nodes/service-state.ts';
import type { FindingName } from '../cluster/status/finding-kinds.ts';
import { hasTrait } from '../cluster/status/finding-kinds.ts';
import type { FindingSubject } from '../cluster/status/finding-subject.ts';
import { isAbout } from '../cluster/status/finding-subject.ts';
import { formatLastEvent } from '../cluster/status/health.ts';
import { estimateSilenceStart } from '../cluster/status/silent-kubelet.ts';
import { getBootTime, maxBootDurationMs } from '../cluster/status/transitions.ts';
import { getAppName } from '../kubernetes/workload.ts';
import { filterByKind, groupByMachine, type NoteOfKind, type TimelineNote, toMachineSnapshot } from './notes.ts';

export interface TimelineObservation {
  readonly at: number;
  readonly nodes: readonly NodeRecord[];
  readonly kubernetesNodes?: Loaded<readonly KubernetesMachine[]>;
  /** When each address last responded. */
  readonly answeredAt?: Readonly<Record<string, number>>;
  readonly etcd: EtcdSummary;
  /** Null unless the member list is current. */
  readonly members: readonly EtcdMember[] | null;
  /** Set only if nothing at all can be read, and gives the reason. */
  readonly problem: Failure | null;
  readonly problems: readonly ListedProblem[];
  /** Those in trouble, or null while they are not seen. */
  readonly apps?: readonly Application[] | null;
}

interface RootCause {
  readonly name: FindingName;
  readonly key: string;
  readonly subject?: FindingSubject | undefined;
  readonly node: string | null;
  readonly text: string;
}

/** What the timeline reads of a `ClusterProblem`. The doctor builds on the timeline, so that type cannot be imported. */
interface ListedProblem {
  readonly finding?: RootCause;
  readonly effects: readonly { readonly finding?: RootCause }[];
  readonly reasons: readonly { readonly origin: string; readonly address: string | null }[];
}

type PeriodNote = NoteOfKind<'spell'>;

export interface ProblemTrackingState {
  readonly watch: NoteOfKind<'watch'>;
  /** The keys come from `getPeriodKey`. */
  readonly open: ReadonlyMap<string, PeriodNote>;
  /** The topics (etcd, a node's services, …) whose state could be read. See `getConditionTopic`. */
  readonly known: ReadonlySet<string>;
}

/** A live view checks every minute, so a gap longer than this means that it was closed or suspended. */
export const maxWatchGapMs = 150_000;

type ObservedCondition = Pick<PeriodNote, 'machine' | 'what' | 'subject' | 'reason'> & {
  readonly since?: number | null;
};

const getPeriodKey = ({ machine, what, subject }: ObservedCondition): string =>
  `${what === 'app' ? '' : machine?.address} ${what} ${subject}`;

/** Returns the topic whose state must be known to decide that a period has started or ended. */
function getConditionTopic({ machine, what }: Pick<PeriodNote, 'machine' | 'what'>): string {
  if (what === 'member' || what === 'quorum') return 'etcd';
  if (what === 'app') return 'apps';
  return machine === null ? 'cluster' : `${what === 'service' ? 'services' : 'contact'} ${machine?.address}`;
}

const isResponding = ({ contact }: NodeRecord): boolean => contact.state === 'answering';
const isNodeDown = (node: NodeRecord): boolean =>
  isUnresponsive(node) && !(node.contact.error !== null && isClientSideFailure(node.contact.error));

function listKnownTopics({ nodes, etcd, problem, apps }: TimelineObservation): readonly string[] {
  if (problem !== null) return ['cluster'];
  return [
    ...(nodes.some(isResponding) ? ['cluster'] : []),
    ...(apps ? ['apps'] : []),
    ...(etcd.members && etcd.quorum ? ['etcd'] : []),
    ...nodes.flatMap((node) => [
      ...(isResponding(node) || isNodeDown(node) ? [`contact ${node.address}`] : []),
      ...(isResponding(node) && node.facts.services.status === 'ok' ? [`services ${node.address}`] : []),
    ]),
  ];
}

function findNodeConditions(
  node: NodeRecord,
  { kubernetesNodes = loadingState, answeredAt }: TimelineObservation,
): readonly ObservedCondition[] {
  const machine = toMachineSnapshot(node);
  if (isNodeDown(node)) {
    const since = estimateSilenceStart(node, kubernetesNodes, answeredAt?.[node.address]);
    return [{ machine, what: 'silent', subject: '', reason: node.contact.error?.message ?? '', since }];
  }
  const stage = getLastValue(node.facts.machineStatus)?.stage ?? '';
  if (shutdownStages.includes(stage)) return [{ machine, what: 'leaving', subject: stage, reason: '' }];
  return getLastList(node.facts.services)
    .filter((service) => hasServiceFailed(service) || (service.state === 'Running' && service.health === 'Fail'))
    .map((service) => ({
      machine,
      what: 'service',
      subject: service.id,
      reason: formatLastEvent(service),
      // A failed health check does not change the state, so it may be much newer.
      ...(hasServiceFailed(service) && { since: service.changedAt }),
    }));
}

const findProblemConditions = (
  causes: readonly RootCause[],
  nodes: readonly NodeRecord[],
  noted: readonly ObservedCondition[],
): readonly ObservedCondition[] =>
  causes
    .filter(({ name }) => !hasTrait(name, 'not in timeline'))
    .filter(
      (cause) =>
        !noted.some(
          (condition) => condition.machine?.address === cause.node && isAbout(cause, 'service', condition.subject),
        ),
    )
    .filter(
      ({ name, node }) =>
        name !== 'etcd-member' ||
        !noted.some(
          (condition) => condition.what === 'member' && (node === null || condition.machine?.address === node),
        ),
    )
    .map(({ key, node, text }) => {
      const record = nodes.find(({ address }) => address === node);
      return { machine: record ? toMachineSnapshot(record) : null, what: 'problem', subject: key, reason: text };
    });

/** This topic records that the machine has been healthy during its current boot. */
const getHealthyTopic = (node: NodeRecord): string => `healthy ${node.address} ${getBootMarker(node)}`;

const listCauses = ({ problems }: TimelineObservation): readonly RootCause[] =>
  problems.flatMap((problem) => [problem, ...problem.effects].flatMap(({ finding }) => finding ?? []).slice(0, 1));

/** Adds NotReady as a cause if the node was already healthy in this boot. The doctor would ignore it soon after a boot. */
function withNotReadyCauses(observation: TimelineObservation, known: ReadonlySet<string>): readonly RootCause[] {
  const { nodes } = observation;
  const causes = listCauses(observation);
  const unreadyAgain = nodes
    .filter((node) => known.has(getHealthyTopic(node)) && getLastValue(node.facts.kubernetes)?.ready === false)
    .filter(({ facts }) => getLastValue(facts.machineStatus)?.stage === 'running')
    .filter(({ address }) => !causes.some(({ node }) => node === address));
  const notReady = { name: 'kubernetes', key: 'kubernetes', text: 'not ready in Kubernetes' } as const;
  return [...causes, ...unreadyAgain.filter(isResponding).map(({ address }) => ({ ...notReady, node: address }))];
}

function findClusterConditions(
  observation: TimelineObservation,
  causes: readonly RootCause[],
): readonly ObservedCondition[] {
  const { nodes, etcd, problem } = observation;
  if (problem !== null) return [{ machine: null, what: 'unreachable', subject: '', reason: problem.message }];
  const members = (etcd.members ?? []).flatMap(
    ({ healthy, learner, isSlow, name, address, reason }): ObservedCondition[] => {
      if (healthy || learner || isSlow) return [];
      const node = nodes.find((record) => record.address === address);
      const machine = node ? toMachineSnapshot(node) : { id: null, name, address: address ?? name };
      return [{ machine, what: 'member', subject: '', reason: reason ?? '' }];
    },
  );
  const quorum: ObservedCondition = { machine: null, what: 'quorum', subject: '', reason: '' };
  const nodeConditions = nodes.flatMap((node) => findNodeConditions(node, observation));
  return [
    ...nodeConditions,
    ...members,
    ...findProblemConditions(causes, nodes, [...nodeConditions, ...members]),
    ...(etcd.quorum?.held === false ? [quorum] : []),
  ];
}

/** Keeps the timeline's file small when a whole cluster fails. */
const maxAppOutages = 50;

const findAppOutages = ({ apps, nodes }: TimelineObservation): readonly ObservedCondition[] =>
  (apps ?? [])
    .filter(({ state }) => state === 'down')
    .slice(0, maxAppOutages)
    .map(({ key, node, reason, since }) => {
      const record = nodes.find((candidate) => getKubernetesName(candidate) === node);
      return {
        machine: record ? toMachineSnapshot(record) : null,
        what: 'app',
        subject: getAppName(key),
        reason,
        since,
      };
    });

/** Tracks problems from one observation to the next. `ended` lists the periods that are no longer open. */
export function trackProblemPeriods(
  last: ProblemTrackingState | null,
  observation: TimelineObservation,
): { readonly watching: ProblemTrackingState; readonly ended: readonly PeriodNote[] } {
  const { at } = observation;
  const before = last && at >= last.watch.until && at - last.watch.until <= maxWatchGapMs ? last : null;
  const topics = new Set(listKnownTopics(observation));
  // One failed request proves nothing, so the node's contact and services keep their last known state.
  const uncertain = observation.nodes
    .filter((node) => observation.problem === null && !isResponding(node) && !isUnresponsive(node))
    .flatMap(({ address }) => [`contact ${address}`, `services ${address}`])
    .filter((topic) => before?.known.has(topic));
  const reasons = observation.problems.flatMap((problem) => problem.reasons);
  const troubled = new Set(reasons.flatMap(({ origin, address }) => (origin === 'node' ? address : [])));
  const healthy = observation.nodes
    .filter((node) => before?.known.has(getHealthyTopic(node)) || !troubled.has(node.address))
    .map(getHealthyTopic);
  const conditions = [
    ...findClusterConditions(observation, withNotReadyCauses(observation, new Set(healthy))),
    ...findAppOutages(observation),
  ];
  const open = new Map<string, PeriodNote>();
  for (const [key, period] of before?.open ?? []) {
    if (uncertain.includes(getConditionTopic(period))) open.set(key, { ...period, until: at });
  }
  for (const { since, ...condition } of conditions.filter((observedCondition) =>
    topics.has(getConditionTopic(observedCondition)),
  )) {
    const sawStart = before?.known.has(getConditionTopic(condition)) ?? false;
    const start = Math.min(at, Math.max(since ?? at, sawStart ? at - maxWatchGapMs : 0));
    const newPeriod: PeriodNote = { kind: 'spell', ...condition, at: start, until: at, sawStart, sawEnd: false };
    open.set(getPeriodKey(condition), { ...(before?.open.get(getPeriodKey(condition)) ?? newPeriod), until: at });
  }
  const ended = [...(before?.open ?? [])]
    .filter(([key]) => !open.has(key))
    .map(([, period]) => (topics.has(getConditionTopic(period)) ? { ...period, until: at, sawEnd: true } : period));
  const watch = { kind: 'watch', at: before?.watch.at ?? at, until: at } as const;
  return { watching: { watch, open, known: new Set([...topics, ...uncertain, ...healthy]) }, ended };
}

/** Boot times within this tolerance count as equal, because they are derived from service ages, which are imprecise. */
const bootTimeToleranceMs = 30_000;

/** Returns null if the current boot is unknown. `own` holds the existing notes of this machine. */
export function getCurrentBootNote(
  node: NodeRecord,
  own: readonly TimelineNote[],
  now: number,
): NoteOfKind<'boot'> | null {
  const marker = getBootMarker(node);
  const at = getBootTime(node);
  const version = getTalosVersion(node);
  if (!isResponding(node) || marker === null || at === null || version === null) return null;
  if (node.facts.identity.status === 'loading') return null;
  // A machine without a hardware clock may have the same marker in every boot.
  const isUnique = parseBootTime(marker) !== null;
  const noted = filterByKind(own, 'boot').findLast((boot) =>
    isUnique ? boot.marker === marker : Math.abs(boot.at - at) < bootTimeToleranceMs,
  );
  // The version of a recent boot is updated, because around a reboot it may have been read before the marker changed.
  if (noted) return now - noted.at < maxBootDurationMs ? { ...noted, version } : noted;
  return { kind: 'boot', machine: toMachineSnapshot(node), at, marker: isUnique ? marker : String(at), version };
}

function buildNodeNotes(node: NodeRecord, own: readonly TimelineNote[], at: number): readonly TimelineNote[] {
  const boot = getCurrentBootNote(node, own, at);
  if (boot === null) return [];
  const version = getKubernetesVersion(node);
  const last = filterByKind(own, 'kubelet').at(-1);
  const machine = toMachineSnapshot(node);
  const kubelet: readonly TimelineNote[] =
    version === null ? [] : [last?.version === version ? last : { kind: 'kubelet', machine, at, version }];
  const logs = filterByKind(own, 'log').filter(({ marker }) => marker === boot.marker);
  return [boot, ...kubelet, ...logs];
}

function buildEtcdNotes(
  { at, nodes, etcd, members }: TimelineObservation,
  notes: readonly TimelineNote[],
): readonly TimelineNote[] {
  const facts: TimelineNote[] = [];
  const address = findLeaderAddress(nodes, etcd);
  const leader = nodes.find((node) => node.address === address);
  if (leader) {
    const last = filterByKind(notes, 'leader').at(-1);
    const machine = toMachineSnapshot(leader);
    const isSame =
      last && (last.machine.address === address || (machine.id !== null && last.machine.id === machine.id));
    facts.push(isSame ? last : { kind: 'leader', machine, at });
  }
  if (members) {
    const last = filterByKind(notes, 'members').at(-1);
    const started = members
      .filter(({ hostname }) => hostname !== '')
      .map(({ id, hostname }) => ({ id, name: hostname }));
    const joinIds = (list: readonly { readonly id: string }[]) =>
      list
        .map(({ id }) => id)
        .sort()
        .join();
    facts.push(last && joinIds(last.members) === joinIds(started) ? last : { kind: 'members', at, members: started });
  }
  return facts;
}

/** The next session compares the cluster with these notes. A fact that is already noted keeps its note. */
export function buildBaselineNotes(
  observation: TimelineObservation,
  notes: readonly TimelineNote[],
): readonly TimelineNote[] {
  if (observation.problem !== null) return [];
  const { of } = groupByMachine(notes, observation.nodes);
  return [
    ...observation.nodes.flatMap((node) => buildNodeNotes(node, of(node), observation.at)),
    // Notes dated in the future (after the clock was set back) are ignored. They would always count as the latest and
    // cause a new note at every observation.
    ...buildEtcdNotes(
      observation,
      notes.filter(({ at }) => at <= observation.at + maxWatchGapMs),
    ),
  ];
}
