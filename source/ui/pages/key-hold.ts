import type { PromptHoldState } from '../core/page-states.ts';

/** A prompt starts to accept keys only once no key has been pressed for this long. */
const typeAheadQuietMs = 400;

export interface PromptPageAdapter {
  /** Returns the ticket (ID) of the visible prompt, or null if there is no prompt or another page covers it. */
  question(): number | null;
  promptHold(): PromptHoldState;
  /** Returns true if the open field no longer has a purpose, given the ticket of the visible prompt. */
  isFieldObsolete(question: number | null): boolean;
  isHere(): boolean;
  change(asked: PromptHoldState): void;
  /** Discards the typed text and tells the user why. */
  dropField(): void;
  /** Opens the field as soon as the prompt accepts keys, so that typed letters do not act as shortcuts. */
  openField(): void;
}

/** Protects the prompts of one page from keys that were typed before the prompt appeared. */
interface TypeAheadGuard {
  /** Call this after every change to the view or the prompt. */
  settle(): void;
  /** Returns true if the current key must be dropped. Each dropped key restarts the waiting time. */
  drops(): boolean;
}

export function createTypeAheadGuard(
  page: PromptPageAdapter,
  later: (ms: number, callback: () => void) => () => void,
): TypeAheadGuard {
  let cancel = (): void => {};

  function hold(): void {
    cancel();
    cancel = later(typeAheadQuietMs, () => {
      page.change({ ...page.promptHold(), isHeld: false });
      if (page.promptHold().question !== null) page.openField();
    });
  }

  /** If an open field's prompt is gone, this discards the field's text and drops the next keys. */
  function update(): void {
    const question = page.question();
    const before = page.promptHold();
    const isFieldObsolete = page.isFieldObsolete(question);
    const isNew = question !== null && question !== before.question;
    if (isNew || isFieldObsolete) hold();
    else if (question === null && before.question !== null) cancel();
    const isHeld = isNew || isFieldObsolete || (before.isHeld && question === before.question);
    if (isFieldObsolete) page.dropField();
    if (question !== before.question || isHeld !== before.isHeld) page.change({ question, isHeld });
  }

  let isSettling = false;
  return {
    settle() {
      // `update` changes the page, which calls `settle` again. That nested call is ignored.
      if (isSettling) return;
      isSettling = true;
      try {
        update();
      } finally {
        isSettling = false;
      }
    },
    drops: () => {
      if (!page.isHere() || !page.promptHold().isHeld) return false;
      hold();
      return true;
    },
  };
}
