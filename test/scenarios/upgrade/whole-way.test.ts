import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createNewestScenario } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { pass } from '../../helpers/computer.ts';
import { drive, type RunDriver } from '../../helpers/run-driver.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

const size = { columns: 80, rows: 24 };

function openCluster(): Promise<RunPractice> {
  const nodes = createHomelabScenario(Date.now(), 'v1.14.8')
    .nodes.slice(0, 1)
    .map((node) => ({ ...node, kubernetesVersion: 'v1.37.1' }));
  const scenario = { ...createNewestScenario(Date.now()), nodes, endpoints: nodes.map(({ address }) => address) };
  return openRunPractice({ scenario: { ...scenario, hasVaryingLoad: false }, pace: 0.05 });
}

async function pressU(lab: RunPractice): Promise<RunDriver> {
  const run = drive(lab, lab.open([], size));
  await run.sees('u upgrade');
  run.key('u');
  return run;
}

/** Chooses the newest of both, and does its Talos step without the round to the latest patch. */
async function upgradeTalos(lab: RunPractice): Promise<RunDriver> {
  const run = await pressU(lab);
  await run.sees(/Talos v1\.15\.0 +3 steps +the newest, with Kubernetes v1\.38/);
  run.key('jj');
  await run.sees(/in all: 2 reboots, .*\n.*no way back after step 3, Kubernetes 1\.38/);
  run.key('\r');
  await run.sees(/Ready to upgrade v1\.14\.8 → v1\.14\.9, step 1 of 3.*S skip this round/s);
  run.key('S');
  await run.sees(/Ready to upgrade v1\.14\.8 → v1\.15\.0, step 1 of 2.*in all: 1 reboot/s);
  await run.start('R start');
  await run.confirm('ryzen');
  await run.sees(/Complete: 1 node upgraded to v1\.15\.0.*n plan the next step .*recommended/s);
  return run;
}

it('one choice leads through Talos and Kubernetes to files that match, also after a kill between the steps', async () => {
  const lab = await openCluster();
  const folder = join(lab.sandbox.workingDirectory, 'talos');
  cpSync(join(lab.practice.directory, 'configuration'), folder, { recursive: true });
  const makefile = join(folder, 'Makefile');
  writeFileSync(makefile, 'TALOS_VERSION := v1.14.8\nKUBERNETES_VERSION := 1.37.1\n');
  const first = await upgradeTalos(lab);
  first.key('n');
  await first.sees('Ready to upgrade Kubernetes to v1.38');
  first.key('1');
  await first.sees(/▸ ● Kubernetes v1\.38/);
  expect(first.terminal.text()).not.toContain('up to date   with Kubernetes');
  first.terminal.kill('SIGKILL');
  await first.terminal.waitForExit();

  const second = await pressU(lab);
  await second.sees('Ready to upgrade Kubernetes to v1.38');
  await second.start('R start');
  for (let component = 0; component < 4; component++) await second.confirm('ryzen');
  await second.sees('m update the manifests');
  expect(second.terminal.text()).not.toContain('plan the next step');
  expect([lab.installs(), readdirSync(join(lab.stateFolder, 'goals'))]).toEqual([{ '192.168.1.101': 1 }, []]);

  await second.sees(/c update your files +old versions in \d+ lines/);
  second.key('c');
  await second.sees(/\[x\] Makefile:1 +Talos 1\.14\.8 → 1\.15\.0/);
  second.key('\r');
  await second.sees('Type yes');
  second.key('yes');
  await second.sees(': yes');
  second.key('\r');
  await second.sees('written: ');
  expect(readFileSync(makefile, 'utf8')).toMatch(/^TALOS_VERSION := v1\.15\.0\nKUBERNETES_VERSION := 1\.38\.\d+\n$/);
});

it('a downgrade ends the way', async () => {
  const lab = await openCluster();
  const first = await upgradeTalos(lab);
  first.key('D');
  await first.sees('downgrade v1.15.0 → v1.14.8');
  await first.quit();

  const second = await pressU(lab);
  await second.sees('Which version do you want?');
  await pass(30_000);
  expect(second.terminal.text()).toContain('Which version do you want?');
});
