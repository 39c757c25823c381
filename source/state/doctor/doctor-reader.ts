import pLimit from 'p-limit';
import type { ReadingName } from '../../domain/base/freshness.ts';
import { getLoadError } from '../../domain/base/loaded.ts';
import { getBootMarker, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import type { DoctorRead } from '../../domain/doctor/declaration.ts';
import { findCurrentCheck, getBootPhase } from '../../domain/doctor/node-checks.ts';
import { planWorkerScan } from '../../domain/doctor/read-plan.ts';
import { getReadingKey, getReadingTerms, type ReadingRequest } from '../../talosctl/readings/table.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { type ReadTabsOptions, readTabs } from '../tabs/read-tabs.ts';
import {
  emptyTabsState,
  filterDueReadings,
  forCurrentBoot,
  getStoredReading,
  type TabsState,
  withoutReadings,
  withReadResult,
} from '../tabs/tab-store.ts';
import { isDueInRound } from './due-readings.ts';
import { findImpliedResult, listImplyingReadings } from './implied-readings.ts';
import type { DoctorStore } from './select-diagnosis.ts';
import { createReadingLookup } from './select-diagnosis.ts';

export interface DoctorReadSources extends Pick<ReadTabsOptions, 'client' | 'readFromNodes' | 'now'> {
  readonly cluster: ClusterStore;
}

const toReadingRequest = ({ reading, argument }: DoctorRead): ReadingRequest => ({
  reading,
  args: argument === undefined ? [] : [argument],
});

/** Failed readings stay, so that the check is not called complete. */
export function withoutWorkerReadings(read: TabsState): TabsState {
  const keys = planWorkerScan([]).map(toReadingRequest).map(getReadingKey);
  return withoutReadings(
    read,
    keys.filter((key) => read.readings[key]?.loaded.status === 'ok'),
  );
}

/** Holds back reads that nobody waits for. */
export interface BackgroundPace {
  readonly priority: 'health' | 'background';
  /** Resolves once no run is busy, and the cluster can be read without harm. */
  awaitCalm(signal: AbortSignal): Promise<void>;
  /** Resolves when the next call may start. */
  awaitTurn(signal: AbortSignal): Promise<void>;
  isSpared(node: NodeRecord): boolean;
}

export interface ReadScope {
  /** The default is every node. */
  readonly addresses?: readonly string[];
  /** Without it, everything is read at once. */
  readonly pace?: BackgroundPace;
  /** Leaves out what cannot have changed since it was read. */
  readonly skipsUnchanged?: boolean;
  /** A finding depends on the result, so not even a recent value will do. */
  readonly isReread?: boolean;
}

/** Other readings are read at the same time, so only this one is taken from the result. It is dated by this read. */
function withReading(known: TabsState, result: TabsState, key: string): TabsState {
  const reading = result.readings[key];
  if (!reading) return known;
  const { loaded, at } = reading;
  const dated = loaded.status === 'ok' && at !== null ? { ...loaded, at } : loaded;
  return { ...known, readings: { ...known.readings, [key]: { loaded: dated, at, previous: null } } };
}

/** In the background, what cannot have changed is skipped: a value that lasts, or one that this Talos lacks. */
function isWorthReading(
  request: ReadingRequest,
  read: TabsState,
  now: number,
  { isReread = false }: ReadScope,
): boolean {
  const { loaded } = getStoredReading(read, request.reading, request.args);
  if (getLoadError(loaded)?.kind === 'unimplemented') return false;
  return isReread || filterDueReadings([request], read, now).length > 0;
}

/** These cost too much to be read in every round. */
const isKeptBetweenRounds = (key: string): boolean => ['defaultEntry', 'briefUsage'].includes(JSON.parse(key)[0]);

/** Reads readings into the doctor's store for one examination, each at most once from a node. */
export class DoctorReader {
  readonly #sources: DoctorReadSources;
  readonly #store: DoctorStore;
  readonly #signal: AbortSignal;
  readonly #scope: ReadScope;
  readonly #startedAt: number;
  readonly #inTurn = pLimit(1);
  /** Each entry is an address, a space and a reading's key. */
  readonly #requested = new Set<string>();
  /** The addresses of the nodes that were spared a read. */
  readonly #spared = new Set<string>();
  /** Each node's boot phase at the first reading, by address. It is null if the node has missed a reading. */
  readonly #phases = new Map<string, string | null>();

  constructor(sources: DoctorReadSources, store: DoctorStore, signal: AbortSignal, scope: ReadScope = {}) {
    this.#sources = sources;
    this.#store = store;
    this.#signal = signal;
    this.#scope = scope;
    this.#startedAt = sources.now();
  }

  readonly read = async (requests: readonly DoctorRead[]): Promise<void> => {
    const { pace } = this.#scope;
    const readInTurn = (request: DoctorRead) =>
      this.#inTurn(async () => {
        await pace?.awaitCalm(this.#signal);
        await this.#readRequest(request);
      });
    const reads = new Map<ReadingName, Promise<void>>();
    const readAtOnce = (request: DoctorRead): Promise<void> => {
      const { reading } = request;
      const earlier = listImplyingReadings(reading).flatMap((other) => reads.get(other) ?? []);
      const finished =
        earlier.length === 0 ? this.#readRequest(request) : Promise.all(earlier).then(() => this.#readRequest(request));
      reads.set(reading, finished);
      return finished;
    };
    await Promise.all(requests.map(pace ? readInTurn : readAtOnce));
  };

  /** Drops what no rule has asked for again, such as the log of a container that is gone, and nodes that have left. */
  dropUnrequested(): void {
    const { byId } = this.#sources.cluster.getState().nodes;
    const nodes = new Map<string, TabsState>();
    for (const [address, read] of this.#store.getState().nodes) {
      const node = byId[address];
      if (!node) continue;
      const isOutdated = (key: string): boolean =>
        !isKeptBetweenRounds(key) &&
        !this.#requested.has(`${address} ${key}`) &&
        (read.readings[key]?.at ?? 0) < this.#startedAt;
      nodes.set(address, withoutReadings(read, Object.keys(read.readings).filter(isOutdated)));
    }
    this.#store.setState({ nodes });
  }

  /** After all readings were requested, notes which of these nodes have got them all in one boot. */
  saveNodeChecks(addresses: readonly string[]): void {
    const { byId } = this.#sources.cluster.getState().nodes;
    const nodeChecks = new Map([...this.#store.getState().nodeChecks].filter(([address]) => address in byId));
    for (const node of addresses.flatMap((address) => byId[address] ?? [])) {
      const { address } = node;
      const phase = getBootPhase(node);
      const check = { phase, at: this.#sources.now(), isSpared: this.#spared.has(address) };
      const other = findCurrentCheck(node, nodeChecks);
      if (this.#phases.get(address) === phase && !isUnresponsive(node)) nodeChecks.set(address, check);
      // An examination may have read the node meanwhile.
      else if (!other || other.at < this.#startedAt) nodeChecks.delete(address);
    }
    this.#store.setState({ nodeChecks });
  }

  #isUnchanged({ reading, args }: ReadingRequest, node: NodeRecord, read: TabsState): boolean {
    if (!this.#scope.skipsUnchanged || args.length > 0) return false;
    const { cluster, now } = this.#sources;
    return !isDueInRound(reading, node, read, now(), cluster.getState().roles?.includes('os:admin') ?? true);
  }

  /** Returns whether to read this reading, and notes if the node misses it. */
  #admit(node: NodeRecord, request: ReadingRequest, read: TabsState): boolean {
    const { pace } = this.#scope;
    if (node.contact.state !== 'answering') {
      this.#phases.set(node.address, null);
      return false;
    }
    if (this.#isUnchanged(request, node, read)) return false;
    if (pace?.isSpared(node)) {
      this.#spared.add(node.address);
      return false;
    }
    return !pace || isWorthReading(request, read, this.#sources.now(), this.#scope);
  }

  #takeNodes(wanted: DoctorRead): readonly NodeRecord[] {
    const { addresses } = this.#scope;
    const { from: shouldRead = () => true } = wanted;
    const request = toReadingRequest(wanted);
    const all = selectNodes(this.#sources.cluster.getState().nodes);
    const nodes: NodeRecord[] = [];
    if (this.#phases.size === 0) for (const node of all) this.#phases.set(node.address, getBootPhase(node));
    for (const node of all.filter(({ address }) => addresses?.includes(address) ?? true)) {
      const read = forCurrentBoot(node, this.#store.getState().nodes.get(node.address) ?? emptyTabsState);
      const id = `${node.address} ${getReadingKey(request)}`;
      if (this.#requested.has(id) || !shouldRead(node, { all, getReading: createReadingLookup(read) })) continue;
      this.#requested.add(id);
      if (this.#admit(node, request, read)) nodes.push(node);
    }
    return nodes;
  }

  /** Stores the reading where this examination's other readings imply it, and returns the nodes that must be asked. */
  #saveImplied(request: ReadingRequest, nodes: readonly NodeRecord[]): readonly NodeRecord[] {
    const key = getReadingKey(request);
    const results = new Map<string, TabsState>();
    for (const node of nodes) {
      const read = forCurrentBoot(node, this.#store.getState().nodes.get(node.address));
      const result = findImpliedResult(request.reading, read, this.#startedAt);
      if (result) results.set(node.address, withReadResult(read, node.address, key, result, this.#sources.now()));
    }
    if (results.size > 0) this.#save(results, key);
    return nodes.filter(({ address }) => !results.has(address));
  }

  async #readRequest(request: DoctorRead): Promise<void> {
    const { cluster, client, now } = this.#sources;
    const signal = this.#signal;
    const { reading, args } = toReadingRequest(request);
    const nodes = signal.aborted ? [] : this.#saveImplied({ reading, args }, this.#takeNodes(request));
    if (nodes.length === 0) return;
    const isShared = getReadingTerms(reading).maxAgeMs === 0 && !this.#scope.isReread;
    const queue = isShared ? { maxAgeMs: cluster.getState().allowance.sharedAgeMs } : {};
    const options = { client, readFromNodes: this.#readFromNodes, signal, now, queue };
    const results = await readTabs(nodes, [{ reading, args }], options, this.#store.getState().nodes);
    if (!signal.aborted) this.#save(results, getReadingKey({ reading, args }));
  }

  readonly #readFromNodes: DoctorReadSources['readFromNodes'] = async (nodes, read, options) => {
    const { pace } = this.#scope;
    if (!pace) return this.#sources.readFromNodes(nodes, read, options);
    await pace.awaitTurn(this.#signal);
    return this.#sources.readFromNodes(nodes, read, { ...options, priority: pace.priority });
  };

  #save(results: ReadonlyMap<string, TabsState>, key: string): void {
    const { byId } = this.#sources.cluster.getState().nodes;
    const nodes = new Map(this.#store.getState().nodes);
    for (const [address, result] of results) {
      const node = byId[address];
      // A node may reboot while the read waits for its turn.
      if (!node || (result.boot !== undefined && result.boot !== getBootMarker(node))) continue;
      nodes.set(address, withReading(forCurrentBoot(node, nodes.get(address)), result, key));
    }
    this.#store.setState({ nodes });
  }
}
