import { sanitizeLine } from '../text/sanitize.ts';
import { isBasicConsole, wrapForGnuScreen } from './clipboard.ts';
import { detectMultiplexer, isInMultiplexer } from './multiplexer.ts';
import type { EnvironmentVariables } from './theme.ts';

/** Terminals differ in which of these escape sequences they support for desktop notifications. */
export type NotificationProtocol = 'osc9' | 'osc777' | 'osc99';

const osc777TermPattern = /^(?:foot|wezterm|xterm-ghostty)/;

/**
 * Returns null unless the terminal is known to show the notification. A multiplexer may drop it. Variables such as
 * KITTY_WINDOW_ID and KONSOLE_VERSION prove nothing, because any terminal that is started from there inherits them.
 */
export function detectNotificationProtocol(environment: EnvironmentVariables): NotificationProtocol | null {
  const { TERM = '', TERM_PROGRAM, LC_TERMINAL } = environment;
  if (isInMultiplexer(environment)) return null;
  if (TERM === 'xterm-kitty') return 'osc99';
  if (osc777TermPattern.test(TERM) || TERM_PROGRAM === 'WezTerm') return 'osc777';
  // SSH usually passes on LC_TERMINAL, but not TERM_PROGRAM.
  const isIterm = TERM_PROGRAM ? TERM_PROGRAM === 'iTerm.app' : LC_TERMINAL === 'iTerm2';
  return isIterm ? 'osc9' : null;
}

/** `text` must not start with a number, because some terminals give OSC 9 another meaning then. */
function buildProtocolSequence(protocol: NotificationProtocol, text: string, isTest: boolean): string {
  switch (protocol) {
    case 'osc9':
      return `\x1b]9;${text}\x07`;
    case 'osc777':
      // Semicolons separate the fields of this sequence.
      return `\x1b]777;notify;talos-tui;${text.replaceAll(';', ',')}\x07`;
    case 'osc99':
      // The notification replaces the previous one. Only a test is shown while the window has the focus.
      return `\x1b]99;i=talos-tui:o=${isTest ? 'always' : 'unfocused'};${text}\x07`;
  }
}

/** If `allow-passthrough` is on, tmux forwards the wrapped sequence. Each ESC in it must be doubled. */
const wrapForTmux = (sequence: string): string => `\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;

/** Returns null if the terminal certainly cannot show desktop notifications. */
export function buildNotificationSequence(
  text: string,
  protocol: NotificationProtocol,
  environment: EnvironmentVariables,
  isTest = false,
): string | null {
  if (isBasicConsole(environment.TERM ?? '')) return null;
  const sequence = buildProtocolSequence(protocol, sanitizeLine(text), isTest);
  const multiplexer = detectMultiplexer(environment);
  if (multiplexer === 'tmux') return wrapForTmux(sequence);
  return multiplexer === 'screen' ? wrapForGnuScreen(sequence) : sequence;
}
