import { coarseDuration, durationText, lastSeenWords, usualTime } from '../../domain/duration.ts';
import { actions, staysAway } from '../../domain/run/kinds.ts';
import { nodeSteps, type StepRow } from '../../domain/run/node-steps.ts';
import { taskAt } from '../../domain/run/turn.ts';
import type { NodeState, RunNode } from '../../domain/run/types.ts';
import { nodeWords } from '../../domain/run/words.ts';
import type { RunProgress, TurnTimes } from '../../state/run/run-view.ts';
import { displayWidth } from '../../text/width.ts';
import { fitNames } from '../format/cells.ts';
import { type ColumnLayout, cellText, type PlacedColumn, placeColumns } from '../text/columns.ts';
import { hanging, type Line, lineOf, type Piece, piece, type Tone } from '../text/lines.ts';

export interface NodeLinesInput {
  readonly run: RunProgress;
  /** In ms since the epoch. This clock only ticks while a node is in progress. */
  readonly now: number;
  readonly columns: number;
}

const wheel = ['⠋', '⠙', '⠸', '⠴', '⠦', '⠇'] as const;

/**
 * A spinner that advances once per second, together with the clock.
 * @param now - in ms since the epoch
 */
export function wheelAt(now: number): string {
  return wheel[Math.floor(now / 1000) % wheel.length] ?? wheel[0];
}

const stepGlyphs: Readonly<Record<Exclude<StepRow['state'], 'running'>, string>> = {
  waiting: '·',
  done: '✔',
  failed: '✖',
  'not seen': '○',
};

const stepTones: Readonly<Record<StepRow['state'], Tone>> = {
  waiting: 'dim',
  running: 'bold',
  done: 'passed',
  failed: 'blocked',
  'not seen': 'dim',
};

function stepPiece({ name, state, startedAt, endedAt }: StepRow, now: number): Piece {
  const glyph = state === 'running' ? wheelAt(now) : stepGlyphs[state];
  const end = state === 'running' ? now : endedAt;
  const isTimed = state !== 'waiting' && startedAt !== null && end !== null;
  const time = isTimed ? ` ${durationText(end - startedAt)}` : '';
  const word = state === 'not seen' ? ' not seen' : state === 'failed' ? ' failed' : '';
  return piece(`${glyph} ${name}${time}${word}`, stepTones[state]);
}

const indent = 3;
const gaps = { wide: 3, narrow: 2 };

/** The steps in sequence, on as many lines as necessary. */
function stepLines(rows: readonly StepRow[], now: number, columns: number): readonly Line[] {
  const pieces = rows.map((row) => stepPiece(row, now));
  const texts = pieces.reduce((sum, { text }) => sum + displayWidth(text), 0);
  const isWide = indent + texts + gaps.wide * (pieces.length - 1) < columns;
  const between = isWide ? gaps.wide : gaps.narrow;
  const lines: Piece[][] = [];
  let room = 0;
  for (const one of pieces) {
    const width = displayWidth(one.text);
    if (lines.length === 0 || between + width > room) {
      lines.push([piece(' '.repeat(indent)), one]);
      room = columns - 1 - indent - width;
    } else {
      lines.at(-1)?.push(piece(' '.repeat(between)), one);
      room -= between + width;
    }
  }
  return lines;
}

const tookOf = ({ startedAt, endedAt }: TurnTimes): number | null =>
  startedAt === null || endedAt === null ? null : endedAt - startedAt;

/** E.g. "last seen 29 s ago · usually back after 1–5 min · the node before took 2 min 41 s". */
function awayWords({ state, sightings, step, turns }: RunProgress, now: number): string {
  const seen = state.nodes[state.at]?.seen ?? null;
  const isAway = seen !== null && !seen.answers;
  const isBackSoon = !staysAway(taskAt(state.plan, state.at));
  const done = turns
    .filter((_, index) => state.nodes[index]?.state === 'done')
    .flatMap((one) => tookOf(one) ?? []);
  const running = step?.ticket === state.step?.ticket ? (step?.told.steps ?? []) : [];
  const words = running.find((one) => one.state === 'running')?.words ?? null;
  return [
    ...(isAway && sightings ? [lastSeenWords(sightings.answeredAt, now, isBackSoon)] : []),
    // The text before it already has the usual boot time.
    ...((isAway && sightings && done.length === 0) || (!isBackSoon && done.length === 0)
      ? []
      : [usualTime(done, actions[state.action].takesDown)]),
    ...(words === null ? [] : [`talosctl: “${words}”`]),
  ].join(' · ');
}

