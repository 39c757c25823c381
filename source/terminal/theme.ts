import { applySgr, type SgrStyle, type Theme } from './painter/line.ts';

export type BackgroundBrightness = 'dark' | 'light';

/**
 * These codes only identify the colours (and `faint`) that the UI uses. The theme decides which codes the terminal
 * actually receives.
 */
const sgrCodeByColour = {
  faint: '2',
  red: '31',
  green: '32',
  yellow: '33',
  blue: '34',
  magenta: '35',
  cyan: '36',
  frame: '37',
  gray: '90',
  greenBright: '92',
  blueBright: '94',
  magentaBright: '95',
  cyanBright: '96',
} as const;

/** The values are indices into the 256-colour table, which is the same in all terminals. */
type Palette = Readonly<Record<keyof typeof sgrCodeByColour, number>>;

/** `test/terminal/theme.test.ts` checks the contrast of these palettes. */
export const palettesByContrast: Readonly<
  Record<'normal' | 'high-contrast', Readonly<Record<BackgroundBrightness, Palette>>>
> = {
  normal: {
    dark: {
      faint: 248,
      red: 210,
      green: 114,
      yellow: 220,
      blue: 111,
      magenta: 177,
      cyan: 80,
      frame: 241,
      gray: 248,
      greenBright: 157,
      blueBright: 153,
      magentaBright: 219,
      cyanBright: 159,
    },
    light: {
      faint: 241,
      red: 124,
      green: 22,
      yellow: 94,
      blue: 26,
      magenta: 91,
      cyan: 24,
      frame: 248,
      gray: 241,
      greenBright: 58,
      blueBright: 19,
      magentaBright: 55,
      cyanBright: 23,
    },
  },
  'high-contrast': {
    dark: {
      faint: 252,
      red: 217,
      green: 120,
      yellow: 227,
      blue: 153,
      magenta: 219,
      cyan: 87,
      frame: 248,
      gray: 252,
      greenBright: 157,
      blueBright: 189,
      magentaBright: 225,
      cyanBright: 159,
    },
    light: {
      faint: 238,
      red: 88,
      green: 22,
      yellow: 58,
      blue: 18,
      magenta: 90,
      cyan: 23,
      frame: 241,
      gray: 238,
      greenBright: 58,
      blueBright: 19,
      magentaBright: 54,
      cyanBright: 17,
    },
  },
};

/** The selected row is only a shade off the background, so that its text colours can stay unchanged. */
export const selectionBackgrounds: Readonly<Record<BackgroundBrightness, number>> = { dark: 237, light: 254 };

/** With high contrast, the selected row is a bar that uses the colours of the opposite palette. */
export const highContrastSelections: Readonly<
  Record<BackgroundBrightness, { readonly text: number; readonly background: number }>
> = {
  dark: { text: 16, background: 255 },
  light: { text: 231, background: 236 },
};

export const themeNames = ['auto', 'dark', 'light', 'high-contrast'] as const;
export type ThemeName = (typeof themeNames)[number];

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** The UI marks the selected row with a blue background, which it uses for nothing else. Themes replace it. */
const selectedRowCode = '44';
/**
 * A selected row with a problem has a red or yellow background code. With sixteen colours, red is inverted like the
 * rest of the row. Inverted yellow would be white on yellow in a light terminal, so that row gets black text, which
 * must not be bold, because many terminals show bold black as grey.
 */
const basicStylesByProblemRowCode: SgrReplacements = { 41: sgrCodeByColour.red, 43: '22;27;30;43' };

/** Maps SGR parameters to replacements. Unlisted parameters are unchanged, and an empty replacement drops one. */
type SgrReplacements = Readonly<Record<string, string>>;

/**
 * @param start - the selected row's base style, applied before its own colours
 * @param problems - replaces the background of a row with a problem; by default it looks like other rows
 */
function createTheme(
  normal: SgrReplacements,
  selected: SgrReplacements,
  start: string,
  problems: SgrReplacements = {},
): Theme {
  const cache = new Map<SgrStyle, SgrStyle>();
  const replaceStyle = (style: SgrStyle): SgrStyle => {
    const parameters = style.split(';');
    const isSelected = parameters.some(
      (parameter) => parameter === selectedRowCode || parameter in basicStylesByProblemRowCode,
    );
    const all = parameters.map((parameter) => {
      if (parameter in basicStylesByProblemRowCode) return problems[parameter] ?? selected[selectedRowCode];
      return (isSelected ? selected : normal)[parameter] ?? parameter;
    });
    return applySgr('', [isSelected ? start : '', ...all].filter((text) => text !== '').join(';'));
  };
  return (style) => {
    if (style === '') return style;
    return cache.getOrInsertComputed(style, () => replaceStyle(style));
  };
}

