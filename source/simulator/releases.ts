import type { Action, InstallAction, Period, RebootAction, RebootOutcome, SchematicAction } from './actions.ts';
import { emptySchematic } from './installation.ts';
import { stretches } from './periods.ts';
import type { SimulatedNode } from './scenario.ts';
import { extensionsNamedIn } from './schematics.ts';
import type { Release, Releases } from './world-state.ts';

/** Returns a machine's releases at `now`. An installation takes effect at the next boot, whatever causes it. */
export function getMachineReleases(
  node: SimulatedNode,
  actions: readonly Action[],
  history: readonly Period[],
  now: number,
): Releases {
  const { talosVersion, schematic, extensions } = node;
  const declared: Releases = { running: { talosVersion, schematic, extensions }, before: null, next: null };
  const own = actions.filter((action) => action.node === node.address && action.at <= now);
  const installs = own.filter((action): action is InstallAction => 'install' in action);
  if (installs.length === 0) return declared;
  const reboots = own.filter((action): action is RebootAction => 'reboot' in action);
  const boots = stretches(history, 'booting', node.address).map(({ from }) => ({
    at: from,
    outcome: reboots.findLast(({ at, booting }) => at + booting === from)?.reboot ?? 'well',
  }));
  const posted = actions.filter((action) => 'contents' in action);
  return [...installs, ...boots]
    .toSorted((a, b) => a.at - b.at)
    .reduce((now, event) => ('install' in event ? installed(now, event, posted) : booted(now, event)), declared);
}

function installed(releases: Releases, { install }: InstallAction, posted: readonly SchematicAction[]): Releases {
  const { running, before, next } = releases;
  if (install !== null) return { ...releases, next: getImageRelease(install, running, posted) };
  // A rollback makes the other installation the default, and that may be the running one.
  return next ? { running, before: next, next: null } : { ...releases, next: before };
}

function booted({ running, before, next }: Releases, { outcome }: { readonly outcome: RebootOutcome }): Releases {
  if (!next) return { running, before, next };
  if (outcome === 'old chosen') return { running, before: next, next };
  if (outcome === 'rolled back') return { running, before: next, next: null };
  return { running: next, before: running, next: null };
}

/** An unknown schematic keeps the current extensions. The default image and the empty schematic have none. */
function getImageRelease(image: string, running: Release, posted: readonly SchematicAction[]): Release {
  const schematic = /\/([0-9a-f]{64})[:@]/.exec(image)?.[1] ?? null;
  const talosVersion = parseInstallerVersion(image) ?? running.talosVersion;
  const { contents } = posted.find((one) => one.schematic === schematic) ?? {};
  if (contents)
    return { talosVersion, schematic, contents, extensions: extensionsNamedIn(contents, running.extensions) };
  const hasNone = schematic !== running.schematic && (schematic === null || schematic === emptySchematic);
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
