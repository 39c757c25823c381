import { isWizardPage, type PageName, pageNames } from '../core/page-names.ts';
import { initialPageViewState, type PageField, type PageViewState } from '../core/page-states.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { createTextField } from '../input/text-field.ts';
import type { FieldDefinition } from './page.ts';

export function getTopPage(screen: Screen): PageName | null {
  return screen.view.getState().pages.at(-1) ?? null;
}

export function getPageViewState(screen: Screen, name: PageName): PageViewState {
  return screen.view.getState().pageViews[name] ?? initialPageViewState;
}

export function updatePageView(screen: Screen, name: PageName, change: Partial<PageViewState>): void {
  screen.view.setState(({ pageViews }) => ({
    pageViews: { ...pageViews, [name]: { ...initialPageViewState, ...pageViews[name], ...change } },
  }));
}

/** Opens a page on top of the others, or moves it to the top if it is already open. */
export function openPage(screen: Screen, name: PageName, view: Partial<PageViewState> = {}): void {
  screen.view.setState(({ pages, pageViews }) => ({
    dialog: 'none',
    pages: [...pages.filter((page) => page !== name), name],
    pageViews: { ...pageViews, [name]: { ...initialPageViewState, ...view } },
  }));
}

export function openPageField(screen: Screen, name: PageName, kind: string, text = '', ticket = 0): void {
  updatePageView(screen, name, { field: { kind, state: createTextField(text), problem: null, ticket } });
}

export function closePageField(screen: Screen, name: PageName): void {
  updatePageView(screen, name, { field: null });
}

export function clearFieldWithError(screen: Screen, name: PageName, field: PageField, problem: string): void {
  updatePageView(screen, name, { field: { ...field, state: createTextField(''), problem } });
}

/** The typed text stays in the field. */
export function showFieldError(screen: Screen, name: PageName, field: PageField, problem: string): void {
  updatePageView(screen, name, { field: { ...field, problem } });
}

export function closePage(screen: Screen): void {
  const name = getTopPage(screen);
  if (name === null) return;
  screen.view.setState(({ pages: open }) => ({ pages: open.filter((openPage) => openPage !== name) }));
  screen.pageControls(name).onClose?.(screen);
}

export function closeAllPages(screen: Screen): void {
  while (getTopPage(screen) !== null) closePage(screen);
}

/** Switches between the list and the full details of the selected row. */
export function toggleFullDetails(screen: Screen): void {
  const name = getTopPage(screen);
  if (name !== null) updatePageView(screen, name, { isWhole: !getPageViewState(screen, name).isWhole, top: 0 });
}

/** Goes from the details to the list, from filtered rows to all rows, or otherwise to the page below. */
export function goBackOneStep(screen: Screen): void {
  const name = getTopPage(screen);
  if (name !== null && getPageViewState(screen, name).isWhole) toggleFullDetails(screen);
  else if (name !== null && getPageViewState(screen, name).filter !== '') updatePageView(screen, name, { filter: '' });
  else closePage(screen);
}

/** Combines a page's fields into one definition that delegates by `kind`. Other kinds go to `fallback`. */
export function combineFieldsByKind(
  fields: Readonly<Record<string, FieldDefinition>>,
  fallback: FieldDefinition,
): FieldDefinition {
  const definitionFor = ({ kind }: PageField): FieldDefinition => fields[kind] ?? fallback;
  return {
    label: (screen, field) => definitionFor(field).label(screen, field),
    hint: (field, screen) => definitionFor(field).hint(field, screen),
    submit: (screen, field) => definitionFor(field).submit(screen, field),
    typed: (screen, field) => definitionFor(field).typed?.(screen, field),
    cancelled: (screen, field) => definitionFor(field).cancelled?.(screen, field),
    confirms: (field) => definitionFor(field).confirms?.(field) === true,
    isUndoable: (field) => definitionFor(field).isUndoable?.(field) === true,
  };
}

/** This field opens with `/` and filters the page's rows while the user types. */
export function defineFilterField(page: PageName): FieldDefinition {
  return {
    label: () => ' filter rows by:',
    hint: () => 'words, a|b or !word; Esc clears the filter',
    typed: (screen, { state }) => updatePageView(screen, page, { filter: state.text }),
    submit: (screen) => closePageField(screen, page),
    cancelled: (screen) => updatePageView(screen, page, { filter: '' }),
  };
}

export function openFilterField(screen: Screen, page: PageName): void {
  openPageField(screen, page, 'filter', getPageViewState(screen, page).filter);
  updatePageView(screen, page, { isWhole: false });
}

/** The wizard binds its own keys for going back and for details. */
const nonWizardPages = pageNames.filter((name) => !isWizardPage(name));

export const sharedPageBindings: readonly KeyBinding[] = [
  {
    name: 'back',
    keys: ['escape', 'q'],
    focus: nonWizardPages.filter((name) => !name.startsWith('deploy-')),
    footer: 'back',
    description: 'go back',
    run: goBackOneStep,
  },
  {
    name: 'details',
    keys: ['d'],
    focus: nonWizardPages,
    footer: null,
    description: 'toggle the selected row’s details',
    run: toggleFullDetails,
  },
];
