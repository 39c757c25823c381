import { actionKeyLabel, formatKey } from '../../domain/own-keys.ts';
import { pressAction } from '../actions/actions-page.ts';
import type { Field } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { type Focus, getFocus } from '../core/view-state.ts';
import { isText, type Key } from '../input/keys.ts';
import { editText, isFieldKey, pasteText, type TextFieldState, textField } from '../input/text-field.ts';
import { changeLog } from '../logs/commands.ts';
import { logField } from '../logs/fields.ts';
import { pasteQuery, typeQuery } from '../logs/sources-commands.ts';
import { changePage } from '../pages/commands.ts';
import type { FieldDefinition } from '../pages/page.ts';
import { getActivePageField, movePage } from '../router/content.ts';
import { bindingFor } from './keymap.ts';

/** The text field at the bottom of the screen. At most one is open at a time, across all pages. */
export interface OpenField extends Field {
  readonly label: string;
  /** A usage hint that is shown while the field is empty. */
  readonly hint: string;
  /** @param isAlone - false if the key arrived together with others, as in a paste that the terminal does not mark */
  readonly press: (key: Key, isAlone: boolean) => void;
  readonly paste: (text: string) => void;
  /**
   * This is true if the field opened automatically for a question. Letters then never act as other keys, but keys that
   * have no meaning in a text field still scroll the page.
   */
  readonly isQuestion: boolean;
}

/** The field applies its text while the user types, and Escape clears it. */
function searchField(state: TextFieldState, change: (field: TextFieldState | null, text: string) => void): OpenField {
  return {
    label: ' /',
    hint: '',
    state,
    problem: null,
    isQuestion: false,
    press: (key) => {
      const next = editText(state, key);
      if (next === 'submit') change(null, state.text);
      else if (next === 'cancel') change(null, '');
      else change(next, next.text);
    },
    paste: (text) => {
      const next = pasteText(state, text);
      change(next, next.text);
    },
  };
}

/** `change` receives the field's new state, or null to close the field. */
function definedField<F extends Field>(
  screen: Screen,
  field: F,
  definition: FieldDefinition<F>,
  change: (field: F | null) => void,
  isQuestion = false,
): OpenField {
  const confirms = definition.confirms(field);
  function setText(state: TextFieldState): void {
    const typed = { ...field, state, problem: null };
    change(typed);
    definition.typed?.(screen, typed);
  }
  return {
    state: field.state,
    problem: field.problem,
    label: definition.label(screen, field),
    hint: definition.hint(field),
    isQuestion,
    press(key, isAlone) {
      const steps = definition.movesRows ? { up: -1, down: 1 }[key] : undefined;
      if (steps !== undefined) {
        movePage(screen, steps);
        return;
      }
      const next = editText(field.state, key);
      if (next === 'cancel') {
        change(null);
        definition.cancelled?.(screen, field);
      } else if (next !== 'submit') {
        if (next !== field.state) setText(next);
      } else if (isAlone || !confirms || definition.isUndoable?.(field)) definition.submit(screen, field);
      else change({ ...field, problem: 'press Enter again to confirm' });
    },
    paste(text) {
      // A pasted word proves nothing, so the whole confirmation must be typed.
      if (confirms) change({ ...field, state: textField(''), problem: 'pasting does not work; type it' });
      else setText(pasteText(field.state, text));
    },
  };
}

export function getActiveField(screen: Screen): OpenField | null {
  const { view } = screen;
  const { dialog, helpField, filterField, log } = view.getState();
  if (dialog === 'help') {
    return (
      helpField &&
      searchField(helpField, (field, text) => view.setState({ helpField: field, helpSearch: text, dialogTop: 0 }))
    );
  }
  const page = getActivePageField(screen);
  if (page) {
    const { name, field, definition } = page;
    const change = (changed: typeof field | null): void => changePage(screen, name, { field: changed });
    return definedField(screen, field, definition, change, field.ticket !== 0);
  }
  if (log.field) return definedField(screen, log.field, logField, (field) => changeLog(screen, { field }));
  return filterField && searchField(filterField, (field, text) => view.setState({ filterField: field, filter: text }));
}

/** These keys work everywhere, even while typing. */
const leaving: readonly Key[] = ['ctrl+c', 'ctrl+z'];

const takesKey = ({ isQuestion }: OpenField, key: Key): boolean =>
  !leaving.includes(key) && (!isQuestion || isFieldKey(key));

function handleOther(key: Key, focus: Focus, screen: Screen): void {
  if (focus === 'sources') typeQuery(screen, key);
  else if (focus === 'actions' && pressAction(screen, key)) return;
  else if (isText(key) && key.trim() !== '')
    screen.showNote(`${key} does nothing here; press ${actionKeyLabel('help', '?')} for the keys`);
}

/**
 * Sends a key to a single receiver: the text field, or else the dialog, or else the focused pane. Keys typed before the
 * user could have read a question are dropped.
 * @param isAlone - false if the key arrived together with others
 */
export function handleKey(key: Key, screen: Screen, isAlone = true): void {
  if (!leaving.includes(key) && screen.shouldDropKey()) return;
  if (screen.view.getState().note !== null) screen.view.setState({ note: null });
  const field = getActiveField(screen);
  if (field && takesKey(field, key)) {
    field.press(key, isAlone);
    return;
  }
  const focus = getFocus(screen.view.getState());
  const binding = bindingFor(key, focus, screen.bindings);
  if (!binding) {
    handleOther(key, focus, screen);
    return;
  }
  const reason = binding.unavailable?.(screen) ?? null;
  if (reason === null) binding.run(screen);
  // People press Escape just to be safe, so it needs no message.
  else if (key !== 'escape') screen.showNote(`${formatKey(key)}: ${reason}`);
}

/** Pasted text never acts as keys: it goes into an open text field or is ignored. */
export function handlePaste(text: string, screen: Screen): void {
  if (screen.shouldDropKey()) return;
  const field = getActiveField(screen);
  if (field) field.paste(text);
  else if (screen.view.getState().dialog === 'sources') pasteQuery(screen, text);
}
