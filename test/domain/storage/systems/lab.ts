import type { StorageState } from '../../../../source/domain/storage/types.ts';
import { type ApiObject, storageOf } from '../../../helpers/storage-objects.ts';

/** The state of the one system that these objects belong to. */
export function stateOf(...objects: readonly (ApiObject | readonly ApiObject[])[]): StorageState {
  const [reading] = storageOf(objects.flat());
  if (reading === undefined || 'problem' in reading) throw new Error(reading?.problem ?? 'no system');
  return reading.state;
}

const kindOf = (key: string) => key.split('/')[1];

/** E.g. "ryzen only-replica blocked drain". */
export const hazardsIn = ({ hazards }: StorageState): readonly string[] =>
  hazards.map(({ node, key, status, when }) => `${node} ${kindOf(key)} ${status} ${when}`);

/** E.g. "faulted unavailable". */
export const damagesIn = ({ damages }: StorageState): readonly string[] =>
  damages.map(({ key, severity }) => `${kindOf(key)} ${severity}`);
