import type { PageName } from '../core/page-names.ts';
import type { PageField } from '../core/page-states.ts';
import type { Screen } from '../core/screen.ts';
import { closePageField, refuseField } from './commands.ts';
import type { FieldDefinition } from './page.ts';

/** What to type, and what happens then. */
export interface ConfirmQuestion {
  /** The exact text; with several, any one of them. */
  readonly word: string | readonly string[];
  /** Starts with a verb and names what is lost, e.g. "wipe its disk". */
  readonly purpose: string;
}

interface ConfirmOptions extends Partial<Pick<FieldDefinition, 'cancelled' | 'hint' | 'isUndoable'>> {
  /** null if there is nothing to confirm any more. */
  ask(screen: Screen, field: PageField): ConfirmQuestion | null;
  /** Runs with the field closed. If it returns a text, the field opens again with that problem. */
  confirmed(screen: Screen, field: PageField): unknown;
}

/** At most this many words fit before the field. */
const mostNamed = 3;

function whatToType({ word, purpose }: ConfirmQuestion): string {
  const words = [word].flat();
  return `${words.length > mostNamed ? 'the node’s name' : words.join(' or ')} to ${purpose}`;
}

/**
 * The line above the field, e.g. "Confirm below. To skip, press Esc first."
 * @param instead - what else the user can do; the footer names those keys once the field is closed
 */
export function confirmHint(asked: ConfirmQuestion, isOpen: boolean, instead: string): string {
  return isOpen ? `Confirm below. To ${instead}, press Esc first.` : `Press Enter, then type ${whatToType(asked)}.`;
}

const over = 'nothing to confirm any more';

/** The field of every typed confirmation. It takes only the exact text, no paste, and Enter only on its own. */
export function confirmField(page: PageName, { ask, confirmed, ...rest }: ConfirmOptions): FieldDefinition {
  return {
    label(screen, field) {
      const asked = ask(screen, field);
      return asked ? ` Type ${whatToType(asked)}:` : ` ${over}`;
    },
    // A question that opened the field is still there after Esc.
    hint: ({ ticket }) => (ticket === 0 ? 'Esc cancels' : 'Esc: other keys'),
    submit(screen, field) {
      const asked = ask(screen, field);
      const { text } = field.state;
      if (asked && ![asked.word].flat().includes(text)) {
        refuseField(screen, page, field, text ? `${JSON.stringify(text)} does not match` : 'nothing typed');
        return;
      }
      // Closed first, because confirming ends the question.
      closePageField(screen, page);
      const problem = asked ? confirmed(screen, field) : screen.tell(over);
      if (typeof problem === 'string') refuseField(screen, page, field, problem);
    },
    confirms: () => true,
    ...rest,
  };
}
