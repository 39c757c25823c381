import { expect, it } from 'vitest';
import { RunImagePuller } from '../../../../../source/state/run/handlers/app-images.ts';
import { createClusterChecker } from '../../../../../source/state/run/handlers/cluster-checker.ts';
import { Comparer } from '../../../../../source/state/run/handlers/comparer.ts';
import { foundAt } from '../../../../domain/run/run-lab.ts';
import { homelabNodes } from '../../../../helpers/cluster.ts';
import { denied, ok } from '../../../../helpers/nodes.ts';
import { quietKubernetes } from '../../../../helpers/plans.ts';
import { placementWithPending, workloadReading } from '../../../../helpers/workloads.ts';
import { intel, kubeconfigRefusal, m1mac, runOf, ryzen, signal, stubHandlers } from './handler-stubs.ts';

function placeBackup(hasClaims: boolean, job = 'backup') {
  const { nodes, pods } = placementWithPending(`Job shop/${job}`, ['m1mac', 'intel']);
  return { nodes, pods: [...pods, ...pods.map((pod) => ({ ...pod, node: 'm1mac', hasClaims }))] };
}
const reportWith = (more: object) => ok({ ...quietKubernetes(homelabNodes), ...more });
const withBackup = { placement: placeBackup(true) };
const node = { ...m1mac, name: 'mac' };

it.each([
  ['cannot be read', denied],
  ['has no known pods', reportWith({})],
])('lists no Jobs in a cluster that %s', async (_, kubernetes) => {
  const { handlers, readWorkloads } = stubHandlers({ cluster: { kubernetes } });
  expect([await handlers.listJobs(node, signal), readWorkloads.mock.calls]).toEqual([[], []]);
});

it('lists a database dump that has begun since the check, in a cluster without volumes', async () => {
  const withDump = { placement: placeBackup(false) };
  const { handlers, readWorkloads } = stubHandlers({
    cluster: { kubernetes: reportWith({ placement: placeBackup(false, 'report') }) },
  });
  readWorkloads.mockResolvedValue(workloadReading({}, withDump));
  expect(await handlers.listJobs(node, signal)).toEqual(['shop/backup']);
});

it('lists the Jobs afresh, and does not take a failed read for none', async () => {
  const { handlers, readWorkloads, survey } = stubHandlers({ cluster: { kubernetes: reportWith(withBackup) } });
  expect(await handlers.listJobs(node, signal)).toBeNull();
  readWorkloads.mockResolvedValue(workloadReading({}, withBackup));
  expect(await handlers.listJobs(node, signal)).toEqual(['shop/backup']);
  survey.readKubeconfig.mockResolvedValue(kubeconfigRefusal);
  expect(await handlers.listJobs(node, signal)).toBeNull();
});

it.each([
  [0, 60_000, [expect.stringContaining('shop/backup')]],
  [1, 60_000, []],
  [0, 0, []],
])('announces the wait only before a first attempt: %i attempts, a limit of %i ms', async (starts, jobWaitMs, does) => {
  const { options, planes } = stubHandlers({ cluster: { kubernetes: reportWith(withBackup) } });
  const checker = createClusterChecker(
    { ...options, jobWaitMs },
    planes,
    new Comparer(options, planes),
    new RunImagePuller(options),
  );
  const passed = { blocked: [], checks: [], found: foundAt(node.address) };
  const { found } = await checker.completeCheck(runOf([{ starts }]), node, passed, signal);
  expect(found?.does).toEqual(does);
  expect(found).not.toHaveProperty('ahead');
});

it.each([
  [0, 60_000, false],
  [1, 60_000, true],
  [0, 0, true],
])(
  'forecasts an outage for a backup unless it is awaited: %i attempts, a limit of %i ms',
  async (starts, jobWaitMs, isListed) => {
    const { options, planes } = stubHandlers({ cluster: { kubernetes: reportWith(withBackup) } });
    const checker = createClusterChecker(
      { ...options, jobWaitMs },
      planes,
      new Comparer(options, planes),
      new RunImagePuller(options),
    );
    const passed = { blocked: [], checks: [], found: foundAt(node.address) };
    const { found } = await checker.completeCheck(runOf([{ starts }]), node, passed, signal);
    expect(found?.before.forecast?.some(({ key }) => key === 'Job shop/backup')).toBe(isListed);
  },
);

it.each([
  ['goes on', [], false],
  ['ends at a new warning', ['new'], true],
])('looks at the later workers only if the row must be renewed: it %s', async (_, warnings, isOffered) => {
  const { options, planes } = stubHandlers({ cluster: { kubernetes: reportWith(withBackup) } });
  const checker = createClusterChecker(
    { ...options, jobWaitMs: 60_000 },
    planes,
    new Comparer(options, planes),
    new RunImagePuller(options),
  );
  const nodes = [ryzen, m1mac, intel].map((one) => ({ ...one, role: 'worker' as const }));
  const run = runOf([{ state: 'done' }, {}], {}, { nodes });
  const check = async (state: typeof run, found: ReturnType<typeof foundAt>) =>
    (await checker.completeCheck(state, m1mac, { blocked: [], checks: [], found }, signal)).found ?? undefined;
  const row = await check(run, foundAt(m1mac.address));
  const found = await check({ ...run, row }, { ...foundAt(m1mac.address), warnings });
  expect([found?.ahead !== undefined, found?.laterWarnings !== undefined]).toEqual([isOffered, isOffered]);
});
