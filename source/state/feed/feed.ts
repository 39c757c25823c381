import { adviseNewTalosconfig } from '../../domain/advice/actions.ts';
import type { Failure } from '../../domain/base/failure.ts';
import { explainEndpointFailure, withJumpHostHint } from '../../domain/cluster/inventory/endpoint-failure.ts';
import type { DiscoveryMember, KubernetesMachine } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getBootMarker, isUpAndRunning, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { usualPatienceMs } from '../../domain/cluster/nodes/node-facts.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ClusterState } from '../cluster.ts';
import { isLinkDown } from '../link-loss.ts';
import { everything, isNodeNeeded } from '../needs.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyClusterList } from '../updates.ts';
import { type AddressFinder, createAddressFinder } from './address-finder.ts';
import {
  createArrivalBatcher,
  createArrivalReader,
  createStartupReader,
  type FactReader,
  type StartupReader,
} from './arrivals.ts';
import { chooseSharedEndpoint, createEndpointChecker } from './balancer.ts';
import { createLatencyTracker } from './batch-pace.ts';
import { type CallBudget, createCallBudget, createDisplayTurns } from './budget.ts';
import { createFailoverChannel, type FailoverChannel } from './channel.ts';
import { type ContactTracker, createContactTracker, failSilentNodesEarly } from './contacts.ts';
import { createEndpointSelector, type EndpointSelector } from './endpoints.ts';
import { createEventReactions, type EventReactions } from './event-reactions.ts';
import { createEventFeed, type EventFeed } from './event-stream.ts';
import { createFactReader } from './facts.ts';
import { watchHostnames } from './hostnames.ts';
import { createLinkWatch, type LinkWatch } from './link-watch.ts';
import { type ClusterListReader, createClusterListReader, createMembersWatch, watchEtcd } from './lists.ts';
import { createPollScheduler } from './poll-scheduler.ts';
import { createPollTasks, getBudgetScale, type PollIntervals, startCoarseClock } from './polls.ts';
import { createNodeProber, pollTransitioningNodes } from './probes.ts';
import { createPreflightRefresher } from './read-now.ts';
import { createRollCall, type RollCall } from './roll-call.ts';
import { createRunNodeReads } from './run-node.ts';
import { createStoppedEtcdReader, type StoppedEtcdReader } from './stopped-etcd.ts';

export type { FailoverChannel };

export interface FeedOptions {
  readonly client: TalosClient;
  readonly store: ClusterStore;
  readonly endpoints: readonly string[];
  readonly poll: PollIntervals;
  /** True if the user named the nodes, in which case no others are added. */
  readonly fixedNodes: boolean;
  /** If true, everything is read once, only to be printed. */
  readonly isSnapshot?: boolean;
  /** Returns a number from 0 up to but excluding 1, which is used for jitter. */
  readonly random?: () => number;
}

/** Keeps the store up to date until it is stopped. */
export interface ClusterFeed {
  start(): void;
  /** Keeps the data up to date after `start`. */
  keepUpdated(): void;
  /** For a feed that reads only once. `starvedMs` is the time that talosctl spent waiting for a local CPU. */
  failSilentNodesEarly(starvedMs: () => number): { stop(): void };
  /** Sets whether the user is watching. If not, new machines are found only by the periodic poll of the members. */
  setWatched(isWatched: boolean): void;
  refresh(): void;
  /** For the logs. While nobody watches the screen, their background turns are minutes apart. */
  readonly awaitTurn: CallBudget['awaitTurn'];
  /** A slow cluster is spared during a run. */
  readonly setRunActive: CallBudget['setRunActive'];
  /**
   * Freshly reads everything that a preflight needs from all nodes. Resolves when the data is in the store or the
   * signal aborts. An unresponsive node is given up on after two failures, or at once if it is not awaited.
   */
  readNow(signal: AbortSignal, isAwaited?: (node: NodeRecord) => boolean): Promise<void>;
  /** Stores values that were just read elsewhere, as if the feed had read them. */
  readonly note: FactReader['note'];
  /** Counts a request that got no response elsewhere as a failed attempt of the feed. */
  readonly noteSilence: ContactTracker['lost'];
  /** Stores the nodes that Kubernetes lists, or the error, and probes any new ones. */
  saveKubernetesNodes(result: { readonly value: readonly KubernetesMachine[] } | { readonly problem: Failure }): void;
  /** Searches for an unresponsive node that something is waiting for, because it may have a new address. */
  readonly seek: AddressFinder['seek'];
  /** Switches to the endpoints of a replaced talosconfig, and reads everything again. */
  replaceEndpoints(endpoints: readonly string[]): void;
  /** Streams, such as logs, use the current endpoint. */
  readonly follow: FailoverChannel['follow'];
  readonly request: FailoverChannel['request'];
  readonly readFromNodes: FailoverChannel['readFromNodes'];
  stop(): void;
}

