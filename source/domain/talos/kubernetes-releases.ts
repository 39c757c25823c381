export interface KubernetesRelease {
  /** An example is "1.36". */
  readonly minor: string;
  /** The latest known patch, e.g. "v1.36.6". */
  readonly latest: string;
  /** The last day of support, e.g. "2027-06-28", or null if it is unknown. */
  readonly endOfLife: string | null;
}

export interface KubernetesReleaseList {
  /** The list is complete up to this day, e.g. "2026-09-15". */
  readonly date: string;
  /** The host that returned the list. It is unset for the built-in list. */
  readonly source?: string | undefined;
  /** The oldest release comes first. */
  readonly releases: readonly KubernetesRelease[];
}

/**
 * The source is data/releases/schedule.yaml and eol.yaml in kubernetes/website. v1.36.6 and all later versions are
 * newer than the list's date.
 */
const releaseRows = [
  ['1.24', 'v1.24.17', '2023-07-28'],
  ['1.25', 'v1.25.16', '2023-10-28'],
  ['1.26', 'v1.26.15', '2024-02-28'],
  ['1.27', 'v1.27.16', '2024-07-16'],
  ['1.28', 'v1.28.15', '2024-10-22'],
  ['1.29', 'v1.29.14', '2025-02-28'],
  ['1.30', 'v1.30.14', '2025-07-15'],
  ['1.31', 'v1.31.14', '2025-11-11'],
  ['1.32', 'v1.32.13', '2026-02-28'],
  ['1.33', 'v1.33.13', '2026-06-28'],
  ['1.34', 'v1.34.12', '2026-10-27'],
  ['1.35', 'v1.35.9', '2027-02-28'],
  ['1.36', 'v1.36.6', '2027-06-28'],
  ['1.37', 'v1.37.4', '2027-10-28'],
  ['1.38', 'v1.38.0', null],
] as const;

export const builtInKubernetesReleases: KubernetesReleaseList = {
  date: '2026-09-15',
  releases: releaseRows.map(([minor, latest, endOfLife]) => ({ minor, latest, endOfLife })),
};
