/** Each query ends with a status request. Once the terminal has responded to that, no other response is pending. */
export interface Questions {
  /** Returns the query to write once the program reads its input. It may be empty. */
  atStart(): string;
  /** Returns the query to write after a paint. It is usually empty. */
  next(): string;
  /** Returns the query to write after turning other reports off. Its response shows that none is in flight. */
  last(): string;
  /** Records that the terminal has reported its status. */
  answered(): void;
  areOpen(): boolean;
  /** Returns how long the terminal took to respond, or 0 while that is unknown. */
  roundTripMs(): number;
  /** Stops querying until `resume`. Resolves when the last response has arrived or timed out. */
  fallSilent(): Promise<void>;
  resume(): void;
}

/** Every terminal since the VT100 responds to this device status request. */
const status = '\x1b[5n';

/** This is DECRQM. In the response, 0 means that the mode is unknown and 4 that it is permanently off. */
const synchronizedMode = '\x1b[?2026$p';

/** This is OSC 11. The status query sent after it reveals whether the terminal ignored it. */
export const backgroundQuestion = '\x1b]11;?\x1b\\';

/** Consoles print an unknown DECRQM as text. tmux and GNU screen gain nothing, as they redraw by themselves. */
const withoutModes = /^(?:$|linux|vt\d|ansi|screen|tmux)/;

/** Old consoles print an unknown OSC sequence as text. */
const withoutColourReports = /^(?:$|linux|vt\d|ansi)/;

const betweenQuestions = 5000;
const unanswered = 60_000;

const patience = 1000;

/** A terminal that has responded before will do so again, however far away it is, so it gets more time. */
const trustingPatience = 3000;

export function createQuestions(environment: Readonly<Record<string, string | undefined>>): Questions {
  const now = () => performance.now();
  // macOS Terminal prints the last letter of DECRQM (neovim/neovim#28453).
  const printsModes = environment.TERM_PROGRAM === 'Apple_Terminal' || withoutModes.test(environment.TERM ?? '');
  const asksModes = !environment.TMUX && !printsModes;
  let sentAt = Number.NEGATIVE_INFINITY;
  let open = 0;
  let hasQueriedModes = false;
  /** The first response is not timed, because the program may be busy when it arrives. */
  let isMeasured = true;
  let isSilent = false;
  let hasAnswered = false;
  let onResponse = () => {};
  /** The last two are retained, because a single slow one may only mean that this program was busy. */
  let roundTrips: readonly number[] = [];

  const recordQuery = (measured: boolean): void => {
    sentAt = now();
    open++;
    isMeasured = measured;
  };

  return {
    atStart() {
      if (withoutColourReports.test(environment.TERM ?? '')) return '';
      recordQuery(false);
      return backgroundQuestion + status;
    },
    next() {
      if (isSilent || now() - sentAt < (open > 0 ? unanswered : betweenQuestions)) return '';
      open = 0;
      recordQuery(true);
      const isFirst = !hasQueriedModes;
      hasQueriedModes = true;
      return isFirst && asksModes ? synchronizedMode + status : status;
    },
    last() {
      recordQuery(false);
      return status;
    },
    answered() {
      if (open === 0) return;
      open--;
      hasAnswered = true;
      if (isMeasured) roundTrips = [...roundTrips.slice(-1), now() - sentAt];
      else sentAt = Number.NEGATIVE_INFINITY;
      if (open === 0) onResponse();
    },
    areOpen: () => open > 0,
    roundTripMs: () => (roundTrips.length === 0 ? 0 : Math.min(...roundTrips)),
    fallSilent() {
      isSilent = true;
      const leftMs = sentAt + (hasAnswered ? trustingPatience : patience) - now();
      if (open === 0 || leftMs <= 0) return Promise.resolve();
      return new Promise((resolve) => {
        const timer = setTimeout(resolve, leftMs);
        onResponse = () => {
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
