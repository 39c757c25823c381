import { isDeepStrictEqual } from 'node:util';
import type { ReadingName } from '../../domain/base/freshness.ts';
import { getBootMarker, isUnresponsive, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { type TrafficSample, toTrafficMeter } from '../../domain/meters/gauges.ts';
import { emptyGauges, getNodeMeters, type NodeGauges, type VisibleMeters } from '../../domain/meters/meters.ts';
import { withGauges } from '../../domain/meters/record.ts';
import { type ContainerUsage, getContainerCpuPercents } from '../../domain/tabs/containers.ts';
import { compareByLoad, getPodUsages } from '../../domain/tabs/pods.ts';
import { findPermissionBlocker } from '../../domain/talos/roles.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { getPollPriority } from '../../talosctl/readings/table.ts';
import type { ClusterState } from '../cluster.ts';
import type { FailoverChannel } from '../feed/feed.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, updateStore } from '../store.ts';
import { type CpuTemperatureSensor, findCpuSensor, type NodeTabReader, readCpuTemperature } from './read-sensor.ts';
import { selectMeters } from './select-meters.ts';

type GaugeName = Exclude<keyof NodeGauges, 'recent' | 'disk'>;

/** Each read starts a talosctl process. With three nodes, these intervals add up to 1.6 processes a minute. */
const intervalMsByGauge: Readonly<Record<GaugeName, number>> = {
  temperature: 300_000,
  traffic: 120_000,
  pods: 120_000,
};
const unwatchedIntervalMs = 600_000;
const retryDelayMs = 60_000;
const gaugeNames = Object.keys(intervalMsByGauge) as readonly GaugeName[];
/** Gauges that need one call per node are read for all nodes only up to this cluster size. */
export const maxNodesReadIndividually = 6;
/** Reads start once the selection has not moved for this long. */
const readDebounceMs = 700;
/** The time between the two samples that a rate needs. */
const secondSampleDelayMs = 1500;

/** This state is kept until the node reboots or stops responding. */
interface NodeGaugeState {
  readonly address: string;
  readonly bootMarker: string | null;
  /** The time at which each gauge expires, in ms since the epoch. A gauge without a value has no entry. */
  readonly dueAt: Partial<Record<GaugeName, number>>;
  sensor?: CpuTemperatureSensor | 'none';
  counters?: TrafficSample | null;
  pods?: { readonly uses: readonly ContainerUsage[]; readonly at: number } | null;
}

interface GaugeReaderOptions {
  readonly store: ClusterStore;
  readonly client: Pick<TalosClient, 'read'>;
  readonly channel: Pick<FailoverChannel, 'readFromNodes'>;
  /** Returns whether the user is watching the screen. The default is always true. */
  readonly isWatched?: () => boolean;
}

/** Gauges must not delay the health data, so they wait for the CPU fact, which the live view reads late. */
export const isReadyForGauges = ({ contact, facts }: NodeRecord): boolean =>
  contact.state === 'answering' && facts.cpu.status !== 'loading';

/** Reads temperatures, network rates and the busiest pods. What the screen does not use is not read. */
export class GaugeReader {
  readonly #options: GaugeReaderOptions;
  readonly #entries = new Map<string, NodeGaugeState>();
  readonly #abort = new AbortController();
  readonly #unsubscribe: () => void;
  #requested: VisibleMeters = { rows: [], card: null };
  #timer: NodeJS.Timeout | null = null;

  constructor(options: GaugeReaderOptions) {
    this.#options = options;
    this.#unsubscribe = options.store.subscribe((state, before) => {
      if (state.refreshed !== before.refreshed) this.#expireAll();
      if (state.nodes !== before.nodes || state.clock !== before.clock) this.#scheduleRead();
    });
    this.#scheduleRead();
  }

  readonly want = (requested: VisibleMeters): void => {
    if (isDeepStrictEqual(requested, this.#requested)) return;
    this.#requested = requested;
    this.#timer?.refresh();
    this.#scheduleRead();
  };

  /** Reads the gauges that expired while the user was away. */
  wake(): void {
    this.#scheduleRead();
  }

  stop(): void {
    this.#abort.abort();
    this.#unsubscribe();
    if (this.#timer) clearTimeout(this.#timer);
  }

  #expireAll(): void {
    for (const { dueAt } of this.#entries.values()) for (const gauge of gaugeNames) dueAt[gauge] &&= 1;
    this.#scheduleRead();
  }

  #scheduleRead(): void {
    if (this.#abort.signal.aborted) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.#readDueGauges();
    }, readDebounceMs);
  }

  #readDueGauges(): void {
    const state = this.#options.store.getState();
    this.#dropStaleEntries(state);
    const entries = selectNodes(state.nodes)
      .filter(isReadyForGauges)
      .map((node) => this.#getEntry(node));
    const { rows, card } = this.#requested;
    const mayRead = state.allowance.background && findPermissionBlocker(state, 'read file') === null;
    const isShown = ({ address }: NodeGaugeState): boolean => address === card || rows.includes(address);
    const isCard = ({ address }: NodeGaugeState): boolean => mayRead && address === card;
    const isSmall = state.nodes.ids.length <= maxNodesReadIndividually;

    for (const entry of this.#takeDue('traffic', entries, isCard)) void this.#readTraffic(entry);
    const hasPods = ({ address }: NodeGaugeState): boolean =>
      state.allowance.background && address === card && this.#requested.hasPods === true;
    for (const entry of this.#takeDue('pods', entries, hasPods)) void this.#readPods(entry);
    const hasTemperature = (entry: NodeGaugeState): boolean => isCard(entry) || (mayRead && isSmall && isShown(entry));
    for (const entry of this.#takeDue('temperature', entries, hasTemperature)) void this.#readTemperature(entry);
  }

  #getEntry(node: NodeRecord): NodeGaugeState {
    const { address } = node;
    return this.#entries.getOrInsertComputed(address, () => ({ address, bootMarker: getBootMarker(node), dueAt: {} }));
  }

  #dropStaleEntries({ nodes }: ClusterState): void {
    for (const entry of this.#entries.values()) {
      const node = nodes.byId[entry.address];
      if (node && !isUnresponsive(node) && getBootMarker(node) === entry.bootMarker) continue;
      this.#show(entry, emptyGauges);
      this.#entries.delete(entry.address);
    }
  }

  /** Returns the nodes to read now. An expired value that is not read again is removed. */
  #takeDue(
    gauge: GaugeName,
    entries: readonly NodeGaugeState[],
    isRequested: (entry: NodeGaugeState) => boolean,
  ): readonly NodeGaugeState[] {
    const now = Date.now();
    // Values last longer while nobody is watching. A due time too far ahead means that the clock was set back.
    const graceMs = this.#options.isWatched?.() === false ? unwatchedIntervalMs - intervalMsByGauge[gauge] : 0;
    const isDue = (at = 0): boolean => at + graceMs <= now || at > now + intervalMsByGauge[gauge];
    const due = entries.filter(({ dueAt }) => isDue(dueAt[gauge]));
    for (const entry of due) {
      if (isRequested(entry)) entry.dueAt[gauge] = now + intervalMsByGauge[gauge];
      else if (entry.dueAt[gauge] !== undefined) {
        delete entry.dueAt[gauge];
        if (gauge === 'traffic') entry.counters = null;
        if (gauge === 'pods') entry.pods = null;
        this.#show(entry, { [gauge]: null });
      }
    }
    return due.filter(isRequested);
  }

  #show(entry: NodeGaugeState, values: Partial<NodeGauges>): void {
    if (this.#abort.signal.aborted || this.#entries.get(entry.address) !== entry) return;
    updateStore(this.#options.store, (state) => {
      const meters = selectMeters(state);
      const old = getNodeMeters(meters, entry.address);
      if (isDeepStrictEqual(old, { ...old, ...values })) return state;
      return { ...state, meters: withGauges(meters, entry.address, values) };
    });
  }

  /** Resolves to null once the reader has stopped. */
  async #read<K extends ReadingName>(reading: K, args: readonly string[], addresses: readonly string[]) {
    const { client, channel } = this.#options;
    const { signal } = this.#abort;
    const result = await channel.readFromNodes(addresses, (nodes, via) => client.read({ reading, args }, nodes, via), {
      signal,
      priority: getPollPriority(reading),
    });
    return signal.aborted ? null : result;
  }

  #createNodeReader({ address }: NodeGaugeState): NodeTabReader {
    return async (reading, ...words) => {
      const result = await this.#read(reading, words, [address]);
      const value = result?.values.get(address);
      if (value !== undefined) return { value };
      return result?.errors.get(address)?.isFromNode ? 'refused' : 'failed';
    };
  }

  async #readTraffic(entry: NodeGaugeState): Promise<void> {
    const counters = await this.#createNodeReader(entry)('deviceCounters');
    const before = entry.counters;
    entry.counters = typeof counters === 'string' ? null : { ...counters, at: Date.now() };
    this.#show(entry, { traffic: before && entry.counters ? toTrafficMeter(before, entry.counters) : null });
    if (!before && entry.counters) this.#scheduleSecondSample(entry, 'traffic');
  }

  async #readPods(entry: NodeGaugeState): Promise<void> {
    const stats = await this.#createNodeReader(entry)('podStats');
    const before = entry.pods;
    const at = Date.now();
    entry.pods = typeof stats === 'string' ? null : { uses: stats.value, at };
    if (!entry.pods) return this.#show(entry, { pods: null });
    const now = entry.pods.uses;
    const shares = getContainerCpuPercents({ now, at, before: before?.uses ?? [], beforeAt: before?.at ?? 0 });
    this.#show(entry, { pods: [...getPodUsages(now, shares).values()].sort(compareByLoad) });
    if (!before) this.#scheduleSecondSample(entry, 'pods');
  }

  #scheduleSecondSample({ dueAt }: NodeGaugeState, gauge: GaugeName): void {
    dueAt[gauge] = Date.now() + secondSampleDelayMs;
    setTimeout(() => this.#scheduleRead(), secondSampleDelayMs).unref();
  }

  async #readTemperature(entry: NodeGaugeState): Promise<void> {
    const read = this.#createNodeReader(entry);
    const sensor = entry.sensor ?? (await findCpuSensor(read));
    if (sensor === 'failed') {
      entry.dueAt.temperature = Date.now() + retryDelayMs;
      return;
    }
    entry.sensor = sensor;
    if (sensor !== 'none') this.#show(entry, { temperature: await readCpuTemperature(read, sensor) });
  }
}
