import { sanitizeLine } from '../text/sanitize.ts';
import { isBasicConsole, wrapForGnuScreen } from './clipboard.ts';
import { detectMultiplexer } from './multiplexer.ts';
import type { EnvironmentVariables } from './theme.ts';

/** Terminals differ in which of these escape sequences they support for desktop notifications. */
type NotificationProtocol = 'osc9' | 'osc777' | 'osc99';

/**
 * Most terminals support OSC 777, but iTerm2 and Zed only OSC 9. kitty's OSC 99 can be limited to an unfocused window.
 * Other variables are checked too, because tmux and ssh hide the terminal in TERM.
 */
function detectProtocol(environment: EnvironmentVariables): NotificationProtocol {
  const { TERM, KITTY_WINDOW_ID, TERM_PROGRAM = '', LC_TERMINAL, ITERM_SESSION_ID, ZED_TERM } = environment;
  if (TERM === 'xterm-kitty' || KITTY_WINDOW_ID) return 'osc99';
  const isOsc9 = /^(?:iTerm|zed)/i.test(TERM_PROGRAM) || LC_TERMINAL === 'iTerm2';
  return isOsc9 || ITERM_SESSION_ID || ZED_TERM ? 'osc9' : 'osc777';
}

/** `text` must not start with a number, because some terminals give OSC 9 another meaning then. */
function buildProtocolSequence(protocol: NotificationProtocol, text: string): string {
  switch (protocol) {
    case 'osc9':
      return `\x1b]9;${text}\x07`;
    case 'osc777':
      // Semicolons separate the fields of this sequence.
      return `\x1b]777;notify;talos-tui;${text.replaceAll(';', ',')}\x07`;
    case 'osc99':
      // The notification replaces the previous one and is only shown while the window is unfocused.
      return `\x1b]99;i=talos-tui:o=unfocused;${text}\x07`;
  }
}

/** If `allow-passthrough` is on, tmux forwards the wrapped sequence. Each ESC in it must be doubled. */
const wrapForTmux = (sequence: string): string => `\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;

const modernTermPattern = /^(?:xterm|foot|alacritty|wezterm|ghostty|konsole|rxvt-unicode|vte|contour)/;

/** tmux drops a sequence unless its user lets it pass. GNU screen passes it on, to a terminal that we cannot see. */
function ignoresUnknownSequences(environment: EnvironmentVariables): boolean {
  const multiplexer = detectMultiplexer(environment);
  return multiplexer === 'tmux' || (multiplexer !== 'screen' && modernTermPattern.test(environment.TERM ?? ''));
}

/** Returns null if the terminal certainly cannot show desktop notifications, or by `default` if it might print them. */
export function buildNotificationSequence(
  text: string,
  requested: NotificationProtocol | 'auto' | 'default',
  environment: EnvironmentVariables,
): string | null {
  if (isBasicConsole(environment.TERM ?? '')) return null;
  if (requested === 'default' && !ignoresUnknownSequences(environment)) return null;
  const sequence = buildProtocolSequence(
    requested === 'auto' || requested === 'default' ? detectProtocol(environment) : requested,
    sanitizeLine(text),
  );
  const multiplexer = detectMultiplexer(environment);
  if (multiplexer === 'tmux') return wrapForTmux(sequence);
  return multiplexer === 'screen' ? wrapForGnuScreen(sequence) : sequence;
}
