import type { FactName } from '../../domain/cluster/nodes/node.ts';
import type { FactReader } from '../reader/arrivals.ts';
import { isRebootingInRun } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';

// A reboot sends dozens of events, and ends most facts. A run reads its node anyway, so the feed lets it go first.

/** The feed waits this long, and then reads what the run has not. */
const headStartMs = 15_000;

/** The run stores these (state/run/handlers/observe.ts). */
const observedFacts: readonly FactName[] = [
  'machineStatus',
  'services',
  'kubernetes',
  'etcdStatus',
  'etcdMemberId',
  'version',
  'extensions',
];

interface RunNodeReads {
  /** Like `FactReader.read`, but it puts off what the run is about to read, and does not wait for that. */
  readonly read: FactReader['read'];
  stop(): void;
}

export function createRunNodeReads(store: ClusterStore, facts: FactReader): RunNodeReads {
  const waiting = new Map<FactName, { readonly read: () => unknown; readonly timer: NodeJS.Timeout }>();
  let isStopped = false;

  function start(key: FactName): void {
    const waiter = waiting.get(key);
    waiting.delete(key);
    clearTimeout(waiter?.timer);
    if (!isStopped) waiter?.read();
  }

  function putOff(key: FactName, read: () => unknown): void {
    if (!isStopped) waiting.set(key, { read, timer: waiting.get(key)?.timer ?? setTimeout(start, headStartMs, key) });
  }

  function startAll(): void {
    for (const key of [...waiting.keys()]) start(key);
  }

  function isLeftToRun(fact: FactName, address: string): boolean {
    const state = store.getState();
    if (address !== state.runNode || !observedFacts.includes(fact)) return false;
    const { status } = state.nodes.byId[address]?.facts[fact] ?? {};
    // A member must not count as healthy, or make the quorum unknown, for want of a read.
    if (fact === 'etcdStatus' && (status === 'ok' || status === 'loading')) return false;
    return isRebootingInRun(state, address) || status === 'loading';
  }

  // A run that stops needs all facts for its diagnosis.
  const unsubscribe = store.subscribe(({ runNode }, before) => runNode !== before.runNode && startAll());

  return {
    read(fact, addresses, priority) {
      const own = addresses?.find((address) => isLeftToRun(fact, address));
      const since = performance.now();
      if (own) putOff(fact, () => facts.read(fact, facts.listUnread(fact, since, [own]), priority));
      const others = addresses?.filter((address) => address !== own);
      return facts.read(fact, others, priority);
    },
    stop() {
      isStopped = true;
      unsubscribe();
      startAll();
    },
  };
}
