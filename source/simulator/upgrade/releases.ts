import type {
  FaultPeriod,
  InstallAction,
  RebootAction,
  RebootOutcome,
  RecordedAction,
  SchematicAction,
} from '../cluster/actions.ts';
import { findFaultIntervals } from '../cluster/periods.ts';
import type { SimulatedNode } from '../cluster/scenario.ts';
import type { InstalledRelease, MachineReleases } from '../cluster/world-state.ts';
import { emptySchematicId } from './installation.ts';
import { listSchematicExtensions } from './schematics.ts';

/** Returns a machine's releases at `now`. An installed release takes effect at the next boot of any kind. */
export function getMachineReleases(
  node: SimulatedNode,
  actions: readonly RecordedAction[],
  history: readonly FaultPeriod[],
  now: number,
): MachineReleases {
  const { talosVersion, schematic, extensions } = node;
  const declared: MachineReleases = { running: { talosVersion, schematic, extensions }, before: null, next: null };
  const own = actions.filter((action) => action.node === node.address && action.at <= now);
  const installs = own.filter((action): action is InstallAction => 'install' in action);
  if (installs.length === 0) return declared;
  const reboots = own.filter((action): action is RebootAction => 'reboot' in action);
  const boots = findFaultIntervals(history, 'booting', node.address).map(({ from }) => ({
    at: from,
    outcome: reboots.findLast(({ at, booting }) => at + booting === from)?.reboot ?? 'well',
  }));
  const posted = actions.filter((action) => 'contents' in action);
  return [...installs, ...boots]
    .toSorted((a, b) => a.at - b.at)
    .reduce((now, event) => ('install' in event ? applyInstall(now, event, posted) : applyBoot(now, event)), declared);
}

export const hasRunningInstaller = (
  { address }: SimulatedNode,
  actions: readonly RecordedAction[],
  now: number,
): boolean =>
  actions.some(
    (action) => 'startedAt' in action && action.node === address && action.startedAt <= now && now < action.at,
  );

/** Returns whether the node's next reboot is its first since an installer ran, and so completes an upgrade. */
export function hasUnbootedInstallation({ address }: SimulatedNode, actions: readonly RecordedAction[]): boolean {
  const last = actions.findLast((action) => action.node === address && ('install' in action || 'reboot' in action));
  return last !== undefined && 'startedAt' in last;
}

function applyInstall(
  releases: MachineReleases,
  { install }: InstallAction,
  posted: readonly SchematicAction[],
): MachineReleases {
  const { running, before, next, kept } = releases;
  // An installation keeps the default and replaces the other release, even if that runs.
  if (install !== null)
    return { ...releases, next: getImageRelease(install, running, posted), ...(next && { kept: next }) };
  if (kept && next) return { ...releases, next: kept, kept: next };
  // A rollback boots the other release on the disk. If an install is pending, that is the release running now.
  return next ? { running, before: next, next: null } : { ...releases, next: before };
}

function applyBoot(
  { running: last, before, next, kept }: MachineReleases,
  { outcome }: { readonly outcome: RebootOutcome },
): MachineReleases {
  const running = kept ?? last;
  if (!next) return { running, before, next };
  if (outcome === 'old chosen') return { running, before: next, next };
  if (outcome === 'rolled back') return { running, before: next, next: null };
  return { running: next, before: running, next: null };
}

/** An unknown schematic keeps the current extensions. The default image and the empty schematic have none. */
function getImageRelease(
  image: string,
  running: InstalledRelease,
  posted: readonly SchematicAction[],
): InstalledRelease {
  const schematic = /\/([0-9a-f]{64})[:@]/.exec(image)?.[1] ?? null;
  const talosVersion = parseInstallerVersion(image) ?? running.talosVersion;
  const { contents } = posted.find((action) => action.schematic === schematic) ?? {};
  if (contents)
    return { talosVersion, schematic, contents, extensions: listSchematicExtensions(contents, running.extensions) };
  const hasNone = schematic !== running.schematic && (schematic === null || schematic === emptySchematicId);
  return {
    talosVersion,
    schematic,
    extensions: hasNone ? [] : running.extensions,
  };
}

/** Returns the version in the image's tag, with the leading "v", or null if there is none. */
export function parseInstallerVersion(image: string): string | null {
  return /:(v\d[^/@]*)/.exec(image)?.[1] ?? null;
}
