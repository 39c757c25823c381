import pLimit, { type LimitFunction } from 'p-limit';
import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { formatDuration, minuteMs, secondMs } from '../../domain/base/duration.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { NodeRecord } from '../../domain/cluster/nodes/node.ts';
import { getTalosVersion } from '../../domain/cluster/nodes/node-facts.ts';
import { parseTalosLog } from '../../domain/doctor/logs/talos-log.ts';
import type { AppImagePull, FailedPull } from '../../domain/drain/images.ts';
import {
  describeFailedPull,
  getDefaultCollectPercent,
  getPullKey,
  hasRoomForImages,
} from '../../domain/drain/images.ts';
import { findStuckPullReason, isDiskIdle, pullCheckIntervalMs } from '../../domain/drain/stuck-pull.ts';
import { cacheResults } from '../../domain/forecast/lookup.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { hideSecrets } from '../../domain/secrets/secrets.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { explainError } from '../../text/file-text.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import { abortableDelay, runWithTimeout } from '../pause.ts';
import { selectNodes } from '../selectors.ts';
import type { ClusterStore } from '../store.ts';
import type { ReplacerJob } from './pod-replacer.ts';

export interface AppImagePullerOptions {
  readonly cluster: ClusterStore;
  readonly client: Pick<TalosClient, 'read' | 'pullImage'>;
  readonly feed: Pick<ClusterFeed, 'readFromNodes'>;
  readonly now: () => number;
}

interface PullState {
  readonly begunAt: number;
  readonly done: Promise<void>;
  /** Undefined while it runs, and null if it has succeeded. */
  problem?: string | null;
  /** A failure that costs no time is worth another try, as the node may have been starting. */
  isWorthRetry?: boolean;
}

type ConfigurationReader = (address: string) => Promise<{ readonly imageCollectPercent?: number } | undefined>;

const pullTimeoutMs = 15 * minuteMs;
const quickFailureMs = 10 * secondMs;
/** The times in a kernel log drift from the node's clock. */
const clockMarginMs = 5 * minuteMs;
const maxConcurrentPulls = 6;
/** As many as the kubelet would pull for a pod with a sidecar. */
const maxPullsPerNode = 2;
const maxListedNames = 3;

/** Pulls the images of applications ahead of a drain. No failure stops anything. */
export class AppImagePuller {
  readonly #options: AppImagePullerOptions;
  readonly #stopped = new AbortController();
  readonly #limit = pLimit(maxConcurrentPulls);
  readonly #states = new Map<string, PullState>();
  /** By node: its queue, and the pulls that have passed the check of its disk and not ended. */
  readonly #nodes = new Map<string, { readonly limit: LimitFunction; readonly running: Set<AppImagePull> }>();

  constructor(options: AppImagePullerOptions) {
    this.#options = options;
  }

