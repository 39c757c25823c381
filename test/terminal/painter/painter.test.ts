import type { WriteStream } from 'node:tty';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createPaintThrottle } from '../../../source/terminal/paint-throttle.ts';
import { createPainter } from '../../../source/terminal/painter/painter.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** What Ink writes of a frame, whatever was there before. */
const frame = (text: string): string => `\x1b[2K\x1b[1A\x1b[2K\x1b[G${text}`;
const erased = '\x1b[m\x1b[H\x1b[J';
const whole = `${erased}\x1b[H`;

function setUp({ isSynchronized = false } = {}) {
  let written: string[] = [];
  let isDrained = true;
  let waiting: (() => void)[] = [];
  const size = { columns: 20, rows: 4 };
  const stdout = {
    ...size,
    write: (bytes: string, callback?: () => void) => {
      if (bytes !== '') written.push(bytes);
      callback?.();
      return true;
    },
  };
  const painter = createPainter({
    stdout: stdout as unknown as WriteStream,
    output: { isDrained: () => isDrained, onceDrained: (callback) => waiting.push(callback) },
    pace: createPaintThrottle({ framesPerSecond: 2, roundTripMs: () => 0 }),
    question: () => '',
    isSynchronized: () => isSynchronized,
    theme: (style) => style,
  });
  const taken = (): readonly string[] => {
    const all = written;
    written = [];
    return all;
  };
  return {
    painter,
    stdout,
    taken,
    draw: (text: string) => painter.stdout.write(frame(text)),
    stall: () => {
      isDrained = false;
    },
    drain: () => {
      isDrained = true;
      const callbacks = waiting;
      waiting = [];
      for (const callback of callbacks) callback();
    },
  };
}

/** Long after the start, when nobody waits for anything. */
function setUpAtRest() {
  const lab = setUp();
  lab.draw('first');
  vi.advanceTimersByTime(60_000);
  lab.taken();
  return lab;
}

describe('a frame', () => {
  it('is painted in full the first time, then only where it changed', () => {
    const { draw, taken } = setUpAtRest();
    draw('fIrst\n\n\nlast');
    expect(taken()).toEqual(['\x1b[;2HI\x1b[4Hlast']);
  });

  it('writes nothing if it is unchanged', () => {
    const { draw, taken } = setUpAtRest();
    draw('first');
    vi.advanceTimersByTime(10_000);
    expect(taken()).toEqual([]);
  });

  it('is painted at most twice a second, skipping to the newest', () => {
    const { draw, taken } = setUpAtRest();
    for (let count = 0; count < 100; count++) {
      draw(`${count % 10}`);
      vi.advanceTimersByTime(50);
    }
    vi.advanceTimersByTime(500);
    const paints = taken();
    expect(paints.length).toBeLessThanOrEqual(11);
    expect(paints.at(-1)).toBe('\x1b[H9');
  });

  it('is painted immediately after a key press, including pending changes', () => {
    const { draw, taken, painter } = setUpAtRest();
    draw('a\nb');
    draw('a\nB');
    taken();
    painter.keyPressed();
    draw('A\nB');
    expect(taken()).toEqual(['\x1b[HA\x1bEB']);
  });

  it('that is pending is painted after a key press that causes no redraw', async () => {
    const { draw, taken, painter } = setUpAtRest();
    draw('one');
    draw('two');
    taken();
    painter.keyPressed();
    await vi.advanceTimersByTimeAsync(1);
    expect(taken()).toEqual(['\x1b[Htwo']);
  });

  it('is dropped while the terminal is stalled, unless it is the newest', () => {
    const { draw, taken, stall, drain, painter } = setUpAtRest();
    stall();
    for (const text of ['one', 'two', 'three']) {
      painter.keyPressed();
      draw(text);
      vi.advanceTimersByTime(1000);
    }
    expect(taken()).toEqual([]);
    drain();
    expect(taken()).toEqual(['\x1b[Hthree']);
  });

  it('uses synchronized output if it is large and the terminal supports that', () => {
    const { painter, stdout, taken } = setUp({ isSynchronized: true });
    Object.assign(stdout, { columns: 100, rows: 40 });
    painter.stdout.write(frame(Array(40).fill('x'.repeat(99)).join('\n')));
    const [bytes = ''] = taken();
    expect(bytes.startsWith('\x1b[?2026h')).toBe(true);
    expect(bytes.endsWith('\x1b[?2026l')).toBe(true);
  });
});

describe('changing the theme', () => {
  it('writes the cells that look different, and scrolls nothing', () => {
    const { draw, taken, painter } = setUp();
    draw('a \x1b[31mred\x1b[39m\nb\nc\nd');
    taken();
    vi.advanceTimersByTime(60_000);
    painter.setTheme((style) => (style === '31' ? '38;5;210' : style));
    expect(taken()).toEqual(['\x1b[;3H\x1b[38;5;210mred\x1b[m']);
    vi.advanceTimersByTime(60_000);
    draw('a \x1b[31mRed\x1b[39m\nb\nc\nd');
    expect(taken()).toEqual(['\x1b[;3H\x1b[38;5;210mR\x1b[m']);
  });

  it('waits for the first frame', () => {
    const { draw, taken, painter } = setUp();
    painter.setTheme(() => '1');
    expect(taken()).toEqual([]);
    draw('first');
    expect(taken()).toEqual([`${whole}\x1b[1mfirst\x1b[m`]);
  });
});

describe('the terminal', () => {
  it('is fully repainted after a resize, or when its contents are unknown', () => {
    const { draw, taken, painter, stdout } = setUpAtRest();
    stdout.columns = 30;
    draw('first');
    expect(taken()).toEqual([`${whole}first`]);
    painter.repaint();
    expect(taken()).toEqual([]);
    painter.forget();
    painter.repaint();
    expect(taken()).toEqual([`${whole}first`]);
  });

  it('receives non-frame output unchanged, and is fully repainted afterwards', () => {
    const { draw, taken, painter } = setUpAtRest();
    painter.stdout.write('\x1b]0;title\x07');
    draw('first');
    expect(taken()).toEqual(['\x1b]0;title\x07', `${whole}first`]);
  });

  it('is not repainted after a mode change that does not affect the screen', () => {
    const { draw, taken, painter } = setUpAtRest();
    painter.stdout.write('\x1b[?2004h');
    draw('first');
    expect(taken()).toEqual(['\x1b[?2004h']);
  });

  it('is cleared on leaving the alternate screen, and a pending frame is discarded', () => {
    const { draw, taken, painter } = setUpAtRest();
    draw('one');
    draw('two');
    taken();
    painter.stdout.write('\x1b[?1049l');
    vi.advanceTimersByTime(10_000);
    expect(taken()).toEqual([`${erased}\x1b[?1049l`]);
  });

  it('calls the write callback once earlier output is flushed', () => {
    const { painter } = setUpAtRest();
    const callback = vi.fn();
    painter.stdout.write('', callback);
    expect(callback).toHaveBeenCalledOnce();
  });
});
