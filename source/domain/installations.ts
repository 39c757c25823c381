import { hourMs } from './duration.ts';
import type { PastChange } from './history.ts';
import { compareVersions } from './versions.ts';

/*
 * A disk holds up to two installations of Talos, and the boot loader's default is one of them. A rollback makes the other one
 * the default and reboots (docs/dev/talos.md, "Boot entries").
 */

export interface VersionBoot {
  readonly at: number;
  /** This is null if the version was not observed. */
  readonly version: string | null;
}

/** An upgrade whose version has not been seen running. */
export interface UnbootedUpgrade {
  readonly version: string;
  readonly at: number;
  readonly hasFailed: boolean;
  /** The times at which the machine has booted since. */
  readonly boots: readonly number[];
}

/** The installations on a machine's disk, according to this program's records. */
export interface Installations {
  /** The version of the inactive installation, or null if it is unknown. */
  readonly other: string | null;
  readonly upgrade: UnbootedUpgrade | null;
}

interface Replayed extends Installations {
  readonly running: string | null;
}

const nothingKnown: Replayed = { running: null, other: null, upgrade: null };

const sameBootMs = 60_000;

function afterChange(known: Replayed, change: PastChange): Replayed {
  const hasFailed = change.end === 'failed';
  if (change.kind === 'upgrade') {
    const { version, at } = change;
    // An upgrade that did not succeed may or may not have replaced the other installation.
    const other = change.end === 'succeeded' ? version : null;
    // If the previous upgrade was never observed to boot, the running version is unknown.
    const running = known.upgrade && !known.upgrade.hasFailed ? null : known.running;
    return { running, other, upgrade: version === null ? null : { version, at, hasFailed, boots: [] } };
  }
  if (hasFailed) return known;
  if (change.kind === 'rollback') return { ...known, upgrade: null };
  const isWiped = change.kind === 'install' || (change.kind === 'reset' && !change.keepsConfiguration);
  return isWiped ? nothingKnown : known;
}

function afterBoot({ running, other, upgrade }: Replayed, { at, version }: VersionBoot): Replayed {
  const open = upgrade && upgrade.version !== version ? { ...upgrade, boots: [...upgrade.boots, at] } : null;
  if (version === null || version === running) return { running, other, upgrade: open };
  // If neither recorded version runs, somebody else upgraded the machine from an unknown version.
  const isExplained = other === null || other === version;
  const left = running === null && !isExplained ? other : isExplained ? running : null;
  return { running: version, other: left, upgrade: open };
}

/** Replays one machine's changes and its boots from the timeline, up to the `current` boot. */
export function inferInstallations(
  changes: readonly PastChange[],
  boots: readonly VersionBoot[],
  current: VersionBoot,
): Installations {
  const earlier = boots.filter(({ at }) => at < current.at - sameBootMs);
  const { other, upgrade } = [...changes, ...earlier, current]
    .toSorted((a, b) => a.at - b.at)
    .reduce((known, one) => ('kind' in one ? afterChange(known, one) : afterBoot(known, one)), nothingKnown);
  return { other, upgrade };
}

/** Explains why the next boot may start a different version from the running one. */
export interface NextBoot {
  readonly version: string;
  /**
   * - `did not boot`: the version is the default, but the machine came back without it.
   * - `installed`: it awaits its first boot.
   * - `either`: it is the default, and no record shows why.
   * - `default unknown`: it did not boot, and the default cannot be read.
   */
  readonly state: 'did not boot' | 'installed' | 'either' | 'default unknown';
}

/** Only the first boot should have started the new version. A later one shows that the default works. */
function isFirstBootAfter({ at, hasFailed, boots: [first, second] }: UnbootedUpgrade): boolean {
  return first !== undefined && second === undefined && first - at < (hasFailed ? hourMs : 24 * hourMs);
}

/** `defaultVersion` is the version of the boot loader's default entry, or null if it is unknown. */
export function predictNextBoot(
  running: string,
  defaultVersion: string | null,
  { upgrade }: Installations,
): NextBoot | null {
  if (defaultVersion === null) {
    const isOpen = upgrade !== null && compareVersions(upgrade.version, running) > 0 && isFirstBootAfter(upgrade);
    return isOpen ? { version: upgrade.version, state: 'default unknown' } : null;
  }
  if (defaultVersion === running) return null;
  if (upgrade?.version !== defaultVersion) return { version: defaultVersion, state: 'either' };
  return { version: defaultVersion, state: upgrade.boots.length > 0 ? 'did not boot' : 'installed' };
}
