import { expect, it, vi } from 'vitest';
import { dayMs } from '../../../source/domain/base/duration.ts';
import { builtInReleases } from '../../../source/domain/talos/releases.ts';
import { openLab } from '../../helpers/lab.ts';
import { type Reply, serveReleases } from '../../helpers/release-server.ts';

async function openWith(files: Record<string, Reply>, updateReleases: boolean) {
  // A download counts only if it is newer than the built-in list.
  vi.setSystemTime(Date.parse(builtInReleases.date) + 2 * dayMs);
  const served = await serveReleases(files);
  const lab = openLab();
  lab.sandbox.configure({
    talosconfig: lab.practice.talosconfigPath,
    talosctl: { path: lab.talosctl.path },
    upgrade: { imageFactory: served.url, kubernetesReleases: served.url, updateReleases },
  });
  return { ...served, lab };
}

it('fetches the release lists only after `r`, and later commands use them', async () => {
  const { lab, asked } = await openWith(
    {
      '/versions': '["v1.13.2","v1.13.90"]',
      '/versions?broken=true': '["v1.13.91"]',
      '/stable.txt': 'v1.34.90',
      '/stable-1.34.txt': 'v1.34.90',
    },
    false,
  );
  const terminal = lab.view({ columns: 120, rows: 40 });
  await terminal.waitFor(/m1mac/);
  terminal.write('u');
  await terminal.waitFor(/latest patch of 1\.13/);
  expect(asked).toEqual([]);
  terminal.write('r');
  await terminal.waitFor(/v1\.13\.90[\s\S]*releases updated from/);
  terminal.write('\x03');
  await terminal.waitForExit();

  const [talos, kubernetes] = await Promise.all([
    lab.run('upgrade', '--to', 'v1.13.91', '--dry-run'),
    lab.run('upgrade-k8s', '--dry-run', '--json'),
  ]);
  expect(talos.stdout).toContain('withdrawn Talos v1.13.91');
  expect(JSON.parse(kubernetes.stdout).kubernetes.running).toMatchObject([
    { version: 'v1.34.1', latest: 'v1.34.90', patches: 89, isAtLeast: false },
  ]);
  expect(asked).toHaveLength(4);
});

it('plans with the last lists if the servers never respond, and does not ask again', async () => {
  const { lab, asked } = await openWith({ '/versions': () => {}, '/stable.txt': () => {} }, true);
  for (const command of ['upgrade', 'upgrade-k8s']) {
    expect((await lab.run(command, '--dry-run')).stdout).toContain('talosctl ');
    expect(asked).toHaveLength(3);
  }
});
