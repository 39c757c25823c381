import type { PageName } from '../core/page-names.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { clearFieldWithError, closePageField } from './commands.ts';
import type { FieldDefinition } from './page.ts';

export interface ConfirmPrompt {
  /** The user must type exactly this text. If it is a list, any one of its entries is accepted. */
  readonly word: string | readonly string[];
  /** The purpose starts with a verb and names what is lost, e.g. "wipe its disk". */
  readonly purpose: string;
}

interface ConfirmOptions extends Partial<Pick<FieldDefinition, 'cancelled' | 'hint' | 'isUndoable' | 'label'>> {
  /** Returns null if there is nothing left to confirm. */
  ask(screen: Screen, field: PageField): ConfirmPrompt | null;
  /** This runs after the field has closed. If it returns a string, the field reopens with that error. */
  confirmed(screen: Screen, field: PageField): unknown;
}

/** At most this many accepted words fit in the field's label. */
const maxListedWords = 3;

export function describeWhatToType({ word, purpose }: ConfirmPrompt): string {
  const words = [word].flat();
  return `${words.length > maxListedWords ? 'the node’s name' : words.join(' or ')} to ${purpose}`;
}

export const formatOpenFieldHint = (prompt: ConfirmPrompt): string =>
  `Press Enter, then type ${describeWhatToType(prompt)}.`;

const nothingToConfirmText = 'nothing to confirm any more';

/** The field accepts only the exact text. It ignores pasted text, and ignores Enter if it arrives with other keys. */
export function defineConfirmField(page: PageName, { ask, confirmed, ...rest }: ConfirmOptions): FieldDefinition {
  return {
    label(screen, field) {
      const prompt = ask(screen, field);
      return prompt ? ` Type ${describeWhatToType(prompt)}:` : ` ${nothingToConfirmText}`;
    },
    // A nonzero ticket means that a prompt opened the field. Esc then closes the field but leaves the prompt pending.
    hint: ({ ticket }) => (ticket === 0 ? 'Esc cancels' : 'Esc: not now'),
    submit(screen, field) {
      const prompt = ask(screen, field);
      const { text } = field.state;
      if (prompt && ![prompt.word].flat().includes(text)) {
        clearFieldWithError(screen, page, field, text ? `${JSON.stringify(text)} does not match` : 'nothing typed');
        return;
      }
      // The field is closed first because confirming ends the prompt.
      closePageField(screen, page);
      const problem = prompt ? confirmed(screen, field) : screen.showNote(nothingToConfirmText);
      if (typeof problem === 'string') clearFieldWithError(screen, page, field, problem);
    },
    confirms: () => true,
    ...rest,
  };
}
