import { expect, it } from 'vitest';
import type { PlacementPod } from '../../source/domain/forecast/placement.ts';
import { parseWorkloadKey } from '../../source/domain/kubernetes/workload.ts';
import { attendRun } from '../helpers/attended-run.ts';
import { nodeObject, podObject, readPlacementOf } from '../helpers/scheduling.ts';
import { simulatedStart } from '../helpers/whole-lab.ts';
import { workloadReading } from '../helpers/workloads.ts';

async function upgradeBeside(job: Partial<PlacementPod>) {
  const read = await readPlacementOf([nodeObject('intel'), podObject('backup-0', 'intel')]);
  const placement = {
    ...read,
    pods: read.pods.map((one) => ({
      ...one,
      workload: parseWorkloadKey('Job apps/backup'),
      hasClaims: true,
      createdAt: simulatedStart,
      ...job,
    })),
  };
  const run = await attendRun('upgrade', ['intel'], {
    handlers: {
      jobWaitMs: 900_000,
      readKubernetes: async () => ({
        nodes: [{ name: 'intel', cordoned: false, ready: true }],
        evictable: {},
        blocked: [],
        placement,
      }),
      readWorkloads: async () => ({ ...workloadReading(), placement }),
    },
  });
  await run.until(({ phase }) => phase === 'confirming');
  const said = run.state().pendingConfirmation?.does.join();
  const since = Date.now();
  async function countMinutes(): Promise<number> {
    await run.until(() => run.started().length > 0);
    return Math.floor((Date.now() - since) / 60_000);
  }
  return { run, placement, said, countMinutes };
}

it('names a Job with a volume, and waits for it up to the limit', async () => {
  const { said, countMinutes } = await upgradeBeside({});
  expect([said, await countMinutes()]).toEqual([expect.stringContaining('apps/backup'), 15]);
});

it.each(['ends', 'is skipped'])('goes on at once when the Job %s', async (what) => {
  const { run, placement, countMinutes } = await upgradeBeside({});
  await run.until(({ isAwaitingJobs }) => isAwaitingJobs === true);
  if (what === 'ends') placement.pods = [];
  else await run.choose('skip jobs');
  expect(await countMinutes()).toBe(0);
});

it.each([{ hasClaims: false, workload: parseWorkloadKey('Job apps/report') }, { node: 'ryzen' }, { createdAt: 0 }])(
  'does not wait for a Job with %j',
  async (job) => {
    const { said, countMinutes } = await upgradeBeside(job);
    expect([said, await countMinutes()]).toEqual(['', 0]);
  },
);
