import { isWizardPage, type PageName, pageNames } from '../core/page-names.ts';
import { initialPageView, type PageField, type PageView } from '../core/page-states.ts';
import type { Binding, Screen } from '../core/screen.ts';
import { textField } from '../input/text-field.ts';
import type { FieldDefinition } from './page.ts';

export function topPage(screen: Screen): PageName | null {
  return screen.view.getState().pages.at(-1) ?? null;
}

export function pageView(screen: Screen, name: PageName): PageView {
  return screen.view.getState().pageViews[name] ?? initialPageView;
}

export function changePage(screen: Screen, name: PageName, change: Partial<PageView>): void {
  screen.view.setState(({ pageViews }) => ({
    pageViews: { ...pageViews, [name]: { ...initialPageView, ...pageViews[name], ...change } },
  }));
}

/** Opens a page on top of the others, or moves it to the top if it is already open. */
export function openPage(screen: Screen, name: PageName, view: Partial<PageView> = {}): void {
  screen.view.setState(({ pages, pageViews }) => ({
    dialog: 'none',
    pages: [...pages.filter((one) => one !== name), name],
    pageViews: { ...pageViews, [name]: { ...initialPageView, ...view } },
  }));
}

export function openPageField(screen: Screen, name: PageName, kind: string, text = '', ticket = 0): void {
  changePage(screen, name, { field: { kind, state: textField(text), problem: null, ticket } });
}

export function closePageField(screen: Screen, name: PageName): void {
  changePage(screen, name, { field: null });
}

export function refuseField(screen: Screen, name: PageName, field: PageField, problem: string): void {
  changePage(screen, name, { field: { ...field, state: textField(''), problem } });
}

/** The typed text stays in the field. */
export function keepField(screen: Screen, name: PageName, field: PageField, problem: string): void {
  changePage(screen, name, { field: { ...field, problem } });
}

/** Returns to the page below the top one. */
export function closePage(screen: Screen): void {
  const name = topPage(screen);
  if (name === null) return;
  screen.view.setState(({ pages: open }) => ({ pages: open.filter((one) => one !== name) }));
  screen.onPageClosed(name);
}

export function closeAllPages(screen: Screen): void {
  while (topPage(screen) !== null) closePage(screen);
}

/** Switches between the list and the full details of the selected row. */
export function toggleWhole(screen: Screen): void {
  const name = topPage(screen);
  if (name !== null) changePage(screen, name, { isWhole: !pageView(screen, name).isWhole, top: 0 });
}

/** Goes from the details to the list, from filtered rows to all rows, or otherwise to the page below. */
export function leavePage(screen: Screen): void {
  const name = topPage(screen);
  if (name !== null && pageView(screen, name).isWhole) toggleWhole(screen);
  else if (name !== null && pageView(screen, name).filter !== '') changePage(screen, name, { filter: '' });
  else closePage(screen);
}

/** Combines a page's fields into one definition that delegates by `kind`. Other kinds go to `fallback`. */
export function fieldByKind(
  fields: Readonly<Record<string, FieldDefinition>>,
  other: FieldDefinition,
): FieldDefinition {
  const of = ({ kind }: PageField): FieldDefinition => fields[kind] ?? other;
  return {
    label: (screen, field) => of(field).label(screen, field),
    hint: (field) => of(field).hint(field),
    submit: (screen, field) => of(field).submit(screen, field),
    typed: (screen, field) => of(field).typed?.(screen, field),
    cancelled: (screen, field) => of(field).cancelled?.(screen, field),
    confirms: (field) => of(field).confirms(field),
    isUndoable: (field) => of(field).isUndoable?.(field) === true,
  };
}

/** This field opens with `/` and filters the page's rows while the user types. */
export function filterField(page: PageName): FieldDefinition {
  return {
    label: () => ' filter rows by:',
    hint: () => 'words; Esc clears the filter',
    typed: (screen, { state }) => changePage(screen, page, { filter: state.text }),
    submit: (screen) => closePageField(screen, page),
    cancelled: (screen) => changePage(screen, page, { filter: '' }),
    confirms: () => false,
  };
}

export function openFilterField(screen: Screen, page: PageName): void {
  openPageField(screen, page, 'filter', pageView(screen, page).filter);
  changePage(screen, page, { isWhole: false });
}

/** The wizard binds its own keys for going back and for details. */
const sharingKeys = pageNames.filter((name) => !isWizardPage(name));

export const pageBindings: readonly Binding[] = [
  {
    name: 'back',
    keys: ['escape', 'q'],
    focus: sharingKeys.filter((name) => !name.startsWith('deploy-')),
    footer: 'back',
    description: 'go back',
    run: leavePage,
  },
  {
    name: 'details',
    keys: ['d'],
    focus: sharingKeys,
    footer: null,
    description: 'toggle the selected row’s details',
    run: toggleWhole,
  },
];
