import { describe, expect, it } from 'vitest';
import {
  getLastValue,
  getLoadError,
  isNotAllowed,
  loadingState,
  withError,
  withValue,
} from '../../../../source/domain/base/loaded.ts';
import { getCpuPercent } from '../../../../source/domain/cluster/nodes/cpu.ts';
import { hasNewBootMarker } from '../../../../source/domain/cluster/nodes/node.ts';
import { denied, makeNode, ok } from '../../../helpers/nodes.ts';

const same = Object.is;
const timeout = { kind: 'timeout', message: 'no response', hint: null } as const;
const refused = { kind: 'refused', message: 'refused', hint: null } as const;

describe('a remote value', () => {
  it('keeps its last value through errors until the next successful read', () => {
    const read = withValue(loadingState, 1, 10, same);
    expect(read).toEqual({ status: 'ok', value: 1, at: 10 });
    const stale = withError(read, timeout, 20);
    expect(stale).toEqual({ status: 'stale', value: 1, at: 20, error: timeout });
    expect(withError(stale, refused, 30)).toEqual({ status: 'stale', value: 1, at: 20, error: refused });
    expect(withValue(stale, 1, 40, same)).toEqual({ status: 'ok', value: 1, at: 40 });
  });

  it('is marked failed if it was never read, and keeps the time of the first failure', () => {
    const failed = withError(loadingState, timeout, 10);
    expect(failed).toEqual({ status: 'failed', at: 10, error: timeout });
    expect(withError(failed, refused, 20)).toEqual({ status: 'failed', at: 10, error: refused });
    expect([getLastValue(failed), getLoadError(failed)]).toEqual([null, timeout]);
  });

  it('keeps its object identity while nothing changes', () => {
    const read = withValue(loadingState, 1, 10, same);
    expect(withValue(read, 1, 20, same)).toBe(read);
    const stale = withError(read, timeout, 20);
    expect(withError(stale, { ...timeout }, 30)).toBe(stale);
  });

  it('distinguishes permission denied from other failures', () => {
    expect([isNotAllowed(denied), isNotAllowed(withError(loadingState, timeout, 1)), isNotAllowed(ok(1))]).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('CPU usage between two samples', () => {
  const sample = (version: number, busySeconds: number, totalSeconds: number) => ({
    version,
    busySeconds,
    totalSeconds,
  });

  it.each([
    ['the first sample', null, sample(1, 10, 100), null],
    ['the same reading', sample(1, 10, 100), sample(1, 10, 100), null],
    ['a quarter busy', sample(1, 10, 100), sample(2, 35, 200), 25],
    ['idle', sample(1, 10, 100), sample(2, 10, 200), 0],
    ['after a reboot', sample(9, 500, 9000), sample(1, 1, 10), null],
  ])('%s', (_, before, now, percent) => {
    expect(getCpuPercent(before, now)).toBe(percent);
  });
});

describe('boots', () => {
  it('a reboot is detected when the boot marker changes', () => {
    const at = (bootMarker: string | null) =>
      makeNode('a', { machineStatus: { stage: 'running', ready: true, unmetConditions: [], bootMarker } });
    expect(hasNewBootMarker(at('x'), at('y'))).toBe(true);
    expect([
      hasNewBootMarker(at('x'), at('x')),
      hasNewBootMarker(at(null), at('y')),
      hasNewBootMarker(undefined, at('y')),
    ]).toEqual([false, false, false]);
  });
});