const paletteToReplacements = (palette: Palette): SgrReplacements =>
  Object.fromEntries(
    Object.entries(sgrCodeByColour).map(([name, parameter]) => [parameter, `38;5;${palette[name as keyof Palette]}`]),
  );

const noColourReplacements: SgrReplacements = Object.fromEntries(
  Object.values(sgrCodeByColour).map((code) => [code, '']),
);

/** Colours would appear as blocks in an inverse row, so they are dropped. Search matches are underlined. */
const inverseRowReplacements: SgrReplacements = { ...noColourReplacements, [selectedRowCode]: '', 7: '4' };

/** This uses the sixteen colours that users can configure in their terminal. */
function createBasicTheme(name: ThemeName, brightness: BackgroundBrightness | null): Theme {
  const withoutFaint = name === 'high-contrast' ? { [sgrCodeByColour.faint]: '', [sgrCodeByColour.gray]: '' } : {};
  // On white, xterm's yellow has a contrast of 1.7:1, and its magenta of 4.7:1.
  const withoutYellow = brightness === 'light' ? { [sgrCodeByColour.yellow]: sgrCodeByColour.magenta } : {};
  const frame = name === 'high-contrast' ? '' : sgrCodeByColour.faint;
  const colours = { ...withoutFaint, ...withoutYellow, [sgrCodeByColour.frame]: frame };
  return createTheme(colours, inverseRowReplacements, '7', basicStylesByProblemRowCode);
}

const monochromeTheme = createTheme(noColourReplacements, inverseRowReplacements, '7');

/** This theme drops all styles, because a VT100 cannot turn off one attribute without resetting the others. */
const unstyledTheme: Theme = () => '';

const has256Colours = ({ TERM = '', COLORTERM = '' }: EnvironmentVariables): boolean =>
  COLORTERM !== '' || /256|direct|kitty|ghostty|alacritty|foot|wezterm|contour/.test(TERM);

/** If `background` is null (unknown), the terminal's own colours are the best guess. */
export function resolveTheme(
  name: ThemeName,
  background: BackgroundBrightness | null,
  environment: EnvironmentVariables,
): Theme {
  if (/^vt\d/.test(environment.TERM ?? '')) return unstyledTheme;
  if (environment.NO_COLOR) return monochromeTheme;
  const brightness = name === 'dark' || name === 'light' ? name : background;
  if (brightness === null || !has256Colours(environment)) return createBasicTheme(name, brightness);
  if (name !== 'high-contrast') {
    const backgroundCode = `48;5;${selectionBackgrounds[brightness]}`;
    const colours = {
      ...paletteToReplacements(palettesByContrast.normal[brightness]),
      [selectedRowCode]: backgroundCode,
    };
    return createTheme(colours, colours, '');
  }
  const { dark, light } = palettesByContrast[name];
  const { text, background: backgroundCode } = highContrastSelections[brightness];
  const [normal, opposite] = brightness === 'dark' ? [dark, light] : [light, dark];
  const selected = { ...paletteToReplacements(opposite), [selectedRowCode]: '' };
  return createTheme(paletteToReplacements(normal), selected, `38;5;${text};48;5;${backgroundCode}`);
}

/** `colour` is the response to OSC 11, e.g. `rgb:1e1e/1e1e/1e1e`, with 1 to 4 digits per channel. */
export function classifyBackgroundColour(colour: string): BackgroundBrightness | null {
  const parts = /^rgba?:([\da-f]{1,4})\/([\da-f]{1,4})\/([\da-f]{1,4})/i.exec(colour)?.slice(1);
  if (!parts) return null;
  const [red = 0, green = 0, blue = 0] = parts.map((part) => Number.parseInt(part, 16) / (16 ** part.length - 1));
  return 0.299 * red + 0.587 * green + 0.114 * blue > 0.5 ? 'light' : 'dark';
}

/** Some terminals set a variable like `COLORFGBG=15;0`, whose last number is the background colour. */
export function guessBackgroundFromEnv({ COLORFGBG = '' }: EnvironmentVariables): BackgroundBrightness | null {
  const number = /;(\d+)$/.exec(COLORFGBG)?.[1];
  if (number === undefined) return null;
  return ['7', '9', '10', '11', '12', '13', '14', '15'].includes(number) ? 'light' : 'dark';
}
