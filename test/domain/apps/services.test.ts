import { describe, expect, it } from 'vitest';
import { AppRecorder } from '../../../source/domain/apps/recorder.ts';
import { appKey, appPod, openRecorder, serviceSlice } from '../../helpers/apps.ts';

const leader = appPod('db-1', 'intel');
const follower = appPod('db-2', 'ryzen');

function openDatabase() {
  const record = openRecorder(leader, follower);
  record.own('db', { wanted: 2 });
  record.recorder.putSlice(serviceSlice('db-rw', leader));
  record.recorder.putSlice(serviceSlice('db-ro', follower));
  record.at(1);
  return record;
}

describe('a Service that loses its last ready endpoint', () => {
  it('makes its application down although every pod is ready, until another pod serves it', () => {
    const { recorder, app } = openDatabase();
    recorder.putSlice(serviceSlice('db-rw'));
    expect(app('db', 10)).toMatchObject({
      state: 'down',
      ready: 2,
      emptyServices: ['apps/db-rw'],
      reason: 'Service db-rw has no ready endpoint',
      hasProblem: false,
    });
    expect(app('db', 70)?.hasProblem).toBe(true);
    recorder.putSlice(serviceSlice('db-rw', follower));
    expect(app('db', 80)).toMatchObject({ state: 'up', emptyServices: [] });
    recorder.putSlice(serviceSlice('db-rw'));
    expect(app('db', 90)).toMatchObject({ state: 'down', since: 90_000 });
  });

  it('is named with the others that are empty', () => {
    const { recorder, app } = openDatabase();
    for (const name of ['db-rw', 'db-ro']) recorder.putSlice(serviceSlice(name));
    expect(app('db', 10)?.reason).toBe('Services db-ro, db-rw have no ready endpoint');
  });

  it('leaves the reason to the pods if none is ready', () => {
    const { recorder, change, app } = openDatabase();
    for (const name of ['db-1', 'db-2']) change(5, name, { problem: 'OOMKilled' });
    recorder.putSlice(serviceSlice('db-rw'));
    expect(app('db', 10)?.reason).toBe('OOMKilled');
  });

  it('counts at once when the node of that endpoint is down, and ends when it is back', () => {
    const { recorder, app } = openDatabase();
    recorder.setDownNodes(new Set(['intel']));
    expect(app('db', 10)).toMatchObject({ state: 'down', emptyServices: ['apps/db-rw'] });
    recorder.setDownNodes(new Set());
    expect(app('db', 20)?.state).toBe('up');
  });

  it('is served while any of its slices has a ready endpoint', () => {
    const { recorder, app } = openDatabase();
    recorder.putSlice({ ...serviceSlice('db-rw'), id: 'apps/db-rw-ipv6' });
    expect(app('db', 10)?.state).toBe('up');
    recorder.removeSlice(serviceSlice('db-rw').id);
    expect(app('db', 20)?.state).toBe('down');
  });

  it('counts against the workload that served it last, not an earlier one', () => {
    const green = appPod('green-1', 'ryzen');
    const { recorder, app } = openDatabase();
    recorder.putPod(green, 0);
    recorder.putSlice(serviceSlice('db-rw', green, { ...leader, problem: 'not ready' }));
    app('db', 5);
    recorder.putSlice(serviceSlice('db-rw'));
    expect([app('db', 10)?.state, app('green', 10)?.state]).toEqual(['up', 'down']);
  });

  it('shows in the first list by its endpoints that are not ready', () => {
    const recorder = new AppRecorder();
    const unready = { ...leader, problem: 'not ready' };
    for (const pod of [unready, follower]) recorder.putPod(pod, 0);
    recorder.putSlice(serviceSlice('db-rw', unready));
    expect(recorder.settle(0).get(appKey('db'))).toMatchObject({ state: 'down', emptyServices: ['apps/db-rw'] });
  });
});

