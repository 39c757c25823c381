import { listDecisiveDifferences } from '../../domain/compare/patience.ts';
import {
  describeLastSeen,
  describeTypicalDuration,
  formatCoarseDuration,
  formatDuration,
} from '../../domain/duration.ts';
import { isBackOnOldVersion } from '../../domain/run/condition-text.ts';
import { infoByAction, isDownAfterTask } from '../../domain/run/kinds.ts';
import { isRunDrainingNode } from '../../domain/run/leftovers.ts';
import { buildNodeStepRows, getStepDurationKind, type StepRow } from '../../domain/run/node-steps.ts';
import { describeRunNode } from '../../domain/run/run-text.ts';
import { getKubeUpgrade, getTaskAt, isAwaitingStorage } from '../../domain/run/transitions.ts';
import type { RunNodeState, RunPlanNode, RunState } from '../../domain/run/types.ts';
import { listDoneNodeDurations } from '../../state/run/run-summary.ts';
import type { NodeTurnTimes, RunProgress } from '../../state/run/run-view.ts';
import { displayWidth, padEnd } from '../../text/width.ts';
import { fitNodeNames } from '../format/cells.ts';
import { type ColumnLayout, formatCell, layoutColumns, type PlacedColumn } from '../text/columns.ts';
import { type Line, span, type Tone, toLine, wrapHanging } from '../text/lines.ts';
import { type ProgressPhase, progressLines } from '../text/progress.ts';

export interface NodeLinesInput {
  readonly run: RunProgress;
  /** The time is in ms since the epoch. This clock ticks only while a node is in progress. */
  readonly now: number;
  readonly columns: number;
}

const rowIndentWidth = 3;

/** These are rough times for a small machine with few pods. They only scale the bars and are not timeouts. */
const typicalSecondsByStep: Readonly<Record<StepRow['name'], number>> = {
  pull: 10,
  install: 30,
  drain: 60,
  leave: 10,
  stop: 30,
  wipe: 20,
  reboot: 30,
  down: 60,
  boot: 30,
  services: 30,
  uncordon: 10,
  verify: 60,
};

/** When its image changes, a real API server is down for about 50 s, and must then keep serving for 30 s. */
const typicalImageSwapMs = 90_000;

/** Converts a step to a progress phase, without talosctl's text (its log has that). Typical durations assume a reboot. */
function toProgressPhase(row: StepRow, { state, turns }: RunProgress): ProgressPhase {
  const kind = getStepDurationKind(state);
  // Without a reboot, the verification is the only step to wait for.
  if (row.name === 'verify' && row.state === 'waiting' && state.phase === 'working' && kind !== 'reboot') {
    const startedAt = turns[state.at]?.startedAt ?? null;
    return { ...row, text: null, state: 'running', startedAt, usualMs: kind === 'image' ? typicalImageSwapMs : null };
  }
  const staysDown = row.name === 'down' && isDownAfterTask(getTaskAt(state.plan, state.at));
  const isTimed = infoByAction[state.action].takesDown && !staysDown;
  return { ...row, text: null, usualMs: isTimed ? typicalSecondsByStep[row.name] * 1000 : null };
}

function nameCurrentWait(state: RunState): string | null {
  if (isAwaitingStorage(state)) return 'storage';
  if (state.phase !== 'working' || state.step?.isStarted !== false) return null;
  if (state.isAwaitingJobs) return 'jobs';
  if (state.podWatch === 'running') return 'watch';
  return isRunDrainingNode(state) ? 'move pods' : null;
}

/** The run's own waits come before talosctl's phases. */
function listWaitPhases({ state, activity, turns }: RunProgress): readonly ProgressPhase[] {
  const name = nameCurrentWait(state);
  if (name === null) return [];
  const startedAt = activity?.until
    ? activity.since
    : (turns[state.at]?.startedAt ?? turns[state.at - 1]?.endedAt ?? null);
  const usualMs = activity?.until ? activity.until - activity.since : typicalSecondsByStep.drain * 1000;
  return [{ name, state: 'running', text: null, startedAt, endedAt: null, usualMs }];
}

