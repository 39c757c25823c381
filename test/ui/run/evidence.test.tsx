import { afterEach, expect, it } from 'vitest';
import type { RunState } from '../../../source/domain/run/types.ts';
import type { RunEvidence } from '../../../source/domain/run/verify/evidence.ts';
import { reboot } from '../../domain/run/power-lab.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { ranTo, toQuestion } from './phases.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

const working = ranTo((run) => {
  toQuestion(run);
  run.confirm();
});

const withCrashes = (onNew: number, onOld: number): RunEvidence => ({
  watched: {
    crashes: { onNew, onOld, mostly: null },
    warnings: { onNew: 0, onOld: 0, mostly: null },
    apps: { onNew: 2, onOld: 5, down: ['Deployment shop/web'] },
  },
  network: null,
});

const table = /crashes/;

it.each([
  ['nothing crashes', withCrashes(0, 0), false],
  ['old nodes crash as often', withCrashes(2, 2), false],
  ['new nodes crash more often', withCrashes(3, 1), true],
])('decides whether to compare new and old nodes when %s', async (_, evidence, isShown) => {
  const { app } = await openRunPage(working, {}, { evidence });
  expect(table.test(app.lastFrame())).toBe(isShown);
});

it('shows the table of new and old nodes with d', async () => {
  const { app } = await openRunPage(working, {}, { evidence: withCrashes(0, 0) });
  await app.press('d');
  expect(app.lastFrame()).toMatch(table);
});

it('shows no table for a reboot of one node', async () => {
  const { plan, nodes } = working;
  const state: RunState = {
    ...working,
    nodes: nodes.slice(0, 1),
    plan: { ...plan, task: { ...reboot, overrides: [] }, nodes: plan.nodes.slice(0, 1) },
  };
  const { app } = await openRunPage(state, {}, { evidence: withCrashes(3, 1) });
  expect(app.lastFrame()).not.toMatch(table);
});
