import { expect, it } from 'vitest';
import { DisruptionLog } from '../../../source/domain/judge/disruptions.ts';
import { appPod, openRecorder } from '../../helpers/apps.ts';

const step = { ticket: 3, node: 'intel', isControlPlane: false, isStarted: false };

function open() {
  const apps = openRecorder(appPod('web-1', 'intel'), appPod('web-2', 'ryzen'));
  apps.own('web', { wanted: 2 });
  const log = new DisruptionLog();
  const see = (seconds: number) => log.noteApps(apps.at(seconds), seconds);
  see(0);
  return { ...apps, log, see };
}

it('keeps when a step was confirmed, started and over, and does not begin it again', () => {
  const log = new DisruptionLog();
  const started = { ...step, isStarted: true };
  const changes = [step, step, started, started, null, started].map((one, at) => log.noteStep(one, at));
  expect(changes).toEqual([true, false, true, false, true, false]);
  expect(log.current.steps).toEqual([{ ticket: 3, node: 'intel', isControlPlane: false, from: 0, downAt: 2, to: 4 }]);
});

it('keeps the outages that a step causes, until they end', () => {
  const { log, see, change, recorder } = open();
  log.noteStep(step, 5);
  for (const [index, name] of ['web-1', 'web-2'].entries()) {
    change(10 + index, name, { isLeaving: true });
    see(10 + index);
    see(10 + index);
  }
  log.noteStep(null, 15);
  see(16);
  for (const name of ['web-3', 'web-4']) recorder.putPod(appPod(name, 'm1mac'), 20_000);
  see(20);
  expect(log.current.outages).toEqual([
    { subject: 'apps/web', isDown: false, from: 10, to: 11 },
    { subject: 'apps/web', isDown: true, from: 11, to: 20 },
  ]);
});

it.each([
  ['a failure', step, { problem: 'not ready' }],
  ['an eviction between steps', null, { isLeaving: true }],
])('takes %s for no outage of the run', (_, current, more) => {
  const { log, see, change } = open();
  log.noteStep(current, 5);
  change(10, 'web-1', more);
  see(10);
  expect(log.current.outages).toEqual([]);
});

it.each([
  ['is refused', [{ phase: 'Failed' }], 20],
  ['has crashed once', [{ crash: { at: 20_000, reason: '', container: 'a' } }], null],
  ['has crashed twice', ['a', 'b'].map((container) => ({ crash: { at: 20_000, reason: '', container } })), 20],
])('ends an outage only once the new pod keeps failing: it %s', (_, changes, to) => {
  const { log, see, change, recorder } = open();
  log.noteStep(step, 5);
  change(10, 'web-1', { isLeaving: true });
  recorder.putPod(appPod('web-3', 'm1mac', { phase: 'Pending', problem: 'starting' }), 10_000);
  see(10);
  for (const more of changes) change(20, 'web-3', more);
  see(20);
  expect(log.current.outages).toMatchObject([{ from: 10, to, node: 'm1mac' }]);
});

it.each<[string, (apps: ReturnType<typeof open>) => void, string[]]>([
  ['a moved pod', ({ recorder }) => recorder.putPod(appPod('web-3', 'm1mac'), 0), []],
  ['a rollout', ({ own }) => own('web', { isRollingOut: true }), ['apps/web']],
  ['a new application', ({ recorder }) => recorder.putPod(appPod('db-1', 'm1mac'), 0), ['apps/db']],
])('after %s, knows what was changed', (_, act, changed) => {
  const apps = open();
  act(apps);
  apps.see(10);
  expect(new DisruptionLog(apps.log.current).current.changed).toEqual(changed);
});