/** Returns e.g. "last seen 20 s ago · the last node took 2 min 41 s". */
function describeWaitTime(run: RunProgress, now: number): string {
  const { state, milestones } = run;
  const observation = state.nodes[state.at]?.observation ?? null;
  const isDown = observation !== null && !observation.answers;
  const isBackSoon = !isDownAfterTask(getTaskAt(state.plan, state.at));
  const [done, kind] = [listDoneNodeDurations(run), getStepDurationKind(state)];
  return [
    ...(isDown && milestones ? [describeLastSeen(milestones.answeredAt, now, isBackSoon && done.length === 0)] : []),
    // The typical duration is left out if the "last seen" text or the progress bar of a new image already shows it.
    ...(done.length === 0 && ((isDown && milestones) || !isBackSoon || kind === 'image')
      ? []
      : [`${done.length === 0 && kind === 'reboot' ? 'in all, ' : ''}${describeTypicalDuration(done, kind)}`]),
  ].join(' · ');
}

/**
 * Returns the details shown below the row of the node in progress.
 * @param space - the number of lines that they should fit in
 */
export function nodeProgressLines({ run, now, columns }: NodeLinesInput, space: number): readonly Line[] {
  const { state, step, milestones } = run;
  if (state.phase !== 'working' && state.phase !== 'failed') return progressLines(listWaitPhases(run), now, columns, 1);
  const rows = buildNodeStepRows({ state, step, milestones });
  const phases = [...listWaitPhases(run), ...rows.map((row) => toProgressPhase(row, run))];
  // After a failure the bars no longer move, and the page needs their lines for the reason.
  if (state.phase === 'failed') return progressLines(phases, now, columns, 0);
  const { reasons = [], observation } = state.nodes[state.at] ?? {};
  const isInComparison =
    listDecisiveDifferences(state.comparison).length > 0 &&
    reasons.length <= (observation?.workloads?.problems.length ?? 0);
  const missing = rows.find(({ name, state: how }) => name === 'verify' && how !== 'done')?.text ?? null;
  const away = describeWaitTime(run, now);
  const notes = [
    ...(missing === null || isInComparison ? [] : wrapHanging('   ', `not yet: ${missing}`, columns, 'warning')),
    ...(away === '' ? [] : wrapHanging('   ', away, columns, 'dim')),
  ];
  return [...progressLines(phases, now, columns, space - notes.length), ...notes];
}

const glyphsByNodeState: Readonly<Record<RunNodeState['state'], string>> = {
  waiting: ' ',
  working: '▸',
  done: '✔',
  failed: '✖',
  skipped: '–',
};

const tonesByNodeState: Readonly<Record<RunNodeState['state'], Tone>> = {
  waiting: 'dim',
  working: 'bold',
  done: 'passed',
  failed: 'blocked',
  skipped: 'dim',
};

const maxNameWidth = 24;
/** This is wide enough for "12 min". */
const minTimeWidth = 6;
/** Below this width the address is hidden, because it would appear and disappear as the status text changes length. */
const minWidthForAddress = 100;
const nodeColumnGap = 3;
/** The columns are the name, the address, the versions, the duration and the status. */
const nodeColumnLayouts: readonly ColumnLayout[] = [
  {},
  { dropOrder: 3, hidesEmpty: true },
  { dropOrder: 1, hidesEmpty: true },
  { dropOrder: 2 },
  { grows: true, min: 30 },
];

function formatNodeDuration(own: RunNodeState, times: NodeTurnTimes | undefined, now: number): string {
  if (!times || times.startedAt === null || own.state === 'failed') return '';
  if (times.endedAt !== null) return formatDuration(times.endedAt - times.startedAt);
  return own.state === 'working' ? formatCoarseDuration(now - times.startedAt) : '';
}

