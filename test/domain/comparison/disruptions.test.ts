import { expect, it } from 'vitest';
import { DisruptionLog } from '../../../source/domain/comparison/disruptions.ts';
import { appPod, openRecorder } from '../../helpers/apps.ts';

const step = { ticket: 3, node: 'intel', isControlPlane: false, isStarted: false };

function open() {
  const apps = openRecorder(appPod('web-1', 'intel'), appPod('web-2', 'ryzen'));
  apps.own('web', { wanted: 2 });
  const log = new DisruptionLog();
  const see = (seconds: number) => log.noteApps(apps.at(seconds), seconds * 1000);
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
  log.noteStep(step, 5000);
  for (const [index, name] of ['web-1', 'web-2'].entries()) {
    change(10 + index, name, { isLeaving: true });
    see(10 + index);
    see(10 + index);
  }
  log.noteStep(null, 15_000);
  see(16);
  for (const name of ['web-3', 'web-4']) recorder.putPod(appPod(name, 'm1mac'), 20_000);
  see(20);
  expect(log.current.outages).toEqual([
    { subject: 'apps/web', isDown: false, from: 10_000, to: 11_000 },
    { subject: 'apps/web', isDown: true, from: 11_000, to: 20_000 },
  ]);
});

it.each([
  ['a failure on another node', { ...step, node: 'm1mac' }, { problem: 'not ready' }],
  ['an eviction between steps', null, { isLeaving: true }],
])('takes %s for no outage of the run', (_, current, more) => {
  const { log, see, change } = open();
  log.noteStep(current, 5000);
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
  log.noteStep(step, 5000);
  change(10, 'web-1', { isLeaving: true });
  recorder.putPod(appPod('web-3', 'm1mac', { phase: 'Pending', problem: 'starting' }), 10_000);
  see(10);
  for (const more of changes) change(20, 'web-3', more);
  see(20);
  expect(log.current.outages).toMatchObject([{ from: 10_000, to: to && to * 1000, node: 'm1mac' }]);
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

it.each([
  [45, [{ subject: 'apps/web', node: 'intel', isDown: false, from: 45_000, to: null }]],
  [46, []],
])(
  'takes a pod that turns unready on the node that is back since second 15 for one that starts, at %i',
  (at, outages) => {
    const { log, see, change } = open();
    log.noteStep(step, 5000);
    log.noteStep(null, 15_000);
    change(at, 'web-1', { problem: 'not ready' });
    see(at);
    expect(log.current.outages).toEqual(outages);
  },
);

it('does not take an application that had no pod for a while for a new one', () => {
  const { log, see } = open();
  log.noteApps(new Map(), 5000);
  see(10);
  expect(log.current.changed).toEqual([]);
});

it.each([
  ['before the step', 1],
  ['after it', 16],
])('takes an eviction %s for no outage of the run', (_, at) => {
  const { log, see, change } = open();
  log.noteStep({ ...step, node: 'm1mac' }, 5000);
  log.noteStep(null, 15_000);
  change(at, 'web-1', { isLeaving: true });
  see(at);
  see(20);
  expect(log.current.outages).toEqual([]);
});

it('keeps a second outage of an application apart from its first', () => {
  const { log, see, change, recorder } = open();
  log.noteStep(step, 5000);
  for (const [at, leaving, next] of [
    [10, 'web-1', 'web-3'],
    [20, 'web-3', 'web-4'],
  ] as const) {
    change(at, leaving, { isLeaving: true });
    see(at);
    recorder.putPod(appPod(next, 'm1mac'), (at + 5) * 1000);
    see(at + 5);
  }
  expect(log.current.outages.map(({ from, to }) => [from, to])).toEqual([
    [10_000, 15_000],
    [20_000, 25_000],
  ]);
});

it('accounts for one boot of a node that was seen going down on request, but not for the next', () => {
  const log = new DisruptionLog();
  log.noteAskedBoot('intel');
  expect(log.claimBoot('ryzen', 'boot 2', true)).toBe(false);
  expect(log.claimBoot('intel', 'boot 2', true)).toBe(true);
  expect(log.claimBoot('intel', 'boot 3', true)).toBe(false);
});

it("accounts for a requested boot although Kubernetes reports the step's own boot after the request", () => {
  const log = new DisruptionLog();
  log.noteStep({ ticket: 1, node: 'intel', isControlPlane: true, isStarted: true }, 0);
  log.noteBoot(1, 'boot 2');
  log.noteAskedBoot('intel');
  const claims = ['boot 2', 'boot 3', 'boot 4'].map((id) => log.claimBoot('intel', id, true));
  expect(claims).toEqual([true, true, false]);
});
