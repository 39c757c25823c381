import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { AddressFinder } from '../reader/address-finder.ts';
import type { FactReader } from '../reader/arrivals.ts';
import { type CallBudget, createDisplayTurns } from '../reader/budget.ts';
import type { FailoverChannel } from '../reader/channel.ts';
import type { ContactTracker } from '../reader/contacts.ts';
import { pollTransitioningNodes } from '../reader/probes.ts';
import { type ClusterReader, createClusterReader, type ReaderOptions } from '../reader/reader.ts';
import { updateStore } from '../store.ts';
import { createEventReactions, type EventReactions } from './event-reactions.ts';
import { createEventFeed } from './event-stream.ts';
import { watchHostnames } from './hostnames.ts';
import { createMembersWatch } from './members-watch.ts';
import { createPollScheduler } from './poll-scheduler.ts';
import { createPollTasks, getBudgetScale, type PollIntervals, startCoarseClock } from './polls.ts';
import { createPreflightRefresher } from './read-now.ts';
import { createRunNodeReads } from './run-node.ts';

export type { FailoverChannel };

export interface FeedOptions extends ReaderOptions {
  readonly poll: PollIntervals;
}

/** Schedules the reader, and so keeps the store up to date until it is stopped. */
export interface ClusterFeed extends Pick<ClusterReader, 'start' | 'failSilentNodesEarly' | 'saveKubernetesNodes'> {
  /** Keeps the data up to date after `start`. */
  keepUpdated(): void;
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

/** A run may read the node meanwhile. */
async function probeInTurn(
  { budget, facts, contacts }: Pick<ClusterReader, 'budget' | 'facts' | 'contacts'>,
  address: string,
): Promise<void> {
  const since = performance.now();
  await budget.awaitTurn('health');
  if (facts.listUnread('machineStatus', since, [address]).length > 0) await contacts.probe(address);
}

function readAfterGap({ budget, facts }: Pick<ClusterReader, 'budget' | 'facts'>): void {
  for (const fact of ['machineStatus', 'services'] as const)
    void budget.awaitTurn('health').then(() => facts.read(fact));
}

/** Returns the reader, and the parts that have it read again when something happens. */
function createFeedComponents(options: FeedOptions) {
  const { store, poll } = options;
  const reader: ClusterReader = createClusterReader(options, {
    getBudgetScale: () => getBudgetScale(poll, store.getState().nodes.ids.length),
    replayEvents: (state, since) => reactions.replay(state, since),
    readOnArrival: (...args) => afterRun.read(...args),
  });
  const { facts, budget, channel } = reader;
  const afterRun = createRunNodeReads(store, facts);
  const reactions: EventReactions = createEventReactions(store, facts, budget, afterRun.read);
  const events = createEventFeed({ store, channel, onEvents: reactions.add, onGap: () => readAfterGap(reader) });
  const transitions = pollTransitioningNodes(store, (address) => probeInTurn(reader, address));
  function stop(): void {
    for (const part of [reader, events, reactions, transitions, afterRun]) part.stop();
  }
  return { ...reader, events, reactions, stop };
}

export function createClusterFeed(options: FeedOptions): ClusterFeed {
  const stops: (() => void)[] = [];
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
    start: parts.start,
    keepUpdated() {
      schedule.start();
      events.start();
      parts.link.start();
      stops.push(parts.watchEndpoints(), watchHostnames(options.store, parts));
      // If the user named the nodes, no others are added, so the member list is not watched.
      if (!options.fixedNodes) membersWatch.start();
    },
    failSilentNodesEarly: parts.failSilentNodesEarly,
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
    saveKubernetesNodes: parts.saveKubernetesNodes,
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