interface FeedComponents {
  readonly finder: AddressFinder;
  readonly endpoints: EndpointSelector;
  readonly channel: FailoverChannel;
  readonly contacts: ContactTracker;
  readonly facts: FactReader;
  readonly lists: ClusterListReader;
  readonly stoppedEtcd: StoppedEtcdReader;
  readonly opening: StartupReader;
  readonly rollCall: RollCall;
  readonly events: EventFeed;
  readonly reactions: EventReactions;
  readonly budget: CallBudget;
  readonly link: LinkWatch;
  readonly watchEndpoints: () => () => void;
  readonly probeNewNodes: () => void;
  readonly stop: () => void;
}

/** A run may read the node meanwhile. */
async function probeInTurn(
  { budget, facts, contacts }: Pick<FeedComponents, 'budget' | 'facts' | 'contacts'>,
  address: string,
): Promise<void> {
  const since = performance.now();
  await budget.awaitTurn('health');
  if (facts.listUnread('machineStatus', since, [address]).length > 0) await contacts.probe(address);
}

function readAfterGap({ budget, facts }: Pick<FeedComponents, 'budget' | 'facts'>): void {
  for (const fact of ['machineStatus', 'services'] as const)
    void budget.awaitTurn('health').then(() => facts.read(fact));
}

