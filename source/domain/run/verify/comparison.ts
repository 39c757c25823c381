import { limitLines } from '../../base/count-text.ts';
import { getItemKey } from '../../comparison/compare-node.ts';
import {
  type Comparison,
  type Difference,
  formatDifference,
  formatDifferences,
  getOverallVerdict,
  listDecisiveDifferences,
  summarizeComparison,
} from '../../comparison/findings.ts';
import type { NodeBaseline } from '../../comparison/types.ts';
import { holdsOwnCordon } from '../drain/own-cordon.ts';
import { infoByAction, isDownAfterTask } from '../kinds.ts';
import {
  getCurrentStep,
  getTaskAt,
  goToNextPhase,
  isFinishingUpgrade,
  isStopped,
  resumeWatchingNode,
} from '../machine/transitions.ts';
import type {
  ExcusedItem,
  RunNodeRef,
  RunPlanNode,
  RunState,
  RunTransition,
  UpgradedNode,
  WorkloadReport,
} from '../types.ts';
import { canTryFromStart } from './upgraded-before.ts';

/** When a run compares, apart from the verification of a node. At `drained`, all pods that can move have left. */
export type ComparisonMoment = 'check' | 'start' | 'draining' | 'drained' | 'end';

export const isDuringDrain = (moment: ComparisonMoment | 'verify'): boolean =>
  moment === 'draining' || moment === 'drained';

export interface ReturnedNode {
  readonly node: RunNodeRef;
  readonly baseline: NodeBaseline;
  readonly isReconfigured: boolean;
  /** It ran the target before the run began, so its baseline is empty. */
  readonly isUpgradedBefore?: boolean;
}

export const getReturnedName = ({ node, baseline }: ReturnedNode): string => baseline.kubernetesName ?? node.name;

const toReturnedNode = (node: UpgradedNode): ReturnedNode => ({
  node,
  baseline: {
    kubernetesName: node.kubernetesName,
    kernel: null,
    extensions: null,
    items: [],
    sources: [],
    kernelPatterns: null,
  },
  isReconfigured: false,
  isUpgradedBefore: true,
});

/** The nodes that are done and have a baseline, oldest first. With `withCurrent`, the node in progress comes last. */
export function listReturnedNodes({ plan, nodes, at }: RunState, withCurrent: boolean): readonly ReturnedNode[] {
  const latest = new Map<string, ReturnedNode>();
  for (const [index, node] of plan.nodes.entries()) {
    const { state, before, starts = 0 } = nodes[index] ?? {};
    const baseline = before?.workloads?.baseline;
    const isReconfigured = ['apply', 'reset'].includes(getTaskAt(plan, index).kind);
    if (starts > 0) latest.delete(node.address);
    if (baseline && (state === 'done' || (withCurrent && index === at)))
      latest.set(node.address, { node, baseline, isReconfigured });
  }
  // While nodes go back, the current node may have had its turn before others.
  const isCurrent = ({ node }: ReturnedNode): number => Number(withCurrent && node === plan.nodes[at]);
  return [...latest.values()].sort((a, b) => isCurrent(a) - isCurrent(b));
}

/** The nodes that were upgraded before the run, and then those that it has brought back. */
export const listNewNodes = (run: RunState, withCurrent: boolean): readonly ReturnedNode[] => [
  ...(run.plan.upgradedBefore ?? []).map(toReturnedNode),
  ...listReturnedNodes(run, withCurrent),
];

/** Whether the pods that leave the current node can land on one that is done, or was upgraded before. */
export const hasNodeToTry = (run: RunState): boolean =>
  canTryFromStart(run.plan) || listReturnedNodes(run, false).length > 0;

/** The nodes that the run has emptied, and that take no pods again: shut down, still cordoned, or skipped after a failure. */
const listNodesKeptAway = ({ plan, nodes }: RunState): readonly RunPlanNode[] =>
  plan.nodes.filter((_, index) => {
    const { starts = 0, state, before, observation } = nodes[index] ?? {};
    if (starts === 0) return false;
    if (state === 'skipped') return observation?.kubernetesReady !== true || observation.cordoned === true;
    return before?.cordoned === true || (state === 'done' && isDownAfterTask(getTaskAt(plan, index)));
  });

