import { describe, expect, it } from 'vitest';
import { isNamedAfterPod } from '../../../source/domain/apps/services.ts';
import type { AppPod } from '../../../source/domain/apps/types.ts';
import { countWantedOfBuiltIn, countWantedOfCustom, keepCount } from '../../../source/domain/apps/wanted.ts';
import { minuteMs } from '../../../source/domain/base/duration.ts';
import { appKey, appPod, openRecorder, serviceSlice } from '../../helpers/apps.ts';

const first = appPod('web-1', 'intel');
const second = appPod('web-2', 'ryzen');

function openWeb(...pods: readonly AppPod[]) {
  const record = openRecorder(...pods);
  record.own('web', { wanted: pods.length });
  record.at(0);
  return record;
}

describe('the record', () => {
  it('has an open outage only while an application that was up is not', () => {
    const { recorder, change } = openRecorder(first, appPod('broken-1', 'intel', { problem: 'not ready' }));
    expect(recorder.hasOpenOutage()).toBe(false);
    change(10, 'web-1', { problem: 'not ready' });
    expect(recorder.hasOpenOutage()).toBe(true);
    change(20, 'web-1', { problem: null });
    expect(recorder.hasOpenOutage()).toBe(false);
  });

  it.each(['Succeeded', 'Failed'])('drops a pod that ran and has %s, without calling it refused', (phase) => {
    const { recorder, change, app } = openWeb(first);
    change(10, 'web-1', { phase });
    expect(recorder.listPods()).toEqual([]);
    expect(app('web', 10)).toMatchObject({ state: 'down', refusal: null, pods: [] });
  });

  it('takes a pod from its workload when it loses its owner, and forgets it when it is deleted', () => {
    const { recorder, change, at, app } = openWeb(first);
    change(10, 'web-1', { workload: null });
    expect([...at(10).keys()]).toEqual([appKey('web')]);
    expect(app('web', 10)?.ready).toBe(0);
    recorder.removePod(first.id);
    expect(recorder.listPods()).toEqual([]);
  });

  it('counts no failure for a pod that is leaving, or whose node is down', () => {
    const { recorder, change, app } = openWeb(first, second);
    recorder.setDownNodes(new Set(['ryzen']));
    change(10, 'web-1', { isLeaving: true, problem: 'not ready' });
    change(10, 'web-2', { problem: 'not ready' });
    expect(app('web', 10)?.failures).toEqual([]);
  });

  it('stays the same object if a node without pods goes down, or an application is still in its grace', () => {
    const { recorder, change, at } = openWeb(first);
    change(10, 'web-1', { problem: 'not ready' });
    const before = at(10);
    recorder.setDownNodes(new Set(['m1mac']));
    expect(at(20)).toBe(before);
  });

  it('notes one period for repeated losses of the watch, which begins no earlier than the last change', () => {
    const { recorder, change, app } = openWeb(first);
    change(10, 'web-1', { problem: 'not ready' });
    recorder.markUnseen(5000);
    recorder.markUnseen(15_000);
    expect(app('web', 20)?.periods.filter(({ state }) => state === 'not seen')).toEqual([
      { state: 'not seen', since: 10_000 },
    ]);
  });

  it('lists an application whose pods are there, even if its owner already calls them ready', () => {
    const { recorder, own, app } = openRecorder();
    own('web', { hasReadyPods: true });
    recorder.putPod(first, 0);
    expect(app('web', 1)?.state).toBe('up');
  });

  it("reads the owner of an operator's kind that is named like a built-in one", () => {
    const { recorder } = openRecorder(first, appPod('db-1', 'intel', { ownerApi: 'db.example/v1' }));
    expect(recorder.takeOwnersToRead(1)).toEqual([{ key: appKey('db'), api: 'db.example/v1' }]);
  });
});