function createFeedComponents(options: FeedOptions): FeedComponents {
  const { client, store, poll, random = Math.random } = options;
  const endpoints = createEndpointSelector(options.endpoints);
  const pace = createLatencyTracker(() => store.getState().nodes.ids.length);
  const overdueMs = (nodes: readonly string[]): number => client.pace.overdueMs({ command: [], nodes });
  const budget = createCallBudget(store, client.pace, () => getBudgetScale(poll, store.getState().nodes.ids.length));
  const channel = createFailoverChannel(client, endpoints, {
    awaitTurn: budget.awaitTurn,
    share: (nodes) =>
      chooseSharedEndpoint(store.getState(), endpoints.listWorking(), nodes, client.pace.listRecentCalls()),
    onOutput: () => link.noteOutput(),
    onAnswer(reading) {
      const wasDown = isLinkDown(store.getState());
      const isUp = link.noteResponse(reading);
      budget.update();
      if (!isUp) return;
      updateStore(store, (state) => withPatience(withWorkingEndpoint(state, endpoints.current()), client));
      // The outage is over, so the nodes that it cut off, or whose retries were paused, are probed again.
      const unasked = new Set([...contacts.takeParked(), ...(wasDown ? listCutOffNodes(store.getState()) : [])]);
      if (unasked.size > 0) void rollCall.call([...unasked]);
    },
    onFailure: (failure, tried) => updateStore(store, (state) => withEndpointFailure(state, failure, tried)),
  });
  const link: LinkWatch = createLinkWatch({ store, channel, pace: client.pace });
  const arrivals = createArrivalBatcher((addresses) => void readArrived(addresses));
  const common = { ...options, budget, channel, endpoints, pace, arrivals, overdueMs, timeoutMs: poll.probeTimeout };
  const prober = createNodeProber({
    ...common,
    onSlow: (address) => contacts.slow(address),
    isAway: (address) => store.getState().nodes.byId[address]?.contact.state === 'failing',
  });
  const finder = createAddressFinder({
    ...common,
    readLists: () => Promise.all([lists.read('members'), lists.read('etcdMembers')]).then(afterLists),
    // Results from a node's old address no longer count.
    onFound: readAgain,
  });
  const contacts = createContactTracker({ ...common, prober, link, random, onLost: finder.lost });
  const rollCall = createRollCall({ ...common, contacts });
  const facts = createFactReader({
    ...common,
    contacts,
    link,
    rollCall,
    replayEvents: (state, since) => reactions.replay(state, since),
    onBoot: readAgain,
  });
  const afterRun = createRunNodeReads(store, facts);
  const lists = createClusterListReader(common);
  const stoppedEtcd = createStoppedEtcdReader({ ...common, facts });
  const noteMembers = (value: readonly DiscoveryMember[]): void => saveMemberList(options, value, askNew);
  const opening = createStartupReader({ store, client, channel, note: facts.note, noteMembers });
  const endpointChecker = createEndpointChecker(common);
  const reactions: EventReactions = createEventReactions(store, facts, budget, afterRun.read);
  const events = createEventFeed({ ...common, onEvents: reactions.add, onGap: () => readAfterGap({ budget, facts }) });
  const transitions = pollTransitioningNodes(store, (address) => probeInTurn({ budget, facts, contacts }, address));
  const etcdWatch = watchEtcd(store, facts, (isUrgent) => void readEtcdList(lists, isUrgent).then(afterLists));
  const running = [arrivals, contacts, finder, events, reactions, transitions, budget, link, afterRun];

  const lateFacts = { ...facts, read: afterRun.read };
  const readArrived = createArrivalReader({ ...common, facts: lateFacts, lists, opening, afterLists });

  function readAgain(address: string): void {
    const state = store.getState().nodes.byId[address]?.contact.state;
    // A node that was away arrives with its probe.
    if (state === 'answering') arrivals.add(address);
    else void contacts.probe(address).then(() => state === 'waiting' && arrivals.add(address));
  }

  function afterLists(): void {
    void endpointChecker.switchIfBetter();
    finder.review();
    askNew();
  }

  const askNew = (): void => void rollCall.call(listUnprobedNodes(store.getState()));

  return {
    finder,
    endpoints,
    channel,
    contacts,
    facts,
    lists,
    stoppedEtcd,
    opening,
    rollCall,
    events,
    reactions,
    budget,
    link,
    watchEndpoints: endpointChecker.watch,
    probeNewNodes: afterLists,
    stop: () => stopAll([etcdWatch, stoppedEtcd, ...running]),
  };
}

const readEtcdList = (lists: ClusterListReader, isUrgent: boolean): Promise<boolean> =>
  isUrgent ? lists.read('etcdMembers') : lists.readInTurn('etcdMembers');

function stopAll(parts: readonly { stop(): void }[]): void {
  for (const part of parts) part.stop();
}

function saveMemberList(
  { store, fixedNodes }: FeedOptions,
  value: readonly DiscoveryMember[],
  askNew: () => void,
): void {
  const { ids } = store.getState().nodes;
  updateStore(store, (state) => applyClusterList(state, 'members', { value }, Date.now(), fixedNodes));
  const { byId } = store.getState().nodes;
  // If the list replaced every known address, no pending response will trigger a read, so the new ones are probed.
  if (!ids.some((id) => byId[id])) askNew();
}

function listUnprobedNodes({ nodes, needs = everything }: ClusterState): readonly string[] {
  return selectNodes(nodes)
    .filter((node) => node.contact.state === 'unasked' && isNodeNeeded(needs, node))
    .map(({ address }) => address);
}

function listCutOffNodes({ nodes }: ClusterState): readonly string[] {
  return nodes.ids.filter((id) => nodes.byId[id]?.contact.isCutOff);
}

function withEndpointFailure(state: ClusterState, failure: Failure, tried: readonly string[]): ClusterState {
  const plain = explainEndpointFailure(failure, tried, selectNodes(state.nodes), state.route);
  const isDirect = state.jump === null && state.route?.kind !== 'proxy';
  const hasNeverResponded = Object.keys(state.answeredAt).length === 0;
  const explained = isDirect && hasNeverResponded ? withJumpHostHint(plain) : plain;
  const { kind, message } = explained;
  const hint = kind === 'certificate-expired' ? adviseNewTalosconfig(state.formatStep) : explained.hint;
  const isSame = state.accessFailure?.message === message && state.accessFailure.hint === hint;
  if (isSame) return state;
  // By the coarse clock, the certificate would be valid for up to another minute.
  const clock = kind === 'certificate-expired' ? Date.now() : state.clock;
  return { ...state, clock, accessFailure: { kind, message, hint } };
}

