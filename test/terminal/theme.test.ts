import { describe, expect, it } from 'vitest';
import {
  type BackgroundBrightness,
  classifyBackgroundColour,
  guessBackgroundFromEnv,
  highContrastSelections,
  palettesByContrast,
  resolveTheme,
  selectionBackgrounds,
} from '../../source/terminal/theme.ts';

type Rgb = readonly number[];

const levels = [0, 95, 135, 175, 215, 255];

/** The 256 colours from 16: a cube of 6 × 6 × 6, then 24 greys. */
function rgbOf(number: number): Rgb {
  if (number >= 232) return Array(3).fill(8 + 10 * (number - 232));
  const at = number - 16;
  return [Math.floor(at / 36), Math.floor(at / 6) % 6, at % 6].map((step) => levels[step] ?? 0);
}

const rgbOfHex = (hex: string): Rgb => [1, 3, 5].map((at) => Number.parseInt(hex.slice(at, at + 2), 16));

/** Relative luminance and contrast as WCAG 2 defines them. */
function luminance(colour: Rgb): number {
  const [red = 0, green = 0, blue = 0] = colour.map((value) => {
    const part = value / 255;
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(one: Rgb, other: Rgb): number {
  const [dark = 0, light = 0] = [luminance(one), luminance(other)].sort((a, b) => a - b);
  return (light + 0.05) / (dark + 0.05);
}

/** Black and white, and the backgrounds of widespread colour schemes. */
const backgrounds: Readonly<Record<BackgroundBrightness, Readonly<Record<string, string>>>> = {
  dark: {
    black: '#000000',
    'VS Code': '#1e1e1e',
    'One Dark': '#282c34',
    Dracula: '#282a36',
    'Solarized Dark': '#002b36',
    Nord: '#2e3440',
    Monokai: '#272822',
    Ubuntu: '#300a24',
    'Gruvbox Dark': '#282828',
    'Catppuccin Mocha': '#1e1e2e',
  },
  light: {
    white: '#ffffff',
    'One Light': '#fafafa',
    'Solarized Light': '#fdf6e3',
    'Gruvbox Light': '#fbf1c7',
    'Catppuccin Latte': '#eff1f5',
    'light grey': '#eeeeee',
  },
};

const modes: readonly BackgroundBrightness[] = ['dark', 'light'];
const kinds = ['normal', 'high-contrast'] as const;
const cases = kinds.flatMap((kind) => modes.map((mode) => [kind, mode] as const));

/** The pairs that are harder to read than this, each with its ratio. */
function tooFaint(colours: Readonly<Record<string, number>>, behind: Readonly<Record<string, Rgb>>, min: number) {
  return Object.entries(behind).flatMap(([place, background]) =>
    Object.entries(colours)
      .map(([name, number]) => ({ name, place, ratio: contrast(rgbOf(number), background) }))
      .filter(({ ratio }) => ratio < min),
  );
}

function getTextColours(kind: (typeof kinds)[number], mode: BackgroundBrightness) {
  const { frame: _, ...colours } = palettesByContrast[kind][mode];
  return colours;
}

describe('contrast', () => {
  it('is calculated as WCAG does', () => {
    expect(contrast([0, 0, 0], [255, 255, 255])).toBeCloseTo(21);
    expect(contrast(rgbOfHex('#777777'), [255, 255, 255])).toBeCloseTo(4.48, 2);
  });

  it.each(cases)('of the %s colours is at least 4.5:1 on usual %s backgrounds', (kind, mode) => {
    const behind = Object.entries(backgrounds[mode]).map(([name, hex]) => [name, rgbOfHex(hex)]);
    const { frame, ...texts } = palettesByContrast[kind][mode];
    expect(tooFaint(texts, Object.fromEntries(behind), 4.5)).toEqual([]);
    // A frame is not read, and should recede.
    expect(tooFaint({ frame }, Object.fromEntries(behind), kind === 'normal' ? 2 : 4.5)).toEqual([]);
  });

  it.each(modes)('of the high-contrast colours is at least 6.5:1 on plain %s', (mode) => {
    const plain = mode === 'dark' ? [0, 0, 0] : [255, 255, 255];
    expect(tooFaint(getTextColours('high-contrast', mode), { plain }, 6.5)).toEqual([]);
  });

  it.each(modes)('of the colours is at least 4.5:1 on the selected row of a %s terminal', (mode) => {
    expect(tooFaint(getTextColours('normal', mode), { tint: rgbOf(selectionBackgrounds[mode]) }, 4.5)).toEqual([]);
    const { text, background } = highContrastSelections[mode];
    const colours = { text, ...getTextColours('high-contrast', mode === 'dark' ? 'light' : 'dark') };
    expect(tooFaint(colours, { bar: rgbOf(background) }, 4.5)).toEqual([]);
  });

  it.each(modes)('of the high-contrast bar itself is at least 4.5:1 on usual %s backgrounds', (mode) => {
    const behind = Object.entries(backgrounds[mode]).map(([name, hex]) => [name, rgbOfHex(hex)]);
    expect(tooFaint({ bar: highContrastSelections[mode].background }, Object.fromEntries(behind), 4.5)).toEqual([]);
  });
});

const modern = { TERM: 'xterm-256color' };

describe('a theme', () => {
  it('has its own colours, and replaces faint text with a colour', () => {
    const dark = resolveTheme('dark', null, modern);
    expect(['', '1', '1;31', '2', '2;31', '7'].map(dark)).toEqual(['', '1', '1;38;5;210', '38;5;248', '38;5;210', '7']);
  });

  it('shades the selected row, which keeps its colours', () => {
    const dark = resolveTheme('dark', null, modern);
    expect(['44', '32;44'].map(dark)).toEqual(['48;5;237', '38;5;114;48;5;237']);
  });

  it('draws the selected row with the opposite palette in high-contrast mode', () => {
    const dark = resolveTheme('high-contrast', 'dark', modern);
    expect(['44', '32;44'].map(dark)).toEqual(['38;5;16;48;5;255', '38;5;22;48;5;255']);
  });

  it.each([
    ['auto', 'light', '38;5;124'],
    ['auto', 'dark', '38;5;210'],
    ['light', 'dark', '38;5;124'],
    ['dark', 'light', '38;5;210'],
    ['high-contrast', 'light', '38;5;88'],
    ['high-contrast', 'dark', '38;5;217'],
  ] as const)('set to %s picks the right palette on a %s background', (name, background, red) => {
    expect(resolveTheme(name, background, modern)('31')).toBe(red);
  });

  it.each([
    ['the background is unknown', 'auto', null, modern],
    ['the terminal has sixteen colours', 'light', 'light', { TERM: 'xterm' }],
    ['the terminal is a console', 'dark', 'dark', { TERM: 'linux' }],
  ] as const)('keeps the colours of the terminal if %s', (_, name, background, environment) => {
    const theme = resolveTheme(name, background, environment);
    expect(['1;31', '2', '44', '32;44', '7;44'].map(theme)).toEqual(['1;31', '2', '7', '7', '4;7']);
    // The whole bar of a row with a problem has its colour.
    expect(theme('33;41')).toBe('7;31');
  });

  it.each(['light', 'dark', null] as const)(
    'shows a selected warning black on yellow with sixteen colours, if the background is %s',
    (background) => {
      for (const name of ['auto', 'high-contrast'] as const) {
        const theme = resolveTheme(name, background, { TERM: 'xterm' });
        for (const style of ['43', '2;43', '1;33;43']) expect(theme(style)).toBe('30;43');
      }
    },
  );

  it('has no yellow text on a light background with sixteen colours', () => {
    expect(resolveTheme('auto', 'light', { TERM: 'xterm' })('33')).toBe('35');
    expect(resolveTheme('auto', 'dark', { TERM: 'xterm' })('33')).toBe('33');
  });

  it('has no faint text with high contrast, whatever the terminal', () => {
    const theme = resolveTheme('high-contrast', null, modern);
    expect(['1;31', '2', '90', '44'].map(theme)).toEqual(['1;31', '', '', '7']);
  });

  it('draws a frame faint with sixteen colours, and plain with high contrast or NO_COLOR', () => {
    expect(resolveTheme('dark', 'dark', modern)('37')).toBe('38;5;241');
    expect(resolveTheme('auto', 'light', { TERM: 'xterm' })('37')).toBe('2');
    expect(resolveTheme('high-contrast', 'light', { TERM: 'xterm' })('37')).toBe('');
    expect(resolveTheme('dark', 'dark', { ...modern, NO_COLOR: '1' })('37')).toBe('');
  });

  it('has no colours with NO_COLOR, but an inverse row', () => {
    const theme = resolveTheme('dark', 'dark', { ...modern, NO_COLOR: '1' });
    expect(['1;31', '2', '44', '1;33;44'].map(theme)).toEqual(['1', '', '7', '1;7']);
  });

  it('has no styles on a VT100', () => {
    const theme = resolveTheme('auto', null, { TERM: 'vt100' });
    expect(['1;31', '2', '44'].map(theme)).toEqual(['', '', '']);
  });
});

describe('background detection', () => {
  it.each([
    ['rgb:0000/0000/0000', 'dark'],
    ['rgb:2828/2c2c/3434', 'dark'],
    ['rgb:fdfd/f6f6/e3e3', 'light'],
    ['rgb:ff/ff/ff', 'light'],
    ['rgb:f/f/f', 'light'],
    ['rgba:0000/2b2b/3636/ffff', 'dark'],
    ['?', null],
    ['', null],
  ])('classifies %s as %s', (colour, expected) => {
    expect(classifyBackgroundColour(colour)).toBe(expected);
  });

  it.each([
    ['15;0', 'dark'],
    ['0;15', 'light'],
    ['0;default;15', 'light'],
    ['7;8', 'dark'],
    ['15;default', null],
    [undefined, null],
  ])('classifies COLORFGBG=%s as %s', (value, expected) => {
    expect(guessBackgroundFromEnv({ COLORFGBG: value })).toBe(expected);
  });
});
