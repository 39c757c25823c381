import { getLastValue } from '../domain/loaded.ts';
import type { FactName, NodeRecord } from '../domain/node.ts';
import type { EventFeed } from './event-feed.ts';
import type { Announcements } from './event-reactions.ts';
import type { ListReader } from './lists.ts';
import { hasLostMember } from './members-watch.ts';
import type { FactReader } from './opening.ts';
import { selectNodes } from './selectors.ts';
import type { ClusterStore } from './store.ts';

/** A poll task is a read that is repeated until the program exits. */
interface Task {
  readonly name: string;
  /** Returns the time from the start of one read to the start of the next. It is evaluated for every read. */
  readonly intervalMs: () => number;
  /** This is the delay before the first read, and defaults to one interval. */
  readonly firstMs?: number;
  /** Reads once. Returning false or throwing counts as a failure. */
  readonly read: () => Promise<boolean>;
}

/** Repeats its tasks, never running the same one twice at once, and backs off while a task fails. */
interface Schedule {
  start(): void;
  /** Starts every read now (or right after its current run), and restarts the intervals. */
  now(): void;
  stop(): void;
}

/**
 * Each read costs a process, and the UI may stay open for months. Reads are therefore spread out, with at most one
 * start in this time, which is 8 a minute for an idle cluster. Shorter intervals in config.json reduce the spacing.
 */
const standardSpacingMs = 7500;

/** A task due within this fraction of the spacing goes before a less frequent task that is already due. */
const tolerance = 0.1;

/** While reads fail, the interval doubles up to this limit. Longer intervals are left unchanged. */
const maxBackoffIntervalMs = 30_000;

interface Running {
  readonly task: Task;
  /** This time is in ms, on the monotonic clock. */
  dueAt: number;
  reading: boolean;
  again: boolean;
  slowdown: number;
}

/** `random` returns a number from 0 to below 1. It adds jitter so that failing reads do not synchronise. */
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

  function getIntervalMs({ task, slowdown }: Running): number {
    const interval = task.intervalMs();
    if (slowdown === 1) return interval;
    const longer = Math.min(interval * slowdown, Math.max(interval, maxBackoffIntervalMs));
    return longer * (0.9 + 0.2 * random());
  }

  async function begin(one: Running): Promise<void> {
    if (one.reading) {
      one.again = true;
      return;
    }
    one.reading = true;
    lastBegin = performance.now();
    one.dueAt = lastBegin + getIntervalMs(one);
    const good = await one.task.read().catch(() => false);
    one.reading = false;
    const wasGood = one.slowdown === 1;
    one.slowdown = good ? 1 : Math.min(64, one.slowdown * 2);
    if (!good || !wasGood) one.dueAt = performance.now() + getIntervalMs(one);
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

/** Talos updates its CPU time counters every 30 s, so an earlier second sample would be useless. */
const secondCpuSampleMs = 31_000;
/** Without events, the services are polled this many times as often. */
const eventlessFactor = 3;
/** Facts that change only at boot are read after a boot anyway, so their interval is this many times longer. */
const fixedFactor = 3;
/** The etcd member list is mainly read when a member changes (members-watch.ts), so it is polled rarely. */
const etcdListFactor = 10;
/** A silent member may soon be removed, so for this long the member list is read along with the status. */
const lossMs = 300_000;

function isOtherwise(before: NodeRecord, now: NodeRecord | undefined): boolean {
  const states = (node: NodeRecord | undefined): string | null => {
    const list = node && getLastValue(node.facts.services);
    return list ? list.map(({ id, state, health }) => `${id} ${state} ${health}`).join() : null;
  };
  const [old, current] = [states(before), states(now)];
  return old !== null && current !== null && old !== current;
}

/** All values are in ms. */
export interface PollIntervals {
  readonly machineStatus: number;
  readonly services: number;
  readonly kubernetes: number;
  readonly etcd: number;
  readonly resources: number;
  readonly inventory: number;
  /** The timeout of a request to a single node. */
  readonly probeTimeout: number;
}

interface TaskOptions {
  readonly store: ClusterStore;
  readonly poll: PollIntervals;
  readonly facts: FactReader;
  readonly lists: ListReader;
  readonly events: EventFeed;
  readonly announcements: Announcements;
  /** Contacts the nodes that a list has just revealed. */
  readonly probeNewNodes: () => void;
}

export function createTasks(options: TaskOptions): readonly Task[] {
  const { store, poll, facts, lists, events, announcements, probeNewNodes } = options;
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
      probeNewNodes();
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
      // A change that no event announced means that the event stream has died silently.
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
      if (isRecent) void lists.read('etcdMembers').then(probeNewNodes);
      return good;
    },
  };

  return [
    // This starts one slot before the etcd read, so that neither ever waits for the other.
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
