import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { watchCordons } from '../../source/program/watch-cordons.ts';
import { createSurveyStore } from '../../source/state/preflight/survey-store.ts';
import { listOwnCordons, saveOwnCordons } from '../../source/state/run/own-cordons.ts';
import { createClusterStore, updateStore } from '../../source/state/store.ts';
import { clusterOf } from '../helpers/cluster.ts';
import { homelabNode, ok } from '../helpers/nodes.ts';

it('remembers a cordon from an earlier run until the node is seen uncordoned', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'cordons-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const nodeWith = (cordoned: boolean) =>
    homelabNode('intel', { kubernetes: { name: 'intel', ready: true, cordoned } });
  const { address } = nodeWith(true);
  saveOwnCordons(folder, 'this', { [address]: true });
  saveOwnCordons(folder, 'other', { [address]: true });
  const store = createClusterStore(clusterOf([nodeWith(true)]));
  const surveyStore = createSurveyStore([]);
  updateStore(surveyStore, (survey) => ({
    ...survey,
    cluster: {
      ...survey.cluster,
      clusterId: ok('this'),
      kubernetes: ok({ nodes: [{ name: 'intel', ready: true, cordoned: true }], evictable: {}, blocked: [] }),
    },
  }));
  const listeners: (() => void)[] = [];
  const runner = {
    getState: () => ({ kind: 'none' }) as const,
    subscribe: (listener: () => void) => {
      listeners.push(listener);
      return () => {};
    },
  };
  const stop = watchCordons({ store, surveyStore }, runner, folder);
  for (const listener of listeners) listener();
  store.setState(clusterOf([nodeWith(true)]));
  expect(surveyStore.getState().ownCordons).toEqual([address]);
  store.setState(clusterOf([nodeWith(false)]));
  const { ownCordons: left, cluster } = surveyStore.getState();
  expect(left).toEqual([]);
  // Else the plan would keep it as an administrator's.
  expect(cluster.kubernetes).toMatchObject({ value: { nodes: [{ name: 'intel', cordoned: false }] } });
  stop();
  expect(listOwnCordons(folder, 'this')).toEqual([]);
  expect(listOwnCordons(folder, 'other')).toEqual([address]);
});
