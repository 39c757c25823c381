import pLimit from 'p-limit';
import { getEtcdService, isEtcdNotRunning } from '../domain/bootstrap.ts';
import { type FactName, type FactValues, getNodeRole, hasBootMarkerChanged, type NodeRecord } from '../domain/node.ts';
import { getFactFanOutMode } from '../talosctl/client.ts';
import type { NodeFailure, Reading } from '../talosctl/reading.ts';
import { inGroups, maxNodesPerCall, planBatches } from './batches.ts';
import { type Channel, dialledMs } from './channel.ts';
import { type ContactKeeper, isSilence, losesContact } from './contact-keeper.ts';
import type { FactReader } from './opening.ts';
import type { Pace } from './pace.ts';
import type { RollCall } from './roll-call.ts';
import { type ClusterStore, update } from './store.ts';
import { applyInventory, applyReading } from './updates.ts';

/** The number is limited because each batch needs a process that occupies a CPU. */
const batchesAtOnce = 8;

interface Outcome {
  /** Whether at least one node returned a value. */
  readonly good: boolean;
  /** The nodes that have no value because the batch was aborted. */
  readonly dropped: readonly string[];
  /** The nodes that timed out. One of them may have blocked the others. */
  readonly hung: readonly string[];
}

/** A hanging batch is repeatedly split into this many parts until the hanging node is found. */
const partsOfHung = 4;

function isTimeLimit(error: NodeFailure): boolean {
  return error.kind === 'timeout' && error.connection;
}

export interface FactReaderOptions {
  readonly store: ClusterStore;
  readonly channel: Channel;
  readonly contacts: ContactKeeper;
  readonly rollCall: RollCall;
  readonly pace: Pace;
  readonly fixedNodes: boolean;
  /** This is called if a node has rebooted since the last read, because any of its facts may have changed. */
  readonly onBoot: (address: string) => void;
}

/** etcd runs only on control planes, so nodes with an unknown role are skipped. */
function isInScope(node: NodeRecord, fact: FactName): boolean {
  if (node.contact.state !== 'answering') return false;
  return fact !== 'etcdStatus' || getNodeRole(node) === 'controlplane';
}

/** `etcd status` waits forever for a frozen or stopped member, and meanwhile prints nothing about the others. */
const hangsAtEtcd = (node: NodeRecord, fact: FactName): boolean =>
  fact === 'etcdStatus' && (isEtcdNotRunning(node) || getEtcdService(node)?.health === 'Fail');

/** A failing etcd member gets a shorter timeout, because it either reports its status at once or not at all. */
const getBatchTimeoutMs = (nodes: readonly NodeRecord[], fact: FactName, slowMs: number): number =>
  nodes.some((node) => hangsAtEtcd(node, fact)) ? Math.min(dialledMs, 2 * slowMs) : dialledMs;

