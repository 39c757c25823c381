import type { AppPod } from '../../domain/apps/types.ts';
import { withoutDialPrefix } from '../../domain/base/failure.ts';
import { getLastList } from '../../domain/base/loaded.ts';
import { getKubernetesName } from '../../domain/cluster/inventory/kubernetes-nodes.ts';
import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { createContainerLogSource, type LogSource, parseContainerId } from '../../domain/logs/source.ts';
import { type AppListState, createAppListStore, createUsageReader } from '../../state/apps/app-list.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { stretchInterval, waitUntilFullyRead } from '../../state/fully-read.ts';
import { abortableDelay, runWithTimeout, waitForState } from '../../state/pause.ts';
import { selectNodes } from '../../state/selectors.ts';
import { getRateSampleGapMs, minRateSampleGapMs } from '../../state/tabs/rate-samples.ts';
import type { AppsSource } from '../../ui/core/data-sources.ts';
import type { Engine } from '../engine.ts';
import { clusterReadTimeoutMs } from '../whole-cluster.ts';
import type { WarningReader } from './warning-reader.ts';

const usageIntervalsMs = { min: 10_000, perNode: 200 };
const warningIntervalMs = 30_000;

const openUsageReader = ({ store, client, feed }: Engine, signal: AbortSignal) =>
  createUsageReader(store, { client, readFromNodes: feed.readFromNodes, signal, now: Date.now });

/** A silent node explains why its applications are down, but only if Kubernetes has lost it too. */
function areUnreadyNodesJudged({ nodes, kubernetesNodes }: ClusterState): boolean {
  const unready = getLastList(kubernetesNodes).flatMap(({ name, ready }) => (ready ? [] : name));
  return selectNodes(nodes)
    .filter((node) => unready.includes(getKubernetesName(node) ?? ''))
    .every((node) => node.contact.state === 'answering' || isUnresponsive(node));
}

/**
 * Reads the record and the usage once, for the command.
 * @param readMore - runs after the record, while the usage waits for its second sample.
 */
export async function readAppUsages(engine: Engine, readMore: () => Promise<void>): Promise<AppListState['usages']> {
  const read = openUsageReader(engine, new AbortController().signal);
  const readApps = async () => {
    await waitUntilFullyRead(engine.store, clusterReadTimeoutMs, areUnreadyNodesJudged);
    return engine.apps.read().finally(readMore);
  };
  const startedAt = performance.now();
  const waitForSecondRead = () => abortableDelay(getRateSampleGapMs(performance.now() - startedAt));
  const [problem] = await Promise.all([readApps(), read().then(waitForSecondRead)]);
  return problem ? new Map() : read();
}

/** Returns the logs of a pod's last crash, or why there are none. */
async function findCrashLogs({ store, readContainers }: Engine, pod: AppPod): Promise<readonly LogSource[] | string> {
  const node = selectNodes(store.getState().nodes).find((record) => getKubernetesName(record) === pod.node);
  if (!node) return `${pod.id} runs on none of these nodes`;
  const listed = await readContainers(node.address);
  if ('kind' in listed) return `no log from ${pod.node}: ${withoutDialPrefix(listed.message, node.address)}`;
  const own = listed.filter(({ id }) => id.startsWith(`${pod.id}:`));
  // It may have crashed again since Kubernetes named the container.
  const crashed = own.filter(
    ({ id, isRunning }) => !isRunning && parseContainerId(id).container === pod.crash?.container.split(':')[0],
  );
  const exact = crashed.filter(({ id }) => id === `${pod.id}:${pod.crash?.container}`);
  let ids: readonly string[] = [exact, crashed].find((some) => some.length > 0)?.map(({ id }) => id) ?? [];
  // Talos lists no container of a pod whose sandbox is gone, but reads its log by name.
  if (own.length === 0 && pod.crash) ids = [`${pod.id}:${pod.crash.container}`];
  if (ids.length === 0) return `${pod.node} has no such log of ${pod.id}`;
  return ids.map((id) => createContainerLogSource(node.address, id));
}

export function openAppsSource(engine: Engine, readWarnings: WarningReader): AppsSource {
  const store = createAppListStore();
  let reading = new AbortController();
  engine.beforeStop(async () => reading.abort());

  async function pollUsages(signal: AbortSignal): Promise<void> {
    const read = openUsageReader(engine, signal);
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      const usages = await read();
      if (!signal.aborted) store.setState({ usages });
      const intervalMs = Math.max(
        usageIntervalsMs.min,
        usageIntervalsMs.perNode * engine.store.getState().nodes.ids.length,
      );
      await abortableDelay(isFirst ? minRateSampleGapMs : stretchInterval(engine.store, intervalMs), signal);
    }
  }

  async function pollWarnings(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { refreshed } = engine.store.getState();
      const warnings = await readWarnings(signal);
      if (!signal.aborted) store.setState({ warnings });
      await runWithTimeout(stretchInterval(engine.store, warningIntervalMs), signal, async (waiting) => {
        await waitForState(engine.store, (state) => state.refreshed !== refreshed, waiting);
        return {};
      });
    }
  }

  return {
    ...store,
    setShown(isShown) {
      reading.abort();
      reading = new AbortController();
      if (isShown) void Promise.all([pollUsages(reading.signal), pollWarnings(reading.signal)]);
      else store.setState({ usages: new Map(), warnings: null });
    },
    findCrashLogs: (pod) => findCrashLogs(engine, pod),
  };
}
