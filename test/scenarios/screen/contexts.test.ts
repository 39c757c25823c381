import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { computer, eventually } from '../../helpers/computer.ts';
import { openLab } from '../../helpers/lab.ts';
import { quit } from '../../helpers/live-view.ts';
import { openProgram } from '../../helpers/program.ts';
import { openSandbox } from '../../helpers/sandbox.ts';

/** The processes that answer for practice clusters. */
const serving = (): readonly number[] => computer.findProcesses((words) => words.at(-1) === 'serve');

it('switching contexts fully replaces the first cluster, and switching back works', async () => {
  const terminal = openProgram(openSandbox(), ['--demo'], { columns: 120, rows: 30 });
  await terminal.waitFor(/m1mac .*● healthy/);
  const [first = 0, ...others] = serving();
  expect(first).toBeGreaterThan(0);
  expect(others).toEqual([]);
  terminal.write('C');
  await terminal.waitFor(/▸ \* homelab +● healthy/);
  await terminal.waitFor(/shop +● healthy/);
  terminal.write('G');
  await terminal.waitFor(/▸ +shop/);
  terminal.write('\r');
  await terminal.waitFor(/shop-worker-2 .*● healthy/);
  expect(terminal.text()).not.toContain('ryzen');
  // It ends when nothing is asked or followed any more.
  await eventually(() => expect(serving()).not.toContain(first));

  terminal.write(':');
  await terminal.waitFor('e.g. logs, upgrade, reboot');
  terminal.write('ctx');
  await terminal.waitFor(/▸ +contexts +C /);
  terminal.write('\r');
  await terminal.waitFor(/▸ \* shop/);
  terminal.write('k');
  await terminal.waitFor(/▸ +homelab/);
  terminal.write('\r');
  await terminal.waitFor(/m1mac .*● healthy/);
  await quit(terminal);
});

it('switching to a deleted context shows an error and keeps the current cluster', async () => {
  const lab = openLab();
  const { talosconfigPath } = lab.practice;
  const before = readFileSync(talosconfigPath, 'utf8');
  writeFileSync(talosconfigPath, `${before}  spare:\n    endpoints:\n      - 10.0.0.1\n`);
  const terminal = lab.view({ columns: 200, rows: 30 });
  await terminal.waitFor(/m1mac .*● healthy/);
  terminal.write('C');
  await terminal.waitFor(/spare +○ unknown/);
  terminal.write('G');
  await terminal.waitFor(/▸ +spare/);
  writeFileSync(talosconfigPath, before);
  terminal.write('\r');
  await terminal.waitFor(/! spare could not be opened: The talosconfig .* has no context "spare"/);
  await terminal.waitFor(/m1mac .*● healthy/);
  await quit(terminal);
});

it('a certificate that expires soon is renewed in the talosconfig', async () => {
  const terminal = openProgram(openSandbox(), ['--demo', '--context', 'shop'], { columns: 120, rows: 30 });
  await terminal.waitFor('! the client certificate expires in 12 days → press N to renew it');
  await terminal.waitFor(/shop-worker-2 .*● healthy/);
  terminal.write('N');
  await terminal.waitFor('Type shop to renew the certificate');
  terminal.write('shop');
  await terminal.waitFor('to renew the certificate: shop');
  terminal.write('\r');
  await terminal.waitFor(/✔ Renewed in .*talosconfig/);
  await terminal.waitFor('364 days');
  terminal.write('\x1b');
  await terminal.waitFor(/shop-worker-2 .*● healthy/);
  expect(terminal.text()).not.toContain('press N');
  await quit(terminal);
});
