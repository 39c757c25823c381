import parse from 'semver/functions/parse.js';

/** Minor versions of Talos, Kubernetes and etcd are all written like "1.13". */
const parseMinor = (minor: string) => parse(`${minor}.0`);

/** Accepts "v1.13.9" or "1.36.3", but not "latest", a minor version or a digest. */
export function isFullVersion(text: string): boolean {
  return parse(text) !== null;
}

/** Returns false for alphas, betas and release candidates. */
export function isStableVersion(version: string): boolean {
  return parse(version)?.prerelease.length === 0;
}

/** Returns "1.13" for "v1.13.9", or null if the text is not a version. */
export function getMinorVersion(version: string): string | null {
  const parsed = parse(version);
  return parsed && `${parsed.major}.${parsed.minor}`;
}

/** Sorts older minor versions first. */
export function compareMinors(a: string, b: string): number {
  return Math.sign(getMinorDistance(b, a));
}

/**
 * Returns how many minor versions `b` is ahead of `a`, e.g. 1 for "1.12" and "1.13". The result is infinite between
 * major versions, and NaN for invalid input, so that every comparison fails.
 */
export function getMinorDistance(a: string, b: string): number {
  const left = parseMinor(a);
  const right = parseMinor(b);
  if (!left || !right) return Number.NaN;
  if (left.major !== right.major) return left.major < right.major ? Infinity : -Infinity;
  return right.minor - left.minor;
}

/** Returns the minor version `count` steps later, or null if `minor` is invalid. */
export function getNextMinor(minor: string, count = 1): string | null {
  const parsed = parseMinor(minor);
  return parsed && `${parsed.major}.${parsed.minor + count}`;
}

/** Returns null if the version is unknown or invalid. */
export function isAtLeastMinor(minor: string, version: string | null): boolean | null {
  const own = version === null ? null : getMinorVersion(version);
  return own === null ? null : compareMinors(own, minor) >= 0;
}
