import { getEtcdService, isEtcdKnownNotToRun, isEtcdNotRunning } from '../../domain/cluster/etcd/activity.ts';
import {
  type FactName,
  type FactValues,
  getNodeRole,
  hasNewBootMarker,
  type NodeRecord,
} from '../../domain/cluster/nodes/node.ts';
import {
  isConnectionTimeout,
  isNoResponseError,
  isUnreachableError,
  type NodeFailure,
  type Reading,
} from '../../talosctl/reading.ts';
import { getReadingCommand } from '../../talosctl/readings/table.ts';
import type { ReadPriority } from '../../talosctl/runner.ts';
import { type BatchCandidate, type BatchReading, maxNodesPerCall, planBatches, readInBatches } from '../batches.ts';
import { defaultCallTimeoutMs } from '../call-limits.ts';
import type { ClusterState } from '../cluster.ts';
import { createStartTimer } from '../pause.ts';
import { updateStore } from '../store.ts';
import { applyInventory, applyReading } from '../updates.ts';
import type { FactReader } from './arrivals.ts';
import type { LatencyTracker } from './batch-pace.ts';
import { attributeFailure, type BlameOptions } from './blame.ts';
import type { FailoverChannel } from './channel.ts';
import type { ContactTracker } from './contacts.ts';
import type { RollCall } from './roll-call.ts';
import { onEtcdStopped } from './stopped-etcd.ts';

export interface FactReaderOptions extends BlameOptions {
  readonly channel: FailoverChannel;
  readonly contacts: ContactTracker;
  readonly rollCall: RollCall;
  readonly pace: LatencyTracker;
  /** How long a read of these nodes may take before it is suspect. */
  readonly overdueMs: (nodes: readonly string[]) => number;
  readonly fixedNodes: boolean;
  /** Applies the events that have arrived since a read was requested, as they may be newer than its response. */
  readonly replayEvents: (state: ClusterState, since: number) => ClusterState;
  /** Called if a node has rebooted since the last read, because any of its facts may have changed. */
  readonly onBoot: (address: string) => void;
}

const isReadInTurn = (reading: FactName): boolean => getReadingCommand({ reading, args: [] })[0] === 'get';

/** etcd runs only on control planes, so nodes with an unknown role are skipped. So is one whose etcd does not run. */
function shouldReadFact(node: NodeRecord, fact: FactName): boolean {
  if (node.contact.state !== 'answering') return false;
  return fact !== 'etcdStatus' || (getNodeRole(node) === 'controlplane' && !isEtcdKnownNotToRun(node));
}

/** `etcd status` waits forever for a frozen or stopped member, and meanwhile prints nothing about the others. */
const isEtcdStatusLikelyToHang = (node: NodeRecord, fact: FactName): boolean =>
  fact === 'etcdStatus' && (isEtcdNotRunning(node) || getEtcdService(node)?.health === 'Fail');

/** A failing etcd member gets a shorter timeout, because it either reports its status at once or not at all. */
const getBatchTimeoutMs = (nodes: readonly NodeRecord[], fact: FactName, slowMs: number): number =>
  nodes.some((node) => isEtcdStatusLikelyToHang(node, fact))
    ? Math.min(defaultCallTimeoutMs, 2 * slowMs)
    : defaultCallTimeoutMs;

/** These errors outlast an outage, and must not count against the nodes once they respond again. */
function withLinkBlamed(
  options: BlameOptions,
  errors: ReadonlyMap<string, NodeFailure>,
): ReadonlyMap<string, NodeFailure> {
  const blamed = new Map(errors);
  for (const [address, error] of errors) {
    const node = options.store.getState().nodes.byId[address];
    const attributed = node && !error.isFromNode ? attributeFailure(options, node, error) : null;
    if (attributed?.isCutOff) blamed.set(address, attributed.error);
  }
  return blamed;
}

function storeReading<K extends FactName>(
  options: FactReaderOptions,
  fact: K,
  { values, errors: all }: BatchReading<FactValues[K]>,
  requestedAt: number,
): void {
  const { store, contacts, fixedNodes, onBoot, replayEvents } = options;
  // A read that we dropped says nothing about its nodes.
  const errors = new Map([...all].filter(([, { kind }]) => kind !== 'cancelled'));
  const before = store.getState().nodes.byId;
  updateStore(store, (state) => {
    const next = applyReading(state, fact, values, withLinkBlamed(options, errors), Date.now());
    if (fact === 'services' || fact === 'machineStatus') return replayEvents(next, requestedAt);
    return fact === 'identity' ? applyInventory(next, fixedNodes) : next;
  });
  const isLost = fact === 'machineStatus' ? isNoResponseError : isUnreachableError;
  for (const [address, error] of errors) {
    // A node that hangs on one read may be fine otherwise.
    const isSuspect = fact !== 'machineStatus' && isConnectionTimeout(error);
    if (isLost(error) && !isSuspect) contacts.lost(address, error);
  }
  const now = store.getState().nodes.byId;
  for (const address of values.keys()) if (hasNewBootMarker(before[address], now[address])) onBoot(address);
}

