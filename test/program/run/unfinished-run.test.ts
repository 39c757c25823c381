import { expect, it, onTestFinished, vi } from 'vitest';
import { getLastValue } from '../../../source/domain/base/loaded.ts';
import { createUnfinishedRunOpener, loadClusterIdIntoSurvey } from '../../../source/program/run/unfinished-run.ts';
import { createSurveyStore } from '../../../source/state/preflight/survey-store.ts';
import { createClusterStore, updateStore } from '../../../source/state/store.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';

it('requests the cluster ID from the next node if the first denies it', async () => {
  const surveyStore = createSurveyStore([]);
  const asked: string[] = [];
  const engine = {
    store: createClusterStore(clusterOf(homelabNodes)),
    surveyStore,
    client: { readOne: () => expect.unreachable },
    feed: {
      async request(address: string) {
        asked.push(address);
        return { values: new Map(asked.length === 1 ? [] : [[address, 'the id']]) };
      },
    },
  };
  await loadClusterIdIntoSurvey(engine as unknown as Parameters<typeof loadClusterIdIntoSurvey>[0]);
  expect(asked).toEqual(['192.168.1.101', '192.168.1.102']);
  expect(getLastValue(surveyStore.getState().cluster.clusterId)).toBe('the id');
});

it('retries until a node returns the cluster ID, then opens the unfinished run', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const surveyStore = createSurveyStore([]);
  const error = { kind: 'permission', message: 'not authorized', hint: null } as const;
  let isAllowed = false;
  let asked = 0;
  const engine = {
    store: createClusterStore(clusterOf(homelabNodes.slice(0, 1))),
    surveyStore,
    survey: {
      start: () =>
        updateStore(surveyStore, (survey) => ({
          ...survey,
          cluster: { ...survey.cluster, clusterId: { status: 'failed', error, at: 0 } },
        })),
    },
    client: { readOne: () => expect.unreachable },
    feed: {
      async request(address: string) {
        asked += 1;
        return { values: new Map(isAllowed ? [[address, 'the id']] : []) };
      },
    },
    beforeStop: () => {},
  };
  const load = vi.fn();
  const open = vi.fn();
  const openRun = createUnfinishedRunOpener(engine as unknown as Parameters<typeof createUnfinishedRunOpener>[0], {
    load,
    open,
  });
  openRun();
  openRun();
  expect(load).toHaveBeenCalledOnce();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(asked).toBe(3);
  expect(open).not.toHaveBeenCalled();
  isAllowed = true;
  await vi.advanceTimersByTimeAsync(3000);
  expect(open.mock.calls).toEqual([['the id']]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(asked).toBe(4);
});
