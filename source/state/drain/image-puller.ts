import pLimit, { type LimitFunction } from 'p-limit';
import { joinFirst, pluralize } from '../../domain/base/count-text.ts';
import { formatDuration, minuteMs, secondMs } from '../../domain/base/duration.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import type { AppImagePull, FailedPull } from '../../domain/drain/images.ts';
import { describeFailedPull, getPullKey, hasRoomForImages } from '../../domain/drain/images.ts';
import { cacheResults } from '../../domain/forecast/lookup.ts';
import { getAppName } from '../../domain/kubernetes/workload.ts';
import { hideSecrets } from '../../domain/logs/secrets.ts';
import type { TalosClient } from '../../talosctl/client.ts';
import { explainError } from '../../text/file-text.ts';
import type { ClusterFeed } from '../feed/feed.ts';
import { runWithTimeout } from '../pause.ts';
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

  async #read<Name extends 'ephemeral' | 'configuration'>(name: Name, address: string) {
    const { client, feed } = this.#options;
    const { signal } = this.#stopped;
    const { values } = await feed.readFromNodes([address], (nodes, via) => client.read(name, nodes, via), { signal });
    return values.get(address);
  }

  /** Returns why there is no room, or null. It counts the pull as running. */
  async #reserveRoom(
    address: string,
    pull: AppImagePull,
    running: Set<AppImagePull>,
    readConfiguration: ConfigurationReader,
  ): Promise<string | null> {
    const [disk, configuration] = await Promise.all([this.#read('ephemeral', address), readConfiguration(address)]);
    if (!disk || !configuration) return 'its free space is unknown';
    const space = disk.volumes?.find(({ name }) => name === 'CRI') ?? disk;
    if (!hasRoomForImages(space, [pull, ...running], configuration.imageCollectPercent)) return 'its disk is too full';
    running.add(pull);
    return null;
  }

  async #pull(
    pull: AppImagePull,
    running: Set<AppImagePull>,
    readConfiguration: ConfigurationReader,
  ): Promise<string | null> {
    const { cluster, client, feed } = this.#options;
    const { signal } = this.#stopped;
    if (signal.aborted) return 'stopped';
    const { address } = selectNodes(cluster.getState().nodes).find((one) => getKubernetesName(one) === pull.node) ?? {};
    if (address === undefined) return 'it is not in the list of nodes';
    const problem = await this.#reserveRoom(address, pull, running, readConfiguration);
    if (problem !== null) return problem;
    const { values, errors } = await feed
      .readFromNodes([address], (_, via) => client.pullImage(address, pull.image, via, 'cri'), {
        signal,
        timeoutMs: pullTimeoutMs,
      })
      .finally(() => running.delete(pull));
    return values.has(address) ? null : hideSecrets(errors.get(address)?.message ?? 'talosctl reported nothing');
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
