/**
 * ASCII, Latin letters, punctuation, arrows, lines, shapes and Braille: each of them takes one column and is a character of its
 * own, whatever is beside it.
 */
const plain =
  /^[ -~\u00a1-\u00ac\u00ae-\u02ff\u2010-\u2027\u2039\u203a\u2190-\u21ff\u2212\u2264\u2265\u2500-\u25fc\u2713-\u2718\u2800-\u28ff]*$/;
const colours = /\u001b\[[\d;]*m/g;

/** Whether the text has only such characters. */
export function isPlain(text: string): boolean {
  return plain.test(text);
}

/**
 * What string-width gives for a text, which may have colours; null if that takes a closer look.
 *
 * @param options - those of string-width
 */
export function plainWidth(
  text: string,
  options: { readonly ambiguousIsNarrow?: boolean; readonly countAnsiEscapeCodes?: boolean } = {},
): number | null {
  if (options.ambiguousIsNarrow === false) return null;
  const isColoured = text.includes('\u001b') && !options.countAnsiEscapeCodes;
  const visible = isColoured ? text.replace(colours, '') : text;
  return isPlain(visible) ? visible.length : null;
}
