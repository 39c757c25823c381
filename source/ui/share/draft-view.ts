import { type DraftLine, findFirstNewLine, listDraftLines, type ReportDraft } from '../../domain/share/draft.ts';
import { displayWidth } from '../../text/width.ts';
import { defineKeyAction, type Screen } from '../core/screen.ts';
import { getPageViewState, updatePageView } from '../pages/commands.ts';
import { type Line, type Tone, toLine, wrapHanging } from '../text/lines.ts';

export const getDraft = ({ view }: Screen): ReportDraft | null => view.getState().share?.draft ?? null;

export const setDraft = ({ view }: Screen, draft: ReportDraft): void =>
  view.setState(({ share }) => ({ share: share && { ...share, draft } }));

/** Scrolls to what is new in the report, so that the user sees it. */
export function showChangedDraft(screen: Screen, before: ReportDraft, draft: ReportDraft): void {
  screen.view.setState({ share: { draft, startLine: findFirstNewLine(before, draft) } });
  updatePageView(screen, 'share', { cursor: null, isWhole: false });
}

/** Returns the index of the line under the cursor. A row's key is "LINE:ROW", because a line may wrap. */
export function getSelectedLineIndex(screen: Screen): number {
  const { cursor } = getPageViewState(screen, 'share');
  return cursor === null ? (screen.view.getState().share?.startLine ?? 0) : Number.parseInt(cursor, 10);
}

export const defineDraftAction = (plan: (screen: Screen, draft: ReportDraft) => string | (() => unknown)) =>
  defineKeyAction((screen) => {
    const draft = getDraft(screen);
    return draft ? plan(screen, draft) : 'the report is not ready';
  });

export function wrapReportLine(text: string, columns: number, tone: Tone = 'plain'): readonly Line[] {
  if (displayWidth(text) < columns) return [toLine(text, tone)];
  const indent = Math.min(text.length - text.trimStart().length, 20);
  return wrapHanging(' '.repeat(indent), text.trimStart(), columns, tone, indent + 2);
}

const tonesByKind: Readonly<Record<DraftLine['kind'], Tone>> = {
  heading: 'bold',
  markup: 'dim',
  content: 'plain',
  dropped: 'warning',
  gap: 'plain',
};

interface DraftLayout {
  readonly columns: number;
  readonly lines: readonly DraftLine[];
  readonly rows: readonly Line[];
  readonly keys: readonly string[];
}

const cursorWidth = 3;

/** Every key press redraws the page, and a report with all parts has a thousand lines. */
const layouts = new WeakMap<ReportDraft, DraftLayout>();

export const getDraftLines = (draft: ReportDraft): readonly DraftLine[] =>
  layouts.get(draft)?.lines ?? listDraftLines(draft);

export function layoutDraft(draft: ReportDraft, columns: number): DraftLayout {
  const kept = layouts.get(draft);
  if (kept?.columns === columns) return kept;
  const lines = getDraftLines(draft);
  const wrapped = lines.map(({ text, kind }) => wrapReportLine(text, columns - cursorWidth, tonesByKind[kind]));
  const keys = wrapped.flatMap((rows, line) => rows.map((_, row) => `${line}:${row}`));
  const layout = { columns, lines, rows: wrapped.flat(), keys };
  layouts.set(draft, layout);
  return layout;
}
