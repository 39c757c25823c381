import { tryMeasureWidth } from '../../text/plain.ts';
import { applySgr, getSgrTransition, type SgrStyle } from './line.ts';

export interface PositionedText {
  readonly x: number;
  /** The text, including its SGR sequences. */
  readonly styled: string;
  /** The half-open range of columns in which the text is visible. */
  readonly clip: { readonly x1: number; readonly x2: number };
}

function writeTextToCells(glyphs: string[], styles: SgrStyle[], { x, styled, clip }: PositionedText): void {
  const from = Math.max(0, clip.x1);
  const to = clip.x2;
  let style: SgrStyle = '';
  let column = x;
  for (let at = 0; at < styled.length && column < to; at++) {
    const glyph = styled[at] as string;
    if (glyph === '\x1b') {
      const end = styled.indexOf('m', at);
      style = applySgr(style, styled.slice(at + 2, end));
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
 * Overlays texts in a row, later ones on top, without the several objects per character that Ink allocates. Returns
 * null unless every character is one column wide.
 */
export function renderPlainRow(texts: readonly PositionedText[], width: number): string | null {
  if (texts.some(({ styled }) => tryMeasureWidth(styled) === null)) return null;
  const glyphs = new Array<string>(width).fill(' ');
  const styles = new Array<SgrStyle>(width).fill('');
  for (const text of texts) writeTextToCells(glyphs, styles, text);
  let style: SgrStyle = '';
  for (let column = 0; column < styles.length; column++) {
    const next = styles[column] ?? style;
    if (next !== style) glyphs[column] = getSgrTransition(style, next) + glyphs[column];
    style = next;
  }
  glyphs.push(getSgrTransition(style, ''));
  return glyphs.join('').trimEnd();
}
