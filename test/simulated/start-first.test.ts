import { expect, it, vi } from 'vitest';
import { describeRunLeftovers } from '../../source/domain/run/preflight/leftovers.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import { AppError } from '../../source/text/errors.ts';
import { attendRun } from '../helpers/attended-run.ts';
import { createMovingCluster } from '../helpers/moving-cluster.ts';

type Calls = ReturnType<ReturnType<typeof createMovingCluster>['connect']>;

const homes = { wiki: ['intel'], photos: ['m1mac'], web: ['intel', 'm1mac'] };

/**
 * Upgrades intel, m1mac and ryzen. Each change of the cluster has two steps, the moments before and after it.
 * @param lastStep - the program dies at this one, and changes nothing more
 */
async function openUpgrade(lastStep = Number.POSITIVE_INFINITY, withCalls = (calls: Calls) => calls) {
  let getNode: Awaited<ReturnType<typeof attendRun>>['getNode'] | undefined;
  const cluster = createMovingCluster(homes, (name) => getNode?.(name).cordoned ?? false);
  const life = { steps: 0, onDeath() {} };
  function step(): void {
    if (life.steps++ === lastStep) life.onDeath();
    if (life.steps > lastStep) throw new AppError('cancelled', 'killed');
  }
  const handlers = cluster.connect((make) => {
    step();
    make();
    step();
  });
  const run = await attendRun('upgrade', ['intel', 'm1mac', 'ryzen'], { handlers: withCalls(handlers) });
  ({ getNode } = run);
  life.onDeath = run.kill;
  return { run, cluster, life };
}

const isOver = ({ phase }: RunState) => ['ended', 'failed', 'paused'].includes(phase);
const stepCount = 22;

it('an upgrade takes no Deployment down, moves only the first pods twice, and keeps replicas apart', async () => {
  const { run, cluster, life } = await openUpgrade();
  expect(await run.stop()).toEqual(['ended', 'upgraded', 'upgraded', 'upgraded']);
  expect([[...cluster.outages], cluster.listLeftovers(), run.state().temporary]).toEqual([
    [],
    [],
    { pods: [], nodes: [] },
  ]);
  expect(['photos', 'web'].map(cluster.listNodesOf)).toEqual([['intel'], ['intel', 'm1mac']]);
  expect(life.steps).toBe(stepCount);
});

it.each([...Array(stepCount).keys()])(
  'a kill at step %i leaves nothing unnamed, and nothing after the resume',
  async (lastStep) => {
    const { run, cluster, life } = await openUpgrade(lastStep);
    await run.until(() => life.steps > lastStep);
    const named = describeRunLeftovers(run.state()).join();
    for (const name of cluster.listLeftovers()) expect(named).toMatch(new RegExp(`kubectl (label|taint) [^,]*${name}`));
    await run.restart(cluster.connect());
    await run.until((state) => state.phase === 'confirming' || isOver(state));
    expect([run.state().phase, cluster.listLeftovers(), [...cluster.outages]]).toEqual(['confirming', [], []]);
  },
);

it('an abort during a drain gives the pods back and removes the taints before the report', async () => {
  const { run, cluster } = await openUpgrade();
  await run.until(({ at }) => at === 1 && cluster.listLeftovers().length > 0);
  await run.choose('abort');
  await run.until(() => Boolean(run.progress()?.report));
  expect([cluster.listLeftovers(), cluster.listNodesOf('photos')]).toEqual([[], ['m1mac']]);
  expect(run.progress()?.report).not.toContain('kubectl label');
});

it('a run undoes what another computer has left, and takes over the pods of its own node', async () => {
  const { run, cluster } = await openUpgrade();
  const { moves } = cluster.connect();
  await moves.setTaints(undefined as never, ['ryzen'], true);
  for (const name of ['wiki-0', 'photos-1'])
    await moves.release(undefined as never, { name: `default/${name}` } as never);
  await run.until(() => run.started().length > 0);
  expect([cluster.listLeftovers(), [...cluster.outages]]).toEqual([[], []]);
  expect(['wiki', 'photos'].map(cluster.listNodesOf)).toEqual([['ryzen'], ['m1mac']]);
});

it('a pod whose release is refused is evicted as usual', async () => {
  const { run, cluster } = await openUpgrade(undefined, (calls) => ({
    ...calls,
    moves: { ...calls.moves, release: async () => 'denied' },
  }));
  await run.until(() => run.started().length > 0);
  expect([cluster.listNodesOf('wiki'), run.state().temporary?.pods]).toEqual([['ryzen'], []]);
});

it('a run goes on if the taint cannot be set', async () => {
  const setTaints = vi.fn().mockRejectedValueOnce(new AppError('other', 'denied')).mockResolvedValue(undefined);
  const { run, cluster } = await openUpgrade(undefined, (calls) => ({
    ...calls,
    moves: { ...calls.moves, setTaints },
  }));
  expect([(await run.stop())[0], [...cluster.outages]]).toEqual(['ended', []]);
});

it('a drain stops, and keeps the old pod, if the new one never joins its Service', async () => {
  const slices = [
    { id: 'wiki', service: 'default/wiki', endpoints: [{ pod: 'default/wiki-0', node: 'intel', isReady: true }] },
  ];
  const { run, cluster } = await openUpgrade(undefined, (calls) => ({
    ...calls,
    moves: { ...calls.moves, read: async (...args) => ({ ...(await calls.moves.read(...args)), slices }) },
  }));
  expect(await run.stop()).toEqual(['failed', 'untouched', 'untouched', 'untouched']);
  expect(
    run
      .state()
      .reasons.map(({ text }) => text)
      .join(),
  ).toContain('default/wiki (not in the Service default/wiki yet)');
  expect([cluster.listLeftovers(), cluster.listNodesOf('wiki'), run.getNode('intel').cordoned]).toEqual([
    [],
    ['intel'],
    false,
  ]);
});
