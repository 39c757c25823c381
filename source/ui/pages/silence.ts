import type { SilenceQuestion } from '../core/page-states.ts';

/** A question accepts keys only after this time without any key press. */
const silenceMs = 400;

/** A page that asks questions. */
export interface AskingPage {
  /** Ticket of the visible question; null if there is none or another page covers it. */
  question(): number | null;
  /** The question as stored in the view. */
  asked(): SilenceQuestion;
  /**
   * True if the open field no longer has a purpose.
   * @param question - the visible one
   */
  isTypedForNothing(question: number | null): boolean;
  /** Whether this page gets the keys now. */
  isHere(): boolean;
  change(asked: SilenceQuestion): void;
  /** Discards the typed text and says why. */
  dropField(): void;
  /** The question accepts keys now. Opens its field, so that no letter acts as another key. */
  openField(): void;
}

/** Protects the questions of one page from keys that were typed before they appeared. */
interface Silence {
  /** Call it after every change of the view or the question. */
  settle(): void;
  /** True if this key must be dropped. Each dropped key restarts the waiting time. */
  drops(): boolean;
}

export function createSilence(page: AskingPage, later: (ms: number, callback: () => void) => () => void): Silence {
  let cancel = (): void => {};

  function hold(): void {
    cancel();
    cancel = later(silenceMs, () => {
      page.change({ ...page.asked(), isHeld: false });
      if (page.asked().question !== null) page.openField();
    });
  }

  /** If the question of an open field is gone, discards its text and drops the next keys. */
  function update(): void {
    const question = page.question();
    const before = page.asked();
    const isOver = page.isTypedForNothing(question);
    const isNew = question !== null && question !== before.question;
    if (isNew || isOver) hold();
    else if (question === null && before.question !== null) cancel();
    const isHeld = isNew || isOver || (before.isHeld && question === before.question);
    if (isOver) page.dropField();
    if (question !== before.question || isHeld !== before.isHeld) page.change({ question, isHeld });
  }

  let isSettling = false;
  return {
    settle() {
      // Its own changes to the page also end up here.
      if (isSettling) return;
      isSettling = true;
      try {
        update();
      } finally {
        isSettling = false;
      }
    },
    drops: () => {
      if (!page.isHere() || !page.asked().isHeld) return false;
      hold();
      return true;
    },
  };
}
