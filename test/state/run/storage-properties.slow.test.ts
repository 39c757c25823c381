import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { isRunComplete } from '../../../source/domain/run/machine/transitions.ts';
import type { RunDriver } from '../../../source/state/run/run-driver.ts';
import { cases } from '../../helpers/property-seed.ts';
import { attend, clusterId, type Lab, openLab, plan, stateOf } from './runner-lab.ts';
import { acceptedWith, createStorageWorld, type StorageSetup } from './storage-world.ts';

const names = plan.nodes.map(({ name }) => name);

const anySetup: fc.Arbitrary<StorageSetup> = fc.record({
  volumes: fc.array(fc.record({ nodes: fc.subarray(names, { minLength: 2 }), lost: fc.nat(1) }), {
    minLength: 1,
    maxLength: 4,
  }),
  rebuild: fc.integer({ min: 1, max: 150 }),
  status: fc.constantFrom('periodic', 'frozen'),
  lag: fc.nat(60),
  skew: fc.constantFrom(-3600, 0, 3600),
});

/** `late replica`: it fails after the check, while the user is about to confirm. */
const faults = [
  'kill',
  'pause',
  'late replica',
  'replica',
  'replica',
  'unreachable',
  'unreadable',
  'unlisted',
] as const;
const anyFault = fc.record({
  kind: fc.constantFrom(...faults),
  after: fc.integer({ min: 1, max: 25 }),
  size: fc.integer({ min: 1, max: 40 }),
});
type Fault = typeof anyFault extends fc.Arbitrary<infer One> ? One : never;

/** Runs a whole upgrade with a user who confirms everything and overrides nothing. @returns the volumes that were lost */
async function upgrade(lab: Lab, setup: StorageSetup, planned: readonly Fault[]): Promise<readonly string[]> {
  const storage = createStorageWorld(setup);
  const losses: string[] = [];
  const { play } = lab.world;
  lab.world.play = (step) => {
    const name = plan.nodes.find(({ address }) => address === step.node)?.name ?? '';
    losses.push(...storage.takeDown(name, 9).map((volume) => `v${volume} with ${name}`));
    play(step);
  };
  lab.handlers.readStorage = async ({ name }) => storage.answer(name);
  let runner: RunDriver = lab.open();
  runner.begin({ ...plan, ...acceptedWith(storage.reading()) });
  let late: number | null = null;
  async function wait(seconds: number): Promise<void> {
    for (let past = 0; past < seconds && stateOf(runner).phase !== 'ended'; past += 1) {
      if (late !== null && stateOf(runner).phase === 'confirming') {
        storage.failReplica(late);
        late = null;
      }
      attend(runner);
      await vi.advanceTimersByTimeAsync(1000);
    }
  }
  async function restart(seconds: number): Promise<void> {
    await Promise.all([runner.close(), vi.advanceTimersByTimeAsync(seconds * 1000)]);
    runner = lab.open();
    runner.open(clusterId);
    await vi.advanceTimersByTimeAsync(100);
  }
  for (const { kind, after, size } of planned) {
    await wait(after);
    if (stateOf(runner).phase === 'ended') break;
    if (kind === 'kill') await restart(size);
    else if (kind === 'pause') runner.pause();
    else if (kind === 'late replica') late = size;
    else if (kind === 'replica') storage.failReplica(size);
    else storage.fail(kind, size);
  }
  await wait(1500);
  storage.stop();
  expect(isRunComplete(stateOf(runner))).toBe(true);
  return losses;
}

it('no node goes down while a volume would lose its last good replica, and the run still ends', async () => {
  await fc.assert(
    fc.property(anySetup, fc.array(anyFault, { maxLength: 12, size: 'max' }), async (setup, planned) => {
      const lab = openLab();
      try {
        expect(await upgrade(lab, setup, planned)).toEqual([]);
      } finally {
        await lab.remove();
      }
    }),
    { numRuns: cases(60), endOnFailure: true },
  );
}, 120_000);
