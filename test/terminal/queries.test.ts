import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { backgroundColourQuery, createTerminalQueries } from '../../source/terminal/queries.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const status = '\x1b[5n';
const both = `\x1b[?2026$p${status}`;

describe('what is asked', () => {
  it.each([
    ['xterm-256color', both],
    ['xterm-kitty', both],
    ['xterm-ghostty', both],
    ['linux', status],
    ['vt100', status],
    ['screen-256color', status],
    ['tmux-256color', status],
    ['', status],
  ])('of TERM=%s', (name, expected) => {
    expect(createTerminalQueries({ TERM: name }).next()).toBe(expected);
  });

  it('of a tmux by another name', () => {
    expect(createTerminalQueries({ TERM: 'xterm-256color', TMUX: '/tmp/tmux-0/default,1,0' }).next()).toBe(status);
  });

  it('comes again after a while, when the last was answered', () => {
    const questions = createTerminalQueries({ TERM: 'linux' });
    questions.next();
    vi.advanceTimersByTime(10_000);
    expect(questions.next()).toBe('');
    questions.answered();
    expect(questions.next()).toBe(status);
    questions.answered();
    expect(questions.next()).toBe('');
  });
});

describe('the question at the start', () => {
  it.each([
    ['xterm-256color', true],
    ['tmux-256color', true],
    ['linux', false],
    ['vt220', false],
    ['', false],
  ])('is for the background of TERM=%s: %s', (name, isAsked) => {
    expect(createTerminalQueries({ TERM: name }).atStart()).toBe(isAsked ? backgroundColourQuery + status : '');
  });

  it.each([
    [{}, '\x1b[>c'],
    [{ STY: '1.pts' }, ''],
    [{ TMUX: '/tmp/tmux' }, ''],
  ])('is also for the type of TERM=screen, unless the environment tells it: %j', (rest, query) => {
    expect(createTerminalQueries({ TERM: 'screen', ...rest }).atStart()).toBe(backgroundColourQuery + query + status);
  });

  it('says nothing about the distance of the terminal, and the next question can follow at once', () => {
    const questions = createTerminalQueries({ TERM: 'xterm' });
    questions.atStart();
    expect(questions.next()).toBe('');
    vi.advanceTimersByTime(400);
    questions.answered();
    expect(questions.roundTripMs()).toBe(0);
    expect(questions.next()).toBe(both);
  });
});

describe('an answer', () => {
  it('tells how far away the terminal is; one that was late alone does not count', () => {
    const questions = createTerminalQueries({ TERM: 'linux' });
    const ask = (ms: number): number => {
      vi.advanceTimersByTime(10_000);
      questions.next();
      vi.advanceTimersByTime(ms);
      questions.answered();
      return questions.roundTripMs();
    };
    expect([20, 900, 30, 300, 310, 20].map(ask)).toEqual([20, 20, 30, 30, 300, 20]);
  });
});

describe('silence', () => {
  const settled = async (promise: Promise<void>, afterMs: number): Promise<boolean> => {
    const done = vi.fn();
    void promise.then(done);
    await vi.advanceTimersByTimeAsync(afterMs);
    return done.mock.calls.length > 0;
  };

  it('begins when the last question is answered, and asks nothing until it ends', async () => {
    const questions = createTerminalQueries({ TERM: 'linux' });
    questions.next();
    questions.last();
    const silent = questions.pauseQueries();
    questions.answered();
    expect(await settled(silent, 10)).toBe(false);
    expect(questions.hasPendingQueries()).toBe(true);
    questions.answered();
    expect(await settled(silent, 0)).toBe(true);
    vi.advanceTimersByTime(10_000);
    expect(questions.next()).toBe('');
    questions.resume();
    expect(questions.next()).toBe(status);
  });

  it('does not wait for ever: longer for a terminal that has answered before', async () => {
    const questions = createTerminalQueries({ TERM: 'linux' });
    questions.next();
    expect(await settled(questions.pauseQueries(), 1000)).toBe(true);
    questions.answered();
    questions.last();
    const silent = questions.pauseQueries();
    expect(await settled(silent, 2500)).toBe(false);
    expect(await settled(silent, 1000)).toBe(true);
  });
});
