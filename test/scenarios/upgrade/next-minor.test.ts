import { expect, it } from 'vitest';
import { builtInReleases, findLatestStablePatch } from '../../../source/domain/talos/releases.ts';
import { createHomelabScenario } from '../../../source/simulator/practice/practice.ts';
import { driveRun, expectNoDoubleUpgrade } from '../../helpers/run-driver.ts';

it('upgrades from the latest 1.13 to 1.14 with talosctl 1.13, given only the minor version', async () => {
  const talosVersion = findLatestStablePatch(builtInReleases, '1.13') ?? '';
  const target = findLatestStablePatch(builtInReleases, '1.14') ?? '';
  const nodes = createHomelabScenario(Date.now()).nodes.map((node) => ({ ...node, talosVersion }));
  const run = await driveRun({
    args: ['upgrade', '--to', '1.14', '--nodes', 'intel'],
    scenario: { nodes },
  });
  await run.sees(new RegExp(`upgrade ${talosVersion} → ${target}`));
  await run.begin();
  await run.confirm('intel');
  await run.sees('✔ Complete: 1 node upgraded');
  expect(run.terminal.text()).toContain(target);
  expectNoDoubleUpgrade(run.lab);
  expect(await run.quit()).toEqual({ exitCode: 0, signal: 0 });
});
