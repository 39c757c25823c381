/** Queries to the terminal. Each ends with one for its status: once that is answered, no other answer is on its way. */
export interface Questions {
  /** To be written once the program reads its input; may be empty. */
  atStart(): string;
  /** To be written behind a paint; mostly empty. */
  next(): string;
  /** To be written behind what ends other reports, to know when none of them is on its way. */
  last(): string;
  /** The terminal has reported its status. */
  answered(): void;
  /** Whether an answer may still come. */
  areOpen(): boolean;
  /** How long the terminal took to answer, in ms; 0 while it is not known. */
  roundTripMs(): number;
  /** Asks nothing until `resume`. Resolves when the last question is answered, or no answer is to be expected. */
  fallSilent(): Promise<void>;
  resume(): void;
}

/** Device status report: every terminal since the VT100 answers it. */
const status = '\x1b[5n';

/** DECRQM, request mode: 0 in the answer means that it is not known, 4 that it never is set. */
const synchronizedMode = '\x1b[?2026$p';

/** OSC 11: the background colour. The status behind it shows when no answer comes any more. */
export const backgroundQuestion = '\x1b]11;?\x1b\\';

/** Consoles print what they do not know of DECRQM. tmux and GNU screen gain nothing: they draw again by themselves. */
const withoutModes = /^(?:$|linux|vt\d|ansi|screen|tmux)/;

/** Old consoles print what they do not know of OSC. */
const withoutColourReports = /^(?:$|linux|vt\d|ansi)/;

/** In ms. */
const betweenQuestions = 5000;
const unanswered = 60_000;

/** An answer that takes longer does not come any more. In ms. */
const patience = 1000;

/** The same for a terminal that has answered before: it does so again, however far away it is. */
const trustingPatience = 3000;

export function createQuestions(environment: Readonly<Record<string, string | undefined>>): Questions {
  const now = () => performance.now();
  // macOS Terminal prints the last letter of DECRQM (neovim/neovim#28453).
  const printsModes = environment.TERM_PROGRAM === 'Apple_Terminal' || withoutModes.test(environment.TERM ?? '');
  const asksModes = !environment.TMUX && !printsModes;
  let askedAt = Number.NEGATIVE_INFINITY;
  /** How many are not answered yet. */
  let open = 0;
  let hasAskedModes = false;
  /** The program may be busy when the first answer arrives: its time says nothing about the terminal. */
  let isMeasured = true;
  let isSilent = false;
  let hasAnswered = false;
  let onAnswer = () => {};
  /** The last two: one that took long may have met a busy moment of ours. */
  let roundTrips: readonly number[] = [];

  const ask = (measured: boolean): void => {
    askedAt = now();
    open++;
    isMeasured = measured;
  };

  return {
    atStart() {
      if (withoutColourReports.test(environment.TERM ?? '')) return '';
      ask(false);
      return backgroundQuestion + status;
    },
    next() {
      if (isSilent || now() - askedAt < (open > 0 ? unanswered : betweenQuestions)) return '';
      open = 0;
      ask(true);
      const isFirst = !hasAskedModes;
      hasAskedModes = true;
      return isFirst && asksModes ? synchronizedMode + status : status;
    },
    last() {
      ask(false);
      return status;
    },
    answered() {
      if (open === 0) return;
      open--;
      hasAnswered = true;
      if (isMeasured) roundTrips = [...roundTrips.slice(-1), now() - askedAt];
      else askedAt = Number.NEGATIVE_INFINITY;
      if (open === 0) onAnswer();
    },
    areOpen: () => open > 0,
    roundTripMs: () => (roundTrips.length === 0 ? 0 : Math.min(...roundTrips)),
    fallSilent() {
      isSilent = true;
      const leftMs = askedAt + (hasAnswered ? trustingPatience : patience) - now();
      if (open === 0 || leftMs <= 0) return Promise.resolve();
      return new Promise((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        onAnswer = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    },
    resume() {
      isSilent = false;
    },
  };
}