/** For an upgrade, the text is always as wide as both versions, so that no column moves when the node starts. */
function formatVersionChange(node: RunPlanNode, own: RunNodeState, isRollingBack: boolean): string {
  const { fromVersion, toVersion } = node;
  if (fromVersion === toVersion) {
    // A rollback has no planned version, and a reboot may boot a version that was installed earlier.
    const running = own.observation?.version ?? fromVersion;
    return running === fromVersion ? fromVersion : `${fromVersion} → ${running}`;
  }
  if (isRollingBack) return `${toVersion} → ${fromVersion}`;
  const both = `${fromVersion} → ${toVersion}`;
  const isOld = own.starts === 0 || own.condition === 'rolled back' || own.condition === 'untouched';
  return isOld || isBackOnOldVersion(node, own) ? padEnd(fromVersion, displayWidth(both)) : both;
}

/** If a comma-separated list is too wide, cuts it after the last item that fits completely. */
function clipAtListItem(text: string, width: number): string {
  const end = text.lastIndexOf(', ', width - ', …'.length);
  return displayWidth(text) <= width || end < 0 ? text : `${text.slice(0, end)}, …`;
}

export function runNodeLines({ run, now, columns: space }: NodeLinesInput): readonly Line[] {
  const { state, turns } = run;
  // A node with several steps has several rows with the same name.
  const machines = [...new Map(state.plan.nodes.map((node) => [node.address, node])).values()];
  const fitted = fitNodeNames(machines, maxNameWidth);
  const rows = state.plan.nodes.flatMap((node, index) => {
    const own = state.nodes[index];
    if (!own) return [];
    const isCurrent = index === state.at && state.phase !== 'ended' && own.state === 'waiting';
    const cells = [
      fitted[machines.findIndex(({ address }) => address === node.address)] ?? node.name,
      node.name === node.address || space < minWidthForAddress ? '' : node.address,
      // These are Talos versions, so a Kubernetes upgrade does not show them.
      getKubeUpgrade(state.plan.task) === null
        ? formatVersionChange(node, own, own.state === 'working' && state.step?.action === 'rollback')
        : '',
      padEnd(formatNodeDuration(own, turns[index], now), minTimeWidth),
      describeRunNode(state, index, true),
    ];
    return {
      cells,
      glyph: isCurrent ? '▸' : glyphsByNodeState[own.state],
      tone: isCurrent ? 'bold' : tonesByNodeState[own.state],
    };
  });
  const all = rows.map(({ cells }) => cells);
  const [name, ...placed] = layoutColumns(nodeColumnLayouts, all, space - rowIndentWidth, nodeColumnGap);
  const textOf = (cells: readonly string[], column: PlacedColumn | undefined): string =>
    column ? formatCell(cells, column) + ' '.repeat(nodeColumnGap) : '';
  return rows.map(({ cells, glyph, tone }) => [
    span(` ${glyph} `, tone),
    span(textOf(cells, name), tone === 'dim' ? 'plain' : tone),
    span(
      placed
        .slice(0, -1)
        .map((column) => textOf(cells, column))
        .join(''),
      tone === 'bold' ? 'plain' : 'dim',
    ),
    tone === 'passed'
      ? span(clipAtListItem(cells.at(-1) ?? '', placed.at(-1)?.width ?? space))
      : span(cells.at(-1) ?? '', tone),
  ]);
}

/** Returns the rows that fit around the current node, plus counts of the hidden rows above and below. */
export function sliceAroundCurrentNode(rows: readonly Line[], at: number, space: number): readonly Line[] {
  if (rows.length <= space) return rows;
  if (space <= 2) return rows.slice(Math.min(at, rows.length - 1), at + 1);
  const from = Math.min(Math.max(0, at - Math.floor(space / 2)), rows.length - space);
  const below = rows.length - from - space;
  // A count replaces the first or last row, so that row counts as hidden too.
  const hiddenCountLines = (hidden: number, where: string): readonly Line[] =>
    hidden === 0 ? [] : [toLine(`   … ${hidden + 1} more ${where}`, 'dim')];
  const [first, last] = [hiddenCountLines(from, 'above'), hiddenCountLines(below, 'below')];
  return [...first, ...rows.slice(from + first.length, from + space - last.length), ...last];
}
