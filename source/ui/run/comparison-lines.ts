import { joinFirst } from '../../domain/base/count-text.ts';
import { formatDuration } from '../../domain/base/duration.ts';
import { type NodeRecord, nodeName } from '../../domain/cluster/nodes/node.ts';
import {
  type Difference,
  formatDifference,
  listDecisiveDifferences,
  summarizeComparison,
} from '../../domain/judge/findings.ts';
import { getCurrentStep } from '../../domain/run/machine/transitions.ts';
import type { RunState } from '../../domain/run/types.ts';
import { isEmptied } from '../../domain/run/undo/undo-state.ts';
import { isUnwellAfterBoot } from '../../domain/run/verify/changed-nodes.ts';
import { type EvidenceRow, hasNewNodes, isEvidenceNotable } from '../../domain/run/verify/evidence.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { describeLinkLoss, selectLinkLoss } from '../../state/link-loss.ts';
import { selectNodeVerdict } from '../../state/problems.ts';
import { selectNodes } from '../../state/selectors.ts';
import { padEnd, padStart } from '../../text/width.ts';
import { statusGlyphs } from '../../views/check-text.ts';
import { blankLine, bulletLines, type Line, span, toLine, wrapHanging } from '../text/lines.ts';
import { hasSpaceForGaps, type RunBodyInput } from './run-body.ts';

const statusByVerdict = { fine: 'passed', settling: 'reading', worse: 'blocked' } as const;
/** A coarse clock, so that a wait does not repaint its lines every second. */
const waitStepMs = 10_000;

function differenceLines(one: Difference, about: string | null, now: number, columns: number): readonly Line[] {
  const text = formatDifference(one, about);
  if (one.verdict === 'fine')
    return wrapHanging('   · ', one.isNote ? `note: ${text}` : text, columns, one.isNote ? 'plain' : 'dim');
  const waitedMs = Math.floor((now - (one.since ?? now)) / waitStepMs) * waitStepMs;
  const status = statusByVerdict[one.verdict];
  const shown =
    one.verdict === 'worse' ? text : `waiting: ${text}${waitedMs > 0 ? ` (${formatDuration(waitedMs)})` : ''}`;
  return wrapHanging(`   ${statusGlyphs[status]} `, shown, columns, one.verdict === 'worse' ? status : 'plain');
}

/** The cluster beside its baseline, after the node that went down last. */
export function comparisonLines(state: RunState, now: number, columns: number, maxDetails: number): readonly Line[] {
  const { comparison, plan, nodes } = state;
  if (!comparison) return [];
  const { summary, details: all } = summarizeComparison(comparison);
  // A question has the notes itself.
  const details = all.filter(({ isNote }) => !(isNote && state.phase === 'confirming'));
  // The node's row has its own problems, and a green line would contradict it.
  if (details.every(({ verdict }) => verdict === 'fine') && isUnwellAfterBoot(state)) return [];
  const name =
    plan.nodes[nodes.findLastIndex(({ state: how, observation }) => how === 'done' || observation?.workloads)]?.name ??
    null;
  const status = statusByVerdict[details[0]?.verdict ?? 'fine'];
  return [
    ...wrapHanging(
      ` ${statusGlyphs[status]} `,
      `${name === null ? '' : `after ${name}: `}${summary}`,
      columns,
      status === 'reading' ? 'bold' : status,
    ),
    ...details.slice(0, maxDetails).flatMap((one) => differenceLines(one, name, now, columns)),
    ...(maxDetails > 0 && details.length > maxDetails
      ? [toLine(`     and ${details.length - maxDetails} more`, 'dim')]
      : []),
  ];
}

/** Returns e.g. "2 healthy; m1mac: kubelet failed", or an empty text if there is no other node. */
export function describeOtherNodes(cluster: ClusterState, state: RunState): string {
  const others = selectNodes(cluster.nodes).filter(({ address }) => address !== getCurrentStep(state)?.node.address);
  const loss = selectLinkLoss(cluster);
  if (loss && others.length > 0) return `unknown (${describeLinkLoss(loss)})`;
  const findProblem = ({ address }: NodeRecord): string | undefined => selectNodeVerdict(cluster, address).reasons[0];
  const healthy = others.filter((node) => findProblem(node) === undefined);
  const unwell = others.flatMap((node) => (healthy.includes(node) ? [] : `${nodeName(node)}: ${findProblem(node)}`));
  return [
    joinFirst(unwell, 2),
    healthy.length > 0 ? `${healthy.length > 4 ? healthy.length : healthy.map(nodeName).join(', ')} healthy` : '',
  ]
    .filter(Boolean)
    .join('; ');
}

const evidenceStyles = { success: ['✔', 'passed'], fact: ['·', 'plain'], warning: ['▲', 'warning'] } as const;
const evidenceWidths = { label: 22, count: 12 };

/** The nodes that have the change, beside the others. */
export function evidenceTableLines({ plan: { step } }: RunState, evidence: readonly EvidenceRow[]): readonly Line[] {
  if (evidence.length === 0) return [];
  const formatRow = (label: string, ...counts: readonly string[]): string =>
    padEnd(label, evidenceWidths.label + 3) + counts.map((count) => padStart(count, evidenceWidths.count)).join('');
  const titles = hasNewNodes(step) ? ['new nodes', 'old nodes'] : ['nodes done', 'the others'];
  return [
    toLine(formatRow(step && step.from !== step.to ? ` on ${step.to} so far` : ' so far', ...titles), 'dim'),
    ...evidence.map(({ role, label, onNew, onOld, note }) => {
      const [glyph, tone] = evidenceStyles[role];
      return [span(formatRow(` ${glyph} ${label}`, onNew, onOld), tone), span(`   ${note}`, 'dim')];
    }),
  ];
}

/** What is down, and the table if it has something to say. The details sheet always has the table. */
export function evidenceLines({ screen, run: { state, evidence }, overview, columns }: RunBodyInput): readonly Line[] {
  const lines = [
    ...(evidence && isEvidenceNotable(state.plan, evidence) ? evidenceTableLines(state, overview.evidence) : []),
    ...bulletLines(overview.outages, columns, statusGlyphs.warning, 'warning'),
  ];
  return lines.length > 0 && hasSpaceForGaps(screen) ? [blankLine, ...lines] : lines;
}

export const changeHeadings = ['NODE', 'WORKLOADS', 'DIFFERENCES'];

/** One row for each node of an ended run that was compared. */
export function listChangeRows(state: RunState): readonly (readonly string[])[] {
  const { phase, plan, nodes, comparison: last } = state;
  return (phase === 'ended' ? plan.nodes : []).flatMap(({ name, address }, index) => {
    const comparison = nodes[index]?.observation?.workloads?.comparison;
    if (!comparison) return [];
    const hasFailed =
      isEmptied(state, { address }) || listDecisiveDifferences(last).some(({ failsOn }) => failsOn?.includes(name));
    if (hasFailed && nodes[index]?.state === 'done')
      return [[name, 'failed later', 'a problem showed on it after it was verified']];
    const { workloads, differences } = comparison;
    const texts = differences.map((one) => formatDifference(one, name));
    return [[name, workloads ? `${workloads.back} of ${workloads.total} back` : '–', texts.join('; ') || 'none']];
  });
}
