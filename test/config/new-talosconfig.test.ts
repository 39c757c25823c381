import { expect, it } from 'vitest';
import { findTalosconfig, getExplicitTalosconfigPath } from '../../source/config/find-talosconfig.ts';

const places = {
  environment: { TALOSCONFIG: 'new' },
  workingDirectory: '/nowhere',
  homeDirectory: '/nobody',
};
const names = { flag: undefined, config: undefined, configDirectory: undefined };

it('lets a named talosconfig be missing only if the command creates it', async () => {
  const newFile = getExplicitTalosconfigPath(places, undefined);
  expect(newFile).toBe('/nowhere/new');
  expect((await findTalosconfig(places, { ...names, newFile })).file).toBeNull();
  await expect(findTalosconfig(places, names)).rejects.toThrow('does not exist');
});
