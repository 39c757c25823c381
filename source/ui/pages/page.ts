import { viewNames } from '../../views/views.ts';
import { deployPages } from '../deploy/deploy-view.ts';
import type { LayoutContent } from '../format/layout.ts';
import type { TextFieldState } from '../input/text-field.ts';
import type { Screen } from '../screen.ts';
import { tabPages } from '../tabs/node-view.ts';
import type { Line } from '../text/lines.ts';

const everydayPages = [
  'actions',
  'action',
  'power',
  ...viewNames,
  'recovery-plan',
  'recovery',
  'kubeconfig',
  'support',
  'certificate',
  'manifests',
  'palette',
] as const;

/** The steps of the upgrade wizard and of a run. At most one of them is open. */
export const stepPages = ['target', 'plan', 'preflight', 'commands', 'run', 'report'] as const;

/** With what opens on top of a step: the details of its row, and the question about pulling images. */
const ofWizard = [...stepPages, 'sheet', 'pull'] as const;

export const isWizardPage = (page: PageName): boolean => ofWizard.some((one) => one === page);

/** The pages of the daily commands, of the wizard, of a deployment, and the tabs of the node screen. The top page gets the keys. */
export const pageNames = [...everydayPages, ...ofWizard, ...tabPages, ...deployPages] as const;
export type PageName = (typeof pageNames)[number];

/** A text field at the bottom. */
export interface Field {
  readonly state: TextFieldState;
  /** Why the submitted text was refused, or null. */
  readonly problem: string | null;
}

/** The text field of a page. */
export interface PageField extends Field {
  /** Its purpose; each page defines its own kinds. */
  readonly kind: string;
  /** The ticket of the question it answers; 0 if none. */
  readonly ticket: number;
}

/** The user's position on a page. */
export interface PageView {
  /** Key of the selected row; null for the first. */
  readonly cursor: string | null;
  /** First visible line of the details, on a page without rows. */
  readonly top: number;
  /** True while the page only shows the full details of the selected row. */
  readonly isWhole: boolean;
  readonly field: PageField | null;
  /** Only rows with these words are shown; empty shows all. */
  readonly filter: string;
}

export const initialPageView: PageView = { cursor: null, top: 0, isWhole: false, field: null, filter: '' };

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
