import { sanitizeLine } from '../text/sanitize.ts';
import { detectMultiplexer } from './multiplexer.ts';

interface ClipboardSequence {
  /** Null if copying is not possible, in which case `note` gives the reason. */
  readonly sequence: string | null;
  /** The end of a message like "copied 3 lines …", or the reason for a failure. Terminals never confirm a copy. */
  readonly note: string;
}

/** This limits the base64 text. Terminals silently drop a sequence that is too long (hterm: 100,000 bytes). */
const maxPayloadBytes = 74_994;
export const maxClipboardKilobytes = Math.floor(((maxPayloadBytes / 4) * 3) / 1000);

/**
 * GNU screen limits a DCS string to 768 bytes since 4.2.1 (2014), and to 512 or 256 before, and prints the excess as
 * text. The oldest limit works everywhere and costs only four bytes per chunk.
 */
const screenChunkBytes = 252;

/** This matches the Linux console and serial consoles (systemd sets vt220 for those). */
const consoleTermPattern = /^(?:dumb|linux|vt\d+)(?:-|$)/;

/** Consoles have no clipboard or notifications, and some print unknown sequences as text. */
export const isBasicConsole = (terminal: string): boolean => terminal === '' || consoleTermPattern.test(terminal);

/**
 * Builds an OSC 52 sequence ("Manipulate Selection Data" in xterm's ctlseqs) for selection `c`, the clipboard. It works
 * over SSH because the terminal handles it, but many terminals must be configured to allow it.
 */
export function buildClipboardSequence(
  text: string,
  environment: Readonly<Record<string, string | undefined>>,
): ClipboardSequence {
  const terminal = environment.TERM ?? '';
  if (isBasicConsole(terminal)) {
    return { sequence: null, note: `this terminal has no clipboard (TERM=${sanitizeLine(terminal)})` };
  }
  if (environment.TERM_PROGRAM === 'Apple_Terminal')
    return { sequence: null, note: 'Terminal.app does not support OSC 52' };
  const payload = Buffer.from(text).toString('base64');
  if (payload.length > maxPayloadBytes) {
    return { sequence: null, note: `too long for the clipboard of a terminal (over ${maxClipboardKilobytes} kB)` };
  }
  const sequence = `\x1b]52;c;${payload}\x07`;
  const multiplexer = detectMultiplexer(environment);
  if (multiplexer === 'tmux') {
    return { sequence, note: 'to tmux, which needs `set -g set-clipboard on`' };
  }
  if (multiplexer === 'screen') {
    return { sequence: wrapForGnuScreen(sequence), note: 'through GNU screen, if the terminal allows it' };
  }
  return { sequence, note: 'if the terminal allows it' };
}

/** GNU screen passes everything between DCS and ST through unchanged. */
export function wrapForGnuScreen(sequence: string): string {
  const chunks = sequence.match(new RegExp(`[\\s\\S]{1,${screenChunkBytes}}`, 'g')) ?? [];
  return chunks.map((chunk) => `\x1bP${chunk}\x1b\\`).join('');
}
