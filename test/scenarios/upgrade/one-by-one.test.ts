import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createAgedScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { driveRun, expectNoDoubleUpgrade, expectNothingRuns } from '../../helpers/run-driver.ts';
import type { RunPractice } from '../../helpers/run-practice.ts';
import { installProgram } from '../../helpers/simulation/computer.ts';

/** Every file in the state folder that others may read, or write. */
function openToOthers({ stateFolder }: RunPractice): readonly string[] {
  return readdirSync(stateFolder, { recursive: true, encoding: 'utf8' }).filter((name) => {
    const { mode } = statSync(join(stateFolder, name));
    return (mode & 0o077) !== 0;
  });
}

it('upgrades three nodes with a gate command between them, and ends with a report', async () => {
  const run = await driveRun({
    config: { upgrade: { gateCommand: ['gate', 'open'], gateRetries: 0, soak: 1 } },
    terminal: { columns: 140 },
    hasDefaultWaits: true,
  });
  const { lab, sees, key } = run;
  let isOpen = false;
  installProgram(lab.sandbox, 'gate', ({ args }) => (isOpen && args.join() === 'open' ? 0 : 1));
  await run.begin();
  await run.confirm('intel');
  await sees(/intel +✔ upgraded/);
  await sees(/cause .*gate/);
  expect(lab.upgradeCalls()).toEqual({ '192.168.1.102': 1 });
  isOpen = true;
  key('p');
  for (const name of ['m1mac', 'ryzen']) {
    await run.confirm(name);
    await sees(new RegExp(`${name} +✔ upgraded`));
  }
  await sees('✔ Complete: 3 of 3 nodes upgraded');
  await sees((shown) => !shown.text().includes('writing the report'));
  expect(lab.talosctl.calls().length).toBeLessThanOrEqual(580);
  const journal = lab.journals()[0] ?? '';
  const runs = join(lab.stateFolder, 'runs');
  const [markdown, json] = ['md', 'json'].map((ending) =>
    readFileSync(join(runs, journal.replace('jsonl', ending)), 'utf8'),
  );
  expect(markdown).toContain(
    'talosctl -e 192.168.1.101 -n 192.168.1.102 patch mc --patch @install-image-192.168.1.102.yaml',
  );
  expect(JSON.parse(json ?? '')).toMatchObject({ outcome: 'complete', from: 'v1.13.1', to: 'v1.13.3' });
  const audit = readFileSync(join(lab.stateFolder, 'audit.jsonl'), 'utf8');
  for (const address of ['192.168.1.101', '192.168.1.102', '192.168.1.103']) {
    expect(audit).toMatch(new RegExp(`"-n","${address}","upgrade","--image"|"upgrade","--image".*"-n","${address}"`));
  }
  const [snapshot = ''] = readdirSync(join(lab.stateFolder, 'snapshots'));
  expect(snapshot).toMatch(/^etcd-homelab-v1\.13\.1-.*\.db$/);
  expect(existsSync(join(runs, journal))).toBe(true);
  expect(openToOthers(lab)).toEqual([]);
  expect(lab.installs()).toEqual({ '192.168.1.101': 1, '192.168.1.102': 1, '192.168.1.103': 1 });
  expectNoDoubleUpgrade(lab);
  await expectNothingRuns(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it('upgrades a sole control plane via its own endpoint, confirmed by name, and a worker by y', async () => {
  const [ryzen, intel] = createHomelabScenario(Date.now()).nodes;
  if (!ryzen || !intel) throw new Error('the homelab has two nodes at least');
  const run = await driveRun({
    scenario: {
      nodes: [ryzen, { ...intel, role: 'worker', etcdMemberId: null }],
      endpoints: [ryzen.address],
    },
    faults: ['upgrade-hangs:ryzen'],
  });
  const { lab, sees } = run;
  await run.begin();
  await run.confirm('ryzen');
  await sees(/ryzen +✔ upgraded/);
  expect(lab.journal()?.entries.some(({ event }) => event.type === 'step ended')).toBe(false);
  // While its only endpoint was away the worker could not answer either: that may have paused the run.
  await sees(/Stopped before intel|Type y to /);
  if (run.terminal.text().includes('Stopped before intel')) run.key('p');
  await run.confirm('y');
  await sees('✔ Complete: 2 of 2 nodes upgraded');
  expect(lab.installs()).toEqual({ [ryzen.address]: 1, [intel.address]: 1 });
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});

it('on Talos 1.6, upgrades one node and reports a rollback when the next install fails', async () => {
  const run = await driveRun({
    args: ['upgrade', '--to', 'v1.6.8', '--nodes', 'oak,elm'],
    scenario: createAgedScenario(Date.now()),
  });
  const { lab, sees } = run;
  await run.begin();
  await run.confirm('elm');
  await sees(/elm +✔ upgraded/);
  await run.asked('oak');
  lab.fault('upgrade-install-fails:oak');
  await run.confirm('oak');
  await sees(/✖ rolled back +v1\.6\.4/);
  await run.choose('x', 'end');
  await sees('Ended early');
  expectNoDoubleUpgrade(lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
  await expectNothingRuns(lab);
});
