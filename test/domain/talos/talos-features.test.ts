import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { builtInReleases, findRelease } from '../../../source/domain/talos/releases.ts';
import { firstMinorWith, hasFeature } from '../../../source/domain/talos/talos-features.ts';

it('a feature exists from the first pre-release of its minor on', () => {
  const versions = ['v1.9.6', 'v1.12.12', 'v1.13.0-alpha.0', 'v1.16.0', 'latest', null];
  expect(versions.map((one) => hasFeature('clientDrivenUpgrade', one))).toEqual([false, false, true, true, null, null]);
});

it('each minor of the table is a known release', () => {
  expect(Object.values(firstMinorWith).filter((minor) => !findRelease(builtInReleases, minor))).toEqual([]);
});

it('no rule names a Talos minor itself', () => {
  const literalPattern = /(?:AtLeast\w*\(|compareMinors\(\w+, |since: |before: )'1\.1?\d'/;
  const files = readdirSync('source', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  expect(files.filter((file) => literalPattern.test(readFileSync(`source/${file}`, 'utf8')))).toEqual([]);
});
