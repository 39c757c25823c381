import { afterEach, expect, it, vi } from 'vitest';
import { listCustomKeyErrors } from '../../../source/config/custom-keys.ts';
import type { AppPod } from '../../../source/domain/apps/types.ts';
import { type CustomKeysByAction, keyLabel } from '../../../source/domain/base/custom-keys.ts';
import { createContainerLogSource } from '../../../source/domain/logs/source.ts';
import { listPageChoices } from '../../../source/domain/run/stop/offers.ts';
import type { OfferedChoice, RunState } from '../../../source/domain/run/types.ts';
import { getFocus } from '../../../source/ui/core/view-state.ts';
import { afterFirstNode, failedIn, failingOn, stopAtGate } from '../../domain/run/overview-lab.ts';
import { upgraded, working } from '../../domain/run/run-lab.ts';
import { appPod, crashLoop, openRecorder } from '../../helpers/apps.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { readAt } from '../../helpers/nodes.ts';
import { unmountAllFrames } from '../../helpers/render.tsx';
import { homelabPlan } from '../../helpers/runs.ts';
import { fakeSources } from '../../helpers/sources.ts';
import { openRunPage } from './run-page-lab.tsx';

afterEach(unmountAllFrames);

const podsFail = stopAtGate(afterFirstNode(homelabPlan), failingOn('m1mac')).state();
const crashed = (name: string, node: string, at = readAt) =>
  appPod(name, node, { ...crashLoop, crash: { ...crashLoop.crash, at } });
const log = createContainerLogSource('192.168.1.103', 'apps/web-1:main:7');

async function openStop(pods: readonly AppPod[], keys: CustomKeysByAction = {}) {
  const findCrashLogs = vi.fn(async () => [log]);
  const apps = { status: 'ok', value: openRecorder(...pods).at(0), at: 0 } as const;
  const sources = { apps: { ...fakeSources().apps, findCrashLogs } };
  return {
    findCrashLogs,
    ...(await openRunPage(podsFail, { sources, keys }, {}, { ...clusterOf(homelabNodes), apps })),
  };
}

/** The key at the start of the line with this text. */
const findKey = (frame: string, text: string): string =>
  frame.split('\n').find((line) => /^ \S [a-z]/.test(line) && line.includes(text))?.[1] ?? expect.unreachable(frame);

it('P opens the log of the crash that stopped the run, and Esc returns to the stop', async () => {
  const pod = crashed('web-1', 'm1mac', readAt - 1000);
  const { app, listAsked, findCrashLogs } = await openStop([crashed('api-1', 'm1mac'), crashed('web-2', 'intel'), pod]);
  const stop = app.lastFrame();
  expect(stop).toContain('─ P crash log ─');
  await app.press('P');
  expect(findCrashLogs).toHaveBeenCalledWith(pod);
  expect(app.screen.view.getState().log).toMatchObject({ picked: [log], isFull: true });
  await app.press('\u001b');
  expect(getFocus(app.screen.view.getState())).toBe('run');
  expect(app.lastFrame()).toBe(stop);
  expect(listAsked()).toEqual([]);
});

it('offers no log of a crash from before the run', async () => {
  const { app, findCrashLogs } = await openStop([crashed('web-1', 'm1mac', 0)]);
  await app.press('P');
  expect(findCrashLogs).not.toHaveBeenCalled();
});

it.each<CustomKeysByAction>([
  { 'run-retry': 'Z' },
  { 'run-retry': 'R' },
  { 'run-retry': 'P' },
  { 'run-retry': 'B', 'run-rollback': 'X' },
  { 'run-rollback': 'B' },
  { 'run-rollback': 'R', 'run-reboot': 'B' },
  { 'run-retry': 'o', 'run-override': 'X' },
  { pull: 'o' },
  { 'crash-log': 'x' },
])('still accepts the keys %j', (keys) => {
  expect(listCustomKeyErrors(keys)).toEqual([]);
});

const [notBooted, notAsPlanned] = (['installed, not rebooted', 'not as planned'] as const).map((condition) =>
  failedIn(condition, {}, { plan: homelabPlan }),
);

it.each<[OfferedChoice, CustomKeysByAction, string, RunState | undefined]>([
  ['reboot', {}, 'R', notBooted],
  ['reboot', { 'run-retry': 'R' }, 'b', notBooted],
  ['rollback', { 'run-rollback': 'B' }, 'B', notAsPlanned],
  ['rollback', { 'run-rollback': 'Z' }, 'Z', podsFail],
])('for "%s" with the keys %j, names %s, which starts it', async (choice, keys, key, state = podsFail) => {
  const { app, listAsked } = await openRunPage(state, { keys });
  const label = listPageChoices(state, null).choices.find((one) => one.choice === choice)?.goal ?? expect.unreachable();
  expect(findKey(app.lastFrame(), label)).toBe(key);
  await app.press(key);
  expect(listAsked().at(-1)).toBe(`choose ${choice}`);
});

it('names the palette if other actions have taken Z and P, and the palette starts both', async () => {
  const { app, listAsked, findCrashLogs } = await openStop([crashed('web-1', 'm1mac')], {
    'run-retry': 'Z',
    'run-watch': 'P',
  });
  expect(app.lastFrame()).toMatch(/─ : crash log ─.*^ : roll back/ms);
  for (const keys of [':', 'crash log', '\r', '\u001b', ':', 'roll back', '\r']) await app.press(keys);
  expect(findCrashLogs).toHaveBeenCalledOnce();
  expect(listAsked().at(-1)).toBe('choose rollback');
});

it.each([
  [{}, 'o'],
  [{ pull: 'o' }, '!'],
  [{ pull: 'o', 'override-blocker': 'X' }, 'X'],
])('with the keys %j, texts name %s for overriding a blocker', async (keys, key) => {
  const { app } = await openRunPage(podsFail, { keys });
  expect(keyLabel('override-blocker', 'o')).toBe(key);
  expect(app.screen.bindings.find(({ name }) => name === 'override-blocker')?.keys).toContain(key);
});

it.each(['', 'end'])('x ends a stopped run that leaves nothing behind after "%s" and Enter', async (word) => {
  const { app, listAsked, type } = await openRunPage(podsFail);
  await app.press('x');
  expect(app.lastFrame()).toContain('Press Enter to end the run');
  expect(listAsked()).toEqual([]);
  await type(word);
  expect(listAsked()).toEqual(['choose abort']);
});

it('U ends a talosctl that still waits, and chooses nothing else while that lives', async () => {
  const run = working();
  run.see({ ...upgraded, cordoned: true });
  run.timeIsUp();
  const { app, listAsked, type } = await openRunPage(run.state());
  expect(findKey(app.lastFrame(), 'uncordon m1mac')).toBe('U');
  await app.press('U');
  await type('');
  expect(listAsked()).toEqual(['choose end talosctl']);
});
