import { describe, expect, it } from 'vitest';
import {
  compareMinors,
  getMinorDistance,
  getMinorVersion,
  getNextMinor,
  isFullVersion,
  isStableVersion,
} from '../../../source/domain/talos/minor-versions.ts';

describe('a version', () => {
  it.each([
    ['v1.13.9', '1.13', true],
    ['1.36.3', '1.36', true],
    ['v1.14.0-rc.1', '1.14', false],
    ['v1.10.0-alpha.0-12-gdeadbee', '1.10', false],
  ])('%s has the minor version %s', (version, minor, stable) => {
    expect(isFullVersion(version)).toBe(true);
    expect(getMinorVersion(version)).toBe(minor);
    expect(isStableVersion(version)).toBe(stable);
  });

  it.each(['latest', '', '1.13', 'v1.13', 'sha256:0123', 'v1.13.9.1', 'v01.2.3'])(
    '%j is not a full version',
    (text) => {
      expect(isFullVersion(text)).toBe(false);
      expect(getMinorVersion(text)).toBeNull();
      expect(isStableVersion(text)).toBe(false);
    },
  );
});

describe('minor versions', () => {
  it.each([
    ['1.9', '1.10', 1],
    ['1.13', '1.13', 0],
    ['1.13', '1.6', -7],
    ['1.99', '2.0', Infinity],
    ['2.0', '1.99', -Infinity],
  ])('the distance from %s to %s is %d', (a, b, distance) => {
    expect(getMinorDistance(a, b)).toBe(distance);
    expect(compareMinors(b, a)).toBe(Math.sign(distance));
  });

  it('the distance to an invalid version is NaN', () => {
    expect(getMinorDistance('1.13', 'latest')).toBeNaN();
    expect(compareMinors('latest', '1.13')).toBeNaN();
  });

  it('getNextMinor returns a later minor, or null for an invalid one', () => {
    expect(getNextMinor('1.9')).toBe('1.10');
    expect(getNextMinor('1.9', 4)).toBe('1.13');
    expect(getNextMinor('latest')).toBeNull();
  });
});
