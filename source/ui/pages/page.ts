import type { Field, PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import type { LayoutContent } from '../format/layout.ts';
import type { Line } from '../text/lines.ts';

/** The content of a page: each row has a key. */
export interface PageContent extends Omit<LayoutContent, 'cursor'> {
  readonly keys: readonly string[];
  /** The selected row until the cursor is moved; default: the first. */
  readonly initial?: string;
}

/** What a text field is for. `F`: all its kinds. */
export interface FieldDefinition<F extends Field = PageField> {
  /** The text before the field. */
  label(screen: Screen, field: F): string;
  /** The text after the field while it is empty. */
  hint(field: F): string;
  submit(screen: Screen, field: F): void;
  /** Called after each change, for text that applies while typing. */
  typed?(screen: Screen, field: F): void;
  /** Called when the user leaves the field with Esc. */
  cancelled?(screen: Screen, field: F): void;
  /**
   * True if it confirms something: then pastes are ignored, and so is an Enter that arrived together with other keys.
   */
  confirms(field: F): boolean;
  /** True if what it confirms changes nothing yet and can be undone: then any Enter counts. */
  isUndoable?(field: F): boolean;
  /** True if the arrow keys select a row while typing. */
  readonly movesRows?: true;
}

export interface PageDefinition {
  content(screen: Screen, columns: number): PageContent;
  /** A line that always stays on top, e.g. the steps of a wizard. */
  first?(screen: Screen, columns: number): Line;
  /** How many lines of its details are visible, if the page has a layout of its own (page-view.tsx). */
  detailRows?(screen: Screen, columns: number, rows: number): number;
  /** True while something is in progress, so durations update every second. */
  isTicking?(screen: Screen): boolean;
  readonly field?: FieldDefinition;
  /** Called whenever the page closes. */
  onClose?(screen: Screen): void;
}
