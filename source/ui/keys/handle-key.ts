import { formatKey, keyLabel } from '../../domain/base/custom-keys.ts';
import { isLoginNeeded } from '../../state/cluster.ts';
import { runActionByKey } from '../actions/actions-page.ts';
import { focusPane } from '../core/commands.ts';
import type { FieldState } from '../core/page-states.ts';
import type { KeyBinding, Screen } from '../core/screen.ts';
import { getFocus, type KeyboardFocus } from '../core/view-state.ts';
import { isTextKey, type KeyName } from '../input/keys.ts';
import {
  applyKeyToField,
  createTextField,
  isFieldKey,
  pasteIntoField,
  type TextFieldState,
} from '../input/text-field.ts';
import { updateLogView } from '../logs/commands.ts';
import { logFieldDefinition } from '../logs/fields.ts';
import { handleQueryKey, pasteIntoQuery } from '../logs/sources-commands.ts';
import { updatePageView } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getActivePageField, movePageCursor } from '../router/content.ts';
import { isMeantForClosedPage } from './after-escape.ts';
import { findBinding } from './keymap.ts';

/** The text field at the bottom of the screen. At most one is open at a time, across all pages. */
export interface ActiveField extends FieldState {
  readonly label: string;
  /** A usage hint that is shown while the field is empty. */
  readonly hint: string;
  /** @param isAlone - false if the key arrived together with others, as in a paste that the terminal does not mark */
  readonly press: (key: KeyName, isAlone: boolean) => void;
  readonly paste: (text: string) => void;
  /**
   * True if the field opened automatically for a question. Letters then never act as other keys, but keys that
   * have no meaning in a text field still scroll the page.
   */
  readonly isQuestion: boolean;
}

/** The field applies its text while the user types, and Escape clears it. */
function createSearchField(
  state: TextFieldState,
  change: (field: TextFieldState | null, text: string) => void,
): ActiveField {
  return {
    label: ' /',
    hint: '',
    state,
    problem: null,
    isQuestion: false,
    press: (key) => {
      const next = applyKeyToField(state, key);
      if (next === 'submit') change(null, state.text);
      else if (next === 'cancel') change(null, '');
      else change(next, next.text);
    },
    paste: (text) => {
      const next = pasteIntoField(state, text);
      change(next, next.text);
    },
  };
}

/** `change` receives the field's new state, or null to close the field. */
function createFieldFromDefinition<F extends FieldState>(
  screen: Screen,
  field: F,
  definition: FieldDefinition<F>,
  change: (field: F | null) => void,
  isQuestion = false,
): ActiveField {
  const isConfirmation = definition.confirms?.(field) === true;
  function setText(state: TextFieldState): void {
    const typed = { ...field, state, problem: null };
    change(typed);
    definition.typed?.(screen, typed);
  }
  function pressArrow(step: 1 | -1): void {
    if (definition.movesRows) movePageCursor(screen, step);
    else definition.recall?.(screen, field, step);
  }
  return {
    state: field.state,
    problem: field.problem,
    label: definition.label(screen, field),
    hint: definition.hint(field, screen),
    isQuestion,
    press(key, isAlone) {
      const step = ({ up: -1, down: 1 } as const)[key];
      if (step) return pressArrow(step);
      const next = applyKeyToField(field.state, key);
      if (next === 'cancel') {
        change(null);
        definition.cancelled?.(screen, field);
      } else if (next !== 'submit') {
        if (next !== field.state) setText(next);
      } else if (isAlone || !isConfirmation || definition.isUndoable?.(field)) definition.submit(screen, field);
      else change({ ...field, problem: 'press Enter again to confirm' });
    },
    paste(text) {
      // Pasting is refused, because a confirmation only shows intent if the user types it.
      if (isConfirmation) change({ ...field, state: createTextField(''), problem: 'pasting does not work; type it' });
      else setText(pasteIntoField(field.state, text));
    },
  };
}

export function getActiveField(screen: Screen): ActiveField | null {
  const { view } = screen;
  const { dialog, helpField, filterField, log } = view.getState();
  if (dialog === 'help') {
    return (
      helpField &&
      createSearchField(helpField, (field, text) => view.setState({ helpField: field, helpSearch: text, dialogTop: 0 }))
    );
  }
  const page = getActivePageField(screen);
  if (page) {
    const { name, field, definition } = page;
    const change = (changed: typeof field | null): void => updatePageView(screen, name, { field: changed });
    return createFieldFromDefinition(screen, field, definition, change, field.ticket !== 0);
  }
  if (log.field)
    return createFieldFromDefinition(screen, log.field, logFieldDefinition, (field) =>
      updateLogView(screen, { field }),
    );
  return (
    filterField && createSearchField(filterField, (field, text) => view.setState({ filterField: field, filter: text }))
  );
}

