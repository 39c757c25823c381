import { formatMarkdownReport, type SharedReport } from './markdown.ts';

/** A report with the user's changes. */
export interface ReportDraft {
  readonly report: SharedReport;
  /** The names of extra parts. */
  readonly added: readonly string[];
  /** The ids of lines, in the order in which they were dropped. */
  readonly dropped: readonly string[];
  /** The text from the user's editor replaces the report. */
  readonly edit?: { readonly text: string; readonly before: ReportDraft };
}

export interface DraftLine {
  /** It stays the same when parts are added or removed. */
  readonly id: string;
  readonly text: string;
  /** Only `content` can be dropped. A `gap` says what is missing. */
  readonly kind: 'heading' | 'markup' | 'content' | 'dropped' | 'gap';
}

const droppedLineMark = '[… line dropped]';

const headingPattern = /^(?:#+ |<details>)/;
const markupPattern = /^(?:```|<\/details>|\s*$)/;

export const createReportDraft = (report: SharedReport): ReportDraft => ({ report, added: [], dropped: [] });

function classifyLine(text: string, isQuoted: boolean): DraftLine['kind'] {
  if (isQuoted) return 'content';
  if (headingPattern.test(text)) return 'heading';
  return markupPattern.test(text) ? 'markup' : 'content';
}

function parseDraftLines(markdown: string): readonly DraftLine[] {
  const counts = new Map<string, number>();
  let heading = '';
  let openFenceLength = 0;
  return markdown
    .trimEnd()
    .split('\n')
    .map((text) => {
      const fenceLength = /^`{3,}/.exec(text)?.[0].length ?? 0;
      const isQuoted = fenceLength < openFenceLength;
      if (!isQuoted) openFenceLength = openFenceLength > 0 ? 0 : fenceLength;
      const kind = classifyLine(text, isQuoted);
      if (kind === 'heading') heading = text;
      const key = `${heading}\n${text}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      return { id: `${key}\n${counts.get(key)}`, text, kind };
    });
}

/** These lines are shown, copied and saved. */
export function listDraftLines({ report, added, dropped, edit }: ReportDraft): readonly DraftLine[] {
  const lines = parseDraftLines(edit?.text ?? formatMarkdownReport(report, added));
  const endsWithLeftOut = !edit && added.length < report.extras.length;
  const leftOutAt = endsWithLeftOut ? lines.findLastIndex(({ kind }) => kind === 'heading') : lines.length;
  return lines.map((line, at) => {
    if (line.kind !== 'content') return line;
    if (at > leftOutAt) return { ...line, kind: 'gap' };
    return dropped.includes(line.id) ? { ...line, text: droppedLineMark, kind: 'dropped' } : line;
  });
}

const toggle = (all: readonly string[], item: string): readonly string[] =>
  all.includes(item) ? all.filter((other) => other !== item) : [...all, item];

export const toggleDraftPart = (draft: ReportDraft, name: string): ReportDraft => ({
  ...draft,
  added: toggle(draft.added, name),
});

export const toggleDraftLine = (draft: ReportDraft, id: string): ReportDraft => ({
  ...draft,
  dropped: toggle(draft.dropped, id),
});

export const withEditedText = (draft: ReportDraft, text: string): ReportDraft => ({
  ...draft,
  dropped: [],
  edit: { text, before: draft },
});

/** Undoes the last drop or edit. A line of a removed part stays dropped, because the user would not see it return. */
export function undoDraftChange(draft: ReportDraft): ReportDraft | null {
  const shown = new Set(listDraftLines(draft).map(({ id }) => id));
  const last = draft.dropped.findLast((id) => shown.has(id));
  return last === undefined ? (draft.edit?.before ?? null) : toggleDraftLine(draft, last);
}

/** Returns the index of the first line that is new or restored in `after`, or else 0. */
export function findFirstNewLine(before: ReportDraft, after: ReportDraft): number {
  const kinds = new Map(listDraftLines(before).map(({ id, kind }) => [id, kind]));
  const at = listDraftLines(after).findIndex(({ id, kind }) => kinds.get(id) !== kind);
  return Math.max(0, at);
}
