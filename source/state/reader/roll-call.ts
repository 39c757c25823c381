import type { Failure } from '../../domain/base/failure.ts';
import { splitIntoChunks } from '../batches.ts';
import { createStartTimer, delayExcludingStalls } from '../pause.ts';
import type { ClusterStore } from '../store.ts';
import type { ArrivalBatcher } from './arrivals.ts';
import type { LatencyTracker } from './batch-pace.ts';
import type { FailoverChannel } from './channel.ts';
import type { ContactTracker } from './contacts.ts';
import { type EndpointSelector, maxNodesInFirstRead } from './endpoints.ts';
import { followEvents } from './follow-events.ts';

interface DetectNodesOptions {
  /** Called with the time that the first node took to respond. */
  readonly onFirst: (durationMs: number) => void;
  /** Called with the nodes that have just responded for the first time. */
  readonly onUp: (addresses: readonly string[]) => void;
  /** How long to wait for each further node. The first node gets twice as long. */
  readonly timeoutMs: number;
}

/** Nodes that respond within this time of each other are reported together. It grows, as each report costs a call. */
const reportDebounceMs = { first: 100, max: 1000 };

/**
 * Finds out with one call which nodes respond: each node sends its last event as soon as it is reached. Any other
 * talosctl command returns only after the slowest node has responded.
 */
export async function detectRespondingNodes(
  channel: Pick<FailoverChannel, 'follow'>,
  nodes: readonly string[],
  { onFirst, onUp, timeoutMs }: DetectNodesOptions,
): Promise<void> {
  const startedAt = performance.now();
  const controller = new AbortController();
  const silent = new Set(nodes);
  let unreported: string[] = [];
  let waiting = setTimeout(() => controller.abort(), 2 * timeoutMs);
  let reportTimer: NodeJS.Timeout | undefined;
  let debounceMs = reportDebounceMs.first;

  function report(): void {
    clearTimeout(reportTimer);
    const up = unreported;
    unreported = [];
    debounceMs = Math.min(reportDebounceMs.max, 2 * debounceMs);
    if (up.length > 0) onUp(up);
  }

  function markResponding(node: string | null): void {
    if (node === null || !silent.delete(node)) return;
    if (silent.size === nodes.length - 1) onFirst(performance.now() - startedAt);
    unreported.push(node);
    clearTimeout(reportTimer);
    reportTimer = setTimeout(report, debounceMs);
    clearTimeout(waiting);
    waiting = setTimeout(() => controller.abort(), timeoutMs);
    if (silent.size === 0) controller.abort();
  }

  await followEvents(channel, nodes, {
    past: ['--tail', '1'],
    signal: controller.signal,
    onEvents(events) {
      for (const { node } of events) markResponding(node);
    },
  });
  clearTimeout(waiting);
  report();
}

/** Finds out which of many nodes respond, using few calls. */
export interface RollCall {
  /**
   * Resolves when every node has responded, has failed or is slow.
   * @param wereAskedTogether - a call to all of them has just brought nothing, so it is not repeated
   */
  call(addresses: readonly string[], wereAskedTogether?: boolean): Promise<void>;
  /**
   * Rechecks the nodes of a slow batch that have not responded since it started (`since`, in ms since the epoch).
   * Returns true if the batch is not worth waiting for, because a node no longer responds in time or the endpoint has
   * changed.
   */
  doubt(addresses: readonly string[], since: number): Promise<boolean>;
}

interface RollCallOptions {
  readonly store: ClusterStore;
  readonly channel: FailoverChannel;
  readonly contacts: ContactTracker;
  readonly endpoints: EndpointSelector;
  readonly pace: LatencyTracker;
  readonly arrivals: Pick<ArrivalBatcher, 'expect' | 'settle'>;
}