/** Details of the node in progress, shown below its row. */
export function workLines({ run, now, columns }: NodeLinesInput): readonly Line[] {
  const { state, step, sightings } = run;
  if (state.phase !== 'working' && state.phase !== 'failed') return [];
  const rows = nodeSteps({ state, step, sightings });
  const steps = stepLines(rows, now, columns);
  if (state.phase === 'failed') return steps;
  // What the verdict is still waiting for. Nothing else on the page shows it.
  const missing = rows.find(({ name, state: how }) => name === 'verify' && how !== 'done')?.words ?? null;
  return [
    ...steps,
    ...(missing === null ? [] : hanging('   ', `not yet: ${missing}`, columns, 'warning')),
    ...hanging('   ', awayWords(run, now), columns, 'dim'),
  ];
}

const glyphs: Readonly<Record<NodeState['state'], string>> = {
  waiting: ' ',
  working: '▸',
  done: '✔',
  failed: '✖',
  skipped: '–',
};

const tones: Readonly<Record<NodeState['state'], Tone>> = {
  waiting: 'dim',
  working: 'bold',
  done: 'passed',
  failed: 'blocked',
  skipped: 'dim',
};

const widestName = 24;
/** Between the columns of the nodes. */
const gap = 3;
/** The name, its address, versions, the time it took, and what it does. */
const columns: readonly ColumnLayout[] = [
  {},
  { dropOrder: 3, hidesEmpty: true },
  { dropOrder: 1 },
  { dropOrder: 2, hidesEmpty: true },
  { grows: true, least: 30 },
];

function timeText(own: NodeState, times: TurnTimes | undefined, now: number): string {
  if (!times || times.startedAt === null) return '';
  if (times.endedAt !== null) return durationText(times.endedAt - times.startedAt);
  return own.state === 'working' ? coarseDuration(now - times.startedAt) : '';
}

const versionsOf = ({ fromVersion, toVersion }: RunNode, own: NodeState): string =>
  own.starts === 0 ||
  fromVersion === toVersion ||
  own.condition === 'rolled back' ||
  own.condition === 'untouched'
    ? fromVersion
    : `${fromVersion} → ${toVersion}`;

/** One line per node, in run order, with the current node highlighted. */
export function nodeRows({ run, now, columns: room }: NodeLinesInput): readonly Line[] {
  const { state, turns } = run;
  // A node with several steps has several rows, of the same name.
  const machines = [...new Map(state.plan.nodes.map((node) => [node.address, node])).values()];
  const fitted = fitNames(machines, widestName);
  const rows = state.plan.nodes.flatMap((node, index) => {
    const own = state.nodes[index];
    if (!own) return [];
    const isTurn = index === state.at && state.phase !== 'ended' && own.state === 'waiting';
    const cells = [
      fitted[machines.findIndex(({ address }) => address === node.address)] ?? node.name,
      node.name === node.address ? '' : node.address,
      versionsOf(node, own),
      timeText(own, turns[index], now),
      nodeWords(state, index),
    ];
    return { cells, glyph: isTurn ? '▸' : glyphs[own.state], tone: isTurn ? 'bold' : tones[own.state] };
  });
  const all = rows.map(({ cells }) => cells);
  const [name, ...placed] = placeColumns(columns, all, room - indent, gap);
  const textOf = (cells: readonly string[], column: PlacedColumn | undefined): string =>
    column ? cellText(cells, column) + ' '.repeat(gap) : '';
  return rows.map(({ cells, glyph, tone }) => [
    piece(` ${glyph} `, tone),
    piece(textOf(cells, name), tone === 'dim' ? 'plain' : tone),
    piece(
      placed
        .slice(0, -1)
        .map((column) => textOf(cells, column))
        .join(''),
      tone === 'bold' ? 'plain' : 'dim',
    ),
    piece(cells.at(-1) ?? '', tone === 'passed' ? 'plain' : tone),
  ]);
}

/** The rows that fit around the current node, plus the number of hidden ones above and below. */
export function windowOfNodes(rows: readonly Line[], at: number, room: number): readonly Line[] {
  if (rows.length <= room) return rows;
  if (room <= 2) return rows.slice(Math.min(at, rows.length - 1), at + 1);
  const inner = room - 2;
  const from = Math.min(Math.max(0, at - Math.floor(inner / 2)), rows.length - inner);
  const below = rows.length - from - inner;
  const told = (count: number, where: string): Line =>
    lineOf(count === 0 ? '' : `   … ${count} more ${where}`, 'dim');
  return [told(from, 'above'), ...rows.slice(from, from + inner), told(below, 'below')];
}
