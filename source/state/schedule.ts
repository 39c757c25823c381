import { lastValue } from '../domain/loaded.ts';
import type { FactName, NodeRecord } from '../domain/node.ts';
import type { EventFeed } from './event-feed.ts';
import type { Announcements } from './event-reactions.ts';
import type { ListReader } from './lists.ts';
import { hasLostMember } from './members-watch.ts';
import type { FactReader } from './opening.ts';
import { selectNodes } from './selectors.ts';
import type { ClusterStore } from './store.ts';

/** A read that is repeated until the program ends. */
interface Task {
  readonly name: string;
  /** From the start of one read to the start of the next, in ms; evaluated each time. */
  readonly intervalMs: () => number;
  /** The delay of the first read; by default one interval. */
  readonly firstMs?: number;
  /** Reads once; false (or a throw) counts as a failure. */
  readonly read: () => Promise<boolean>;
}

/** Repeats its tasks: never the same one twice at once, and more slowly while one fails. */
interface Schedule {
  start(): void;
  /** Starts every read now (or right after the current one), and restarts the intervals. */
  now(): void;
  stop(): void;
}

/**
 * Each reading costs a process, and a screen may stay open for months: readings are spread evenly instead of
 * beginning together, and at most one begins in this time, so that an idle cluster costs 8 starts a minute at
 * most. Shorter intervals (config.json) make it shorter.
 */
const standardSpacingMs = 7500;

/** A task due this much later, in spacings, goes before another that is due now and has a longer interval. */
const tolerance = 0.1;

/** While reads fail, the interval doubles up to this; longer intervals stay as they are. In ms. */
const longestFailingIntervalMs = 30_000;

interface Running {
  readonly task: Task;
  /** On the monotonic clock, in ms. */
  dueAt: number;
  reading: boolean;
  again: boolean;
  slowdown: number;
}

/** @param random - 0 ≤ random < 1: failing readings do not march in step. */
export function createSchedule(tasks: readonly Task[], random: () => number): Schedule {
  const all: readonly Running[] = tasks.map((task) => ({
    task,
    dueAt: Number.POSITIVE_INFINITY,
    reading: false,
    again: false,
    slowdown: 1,
  }));
  let timer: NodeJS.Timeout | null = null;
  let lastBegin = Number.NEGATIVE_INFINITY;
  let stopped = false;

  /** Spreads the starts evenly over the intervals, with a small reserve. */
  function spacing(): number {
    const rate = tasks.reduce((sum, task) => sum + 1 / task.intervalMs(), 0);
    return Math.min(standardSpacingMs, 0.95 / rate);
  }

  function intervalOf({ task, slowdown }: Running): number {
    const interval = task.intervalMs();
    if (slowdown === 1) return interval;
    const longer = Math.min(interval * slowdown, Math.max(interval, longestFailingIntervalMs));
    return longer * (0.9 + 0.2 * random());
  }

  async function begin(one: Running): Promise<void> {
    if (one.reading) {
      one.again = true;
      return;
    }
    one.reading = true;
    lastBegin = performance.now();
    one.dueAt = lastBegin + intervalOf(one);
    const good = await one.task.read().catch(() => false);
    one.reading = false;
    const wasGood = one.slowdown === 1;
    one.slowdown = good ? 1 : Math.min(64, one.slowdown * 2);
    if (!good || !wasGood) one.dueAt = performance.now() + intervalOf(one);
    if (stopped) return;
    if (one.again) {
      one.again = false;
      void begin(one);
    }
    plan();
  }

  /**
   * Of the tasks that are due, the most frequent one comes first, because the user relies on its interval.
   */
  function next(at: number): Running | undefined {
    const due = all.filter((one) => !one.reading && one.dueAt <= at);
    return due.sort((a, b) => a.task.intervalMs() - b.task.intervalMs() || a.dueAt - b.dueAt)[0];
  }

  function tick(): void {
    const one = next(performance.now() + tolerance * spacing());
    if (one) void begin(one);
    plan();
  }

  function plan(): void {
    if (timer) clearTimeout(timer);
    if (stopped) return;
    const waiting = all.filter(({ reading }) => !reading).map(({ dueAt }) => dueAt);
    const at = Math.max(lastBegin + spacing(), Math.min(...waiting));
    timer = Number.isFinite(at) ? setTimeout(tick, Math.max(0, at - performance.now())) : null;
  }

  return {
    start() {
      const now = performance.now();
      for (const one of all) one.dueAt = now + (one.task.firstMs ?? one.task.intervalMs());
      plan();
    },
    now() {
      if (stopped) return;
      for (const one of all) void begin(one);
      plan();
    },
    stop() {
      stopped = true;
      if (timer) clearTimeout(timer);
    },
  };
}

