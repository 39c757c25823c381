import { expect, it } from 'vitest';
import { openLabWithKubernetes } from '../../helpers/lab.ts';

it.each([
  ['nodes', /^homelab · 3 nodes .*▲ 1 degraded/s],
  ['health', /^Talos checks of homelab/],
])('%s shows the nodes on a terminal before its verdict, and calls none healthy until then', async (command, start) => {
  const lab = await openLabWithKubernetes();
  lab.fault('disk-full:intel');
  const terminal = lab.view({ columns: 80, rows: 60, args: [command] });
  await terminal.waitFor(/intel .*○ checking/);
  expect(terminal.text()).not.toContain('healthy');
  expect(terminal.wrapped()).toEqual([]);
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 1 });
  expect(terminal.text()).toMatch(start);
  expect(terminal.text()).not.toContain('checking');
});

it('writes no preview into a pipe', async () => {
  const lab = await openLabWithKubernetes();
  expect((await lab.run('nodes')).stdout).not.toMatch(/checking|\u001b/);
});

it('etcd members lists the members on a terminal while a silent one is still awaited', async () => {
  const lab = await openLabWithKubernetes();
  lab.fault('node-blackholed:intel');
  const startedAt = Date.now();
  const terminal = lab.view({ columns: 80, rows: 24, args: ['etcd', 'members'] });
  await terminal.waitFor(/MEMBER ID.*intel/s);
  expect(Date.now() - startedAt).toBeLessThan(4000);
  expect(terminal.text()).not.toContain('3 of 3');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 1 });
  expect(terminal.text()).toContain('2 of 3');
  expect(terminal.text().match(/MEMBER ID/g)).toHaveLength(1);
});

it('apps lists the applications on a terminal before their CPU usage is known', async () => {
  const lab = await openLabWithKubernetes();
  const terminal = lab.view({ columns: 100, rows: 40, args: ['apps'] });
  await terminal.waitFor(/default\/web/);
  expect(terminal.text()).not.toContain(' %');
  expect(await terminal.waitForExit()).toMatchObject({ exitCode: 0 });
  expect(terminal.text()).toMatch(/default\/web.* %/);
  expect(terminal.text().match(/default\/web/g)).toHaveLength(1);
});
