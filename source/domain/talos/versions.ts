// Only `parse` is imported, because every start needs it and all of semver takes twice as long to load.
import parse from 'semver/functions/parse.js';
import { compareNames } from '../base/order.ts';

/** Sorts older versions first. Strings that are not versions come last, in name order. */
export function compareVersions(a: string, b: string): number {
  const left = parse(a);
  const right = parse(b);
  if (left && right) return left.compare(right);
  if (left || right) return left ? -1 : 1;
  return compareNames(a, b);
}
