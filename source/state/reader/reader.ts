import { adviseNewTalosconfig } from '../../domain/advice/actions.ts';
import type { Failure } from '../../domain/base/failure.ts';
import type { ReadResult } from '../../domain/base/freshness.ts';
import { explainEndpointFailure, withJumpHostHint } from '../../domain/cluster/inventory/endpoint-failure.ts';
import type { DiscoveryMember, KubernetesMachine } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { getBootMarker, isUpAndRunning } from '../../domain/cluster/nodes/node.ts';
import { usualPatienceMs } from '../../domain/cluster/nodes/node-facts.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { ClusterState } from '../cluster.ts';
import { isLinkDown } from '../link-loss.ts';
import { everything, isNodeNeeded } from '../needs.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyClusterList } from '../updates.ts';
import { type AddressFinder, createAddressFinder } from './address-finder.ts';
import { createArrivalBatcher, createArrivalReader, createStartupReader, type FactReader } from './arrivals.ts';
import { chooseSharedEndpoint, createEndpointChecker } from './balancer.ts';
import { createLatencyTracker } from './batch-pace.ts';
import { type CallBudget, createCallBudget } from './budget.ts';
import { createFailoverChannel, type FailoverChannel } from './channel.ts';
import { type ContactTracker, createContactTracker, failSilentNodesEarly } from './contacts.ts';
import { createEndpointSelector, type EndpointSelector } from './endpoints.ts';
import { createFactReader, type FactReaderOptions } from './facts.ts';
import { FirstRound, type FirstRoundPlan } from './first-round.ts';
import { createLinkWatch, type LinkWatch } from './link-watch.ts';
import { type ClusterListReader, createClusterListReader, watchEtcd } from './lists.ts';
import { createNodeProber } from './probes.ts';
import { createRollCall, type RollCall } from './roll-call.ts';
import { createStoppedEtcdReader, type StoppedEtcdReader } from './stopped-etcd.ts';

export interface ReaderOptions {
  readonly client: TalosClient;
  readonly store: ClusterStore;
  readonly endpoints: readonly string[];
  readonly poll: { readonly probeTimeout: number };
  /** True if the user named the nodes, in which case no others are added. */
  readonly fixedNodes: boolean;
  /** If true, everything is read once, only to be printed. */
  readonly isSnapshot?: boolean;
  /** Returns a number from 0 up to but excluding 1, which is used for jitter. */
  readonly random?: () => number;
  readonly firstRound?: FirstRoundPlan;
}

/** What the feed adds. A command, which reads only once, needs none of it. */
interface ScheduleHooks {
  readonly getBudgetScale?: () => number;
  readonly replayEvents?: FactReaderOptions['replayEvents'];
  /** Reads a fact of the nodes that have just responded. */
  readonly readOnArrival?: FactReader['read'];
}

/**
 * Knows the endpoints and the nodes, reads what is needed of each node once it responds, and names those that do not.
 * It polls nothing: a command calls it once, and the feed schedules its parts.
 */
export interface ClusterReader {
  start(): void;
  /** For a reader that reads only once. `starvedMs` is the time that talosctl spent waiting for a local CPU. */
  failSilentNodesEarly(starvedMs: () => number): { stop(): void };
  /** Stores the nodes that Kubernetes lists, or the error, and probes any new ones. */
  saveKubernetesNodes(result: ReadResult<readonly KubernetesMachine[]>): void;
  /** Its reads take what the first round has asked for. */
  readonly client: TalosClient;
  readonly firstRound: Pick<FirstRound, 'takeSamples' | 'add'> | undefined;
  readonly finder: AddressFinder;
  readonly endpoints: EndpointSelector;
  readonly channel: FailoverChannel;
  readonly contacts: ContactTracker;
  readonly facts: FactReader;
  readonly lists: ClusterListReader;
  readonly stoppedEtcd: StoppedEtcdReader;
  readonly rollCall: RollCall;
  readonly budget: CallBudget;
  readonly link: LinkWatch;
  readonly watchEndpoints: () => () => void;
  readonly probeNewNodes: () => void;
  stop(): void;
}

/** Returns the way to the nodes, which records in the store whether it works. */
function connect(options: ReaderOptions, getBudgetScale: () => number, onWorking: (wasDown: boolean) => void) {
  const { client, store } = options;
  const endpoints = createEndpointSelector(options.endpoints);
  const budget = createCallBudget(store, client.pace, getBudgetScale);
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
      onWorking(wasDown);
    },
    onFailure: (failure, tried) => updateStore(store, (state) => withEndpointFailure(state, failure, tried)),
  });
  const link: LinkWatch = createLinkWatch({ store, channel, pace: client.pace });
  return { endpoints, budget, channel, link };
}

