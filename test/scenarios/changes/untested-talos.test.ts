import { expect, it } from 'vitest';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { answerPlainly } from '../../helpers/answer-plainly.ts';
import { withDocuments } from '../../helpers/current-cluster.ts';
import { openLabWithKubernetes } from '../../helpers/lab.ts';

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