/** Differences never keep a failed node from being repaired, or a cluster from being shut down. */
export function isComparisonDue(run: RunState, moment: ComparisonMoment): boolean {
  if (moment === 'end') return true;
  const earlierStarts = (getCurrentStep(run)?.nodeState.starts ?? 0) - (moment === 'check' ? 0 : 1);
  const isRepair = earlierStarts > 0 && getCurrentStep(run)?.task.kind !== 'apply' && !isFinishingUpgrade(run);
  const hasHistory = isDuringDrain(moment)
    ? hasNodeToTry(run) || Boolean(run.temporary?.pods.length)
    : run.nodes.slice(0, run.at).some(({ starts }) => starts > 0) || isPodWatchDue(run, moment);
  const isEndingCluster = run.plan.baseline === undefined && isDownAfterTask(getTaskAt(run.plan, run.at));
  return (
    infoByAction[run.action].takesDown &&
    hasHistory &&
    !isEndingCluster &&
    !(isRepair && run.action !== run.plan.task.kind)
  );
}

/** The last comparison before talosctl starts. */
export const getLastMoment = (run: RunState): ComparisonMoment =>
  getCurrentStep(run)?.nodeState.before?.isDrainedFirst ? 'drained' : 'start';

/**
 * The watch comes once in an upgrade, before the second node or, as control planes may take no pods, the second of its role.
 * If pods can move to a node that was upgraded before, it comes before the first.
 * It follows the drain, or precedes the start if the run does not drain the node.
 */
export function isPodWatchDue(run: RunState, moment: ComparisonMoment): boolean {
  const returned = listReturnedNodes(run, false);
  const alike = returned.filter(({ node }) => node.role === getCurrentStep(run)?.node.role);
  const isSecond = returned.length === 0 ? canTryFromStart(run.plan) : returned.length === 1 || alike.length === 1;
  // A downgrade that is to cure something has no time for that.
  return (
    isSecond &&
    !run.plan.failing?.length &&
    run.action === 'upgrade' &&
    run.podWatch !== 'done' &&
    moment === getLastMoment(run)
  );
}

/** The nodes whose pods may have nowhere to go at this moment, and what was forecast for them. */
export function getAbsences(run: RunState, moment: ComparisonMoment | 'verify') {
  const current = getCurrentStep(run);
  const earlierStarts = (current?.nodeState.starts ?? 0) - (moment === 'check' ? 0 : 1);
  // A failed attempt may have drained the node already.
  const isRetry = earlierStarts > 0 && moment !== 'verify' && moment !== 'end';
  const isDrained = isRetry || isDuringDrain(moment);
  const isCordoned = moment === 'verify' && holdsOwnCordon(run) && current?.nodeState.observation?.cordoned !== false;
  const away = [...listNodesKeptAway(run), ...((isDrained || isCordoned) && current ? [current.node] : [])];
  const forecast = away.flatMap((node) => run.nodes[run.plan.nodes.indexOf(node)]?.before?.forecast ?? []);
  return { away, forecast, isDrained, isRetry };
}

/** The hardware is read last, and until then the comparison must not look finished. */
export function withUnreadHardware(comparison: Comparison, node: string): Comparison {
  if (getOverallVerdict(comparison) !== 'fine') return comparison;
  const text = 'its disks, links and kernel log are not compared yet';
  const unread: Difference = {
    key: 'unread hardware',
    subject: { kind: 'unread' },
    node,
    verdict: 'settling',
    text,
    extent: 0,
  };
  return { ...comparison, differences: [unread, ...comparison.differences] };
}

const maxReasons = 5;

export const describeDecisiveDifferences = (
  comparison: Comparison | undefined,
  about: string | null = null,
): readonly string[] => limitLines(formatDifferences(listDecisiveDifferences(comparison), about), maxReasons);

/** Talos calls a node "not ready" for a broken service or static pod, which must not count if it is fine with the run. */
export const listExcusedItems = (
  { items }: NodeBaseline,
  isExcused: (item: NodeBaseline['items'][number]) => boolean,
): readonly ExcusedItem[] =>
  items
    .filter((item) => (item.kind === 'service' || item.kind === 'static pod') && isExcused(item))
    .map(({ kind, id }) => ({ kind, id }));

