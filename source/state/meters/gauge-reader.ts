import { isDeepStrictEqual } from 'node:util';
import pLimit from 'p-limit';
import { type TrafficSample, toDiskMeter, toTrafficMeter } from '../../domain/meters/gauges.ts';
import { emptyGauges, getNodeMeters, type NodeGauges, type VisibleMeters } from '../../domain/meters/meters.ts';
import { withGauges } from '../../domain/meters/record.ts';
import { getBootMarker, isUnresponsive, type NodeRecord } from '../../domain/node.ts';
import { findPermissionBlocker } from '../../domain/roles.ts';
import { type ContainerUsage, getContainerCpuPercents } from '../../domain/tabs/containers.ts';
import { compareByLoad, getPodUsages } from '../../domain/tabs/pods.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import type { Reading } from '../../talosctl/reading.ts';
import type { PartName, PartValue } from '../../talosctl/tabs/parts.ts';
import type { Channel } from '../channel.ts';
import type { ClusterState } from '../cluster.ts';
import { selectNodes } from '../selectors.ts';
import { type ClusterStore, update } from '../store.ts';
import { findSensor, type ReadOfNode, readSensor, type Sensor } from './read-sensor.ts';
import { selectMeters } from './select-meters.ts';

type Gauge = Exclude<keyof NodeGauges, 'recent'>;

/** Each read starts a talosctl process. With three nodes, these intervals add up to 1.8 processes a minute. */
const intervals: Readonly<Record<Gauge, number>> = {
  disk: 300_000,
  temperature: 300_000,
  traffic: 120_000,
  pods: 120_000,
};
/** This interval applies while the user is away. */
const unwatchedMs = 600_000;
const gauges = Object.keys(intervals) as readonly Gauge[];
/** Gauges that need one call per node are read for all nodes only up to this cluster size. */
export const maxNodesReadIndividually = 6;
const callsAtOnce = 3;
/** The wait for the selection to rest. In ms. */
const settleMs = 700;
/** This is the time between the first two samples of a counter. */
const firstRateMs = 1500;

/** This state is kept until the node reboots or stops responding. */
interface Visit {
  readonly address: string;
  readonly bootMarker: string | null;
  /** The time at which each gauge expires, in ms since the epoch. A gauge without a value has no entry. */
  readonly dueAt: Partial<Record<Gauge, number>>;
  sensor?: Sensor | 'none';
  counters?: TrafficSample | null;
  pods?: { readonly uses: readonly ContainerUsage[]; readonly at: number } | null;
}

interface GaugeReaderOptions {
  readonly store: ClusterStore;
  readonly client: Pick<TalosClient, 'readPart'>;
  readonly channel: Pick<Channel, 'readFromNodes'>;
  /** Returns whether the user is watching the screen. The default is always true. */
  readonly isWatched?: () => boolean;
}

/** Gauges must not delay the health data, so they wait for the CPU fact, which the live view reads late. */
export const isReadyForGauges = ({ contact, facts }: NodeRecord): boolean =>
  contact.state === 'answering' && facts.cpu.status !== 'loading';

/** Reads /var, temperatures, network rates and the busiest pods while they are on the screen. */
export class GaugeReader {
  readonly #options: GaugeReaderOptions;
  readonly #visits = new Map<string, Visit>();
  readonly #abort = new AbortController();
  readonly #limit = pLimit(callsAtOnce);
  readonly #unsubscribe: () => void;
  #wanted: VisibleMeters = { rows: [], card: null };
  #timer: NodeJS.Timeout | null = null;

