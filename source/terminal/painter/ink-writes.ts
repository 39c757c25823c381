export type InkWrite =
  /** A whole frame. Its rows are text with SGR sequences. */
  | { readonly kind: 'frame'; readonly rows: readonly string[] }
  /** This only matters to Ink's own way of painting, and is dropped. */
  | { readonly kind: 'needless' }
  /** This toggles the cursor or bracketed paste, and leaves the screen's content unchanged. */
  | { readonly kind: 'mode' }
  | { readonly kind: 'enter' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'other' };

/** Before each frame, Ink erases either the previous frame, from the bottom row up, or the whole screen. */
const erasePrefixPattern = /^(?:(?:\x1b\[2K(?:\x1b\[1A)?)+\x1b\[G|\x1b\[1;1H\x1b\[J)/;

const syncUpdateSequences = ['\x1b[?2026h', '\x1b[?2026l'];
export const enterAltScreenSequence = '\x1b[?1049h';
export const hideCursorSequence = '\x1b[?25l';
export const showCursorSequence = '\x1b[?25h';
export const leaveAltScreenSequence = '\x1b[?1049l';
const modeSwitchPattern = /^\x1b\[\?(?:25|2004)[hl]$/;
const nonSgrEscapePattern = /\x1b(?!\[[\d;]*m)/;

/**
 * Ink 8 without `incrementalRendering` writes its frames whole (build/log-update.js, `createStandard`, and
 * `renderInteractiveFrame` of build/ink.js).
 */
export function classifyInkWrite(bytes: string): InkWrite {
  if (bytes === '' || syncUpdateSequences.includes(bytes)) return { kind: 'needless' };
  if (bytes === enterAltScreenSequence) return { kind: 'enter' };
  if (bytes === leaveAltScreenSequence) return { kind: 'leave' };
  if (modeSwitchPattern.test(bytes)) return { kind: 'mode' };
  const text = bytes.replace(erasePrefixPattern, '');
  if (text === '') return { kind: 'needless' };
  return nonSgrEscapePattern.test(text) ? { kind: 'other' } : { kind: 'frame', rows: text.split('\n') };
}