function recordDuration(
  { pace, contacts }: FactReaderOptions,
  kind: string,
  batch: readonly string[],
  { durationMs, endpointAnswered }: Reading<unknown>,
): void {
  // A kept response took no time.
  if (!endpointAnswered) return;
  if (batch.length > 1) pace.recordBatch(kind, durationMs, batch.length);
  else contacts.recordSoloResponse(String(batch), durationMs);
}

export function createFactReader(options: FactReaderOptions): FactReader {
  const { store, channel, contacts, rollCall, pace } = options;

  function listReadableNodes(fact: FactName, addresses: readonly string[]): readonly NodeRecord[] {
    const { nodes } = store.getState();
    return addresses.flatMap((address) => {
      const node = nodes.byId[address];
      return node && shouldReadFact(node, fact) ? [node] : [];
    });
  }

  /** These nodes respond but hang on one kind of read. In a batch, they would block all the others. */
  const stuck = new Map<FactName, Set<string>>();
  const isStuck = (fact: FactName, address: string): boolean => stuck.get(fact)?.has(address) ?? false;

  const readAt = new Map<string, number>();
  function markRead(fact: FactName, addresses: Iterable<string>): void {
    for (const address of addresses) readAt.set(`${fact} ${address}`, performance.now());
  }

  /** Runs one batch. If it is slow, its nodes are checked, and it is aborted if it cannot succeed. */
  async function readBatch<K extends FactName>(
    fact: K,
    batch: readonly string[],
    { priority, signal, drop }: { priority: ReadPriority; signal: AbortSignal; drop: () => void },
  ): Promise<Reading<FactValues[K]>> {
    const kind = `${isReadInTurn(fact) ? 'get ' : ''}${fact}`;
    const slowMs = pace.slowBatchMs(kind, batch.length);
    const { onStart, stop } = createStartTimer(Math.max(slowMs, options.overdueMs(batch)), async (startedAt) => {
      if (await rollCall.doubt(batch, startedAt)) drop();
    });
    const timeoutMs = getBatchTimeoutMs(listReadableNodes(fact, batch), fact, slowMs);
    markRead(fact, batch);
    const via = { signal, timeoutMs, priority, onStart, isShared: true };
    const unwatch = fact === 'etcdStatus' ? onEtcdStopped(store, batch, drop) : null;
    const reading = await channel.readFact(fact, batch, via);
    unwatch?.();
    stop();
    if (reading.values.size === batch.length) recordDuration(options, kind, batch, reading);
    const timedOut = [...reading.errors].filter(([, error]) => isConnectionTimeout(error)).map(([address]) => address);

    trackStuckNodes(fact, batch, timedOut);
    // A partial result means that the link has become slow. Recording the nodes that made it shrinks later batches.
    if (timedOut.length > 0 && reading.values.size > 0) {
      pace.recordBatch(kind, reading.durationMs, reading.values.size);
    }
    return reading;
  }

  /** Remembers nodes that hang even when read alone, until they respond. Also probes the nodes that timed out. */
  function trackStuckNodes(fact: FactName, batch: readonly string[], timedOut: readonly string[]): void {
    if (timedOut.length > 0) void rollCall.call(timedOut);
    const [only, another] = batch;
    if (only === undefined || another !== undefined) return;
    const nodes = stuck.get(fact) ?? new Set();
    if (timedOut.length > 0) nodes.add(only);
    else nodes.delete(only);
    stuck.set(fact, nodes);
  }

  async function read(
    fact: FactName,
    addresses?: readonly string[],
    priority: ReadPriority = 'health',
  ): Promise<boolean> {
    // Nobody waits for a poll, so it uses larger and cheaper batches.
    const nodesPerGet = addresses === undefined || priority === 'background' ? pace.nodesPerPoll : pace.nodesPerGet;
    const toCandidate = (node: NodeRecord): BatchCandidate => ({
      address: node.address,
      slow: contacts.isSlow(node.address) || isStuck(fact, node.address) || isEtcdStatusLikelyToHang(node, fact),
    });
    let hasValue: boolean | undefined;
    await readInBatches(addresses ?? store.getState().nodes.ids, {
      isPersistent: true,
      plan: (some) =>
        planBatches(
          listReadableNodes(fact, some).map(toCandidate),
          isReadInTurn(fact) ? nodesPerGet() : maxNodesPerCall,
        ),
      read: (batch, signal, drop) => readBatch(fact, batch, { priority, signal, drop }),
      save(reading, requestedAt) {
        hasValue ||= reading.values.size > 0;
        storeReading(options, fact, reading, requestedAt);
      },
    });
    return hasValue ?? true;
  }

  const listUnread: FactReader['listUnread'] = (fact, since, addresses = store.getState().nodes.ids) =>
    listReadableNodes(fact, addresses)
      .filter(
        ({ address, facts }) => facts[fact].status !== 'ok' || (readAt.get(`${fact} ${address}`) ?? since) <= since,
      )
      .map(({ address }) => address);

  return {
    read,
    listUnread,
    note(fact, values) {
      markRead(fact, values.keys());
      storeReading(options, fact, { values, errors: new Map() }, performance.now());
    },
  };
}
