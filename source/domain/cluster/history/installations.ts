import { hourMs } from '../../base/duration.ts';
import { getBootEntryVersion } from '../../talos/boot-entries.ts';
import { hasFeature } from '../../talos/talos-features.ts';
import { compareVersions } from '../../talos/versions.ts';
import { isInstallationOnly, type PastChange } from './history.ts';

/*
 * A disk holds up to two installations of Talos, and the boot loader's default is one of them. A rollback makes the other one
 * the default and reboots (docs/dev/talos.md, "Boot entries").
 */

/** An older Talos reboots by itself after every installation. */
export const canInstallWithoutReboot = (version: string): boolean =>
  hasFeature('clientDrivenUpgrade', version) !== false;

export interface BootRecord {
  readonly at: number;
  /** Null if the version was not observed. */
  readonly version: string | null;
}

interface CurrentBoot extends BootRecord {
  /** Null for an image without a schematic, and undefined if it is unknown. */
  readonly schematic?: string | null | undefined;
}

/** An upgrade whose image has not been seen running. */
export interface UnbootedUpgrade {
  readonly version: string;
  readonly at: number;
  readonly end: PastChange['end'];
  /** The installation has succeeded, and has left the reboot to a later command. */
  readonly isInstalled?: true;
  /** The times at which the machine has booted since. */
  readonly boots: readonly number[];
}

/** The installations on a machine's disk, according to this program's records. */
export interface DiskInstallations {
  /** The version of the inactive installation, or null if it is unknown. */
  readonly other: string | null;
  readonly upgrade: UnbootedUpgrade | null;
}

interface ReplayState extends DiskInstallations {
  readonly running: string | null;
}

const initialReplayState: ReplayState = { running: null, other: null, upgrade: null };

const sameBootToleranceMs = 60_000;

function replayUpgrade(state: ReplayState, change: Extract<PastChange, { readonly kind: 'upgrade' }>): ReplayState {
  const { version, at, end, fromVersion = null } = change;
  // An upgrade that did not succeed may or may not have replaced the other installation.
  const other = end === 'succeeded' ? version : null;
  if (change.isNotInstalled) return { ...state, other };
  // If the previous upgrade was never observed to boot, only the audit log may know the running version.
  const running = state.upgrade && state.upgrade.end !== 'failed' ? null : state.running;
  const installed = end === 'succeeded' && isInstallationOnly(change) && { isInstalled: true as const };
  return {
    running: running ?? fromVersion,
    other,
    upgrade: version === null ? null : { version, at, end, ...installed, boots: [] },
  };
}

function replayChange(state: ReplayState, change: PastChange): ReplayState {
  if (change.kind === 'upgrade') return replayUpgrade(state, change);
  if (change.end === 'failed') return state;
  if (change.kind === 'rollback') return { ...state, upgrade: null };
  const isWiped = change.kind === 'install' || (change.kind === 'reset' && !change.keepsConfiguration);
  return isWiped ? initialReplayState : state;
}

/** `missedAt` is the time of an upgrade whose version proves nothing, because another image of that version runs. */
function replayBoot(
  { running, other, upgrade }: ReplayState,
  { at, version }: BootRecord,
  missedAt: number | null,
): ReplayState {
  const isUnbooted = upgrade !== null && (upgrade.version !== version || upgrade.at === missedAt);
  const unbooted = isUnbooted ? { ...upgrade, boots: [...upgrade.boots, at] } : null;
  if (version === null || version === running) return { running, other, upgrade: unbooted };
  // If neither recorded version runs, somebody else upgraded the machine from an unknown version.
  const isExplained = other === null || other === version;
  const left = running === null && !isExplained ? other : isExplained ? running : null;
  return { running: version, other: left, upgrade: unbooted };
}

function findMissedUpgradeTime(changes: readonly PastChange[], { version, schematic }: CurrentBoot): number | null {
  const last = changes.findLast(({ kind }) => kind === 'upgrade');
  if (last?.kind !== 'upgrade' || last.schematic === undefined || schematic === undefined) return null;
  return last.version === version && last.schematic !== schematic ? last.at : null;
}

/** Replays one machine's changes and its boots from the timeline, up to the `current` boot. */
export function inferInstallations(
  changes: readonly PastChange[],
  boots: readonly BootRecord[],
  current: CurrentBoot,
): DiskInstallations {
  const missedAt = findMissedUpgradeTime(changes, current);
  const earlier = boots.filter(({ at }) => at < current.at - sameBootToleranceMs);
  const { other, upgrade } = [...changes, ...earlier, current]
    .toSorted((a, b) => a.at - b.at)
    .reduce(
      (state, change) => ('kind' in change ? replayChange(state, change) : replayBoot(state, change, missedAt)),
      initialReplayState,
    );
  return { other, upgrade };
}

/** Explains why the next boot may start a different version from the running one. */
export interface NextBootVersion {
  readonly version: string;
  /**
   * - `did not boot`: the version is the default, but the machine came back without it.
   * - `installed`: it awaits its first boot.
   * - `perhaps installed`: its upgrade was interrupted in this boot, and the default cannot be read.
   * - `either`: it is the default, and no record shows why. It may even be gone, as the default survives flashing the disk.
   * - `default unknown`: it did not boot, and the default cannot be read.
   */
  readonly state: 'did not boot' | 'installed' | 'perhaps installed' | 'either' | 'default unknown';
}

/** Checks that the machine has booted exactly once since the upgrade. A second boot shows that the default works. */
function isFirstBootAfter({ at, end, isInstalled, boots: [first, second] }: UnbootedUpgrade): boolean {
  if (first === undefined || second !== undefined) return false;
  return isInstalled === true || first - at < (end === 'failed' ? hourMs : 24 * hourMs);
}

export const awaitsFirstBoot = ({ isInstalled, boots }: UnbootedUpgrade): boolean =>
  isInstalled === true && boots.length === 0;

/** `defaultVersion` comes from `identifyDefaultEntry`, and is null if it is unknown. */
export function predictNextBoot(
  running: string,
  defaultVersion: string | null,
  { upgrade }: DiskInstallations,
): NextBootVersion | null {
  if (defaultVersion === null) {
    if (upgrade && awaitsFirstBoot(upgrade)) return { version: upgrade.version, state: 'installed' };
    if (upgrade?.boots.length === 0 && upgrade.end !== 'succeeded' && canInstallWithoutReboot(running))
      return { version: upgrade.version, state: 'perhaps installed' };
    const isUnresolved = upgrade !== null && compareVersions(upgrade.version, running) > 0 && isFirstBootAfter(upgrade);
    return isUnresolved ? { version: upgrade.version, state: 'default unknown' } : null;
  }
  if (defaultVersion === running) return null;
  if (upgrade?.version !== getBootEntryVersion(defaultVersion)) return { version: defaultVersion, state: 'either' };
  return { version: defaultVersion, state: upgrade.boots.length > 0 ? 'did not boot' : 'installed' };
}
