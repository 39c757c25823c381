import parse from 'semver/functions/parse.js';

/** Minors of Talos, Kubernetes and etcd are all written as "1.13". */
const parseMinor = (minor: string) => parse(`${minor}.0`);

/** Whether the text is a full version, e.g. "v1.13.9" or "1.36.3"; not "latest", a minor or a digest. */
export function isVersion(text: string): boolean {
  return parse(text) !== null;
}

/** False for alphas, betas and release candidates. */
export function isStable(version: string): boolean {
  return parse(version)?.prerelease.length === 0;
}

/** The minor of a version: "v1.13.9" → "1.13"; null if it is not a version. */
export function minorOf(version: string): string | null {
  const parsed = parse(version);
  return parsed && `${parsed.major}.${parsed.minor}`;
}

/** Older minors first. */
export function compareMinors(a: string, b: string): number {
  return Math.sign(minorDistance(b, a));
}

/**
 * How many minors b is ahead of a, negative if behind: 1 for "1.12" and "1.13". Infinite between majors; NaN if one is
 * not a minor, so that every comparison fails.
 */
export function minorDistance(a: string, b: string): number {
  const [left, right] = [parseMinor(a), parseMinor(b)];
  if (!left || !right) return Number.NaN;
  if (left.major !== right.major) return left.major < right.major ? Infinity : -Infinity;
  return right.minor - left.minor;
}

/** The minor this many after the given one; null if that is not a minor. */
export function minorAfter(minor: string, count = 1): string | null {
  const parsed = parseMinor(minor);
  return parsed && `${parsed.major}.${parsed.minor + count}`;
}

/** True for a version of this minor or newer; null if it is unknown or not a version. */
export function isFrom(minor: string, version: string | null): boolean | null {
  const own = version === null ? null : minorOf(version);
  return own === null ? null : compareMinors(own, minor) >= 0;
}