function withPatience(state: ClusterState, { pace }: TalosClient): ClusterState {
  const patienceMs = Math.max(usualPatienceMs, pace.patienceMs());
  return patienceMs === (state.patienceMs ?? usualPatienceMs) ? state : { ...state, patienceMs };
}

function withWorkingEndpoint(state: ClusterState, endpoint: string | null): ClusterState {
  const same = state.accessFailure === null && state.endpoint === endpoint;
  return same ? state : { ...state, accessFailure: null, endpoint };
}

/** A machine without a hardware clock may have the same marker in every boot, so any absence counts as a new one. */
function reportBoots({ store, client }: FeedOptions): () => void {
  return store.subscribe(({ nodes, refreshed }, before) => {
    if (nodes === before.nodes && refreshed === before.refreshed) return;
    for (const address of new Set([...before.nodes.ids, ...nodes.ids])) {
      const node = nodes.byId[address];
      const marker = node && isUpAndRunning(node) ? getBootMarker(node) : null;
      client.setBoot(address, marker && `${marker} ${refreshed}`);
    }
  });
}

export function createClusterFeed(options: FeedOptions): ClusterFeed {
  const stops = [reportBoots(options)];
  const parts = createFeedComponents(options);
  const { endpoints, channel, contacts, events, probeNewNodes } = parts;
  const schedule = createPollScheduler(createPollTasks({ ...parts, ...options }), options.random ?? Math.random);

  const refresh = (): void => {
    updateStore(options.store, (state) => ({ ...state, refreshed: state.refreshed + 1 }));
    contacts.retryUnresponsive();
    schedule.now();
  };
  const displayTurns = createDisplayTurns(parts.budget);
  const clock = startCoarseClock(options.store, refresh);
  const membersWatch = createMembersWatch(options.store, () => parts.lists.readInTurn('members').then(probeNewNodes));

  return {
    start() {
      updateStore(options.store, (state) => withPatience(state, options.client));
      const nodes = listUnprobedNodes(options.store.getState());
      probeNewNodes();
      parts.opening.begin(nodes);
    },
    keepUpdated() {
      schedule.start();
      events.start();
      parts.link.start();
      stops.push(parts.watchEndpoints(), watchHostnames(options.store, parts));
      // If the user named the nodes, no others are added, so the member list is not watched.
      if (!options.fixedNodes) membersWatch.start();
    },
    failSilentNodesEarly: (starvedMs) => failSilentNodesEarly(options.store, options.client.pace, starvedMs),
    setWatched(isWatched) {
      membersWatch.update({ isWatched });
      displayTurns.setWatched(isWatched);
    },
    refresh,
    awaitTurn: displayTurns.awaitTurn,
    setRunActive(isActive) {
      parts.budget.setRunActive(isActive);
      parts.link.setRunActive(isActive);
      membersWatch.update({ isRunActive: isActive });
    },
    readNow: createPreflightRefresher({ ...parts, store: options.store }),
    note(fact, values) {
      parts.facts.note(fact, values);
      if (values.size > 0) parts.link.noteOutput();
      // The feed seldom retries the run's node, so it learns here that it is back.
      const { runNode = '' } = options.store.getState();
      if (fact === 'machineStatus' && values.has(runNode)) contacts.found(runNode);
    },
    noteSilence: contacts.lost,
    saveKubernetesNodes(result) {
      const { store, fixedNodes } = options;
      updateStore(store, (state) => applyClusterList(state, 'kubernetesNodes', result, Date.now(), fixedNodes));
      probeNewNodes();
    },
    seek: parts.finder.seek,
    replaceEndpoints(all) {
      endpoints.replace(all);
      refresh();
    },
    follow: channel.follow,
    request: channel.request,
    readFromNodes: channel.readFromNodes,
    stop() {
      for (const stop of stops) stop();
      schedule.stop();
      clock.stop();
      membersWatch.stop();
      parts.stop();
    },
  };
}
