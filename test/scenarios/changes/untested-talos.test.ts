import { expect, it } from 'vitest';
import { untestedTalosKey } from '../../../source/domain/talos/tested-minor.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { withDocuments } from '../../helpers/current-cluster.ts';
import { openLabWithKubernetes } from '../../helpers/lab.ts';
import { typeName } from '../../helpers/live-view.ts';
import type { Terminal } from '../../helpers/pty.ts';

const openOn = (version: string) =>
  openLabWithKubernetes({
    scenario: { ...withDocuments(createHomelabScenario(Date.now(), version).nodes), talosctlVersion: '1.15.0' },
  });
const wipe = ['fix', 'wipe-ephemeral', 'intel', '--dry-run'];
const override = ['--override', 'untested-talos'];

it('on Talos 1.16, looking works, and a reset and a replacement need an override', async () => {
  const lab = await openOn('v1.16.0');
  expect(await lab.run('nodes')).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('v1.16.0') });
  lab.fault('etcd-lost:intel');
  expect((await lab.run(...wipe)).stdout).toMatch(/^blocked: intel runs Talos v1\.16\.0/m);
  expect((await lab.run(...wipe, ...override)).stdout).not.toMatch(/^blocked: intel runs Talos/m);

  lab.practice.clearFaults();
  lab.fault('node-down:m1mac');
  const replace = ['replace', 'm1mac', '--dry-run'];
  expect(await lab.run(...replace)).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('untested-talos') });
  expect((await lab.run(...replace, ...override)).stdout).not.toContain('untested-talos');
});

it('on Talos 1.15, a reset needs no override', async () => {
  const lab = await openOn('v1.15.0');
  lab.fault('etcd-lost:intel');
  const { stdout } = await lab.run(...wipe);
  expect(stdout).toContain('talosctl reset');
  expect(stdout).not.toContain('untested-talos');
});

it('on Talos 1.16, a restore wipes only with the override', async () => {
  const lab = await openOn('v1.16.0');
  const { snapshot } = JSON.parse((await lab.run('etcd', 'snapshot', 'backups/', '--json')).stdout);
  lab.fault('quorum-lost');
  const args = ['etcd', 'restore', snapshot.path];
  expect(JSON.parse((await lab.run(...args, '--json')).stdout).restore).toMatchObject({
    step: 'blocked',
    commands: [],
  });
  const blocked = lab.view({ args });
  expect((await blocked.waitForExit()).exitCode).toBe(1);
  expect(blocked.text()).toMatch(/--override\s+untested-talos/);
  expect(lab.talosctl.calls().filter((call) => call.startsWith('reset '))).toEqual([]);

  const allowed = lab.view({ args: [...args, ...override] });
  await answerPlainly(allowed, /Type ryzen to wipe/, 'ryzen', /Type ryzen to restore etcd/);
});

async function press(terminal: Terminal, keys: string, shown: string | RegExp): Promise<void> {
  terminal.write(keys);
  await terminal.waitFor(shown);
}

async function openRestorePage(version: string, ...faults: readonly string[]) {
  const lab = await openOn(version);
  await lab.run('etcd', 'snapshot', 'backups/');
  lab.fault(...faults);
  const screen = lab.view({ columns: 80, rows: 24 });
  await screen.waitFor(/ryzen[\s\S]*\? help/);
  await press(screen, 'V', 'Restore etcd');
  await press(screen, '\r', 'snapshot:');
  await press(screen, '\x15backups', /snapshot: backups/);
  await press(screen, '\r', /snapshot +backups/);
  screen.write('c');
  return { lab, screen };
}

it('on Talos 1.16, the screen asks for the override before a restore wipes', async () => {
  const { lab, screen } = await openRestorePage('v1.16.0', 'quorum-lost');
  await screen.waitFor(/Type untested-talos to continue anyway.*Esc: not now/);
  expect(screen.text()).toContain('runs Talos v1.16.0');
  await typeName(screen, 'untested-talos');
  await screen.waitFor(/Type ryzen to wipe/);
  expect(lab.talosctl.calls().filter((call) => call.startsWith('reset '))).toEqual([]);

  // An Enter that comes with other keys confirms nothing, and the reason must be whole beside the long prompt.
  await press(screen, 'ryzen\r', /Type ryzen to .* ryzen.*press Enter again to confirm/);
});

it('on Talos 1.16, the screen asks for no override if a restore would wipe nothing', async () => {
  const { screen } = await openRestorePage('v1.16.0');
  await screen.waitFor(/etcd has (a )?quorum/);
  expect(screen.raw()).not.toContain(untestedTalosKey);
});

it('on Talos 1.16, the screen offers the override for a replacement', async () => {
  const lab = await openOn('v1.16.0');
  lab.fault('node-down:m1mac');
  const screen = lab.view({ columns: 150, rows: 50 });
  await screen.waitFor(/m1mac .*not responding[\s\S]*\? help/);
  await press(screen, 'e', /replace its machine|back up etcd/);
  await press(screen, 'G', 'replace its machine');
  await press(screen, 'P', /Type untested-talos to continue anyway.*Esc: not now/);
  await typeName(screen, 'untested-talos');
  await screen.waitFor(/Type m1mac to /);
});
