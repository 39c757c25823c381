import { sanitizeLine } from '../text/sanitize.ts';
import { isConsole, throughScreen } from './clipboard.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The escape sequences by which a terminal shows a desktop notification. No terminal knows all. */
type Protocol = 'osc9' | 'osc777' | 'osc99';

/**
 * Most terminals know OSC 777. kitty shows OSC 99 only while its window has no focus; iTerm2 and Zed know OSC 9 alone. tmux and
 * ssh hide the terminal in TERM, but not in all other variables.
 */
function protocolOf(environment: Environment): Protocol {
  const { TERM, KITTY_WINDOW_ID, TERM_PROGRAM = '', LC_TERMINAL, ITERM_SESSION_ID, ZED_TERM } = environment;
  if (TERM === 'xterm-kitty' || KITTY_WINDOW_ID) return 'osc99';
  const isOsc9 = /^(?:iTerm|zed)/i.test(TERM_PROGRAM) || LC_TERMINAL === 'iTerm2';
  return isOsc9 || ITERM_SESSION_ID || ZED_TERM ? 'osc9' : 'osc777';
}

/** What the terminal gets. `text` must not start with a number: OSC 9 with one has another meaning in some terminals. */
function sequenceOf(protocol: Protocol, text: string): string {
  switch (protocol) {
    case 'osc9':
      return `\x1b]9;${text}\x07`;
    case 'osc777':
      // Its fields are separated by semicolons.
      return `\x1b]777;notify;talos-tui;${text.replaceAll(';', ',')}\x07`;
    case 'osc99':
      // It replaces the one before, and is only shown while the window has no focus.
      return `\x1b]99;i=talos-tui:o=unfocused;${text}\x07`;
  }
}

/** tmux hands on what is in this envelope, with each ESC doubled, if its `allow-passthrough` is on. */
const throughTmux = (sequence: string): string => `\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;

/** The bytes that have the terminal show a desktop notification; null if it certainly cannot. */
export function notificationSequence(text: string, wanted: Protocol | 'auto', environment: Environment): string | null {
  const { TERM = '', TMUX, STY } = environment;
  if (isConsole(TERM)) return null;
  const sequence = sequenceOf(wanted === 'auto' ? protocolOf(environment) : wanted, sanitizeLine(text));
  if (TMUX || TERM.startsWith('tmux')) return throughTmux(sequence);
  return STY || TERM.startsWith('screen') ? throughScreen(sequence) : sequence;
}
