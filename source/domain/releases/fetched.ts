import { keepLastByKey } from '../base/order.ts';
import type { KubernetesReleaseList } from '../talos/kubernetes-releases.ts';
import { compareMinors, getMinorDistance, getMinorVersion, getNextMinor } from '../talos/minor-versions.ts';
import { extendReleases, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';

export interface FetchedReleases {
  /** The host that returned the list, e.g. "factory.talos.dev". */
  readonly source: string;
  /** The date of the request, e.g. "2026-12-19". */
  readonly date: string;
  /** This holds the latest patch of each minor, e.g. "v1.14.7". */
  readonly latest: readonly string[];
}

/** The number of digits is limited, because very large version numbers cannot be compared. */
const stableVersionPattern = /^v[1-9]\d{0,2}(?:\.(?:0|[1-9]\d{0,3})){2}$/;

/** The input is untrusted. Anything other than a list of versions gives an empty result. */
export function listStableVersions(list: unknown): readonly string[] {
  if (!Array.isArray(list)) return [];
  return [
    ...new Set(list.filter((item): item is string => typeof item === 'string' && stableVersionPattern.test(item))),
  ];
}

/** Returns the latest stable patch of each minor, oldest first, or nothing if the value is not a version list. */
export function listLatestPatches(list: unknown): readonly string[] {
  const sorted = listStableVersions(list).toSorted(compareVersions);
  return keepLastByKey(sorted, (version) => getMinorVersion(version));
}

/**
 * Returns null if the Image Factory's response is not a list of withdrawn versions. That happens with older factories,
 * which ignore the query and return the normal version list.
 */
export function parseWithdrawnVersions(response: unknown, offered: readonly string[]): readonly string[] | null {
  // Go writes an empty list as null.
  if (response === null) return [];
  if (!Array.isArray(response)) return null;
  const versions = listStableVersions(response);
  const good = new Set(offered);
  return versions.length > 1000 || versions.some((version) => good.has(version)) ? null : versions;
}

/** Accepts only known minors and those that directly follow, so that a bogus "v9.9.9" makes no cluster look old. */
function filterPlausiblePatches(known: readonly { readonly minor: string }[], fetched: readonly string[]) {
  const minors = new Set(known.map(({ minor }) => minor));
  return listLatestPatches(fetched).flatMap((latest) => {
    const minor = getMinorVersion(latest) ?? '';
    if (!minors.has(minor) && !minors.has(getNextMinor(minor, -1) ?? '')) return [];
    minors.add(minor);
    return [{ minor, latest }];
  });
}

/**
 * For a new minor, only the latest patch is added; its Kubernetes range is never guessed. A list that is older than the
 * table is ignored.
 */
export function withTalosReleases(table: ReleaseTable, fetched: FetchedReleases | null): ReleaseTable {
  if (fetched === null || fetched.date < table.date) return table;
  const newer = filterPlausiblePatches(table.releases, fetched.latest);
  return { ...extendReleases(table, newer), date: fetched.date, source: fetched.source };
}

/** A list that is older than the known one is ignored. The end of life of a new minor is unknown. */
export function withKubeReleases(known: KubernetesReleaseList, fetched: FetchedReleases | null): KubernetesReleaseList {
  if (fetched === null || fetched.date < known.date) return known;
  const byMinor = new Map(known.releases.map((release) => [release.minor, release]));
  for (const newer of filterPlausiblePatches(known.releases, fetched.latest)) {
    const old = byMinor.get(newer.minor);
    if (!old || compareVersions(newer.latest, old.latest) > 0)
      byMinor.set(newer.minor, { endOfLife: null, ...old, ...newer });
  }
  const releases = [...byMinor.values()].sort((a, b) => compareMinors(a.minor, b.minor));
  return { date: fetched.date, source: fetched.source, releases };
}

/** This covers five years of Kubernetes releases. */
const maxMinorsToFetch = 15;

/**
 * Lists the Kubernetes minors that may have newer patches. They do not depend on the cluster, so requesting them
 * reveals nothing about it. Returns null if `newest`, the newest stable version, is not plausible.
 */
export function listMinorsToFetch({ date, releases }: KubernetesReleaseList, newest: string): readonly string[] | null {
  const first = releases.find(({ endOfLife }) => endOfLife === null || endOfLife >= date) ?? releases.at(-1);
  const count = getMinorDistance(first?.minor ?? '', getMinorVersion(newest) ?? '') + 1;
  if (!first || !(count > 0 && count <= maxMinorsToFetch)) return null;
  return Array.from({ length: count }, (_, index) => getNextMinor(first.minor, index) ?? first.minor);
}