  constructor(options: GaugeReaderOptions) {
    this.#options = options;
    this.#unsubscribe = options.store.subscribe((state, before) => {
      if (state.refreshed !== before.refreshed) this.#outdate();
      if (state.nodes !== before.nodes || state.clock !== before.clock) this.#scheduleRead();
    });
    this.#scheduleRead();
  }

  readonly want = (wanted: VisibleMeters): void => {
    if (isDeepStrictEqual(wanted, this.#wanted)) return;
    this.#wanted = wanted;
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

  #outdate(): void {
    for (const { dueAt } of this.#visits.values()) for (const gauge of gauges) dueAt[gauge] &&= 1;
    this.#scheduleRead();
  }

  #scheduleRead(): void {
    if (this.#abort.signal.aborted) return;
    this.#timer ??= setTimeout(() => {
      this.#timer = null;
      this.#readDueGauges();
    }, settleMs);
  }

  #readDueGauges(): void {
    const state = this.#options.store.getState();
    this.#forgetVisits(state);
    const visits = selectNodes(state.nodes)
      .filter(isReadyForGauges)
      .map((node) => this.#getEntry(node));
    const { rows, card } = this.#wanted;
    const mayRead = findPermissionBlocker(state, 'read file') === null;
    const isShown = ({ address }: Visit): boolean => address === card || rows.includes(address);
    const isCard = ({ address }: Visit): boolean => mayRead && address === card;
    const isSmall = mayRead && state.nodes.ids.length <= maxNodesReadIndividually;

    void this.#readDisks(this.#takeDue('disk', visits, isShown));
    for (const visit of this.#takeDue('traffic', visits, isCard)) void this.#readTraffic(visit);
    const hasPods = ({ address }: Visit): boolean => address === card && this.#wanted.hasPods === true;
    for (const visit of this.#takeDue('pods', visits, hasPods)) void this.#readPods(visit);
    const hasTemperature = (visit: Visit): boolean => isCard(visit) || (isSmall && isShown(visit));
    for (const visit of this.#takeDue('temperature', visits, hasTemperature)) void this.#readTemperature(visit);
  }

  #getEntry(node: NodeRecord): Visit {
    const { address } = node;
    const visit = this.#visits.get(address) ?? { address, bootMarker: getBootMarker(node), dueAt: {} };
    this.#visits.set(address, visit);
    return visit;
  }

  #forgetVisits({ nodes }: ClusterState): void {
    for (const visit of this.#visits.values()) {
      const node = nodes.byId[visit.address];
      if (node && !isUnresponsive(node) && getBootMarker(node) === visit.bootMarker) continue;
      this.#show(visit, emptyGauges);
      this.#visits.delete(visit.address);
    }
  }

  /** Returns the nodes to read now. An expired value that is not read again is removed. */
  #takeDue(gauge: Gauge, visits: readonly Visit[], isWanted: (visit: Visit) => boolean): readonly Visit[] {
    const now = Date.now();
    // A due time too far in the future means that the clock was set back.
    const graceMs = this.#options.isWatched?.() === false ? unwatchedMs - intervals[gauge] : 0;
    const isDue = (at = 0): boolean => at + graceMs <= now || at > now + intervals[gauge];
    const due = visits.filter(({ dueAt }) => isDue(dueAt[gauge]));
    for (const visit of due) {
      if (isWanted(visit)) visit.dueAt[gauge] = now + intervals[gauge];
      else if (visit.dueAt[gauge] !== undefined) {
        delete visit.dueAt[gauge];
        if (gauge === 'traffic') visit.counters = null;
        if (gauge === 'pods') visit.pods = null;
        this.#show(visit, { [gauge]: null });
      }
    }
    return due.filter(isWanted);
  }

  #show(visit: Visit, values: Partial<NodeGauges>): void {
    if (this.#abort.signal.aborted || this.#visits.get(visit.address) !== visit) return;
    update(this.#options.store, (state) => {
      const meters = selectMeters(state);
      const old = getNodeMeters(meters, visit.address);
      if (isDeepStrictEqual(old, { ...old, ...values })) return state;
      return { ...state, meters: withGauges(meters, visit.address, values) };
    });
  }

  /** Resolves to null once the reader has stopped. */
  #read<K extends PartName>(part: K, words: readonly string[], addresses: readonly string[]) {
    const { client, channel } = this.#options;
    const { signal } = this.#abort;
    return this.#limit(async () => {
      if (signal.aborted) return null;
      const reading = channel.readFromNodes(addresses, (nodes, via) => client.readPart({ part, words }, nodes, via), {
        signal,
      });
      return (await reading) as Reading<PartValue<K>>;
    });
  }

  #createNodeReader({ address }: Visit): ReadOfNode {
    return async (part, ...words) => {
      const reading = await this.#read(part, words, [address]);
      const value = reading?.values.get(address);
      if (value !== undefined) return { value };
      return reading?.errors.get(address)?.answered ? 'refused' : 'failed';
    };
  }

  async #readDisks(visits: readonly Visit[]): Promise<void> {
    if (visits.length === 0) return;
    const addresses = visits.map(({ address }) => address);
    const reading = await this.#read('mounts', [], addresses);
    for (const visit of visits) {
      const disk = toDiskMeter(reading?.values.get(visit.address) ?? []);
      this.#show(visit, { disk });
      if (disk === null) this.#retry(visit, 'disk');
    }
  }

  async #readTraffic(visit: Visit): Promise<void> {
    const counters = await this.#createNodeReader(visit)('deviceCounters');
    const before = visit.counters;
    visit.counters = typeof counters === 'string' ? null : { ...counters, at: Date.now() };
    this.#show(visit, { traffic: before && visit.counters ? toTrafficMeter(before, visit.counters) : null });
    if (!before && visit.counters) this.#scheduleSecondSample(visit, 'traffic');
  }

  async #readPods(visit: Visit): Promise<void> {
    const stats = await this.#createNodeReader(visit)('podStats');
    const [before, at] = [visit.pods, Date.now()];
    visit.pods = typeof stats === 'string' ? null : { uses: stats.value, at };
    if (!visit.pods) return this.#show(visit, { pods: null });
    const now = visit.pods.uses;
    const shares = getContainerCpuPercents({ now, at, before: before?.uses ?? [], beforeAt: before?.at ?? 0 });
    this.#show(visit, { pods: [...getPodUsages(now, shares).values()].sort(compareByLoad) });
    if (!before) this.#scheduleSecondSample(visit, 'pods');
  }

  /** A rate needs two samples. */
  #scheduleSecondSample({ dueAt }: Visit, gauge: Gauge): void {
    dueAt[gauge] = Date.now() + firstRateMs;
    setTimeout(() => this.#scheduleRead(), firstRateMs).unref();
  }

  async #readTemperature(visit: Visit): Promise<void> {
    const read = this.#createNodeReader(visit);
    const sensor = visit.sensor ?? (await findSensor(read));
    if (sensor === 'failed') return this.#retry(visit, 'temperature');
    visit.sensor = sensor;
    if (sensor !== 'none') this.#show(visit, { temperature: await readSensor(read, sensor) });
  }

  /** A node that has just booted may not have mounted /var yet. */
  #retry({ dueAt }: Visit, gauge: Gauge): void {
    dueAt[gauge] = Date.now() + intervals[gauge] / 5;
  }
}
