import type { Answer, Fact, KeyChoice } from '../../domain/base/frame.ts';
import type { PlanPageInput } from '../../views/plan-rows.ts';
import type { FieldState, PageField } from '../core/page-states.ts';
import type { PageControls, Screen } from '../core/screen.ts';
import type { ListPageContent } from '../format/layout.ts';
import { answerLines } from '../text/frame-lines.ts';
import type { Line } from '../text/lines.ts';

export interface PlanControls {
  /** What the user has chosen. */
  readonly facts: readonly Fact[];
  readonly choices: readonly KeyChoice[];
}

/** `keys` holds one key for each row. */
export interface PageContent extends Omit<ListPageContent, 'cursor'> {
  /** It stands in row 2, above the head. */
  readonly answer?: Answer | undefined;
  readonly keys: readonly string[];
  /** This row is selected until the cursor moves. The default is the first row. */
  readonly initial?: string;
  /** If set, the plan itself is shown. `rows` are its options, and the keys after theirs belong to its nodes. */
  readonly controls?: PlanControls | undefined;
  /** This many keys come before that of the first row. They belong to the plan, which the rows cover. */
  readonly coveredRows?: number;
}

/** Turns the page's answer into the first lines of its head. */
export function withAnswerInHead<Content extends Omit<PageContent, 'keys'>>(
  content: Content,
  columns: number,
): Content {
  if (!content.answer) return content;
  const lines = answerLines(content.answer, columns);
  const gapAfter = lines.length + (content.gapAfter ?? 0);
  return { ...content, answer: undefined, head: [...lines, ...content.head], gapAfter };
}

/** Defines the label and behaviour of a text field. `F` is the type of the field's state. */
export interface FieldDefinition<F extends FieldState = PageField> {
  label(screen: Screen, field: F): string;
  /** Returns the text shown after the field while it is empty. */
  hint(field: F, screen: Screen): string;
  submit(screen: Screen, field: F): void;
  /** Called after each change, for text that takes effect while the user types. */
  typed?(screen: Screen, field: F): void;
  /** Called when the user leaves the field with Esc. */
  cancelled?(screen: Screen, field: F): void;
  /** Returns true for a confirmation field, which ignores pasted text and any Enter that arrives with other keys. */
  confirms?(field: F): boolean;
  /**
   * Returns true if confirming changes nothing yet and can be undone. Enter then counts even if it comes with other
   * keys.
   */
  isUndoable?(field: F): boolean;
  /** Shows an older (-1, for ↑) or newer (1) text. */
  recall?(screen: Screen, field: F, step: 1 | -1): void;
  /** If this is set, the arrow keys select a row while the user types. */
  readonly movesRows?: true;
}

export interface PageDefinition extends PageControls {
  content(screen: Screen, columns: number): PageContent;
  /** Returns the plan whose answer stands above the page. */
  plan?(screen: Screen): PlanPageInput | null;
  /** Returns a line that always stays at the top, e.g. the steps of a wizard. */
  first?(screen: Screen, columns: number): Line;
  /** Returns how many detail lines are visible, for a page that has its own layout (see page-view.tsx). */
  detailRows?(screen: Screen, columns: number, rows: number): number;
  /** Returns true while something is in progress, so that durations update every second. */
  isTicking?(screen: Screen): boolean;
  /** Returns true if the footer should offer the key that opens this view, even if the view is not urgent. */
  isOffered?(screen: Screen): boolean;
  /** If this returns a line, the open field stands on the page, and the footer shows that line. */
  fieldFooter?(screen: Screen, field: PageField): Line | null;
  /** These lines follow the details and never scroll. A field on the page stands right under them. */
  last?(screen: Screen, columns: number): readonly Line[];
  readonly field?: FieldDefinition;
}

export const emptyContent: PageContent = { head: [], rows: [], keys: [], title: '', details: [] };
