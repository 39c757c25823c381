import { getNodeRole } from '../../../domain/cluster/nodes/node.ts';
import type { RunState } from '../../../domain/run/types.ts';
import {
  describeSettling,
  type Flap,
  listBlockingFlaps,
  type SettlingInput,
} from '../../../domain/run/verify/settling.ts';
import { abortableDelay, runWithTimeout, waitForState } from '../../pause.ts';
import { refreshLiveData } from '../../preflight/read-live.ts';
import { selectNodes } from '../../selectors.ts';
import type { HandlerOptions, StatusReporter, StepCheckResult } from '../effect-handlers.ts';
import { getCurrentPlanInput, refreshClusterFacts } from './read.ts';

/** Reads are rare, because their load is what makes health checks time out. Events bring most news sooner. */
const flapRereadIntervalMs = 20_000;
/** Events come in bursts. */
const burstMs = 500;

async function rereadFlaps(options: HandlerOptions, flaps: readonly Flap[], signal: AbortSignal): Promise<void> {
  const { feed, client, cluster } = options;
  const controlPlanes = selectNodes(cluster.getState().nodes).filter((node) => getNodeRole(node) === 'controlplane');
  for (const [source, own] of Map.groupBy(flaps, (flap) => flap.source)) {
    if (signal.aborted) return;
    if (source === 'etcdMembers') await refreshLiveData(options, signal);
    else if (source === 'apiServers') await refreshClusterFacts(options, [source], signal);
    else {
      // A status that is older than the others seems to lag.
      const addresses = (source === 'etcdStatus' ? controlPlanes : own).flatMap(({ address }) => address ?? []);
      const { values } = await feed.readFromNodes(
        [...new Set(addresses)],
        (nodes, via) => client.read(source, nodes, via),
        { signal, priority: 'guard' },
      );
      feed.note(source, values);
    }
  }
}

/** Returns the result of `judge` once more than flaps block it, nothing does, or the patience is over. */
export async function judgeWhenSettled(
  options: HandlerOptions,
  { plan }: RunState,
  judge: (input: SettlingInput) => StepCheckResult,
  report: StatusReporter,
  signal: AbortSignal,
): Promise<StepCheckResult> {
  const { cluster, now, patienceMs } = options;
  const endAt = now() + patienceMs;
  let readAt = now();
  let flaps: readonly Flap[] = [];
  for (;;) {
    const { nodes, etcdMembers } = cluster.getState();
    const input = { ...getCurrentPlanInput(options, plan.choices), etcdMembers };
    const wasWaiting = flaps.length > 0;
    flaps = listBlockingFlaps(input, (assumed) => judge(assumed).blocked.length > 0, flaps);
    if (flaps.length === 0 || now() >= endAt || signal.aborted) {
      if (wasWaiting) report('finishing the check');
      return judge(input);
    }
    report(describeSettling(flaps.map(({ text }) => text)), endAt);
    const quietMs = Math.min(readAt + flapRereadIntervalMs, endAt) - now();
    if (quietMs > 0) {
      await runWithTimeout(quietMs, signal, (until) => waitForState(cluster, (state) => state.nodes !== nodes, until));
      await abortableDelay(burstMs, signal);
    } else {
      await rereadFlaps(options, flaps, signal);
      readAt = now();
    }
  }
}
