import {
  describeReleaseListDate,
  describeVersionLag,
  listClusterVersionLags,
  type VersionLag,
} from '../releases/version-lag.ts';
import { compareMinors, getMinorVersion, isFullVersion } from '../talos/minor-versions.ts';
import { findLatestKubernetesPatch, findRelease, type ReleaseTable } from '../talos/releases.ts';
import { compareVersions } from '../talos/versions.ts';

/** Describes a Kubernetes minor that is newer than the oldest running one. */
interface NewerKubernetesMinor {
  readonly minor: string;
  readonly latest: string;
  /** True if the oldest running Talos is too old for the minor, and null if that is unknown. */
  readonly needsNewerTalos: boolean | null;
}

export interface KubernetesVersionOverview {
  /** The oldest version comes first. The list is empty if no node has reported its version. */
  readonly running: readonly VersionLag[];
  readonly minors: readonly NewerKubernetesMinor[];
}

/** @param versions - one per node, or null if unknown */
export function buildKubernetesOverview(
  versions: Readonly<Record<'talos' | 'kubernetes', readonly (string | null)[]>>,
  table: ReleaseTable,
  now: number,
): KubernetesVersionOverview {
  const running = listClusterVersionLags({ ...versions, talos: [] }, table, now);
  const [oldest] = running;
  if (!oldest) return { running, minors: [] };
  const known = versions.talos.flatMap((version) => (version !== null && isFullVersion(version) ? [version] : []));
  const [talos = ''] = known.sort(compareVersions);
  const range = findRelease(table, talos)?.kubernetesRange;
  const defaults = table.releases.flatMap(({ kubernetes }) => getMinorVersion(kubernetes ?? '') ?? []);
  const all = new Set([...defaults, ...table.kubernetes.releases.map(({ minor }) => minor)]);
  const minors = [...all].sort(compareMinors).flatMap((minor) => {
    const latest = findLatestKubernetesPatch(table, minor);
    if (latest === null || compareMinors(minor, oldest.minor) <= 0) return [];
    return [{ minor, latest, needsNewerTalos: range ? compareMinors(minor, range.newest) > 0 : null }];
  });
  return { running, minors };
}

const newerMinorHeadings = [
  [false, 'Newer minors for --to'],
  [true, 'After a Talos upgrade'],
  [null, 'Newer minors, if your Talos supports them'],
] as const;

export function kubernetesOverviewLines({ running, minors }: KubernetesVersionOverview): readonly string[] {
  return [
    ...running.map((lag) => `${describeVersionLag(lag)} (${describeReleaseListDate(lag)})`),
    ...newerMinorHeadings.flatMap(([needs, title]) => {
      const own = minors.filter(({ needsNewerTalos }) => needsNewerTalos === needs);
      const named = own.map(({ minor, latest }) => `${minor} (${latest})`);
      return named.length === 0 ? [] : [`${title}: ${named.join(', ')}`];
    }),
  ];
}