/** @param missingSteadyMs - how long everything has to stay fine, or null if it has done so */
export function toWorkloadReport(
  comparison: Comparison,
  { node, baseline }: ReturnedNode,
  missingSteadyMs: number | null,
): WorkloadReport {
  const fine = comparison.differences
    .filter((difference) => difference.verdict === 'fine' && difference.node === node.name)
    .map(({ key }) => key);
  const shared = { comparison, excused: listExcusedItems(baseline, (item) => fine.includes(getItemKey(item))) };
  const verdict = getOverallVerdict(comparison);
  if (verdict !== 'fine')
    return {
      ...shared,
      state: verdict === 'worse' ? 'broken' : 'starting',
      problems: describeDecisiveDifferences(comparison, node.name),
    };
  if (missingSteadyMs === null) return { ...shared, state: 'steady', problems: [] };
  return {
    ...shared,
    state: 'settling',
    problems: [`its pods and services must stay ready for ${missingSteadyMs / 1000} s`],
  };
}

export const canAcceptDifferences = ({ phase, comparison }: RunState): boolean =>
  isStopped({ phase }) && listDecisiveDifferences(comparison).length > 0;

/** Accepts what holds the run up, and compares again. Nothing is started. */
export function acceptDifferences(state: RunState, isForAll: boolean): RunTransition {
  const added = listDecisiveDifferences(state.comparison).map(({ key, subject, node, text, extent }) => ({
    key,
    subject,
    node,
    text,
    extent: isForAll ? null : extent,
  }));
  const next = {
    ...state,
    comparison: undefined,
    acceptedDifferences: [...(state.acceptedDifferences ?? []), ...added],
  };
  const isVerifying = state.phase === 'failed' && state.step?.isStarted === true;
  return isVerifying ? resumeWatchingNode(next) : goToNextPhase(next);
}

export const describeAccepted = ({ acceptedDifferences = [] }: RunState): readonly string[] =>
  acceptedDifferences.map((accepted) =>
    // Its own text would no longer be true once pods have moved to the upgraded nodes.
    accepted.subject.kind === 'untried'
      ? 'going on before any application had run on the new version'
      : `${formatDifference(accepted)}${accepted.extent === null ? ' (on all nodes)' : ''}`,
  );

export interface ReportComparison extends Pick<Comparison, 'workloads'> {
  readonly differences: readonly Pick<Difference, 'key' | 'subject' | 'node' | 'verdict' | 'isNote' | 'text'>[];
}

export const toReportComparison = (found: Comparison | undefined): { readonly comparison?: ReportComparison } =>
  found
    ? {
        comparison: {
          workloads: found.workloads,
          differences: found.differences.map(({ key, subject, node, verdict, isNote, text }) => ({
            key,
            subject,
            node,
            verdict,
            ...(isNote && { isNote }),
            text,
          })),
        },
      }
    : {};

function getPrefix({ verdict, isNote }: Pick<Difference, 'verdict' | 'isNote'>): string {
  if (isNote) return 'note: ';
  return verdict === 'fine' ? '' : `${verdict}: `;
}

const maxNotes = 3;

/** What is odd but does no harm, for the question before a node. */
export const describeNotes = ({ comparison }: RunState): readonly string[] =>
  limitLines(
    (comparison?.differences ?? []).flatMap((difference) =>
      difference.isNote ? `Note: ${formatDifference(difference)}` : [],
    ),
    maxNotes,
  );

/** The summary, and a line for each difference. */
export function describeComparison(comparison: ReportComparison | undefined, about: string | null): readonly string[] {
  if (!comparison) return [];
  const { summary, details } = summarizeComparison(comparison);
  return [summary, ...details.map((difference) => `${getPrefix(difference)}${formatDifference(difference, about)}`)];
}

/** A workload's difference has the workload's key. */
export const listAcceptedKeys = ({ acceptedDifferences = [] }: RunState): readonly string[] =>
  acceptedDifferences.map(({ key }) => key);
