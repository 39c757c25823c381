import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { driveRun } from '../../helpers/run-driver.ts';
import { openRunPractice, type RunPractice } from '../../helpers/run-practice.ts';

const readAudit = ({ stateFolder }: RunPractice): string => readFileSync(`${stateFolder}/audit.jsonl`, 'utf8');

async function isIntelCordoned(lab: RunPractice): Promise<boolean> {
  const { stdout } = await lab.run('nodes', 'intel', '--json');
  return JSON.parse(stdout).nodes[0].kubernetes.cordoned;
}

it('a reboot drains a node that the user has cordoned, and keeps the cordon', async () => {
  const lab = await openRunPractice({ faults: ['cordoned:intel'] });
  const { exitCode, stdout } = await lab.run('reboot', 'intel', '--yes', 'intel');
  expect(stdout).toContain('Its pods are evicted');
  expect(exitCode).toBe(0);
  expect(await isIntelCordoned(lab)).toBe(true);
});

it('a disruption budget blocks the upgrade of a cordoned node', async () => {
  const lab = await openRunPractice({ faults: ['cordoned:intel', 'upgrade-drain-blocked:intel'] });
  const { exitCode, stdout } = await lab.run('upgrade', '--to', 'v1.13.3', '--nodes', 'intel', '--dry-run');
  expect(stdout).toContain('blocked by: Drain');
  expect(stdout).toMatch(/^talos-tui drain intel /m);
  expect(exitCode).toBe(1);
});

it.each(['1.13.3', '1.13.9'] as const)(
  'with talosctl %s, an upgrade drains a cordoned node and keeps the cordon',
  async (talosctl) => {
    const args = ['upgrade', '--to', 'v1.13.3', '--nodes', 'intel'];
    const run = await driveRun({ args, talosctl, faults: ['cordoned:intel'] });
    await run.begin();
    await run.confirm('intel');
    await run.sees('✔ Complete: 1 node upgraded');
    await run.quit();
    expect(readAudit(run.lab)).toContain('/eviction');
    expect(readAudit(run.lab)).not.toMatch(/unschedulable\W+(?:false|null)/);
    expect(await isIntelCordoned(run.lab)).toBe(true);
  },
);
