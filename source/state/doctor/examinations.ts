import { isUnresponsive, isUpAndRunning, type NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { findCurrentCheck } from '../../domain/doctor/node-checks.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import { createBackgroundPace, isStruggling, urgentSpacingMs } from './background-pace.ts';
import type { DoctorController } from './doctor.ts';
import type { BackgroundPace } from './doctor-reader.ts';

/** A node that comes and goes is checked at most this often. */
const minCheckIntervalMs = 30_000;

/** Reads all that the rules need from some nodes, ahead of the round. No node waits for the examination of another. */
export class Examinations {
  readonly #cluster: ClusterStore;
  readonly #doctor: DoctorController;
  readonly #signal: AbortSignal;
  readonly #pace: BackgroundPace;
  /** The addresses of each examination that is running. */
  readonly #running = new Set<readonly string[]>();
  /** When each node's check last began, by address. A node that has been away has an entry too. */
  readonly #checkedAt = new Map<string, number>();

  constructor(cluster: ClusterStore, doctor: DoctorController, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#doctor = doctor;
    this.#signal = signal;
    this.#pace = createBackgroundPace(cluster, () => urgentSpacingMs);
  }

  isRunningOn(address: string): boolean {
    return [...this.#running].some((addresses) => addresses.includes(address));
  }

  /** Counts this read as an examination of these nodes. */
  async track(addresses: readonly string[], read: () => Promise<void>): Promise<void> {
    this.#running.add(addresses);
    await read();
    this.#running.delete(addresses);
  }

  examine(addresses: readonly string[], scansWorkers = false): Promise<void> {
    return this.track(addresses, () => this.#doctor.read(this.#signal, { addresses, pace: this.#pace, scansWorkers }));
  }

  /** Anything may happen to a node while it is away, even a boot that its marker does not show. */
  forgetAbsentNodes(): void {
    const absent = selectNodes(this.#cluster.getState().nodes).filter(isUnresponsive);
    if (absent.length === 0) return;
    const { nodeChecks } = this.#doctor.store.getState();
    const left = new Map(nodeChecks);
    for (const { address } of absent) {
      left.delete(address);
      if (!this.#checkedAt.has(address)) this.#checkedAt.set(address, Number.NEGATIVE_INFINITY);
    }
    if (left.size < nodeChecks.size) this.#doctor.store.setState({ nodeChecks: left });
  }

  /** Examines the nodes that have returned, booted or joined, and those that a round has missed or spared. */
  checkUncheckedNodes(): void {
    const addresses = selectNodes(this.#cluster.getState().nodes)
      .filter((node) => this.#needsCheck(node))
      .map(({ address }) => address);
    if (addresses.length === 0) return;
    for (const address of addresses) this.#checkedAt.set(address, performance.now());
    void this.examine(addresses, true);
  }

  #needsCheck(node: NodeRecord): boolean {
    const { nodeChecks, readAt } = this.#doctor.store.getState();
    if (findCurrentCheck(node, nodeChecks)?.isSpared === false) return false;
    if (!isUpAndRunning(node) || isStruggling(node, Date.now()) || this.isRunningOn(node.address)) return false;
    const checkedAt = this.#checkedAt.get(node.address);
    // The first round reads the nodes that were there all along.
    if (checkedAt === undefined) return readAt !== null;
    return performance.now() - checkedAt >= minCheckIntervalMs;
  }
}
