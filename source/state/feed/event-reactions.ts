import type { Invalidation } from '../../domain/base/freshness.ts';
import { getLastList, getLastValue } from '../../domain/base/loaded.ts';
import { type EventNews, inferFactFromNews } from '../../domain/cluster/nodes/event-news.ts';
import { type FactName, factNames, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { type NodeEvent, parseEventNews } from '../../talosctl/parse/events.ts';
import { getReadingTerms } from '../../talosctl/readings/table.ts';
import type { ClusterState } from '../cluster.ts';
import type { FactReader } from '../reader/arrivals.ts';
import type { CallBudget } from '../reader/budget.ts';
import { isRebootingInRun } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { applyReading } from '../updates.ts';

/** The fact that the event is about comes first. */
export function listFactsAffectedBy({ kind, subject }: NodeEvent): readonly FactName[] {
  const isService = kind === 'ServiceStateEvent';
  if (!isService && kind !== 'MachineStatusEvent' && kind !== 'SequenceEvent') return [];
  const getRank = (fact: FactName, cause: string): number =>
    getReadingTerms(fact).endsWith?.indexOf(cause as Invalidation) ?? -1;
  return (isService ? ['service event', `${subject} event`] : ['stage event']).flatMap((cause) =>
    factNames.filter((fact) => getRank(fact, cause) >= 0).sort((a, b) => getRank(a, cause) - getRank(b, cause)),
  );
}

/** Events come in bursts (six when a service starts). The first one triggers a read after this short delay. */
const firstReadDelayMs = 60;
/** The later events of a burst are combined into one read per interval. */
const minReadIntervalMs = 700;
/**
 * A node can be read this many times in quick succession. If a crashing service uses up this budget, the node is read
 * once per `refillIntervalMs`.
 */
const maxBurstReads = 30;
const refillIntervalMs = 5000;

interface PendingRead {
  readonly facts: Set<FactName>;
  /** The time is in ms on the monotonic clock. */
  readonly dueAt: number;
}

/** The time of a node's last read, and the number of burst reads that it has left. */
interface ReadBudget {
  readonly readAt: number;
  readonly left: number;
}

/** Collects the facts that events affect, and reads each fact from all affected nodes in one call. */
interface EventReadScheduler {
  add(node: string, facts: readonly FactName[]): void;
  stop(): void;
}

export function createEventReadScheduler(
  read: (fact: FactName, nodes: readonly string[]) => Promise<unknown>,
): EventReadScheduler {
  const waiting = new Map<string, PendingRead>();
  const budgets = new Map<string, ReadBudget>();
  let timer: NodeJS.Timeout | null = null;
  let isReading = false;
  let stopped = false;

  function getRemainingReads(node: string, now: number): number {
    const { readAt, left } = budgets.get(node) ?? { readAt: now, left: maxBurstReads };
    return Math.min(maxBurstReads, left + (now - readAt) / refillIntervalMs);
  }

  /** Returns the time at which to read a node whose event has just arrived. */
  function dueAt(node: string, now: number): number {
    const left = getRemainingReads(node, now);
    const readAt = budgets.get(node)?.readAt ?? Number.NEGATIVE_INFINITY;
    const allowedAt = left >= 1 ? readAt + minReadIntervalMs : now + (1 - left) * refillIntervalMs;
    return Math.max(now + firstReadDelayMs, allowedAt);
  }

  /** Removes the nodes that are due and returns them, grouped by the fact to read. */
  function takeDue(now: number): ReadonlyMap<FactName, readonly string[]> {
    const due = new Map<FactName, string[]>();
    for (const [node, { facts, dueAt: at }] of waiting) {
      if (at > now) continue;
      waiting.delete(node);
      budgets.set(node, { readAt: now, left: getRemainingReads(node, now) - 1 });
      for (const fact of facts) due.getOrInsert(fact, []).push(node);
    }
    return due;
  }

  async function flush(): Promise<void> {
    timer = null;
    isReading = true;
    const due = takeDue(performance.now());
    await Promise.allSettled([...due].map(([fact, nodes]) => read(fact, nodes)));
    isReading = false;
    scheduleFlush();
  }

  function scheduleFlush(): void {
    if (stopped || isReading || waiting.size === 0) return;
    if (timer) clearTimeout(timer);
    const at = Math.min(...[...waiting.values()].map((pending) => pending.dueAt));
    timer = setTimeout(flush, Math.max(0, at - performance.now()));
  }

  return {
    add(node, facts) {
      if (facts.length === 0) return;
      const pending = waiting.get(node) ?? { facts: new Set(), dueAt: dueAt(node, performance.now()) };
      for (const fact of facts) pending.facts.add(fact);
      waiting.set(node, pending);
      scheduleFlush();
    },
    stop() {
      stopped = true;
      if (timer) clearTimeout(timer);
    },
  };
}

/** Returns null if the news does not say enough. */
function applyNews(state: ClusterState, address: string, news: EventNews): ClusterState | null {
  const node = state.nodes.byId[address];
  const fact = node && inferFactFromNews(node, news, Date.now());
  if (!fact) return null;
  return 'services' in fact
    ? applyReading(state, 'services', new Map([[address, fact.services]]), new Map(), Date.now())
    : applyReading(state, 'machineStatus', new Map([[address, fact.machineStatus]]), new Map(), Date.now());
}

/** A new stage, and the first trouble of a service, are read at once even on a struggling cluster. */
function findUrgentFact(node: NodeRecord, { kind, subject }: NodeEvent): FactName | null {
  const stage = getLastValue(node.facts.machineStatus)?.stage;
  if (kind === 'MachineStatusEvent') return subject.toLowerCase().replace('_', ' ') === stage ? null : 'machineStatus';
  const service = getLastList(node.facts.services).find(({ id }) => id === subject);
  const wasFine = stage === 'running' && service?.state === 'Running' && service.health === 'OK';
  return kind === 'ServiceStateEvent' && wasFine ? 'services' : null;
}

export interface EventReactions {
  add(events: readonly NodeEvent[]): void;
  /** Applies the news again that has arrived after this time. All times are on the monotonic clock. */
  replay(state: ClusterState, since: number): ClusterState;
  hasEventSince(node: string, time: number): boolean;
  stop(): void;
}

/** Stores what an event says, and reads only what it leaves open. */
export function createEventReactions(
  store: ClusterStore,
  facts: FactReader,
  budget: CallBudget,
  readAfterRun = facts.read,
): EventReactions {
  const lastEventAt = new Map<string, number>();
  /** Each node's latest news about each subject, oldest first, since its last event of another kind. */
  const newsByNode = new Map<string, Map<string, { readonly news: EventNews; readonly at: number }>>();
  const atOnce = createEventReadScheduler(facts.read);
  const inTurn = createEventReadScheduler(async (fact, nodes) => {
    const since = performance.now();
    await budget.awaitTurn('health');
    await facts.read(fact, facts.listUnread(fact, since, nodes));
  });

  function storeNews(address: string, subject: string, news: EventNews): boolean {
    if (news.kind === 'health check' && !news.hasPassed) budget.noteHealthTimeout();
    const latest = newsByNode.get(address) ?? new Map();
    latest.delete(subject);
    newsByNode.set(address, latest.set(subject, { news, at: performance.now() }));
    const next = applyNews(store.getState(), address, news);
    if (next) updateStore(store, () => next);
    return next !== null;
  }

  function scheduleReads(node: NodeRecord, event: NodeEvent): void {
    const urgent = findUrgentFact(node, event);
    const { early } = store.getState().allowance;
    if (early && isRebootingInRun(store.getState(), node.address)) {
      if (urgent) atOnce.add(node.address, [urgent]);
      for (const fact of listFactsAffectedBy(event)) void readAfterRun(fact, [node.address]);
    } else if (early) atOnce.add(node.address, listFactsAffectedBy(event));
    else if (urgent) atOnce.add(node.address, [urgent]);
    else inTurn.add(node.address, listFactsAffectedBy(event).slice(0, 1));
  }

  function react(event: NodeEvent): void {
    const node = store.getState().nodes.byId[event.node ?? ''];
    if (!node) return;
    const { address } = node;
    lastEventAt.set(address, performance.now());
    const news = parseEventNews(event);
    if (!news) newsByNode.delete(address);
    if (!news || !storeNews(address, event.subject, news)) scheduleReads(node, event);
    // etcd also fails its check without quorum. On a struggling cluster, the next poll shows that.
    else if (event.subject === 'etcd' && store.getState().allowance.early) atOnce.add(address, ['etcdStatus']);
  }

  return {
    add(events) {
      for (const event of events) react(event);
    },
    replay(state, since) {
      let next = state;
      for (const [address, latest] of newsByNode) {
        for (const { news, at } of latest.values()) if (at > since) next = applyNews(next, address, news) ?? next;
      }
      return next;
    },
    hasEventSince: (node, time) => (lastEventAt.get(node) ?? Number.NEGATIVE_INFINITY) >= time,
    stop() {
      atOnce.stop();
      inTurn.stop();
    },
  };
}
