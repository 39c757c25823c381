import type { KubernetesReleases } from '../kubernetes-releases.ts';
import { compareMinors, minorAfter, minorDistance, minorOf } from '../minors.ts';
import { extendReleases, type ReleaseTable } from '../releases.ts';
import { compareVersions } from '../versions.ts';

/** The latest patch of each minor from a list of versions, and where the list came from. */
export interface ListedReleases {
  /** The host that returned it, e.g. "factory.talos.dev". */
  readonly source: string;
  /** The date of the request, e.g. "2026-12-19". */
  readonly date: string;
  /** One version per minor, e.g. "v1.14.7". */
  readonly latest: readonly string[];
}

/** Limit the number of digits, because longer numbers cannot be compared. */
const stable = /^v[1-9]\d{0,2}(?:\.(?:0|[1-9]\d{0,3})){2}$/;

/** The stable versions in a value from outside; empty if it is not a list of versions. */
export function stableVersionsIn(list: unknown): readonly string[] {
  if (!Array.isArray(list)) return [];
  return [...new Set(list.filter((one): one is string => typeof one === 'string' && stable.test(one)))];
}

/** The latest stable patch of each minor, oldest first; empty if the value is not a list of versions. */
export function latestOf(list: unknown): readonly string[] {
  const sorted = stableVersionsIn(list).toSorted(compareVersions);
  return [...new Map(sorted.map((version) => [minorOf(version), version])).values()];
}

/**
 * The withdrawn versions in an Image Factory's answer; null if it is something else. An older factory ignores the
 * question and lists its good versions again.
 */
export function withdrawnIn(answer: unknown, offered: readonly string[]): readonly string[] | null {
  // Go writes an empty list as null.
  if (answer === null) return [];
  if (!Array.isArray(answer)) return null;
  const [versions, good] = [stableVersionsIn(answer), new Set(offered)];
  return versions.length > 1000 || versions.some((version) => good.has(version)) ? null : versions;
}

/** The listed patches of known minors, and of those that follow without a gap: a "v9.9.9" must not outdate every cluster. */
function plausible(known: readonly { readonly minor: string }[], listed: readonly string[]) {
  const minors = new Set(known.map(({ minor }) => minor));
  return latestOf(listed).flatMap((latest) => {
    const minor = minorOf(latest) ?? '';
    if (!minors.has(minor) && !minors.has(minorAfter(minor, -1) ?? '')) return [];
    minors.add(minor);
    return [{ minor, latest }];
  });
}

/**
 * The table extended with a list of Talos releases. For a new minor only its latest patch is known; its Kubernetes range
 * is never guessed. A list older than the table changes nothing.
 */
export function withListed(table: ReleaseTable, listed: ListedReleases | null): ReleaseTable {
  if (listed === null || listed.date < table.date) return table;
  const newer = plausible(table.releases, listed.latest);
  return { ...extendReleases(table, newer), date: listed.date, source: listed.source };
}

/** The same for Kubernetes. The end of life of a new minor is unknown. */
export function withListedKubernetes(known: KubernetesReleases, listed: ListedReleases | null): KubernetesReleases {
  if (listed === null || listed.date < known.date) return known;
  const byMinor = new Map(known.releases.map((release) => [release.minor, release]));
  for (const newer of plausible(known.releases, listed.latest)) {
    const old = byMinor.get(newer.minor);
    if (!old || compareVersions(newer.latest, old.latest) > 0)
      byMinor.set(newer.minor, { endOfLife: null, ...old, ...newer });
  }
  const releases = [...byMinor.values()].sort((a, b) => compareMinors(a.minor, b.minor));
  return { date: listed.date, source: listed.source, releases };
}

/** Five years of Kubernetes. */
const mostMinors = 15;

/**
 * The Kubernetes minors that may have newer patches than the known ones. They do not depend on the cluster, so asking
 * for them reveals nothing about it.
 *
 * @param newest - the newest stable version
 * @returns null if that version is not plausible
 */
export function minorsToAsk({ date, releases }: KubernetesReleases, newest: string): readonly string[] | null {
  const first = releases.find(({ endOfLife }) => endOfLife === null || endOfLife >= date) ?? releases.at(-1);
  const count = minorDistance(first?.minor ?? '', minorOf(newest) ?? '') + 1;
  if (!first || !(count > 0 && count <= mostMinors)) return null;
  return Array.from({ length: count }, (_, index) => minorAfter(first.minor, index) ?? first.minor);
}
