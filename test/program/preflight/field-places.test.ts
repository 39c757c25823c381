import { expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { getLastValue, type Loaded, loadingState } from '../../../source/domain/base/loaded.ts';
import type { FolderConfig } from '../../../source/domain/drift/drift-state.ts';
import { createEmptySurvey, type MachineConfigSummary } from '../../../source/domain/preflight/survey.ts';
import { createFieldLocator } from '../../../source/program/preflight/field-places.ts';
import { updateStore } from '../../../source/state/store.ts';
import { documentsOf } from '../../helpers/configurations.ts';
import { ok } from '../../helpers/nodes.ts';
import { readSurvey } from '../../helpers/plans.ts';

const address = '10.0.0.1';
const place = { file: 'a.yaml', line: 7 };
const folder: Partial<FolderConfig> = { documents: documentsOf('{kind: VRFConfig, name: red}'), locate: () => place };

const read = (digest: string) => ok({ ...(getLastValue(readSurvey().configuration) as MachineConfigSummary), digest });

function start(first: Loaded<MachineConfigSummary>) {
  const surveyStore = createStore(() => createEmptySurvey([]));
  const set = (configuration: Loaded<MachineConfigSummary>) =>
    updateStore(surveyStore, (state) => ({ ...state, nodes: { [address]: readSurvey({ configuration }) } }));
  set(first);
  const listPlaces = () => Object.values(surveyStore.getState().fieldPlaces?.[address] ?? {});
  const readFolder = vi.fn().mockResolvedValue([[address, folder]]);
  return { readFolder, set, listPlaces, locate: createFieldLocator({ surveyStore } as never, {} as never, readFolder) };
}

it('has put the places in the survey when it returns, also to a second caller', async () => {
  const { locate, listPlaces } = start(read('a'));
  void locate();
  await locate();
  expect(listPlaces()).toEqual([place]);
});

it('waits until every configuration is read', async () => {
  const { readFolder, locate, listPlaces, set } = start(loadingState);
  await locate();
  expect(readFolder).not.toHaveBeenCalled();
  set(read('a'));
  await locate();
  expect(listPlaces()).toEqual([place]);
});

it('reads the folder again only if a configuration changes, and then drops the old places', async () => {
  const { readFolder, locate, listPlaces, set } = start(read('a'));
  await Promise.all([locate(), locate()]);
  expect(readFolder).toHaveBeenCalledTimes(1);
  readFolder.mockResolvedValue([]);
  set(read('b'));
  await locate();
  expect(listPlaces()).toEqual([]);
});
