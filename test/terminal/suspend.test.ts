import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createSuspension } from '../../source/terminal/suspend.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** What happens, in order, with a terminal that drains at `drain()` and a process that goes on at `goOn()`. */
function setUp(painted = Promise.resolve()) {
  const events: string[] = [];
  const continued = new Set<() => void>();
  let drained = () => {};
  const suspension = createSuspension(
    async (callback) => {
      events.push('given back');
      try {
        await callback();
      } finally {
        events.push('painted again');
        await painted;
      }
    },
    {
      stopGroup: () => events.push('stopped'),
      readSize: () => events.push('size read'),
      onContinued: (listener) => {
        continued.add(listener);
        return () => continued.delete(listener);
      },
      onceDrained: (callback) => {
        drained = callback;
      },
      pauseInput: () => events.push('input left'),
      takeBack: () => events.push('taken back'),
    },
  );
  return {
    suspension,
    events,
    continued,
    drain: () => drained(),
    goOn: () => {
      for (const listener of [...continued]) listener();
    },
  };
}

describe('suspend', () => {
  it('releases the terminal and waits for output to drain before stopping the process', async () => {
    const { suspension, events, drain, goOn } = setUp();
    const suspended = suspension.suspend();
    await vi.advanceTimersByTimeAsync(500);
    expect(events).toEqual(['given back']);
    drain();
    await vi.advanceTimersByTimeAsync(0);
    expect(events).toEqual(['given back', 'stopped']);
    goOn();
    await suspended;
    expect(events).toEqual(['given back', 'stopped', 'painted again', 'size read']);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('times out waiting for a stalled terminal', async () => {
    const { suspension, events, goOn } = setUp();
    const suspended = suspension.suspend();
    await vi.advanceTimersByTimeAsync(1000);
    expect(events).toEqual(['given back', 'stopped']);
    goOn();
    await suspended;
  });

  it('resumes automatically when the process could not be stopped', async () => {
    const { suspension, events, drain } = setUp();
    const suspended = suspension.suspend();
    drain();
    await vi.advanceTimersByTimeAsync(200);
    await suspended;
    expect(events).toEqual(['given back', 'stopped', 'painted again', 'size read']);
  });

  it('does nothing while it is suspended already, and works again afterwards', async () => {
    const { suspension, events, drain, goOn } = setUp();
    const suspended = suspension.suspend();
    await suspension.suspend();
    expect(events).toEqual(['given back']);
    drain();
    await vi.advanceTimersByTimeAsync(0);
    goOn();
    await suspended;
    const again = suspension.suspend();
    drain();
    await vi.advanceTimersByTimeAsync(200);
    await again;
    expect(events.filter((event) => event === 'painted again')).toHaveLength(2);
  });
});

describe('handing the terminal to another program', () => {
  it('does not lose a key that asks for it again while the screen is being restored', async () => {
    const painted = Promise.withResolvers<void>();
    const { suspension, events } = setUp(painted.promise);
    const logIn = () => suspension.handOver(async () => void events.push('login'));
    void logIn();
    await vi.advanceTimersByTimeAsync(1000);
    expect(events.at(-1)).toBe('painted again');
    const twice = Promise.all([logIn(), logIn()]);
    painted.resolve();
    await vi.advanceTimersByTimeAsync(1000);
    await twice;
    expect(events.filter((event) => event === 'login')).toHaveLength(2);
  });

  it('drains output first, reads no keys meanwhile, and reclaims the terminal afterwards', async () => {
    const { suspension, events, drain } = setUp();
    const { promise, resolve } = Promise.withResolvers<void>();
    const handedOver = suspension.handOver(() => {
      events.push('begun');
      return promise;
    });
    await vi.advanceTimersByTimeAsync(500);
    expect(events).toEqual(['given back']);
    drain();
    await vi.advanceTimersByTimeAsync(0);
    expect(events).toEqual(['given back', 'input left', 'begun']);
    expect(suspension.isSuspended()).toBe(true);
    resolve();
    await handedOver;
    expect(events.slice(3)).toEqual(['taken back', 'painted again', 'size read']);
    expect(suspension.isSuspended()).toBe(false);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('does not reclaim the terminal when both programs are stopped and resumed', async () => {
    const { suspension, events, drain, goOn } = setUp();
    const { promise, resolve } = Promise.withResolvers<void>();
    const handedOver = suspension.handOver(() => promise);
    drain();
    await vi.advanceTimersByTimeAsync(0);
    goOn();
    await suspension.suspend();
    await vi.advanceTimersByTimeAsync(0);
    expect(events).toEqual(['given back', 'input left']);
    resolve();
    await handedOver;
  });

  it('does not run the callback while already suspended', async () => {
    const { suspension, drain, goOn } = setUp();
    const suspended = suspension.suspend();
    const callback = vi.fn(async () => {});
    await suspension.handOver(callback);
    expect(callback).not.toHaveBeenCalled();
    drain();
    await vi.advanceTimersByTimeAsync(0);
    goOn();
    await suspended;
  });

  it('reclaims the terminal and rethrows when the callback throws', async () => {
    const { suspension, events, drain } = setUp();
    const handedOver = suspension.handOver(() => Promise.reject(new Error('broken')));
    const expectation = expect(handedOver).rejects.toThrow('broken');
    drain();
    await expectation;
    expect(events).toContain('taken back');
    expect(suspension.isSuspended()).toBe(false);
  });
});

describe('an unexpected SIGCONT', () => {
  it('repaints the screen', async () => {
    const { events, goOn } = setUp();
    goOn();
    await vi.advanceTimersByTimeAsync(0);
    expect(events).toEqual(['given back', 'painted again', 'size read']);
  });

  it('is no longer handled after close', () => {
    const { suspension, continued } = setUp();
    suspension.close();
    expect(continued.size).toBe(0);
  });
});
