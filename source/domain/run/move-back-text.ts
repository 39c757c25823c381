import { kubectlLine, talosctlLine } from '../command-line.ts';
import { formatNameList, joinFirst } from '../count-text.ts';
import { keyLabel } from '../custom-keys.ts';
import { stepDefinitionByKind } from './kinds.ts';
import {
  findEarlierRollback,
  hasFailingPods,
  isEmptied,
  listBlamedSteps,
  type PlacedStep,
  planMoveBack,
} from './move-back.ts';
import type { RunPlanNode, RunState } from './types.ts';

const maxNames = 3;

const formatNodes = (nodes: readonly RunPlanNode[]): string => formatNameList(nodes.map(({ name }) => name));

export const formatBlamedNodes = (state: RunState): string =>
  formatNodes(listBlamedSteps(state).map(({ node }) => node));

export const describeUncordonFirst = ({ name }: RunPlanNode): string =>
  `no further node goes down while ${name} is cordoned`;

function describeBlamedStep(state: RunState, step: PlacedStep): readonly string[] {
  const { task, node, at } = step;
  const canRollBack =
    at !== state.at &&
    findEarlierRollback(state)?.at !== at &&
    stepDefinitionByKind[task.kind].canRollBack?.({ ...state, at }, step);
  const rollback = canRollBack
    ? [
        `To roll ${node.name} back, abort; then choose it and press ${keyLabel('rollback', 'Z')}, or run without checks: ${talosctlLine('-n', node.address, 'rollback')}`,
      ]
    : [];
  if (isEmptied(state, node))
    return [
      `${node.name} stays cordoned. To go on, fix it, then run: ${kubectlLine('uncordon', node.name)}`,
      ...rollback,
    ];
  if (node.address === state.plan.nodes[state.at]?.address) return [];
  return [
    [`${hasFailingPods(state, step) ? 'The pods fail' : 'The problem is'} on ${node.name}.`, ...rollback].join(' '),
  ];
}

/** Says which nodes have stopped the run, and what the run's own choices cannot do about them. */
export const describeBlame = (state: RunState): readonly string[] =>
  listBlamedSteps(state)
    .slice(0, maxNames)
    .flatMap((step) => describeBlamedStep(state, step));

export function describeMoveBack(state: RunState): string {
  const from = planMoveBack(state)?.from.map(({ node }) => node);
  return `Drains ${from ? formatNodes(from) : 'the upgraded node'}, so that old nodes take the pods.`;
}

/** What the confirmation shows. */
export function listMoveBackEffects(state: RunState): readonly string[] {
  const move = planMoveBack(state);
  if (!move) return [];
  const { from, uncordon, others } = move;
  const pinned = from
    .flatMap(({ nodeState }) => nodeState.before?.forecast ?? [])
    .filter(({ outcome }) => outcome === 'down');
  return [
    ...(uncordon.length > 0 ? [`Uncordons ${formatNodes(uncordon)}, if still cordoned.`] : []),
    `Cordons and drains ${formatNodes(from.map(({ node }) => node))}. The cordon stays, and nothing reboots.`,
    'Disruption budgets hold, and pods without an owner stay.',
    `Pods that can run nowhere else stay if they work, or are down until you uncordon${
      pinned.length > 0
        ? `: ${joinFirst(
            pinned.map(({ key }) => key),
            maxNames,
          )}`
        : ''
    }.`,
    ...(others.length > 0
      ? [
          `Pods may also land on other upgraded nodes: ${joinFirst(
            others.map(({ name }) => name),
            maxNames,
          )}.`,
        ]
      : []),
  ];
}
