import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { watchResize } from '../../source/terminal/output.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const resize = () => process.emit('SIGWINCH', 'SIGWINCH');

describe('watchResize', () => {
  it('reports every resize, and calls back once when the size settles', () => {
    const callback = vi.fn();
    const changed = vi.fn();
    const stop = watchResize(changed, callback);
    for (let step = 0; step < 5; step++) {
      resize();
      vi.advanceTimersByTime(50);
    }
    expect(changed).toHaveBeenCalledTimes(5);
    expect(callback).not.toHaveBeenCalled();
    vi.advanceTimersByTime(100);
    expect(callback).toHaveBeenCalledTimes(1);
    resize();
    vi.advanceTimersByTime(100);
    expect(callback).toHaveBeenCalledTimes(2);
    stop();
  });

  it('does not call back after it is stopped, and removes its listener', () => {
    const callback = vi.fn();
    const before = process.listenerCount('SIGWINCH');
    const stop = watchResize(() => {}, callback);
    resize();
    stop();
    resize();
    vi.advanceTimersByTime(1000);
    expect(callback).not.toHaveBeenCalled();
    expect(process.listenerCount('SIGWINCH')).toBe(before);
  });
});