/** These keys work everywhere, even while typing. */
const alwaysActiveKeys: readonly KeyName[] = ['ctrl+c', 'ctrl+z'];

const isHandledByField = ({ isQuestion }: ActiveField, key: KeyName): boolean =>
  !alwaysActiveKeys.includes(key) && (!isQuestion || isFieldKey(key));

/** A question opens its field by itself, and cannot be answered without the link. */
const isTyping = (isEditing: boolean, field: ActiveField | null): boolean =>
  isEditing && !(field?.isQuestion && field.state.text === '');

const reconnect = ({ cluster, logIn, refresh }: Screen): void =>
  isLoginNeeded(cluster().jump?.state) ? logIn() : refresh();

/** While the jump host is lost or nothing gets through, the key for refreshing reconnects on every page. */
const isReconnectKey = (key: KeyName, { cluster, bindings }: Screen): boolean =>
  (cluster().jump?.state.kind === 'lost' || cluster().linkOutage !== undefined) &&
  findBinding(key, 'table', bindings)?.name === 'refresh';

function runBinding(key: KeyName, binding: KeyBinding, focus: KeyboardFocus, screen: Screen): void {
  // A key that is borrowed from the table acts on its nodes, and its hints name the table's keys.
  if (!binding.focus.includes(focus)) focusPane(screen, 'table');
  const reason = binding.unavailable?.(screen) ?? null;
  if (reason === null) binding.run(screen);
  // People press Escape just to be safe, so it needs no message.
  else if (key !== 'escape') screen.showNote(`${formatKey(key)}: ${reason}`);
}

function handleUnboundKey(key: KeyName, focus: KeyboardFocus, screen: Screen): void {
  if (focus === 'sources') handleQueryKey(screen, key);
  else if (focus === 'actions' && runActionByKey(screen, key)) return;
  else if ((isTextKey(key) && key.trim() !== '') || /^ctrl\+[a-z]$/.test(key))
    screen.showNote(`${formatKey(key)} does nothing here; press ${keyLabel('help', '?')} for the keys`);
}

interface KeyReceivers {
  readonly field: ActiveField | null;
  readonly focus: KeyboardFocus;
  readonly binding: KeyBinding | undefined;
}

function deliverKey(key: KeyName, { field, focus, binding }: KeyReceivers, screen: Screen, isAlone: boolean): void {
  const isStray = isMeantForClosedPage(key, focus, screen);
  if (field && isHandledByField(field, key)) field.press(key, isAlone);
  else if (isStray) screen.showNote(`Esc left the page, so ${formatKey(key)} was ignored; press it again to use it`);
  else if (binding) runBinding(key, binding, focus, screen);
  else handleUnboundKey(key, focus, screen);
}

/**
 * On a slow link or a busy computer, Escape and the next key arrive together, and those are the bytes of Alt with that
 * key. The excluded characters start or end a longer sequence, such as a terminal's late response.
 */
const escapeThenKeyPattern = /^(?:ctrl\+)?alt\+(?![OP[\]\\]$)/;

/**
 * Sends a key to exactly one receiver, in this order of priority: text field, dialog, focused pane. Keys typed before
 * the user could have read a question are dropped.
 * @param isAlone - false if the key arrived together with others
 */
export function handleKey(key: KeyName, screen: Screen, isAlone = true): void {
  screen.noteKeyPress();
  if (!alwaysActiveKeys.includes(key) && screen.shouldDropKey(key)) return;
  if (screen.view.getState().note !== null) screen.view.setState({ note: null });
  const field = getActiveField(screen);
  const focus = getFocus(screen.view.getState());
  const binding = findBinding(key, focus, screen.bindings);
  const isEditing = (field !== null || focus === 'sources') && isFieldKey(key);
  if (isReconnectKey(key, screen) && !isTyping(isEditing, field)) {
    reconnect(screen);
    return;
  }
  if (isAlone && escapeThenKeyPattern.test(key) && !binding && !isEditing) {
    for (const singleKey of ['escape', key.replace('alt+', '')]) handleKey(singleKey, screen, false);
    return;
  }
  deliverKey(key, { field, focus, binding }, screen, isAlone);
}

/** Pasted text never acts as keys: it goes into an open text field or is ignored. */
export function handlePaste(text: string, screen: Screen): void {
  if (screen.shouldDropKey()) return;
  const field = getActiveField(screen);
  if (field) field.paste(text);
  else if (screen.view.getState().dialog === 'sources') pasteIntoQuery(screen, text);
}
