import { sanitizeLine } from '../text/sanitize.ts';

/** The sequence that puts a text into the terminal's clipboard. */
interface ClipboardSequence {
  /** null: not possible; `note` says why. */
  readonly sequence: string | null;
  /** Where it went, after "copied 3 lines"; or why it cannot. A terminal never confirms it. */
  readonly note: string;
}

/** In bytes of base64. Terminals limit the length of a sequence (hterm: 100,000), and drop a longer one silently. */
const longestPayload = 74_994;

/**
 * Bytes of a string between DCS and its end in GNU screen: 768 since 4.2.1 (2014), 512 and 256 before. What is over
 * it lands on the screen as text. The oldest limit costs four bytes in 252, and holds for all.
 */
const screenPiece = 252;

/** Consoles: the Linux one, serial ones (systemd's are a vt220). */
const consoles = /^(?:dumb|linux|vt\d+)(?:-|$)/;

/** Whether this value of TERM is a console: it has no clipboard and no notifications, and some print what they do not know. */
export const isConsole = (terminal: string): boolean => terminal === '' || consoles.test(terminal);

/**
 * OSC 52, "Manipulate Selection Data" of xterm's control sequences (ctlseqs), for the selection `c`: the clipboard.
 * Works over SSH, for it is the terminal that takes it; many take it only when their settings allow it.
 */
export function clipboardSequence(
  text: string,
  environment: Readonly<Record<string, string | undefined>>,
): ClipboardSequence {
  const terminal = environment.TERM ?? '';
  if (isConsole(terminal)) {
    return { sequence: null, note: `this terminal has no clipboard (TERM=${sanitizeLine(terminal)})` };
  }
  const payload = Buffer.from(text).toString('base64');
  if (payload.length > longestPayload) {
    const limit = Math.floor(((longestPayload / 4) * 3) / 1000);
    return { sequence: null, note: `too long for the clipboard of a terminal (over ${limit} kB)` };
  }
  const sequence = `\x1b]52;c;${payload}\x07`;
  if (environment.TMUX || terminal.startsWith('tmux')) {
    return { sequence, note: 'to tmux, which needs `set -g set-clipboard on`' };
  }
  if (environment.STY || terminal.startsWith('screen')) {
    // Over SSH, tmux can look the same. It drops a long wrapped copy, and GNU screen prints a long plain one.
    const hint = environment.STY ? '' : ' (in tmux, set TERM=tmux-256color)';
    return { sequence: throughScreen(sequence), note: `to the clipboard, through GNU screen${hint}` };
  }
  return { sequence, note: 'to the clipboard' };
}

/** GNU screen hands on, byte by byte, what stands between DCS and ST. */
export function throughScreen(sequence: string): string {
  const pieces = sequence.match(new RegExp(`[\\s\\S]{1,${screenPiece}}`, 'g')) ?? [];
  return pieces.map((piece) => `\x1bP${piece}\x1b\\`).join('');
}
