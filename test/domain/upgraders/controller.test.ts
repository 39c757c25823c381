import { expect, it } from 'vitest';
import { formatUnboundStep } from '../../../source/domain/advice/actions.ts';
import {
  adviseRevertInGit,
  findControllerBlocker,
  listRevertSteps,
  namesVersion,
  type Upgrader,
} from '../../../source/domain/upgraders/controller.ts';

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

it('counts the ten minutes from the start of the work', () => {
  const upgrader = tuppr(['intel']);
  const late = { ...upgrader, progress: { ...upgrader.progress, since: 3_600_000 } };
  expect(findControllerBlocker([late], 3_601_000)).not.toBeNull();
});

it.each<[Partial<Upgrader>, boolean, boolean]>([
  [{}, false, false],
  [{ isSuspended: true }, false, true],
  [{ isBusy: true }, true, true],
  [{ isBusy: true, isSuspended: true }, false, true],
])(
  'advises to suspend a controller only if it works, and to resume a suspended one (%j)',
  (state, suspends, resumes) => {
    const upgrader = { ...tuppr([]), ...state };
    const advice = adviseRevertInGit(upgrader, 'v1.14.8');
    const commands = listRevertSteps(upgrader).map(formatUnboundStep).join();
    expect(commands.includes('annotate --field-manager=talos-tui talosupgrade cluster')).toBe(suspends);
    expect(advice.includes('remove the annotation')).toBe(resumes);
  },
);

it.each([
  ['v1.14.9', '1.14.9', true],
  ['v1.14.9', null, false],
  [null, 'v1.14.9', false],
])('compares the version %j with %j, with or without its "v"', (version, other, isSame) => {
  expect(namesVersion({ version }, other)).toBe(isSame);
});
