import parse from 'semver/functions/parse.js';
import { dayMs } from '../base/duration.ts';
import { builtInKubernetesReleases, type KubernetesReleaseList } from './kubernetes-releases.ts';
import { compareMinors, getMinorVersion, isFullVersion, isStableVersion } from './minor-versions.ts';
import { builtInRegressions, type Regression } from './regressions.ts';
import { compareVersions } from './versions.ts';

/** This range of Talos or Kubernetes minors includes both ends, e.g. "1.31" and "1.36". */
export interface MinorRange {
  readonly oldest: string;
  readonly newest: string;
}

/** This describes one Talos minor. A field is null if its value is unknown. */
export interface TalosRelease {
  /** A minor is written like "1.13". */
  readonly minor: string;
  /** The latest known patch, e.g. "v1.13.9", or a pre-release if there is no stable one. */
  readonly latest: string;
  /** The release date of `latest`, e.g. "2026-08-18". */
  readonly tagged: string | null;
  /** The bundled etcd minor, e.g. "3.6". */
  readonly etcd: string | null;
  /** The Kubernetes version that is installed by default, e.g. "v1.36.3". */
  readonly kubernetes: string | null;
  /** The supported Kubernetes minors. */
  readonly kubernetesRange: MinorRange | null;
  /** The oldest Talos minor that the installer can upgrade from, e.g. "1.11". */
  readonly oldestSource: string | null;
}

export interface ReleaseTable {
  /** The data is current as of this date, e.g. "2026-08-31". */
  readonly date: string;
  /** The Image Factory that the data came from. The built-in table has no source. */
  readonly source?: string | undefined;
  /** The releases are sorted oldest first. */
  readonly releases: readonly TalosRelease[];
  /** Sidero has withdrawn these Talos versions. */
  readonly withdrawn: readonly string[];
  /** No fetched list has these, so they are always the built-in ones. */
  readonly regressions: readonly Regression[];
  readonly kubernetes: KubernetesReleaseList;
}

/** config.json can add a newer patch or a new minor to the table. `latest` must be a version of `minor`. */
interface ReleaseOverride
  extends Pick<TalosRelease, 'minor' | 'latest'>,
    Partial<Omit<TalosRelease, 'minor' | 'latest'>> {}

type ReleaseRow = readonly [
  minor: string,
  latest: string,
  tagged: string | null,
  etcd: string | null,
  kubernetes: string | null,
  oldestKubernetes: string | null,
  newestKubernetes: string | null,
  oldestSource: string | null,
];

/**
 * Patches, dates, etcd and default Kubernetes versions come from the siderolabs/talos release notes. Kubernetes ranges
 * and oldest sources are what the installers enforce (pkg/machinery/compatibility/talos1NN). For 1.14, the
 * documentation starts the range at Kubernetes 1.33, but the source starts it at 1.32.
 */
const builtInReleaseRows: readonly ReleaseRow[] = [
  ['1.5', 'v1.5.6', '2024-02-02', null, null, null, null, null],
  ['1.6', 'v1.6.8', '2024-07-24', '3.5', 'v1.29.7', '1.24', '1.29', '1.3'],
  ['1.7', 'v1.7.7', '2024-09-26', '3.5', 'v1.30.5', '1.25', '1.30', '1.4'],
  ['1.8', 'v1.8.4', '2024-12-12', '3.5', 'v1.31.4', '1.26', '1.31', '1.5'],
  ['1.9', 'v1.9.6', '2025-05-05', '3.5', 'v1.32.4', '1.27', '1.32', '1.8'],
  ['1.10', 'v1.10.9', '2025-12-23', '3.5', 'v1.33.6', '1.28', '1.33', '1.8'],
  ['1.11', 'v1.11.6', '2025-12-16', '3.6', 'v1.34.1', '1.29', '1.34', '1.9'],
  ['1.12', 'v1.12.12', '2026-09-04', '3.6', 'v1.35.8', '1.30', '1.35', '1.10'],
  ['1.13', 'v1.13.14', '2026-12-17', '3.6', 'v1.36.3', '1.31', '1.36', '1.11'],
  ['1.14', 'v1.14.9', '2026-12-21', '3.7', 'v1.37.1', '1.32', '1.37', '1.12'],
  ['1.15', 'v1.15.0', '2026-12-23', '3.7', 'v1.38.0', '1.33', '1.38', '1.13'],
];

function rowToRelease([
  minor,
  latest,
  tagged,
  etcd,
  kubernetes,
  oldest,
  newest,
  oldestSource,
]: ReleaseRow): TalosRelease {
  const kubernetesRange = oldest && newest ? { oldest, newest } : null;
  return { minor, latest, tagged, etcd, kubernetes, kubernetesRange, oldestSource };
}

