import { bootTime } from '../age.ts';
import type { EtcdMember, EtcdSummary } from '../etcd.ts';
import type { Failure } from '../failure.ts';
import type { FindingName } from '../finding-kinds.ts';
import { formatLastEvent, hasServiceFailed, isOfTheView, nodeAssessment } from '../health.ts';
import { lastValue } from '../loaded.ts';
import { getBootMarker, isSilent, type NodeRecord } from '../node.ts';
import { findLeaderAddress, getKubernetesVersion, getTalosVersion } from '../node-facts.ts';
import { bootedAt, freshBoot } from '../on-the-way.ts';
import { filterNotesByKind, type NoteOfKind, notedMachine, notesByMachine, type TimelineNote } from './notes.ts';

export interface ClusterMoment {
  readonly at: number;
  readonly nodes: readonly NodeRecord[];
  readonly etcd: EtcdSummary;
  /** This is null unless the member list is current. */
  readonly members: readonly EtcdMember[] | null;
  /** This is set only if nothing at all can be read, and gives the reason. */
  readonly problem: Failure | null;
  /** These are the root causes among the problems in the live view. */
  readonly causes?: readonly Cause[];
}

interface Cause {
  readonly name: FindingName;
  readonly key: string;
  readonly node: string | null;
  readonly text: string;
}

type Spell = NoteOfKind<'spell'>;

/** This state is carried from one observation to the next. */
export interface Watching {
  readonly watch: NoteOfKind<'watch'>;
  /** The keys come from `getPeriodKey`. */
  readonly open: ReadonlyMap<string, Spell>;
  /** The state of these topics was known. See `getConditionTopic`. */
  readonly known: ReadonlySet<string>;
}

/** A live view checks every minute, so a longer gap means that it was closed or suspended. */
export const watchGapMs = 150_000;

type Condition = Pick<Spell, 'machine' | 'what' | 'subject' | 'reason'> & { readonly since?: number | null };

const spellKey = ({ machine, what, subject }: Condition): string => `${machine?.address} ${what} ${subject}`;

/** Returns the topic whose state must be known to decide that a period has started or ended. */
function getConditionTopic({ machine, what }: Pick<Spell, 'machine' | 'what'>): string {
  if (what === 'member' || what === 'quorum') return 'etcd';
  return machine === null ? 'cluster' : `${what === 'service' ? 'services' : 'contact'} ${machine?.address}`;
}

const isAnswering = ({ contact }: NodeRecord): boolean => contact.state === 'answering';
const isAway = (node: NodeRecord): boolean =>
  isSilent(node) && !(node.contact.error !== null && isOfTheView(node.contact.error));

function knownTopics({ nodes, etcd, problem }: ClusterMoment): readonly string[] {
  if (problem !== null) return ['cluster'];
  return [
    ...(nodes.some(isAnswering) ? ['cluster'] : []),
    ...(etcd.members && etcd.quorum ? ['etcd'] : []),
    ...nodes.flatMap((node) => [
      ...(isAnswering(node) || isAway(node) ? [`contact ${node.address}`] : []),
      ...(isAnswering(node) && node.facts.services.status === 'ok' ? [`services ${node.address}`] : []),
    ]),
  ];
}

const leavingStages = ['upgrading', 'rebooting', 'shutting down', 'resetting'];

function conditionsOfNode(node: NodeRecord): readonly Condition[] {
  const machine = notedMachine(node);
  const { error, since } = node.contact;
  if (isAway(node)) return [{ machine, what: 'silent', subject: '', reason: error?.message ?? '', since }];
  const stage = lastValue(node.facts.machineStatus)?.stage ?? '';
  if (leavingStages.includes(stage)) return [{ machine, what: 'leaving', subject: stage, reason: '' }];
  return (lastValue(node.facts.services) ?? [])
    .filter((one) => hasServiceFailed(one) || (one.state === 'Running' && one.health === 'Fail'))
    .map((one) => ({
      machine,
      what: 'service',
      subject: one.id,
      reason: formatLastEvent(one),
      since: one.changedAt,
    }));
}

