import { afterEach, expect, it } from 'vitest';
import { afterFirstNode, askWith, failingOn, stopAtGate } from '../../domain/run/overview-lab.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { homelabPlan } from '../../helpers/runs.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

const stopped = stopAtGate(afterFirstNode(homelabPlan), failingOn('m1mac')).state();

async function withdrawQuestion(typed = '') {
  const run = afterFirstNode(homelabPlan);
  askWith(run, {});
  const page = await openRunPage(run.state());
  for (const key of typed) await page.app.press(key);
  page.show(stopped);
  await page.app.elapse(2000);
  return { ...page, question: run.state() };
}

it.each([
  ['', 'intel'],
  ['in', 'tel'],
])('ignores the answer to a withdrawn question, of which %j was typed in time', async (typed, rest) => {
  const { app, type, listAsked } = await withdrawQuestion(typed);
  const frame = app.lastFrame();
  await type(rest);
  expect([app.lastFrame(), listAsked()]).toEqual([frame, []]);
});

it('takes any other key at once', async () => {
  const { app, getField } = await withdrawQuestion();
  await app.press('x');
  expect(getField()).toBe('abort');
});

it('takes the same letters as keys after ten seconds', async () => {
  const { app } = await withdrawQuestion('inte');
  await app.elapse(8000);
  await app.press('l');
  expect(app.screen.view.getState().note).toBeNull();
});

it('takes the answer if the question is asked again', async () => {
  const { app, show, type, question, listAsked } = await withdrawQuestion();
  show(question);
  await app.elapse(400);
  await type('intel');
  expect(listAsked()).toEqual([expect.stringContaining('confirm')]);
});
