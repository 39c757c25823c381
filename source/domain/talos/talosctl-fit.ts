import { getMinorDistance, getMinorVersion } from './minor-versions.ts';
import { hasFeature } from './talos-features.ts';
import { newestTestedMinor } from './tested-minor.ts';

/** `untested`: no call is known to fail, but the versions are too far apart to be sure. */
export type TalosctlFit = 'works' | 'untested' | 'cannot pull';

/** Each talosctl works with the minors next to it. Those that we have tested also work two minors back. */
function isTestedPair(talosctl: string, talos: string): boolean {
  const minor = getMinorVersion(talosctl) ?? '';
  const lead = getMinorDistance(getMinorVersion(talos) ?? '', minor);
  const maxLead = getMinorDistance(minor, newestTestedMinor) >= 0 ? 2 : 1;
  return lead >= -1 && lead <= maxLead;
}

/**
 * Says whether a talosctl can take a node from one Talos version to another, and watch it afterwards. All three are full
 * versions. The facts are in docs/dev/talos.md, "talosctl 1.15".
 */
export function judgeTalosctl(talosctl: string, from: string, to: string): TalosctlFit {
  if (hasFeature('imageServiceOnly', talosctl) && hasFeature('imageService', from) === false) return 'cannot pull';
  return isTestedPair(talosctl, from) && isTestedPair(talosctl, to) ? 'works' : 'untested';
}
