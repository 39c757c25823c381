import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { speedUpWhenBusy } from '../../source/program/save-memory.ts';

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const withNodes = (count: number) => ({ nodes: { ids: Array.from({ length: count }, String), byId: {} } });

function openView() {
  const store = createStore(() => withNodes(3));
  const modes: string[] = [];
  const keys = createStore(() => ({}));
  const noteMode = (flags: string) => modes.push(flags.includes(' --optimize-for-size') ? 'saving' : 'quick');
  const stop = speedUpWhenBusy(store, keys.subscribe, noteMode);
  return { store, modes, stop, press: () => keys.setState({}) };
}

it('stops saving memory at a key, until half a minute has passed without one', () => {
  const { modes, press } = openView();
  press();
  vi.advanceTimersByTime(29_000);
  press();
  vi.advanceTimersByTime(29_000);
  expect(modes).toEqual(['quick']);
  vi.advanceTimersByTime(1000);
  expect(modes).toEqual(['quick', 'saving']);
});

it('saves no memory while more than 100 nodes are shown', () => {
  const { store, modes, press, stop } = openView();
  store.setState(withNodes(100));
  expect(modes).toEqual([]);
  store.setState(withNodes(101));
  press();
  vi.advanceTimersByTime(60_000);
  expect(modes).toEqual(['quick']);
  stop();
  expect(modes).toEqual(['quick', 'saving']);
});
