import { afterEach, expect, it } from 'vitest';
import { toQuestionWarnings } from '../../../source/domain/run/preflight/question-warnings.ts';
import type { PendingConfirmation } from '../../../source/domain/run/types.ts';
import type { RunProgress } from '../../../source/state/run/run-view.ts';
import { afterFirstNode, askWith, workersPlan } from '../../domain/run/overview-lab.ts';
import { workloadWith } from '../../helpers/interruptions.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

const warningOf = (text: string) => ({ text, keys: [{ id: text, node: null, extent: 0 }] });
const warningsOf = (count: number, name: string) =>
  Array.from({ length: count }, (_, at) => warningOf(`${name}-${at}`));

/** The question of the second of 27 workers. */
function openQuestion(found: Partial<PendingConfirmation> = {}, patch: Partial<RunProgress> = {}, rows = 24) {
  const run = afterFirstNode(workersPlan(27));
  askWith(run, {
    ...toQuestionWarnings(warningsOf(1, 'own')),
    laterWarnings: warningsOf(1, 'later'),
    ahead: [workloadWith('postgres', 'down')],
    ...found,
  });
  return openRunPage(run.state(), { rows }, patch);
}

it('confirms the row with "all 26" if the question shows its warnings and outages', async () => {
  const { app, listAsked, type } = await openQuestion();
  for (const text of ['own-0', 'later-0', 'postgres', 'all 26']) expect(app.lastFrame()).toContain(text);
  await type('all 26');
  expect(listAsked()).toEqual(['choose all workers']);
});

it.each([
  ["the row's warnings do not fit", { laterWarnings: warningsOf(12, 'later') }],
  ["the worker's own warnings leave no room", toQuestionWarnings(warningsOf(13, 'own'))],
])('opens the question of the row first if %s', async (_, found) => {
  const { app, listAsked, type, getField } = await openQuestion(found);
  await type('all 26');
  expect(listAsked()).toEqual([]);
  expect(getField()).toBe('all workers');
  expect(app.lastFrame()).toContain('own-0');
  await type('all 26');
  expect(listAsked()).toEqual(['choose all workers']);
});

it.each([18, 24, 40])('with %i rows, other news never push a warning off the page', async (rows) => {
  const meanwhile = Array.from({ length: rows }, (_, at) => `event ${at}`);
  const { app } = await openQuestion({}, { meanwhile }, rows);
  expect(app.lastFrame()).toContain('own-0');
});

it.each([24, 38])('with %i rows, offers "all 26" only while every warning and outage is in sight', async (rows) => {
  const offers = new Set<boolean>();
  for (let count = 0; count < rows; count += 1 + Math.floor(rows / 20)) {
    const { app } = await openQuestion(
      { laterWarnings: warningsOf(count, 'later') },
      { meanwhile: ['w0 is back'] },
      rows,
    );
    const frame = app.lastFrame();
    const wanted = ['own-0', 'postgres', '-n 10.0.1.1', ...warningsOf(count, 'later').map(({ text }) => text)];
    offers.add(frame.includes('all 26'));
    if (frame.includes('all 26'))
      expect(
        wanted.filter((text) => !frame.includes(text)),
        frame,
      ).toEqual([]);
    unmountAllFrames();
  }
  expect([...offers]).toEqual([true, false]);
});

it.each(['all', 'all 25', 'all 27', 'all 260'])(
  'never confirms the row with "%s", however often it is typed',
  async (text) => {
    const { listAsked, type, getField } = await openQuestion();
    await type(text);
    await type(text);
    expect(listAsked()).toEqual([]);
    expect(getField()).toBe('all workers');
  },
);

it('ignores "all 26" if it is pasted with its Enter', async () => {
  const { app, listAsked } = await openQuestion();
  await app.press('\u001b[200~all 26\r\u001b[201~');
  expect(listAsked()).toEqual([]);
});

it("takes the worker's own name for y, and no other name", async () => {
  const { listAsked, type, getState } = await openQuestion();
  for (const name of ['w0', 'w2', 'W1']) await type(name);
  expect(listAsked()).toEqual([]);
  await type('w1');
  expect(getState()).toMatchObject({ phase: 'working', at: 1 });
  expect(getState()?.row).toBeUndefined();
});

it('shows the whole command on Tab, and keeps what was typed', async () => {
  const command = ['upgrade', '--image', 'mirror.example/installer:v1.13.3', '--progress', 'plain'];
  const { app, type, getState } = await openQuestion({
    command: { program: 'talosctl', command, endpoint: '10.0.0.9', node: '10.0.1.1' },
  });
  const short = '$ talosctl upgrade --image …:v1.13.3 -n 10.0.1.1';
  expect(app.lastFrame()).toContain(short);
  await app.press('w');
  await app.press('\t');
  for (const word of [...command, '10.0.0.9', 'Tab the short command']) expect(app.lastFrame()).toContain(word);
  await app.press('\t');
  expect(app.lastFrame()).toContain(short);
  await type('1');
  expect(getState()).toMatchObject({ phase: 'working', at: 1 });
});
