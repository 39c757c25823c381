import { capitalize } from '../../domain/base/count-text.ts';
import type { Answer, Fact } from '../../domain/base/frame.ts';
import type { MessageLine } from '../../domain/base/lines.ts';
import type { RecoveryNoteKind, RecoveryPhase, RecoveryResult } from '../../domain/recovery/guide.ts';
import { type RecoveryNote, type RecoverySession, recoveryNounByTask } from '../../domain/recovery/session.ts';
import { sanitizeLine } from '../../text/sanitize.ts';
import { compactCommandLines, fullCommandLines } from '../text/command-lines.ts';
import { factLines, sectionLine } from '../text/frame-lines.ts';
import { joinParagraphs, type Line, lineToText, span, statusGlyphs, type Tone, wrapHanging } from '../text/lines.ts';
import { getRestoreNotice } from './commands.ts';

export const stepNameByPhase: Readonly<Record<RecoveryPhase, string>> = {
  check: 'check',
  snapshot: 'save a snapshot',
  save: 'save current data',
  wipe: 'wipe etcd',
  restore: 'restore',
  join: 'rejoin the nodes',
  'remove member': 'remove etcd member',
  'delete node': 'delete Node object',
};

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
function commandLines(commands: readonly string[], columns: number): readonly Line[] {
  if (commands.length === 0) return [];
  return [sectionLine('command'), ...compactCommandLines(commands.map(sanitizeLine), columns)];
}

function getVerdict({ kind, lines: [first] }: RecoveryResult): string | null {
  return kind !== 'stopped' && typeof first === 'string' ? first : null;
}

export function getSessionAnswer({ request, question, result, isHalfDone }: RecoverySession): Answer {
  if (result) {
    const stopped = `The ${recoveryNounByTask[request.task]} has stopped${isHalfDone ? ', and is not finished' : ''}.`;
    return { mood: result.kind === 'complete' ? 'done' : 'failure', text: getVerdict(result) ?? stopped };
  }
  if (question) return { mood: 'plain', text: `${capitalize(question.purpose)}?` };
  const subject = request.task === 'replace' ? request.name : 'etcd';
  const verb = { backup: 'Backing up', restore: 'Restoring', replace: 'Replacing' }[request.task];
  return { mood: 'planned', text: `${verb} ${subject}.` };
}

function sessionResultLines(
  { notes, answered }: RecoverySession,
  result: RecoveryResult,
  columns: number,
): readonly Line[] {
  const { kind, lines, facts = [] } = result;
  // The last notes say why a session has stopped. For other results, only warnings are repeated.
  const shown = notes.slice(answered).filter((note) => kind === 'stopped' || note.kind === 'warning');
  return joinParagraphs([
    factLines(
      facts.map(([label, text]) => ({ label, mood: 'plain', items: [text] })),
      columns,
    ),
    shown.flatMap((note) => noteLines(note, columns)),
    ...lines.slice(getVerdict(result) === null ? 0 : 1).map((line) => messageLines(line, columns)),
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
  const facts: readonly Fact[] = [
    { label: 'now', mood: 'plain', items: question ? [] : [session.text] },
    { label: 'down', mood: 'warning', items: getRestoreNotice(session) ? ['Kubernetes, until etcd runs again'] : [] },
    { label: 'risk', mood: 'warning', items: change?.warnings ?? [] },
    { label: 'effect', mood: 'plain', items: change?.does ?? [] },
  ];
  return joinParagraphs([
    ...notes.slice(answered).map((note) => noteLines(shortenDoneNote(note), columns)),
    factLines(facts, columns),
    commandLines(change?.commands ?? [], columns),
  ]);
}

/** Shows all notes, including the paths of all saved snapshots. */
export const recoveryHistoryLines = ({ notes }: RecoverySession, columns: number): readonly Line[] =>
  joinParagraphs(notes.map((note) => noteLines(note, columns)));