/** If a request to several nodes gets no response within this time, each node gets its own request. */
const groupRequestTimeoutMs = 500;
/**
 * If more nodes than this are all silent, this computer is probably overloaded, so they get more time as a group.
 * Individual requests would keep it busy for minutes, and the nodes would count as down meanwhile.
 */
const maxIndividualRequests = 25;
/** Concurrent calls slow each other down, so each may take this many times as long as a batch that runs alone. */
const groupTimeoutFactor = 2;
/** A group that runs out of time gets twice as long, up to this many times. */
const maxGroupRetries = 3;
/** This many of the silent nodes are asked alone, to tell dead nodes from an overloaded computer. */
const sampleSize = 3;
/** Once the computer seems overloaded, a roll call waits this many times as long. */
const patienceFactor = 4;

const pickSample = (addresses: readonly string[]): readonly string[] =>
  splitIntoChunks(addresses, Math.ceil(addresses.length / sampleSize)).flatMap((chunk) => chunk.slice(0, 1));

async function requestEach(contacts: ContactTracker, addresses: readonly string[]): Promise<void> {
  await Promise.all(addresses.map((address) => contacts.probeUntilSlow(address)));
}

/** If nothing can be read at all, the first failure applies to every node. */
function markAllLost(contacts: ContactTracker, addresses: readonly string[], failure: Failure): void {
  for (const address of addresses) contacts.lost(address, { ...failure, connection: true, isFromNode: false });
}

/** Reads responding nodes in one call. If that is slow, it is aborted, and the nodes that it has missed get more time. */
async function requestGroup(
  options: RollCallOptions,
  waiting: Set<string>,
  addresses: readonly string[],
  retries = 0,
): Promise<void> {
  const { channel, contacts, pace } = options;
  const abort = new AbortController();
  const timeoutMs = 2 ** retries * groupTimeoutFactor * pace.slowBatchMs('get machineStatus', addresses.length);
  const { onStart, stop } = createStartTimer(timeoutMs, () => abort.abort());
  const reading = await channel.readFact('machineStatus', addresses, { signal: abort.signal, onStart });
  stop();
  contacts.recordResponses(addresses, reading);
  const missing = addresses.filter((address) => !reading.values.has(address));
  const isLate = (address: string): boolean =>
    abort.signal.aborted && reading.errors.get(address)?.kind === 'cancelled';
  // A `get` reads its nodes in turn, so only the first late one can have held up the others.
  const again = retries < maxGroupRetries ? missing.filter(isLate).slice(1) : [];
  for (const address of addresses) if (!again.includes(address)) waiting.delete(address);
  await Promise.all([
    requestEach(
      contacts,
      missing.filter((address) => !again.includes(address)),
    ),
    again.length > 0 && requestGroup(options, waiting, again, retries + 1),
  ]);
}

