import { expect, it } from 'vitest';
import { debianVersion } from '../../scripts/release/debian.ts';

it('gives a release candidate a Debian version that sorts before the release', () => {
  expect(['1.0.0-rc.1', '1.0.0'].map(debianVersion)).toEqual(['1.0.0~rc.1', '1.0.0']);
});
