import { afterEach, expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { buildUpgradePlan } from '../../../source/domain/upgrade/make-plan.ts';
import { buildPlanInput } from '../../../source/state/preflight/plan-input.ts';
import { type AppFrame, renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { releases } from '../../helpers/releases.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { choices, fakeUpgrade } from '../../helpers/upgrade.ts';

afterEach(unmountAllFrames);

const aged = (['ryzen', 'intel', 'm1mac'] as const).map((name) =>
  homelabNode(name, {
    version: { talosVersion: 'v1.6.4', architecture: 'amd64', platform: 'metal' },
    kubernetesVersion: 'v1.29.1',
  }),
);

/** The wizard with the plans that the rules make of a cluster of which nothing more was read than the live view shows. */
async function openWizard(nodes: readonly NodeRecord[], version: string | null, keys = ''): Promise<AppFrame> {
  const state = clusterOf(nodes);
  const upgrade = fakeUpgrade(
    (chosen, survey) => buildUpgradePlan(buildPlanInput(state, survey, chosen, releases, readAt)),
    {
      ...choices,
      target: { version, image: null },
    },
  );
  const app = await renderApp(state, { columns: 120, rows: 40, upgrade });
  await app.press(`u${keys}`);
  return app;
}

it('shows the upgrade path from an old release, including Kubernetes upgrades', async () => {
  const app = await openWizard(aged, 'v1.13.9');
  expect(app.lastFrame()).toMatch(/▸ ● Talos v1\.13\.9 +10 steps/);
  expect(app.lastFrame()).toMatch(/^ +7 {2}Kubernetes v1\.29\.1 → v1\.30\.5/m);
  await app.press('k');
  expect(app.lastFrame()).toMatch(/▸ {3}Talos v1\.7\.7 +2 steps/);
  expect(app.lastFrame()).toMatch(/^ 2 {2}Talos v1\.6\.8 → v1\.7\.7: the target/m);
  await app.press('2');
  expect(app.lastFrame()).toContain('v1.6.4 → [v1.6.8] → v1.7.7 → v1.8.4');
  expect(app.lastFrame()).toContain('step 1 of 10');
});

it('shows what is still loading, and no commands until it has loaded', async () => {
  const app = await openWizard(aged, 'v1.13.9', '2');
  await app.press('d');
  expect(app.lastFrame()).toMatch(/^ image +loading/m);
  await app.press('q');
  await app.press('3');
  expect(app.lastFrame()).toMatch(/… reading +Images/);
  await app.press('P');
  expect(app.lastFrame()).toContain('P: still finding out which images to pull');
  await app.press('4');
  expect(app.lastFrame()).toContain('Checking the cluster …');
  expect(app.lastFrame()).toContain('no command: see the checks');
  expect(app.lastFrame()).not.toContain(' upgrade --image');
});

it('shows an empty plan with an explanation until a target is chosen', async () => {
  const app = await openWizard(homelabNodes, null, '2');
  expect(app.lastFrame()).toContain('1 choose a version');
  expect(app.lastFrame()).toMatch(/^ ✖ the target version is unknown/m);
  await app.press('3');
  expect(app.lastFrame()).toMatch(/▸ ✖ blocked +Path/);
  await app.press('4');
  expect(app.lastFrame()).toContain('no commands');
  await app.press('y');
  expect(app.lastFrame()).toContain('y: no commands');
});

it('has nothing to do when all nodes already run the target version', async () => {
  const app = await openWizard(homelabNodes, 'v1.13.1', '2');
  expect(app.lastFrame()).toContain('✔ Nothing to do');
  expect(app.lastFrame()).toMatch(/– ryzen +at the target/);
  await app.press('3');
  expect(app.lastFrame()).toMatch(/✔ 9 checks passed, 10 skipped$/m);
  expect(app.lastFrame()).toMatch(/^ – Space: no node to upgrade$/m);
});

it('blocks a downgrade by two minor versions', async () => {
  const app = await openWizard(homelabNodes, 'v1.11.6');
  expect(app.lastFrame()).toMatch(/● Talos v1\.11\.6 +no path/);
  expect(app.lastFrame()).toContain('✖ blocked: v1.11.6 is too far back from the running Talos 1.13');
});
