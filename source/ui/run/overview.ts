import { isUnresponsive } from '../../domain/cluster/nodes/node.ts';
import { isDownAfterTask } from '../../domain/run/kinds.ts';
import { getTaskAt } from '../../domain/run/machine/transitions.ts';
import { buildRunOverview, type RunOverview } from '../../domain/run/overview/overview.ts';
import type { RunState } from '../../domain/run/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { selectLinkLoss } from '../../state/link-loss.ts';
import { selectNodeVerdict } from '../../state/problems.ts';
import { toRunFacts } from '../../state/run/run-summary.ts';
import type { RunProgress } from '../../state/run/run-view.ts';
import type { Screen } from '../core/screen.ts';

/** Without a link every node looks unhealthy, and a node that the run has shut down is meant to. */
function listNodeProblems(cluster: ClusterState, { plan, nodes }: RunState): ReadonlyMap<string, string> {
  if (selectLinkLoss(cluster)) return new Map();
  const isKeptDown = (at: number): boolean => Boolean(nodes[at]?.starts) && isDownAfterTask(getTaskAt(plan, at));
  const keptDown = new Set(plan.nodes.flatMap(({ address }, at) => (isKeptDown(at) ? address : [])));
  return new Map(
    plan.nodes.flatMap(({ address }) => {
      const node = cluster.nodes.byId[address];
      const verdict = node && !keptDown.has(address) ? selectNodeVerdict(cluster, node.address) : null;
      if (!node || verdict?.health !== 'unhealthy') return [];
      return [[address, isUnresponsive(node) ? 'not responding' : (verdict.reasons[0] ?? verdict.health)]];
    }),
  );
}

/** The run's overview, with what the live view knows of its nodes. */
export const buildScreenOverview = (screen: Screen, run: RunProgress, now: number): RunOverview =>
  buildRunOverview({ ...toRunFacts(run), nodeProblems: listNodeProblems(screen.cluster(), run.state) }, now);
