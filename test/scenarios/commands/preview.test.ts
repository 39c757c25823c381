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