  async #read<Name extends 'ephemeral' | 'configuration' | 'kernelLog'>(name: Name, address: string) {
    const { client, feed } = this.#options;
    const { signal } = this.#stopped;
    const { values } = await feed.readFromNodes([address], (nodes, via) => client.read(name, nodes, via), { signal });
    return values.get(address);
  }

  async #readImageDisk(address: string) {
    const disk = await this.#read('ephemeral', address);
    return disk?.volumes?.find(({ name }) => name === 'CRI') ?? disk;
  }

  async #readMessages({ address, clockDifferenceMs }: NodeRecord, since: number): Promise<readonly string[]> {
    const messages = parseTalosLog((await this.#read('kernelLog', address)) ?? []);
    return messages.flatMap(({ at, text }) => (at - clockDifferenceMs >= since ? text : []));
  }

  /** Resolves with the reason once the pull is stuck. A reading that fails ends no pull. */
  async #waitUntilStuck(node: NodeRecord, image: string, availableBytes: number, signal: AbortSignal): Promise<string> {
    const since = this.#options.now() - clockMarginMs;
    const freeBytes: (number | null)[] = [availableBytes];
    while (true) {
      await abortableDelay(pullCheckIntervalMs, signal);
      if (signal.aborted) return 'stopped';
      const disk = await this.#readImageDisk(node.address).catch(() => null);
      freeBytes.push(disk?.availableBytes ?? null);
      const messages = isDiskIdle(freeBytes) ? await this.#readMessages(node, since).catch(() => []) : [];
      const reason = findStuckPullReason(image, freeBytes, messages);
      if (reason !== null) return reason;
    }
  }

  async #download(address: string, image: string, signal: AbortSignal): Promise<string | null> {
    const { client, feed } = this.#options;
    const { values, errors } = await feed.readFromNodes(
      [address],
      (_, via) => client.pullImage(address, image, via, 'cri'),
      { signal, timeoutMs: pullTimeoutMs },
    );
    return values.has(address) ? null : (errors.get(address)?.message ?? 'talosctl reported nothing');
  }

  async #pull(
    pull: AppImagePull,
    running: Set<AppImagePull>,
    readConfiguration: ConfigurationReader,
  ): Promise<string | null> {
    if (this.#stopped.signal.aborted) return 'stopped';
    const node = selectNodes(this.#options.cluster.getState().nodes).find(
      (record) => getKubernetesName(record) === pull.node,
    );
    if (!node) return 'it is not in the list of nodes';
    const { address } = node;
    const [disk, configuration] = await Promise.all([this.#readImageDisk(address), readConfiguration(address)]);
    if (!disk || !configuration) return 'its free space is unknown';
    const collectPercent = configuration.imageCollectPercent ?? getDefaultCollectPercent(getTalosVersion(node));
    if (!hasRoomForImages(disk, [pull, ...running], collectPercent)) return 'its disk is too full';
    const ended = new AbortController();
    const signal = AbortSignal.any([this.#stopped.signal, ended.signal]);
    running.add(pull);
    try {
      const problem = await Promise.race([
        this.#download(address, pull.image, signal),
        this.#waitUntilStuck(node, pull.image, disk.availableBytes, signal),
      ]);
      return problem && hideSecrets(problem);
    } finally {
      ended.abort();
      running.delete(pull);
    }
  }

  #begin(pull: AppImagePull, readConfiguration: ConfigurationReader): PullState {
    const { now } = this.#options;
    const own = this.#nodes.get(pull.node) ?? { limit: pLimit(maxPullsPerNode), running: new Set<AppImagePull>() };
    this.#nodes.set(pull.node, own);
    const run = async (): Promise<void> => {
      const startedAt = now();
      state.problem = await this.#pull(pull, own.running, readConfiguration).catch(explainError);
      state.isWorthRetry = state.problem !== null && now() - startedAt < quickFailureMs;
    };
    const state: PullState = { begunAt: now(), done: own.limit(() => this.#limit(run)) };
    return state;
  }

  /** Begins those that have not begun, and returns them all. */
  start(pulls: readonly AppImagePull[]): readonly AppImagePull[] {
    if (this.#options.cluster.getState().readOnly) return [];
    // It is not kept for later pulls, as a run may change it.
    const readConfiguration = cacheResults((address: string) => this.#read('configuration', address));
    for (const pull of pulls) {
      const known = this.#states.get(getPullKey(pull));
      if (!known || known.isWorthRetry) this.#states.set(getPullKey(pull), this.#begin(pull, readConfiguration));
    }
    return pulls;
  }

  listFailed(pulls: readonly AppImagePull[]): readonly FailedPull[] {
    return pulls.flatMap((pull) => {
      const problem = this.#states.get(getPullKey(pull))?.problem;
      return problem ? { ...pull, problem } : [];
    });
  }

  /** Waits for each pull until it has run for `timeoutMs`, and warns of those that have not succeeded. */
  async wait(
    pulls: readonly AppImagePull[],
    timeoutMs: number,
    { notify, warn, signal }: Pick<ReplacerJob, 'notify' | 'warn' | 'signal'>,
  ): Promise<void> {
    const { now } = this.#options;
    const listRunning = () =>
      pulls.flatMap((pull) => {
        const state = this.#states.get(getPullKey(pull));
        return state && state.problem === undefined ? { pull, ...state } : [];
      });
    while (!signal.aborted) {
      const awaited = listRunning().filter(({ begunAt }) => now() - begunAt < timeoutMs);
      if (awaited.length === 0) break;
      const names = new Set(awaited.flatMap(({ pull }) => pull.workloads.map(getAppName)));
      notify(`pulling the images of ${joinFirst([...names], maxListedNames)} on other nodes`);
      const restMs = Math.max(...awaited.map(({ begunAt }) => begunAt)) + timeoutMs - now();
      await runWithTimeout(restMs, signal, () => Promise.race(awaited.map(({ done }) => done)).then(() => awaited));
    }
    const late = listRunning().map(({ pull }) => ({ ...pull, problem: `not done after ${formatDuration(timeoutMs)}` }));
    const [first, ...others] = [...this.listFailed(pulls), ...late];
    if (!first || signal.aborted) return;
    const more = others.length > 0 ? `, and ${pluralize(others.length, 'more pull')} failed` : '';
    warn(`${getAppName(first.workloads[0] ?? '')}: ${describeFailedPull(first)}${more}`);
  }

  /** Ends the running pulls, and begins no more. */
  stop(): void {
    this.#stopped.abort();
  }
}
