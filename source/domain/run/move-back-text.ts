import { getAppName } from '../apps/summary.ts';
import { kubectlLine, talosctlLine } from '../command-line.ts';
import { formatNameList, joinFirst } from '../count-text.ts';
import { keyLabel } from '../custom-keys.ts';
import { stepDefinitionByKind } from './kinds.ts';
import {
  findEarlierRollback,
  isEmptied,
  listBlamedNodes,
  listBlamedSteps,
  listBlamedUpgradedBefore,
  type PlacedStep,
  planMoveBack,
} from './move-back.ts';
import type { RunNodeRef, RunState } from './types.ts';

const maxNames = 3;

const formatNodes = (nodes: readonly RunNodeRef[]): string => formatNameList(nodes.map(({ name }) => name));

export const formatBlamedNodes = (state: RunState): string => formatNodes(listBlamedNodes(state));

export const describeUncordonFirst = ({ name }: RunNodeRef): string =>
  `no further node goes down while ${name} is cordoned`;

/** Whether the node can be rolled back, but not with a choice of this run. */
const needsRollbackAdvice = (state: RunState, step: PlacedStep): boolean =>
  step.at !== state.at &&
  findEarlierRollback(state)?.at !== step.at &&
  stepDefinitionByKind[step.task.kind].canRollBack?.({ ...state, at: step.at }, step) === true;

function describeBlamedNode(state: RunState, node: RunNodeRef, canRollBack: boolean): readonly string[] {
  const rollback = canRollBack
    ? [
        `To roll ${node.name} back, abort; then choose it and press ${keyLabel('rollback', 'Z')}, or run without checks: ${talosctlLine('-n', node.address, 'rollback')}`,
      ]
    : [];
  // The run's own choices are enough for the current node.
  if (node.address === state.plan.nodes[state.at]?.address && state.step?.action === 'rollback') return [];
  if (isEmptied(state, node))
    return [
      `${node.name} stays cordoned, and no other node goes down meanwhile. If you fix it without a rollback, run: ${kubectlLine('uncordon', node.name)}`,
      ...rollback,
    ];
  return node.address === state.plan.nodes[state.at]?.address ? [] : rollback;
}

/** Says what the run's own choices cannot do about the nodes that have stopped it. */
export const describeBlame = (state: RunState): readonly string[] =>
  [
    ...listBlamedUpgradedBefore(state).map((node) =>
      describeBlamedNode(state, node, node.role === 'worker' || state.plan.etcdMinor === 'same'),
    ),
    ...listBlamedSteps(state).map((step) => describeBlamedNode(state, step.node, needsRollbackAdvice(state, step))),
  ]
    .slice(0, maxNames)
    .flat();

export function describeMoveBack(state: RunState): string {
  const from = planMoveBack(state)?.from;
  return `Drains ${from ? formatNodes(from) : 'the upgraded node'}, so that old nodes take the pods.`;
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
  return [
    ...(uncordon.length > 0 ? [`Uncordons ${formatNodes(uncordon)}, if the run has cordoned it.`] : []),
    `Leaves ${formatNodes(from)} cordoned. Nothing reboots.`,
    'Respects disruption budgets, and evicts no pod without a controller.',
    pinned.length > 0
      ? `Cannot move: ${joinFirst(
          pinned.map(({ key }) => getAppName(key)),
          maxNames,
        )}. If it works there, it keeps running.`
      : 'A pod that cannot move keeps running if it works.',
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
