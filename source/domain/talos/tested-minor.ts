import { compareMinors, getMinorVersion } from './minor-versions.ts';

/** The newest Talos on which a restore has run. Raise it last, as docs/dev/recipes.md says under "A new Talos minor". */
export const newestTestedMinor = '1.15';

/** The user overrides the blocker by this name. */
export const untestedTalosKey = 'untested-talos';

/**
 * A new minor may change what a node does after a wipe, so what destroys data must not begin there unasked. Returns
 * null if the version is tested or unknown.
 */
export function describeUntestedTalos(name: string, version: string | null): string | null {
  const minor = getMinorVersion(version ?? '');
  if (minor === null || compareMinors(minor, newestTestedMinor) <= 0) return null;
  return `${name} runs Talos ${version}, but this talos-tui is tested only up to ${newestTestedMinor}`;
}
