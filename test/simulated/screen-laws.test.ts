import { afterEach, expect, it, vi } from 'vitest';
import type { FaultName } from '../../source/simulator/cluster/fault-catalogue.ts';
import type { ClusterState } from '../../source/state/cluster.ts';
import { renderApp } from '../helpers/app.tsx';
import { openEngineLab } from '../helpers/engine-lab.ts';
import { faultsToHearOf } from '../helpers/fault-expectations.ts';
import { listHiddenBesideEmptyRows, listPanes } from '../helpers/panes.ts';
import { unmountAllFrames } from '../helpers/render.tsx';
import { beginFault, sixMinutes } from '../helpers/watched-faults.ts';

afterEach(unmountAllFrames);

const sizes = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
  { columns: 200, rows: 50 },
];

/** Returns, for each size, the pictures of the states, which one screen shows in turn. */
async function drawInTurn([first, ...later]: readonly ClusterState[]): Promise<readonly (readonly string[])[]> {
  vi.useRealTimers();
  const all: string[][] = [];
  for (const size of sizes) {
    const app = await renderApp(first ?? expect.unreachable(), size);
    const pictures = [app.picture()];
    for (const state of later) {
      app.show(state);
      await app.press('');
      pictures.push(app.picture());
    }
    app.unmount();
    all.push(pictures);
  }
  return all;
}

const listPlaces = (picture = ''): readonly string[] => listPanes(picture).map(({ place }) => place);

/** The cluster before the fault, when the fault is told, and when its evidence has arrived. */
async function watchFault(name: FaultName): Promise<readonly ClusterState[]> {
  const { store, pass, notifications } = await beginFault(name, 3);
  const states = [store.getState()];
  for (let waited = 0; waited < 2 * sixMinutes && notifications.length === 0; waited += 10_000) await pass(10_000);
  states.push(store.getState());
  await pass(30_000);
  return [...states, store.getState()];
}

it('gives every pane its place before any node has responded', async () => {
  const { engine, pass } = await openEngineLab({});
  const states = [engine.store.getState()];
  for (const ms of [100, 400, 2000, 30_000]) {
    await pass(ms);
    states.push(engine.store.getState());
  }
  for (const [first, ...later] of await drawInTurn(states)) {
    expect(listPlaces(first).length).toBeGreaterThanOrEqual(4);
    for (const picture of later) expect(listPlaces(picture), picture).toEqual(listPlaces(first));
  }
});

it.each(faultsToHearOf)('moves no pane for %s, and hides nothing beside empty rows', async (name) => {
  for (const pictures of await drawInTurn(await watchFault(name))) {
    const [before, told, explained] = pictures.map(listPlaces);
    expect(told?.[0], pictures[1]).toBe(before?.[0]);
    expect(told?.at(-1), pictures[1]).toBe(before?.at(-1));
    expect(explained, pictures[2]).toEqual(told);
    for (const picture of pictures) expect(listHiddenBesideEmptyRows(picture), picture).toEqual([]);
  }
});
