import { plainWidth } from '../../text/plain.ts';
import { type Style, sgrBetween, withSgr } from './line.ts';

/** One line of a text in its row. */
export interface PlacedText {
  readonly x: number;
  /** With its SGR sequences. */
  readonly styled: string;
  /** The columns in which it can be seen; half-open. */
  readonly clip: { readonly x1: number; readonly x2: number };
}

function write(glyphs: string[], styles: Style[], { x, styled, clip }: PlacedText): void {
  const [from, to] = [Math.max(0, clip.x1), clip.x2];
  let style: Style = '';
  let column = x;
  for (let at = 0; at < styled.length && column < to; at++) {
    const glyph = styled[at] as string;
    if (glyph === '\x1b') {
      const end = styled.indexOf('m', at);
      style = withSgr(style, styled.slice(at + 2, end));
      at = end;
      continue;
    }
    if (column >= from) {
      glyphs[column] = glyph;
      styles[column] = style;
    }
    column++;
  }
}

/**
 * Puts texts into a row, later ones over earlier ones. Ink makes several objects for each character to do this.
 *
 * @returns null unless every character takes one column
 */
export function plainRow(texts: readonly PlacedText[], width: number): string | null {
  if (texts.some(({ styled }) => plainWidth(styled) === null)) return null;
  const glyphs = new Array<string>(width).fill(' ');
  const styles = new Array<Style>(width).fill('');
  for (const text of texts) write(glyphs, styles, text);
  let style: Style = '';
  for (let column = 0; column < styles.length; column++) {
    const next = styles[column] ?? style;
    if (next !== style) glyphs[column] = sgrBetween(style, next) + glyphs[column];
    style = next;
  }
  glyphs.push(sgrBetween(style, ''));
  return glyphs.join('').trimEnd();
}