export const builtInReleases: ReleaseTable = {
  date: '2026-12-29',
  releases: builtInReleaseRows.map(rowToRelease),
  // v1.13.1 broke kernel modules from extensions (siderolabs/talos#13312).
  withdrawn: ['v1.13.1'],
  regressions: builtInRegressions,
  kubernetes: builtInKubernetesReleases,
};

export function findRelease(table: ReleaseTable, versionOrMinor: string): TalosRelease | null {
  const minor = getMinorVersion(versionOrMinor) ?? versionOrMinor;
  return table.releases.find((release) => release.minor === minor) ?? null;
}

export function isWithdrawn(table: ReleaseTable, version: string): boolean {
  return table.withdrawn.some((withdrawnVersion) => compareVersions(withdrawnVersion, version) === 0);
}

/** Skips withdrawn patches. Returns null if the table has no stable patch of the minor. */
export function findLatestStablePatch(table: ReleaseTable, minor: string): string | null {
  const latest = findRelease(table, minor)?.latest ?? '';
  if (!isStableVersion(latest)) return null;
  if (!isWithdrawn(table, latest)) return latest;
  // Patches are numbered without gaps.
  const before = Array.from(
    { length: parse(latest)?.patch ?? 0 },
    (_, patch) => `v${getMinorVersion(latest)}.${patch}`,
  );
  return before.findLast((version) => !isWithdrawn(table, version)) ?? null;
}

/** Returns null if the Talos version was not withdrawn. */
export function describeWithdrawal(table: ReleaseTable, version: string): { reason: string; remedy: string } | null {
  if (!isWithdrawn(table, version)) return null;
  const instead = findLatestStablePatch(table, version) ?? 'another release';
  return { reason: `Sidero has withdrawn Talos ${version} as broken`, remedy: `use ${instead} instead` };
}

/** Only stable patches count. Talos' defaults are included because they may be newer than the Kubernetes list. */
export function findLatestKubernetesPatch(table: ReleaseTable, minor: string): string | null {
  const defaults = table.releases.map(({ kubernetes }) => kubernetes ?? '');
  const all = [...defaults, ...table.kubernetes.releases.map(({ latest }) => latest)];
  const known = all.filter((version) => isStableVersion(version) && getMinorVersion(version) === minor);
  return known.sort(compareVersions).at(-1) ?? null;
}

const emptyReleaseFields = {
  tagged: null,
  etcd: null,
  kubernetes: null,
  kubernetesRange: null,
  oldestSource: null,
} satisfies Partial<TalosRelease>;

/** Fields that the override omits keep their known values, except the date, which belonged to another patch. */
function mergeRelease(known: TalosRelease | null, override: ReleaseOverride): TalosRelease {
  // An old config.json may be behind the table of a newer talos-tui.
  if (known && compareVersions(override.latest, known.latest) < 0) return known;
  const isSamePatch = known?.latest === override.latest;
  const tagged = isSamePatch ? known.tagged : null;
  return { ...emptyReleaseFields, ...known, tagged, ...override };
}

/** Adds newer patches and minors to the table. An entry that is older than the table's is ignored. */
export function extendReleases(table: ReleaseTable, extra: readonly ReleaseOverride[]): ReleaseTable {
  const byMinor = new Map(table.releases.map((release) => [release.minor, release]));
  for (const override of extra) {
    byMinor.set(override.minor, mergeRelease(byMinor.get(override.minor) ?? null, override));
  }
  const sorted = [...byMinor.values()].sort((a, b) => compareMinors(a.minor, b.minor));
  return { ...table, releases: sorted };
}

/** Each supported minor gets a patch about once a month. */
const maxReleaseTableAgeMs = 30 * dayMs;

/** Returns e.g. "releases as of 2026-08-31, 84 days ago: newer patches may be out". */
export function describeReleaseTableAge({ date, source }: Pick<ReleaseTable, 'date' | 'source'>, now: number): string {
  const age = now - Date.parse(date);
  const old = age > maxReleaseTableAgeMs ? `, ${Math.floor(age / dayMs)} days ago: newer patches may be out` : '';
  return `releases as of ${date}${source === undefined ? '' : `, from ${source}`}${old}`;
}

/**
 * Turns "1.13.9" into "v1.13.9", and "1.13" into its latest known patch.
 * @returns 'no version' if the text is not a version, or 'no release' for a minor without a known stable patch
 */
export function parseVersionInput(
  text: string,
  releases: ReleaseTable,
): { readonly version: string } | 'no version' | 'no release' {
  const bare = text.trim().replace(/^v/, '');
  if (/^\d/.test(bare) && isFullVersion(bare)) return { version: `v${bare}` };
  if (!/^\d+\.\d+$/.test(bare)) return 'no version';
  const version = findLatestStablePatch(releases, bare);
  return version === null ? 'no release' : { version };
}