describe('a Service', () => {
  it('is empty when the nodes of its ready endpoints go down, in whichever slice they are', () => {
    const { recorder, at, app } = openWeb(first, second);
    recorder.putSlice(serviceSlice('leader', first, { ...second, problem: 'not ready' }));
    recorder.putSlice({ ...serviceSlice('leader'), id: 'apps/leader-other' });
    at(1);
    recorder.setDownNodes(new Set(['intel']));
    expect(app('web', 2)?.emptyServices).toEqual(['apps/leader']);
  });

  it('is empty if only some of its pods share its name', () => {
    const { recorder, at, app } = openWeb(first, second);
    recorder.putSlice(serviceSlice('web-1', first, second));
    at(1);
    recorder.putSlice(serviceSlice('web-1'));
    expect(app('web', 2)?.emptyServices).toEqual(['apps/web-1']);
  });

  it('stays empty when another Service of the workload recovers', () => {
    const { recorder, at, app } = openWeb(first);
    for (const name of ['read', 'write']) recorder.putSlice(serviceSlice(name, first));
    at(1);
    for (const name of ['read', 'write']) recorder.putSlice(serviceSlice(name));
    at(2);
    recorder.putSlice(serviceSlice('read', first));
    expect(app('web', 3)?.emptyServices).toEqual(['apps/write']);
  });

  it('counts against nobody if it has no name, or its endpoints are no known pods', () => {
    const { recorder, at, app } = openWeb(first);
    recorder.putSlice({ ...serviceSlice('loose', first), service: null });
    recorder.putSlice(serviceSlice('outside', appPod('unknown-1', 'intel')));
    at(1);
    recorder.putSlice({ ...serviceSlice('loose'), service: null });
    recorder.putSlice(serviceSlice('outside'));
    expect(app('web', 2)?.state).toBe('up');
  });

  it.each([
    ['its pod went with a scale-down', [second], 3000, []],
    ['its pod went ten minutes after a scale-down', [second], 3600, ['apps/leader']],
    ['one of its pods has stayed', [first, second], 3000, ['apps/leader']],
  ])('is excused only by a scale-down: %s', (_, serving, seconds, empty) => {
    const { recorder, own, at, app } = openWeb(first, second);
    recorder.putSlice(serviceSlice('leader', ...serving));
    at(1);
    own('web', { wanted: 1 });
    at(3000);
    recorder.removePod(second.id);
    recorder.putSlice(serviceSlice('leader'));
    expect(app('web', seconds)?.emptyServices).toEqual(empty);
  });

  it.each([
    ['apps/kafka-external-0', 'apps/kafka-0', true],
    ['apps/shard-0-external-2', 'apps/shard-0-2', true],
    ['apps/shard-0-leader', 'apps/shard-0-0', false],
  ])('%s is named after the pod %s: %s', (service, pod, isNamed) => {
    expect(isNamedAfterPod(service, pod)).toBe(isNamed);
  });
});

describe('what is wanted', () => {
  const now = 60 * minuteMs;
  const kept = (count: number, exceededSince: number | null = null) => ({ count, generation: 1, exceededSince });
  const pods = (ageMs: number) => [first, second].map((pod) => ({ ...pod, createdAt: now - ageMs }));

  it.each([
    [minuteMs - 1, null, 2],
    [minuteMs, null, 1],
    [now, now - 9 * minuteMs, 1],
    [now, now - 10 * minuteMs, 2],
  ])('with two pods of %i ms, one too many since %s, becomes %i', (ageMs, since, count) => {
    expect(keepCount(kept(1, since), pods(ageMs), { generation: 1 }, now).count).toBe(count);
  });

  it('forgets a surge that has ended, and is not lowered by the first read of the owner', () => {
    expect(keepCount(kept(2, now - 1), pods(now), { generation: 1 }, now)).toEqual(kept(2));
    expect(keepCount({ ...kept(2), generation: undefined }, [first], { generation: 1 }, now).count).toBe(2);
  });

  it('is taken from an owner that calls itself complete if it has had that many pods', () => {
    expect(countWantedOfCustom([first], { wanted: 2, isComplete: true }, kept(3))).toBe(2);
    expect(countWantedOfCustom([first], { wanted: 4, isComplete: true }, kept(3))).toBe(3);
  });

  it('is at least the pods of a DaemonSet that stay on nodes that are up', () => {
    const owner = { id: 'DaemonSet apps/agent', wanted: 1, isRollingOut: false, problem: null };
    const others = [appPod('a', ''), appPod('b', 'm1mac', { isLeaving: true }), appPod('c', 'dead')];
    expect(countWantedOfBuiltIn(owner.id, [first, second, ...others], owner, new Set(['dead']))).toBe(2);
  });
});