/** These findings are recorded as periods of another kind, or concern the local computer. */
const notedOtherwise: readonly FindingName[] = [
  'talosconfig',
  'access',
  'unknown',
  'unexplained',
  'not-responding',
  'stuck',
  'etcd-member',
  'etcd-quorum',
];

const problemConditions = (
  causes: readonly Cause[],
  nodes: readonly NodeRecord[],
  noted: readonly Condition[],
): readonly Condition[] =>
  causes
    .filter(({ name }) => !notedOtherwise.includes(name))
    .filter(({ key, node }) => !noted.some((one) => one.machine?.address === node && key === `service:${one.subject}`))
    .map(({ key, node, text }) => {
      const record = nodes.find(({ address }) => address === node);
      return { machine: record ? notedMachine(record) : null, what: 'problem', subject: key, reason: text };
    });

/** This topic records that the machine has been healthy during its current boot. */
const healthyTopic = (node: NodeRecord): string => `healthy ${node.address} ${getBootMarker(node)}`;

/** The doctor tolerates NotReady for minutes after a boot, but a node that was already healthy has finished booting. */
function withRelapses({ nodes, causes = [] }: ClusterMoment, known: ReadonlySet<string>): readonly Cause[] {
  const relapsed = nodes
    .filter((node) => known.has(healthyTopic(node)) && lastValue(node.facts.kubernetes)?.ready === false)
    .filter(({ facts }) => lastValue(facts.machineStatus)?.stage === 'running')
    .filter(({ address }) => !causes.some(({ node }) => node === address));
  const notReady = { name: 'kubernetes', key: 'kubernetes', text: 'not ready in Kubernetes' } as const;
  return [...causes, ...relapsed.filter(isAnswering).map(({ address }) => ({ ...notReady, node: address }))];
}

function conditionsIn({ nodes, etcd, problem }: ClusterMoment, causes: readonly Cause[]): readonly Condition[] {
  if (problem !== null) return [{ machine: null, what: 'unreachable', subject: '', reason: problem.message }];
  const members = (etcd.members ?? []).flatMap(({ healthy, learner, name, address, reason }): Condition[] => {
    if (healthy || learner) return [];
    const node = nodes.find((one) => one.address === address);
    const machine = node ? notedMachine(node) : { id: null, name, address: address ?? name };
    return [{ machine, what: 'member', subject: '', reason: reason ?? '' }];
  });
  const quorum: Condition = { machine: null, what: 'quorum', subject: '', reason: '' };
  const ofNodes = nodes.flatMap(conditionsOfNode);
  return [
    ...ofNodes,
    ...members,
    ...problemConditions(causes, nodes, ofNodes),
    ...(etcd.quorum?.held === false ? [quorum] : []),
  ];
}

/** Tracks problems from one observation to the next. `ended` lists the periods that are no longer open. */
export function watchSpells(
  last: Watching | null,
  observation: ClusterMoment,
): { readonly watching: Watching; readonly ended: readonly Spell[] } {
  const { at } = observation;
  const before = last && at >= last.watch.until && at - last.watch.until <= watchGapMs ? last : null;
  const topics = new Set(knownTopics(observation));
  // A single failed request is inconclusive, so the known topics of that node stay known.
  const doubted = observation.nodes
    .filter((node) => observation.problem === null && !isAnswering(node) && !isSilent(node))
    .flatMap(({ address }) => [`contact ${address}`, `services ${address}`])
    .filter((topic) => before?.known.has(topic));
  const healthy = observation.nodes
    .filter((node) => before?.known.has(healthyTopic(node)) || nodeAssessment(node).health === 'healthy')
    .map(healthyTopic);
  const conditions = conditionsIn(observation, withRelapses(observation, new Set(healthy)));
  const open = new Map<string, Spell>();
  for (const [key, spell] of before?.open ?? []) {
    if (doubted.includes(getConditionTopic(spell))) open.set(key, { ...spell, until: at });
  }
  for (const { since, ...condition } of conditions.filter((one) => topics.has(getConditionTopic(one)))) {
    const sawStart = before?.known.has(getConditionTopic(condition)) ?? false;
    const start = Math.min(at, Math.max(since ?? at, sawStart ? at - watchGapMs : 0));
    const begun: Spell = { kind: 'spell', ...condition, at: start, until: at, sawStart, sawEnd: false };
    open.set(spellKey(condition), { ...(before?.open.get(spellKey(condition)) ?? begun), until: at });
  }
  const ended = [...(before?.open ?? [])]
    .filter(([key]) => !open.has(key))
    .map(([, spell]) => (topics.has(getConditionTopic(spell)) ? { ...spell, until: at, sawEnd: true } : spell));
  const watch = { kind: 'watch', at: before?.watch.at ?? at, until: at } as const;
  return { watching: { watch, open, known: new Set([...topics, ...doubted, ...healthy]) }, ended };
}