export function createFactReader(options: FactReaderOptions): FactReader {
  const { store, channel, contacts, rollCall, pace, fixedNodes, onBoot } = options;
  const limit = pLimit(batchesAtOnce);

  function inScope(fact: FactName, addresses: readonly string[]): readonly NodeRecord[] {
    const { byId } = store.getState().nodes;
    return addresses.flatMap((address) => {
      const node = byId[address];
      return node && isInScope(node, fact) ? [node] : [];
    });
  }

  /** These nodes respond but hang on one kind of read. In a batch, they would block all the others. */
  const stuck = new Map<FactName, Set<string>>();
  const isStuck = (fact: FactName, address: string): boolean => stuck.get(fact)?.has(address) ?? false;

  function apply<K extends FactName>(
    fact: K,
    { values, errors }: Pick<Reading<FactValues[K]>, 'values' | 'errors'>,
    hung: readonly string[],
  ): void {
    const relevantErrors = new Map(
      [...errors].filter(([address, error]) => error.kind !== 'cancelled' && !hung.includes(address)),
    );
    const before = store.getState().nodes.byId;
    update(store, (state) => {
      const next = applyReading(state, fact, values, relevantErrors, Date.now());
      return fact === 'identity' ? applyInventory(next, fixedNodes) : next;
    });
    const isLost = fact === 'machineStatus' ? isSilence : losesContact;
    for (const [address, error] of relevantErrors) {
      // A node that hangs on one read may be fine otherwise.
      const isSuspect = fact !== 'machineStatus' && isTimeLimit(error);
      if (isLost(error) && !isSuspect) contacts.lost(address, error);
    }
    const now = store.getState().nodes.byId;
    for (const address of values.keys()) if (hasBootMarkerChanged(before[address], now[address])) onBoot(address);
  }

  /** Runs one batch. If it is slow, its nodes are checked, and it is aborted if it cannot succeed. */
  async function readBatch<K extends FactName>(fact: K, batch: readonly string[]): Promise<Outcome> {
    const abort = new AbortController();
    const kind = `${getFactFanOutMode(fact) === 'sequential' ? 'get ' : ''}${fact}`;
    const startedAt = Date.now();
    const slowMs = pace.slowBatchMs(kind, batch.length);
    const watch = setTimeout(async () => {
      if (await rollCall.doubt(batch, startedAt)) abort.abort();
    }, slowMs);
    const timeoutMs = getBatchTimeoutMs(inScope(fact, batch), fact, slowMs);
    const reading = await channel.readFact(fact, batch, { signal: abort.signal, timeoutMs });
    clearTimeout(watch);
    const isWhole = reading.values.size === batch.length;
    const [only] = batch;
    if (isWhole && batch.length > 1) pace.recordBatch(kind, reading.durationMs, batch.length);
    else if (isWhole && only !== undefined) contacts.recordSoloResponse(only, reading.durationMs);
    const late = [...reading.errors].filter(([, error]) => isTimeLimit(error)).map(([address]) => address);
    const hung = batch.length > 1 ? late : [];
    apply(fact, reading, hung);
    noteStuck(fact, batch, late);
    // A partial result means that the link has become slow, so record how many nodes responded in time.
    if (hung.length > 0 && reading.values.size > 0) {
      pace.recordBatch(kind, reading.durationMs, reading.values.size);
    }
    const dropped = abort.signal.aborted ? batch.filter((address) => !reading.values.has(address)) : [];
    return { good: reading.values.size > 0, dropped, hung };
  }

  /** Remembers nodes that hang even when read alone, until they respond. Also probes the nodes that timed out. */
  function noteStuck(fact: FactName, batch: readonly string[], late: readonly string[]): void {
    if (late.length > 0) void rollCall.call(late);
    const [only, another] = batch;
    if (only === undefined || another !== undefined) return;
    const nodes = stuck.get(fact) ?? new Set();
    if (late.length > 0) nodes.add(only);
    else nodes.delete(only);
    stuck.set(fact, nodes);
  }

  async function read(
    fact: FactName,
    addresses?: readonly string[],
    canWait = addresses === undefined,
  ): Promise<boolean> {
    const nodes = inScope(fact, addresses ?? store.getState().nodes.ids);
    const nodesPerGet = canWait ? pace.nodesPerPoll() : pace.nodesPerGet();
    const batches = planBatches(
      nodes.map((node) => ({
        address: node.address,
        slow: contacts.isSlow(node.address) || isStuck(fact, node.address) || hangsAtEtcd(node, fact),
      })),
      getFactFanOutMode(fact) === 'sequential' ? nodesPerGet : maxNodesPerCall,
    );
    limit.concurrency = pace.callsAtOnce(batchesAtOnce);
    const outcomes = await Promise.all(batches.map((batch) => limit(() => readBatch(fact, batch))));
    const dropped = outcomes.flatMap((outcome) => outcome.dropped);
    // The nodes of an aborted batch are read again. Unresponsive ones are excluded from batches by now.
    const again = dropped.length > 0 ? [dropped] : [];
    const parts = outcomes.flatMap(({ hung }) => inGroups(hung, Math.max(1, Math.ceil(hung.length / partsOfHung))));
    const more = await Promise.all([...again, ...parts].map((part) => read(fact, part)));
    return outcomes.length === 0 || outcomes.some(({ good }) => good) || more.includes(true);
  }

  return { read, note: (fact, values) => apply(fact, { values, errors: new Map() }, []) };
}
