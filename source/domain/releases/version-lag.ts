import parse from 'semver/functions/parse.js';
import { dayMs } from '../base/duration.ts';
import { getMinorDistance, getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestKubernetesPatch, findLatestStablePatch, isWithdrawn, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';

/** This compares a running version with the known releases. It says nothing about security. */
export interface VersionLag {
  readonly product: 'Talos' | 'Kubernetes';
  /** The running version, e.g. "v1.13.1". */
  readonly version: string;
  readonly minor: string;
  /** The latest known patch of the same minor that was not withdrawn, if any. */
  readonly latest: string | null;
  /** This counts the newer patches of the same minor, excluding withdrawn ones. */
  readonly patches: number;
  /** If true, there may be more patches, because the release list is built in or not recent. */
  readonly isAtLeast: boolean;
  readonly isWithdrawn: boolean;
  /** An unsupported minor may still get patches. */
  readonly isUnsupported: boolean;
  /** The newest known stable release of any minor. */
  readonly newest: string | null;
  /** The date of the release list, e.g. "2026-12-21". */
  readonly listDate: string;
  /** The host that the list came from, or null for the built-in list. */
  readonly listSource: string | null;
}

/** A kubelet's image tag may have a variant suffix after the version. */
const stripTagVariant = (tag: string | null): string => tag?.replace(/-(?:fat|slim)$/, '') ?? '';

/** A list is dated by day only, so in effect it stays fresh for one to two days. */
const maxFreshListAgeMs = 2 * dayMs;

function getListMetadata({ date, source }: Pick<ReleaseTable, 'date' | 'source'>, now: number) {
  const isAtLeast = source === undefined || now - Date.parse(date) > maxFreshListAgeMs;
  return { isAtLeast, listDate: date, listSource: source ?? null };
}

/** Talos and Kubernetes both number their patches without gaps. */
function listNewerPatches(version: string, latest: string | null): readonly string[] {
  const length = latest === null ? 0 : (parse(latest)?.patch ?? 0) + 1;
  const all = Array.from({ length }, (_, patch) => `v${getMinorVersion(version)}.${patch}`);
  return all.filter((compared) => compareVersions(compared, version) > 0);
}

const countNewerMinors = (minor: string, newest: string | null): number =>
  getMinorDistance(minor, getMinorVersion(newest ?? '') ?? '');

/** Returns null for an invalid version. Community support of a Talos minor ends when the next one is released. */
export function getTalosVersionLag(version: string | null, table: ReleaseTable, now: number): VersionLag | null {
  const minor = getMinorVersion(version ?? '');
  if (version === null || minor === null) return null;
  const latest = findLatestStablePatch(table, minor);
  const newest = table.releases.flatMap((release) => findLatestStablePatch(table, release.minor) ?? []).at(-1) ?? null;
  return {
    ...{ product: 'Talos', version, minor, latest, newest },
    patches: listNewerPatches(version, latest).filter((candidate) => !isWithdrawn(table, candidate)).length,
    isWithdrawn: isWithdrawn(table, version),
    isUnsupported: countNewerMinors(minor, newest) > 0,
    ...getListMetadata(table, now),
  };
}

/** Kubernetes supports a minor for 14 months and releases one every four months. */
const minorsUntilEndOfLife = 4;

/** `tag` is a Kubernetes version or the tag of a kubelet image. */
export function getKubernetesVersionLag(tag: string | null, table: ReleaseTable, now: number): VersionLag | null {
  const version = stripTagVariant(tag);
  const minor = getMinorVersion(version);
  if (minor === null) return null;
  const { releases } = table.kubernetes;
  const latest = findLatestKubernetesPatch(table, minor);
  const newest = findLatestKubernetesPatch(table, releases.at(-1)?.minor ?? '');
  const endOfLife = releases.find((release) => release.minor === minor)?.endOfLife ?? null;
  const today = new Date(now).toISOString().slice(0, 10);
  return {
    ...{ product: 'Kubernetes', version, minor, latest, newest },
    patches: listNewerPatches(version, latest).length,
    isWithdrawn: false,
    isUnsupported: endOfLife === null ? countNewerMinors(minor, newest) >= minorsUntilEndOfLife : endOfLife < today,
    ...getListMetadata(table.kubernetes, now),
  };
}

/** Returns one entry per distinct running version, with Talos before Kubernetes and the oldest first. */
export function listClusterVersionLags(
  running: Readonly<Record<'talos' | 'kubernetes', readonly (string | null)[]>>,
  table: ReleaseTable,
  now: number,
): readonly VersionLag[] {
  const distinct = (versions: readonly (string | null)[]): readonly string[] =>
    [...new Set(versions.map(stripTagVariant))].filter(isFullVersion).sort(compareVersions);
  return [
    ...distinct(running.talos).flatMap((version) => getTalosVersionLag(version, table, now) ?? []),
    ...distinct(running.kubernetes).flatMap((version) => getKubernetesVersionLag(version, table, now) ?? []),
  ];
}

/** Returns e.g. "at least 13 patches behind", or null if no newer patch is known. */
export function formatPatchesBehind({ patches, isAtLeast }: VersionLag): string | null {
  if (patches === 0) return null;
  return `${isAtLeast ? 'at least ' : ''}${patches} ${patches === 1 ? 'patch' : 'patches'} behind`;
}

/** A bare "unsupported" would read as if talos-tui could not handle these versions. */
export const describeEndOfSupport = (minors: string): string => `community support has ended for ${minors}`;

/** Returns e.g. "v1.13.1 was withdrawn and is 13 patches behind v1.13.14", and whether its support has ended. */
export function describeVersionState(lag: VersionLag): string {
  const { version, minor, latest, isWithdrawn, isUnsupported } = lag;
  const patches = formatPatchesBehind(lag);
  const facts = [...(isWithdrawn ? ['was withdrawn'] : []), ...(patches ? [`is ${patches} ${latest}`] : [])];
  const support = isUnsupported ? `; ${describeEndOfSupport(minor)}` : '';
  return `${version} ${facts.join(' and ') || 'has no known newer patch'}${support}`;
}

export const describeVersionLag = (lag: VersionLag): string => `${lag.product} ${describeVersionState(lag)}`;

/** Returns e.g. "built-in list of 2026-12-21" or "list of 2026-12-26 from factory.talos.dev". */
export const describeReleaseListDate = ({ listDate, listSource }: VersionLag): string =>
  listSource === null ? `built-in list of ${listDate}` : `list of ${listDate} from ${listSource}`;
