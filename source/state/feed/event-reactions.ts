import type { FactName } from '../../domain/node.ts';
import type { NodeEvent } from '../../talosctl/parse/events.ts';

/** Events only trigger reads. Their content is never used as data. */
export function listFactsAffectedBy({ kind, subject }: NodeEvent): readonly FactName[] {
  if (kind === 'ServiceStateEvent') {
    if (subject === 'etcd') return ['services', 'machineStatus', 'etcdStatus'];
    return subject === 'kubelet' ? ['services', 'machineStatus', 'kubernetes'] : ['services', 'machineStatus'];
  }
  if (kind === 'MachineStatusEvent' || kind === 'SequenceEvent') return ['machineStatus', 'services'];
  return [];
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
  add(events: readonly NodeEvent[]): void;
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
      for (const fact of facts) due.set(fact, [...(due.get(fact) ?? []), node]);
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
    const at = Math.min(...[...waiting.values()].map((one) => one.dueAt));
    timer = setTimeout(flush, Math.max(0, at - performance.now()));
  }

  return {
    add(events) {
      const now = performance.now();
      for (const event of events) {
        const { node } = event;
        const touched = listFactsAffectedBy(event);
        if (node === null || touched.length === 0) continue;
        const one = waiting.get(node) ?? { facts: new Set(), dueAt: dueAt(node, now) };
        for (const fact of touched) one.facts.add(fact);
        waiting.set(node, one);
      }
      scheduleFlush();
    },
    stop() {
      stopped = true;
      if (timer) clearTimeout(timer);
    },
  };
}

/** Tracks when each node's last event arrived. */
export interface EventTimeTracker {
  note(events: readonly NodeEvent[]): void;
  /** Returns whether an event from this node has arrived since the given time, in ms on the monotonic clock. */
  since(node: string, time: number): boolean;
}

export function createEventTimeTracker(): EventTimeTracker {
  const last = new Map<string, number>();
  return {
    note(events) {
      for (const { node } of events) if (node !== null) last.set(node, performance.now());
    },
    since: (node, time) => (last.get(node) ?? Number.NEGATIVE_INFINITY) >= time,
  };
}