/** The age of a service, which gives the boot time, is accurate only to a few seconds. */
const sameBootMs = 30_000;

/** Returns null if the current boot is unknown. `own` holds the existing notes of this machine. */
export function getCurrentBootNote(
  node: NodeRecord,
  own: readonly TimelineNote[],
  now: number,
): NoteOfKind<'boot'> | null {
  const [marker, at, version] = [getBootMarker(node), bootedAt(node), getTalosVersion(node)];
  if (!isAnswering(node) || marker === null || at === null || version === null) return null;
  if (node.facts.identity.status === 'loading') return null;
  // A machine without a hardware clock may have the same marker in every boot.
  const isUnique = bootTime(marker) !== null;
  const noted = filterNotesByKind(own, 'boot').findLast((one) =>
    isUnique ? one.marker === marker : Math.abs(one.at - at) < sameBootMs,
  );
  // The marker and the version are read separately, so around a reboot either may be stale.
  if (noted) return now - noted.at < freshBoot ? { ...noted, version } : noted;
  return { kind: 'boot', machine: notedMachine(node), at, marker: isUnique ? marker : String(at), version };
}

function factsOfNode(node: NodeRecord, own: readonly TimelineNote[], at: number): readonly TimelineNote[] {
  const boot = getCurrentBootNote(node, own, at);
  if (boot === null) return [];
  const version = getKubernetesVersion(node);
  const last = filterNotesByKind(own, 'kubelet').at(-1);
  const machine = notedMachine(node);
  const kubelet: readonly TimelineNote[] =
    version === null ? [] : [last?.version === version ? last : { kind: 'kubelet', machine, at, version }];
  return [boot, ...kubelet, ...filterNotesByKind(own, 'log').filter(({ marker }) => marker === boot.marker)];
}

function factsOfEtcd(
  { at, nodes, etcd, members }: ClusterMoment,
  notes: readonly TimelineNote[],
): readonly TimelineNote[] {
  const facts: TimelineNote[] = [];
  const address = findLeaderAddress(nodes, etcd);
  const leader = nodes.find((node) => node.address === address);
  if (leader) {
    const [last, machine] = [filterNotesByKind(notes, 'leader').at(-1), notedMachine(leader)];
    const isSame =
      last && (last.machine.address === address || (machine.id !== null && last.machine.id === machine.id));
    facts.push(isSame ? last : { kind: 'leader', machine, at });
  }
  if (members) {
    const last = filterNotesByKind(notes, 'members').at(-1);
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
  observation: ClusterMoment,
  notes: readonly TimelineNote[],
): readonly TimelineNote[] {
  if (observation.problem !== null) return [];
  const { of } = notesByMachine(notes, observation.nodes);
  return [
    ...observation.nodes.flatMap((node) => factsOfNode(node, of(node), observation.at)),
    // If the local clock was set back, a note from the future would stay the latest and cause a new note at every
    // observation.
    ...factsOfEtcd(
      observation,
      notes.filter(({ at }) => at <= observation.at + watchGapMs),
    ),
  ];
}
