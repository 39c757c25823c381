import { describe, expect, it } from 'vitest';
import { listOffers } from '../../source/domain/run/stop/offers.ts';
import type { RunState } from '../../source/domain/run/types.ts';
import { assessRollback } from '../../source/domain/run/undo/go-back-text.ts';
import { createReportReader } from '../../source/program/preflight/read-reports.ts';
import { attendRun } from '../helpers/attended-run.ts';
import { podOn, workloadReading } from '../helpers/workloads.ts';

const names = ['intel', 'm1mac', 'ryzen'];

/** Once two nodes are upgraded, a client on the third fails for as long as one of them runs the new version. */
async function stopRun() {
  const world = { getVersions: (): readonly string[] => [], isBroken: false };
  function getPod() {
    const count = world.getVersions().filter((version) => version === 'v1.13.3').length;
    world.isBroken = count >= (world.isBroken ? 1 : 2);
    return podOn('ryzen', world.isBroken ? 'not ready' : null);
  }
  const handlers = {
    readWorkloads: async () => workloadReading({ 'Deployment shop/web': { pods: [getPod()], wanted: 1 } }),
    patienceMs: 60_000,
  };
  const run = await attendRun('upgrade', names, { handlers });
  world.getVersions = () => names.map((name) => run.getNode(name).node.talosVersion);
  expect(await run.stop()).toEqual(['paused', 'upgraded', 'upgraded', 'untouched']);
  return { run, handlers, world };
}

const getMoment = ({ phase, at, step, nodes }: RunState): string =>
  [phase, at, step?.isStarted, step?.end?.kind, nodes[at]?.condition].join();

const momentCount = 12;

it.each([...Array(momentCount + 1).keys()])(
  'the recommendation restores service after a kill at step %i',
  async (lastStep) => {
    const { run, handlers, world } = await stopRun();
    const moments = [getMoment(run.state())];
    const isRestored = () => assessRollback(run.state(), null)?.isLikelyCause === true;
    await run.choose('rollback');
    await run.until((state) => {
      if (getMoment(state) !== moments.at(-1)) moments.push(getMoment(state));
      return moments.length > lastStep || isRestored();
    });
    await run.restart(handlers);
    await run.stop();
    // A kill between a confirmation and its start leaves the choice to the user again.
    if (world.getVersions().includes('v1.13.3')) {
      expect(listOffers(run.state(), null)[0]).toMatchObject({ choice: 'rollback', isRecommended: true });
      await run.choose('rollback');
    }
    await run.until(isRestored);
    expect([run.started(), world.getVersions()]).toEqual([
      ['upgrade', 'upgrade', 'rollback', 'rollback'],
      names.map(() => 'v1.13.1'),
    ]);
  },
);

/** Upgrades intel, and begins its downgrade. Without a record of its boots, that is an installation. */
async function beginDowngrade(hasRecords: boolean) {
  const records = { read: createReportReader('') };
  const boots = hasRecords ? { '192.168.1.102': [{ at: 0, version: 'v1.13.1' }] } : {};
  const handlers = { readPast: () => ({ changes: [], boots, ...records.read() }) };
  const run = await attendRun('upgrade', ['intel'], { handlers, evictable: { intel: 1 } });
  records.read = createReportReader(run.lab.folder);
  await run.stop();
  run.lab.drained.length = 0;
  await run.beginNext('v1.13.1');
  return { run, handlers };
}

describe.each([
  ['rollback', true],
  ['upgrade', false],
])('a downgrade by %s', (command, hasRecords) => {
  it.each([...Array(9).keys()])(
    'runs its command once after a kill at step %i, and leaves no cordon',
    async (lastStep) => {
      const { run, handlers } = await beginDowngrade(hasRecords);
      const moments = new Set<string>();
      await run.until((state) => moments.add(getMoment(state)).size > lastStep || state.phase === 'ended');
      if (run.state().phase !== 'ended') await run.restart(handlers);
      if ((await run.stop())[0] === 'failed') {
        await run.choose('retry');
        await run.stop();
      }
      const { node, cordoned } = run.getNode('intel');
      expect([run.started(), node.talosVersion, cordoned]).toEqual([['upgrade', command], 'v1.13.1', false]);
      if (hasRecords) expect(run.lab.drained).toContain('intel');
    },
  );
});
