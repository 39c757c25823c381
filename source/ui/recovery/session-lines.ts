import { keyLabel } from '../../domain/base/custom-keys.ts';
import type { MessageLine } from '../../domain/base/lines.ts';
import type { RecoveryChange, RecoveryNoteKind, RecoveryResult } from '../../domain/recovery/guide.ts';
import { type RecoveryNote, type RecoverySession, recoveryNounByTask } from '../../domain/recovery/session.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { capitalize } from '../actions/action-view.ts';
import { fullCommandLines } from '../text/command-lines.ts';
import {
  blankLine,
  joinParagraphs,
  type Line,
  lineToText,
  span,
  statusGlyphs,
  type Tone,
  wrapHanging,
} from '../text/lines.ts';
import { nextKeyLines, resultSummaryLines } from '../text/summary.ts';

const statusByNoteKind = {
  info: null,
  loss: 'warning',
  warning: 'warning',
  done: 'passed',
  failed: 'blocked',
  blocked: 'blocked',
  refused: 'blocked',
} as const satisfies Record<RecoveryNoteKind, Tone | null>;

const messageLines = (line: MessageLine, columns: number, before = ' ', tone: Tone = 'plain'): readonly Line[] =>
  typeof line === 'string'
    ? wrapHanging(before, sanitizeLine(line), columns, tone)
    : fullCommandLines(sanitizeLine(line.command), columns);

function noteLines({ kind, lines }: RecoveryNote, columns: number): readonly Line[] {
  const status = statusByNoteKind[kind];
  if (status === null) return lines.flatMap((line) => messageLines(line, columns));
  // Only the glyph is coloured, because whole paragraphs in yellow are hard to read.
  if (kind === 'loss') {
    const glyph = span(` ${statusGlyphs.warning} `, status);
    return lines.flatMap((line) =>
      messageLines(line, columns, '   ').map((row, at) =>
        at === 0 ? [glyph, span(lineToText(row).trimStart())] : row,
      ),
    );
  }
  return lines.flatMap((line, at) =>
    at === 0 ? messageLines(line, columns, ` ${statusGlyphs[status]} `, status) : messageLines(line, columns, '   '),
  );
}

/** The command comes last, right above the field that confirms it. */
const changeLines = ({ title, does, warnings, command }: RecoveryChange, columns: number): readonly Line[] => [
  ...messageLines(capitalize(title), columns, ' ', 'bold'),
  ...does.flatMap((text) => messageLines(text, columns)),
  ...warnings.flatMap((text) => noteLines({ kind: 'warning', lines: [text] }, columns)),
  ...(command === null ? [] : [blankLine, ...messageLines({ command }, columns)]),
];

function sessionResultLines(
  session: RecoverySession,
  { kind, lines, facts = [] }: RecoveryResult,
  columns: number,
): readonly Line[] {
  const { request, notes, answered, isHalfDone } = session;
  const [first, ...rest] = lines;
  const hasVerdict = kind !== 'stopped' && typeof first === 'string';
  const stopped = `The ${recoveryNounByTask[request.task]} has stopped${isHalfDone ? ', and is not finished' : ''}.`;
  const headline = hasVerdict ? sanitizeLine(first) : stopped;
  const isComplete = kind === 'complete';
  const next = [
    ...(isComplete
      ? []
      : [{ key: keyLabel('retry', 'r'), does: `start again${isHalfDone ? '; what is done is not repeated' : ''}` }]),
    ...(notes.length === 0 ? [] : [{ key: keyLabel('details', 'd'), does: 'show all messages' }]),
  ];
  // If the session was stopped, its last notes are shown as they say why. For other results, only warnings are
  // repeated.
  const shown = notes.slice(answered).filter((note) => kind === 'stopped' || note.kind === 'warning');
  const clean = facts.map(([label, text]) => [label, sanitizeLine(text)] as const);
  const verdict = resultSummaryLines({ isComplete, headline, left: [], facts: clean, next: [] }, columns);
  // The key hints come last, because the text above tells the user whether they are needed.
  const keys = nextKeyLines(next, columns);
  return joinParagraphs([
    verdict,
    shown.flatMap((note) => noteLines(note, columns)),
    ...(hasVerdict ? rest : lines).map((line) => messageLines(line, columns)),
    keys,
  ]);
}

/** The details of successful steps appear only in the history. */
const shortenDoneNote = (note: RecoveryNote): RecoveryNote =>
  note.kind === 'done' ? { ...note, lines: note.lines.slice(0, 1) } : note;

/**
 * Shows the result if there is one. Until then, shows the notes since the last answer and the pending or running
 * change.
 */
export function recoverySessionLines(session: RecoverySession, columns: number): readonly Line[] {
  const { notes, answered, question, running, result } = session;
  if (result) return sessionResultLines(session, result, columns);
  const change = question?.change ?? running;
  return joinParagraphs([
    ...notes.slice(answered).map((note) => noteLines(shortenDoneNote(note), columns)),
    change ? changeLines(change, columns) : [],
  ]);
}

/** Shows all notes, including the paths of all saved snapshots. */
export const recoveryHistoryLines = ({ notes }: RecoverySession, columns: number): readonly Line[] =>
  joinParagraphs(notes.map((note) => noteLines(note, columns)));
