import { expect, it } from 'vitest';
import { findControllerBlocker, type Upgrader } from '../../../source/domain/upgraders/controller.ts';

const tuppr = (current: readonly string[]): Upgrader => ({
  ...{ program: 'tuppr', kind: 'TalosUpgrade', name: 'cluster', product: 'Talos', version: 'v1.14.9' },
  ...{ isSuspended: false, obstacles: [] },
  progress: {
    ...{ phase: current.length > 0 ? 'working' : 'waiting', current, since: 0 },
    ...{ message: '', completed: [], failed: [], healthChecks: [], isPartial: false },
  },
});

it('blocks a step while a controller works on a node', () => {
  expect(findControllerBlocker([tuppr(['intel'])], 599_000)).toBe(
    'tuppr is upgrading intel; continue once it has finished',
  );
});

it('does not block between two nodes', () => {
  expect(findControllerBlocker([tuppr([])], 1000)).toBeNull();
});

it('leaves room for a repair once the work has taken ten minutes', () => {
  expect(findControllerBlocker([tuppr(['intel'])], 600_000)).toBeNull();
});
