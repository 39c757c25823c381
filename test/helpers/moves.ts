import { expect } from 'vitest';
import type { ActionDependencies } from '../../source/state/actions/options.ts';

const never = async () => expect.unreachable('no pod starts first');

/** As with `upgrade.startPodsFirst` turned off. */
export const noMoves: ActionDependencies['moves'] = {
  isEnabled: false,
  read: never,
  release: never,
  restore: never,
  setTaints: never,
  deletePod: never,
  listReleased: async () => [],
};
