import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hourMs } from '../../../source/domain/base/duration.ts';
import { homelabApplications } from '../../../source/simulator/applications/homelab.ts';
import { withOvernightFaults } from '../../../source/simulator/cluster/clusters.ts';
import { createHomelabScenario } from '../../../source/simulator/cluster/scenario.ts';
import { startKubernetesApi } from '../../../source/simulator/kubernetes/kubernetes-api.ts';
import { openLab } from '../../helpers/lab.ts';
import type { Terminal } from '../../helpers/pty.ts';

async function openHomelab(...faults: string[]) {
  const scenario = withOvernightFaults({
    ...createHomelabScenario(Date.now()),
    applications: homelabApplications,
    hasVaryingLoad: true,
  });
  const lab = openLab({ scenario, faults });
  await startKubernetesApi(lab.practice.directory);
  const terminal = lab.view({ columns: 80, rows: 24 });
  await terminal.waitFor('kubelet log');
  return { lab, terminal };
}

async function press(terminal: Terminal, keys: string, expected: string | RegExp): Promise<void> {
  terminal.write(keys);
  await terminal.waitFor(expected, { timeoutMs: 30_000 });
}

const getCursorRow = (terminal: Terminal): string => terminal.screen().find((row) => row.startsWith('▸')) ?? '';

it('follows a Deployment across a rollout, and keeps the pause and the filter', async () => {
  const { lab, terminal } = await openHomelab();
  await press(terminal, 'p', 'default/web');
  await press(terminal, '/traefik\rL', /deploy\/traefik · 2 logs[\s\S]*GET/);
  await press(terminal, '&GET\r', /& GET: [\d,]+ lines ─/);
  await press(terminal, 'k', 'Paused');
  const pausedRow = getCursorRow(terminal);
  lab.fault('app-rollout');
  await terminal.waitFor('4 logs · & GET', { timeoutMs: 30_000 });
  expect(getCursorRow(terminal)).toBe(pausedRow);
  await press(terminal, 'G', /── \w{5}: .*started/);
  await terminal.waitFor(/── \w{5}: .*ended/, { timeoutMs: 30_000 });
});

it('waits for a typed workload that has no pod', async () => {
  const { terminal } = await openHomelab();
  await press(terminal, 'Ldeploy/cart\r', 'Waiting for a container of deploy/cart to start.');
});

it('shows what all nodes logged around a crash in the timeline, also before the reboot', async () => {
  const { terminal } = await openHomelab();
  await press(terminal, 't', 'no clean shutdown');
  await press(terminal, '/clean shutdown\rL', 'first line at or after');
  await press(terminal, '&Cleaned\r', /& Cleaned: [\d,]+ lines ─/);
  expect(terminal.text()).toContain('ryz/kubelet');
  expect(terminal.text()).toContain('int/kubelet');
  expect(terminal.text()).toContain('m1m/kubelet');
});

it('goes to a time in the rotated files, and says where they begin if that is too late', async () => {
  const { terminal } = await openHomelab();
  await press(terminal, 'Limmich\r', 'assets');
  const time = new Date(Date.now() - 10 * hourMs).toLocaleTimeString('en-GB').slice(0, 5);
  await press(terminal, `T${time}\r`, `▸${time}:`);
  expect(terminal.text()).not.toMatch(/▲ immich/);
  await press(terminal, '&since:900h absent\r', /▲ immich begins at .*nothing older/);
});

it('keeps a Java trace with its error in the filter, the details, a copy and a saved file', async () => {
  const { lab, terminal } = await openHomelab('app-traces');
  const { HOME = '', XDG_STATE_HOME = '' } = lab.sandbox.environment;
  await press(terminal, 'Lns/home\r', 'Following.');
  await press(terminal, 'eee&!garden\r', '!garden, errors: 7 lines');
  expect(terminal.text()).toContain('Caused by: java.io.IOException');
  await press(terminal, 'y', 'copied 7 lines');
  const copied = readFileSync(join(XDG_STATE_HOME, 'talos-tui/copied.txt'), 'utf8');
  expect(copied).toMatch(/^.*Could not parse[\s\S]*12 more\n$/);
  await press(terminal, 's\x15~/errors.log\r', 'saved');
  expect(readFileSync(join(HOME, 'errors.log'), 'utf8')).toBe(copied);
  await press(terminal, '\r', /message\n.*Could not parse[\s\S]*trace\n[\s\S]*12 more/);
});

it('shows a trace inside JSON as lines', async () => {
  const { terminal } = await openHomelab('app-traces');
  await press(terminal, 'Limmich\r', /Input file is missing\n +at Sharp.toBuffer.*\n +at MediaService/);
});