export function createClusterReader(options: ReaderOptions, hooks: ScheduleHooks = {}): ClusterReader {
  const { client, store, poll, fixedNodes, random = Math.random } = options;
  const { getBudgetScale = () => 1, replayEvents = (state) => state } = hooks;
  const boots = { stop: reportBoots(options) };
  const reading: TalosClient = { ...client, read: (...args) => (firstRound ?? client).read(...args) };
  const connection = connect({ ...options, client: reading }, getBudgetScale, askAfterOutage);
  const pace = createLatencyTracker(() => store.getState().nodes.ids.length);
  const overdueMs = (nodes: readonly string[]): number => client.pace.overdueMs({ command: [], nodes });
  const arrivals = createArrivalBatcher((addresses) => void readArrived(addresses));
  const common = { ...options, ...connection, pace, arrivals, overdueMs, random, timeoutMs: poll.probeTimeout };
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
  const contacts = createContactTracker({ ...common, prober, onLost: finder.lost });
  const rollCall = createRollCall({ ...common, contacts });
  const firstRound = options.firstRound && new FirstRound(options.firstRound, { ...common, contacts, rollCall });
  const facts = createFactReader({ ...common, contacts, rollCall, replayEvents, onBoot: readAgain });
  const lists = createClusterListReader(common);
  const stoppedEtcd = createStoppedEtcdReader({ ...common, facts });
  const noteMembers = (value: readonly DiscoveryMember[]): void => saveMemberList(options, value, askNew);
  const opening = createStartupReader({ ...common, note: facts.note, noteMembers });
  const endpointChecker = createEndpointChecker(common);
  const etcdWatch = watchEtcd(store, facts, (isUrgent) => void readEtcdList(lists, isUrgent).then(afterLists));
  const arrivalFacts = { ...facts, read: hooks.readOnArrival ?? facts.read };
  const readArrived = createArrivalReader({ ...common, facts: arrivalFacts, lists, opening, afterLists });
  const askNew = (): void => void (firstRound ?? rollCall).call(listUnprobedNodes(store.getState()));

  /** The nodes that an outage cut off, or whose retries were paused, are probed again. */
  function askAfterOutage(wasDown: boolean): void {
    const unasked = new Set([...contacts.takeParked(), ...(wasDown ? listCutOffNodes(store.getState()) : [])]);
    if (unasked.size > 0) void rollCall.call([...unasked]);
  }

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

  return {
    ...connection,
    client: reading,
    firstRound,
    finder,
    contacts,
    facts,
    lists,
    stoppedEtcd,
    rollCall,
    watchEndpoints: endpointChecker.watch,
    probeNewNodes: afterLists,
    start() {
      updateStore(store, (state) => withPatience(state, client));
      const nodes = listUnprobedNodes(store.getState());
      firstRound?.start((overdue) => opening.begin(nodes, overdue));
      afterLists();
      if (!firstRound) opening.begin(nodes);
    },
    failSilentNodesEarly: (starvedMs) => failSilentNodesEarly(store, client.pace, starvedMs),
    saveKubernetesNodes(result) {
      updateStore(store, (state) => applyClusterList(state, 'kubernetesNodes', result, Date.now(), fixedNodes));
      afterLists();
    },
    stop() {
      const { budget, link } = connection;
      for (const part of [boots, etcdWatch, stoppedEtcd, arrivals, contacts, finder, budget, link]) part.stop();
    },
  };
}

const readEtcdList = (lists: ClusterListReader, isUrgent: boolean): Promise<boolean> =>
  isUrgent ? lists.read('etcdMembers') : lists.readInTurn('etcdMembers');

function saveMemberList(
  { store, fixedNodes }: ReaderOptions,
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
function reportBoots({ store, client }: ReaderOptions): () => void {
  return store.subscribe(({ nodes, refreshed }, before) => {
    if (nodes === before.nodes && refreshed === before.refreshed) return;
    for (const address of new Set([...before.nodes.ids, ...nodes.ids])) {
      const node = nodes.byId[address];
      const marker = node && isUpAndRunning(node) ? getBootMarker(node) : null;
      client.setBoot(address, marker && `${marker} ${refreshed}`);
    }
  });
}
