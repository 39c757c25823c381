import { formatNameList, joinFirst, pluralize } from '../../base/count-text.ts';
import { hasTemporaryChanges } from '../../drain/temporary-changes.ts';
import { getAppName } from '../../kubernetes/workload.ts';
import type { RunNodeRef, RunState } from '../types.ts';
import { forecastMoveBack } from './go-back.ts';
import { listBlamedNodes, listBlamedSteps, planMoveBack } from './move-back.ts';
import { isEmptied } from './undo-state.ts';

const maxNames = 3;

const formatNodes = (nodes: readonly RunNodeRef[]): string => formatNameList(nodes.map(({ name }) => name));

export const formatBlamedNodes = (state: RunState): string => formatNodes(listBlamedNodes(state));

export const describeUncordonFirst = ({ name }: RunNodeRef): string =>
  `no further node goes down while ${name} is cordoned`;

/** Says how to lift the cordon of a move without a rollback. After a rollback, the run lifts it. */
export const describeEmptiedCordons = (state: RunState): readonly string[] =>
  listBlamedNodes(state)
    .filter((node) => isEmptied(state, node))
    .filter(({ address }) => address !== state.plan.nodes[state.at]?.address || state.step?.action !== 'rollback')
    .slice(0, maxNames)
    .map(
      ({ name }) =>
        `No other node goes down until ${name} is uncordoned. If you fix it without a rollback, run: ${state.advise({ action: 'uncordon', name })}`,
    );

export function describeMoveBack(state: RunState): string {
  const from = planMoveBack(state)?.from;
  const { leaves } = forecastMoveBack(state);
  const limit = leaves.length > 0 ? ` That does not help ${joinFirst(leaves, maxNames)}, which cannot move.` : '';
  return `Drains ${from ? formatNodes(from) : 'the upgraded node'}, so that old nodes take the pods.${limit}`;
}

/** One sentence about the temporary changes of a drain, which a move undoes first. */
export function describeUndoneChanges({ temporary }: RunState): readonly string[] {
  if (!hasTemporaryChanges(temporary)) return [];
  const { pods, nodes } = temporary;
  const parts = [
    ...(pods.length > 0 ? [`relabels ${pluralize(pods.length, 'old pod')} so that no second copy runs`] : []),
    ...(nodes.length > 0 ? [`removes the run’s taint from ${joinFirst(nodes, maxNames)}`] : []),
  ];
  return [`Also ${parts.join(', and ')}.`];
}

/** What the confirmation shows. */
export function listMoveBackEffects(state: RunState): readonly string[] {
  const move = planMoveBack(state);
  if (!move) return [];
  const { from, uncordon, others } = move;
  const pinned = listBlamedSteps(state)
    .filter(({ node }) => from.includes(node))
    .flatMap(({ nodeState }) => nodeState.before?.forecast ?? [])
    .filter(({ outcome }) => outcome === 'down');
  const names = pinned.map(({ key }) => getAppName(key));
  return [
    `Nothing reboots. ${formatNodes(from)} ${from.length === 1 ? 'stays' : 'stay'} cordoned.`,
    'Respects disruption budgets, and evicts no pod without a controller.',
    ...(names.length > 0 ? [`Cannot move ${joinFirst(names, maxNames)}, which no other node can run.`] : []),
    ...(uncordon.length > 0 ? [`Undoes any cordon that this run has left on ${formatNodes(uncordon)}.`] : []),
    ...(others.length > 0
      ? [`Cordons ${formatNodes(others)} meanwhile, so that no pod moves to an upgraded node.`]
      : []),
  ];
}
