import type { ReadStream, WriteStream } from 'node:tty';
import { type Input, openInput } from './input.ts';
import type { TerminalOutput } from './output.ts';
import { createPaintPace, type PaintPace } from './paint-pace.ts';
import { createPainter, type Painter } from './painter/painter.ts';
import { createQuestions } from './questions.ts';
import { backgroundHint, backgroundOf, type Environment, type ThemeName, themeNames, themeOf } from './theme.ts';

/** The terminal as Ink sees it: it draws frames and reads keys; what is written and asked is no matter of its own. */
export interface InkTerminal
  extends Pick<Input, 'stdin' | 'listenToMouse' | 'listenToFocus' | 'lend' | 'close'>,
    Pick<Painter, 'stdout' | 'forget' | 'repaint' | 'leave'> {
  /** How long new data waits for the next paint; there is no use in drawing it more often. */
  readonly paintIntervalMs: PaintPace['intervalMs'];
  /** `auto` until then. */
  setTheme(name: ThemeName): void;
  /** Uses the one after the current theme. @returns its name */
  nextTheme(): ThemeName;
  /** When a key was pressed last, in ms since the epoch; 0 before the first. */
  readonly keyPressedAt: () => number;
  /** Calls back once, after the next key press had its effect. */
  readonly onceKeyPressed: (callback: () => void) => void;
}

export interface InkTerminalOptions {
  readonly stdin: ReadStream;
  readonly stdout: WriteStream;
  readonly output: TerminalOutput;
  /** The most paints a second, where no key was pressed. */
  readonly framesPerSecond: number;
  readonly environment: Environment;
  /** How long the program is busy after Ink has begun to listen, in ms. */
  readonly busyMs?: number;
}

/** While the program is busy, an answer would be read late, and the terminal taken for a slow one: it is not asked. */
const usuallyBusyMs = 1000;

export function openInkTerminal(options: InkTerminalOptions): InkTerminal {
  const { stdin, stdout, output, framesPerSecond, environment, busyMs = usuallyBusyMs } = options;
  const questions = createQuestions(environment);
  const pace = createPaintPace({ framesPerSecond, roundTripMs: questions.roundTripMs });
  let isSynchronized = false;
  let keyPressedAt = 0;
  let afterKey: readonly (() => void)[] = [];
  let background = backgroundHint(environment);
  let themeName: ThemeName = 'auto';
  const currentTheme = () => themeOf(themeName, background, environment);
  const input = openInput({
    stdin,
    stdout,
    output,
    questions,
    reports: {
      background(colour) {
        const answered = backgroundOf(colour);
        if (answered === null || answered === background) return;
        background = answered;
        painter.setTheme(currentTheme());
      },
      synchronized(mode) {
        isSynchronized = mode !== '0' && mode !== '4';
      },
    },
    onUsed() {
      painter.keyPressed();
      keyPressedAt = Date.now();
      for (const callback of afterKey) setImmediate(callback);
      afterKey = [];
    },
  });
  const painter = createPainter({
    stdout,
    output,
    pace,
    question: () => (performance.now() - input.listensSince() < busyMs ? '' : questions.next()),
    isSynchronized: () => isSynchronized,
    theme: currentTheme(),
  });

  const setTheme = (name: ThemeName): void => {
    if (name === themeName) return;
    themeName = name;
    painter.setTheme(currentTheme());
  };

  return {
    stdin: input.stdin,
    stdout: painter.stdout,
    forget: painter.forget,
    repaint: painter.repaint,
    leave: painter.leave,
    paintIntervalMs: pace.intervalMs,
    keyPressedAt: () => keyPressedAt,
    onceKeyPressed: (callback) => {
      afterKey = [...afterKey, callback];
    },
    setTheme,
    nextTheme() {
      const next = themeNames[(themeNames.indexOf(themeName) + 1) % themeNames.length] ?? 'auto';
      setTheme(next);
      return next;
    },
    listenToMouse: input.listenToMouse,
    listenToFocus: input.listenToFocus,
    lend: input.lend,
    close: input.close,
  };
}
