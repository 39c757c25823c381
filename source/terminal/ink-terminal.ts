import type { ReadStream, WriteStream } from 'node:tty';
import { openTerminalInput, type TerminalInput } from './input.ts';
import type { TerminalOutput } from './output.ts';
import { createPaintThrottle, type PaintThrottle } from './paint-throttle.ts';
import { createPainter, type Painter } from './painter/painter.ts';
import { createTerminalQueries } from './queries.ts';
import {
  classifyBackgroundColour,
  type EnvironmentVariables,
  guessBackgroundFromEnv,
  resolveTheme,
  type ThemeName,
  themeNames,
} from './theme.ts';
import { createWindowTitle, type WindowTitle } from './title.ts';

/** The terminal that Ink draws frames to and reads keys from. It hides the actual writes and queries from Ink. */
export interface InkTerminal
  extends Pick<TerminalInput, 'stdin' | 'listenToMouse' | 'listenToFocus' | 'lend' | 'close'>,
    Pick<Painter, 'stdout' | 'forget' | 'repaint' | 'leave'> {
  /** Returns the current minimum time between paints. Rendering more often than that is pointless. */
  readonly paintIntervalMs: PaintThrottle['intervalMs'];
  /** The theme is `auto` until this is called. */
  setTheme(name: ThemeName): void;
  nextTheme(): ThemeName;
  readonly setTitle: WindowTitle['set'];
  /** Returns the time of the last key press on the monotonic clock, or 0 before the first. */
  readonly keyPressedAt: () => number;
  /** Returns a function that removes the listener. */
  onKeyPress(listener: () => void): () => void;
}

export interface InkTerminalOptions {
  readonly stdin: ReadStream;
  readonly stdout: WriteStream;
  readonly output: TerminalOutput;
  /** The maximum paint rate while no key is pressed. */
  readonly framesPerSecond: number;
  readonly environment: EnvironmentVariables;
  /** The program is assumed to be busy for this long after Ink starts listening. */
  readonly busyMs?: number;
}

/** The terminal is not queried while the program is busy, because a response read late would make it seem slow. */
const defaultBusyPeriodMs = 1000;

export function openInkTerminal(options: InkTerminalOptions): InkTerminal {
  const { stdin, stdout, output, framesPerSecond, environment, busyMs = defaultBusyPeriodMs } = options;
  const queries = createTerminalQueries(environment);
  const paintRate = createPaintThrottle({ framesPerSecond, roundTripMs: queries.roundTripMs });
  let isSynchronized = false;
  let keyPressedAt = 0;
  const keyListeners = new Set<() => void>();
  let background = guessBackgroundFromEnv(environment);
  let themeName: ThemeName = 'auto';
  const currentTheme = () => resolveTheme(themeName, background, environment);
  const askForBackground = (): void => {
    const query = output.isDrained() ? queries.background() : '';
    if (query !== '') stdout.write(query);
  };
  const input = openTerminalInput({
    stdin,
    stdout,
    output,
    questions: queries,
    reports: {
      background(colour) {
        queries.backgroundReported();
        const reported = classifyBackgroundColour(colour);
        if (reported === null || reported === background) return;
        background = reported;
        painter.setTheme(currentTheme());
      },
      focus: (hasFocus) => hasFocus && askForBackground(),
      synchronized(mode) {
        isSynchronized = mode !== '0' && mode !== '4';
      },
    },
    onUsed() {
      painter.keyPressed();
      keyPressedAt = performance.now();
      for (const listener of keyListeners) listener();
    },
  });
  const painter = createPainter({
    stdout,
    output,
    pace: paintRate,
    question: () => (performance.now() - input.listensSince() < busyMs ? '' : queries.next()),
    isSynchronized: () => isSynchronized,
    theme: currentTheme(),
  });

  const title = createWindowTitle((sequence, onWritten) => stdout.write(sequence, onWritten), environment);

  const setTheme = (name: ThemeName): void => {
    if (name === themeName) return;
    themeName = name;
    painter.setTheme(currentTheme());
  };

  return {
    stdin: input.stdin,
    stdout: painter.stdout,
    forget: painter.forget,
    repaint() {
      painter.repaint();
      askForBackground();
    },
    leave: painter.leave,
    paintIntervalMs: paintRate.intervalMs,
    keyPressedAt: () => keyPressedAt,
    onKeyPress(listener) {
      keyListeners.add(listener);
      return () => keyListeners.delete(listener);
    },
    setTheme,
    nextTheme() {
      const next = themeNames[(themeNames.indexOf(themeName) + 1) % themeNames.length] ?? 'auto';
      setTheme(next);
      return next;
    },
    listenToMouse: input.listenToMouse,
    listenToFocus: input.listenToFocus,
    setTitle: title.set,
    lend: (run) => title.lend(() => input.lend(run)).finally(askForBackground),
    close: input.close,
  };
}