describe('a Service that selects only the starting pod of another workload', () => {
  const green = appPod('green-1', 'ryzen', { problem: 'starting' });

  it.each([
    ['at once', false],
    ['after it was empty', true],
  ])('counts against that workload, %s, until it is scaled to 0', (_, wasEmpty) => {
    const { recorder, own, app } = openDatabase();
    if (wasEmpty) recorder.putSlice(serviceSlice('db-rw'));
    app('db', 5);
    own('green');
    recorder.putPod(green, 0);
    recorder.putSlice(serviceSlice('db-rw', green));
    expect([app('db', 10)?.state, app('green', 10)?.emptyServices]).toEqual(['up', ['apps/db-rw']]);
    own('green', { wanted: 0 });
    recorder.removePod(green.id);
    recorder.putSlice(serviceSlice('db-rw'));
    expect([app('db', 20)?.state, app('green', 20)]).toEqual(['up', undefined]);
  });

  it('counts against the workload that served it, if its pod was evicted', () => {
    const { recorder, change, app } = openDatabase();
    recorder.putPod(green, 0);
    change(5, 'db-1', { isLeaving: true });
    recorder.putSlice(serviceSlice('db-rw', green));
    expect(app('db', 10)?.emptyServices).toEqual(['apps/db-rw']);
  });

  it('still counts if that pod is of the same workload', () => {
    const { recorder, change, app } = openDatabase();
    change(5, 'db-2', { problem: 'starting' });
    recorder.putSlice(serviceSlice('db-rw', { ...follower, problem: 'starting' }));
    expect(app('db', 10)?.emptyServices).toEqual(['apps/db-rw']);
  });
});

describe('an empty Service is fine', () => {
  it('if it has never had a ready endpoint', () => {
    const { recorder, app } = openDatabase();
    recorder.putSlice(serviceSlice('db-preview'));
    recorder.putSlice(serviceSlice('db-new', { ...follower, problem: 'starting' }));
    recorder.putSlice({ ...serviceSlice('orphan'), service: null });
    expect(app('db', 10)?.state).toBe('up');
  });

  it('once it is deleted, also if it is created again', () => {
    const { recorder, app } = openDatabase();
    recorder.putSlice(serviceSlice('db-rw'));
    app('db', 5);
    recorder.removeSlice(serviceSlice('db-rw').id);
    expect(app('db', 10)?.state).toBe('up');
    recorder.putSlice(serviceSlice('db-rw'));
    expect(app('db', 20)?.state).toBe('up');
  });

  it.each([
    ['db-2', 'short'],
    ['db-2-external', 'short'],
    ['db-20', 'down'],
  ])("if it is one pod's own: without db-2, %s leaves the application %s", (name, state) => {
    const { recorder, change, app } = openRecorder(leader, follower);
    recorder.putSlice(serviceSlice(name, follower));
    app('db', 1);
    change(5, 'db-2', { problem: 'not ready' });
    recorder.putSlice(serviceSlice(name));
    expect(app('db', 10)?.state).toBe(state);
  });

  it.each([
    ['its pod was scaled away', 10, 'db-ro', 'up'],
    ['not if its pod is still wanted', 10, 'db-rw', 'down'],
    ['not long after the scale-down', 700, 'db-ro', 'down'],
  ])('if %s', (_, seconds, name, state) => {
    const { recorder, own, change, app } = openDatabase();
    own('db', { wanted: 1 });
    change(5, 'db-2', { isLeaving: true });
    recorder.putSlice(serviceSlice(name));
    expect(app('db', seconds)?.state).toBe(state);
  });

  it('but not if its pod was evicted', () => {
    const { recorder, app } = openDatabase();
    recorder.removePod(follower.id);
    recorder.putSlice(serviceSlice('db-ro'));
    expect(app('db', 10)?.emptyServices).toEqual(['apps/db-ro']);
  });

  it('if its application was scaled to 0, also after that is back', () => {
    const { recorder, own, app } = openDatabase();
    own('db', { wanted: 0 });
    recorder.putSlice(serviceSlice('db-rw'));
    expect(app('db', 5)?.state).toBe('up');
    for (const { id } of [leader, follower]) recorder.removePod(id);
    expect(app('db', 10)).toBeUndefined();
    own('db', { wanted: 1 });
    recorder.putPod(leader, 0);
    expect(app('db', 20)?.state).toBe('up');
  });
});
