import { describe, expect, it } from 'vitest';
import { resolveUpgradeTarget } from '../../../source/program/upgrade/target.ts';
import { AppError } from '../../../source/text/errors.ts';
import { releases } from '../../helpers/releases.ts';

const factory = (tag: string) => `factory.talos.dev/metal-installer/${'a'.repeat(64)}:${tag}`;
const nothing = { to: null, image: null };
const unset = { to: null, installerImage: null };

describe('resolveUpgradeTarget', () => {
  it.each([
    ['v1.13.9', 'v1.13.9'],
    ['1.13.9', 'v1.13.9'],
    ['1.13', 'v1.13.9'],
    ['v1.12', 'v1.12.11'],
    ['1.99.0', 'v1.99.0'],
    ['v1.14.0-rc.1', 'v1.14.0-rc.1'],
  ])('resolves %s to %s', (to, version) => {
    const { target, note } = resolveUpgradeTarget({ to, image: null }, unset, releases);
    expect({ target, note }).toEqual({ target: { version, image: null }, note: null });
  });

  it.each([
    ['latest', '--to: "latest" is not a Talos version'],
    ['', '--to: "" is not a Talos version'],
    ['vv1.13.9', '--to: "vv1.13.9" is not a Talos version'],
    ['1.13.x', '--to: "1.13.x" is not a Talos version'],
    ['\u001b[31m1', '--to: "1" is not a Talos version'],
    ['1.99', 'no known release of Talos 1.99 (release list from 2026-08-31)'],
    // There is a pre-release, and nothing else.
    ['1.14', 'no known release of Talos 1.14'],
  ])('rejects --to %j', (to, message) => {
    expect(() => resolveUpgradeTarget({ to, image: null }, unset, releases)).toThrow(message);
    expect(() => resolveUpgradeTarget({ to, image: null }, unset, releases)).toThrow(AppError);
  });

  it.each(['', 'v1.13.9', 'a b/c', 'http://x/y'])('rejects %j as an installer image', (image) => {
    expect(() => resolveUpgradeTarget({ to: null, image }, unset, releases)).toThrow('is not an installer image');
  });

  it.each([
    // What was typed comes before what is configured.
    [{ to: 'v1.12.11', image: null }, { to: 'v1.13.9', installerImage: null }, 'v1.12.11', null],
    [nothing, { to: '1.13', installerImage: null }, 'v1.13.9', null],
    [nothing, { to: '1.13', installerImage: 'own/installer:x' }, 'v1.13.9', 'own/installer:x'],
    [nothing, { to: null, installerImage: factory('v1.13.9') }, 'v1.13.9', factory('v1.13.9')],
    // An image is its version, where its tag is one.
    [{ to: null, image: factory('v1.12.11') }, { to: '1.13', installerImage: null }, 'v1.12.11', factory('v1.12.11')],
    [{ to: null, image: factory('latest') }, { to: '1.13', installerImage: null }, 'v1.13.9', factory('latest')],
    [{ to: null, image: factory('latest') }, unset, null, factory('latest')],
    // Both were typed: that they do not fit is for the plan to say.
    [{ to: 'v1.13.9', image: factory('v1.12.11') }, unset, 'v1.13.9', factory('v1.12.11')],
    [{ to: 'v1.13.9', image: null }, { to: null, installerImage: factory('v1.13.9') }, 'v1.13.9', factory('v1.13.9')],
    [nothing, unset, null, null],
  ])('resolves flags %j and config.json %j to version %s and image %s', (typed, configured, version, image) => {
    const read = resolveUpgradeTarget(typed, configured, releases);
    expect(read).toEqual({ target: { version, image }, note: null });
  });

  it('ignores a configured image of another version, with a note', () => {
    const configured = { to: null, installerImage: factory('v1.13.9') };
    expect(resolveUpgradeTarget({ to: '1.12', image: null }, configured, releases)).toEqual({
      target: { version: 'v1.12.11', image: null },
      note: 'upgrade.installerImage in config.json is v1.13.9, so it is not used for v1.12.11',
    });
  });

  it('names config.json in the error when upgrade.to is an unknown release', () => {
    expect(() => resolveUpgradeTarget(nothing, { to: '1.77', installerImage: null }, releases)).toThrow(
      'upgrade.to in config.json: no known release of Talos 1.77',
    );
  });
});
