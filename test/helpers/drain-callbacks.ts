import type { DrainCallbacks } from '../../source/state/run/effect-handlers.ts';

const pass = async () => null;

/** For a drain whose step installs nothing apart. */
export const withoutInstall: Pick<DrainCallbacks, 'stepStages'> = {
  stepStages: { 'begin install': pass, 'await install': pass, check: pass },
};
