import { describe, expect, it } from 'vitest';
import type { AppPod, CustomOwner } from '../../../source/domain/apps/types.ts';
import { appPod, openRecorder } from '../../helpers/apps.ts';

describe("an operator's workload", () => {
  const key = 'Database apps/db';
  const dbPod = (name: string, more: Partial<AppPod> = {}) =>
    appPod(name, 'intel', { workload: key, ownerApi: 'db.example/v1', ...more });

  function openDatabase(owner: CustomOwner | null, ...pods: readonly AppPod[]) {
    const record = openRecorder(...pods);
    if (owner) record.recorder.setCustomOwner(key, owner);
    function count(seconds: number): string {
      const app = record.at(seconds).get(key);
      return app ? `${app.ready}/${app.wanted} ${app.state}` : 'not listed';
    }
    count(0);
    return { ...record, count };
  }

  it.each<[string, CustomOwner | null]>([
    ['says its count', { wanted: 1, generation: 1 }],
    ['does not say its count', { generation: 1 }],
    ['cannot be read', null],
  ])('stays down when its only pod leaves, if its owner %s', (_, owner) => {
    const { recorder, change, at, count } = openDatabase(owner, dbPod('db-1'));
    change(10, 'db-1', { isLeaving: true });
    expect([count(10), at(10).get(key)?.reason]).toEqual(['0/1 down', 'its pod is terminating']);
    recorder.setDownNodes(new Set(['intel']));
    expect(at(15).get(key)).toMatchObject({ reason: 'its node is down', node: 'intel' });
    recorder.removePod('apps/db-1');
    expect([count(900), at(900).get(key)?.reason]).toEqual(['0/1 down', 'a pod is missing']);
  });

  it('says how many pods are missing', () => {
    const { recorder, at } = openDatabase({ wanted: 3 }, dbPod('db-1'), dbPod('db-2'), dbPod('db-3'));
    for (const id of ['apps/db-1', 'apps/db-2']) recorder.removePod(id);
    expect(at(5).get(key)?.reason).toBe('2 pods are missing');
  });

  it('is down if its pod is already leaving at the first look', () => {
    expect(openDatabase(null, dbPod('db-1', { isLeaving: true })).count(0)).toBe('0/1 down');
  });

  it.each<[CustomOwner, string]>([
    [{ wanted: 3 }, '2/3 short'],
    [{ wanted: 1 }, '2/2 up'],
    [{ wanted: 3, isComplete: true }, '2/2 up'],
    [{ wanted: 3, isSuspended: true }, '2/2 up'],
    [{ isRemoved: true }, '2/2 up'],
  ])('with two pods and the owner %j is %s', (owner, expected) => {
    expect(openDatabase(owner, dbPod('db-1'), dbPod('db-2')).count(1)).toBe(expected);
  });

  it('does not believe an owner that still calls a lost pod ready', () => {
    const { recorder, count } = openDatabase({ wanted: 2, isComplete: true }, dbPod('db-1'), dbPod('db-2'));
    recorder.removePod('apps/db-2');
    expect(count(5)).toBe('1/2 short');
  });

  it.each<[CustomOwner, string]>([
    [{ wanted: 0 }, '0/0 up'],
    [{ wanted: 1, isSuspended: true }, '0/0 up'],
    [{ generation: 2 }, '0/0 up'],
    [{ isRemoved: true }, 'not listed'],
    [{ isRemoved: true, isKindUnknown: true }, '0/1 down'],
  ])('ends with its pod if its owner becomes %j', (owner, whileLeaving) => {
    const { recorder, change, count } = openDatabase({ generation: 1 }, dbPod('db-1'));
    change(10, 'db-1', { isLeaving: true });
    recorder.setCustomOwner(key, owner);
    expect(count(11)).toBe(whileLeaving);
    recorder.removePod('apps/db-1');
    expect([count(12), recorder.takeOwnersToRead(99_000)]).toEqual(['not listed', []]);
  });

  it.each([
    ['a surge', 300, null, '1/1 up'],
    ['a lasting pod', 700, null, '1/2 short'],
    ['a pod that started with the first', 30, 0, '1/2 short'],
  ])('without a stated count, misses %s or not', (_, seconds, createdAt, expected) => {
    const { recorder, change, count } = openDatabase({ generation: 1 }, dbPod('db-1', { createdAt }));
    recorder.putPod(dbPod('db-2', { createdAt: 10_000 }), 10_000);
    expect(count(10)).toBe('2/2 up');
    change(seconds, 'db-2', {});
    recorder.removePod('apps/db-1');
    expect(count(seconds + 1)).toBe(expected);
  });

  it('has its owner read when pods come and go, after a gap, and regularly while it is not up', () => {
    const { recorder, change, at } = openDatabase(null, dbPod('db-1'), appPod('web-1', 'intel'));
    const isDue = (seconds: number) => recorder.takeOwnersToRead(seconds * 1000).length > 0;
    expect(recorder.takeOwnersToRead(1000)).toEqual([{ key, api: 'db.example/v1' }]);
    change(100, 'db-1', { restarts: 1 });
    expect(isDue(100)).toBe(false);
    recorder.markUnseen(0);
    expect(isDue(101)).toBe(true);
    change(102, 'db-1', { isLeaving: true });
    expect([isDue(102), isDue(110), isDue(120)]).toEqual([true, false, true]);
    recorder.removePod('apps/db-1');
    at(121);
    expect(isDue(121)).toBe(true);
  });
});

describe('a DaemonSet with a dead node and a failing pod elsewhere', () => {
  const id = 'DaemonSet apps/agent';
  const pods = ['intel', 'ryzen', 'm1mac'].map((node) => appPod(`agent-${node}`, node, { workload: id }));

  it.each([
    ['still counts that node', { wanted: 3 }],
    ['has left that node out', { wanted: 2, misscheduled: 1 }],
  ])('is short if the controller %s', (_, status) => {
    const { recorder, change, at } = openRecorder(...pods);
    recorder.setOwner(id, { id, isRollingOut: false, problem: null, ...status });
    recorder.setDownNodes(new Set(['m1mac']));
    expect(at(1).get(id)).toMatchObject({ state: 'up', ready: 2, wanted: 2, hasProblem: false });
    change(5, 'agent-intel', { problem: 'not ready' });
    expect(at(5).get(id)).toMatchObject({ state: 'short', ready: 1, wanted: 2 });
    recorder.removePod('apps/agent-intel');
    expect(at(6).get(id)).toMatchObject({ state: 'short', ready: 1, wanted: 2 });
  });
});

it('drops a Deployment that was deleted while its pod is still terminating', () => {
  const { change, app } = openRecorder(appPod('web-1', 'intel'));
  change(5, 'web-1', { isLeaving: true });
  expect(app('web', 5)).toBeUndefined();
});
