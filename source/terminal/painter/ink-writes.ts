/** The kind of a single write by Ink. */
export type InkWrite =
  /** This is a whole frame. Its rows are text with SGR sequences. */
  | { readonly kind: 'frame'; readonly rows: readonly string[] }
  /** This only matters to Ink's own way of painting, and is dropped. */
  | { readonly kind: 'needless' }
  /** This toggles the cursor or bracketed paste, and leaves the screen's content unchanged. */
  | { readonly kind: 'mode' }
  /** This enters the alternate screen. */
  | { readonly kind: 'enter' }
  /** This leaves the alternate screen. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'other' };

/** Before each frame, Ink erases either the previous frame, from the bottom row up, or the whole screen. */
const erased = /^(?:(?:\x1b\[2K(?:\x1b\[1A)?)+\x1b\[G|\x1b\[1;1H\x1b\[J)/;

const synchronizedMarks = ['\x1b[?2026h', '\x1b[?2026l'];
export const entering = '\x1b[?1049h';
export const hideCursor = '\x1b[?25l';
export const showCursor = '\x1b[?25h';
export const leaving = '\x1b[?1049l';
const mode = /^\x1b\[\?(?:25|2004)[hl]$/;
const notSgr = /\x1b(?!\[[\d;]*m)/;

/**
 * Ink 8 without `incrementalRendering` writes its frames whole (build/log-update.js, `createStandard`, and
 * `renderInteractiveFrame` of build/ink.js).
 */
export function readInkWrite(bytes: string): InkWrite {
  if (bytes === '' || synchronizedMarks.includes(bytes)) return { kind: 'needless' };
  if (bytes === entering) return { kind: 'enter' };
  if (bytes === leaving) return { kind: 'leave' };
  if (mode.test(bytes)) return { kind: 'mode' };
  const text = bytes.replace(erased, '');
  if (text === '') return { kind: 'needless' };
  return notSgr.test(text) ? { kind: 'other' } : { kind: 'frame', rows: text.split('\n') };
}