export function createRollCall(options: RollCallOptions): RollCall {
  const { store, channel, contacts, endpoints, pace, arrivals } = options;
  /** These nodes are part of a pending group request, and must not be read twice. */
  const waiting = new Set<string>();

  const isResponding = (address: string): boolean =>
    store.getState().nodes.byId[address]?.contact.state === 'answering';

  const isNew = (address: string): boolean => store.getState().nodes.byId[address]?.contact.state === 'unasked';

  /**
   * Reads the first nodes in one call, because each call keeps a processor busy. It falls back to individual requests
   * if that call is slow or omits a node.
   */
  async function requestFirstNodes(addresses: readonly string[]): Promise<void> {
    if (addresses.length < 2) return requestEach(contacts, addresses);
    const abort = new AbortController();
    for (const address of addresses) arrivals.expect(address);
    const pending = channel.readFact('machineStatus', addresses, { signal: abort.signal }).then((reading) => {
      contacts.recordResponses(addresses, reading);
      return addresses.filter((address) => !reading.values.has(address));
    });
    const silent = await Promise.race([pending, delayExcludingStalls(groupRequestTimeoutMs).then(() => addresses)]);
    await requestEach(
      contacts,
      silent.filter((address) => !isResponding(address)),
    );
    abort.abort();
  }

  /** Resolves as soon as one of the nodes responds, or when the request ends without a response. */
  async function waitForFirstResponse(first: readonly string[], pending: Promise<void>): Promise<void> {
    const responded = Promise.withResolvers<void>();
    const unsubscribe = store.subscribe(() => {
      if (first.some(isResponding)) responded.resolve();
    });
    await Promise.race([pending, responded.promise]);
    unsubscribe();
  }

  /** Asks a few of these nodes alone, and takes them off the list. */
  async function isAnyOfSampleUp(silent: Set<string>): Promise<boolean> {
    const sample = pickSample([...silent]);
    for (const address of sample) {
      silent.delete(address);
      waiting.delete(address);
    }
    await Promise.all(sample.map((address) => contacts.probe(address)));
    return sample.some(isResponding);
  }

  /** Responding nodes are read in groups. The others are read separately, because they would hold up a group. */
  async function requestMany(addresses: readonly string[]): Promise<void> {
    const silent = new Set(addresses);
    for (const address of addresses) {
      waiting.add(address);
      arrivals.expect(address);
    }
    const pending: Promise<void>[] = [];
    const listen = async (timeoutMs: number): Promise<boolean> => {
      const before = silent.size;
      await detectRespondingNodes(channel, [...silent], {
        timeoutMs,
        onFirst: pace.recordResponse,
        onUp(up) {
          for (const address of up) silent.delete(address);
          for (const group of splitIntoChunks(up, pace.nodesPerGet()))
            pending.push(requestGroup(options, waiting, group));
        },
      });
      return silent.size < before;
    };
    const hasResponse = await listen(pace.slowRequestMs());
    if (!hasResponse && silent.size > maxIndividualRequests) await listen(patienceFactor * pace.slowRequestMs());
    await Promise.all(pending);
    // Marking the silent nodes as slow stops the others from waiting for them.
    for (const address of silent) contacts.slow(address);
    const isLargeGroup = (): boolean => silent.size > maxIndividualRequests;
    const requestSilent = async (): Promise<void> => {
      // If one of them responds after all, the roll call has stalled, and is worth repeating.
      while (isLargeGroup() && (await isAnyOfSampleUp(silent)))
        if (!(await listen(patienceFactor * pace.slowRequestMs()))) break;
      await requestEach(contacts, [...silent]);
      for (const address of silent) waiting.delete(address);
    };
    // A dead rack must not hold up the caller until the sample has timed out.
    if (isLargeGroup()) void requestSilent();
    else await requestSilent();
  }

  async function call(all: readonly string[], wereAskedTogether = false): Promise<void> {
    const addresses = all.filter((address) => !waiting.has(address));
    const isOneUp = store.getState().nodes.ids.some((id) => isResponding(id) && !addresses.includes(id));
    const first = isOneUp && addresses.length > maxNodesInFirstRead ? [] : addresses.slice(0, maxNodesInFirstRead);
    const rest = addresses.slice(first.length);
    const isWorthOneCall = first.every(isNew) && !(wereAskedTogether && rest.length === 0);
    const pending = isWorthOneCall ? requestFirstNodes(first) : requestEach(contacts, first);
    if (rest.length === 0) return pending;
    if (!isOneUp) await waitForFirstResponse(first, pending);
    const { accessFailure } = store.getState();
    if (accessFailure === null || isOneUp || first.some(isResponding)) await requestMany(rest);
    else markAllLost(contacts, rest, accessFailure);
    await pending;
  }

  return {
    call,
    async doubt(addresses, since) {
      const endpoint = endpoints.current();
      const { answeredAt } = store.getState();
      await call(addresses.filter((address) => (answeredAt[address] ?? 0) <= since));
      return !addresses.every(isResponding) || endpoints.current() !== endpoint;
    },
  };
}
