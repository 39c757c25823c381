import parse from 'semver/functions/parse.js';
import { isVersion, minorDistance, minorOf } from '../minors.ts';
import { isWithdrawn, kubernetesPatchOf, latestStable, type ReleaseTable } from '../releases.ts';
import { compareVersions } from '../versions.ts';

/** How a running version compares with the known releases. It says nothing about security. */
export interface Behind {
  readonly product: 'Talos' | 'Kubernetes';
  /** E.g. "v1.13.1". */
  readonly version: string;
  /** E.g. "1.13". */
  readonly minor: string;
  /** The latest known patch of its minor that was not withdrawn; null if none is known. */
  readonly latest: string | null;
  /** The number of newer patches of its minor, without withdrawn ones. */
  readonly patches: number;
  /** There may be more, because the list is the built-in one or is not recent. */
  readonly isAtLeast: boolean;
  readonly isWithdrawn: boolean;
  /** Its minor is no longer supported. It may still get patches. */
  readonly isUnsupported: boolean;
  /** The newest known stable release of any minor; null if none is known. */
  readonly newest: string | null;
  /** The date of the list, e.g. "2026-12-21". */
  readonly listDate: string;
  /** The host that the list came from; null for the built-in one. */
  readonly listSource: string | null;
}

/** A kubelet's tag may have a variant after its version. */
const versionInTag = (tag: string | null): string => tag?.replace(/-(?:fat|slim)$/, '') ?? '';

/** A list has only its day, so this is one to two days. In ms. */
const recentFor = 2 * 86_400_000;

function aboutList({ date, source }: Pick<ReleaseTable, 'date' | 'source'>, now: number) {
  const isAtLeast = source === undefined || now - Date.parse(date) > recentFor;
  return { isAtLeast, listDate: date, listSource: source ?? null };
}

/** The patches after a version, up to the latest one. Both projects number them without gaps. */
function patchesAfter(version: string, latest: string | null): readonly string[] {
  const length = latest === null ? 0 : (parse(latest)?.patch ?? 0) + 1;
  const all = Array.from({ length }, (_, patch) => `v${minorOf(version)}.${patch}`);
  return all.filter((one) => compareVersions(one, version) > 0);
}

const minorsUpTo = (minor: string, newest: string | null): number => minorDistance(minor, minorOf(newest ?? '') ?? '');

/**
 * null if it is not a version. Community support of a Talos minor ends when the next one is released.
 *
 * @param now - in ms since the epoch
 */
export function talosBehind(version: string | null, table: ReleaseTable, now: number): Behind | null {
  const minor = minorOf(version ?? '');
  if (version === null || minor === null) return null;
  const latest = latestStable(table, minor);
  const newest = table.releases.flatMap((one) => latestStable(table, one.minor) ?? []).at(-1) ?? null;
  return {
    ...{ product: 'Talos', version, minor, latest, newest },
    patches: patchesAfter(version, latest).filter((one) => !isWithdrawn(table, one)).length,
    isWithdrawn: isWithdrawn(table, version),
    isUnsupported: minorsUpTo(minor, newest) > 0,
    ...aboutList(table, now),
  };
}

/** Support lasts 14 months and a minor comes every four, so it has ended by the time that four newer ones exist. */
const minorsUntilEnd = 4;

/** The same for a version of Kubernetes, or the tag of a kubelet. */
export function kubernetesBehind(tag: string | null, table: ReleaseTable, now: number): Behind | null {
  const version = versionInTag(tag);
  const minor = minorOf(version);
  if (minor === null) return null;
  const { releases } = table.kubernetes;
  const latest = kubernetesPatchOf(table, minor);
  const newest = kubernetesPatchOf(table, releases.at(-1)?.minor ?? '');
  const endOfLife = releases.find((one) => one.minor === minor)?.endOfLife ?? null;
  const today = new Date(now).toISOString().slice(0, 10);
  return {
    ...{ product: 'Kubernetes', version, minor, latest, newest },
    patches: patchesAfter(version, latest).length,
    isWithdrawn: false,
    isUnsupported: endOfLife === null ? minorsUpTo(minor, newest) >= minorsUntilEnd : endOfLife < today,
    ...aboutList(table.kubernetes, now),
  };
}

/**
 * One entry for each distinct version that runs: Talos first, oldest first.
 *
 * @param running - the version of each node; null if unknown
 */
export function clusterBehind(
  running: Readonly<Record<'talos' | 'kubernetes', readonly (string | null)[]>>,
  table: ReleaseTable,
  now: number,
): readonly Behind[] {
  const distinct = (versions: readonly (string | null)[]): readonly string[] =>
    [...new Set(versions.map(versionInTag))].filter(isVersion).sort(compareVersions);
  return [
    ...distinct(running.talos).flatMap((one) => talosBehind(one, table, now) ?? []),
    ...distinct(running.kubernetes).flatMap((one) => kubernetesBehind(one, table, now) ?? []),
  ];
}

/** E.g. "at least 13 patches behind"; null if no newer patch is known. */
export function patchesBehindText({ patches, isAtLeast }: Behind): string | null {
  if (patches === 0) return null;
  return `${isAtLeast ? 'at least ' : ''}${patches} ${patches === 1 ? 'patch' : 'patches'} behind`;
}

/** E.g. "Talos v1.13.1 was withdrawn and is at least 13 patches behind v1.13.14; 1.13 is no longer supported". */
export function behindText(behind: Behind): string {
  const { product, version, minor, latest, isWithdrawn, isUnsupported } = behind;
  const patches = patchesBehindText(behind);
  const facts = [...(isWithdrawn ? ['was withdrawn'] : []), ...(patches ? [`is ${patches} ${latest}`] : [])];
  const support = isUnsupported ? `; ${minor} is no longer supported` : '';
  return `${product} ${version} ${facts.join(' and ') || 'has no known newer patch'}${support}`;
}

/** E.g. "built-in list of 2026-12-21", "list of 2026-12-26 from factory.talos.dev". */
export const listDateText = ({ listDate, listSource }: Behind): string =>
  listSource === null ? `built-in list of ${listDate}` : `list of ${listDate} from ${listSource}`;
