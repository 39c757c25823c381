import { afterEach, expect, it } from 'vitest';
import type { NodeRecord } from '../../../source/domain/cluster/nodes/node.ts';
import { getRunProgress } from '../../../source/ui/pages/run-view.ts';
import { layoutRunPage } from '../../../source/ui/run/run-layout.ts';
import { clusterOf } from '../../helpers/cluster.ts';
import { homelabNode, readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { reported, runViews } from './phases.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

const paused = getRunProgress(runViews.paused) ?? expect.unreachable();

it('takes the tick from a finished node whose etcd member is lost', async () => {
  const show = async (node: NodeRecord) =>
    (
      await openRunPage(paused.state, {}, {}, clusterOf([homelabNode('ryzen'), homelabNode('intel'), node]))
    ).app.lastFrame();
  const etcdStatus = {
    status: 'failed',
    at: readAt,
    error: { kind: 'timeout', message: 'timed out', hint: null },
  } as const;
  const services = [{ id: 'etcd', state: 'Failed', health: 'Fail', changedAt: null, message: 'exit code 1' }] as const;
  expect(await show(homelabNode('m1mac'))).toMatch(/m1mac +✔/);
  expect(await show(homelabNode('m1mac', { etcdStatus, services }))).toMatch(/m1mac +✖/);
});

it('shows a note in the bottom edge, where it covers nothing', async () => {
  const run = { ...paused, meanwhile: Array.from({ length: 30 }, (_, at) => `event ${at}`) };
  const { app } = await openRunPage(run.state, {}, run);
  const before = app.picture().split('\n');
  app.screen.showNote('nothing to skip');
  await app.waitFor('nothing to skip');
  expect(before.at(-2)).toMatch(/^╰─+╯$/);
  expect(app.picture().split('\n').slice(0, -2)).toEqual(before.slice(0, -2));
});

it.each([
  ['install', 'for the installer to finish'],
  ['drain', 'for the drain to finish'],
] as const)('says what the step "%s" waits for, once it is late', async (name, text) => {
  const run = getRunProgress(runViews.working) ?? expect.unreachable();
  const steps = [{ name, state: 'running', text: null, startedAt: readAt, endedAt: null }] as const;
  const working = {
    ...run,
    milestones: null,
    step: run.step && { ...run.step, startedAt: readAt, reported: { ...reported, steps } },
  };
  const { screen } = (await openRunPage(run.state, {}, working)).app;
  const state = { ...run.state, nodes: run.state.nodes.map((one) => ({ ...one, observation: null })) };
  const findWaits = (ms: number) =>
    layoutRunPage(screen, { ...working, state }, 80, 22, readAt + ms).facts.find(({ label }) => label === 'waiting')
      ?.items;
  expect(findWaits(1000)).toBeUndefined();
  expect(findWaits(900_000)).toEqual([text]);
});

it('shortens a text that would push the choices out of sight, but not on a larger terminal', async () => {
  const text = `first ${'word '.repeat(300)}last`;
  const run = { ...paused, meanwhile: [text] };
  const { screen } = (await openRunPage(run.state, {}, run)).app;
  const small = layoutRunPage(screen, run, 80, 22, screen.now());
  expect(small.visibleRows).toBe(small.height);
  expect(JSON.stringify(small.facts)).toMatch(/first word.* … .*word last/);
  expect(JSON.stringify(layoutRunPage(screen, run, 200, 48, screen.now()).facts)).toContain(text);
});

it('cuts a fact to one row if its short texts would still push the choices out of sight', async () => {
  const run = { ...paused, meanwhile: ['first '.repeat(50), 'second '.repeat(50)] };
  const { screen } = (await openRunPage(run.state, {}, run)).app;
  const layouts = [22, 20, 18, 16, 15, 14, 13, 12, 11].map((rows) =>
    layoutRunPage(screen, run, 80, rows, screen.now()),
  );
  const kept = layouts
    .filter(({ visibleRows, height }) => visibleRows === height)
    .map(({ facts }) => facts.find(({ label }) => label === 'changed')?.keep);
  expect([kept[0], kept.at(-1)]).toEqual([2, 0]);
});

it.each([
  ['a note', false],
  ['a note and the log', true],
])('keeps every choice in sight beside %s, however long a text is', async (_, hasLog) => {
  for (const words of [75, 90, 105]) {
    const run = { ...paused, meanwhile: ['word '.repeat(words)] };
    const { app } = await openRunPage(run.state, {}, run);
    if (hasLog) await app.press('l');
    app.screen.showNote('nothing to skip');
    await app.elapse(100);
    const frame = app.lastFrame();
    expect(frame).toContain('nothing to skip');
    expect(frame).toMatch(/p continue +intel is next/);
    expect(frame).toMatch(/s skip intel +ryzen is next/);
    expect(frame.includes('kernel log · intel')).toBe(hasLog);
    unmountAllFrames();
  }
});