/** Talos refreshes its counters of processor time every 30 s: the second sample is worth nothing before. */
const secondCpuSampleMs = 31_000;
/** Without events, the services are polled this many times as often. */
const eventlessFactor = 3;
/** What changes with a boot only, and is then read anyway, is read so much more seldom than what may change. */
const fixedFactor = 3;
/** etcd's list is read when something happens to a member (members-watch.ts), and now and then in any case. */
const etcdListFactor = 10;
/** A member that falls silent may be removed by somebody soon: for so long its list is read with its status. In ms. */
const lossMs = 300_000;

/** Whether services have changed between two readings of a node. */
function isOtherwise(before: NodeRecord, now: NodeRecord | undefined): boolean {
  const states = (node: NodeRecord | undefined): string | null => {
    const list = node && lastValue(node.facts.services);
    return list ? list.map(({ id, state, health }) => `${id} ${state} ${health}`).join() : null;
  };
  const [old, current] = [states(before), states(now)];
  return old !== null && current !== null && old !== current;
}

/** How often things are read, in ms. */
export interface PollIntervals {
  readonly machineStatus: number;
  readonly services: number;
  readonly kubernetes: number;
  readonly etcd: number;
  readonly resources: number;
  readonly inventory: number;
  /** The time limit of a question to one node alone. */
  readonly probeTimeout: number;
}

interface TaskOptions {
  readonly store: ClusterStore;
  readonly poll: PollIntervals;
  readonly facts: FactReader;
  readonly lists: ListReader;
  readonly events: EventFeed;
  readonly announcements: Announcements;
  /** Asks the nodes that a list has made known. */
  readonly askNew: () => void;
}

/** What is polled, and how often. */
export function createTasks(options: TaskOptions): readonly Task[] {
  const { store, poll, facts, lists, events, announcements, askNew } = options;
  const untilEvents = (ms: number) => (): number => (events.isLive() ? ms : ms / eventlessFactor);
  const seldom = poll.inventory * fixedFactor;

  const fact = (name: FactName, intervalMs: () => number, firstMs?: number): Task => ({
    name,
    intervalMs,
    ...(firstMs === undefined ? {} : { firstMs }),
    read: () => facts.read(name),
  });
  const list = (name: 'members' | 'etcdMembers' | 'clusterName', intervalMs: number): Task => ({
    name,
    intervalMs: () => intervalMs,
    read: async () => {
      const good = await lists.read(name);
      askNew();
      return good;
    },
  });

  const services: Task = {
    name: 'services',
    intervalMs: untilEvents(poll.services),
    firstMs: poll.services,
    async read() {
      const before = selectNodes(store.getState().nodes);
      const good = await facts.read('services');
      const since = performance.now() - 1.5 * poll.services;
      const changed = before.filter((node) => isOtherwise(node, store.getState().nodes.byId[node.address]));
      // A change without an event, so the stream has died silently.
      if (events.isLive() && changed.some((node) => !announcements.since(node.address, since))) events.renew();
      return good;
    },
  };

  let lostAt: number | null = null;
  const etcdStatus: Task = {
    name: 'etcdStatus',
    intervalMs: () => poll.etcd,
    async read() {
      const good = await facts.read('etcdStatus');
      lostAt = hasLostMember(store) ? (lostAt ?? performance.now()) : null;
      const isRecent = lostAt !== null && performance.now() - lostAt < lossMs;
      if (isRecent) void lists.read('etcdMembers').then(askNew);
      return good;
    },
  };

  return [
    // A slot before etcd's, so that neither of the two ever waits for the other.
    fact('kubernetes', () => poll.kubernetes, 0.75 * poll.kubernetes),
    etcdStatus,
    fact('machineStatus', untilEvents(poll.machineStatus), poll.machineStatus),
    services,
    fact('cpu', () => poll.resources, Math.min(secondCpuSampleMs, poll.resources)),
    fact('memory', () => poll.resources),
    list('etcdMembers', poll.etcd * etcdListFactor),
    fact('version', () => poll.inventory),
    fact('kubernetesVersion', () => poll.inventory),
    fact('extensions', () => poll.inventory),
    list('members', poll.inventory),
    fact('machineType', () => seldom),
    fact('hostname', () => seldom),
    fact('identity', () => seldom),
    fact('etcdMemberId', () => seldom),
    list('clusterName', seldom),
  ];
}
