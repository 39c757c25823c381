import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { UpgradePlan } from '../../../source/domain/preflight/plan.ts';
import { getWorldAt } from '../../../source/simulator/cluster/world.ts';
import { createActionReader, readScenario } from '../../../source/simulator/practice/practice-folder.ts';
import { replayOperators } from '../../../source/simulator/storage/replay.ts';
import { until } from '../../helpers/computer.ts';
import { drive, driveRun, expectNoDoubleUpgrade, type RunDriver } from '../../helpers/run-driver.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

const withStorage = { scenario: { storage: true } } as const;
const upgrade = ['upgrade', '--to', 'v1.13.3'];

/** Waits for the report, and reads the one in Markdown. */
async function reportOf({ lab, sees }: RunDriver, nodes: number, result = '✔ complete'): Promise<string> {
  await sees(new RegExp(`${result}: ${nodes} of ${nodes} nodes upgraded`, 'i'));
  await sees((shown) => !shown.text().includes('writing the report'));
  return readFileSync(join(lab.stateFolder, 'runs', lab.journals()[0]?.replace('jsonl', 'md') ?? ''), 'utf8');
}

const worldOf = ({ practice: { directory } }: RunPractice) =>
  getWorldAt(readScenario(directory), createActionReader(directory)(), Date.now());

/** What the operators knew at each cordon, whatever the program made of it. */
function atEachCordon(lab: RunPractice) {
  const world = worldOf(lab);
  return world.actions
    .filter((action) => 'fault' in action && action.fault === 'cordoned')
    .filter((action, index, all) => all[index - 1]?.node !== action.node)
    .map(({ at }) => replayOperators(world, at));
}

it('upgrades three nodes with healthy storage without an override, and waits between them', async () => {
  // The primary starts on the first node, so that the run moves it to a later one.
  // With the default waits after each node, the storage would be whole before the run looks.
  const config = { upgrade: { steadyTime: 0, podWatchTime: 0 } };
  const lab = await openRunPractice({ ...withStorage, faults: ['cordoned:ryzen'], config });
  await until(() => replayOperators(worldOf(lab), Date.now()).primary.current === 1);
  lab.practice.clearFaults();
  const run = drive(lab, lab.open(upgrade));
  await run.begin();
  for (const name of ['intel', 'm1mac', 'ryzen']) await run.confirm(name);
  expect(await reportOf(run, 3)).not.toContain('Overridden');
  // Before each node but the first, at least for Ceph's next check.
  expect(
    lab
      .events()
      // A workload may be seen back at any moment of the wait.
      .filter((type) => type !== 'availability')
      .join()
      .match(/storage awaited,storage whole/g),
  ).toHaveLength(2);
  const whole = { recovery: null, replicas: { 'media/photos': ['good', 'good', 'good'] } };
  expect(atEachCordon(lab)).toMatchObject([1, 0, 0].map((current) => ({ ...whole, primary: { current } })));
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it('still waits for a hanging rebuild after kill -9, and reports its override', async () => {
  const args = [...upgrade, '--nodes', 'intel,m1mac'];
  const rebuild = 'rebuilding media/photos, 62 %';
  const killed = await driveRun({ ...withStorage, args, faults: ['rebuild-hangs:intel'] });
  const { lab } = killed;
  await killed.begin();
  await killed.confirm('intel');
  await killed.sees(rebuild);
  killed.terminal.kill('SIGKILL');
  await killed.terminal.waitForExit();

  const run = drive(lab, lab.open(args));
  // Until the run is found, the plan is on the screen, and it names the rebuild too. The footer has only keys that work.
  await run.sees('risks data loss');
  // Ceph needs no override.
  await run.sees((shown) => shown.text().includes(rebuild) && !shown.text().includes('Ceph'));
  expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 });
  await run.choose('o', 'm1mac');
  await run.confirm('m1mac');
  // The last node gets the same wait.
  await run.sees((shown) => /W stop waiting +the run ends/.test(shown.text()) && shown.text().includes(rebuild));
  run.key('W');
  const report = await reportOf(run, 2, '✖ ended with problems');
  expect(report).toMatch(/Problems in the cluster\n[^#]*media\/photos/);
  expect(report).toMatch(/Overridden\n[^#]*m1mac[^#]*media\/photos/);
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

/** The blockers of a dry run with these faults, as "CHECK: REASON; REMEDY". */
async function blockersWith(...faults: readonly string[]) {
  const lab = await openRunPractice({ ...withStorage, faults });
  const { exitCode, stdout } = await lab.run(...upgrade, '--dry-run', '--json');
  const { checks }: Pick<UpgradePlan, 'checks'> = JSON.parse(stdout);
  expect(exitCode).toBe(1);
  return checks.flatMap(({ id, findings }) =>
    findings.filter(({ status }) => status === 'blocked').map(({ reason, remedy }) => `${id}: ${reason}; ${remedy}`),
  );
}

const matching = (...all: readonly RegExp[]) => all.map((one) => expect.stringMatching(one));

it('reports all storage blockers before the first node, with no false positives', async () => {
  expect(await blockersWith('last-replica:ryzen', 'single-database:m1mac', 'ceph-unavailable')).toEqual(
    matching(
      /^storage: .*media\/photos/,
      /^storage: ryzen .*media\/photos/,
      /^storage: .*PG_AVAILABILITY/,
      /^storage: .*m1mac.*home\/wiki/,
    ),
  );
});

it('blocks if the storage cannot be read, and says so before it advises more replicas', async () => {
  const blockers = await blockersWith('storage-forbidden');
  expect(blockers.slice(-3)).toEqual(matching(/^storage: .*Longhorn/, /^storage: .*Ceph/, /^storage: .*CloudNativePG/));
  expect(blockers[0]).toMatch(/^drain: .*resolve the Storage check first/);
});
