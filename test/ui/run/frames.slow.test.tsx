import { afterEach, it } from 'vitest';
import type { RunView } from '../../../source/state/run/run-view.ts';
import { getRunProgress } from '../../../source/ui/pages/run-view.ts';
import { reboot, rollback } from '../../domain/run/power-lab.ts';
import { renderApp } from '../../helpers/app.tsx';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { expectAtEverySize, expectFits, expectPicture, type Size } from '../../helpers/pictures.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { fakeRun, homelabPlan, progressOf } from '../../helpers/runs.ts';
import { choices, fakeUpgrade, planFor } from '../../helpers/upgrade.ts';
import { applyViews } from './apply-phases.ts';
import { ranTo, runViews, toQuestion } from './phases.ts';

afterEach(unmountAllFrames);

async function page(view: RunView, size: Size) {
  const run = fakeRun(view);
  const upgrade = fakeUpgrade((chosen) => planFor(homelabNodes, chosen), choices, null, run);
  const cluster = clusterOf(homelabNodes);
  const seen = getRunProgress(view)?.milestones;
  const answeredAt = { ...cluster.answeredAt, ...(seen?.answeredAt && { [seen.address]: seen.answeredAt }) };
  const app = await renderApp({ ...cluster, answeredAt }, { ...size, upgrade });
  await app.press('u5');
  await app.elapse(400);
  return app;
}

const names = Object.keys(runViews) as (keyof typeof runViews)[];

it.each(names)('the run: %s', async (name) => {
  // The names of workloads, where there is room for them.
  const inShort = /, \+\d+/g;
  await expectAtEverySize(async (size) => (await page(runViews[name], size)).picture(), { inShort });
});

it.each(Object.entries(applyViews))('a run that applies configurations: %s', async (_, view) => {
  const size = { columns: 80, rows: 24 };
  expectPicture((await page(view, size)).lastFrame(), size);
});

it('a run with several steps for a node says what each step is', async () => {
  const nodes = [0, 1, 0].flatMap((index) => homelabPlan.nodes[index] ?? []);
  const tasks = [reboot, reboot, rollback].map((task) => ({ ...task, overrides: [] }));
  const state = ranTo(
    (run) => {
      toQuestion(run);
      run.choose('skip');
      toQuestion(run);
    },
    {
      ...homelabPlan,
      task: { ...reboot, overrides: [] },
      step: null,
      nodes: nodes.map((node, index) => ({
        ...node,
        toVersion: node.fromVersion,
        image: null,
        task: tasks[index],
      })),
    },
  );
  const size = { columns: 80, rows: 24 };
  expectPicture((await page({ kind: 'ours', run: progressOf(state) }, size)).lastFrame(), size);
});

it.each([
  [20, 5],
  [40, 10],
  [60, 12],
] as const)('every page of a run has the right size at %i×%i', async (columns, rows) => {
  for (const name of names) {
    const app = await page(runViews[name], { columns, rows });
    for (const keys of ['', '\u001b', 'G', 'd', 'qc', '\u001b', 'x', '\u001b']) {
      await app.press(keys);
      expectFits(app.picture(), { columns, rows });
    }
    app.unmount();
  }
});
