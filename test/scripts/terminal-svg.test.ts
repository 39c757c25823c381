import { describe, expect, it } from 'vitest';
import { animatedSvg, terminalSvg } from '../../scripts/terminal-svg.ts';
import type { Cell } from '../helpers/screen.ts';

const plain: Cell = { text: '', inverse: false, bold: false, dim: false, foreground: null, background: null };

const cells = (text: string, style: Partial<Cell> = {}): readonly Cell[] =>
  [...text].map((character) => ({ ...plain, ...style, text: character }));

/** What is drawn for one row. */
const drawn = (...parts: readonly (readonly Cell[])[]): readonly string[] =>
  terminalSvg([parts.flat()], '').match(/<text.*?<\/text>|<path.*?\/>/g) ?? [];

describe('terminalSvg', () => {
  it('has room for the longest row, and draws no empty rows', () => {
    const svg = terminalSvg([cells('1234567890'), [plain, ...cells(' ')], cells('1')], '');
    expect(svg).toMatch(/^<svg [^>]*width="114" height="84"/);
    expect(svg.match(/translate\(0 \d+\)/g)).toEqual(['translate(0 0)', 'translate(0 40)']);
  });

  it('keeps each group of words and each symbol in its column', () => {
    expect(drawn(cells('● not ready  v1'))).toEqual([
      '<text x="0" y="15">●</text>',
      '<text x="18" y="15" textLength="81">not ready</text>',
      '<text x="117" y="15" textLength="18">v1</text>',
    ]);
  });

  it('draws graphs and rules as boxes that fill their cells', () => {
    expect(drawn(cells('⡀ ⢀a─b'))).toEqual([
      '<path shape-rendering="crispEdges" d="M1 16h3v3h-3zM23.5 16h3v3h-3z"/>',
      '<path d="M36 10h9v1h-9z"/>',
      '<text x="27" y="15">a</text>',
      '<text x="45" y="15">b</text>',
    ]);
  });

  it('supports 256 colours, bold and dim', () => {
    const styles = [{ foreground: 1 }, { foreground: 111, bold: true }, { foreground: 248 }, { dim: true }];
    expect(drawn(...styles.map((style) => cells('a', style)))).toEqual([
      '<text x="0" y="15" fill="#f07178">a</text>',
      '<text x="9" y="15" fill="#87afff" font-weight="bold">a</text>',
      '<text x="18" y="15" fill="#a8a8a8">a</text>',
      '<text x="27" y="15" fill-opacity="0.6">a</text>',
    ]);
  });

  it('fills backgrounds and inverse cells, spaces included', () => {
    expect(drawn(cells('  ', { background: 237 }), cells('x', { inverse: true, foreground: 2 }))).toEqual([
      '<path fill="#3a3a3a" shape-rendering="crispEdges" d="M0 0h18v20h-18z"/>',
      '<path fill="#8fd18a" shape-rendering="crispEdges" d="M18 0h9v20h-9z"/>',
      '<text x="18" y="15" fill="#15181e">x</text>',
    ]);
  });

  it('escapes the text and the title', () => {
    const svg = terminalSvg([cells('<a & b>')], '<script>');
    expect(svg).toContain('>&lt;a &amp; b&gt;</text>');
    expect(svg).toContain('<title>&lt;script&gt;</title>');
  });
});

describe('animatedSvg', () => {
  const svg = animatedSvg(
    [
      { rows: [cells('stays'), cells('scrolls')], caption: 'a & b', seconds: 1 },
      { rows: [cells('scrolls'), cells('stays')], caption: 'a & b', seconds: 3 },
    ],
    '',
  );

  it('stores a row once, wherever it appears', () => {
    expect(svg.match(/[^>]+(?=<\/text>)/g)).toEqual(['stays', 'scrolls', 'a &amp; b']);
    expect(svg.match(/<use /g)).toHaveLength(6);
  });

  it('shows each frame for its duration', () => {
    expect(svg).toContain('<g transform="translate(0 108)">');
    expect(svg).toContain('{0%{transform:translateY(0px)}25%{transform:translateY(-108px)}to{');
    expect(svg).toContain('animation:play 4s step-end infinite');
  });
});
