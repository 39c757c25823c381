/**
 * These characters (ASCII, Latin letters, punctuation, arrows, lines, shapes and Braille) always take one column and
 * never combine with their neighbours.
 */
const singleWidthTextPattern =
  /^[ -~\u00a1-\u00ac\u00ae-\u02ff\u2010-\u2027\u2039\u203a\u2190-\u21ff\u2212\u2264\u2265\u2500-\u25fc\u2713-\u2718\u2800-\u28ff]*$/;
const sgrPattern = /\u001b\[[\d;]*m/g;

export function isSingleWidthText(text: string): boolean {
  return singleWidthTextPattern.test(text);
}

/**
 * A fast path for string-width, with the same options. The text may contain colour sequences. Returns null if the full
 * algorithm is needed.
 */
export function tryMeasureWidth(
  text: string,
  options: { readonly ambiguousIsNarrow?: boolean; readonly countAnsiEscapeCodes?: boolean } = {},
): number | null {
  if (options.ambiguousIsNarrow === false) return null;
  const isColoured = text.includes('\u001b') && !options.countAnsiEscapeCodes;
  const visible = isColoured ? text.replace(sgrPattern, '') : text;
  return isSingleWidthText(visible) ? visible.length : null;
}
