import { describe, expect, it } from 'vitest';
import { loadingState } from '../../../source/domain/base/loaded.ts';
import { chooseTalosctl } from '../../../source/domain/preflight/planned-commands.ts';
import type { TalosctlProgram } from '../../../source/domain/preflight/survey.ts';
import { ok } from '../../helpers/nodes.ts';

const program = (path: string, minor: string | null, version: string | null): TalosctlProgram => ({
  path,
  minor,
  version: version === null ? loadingState : ok(version),
});

const programs = [
  program('talosctl', null, 'v1.13.3'),
  program('/opt/talosctl-1.9', '1.9', 'v1.9.6'),
  program('/opt/talosctl-1.12', '1.12', 'v1.12.11'),
];

describe('the talosctl for a node', () => {
  it.each([
    ['v1.12.3', '/opt/talosctl-1.12'],
    ['v1.9.5', '/opt/talosctl-1.9'],
    ['v1.13.1', 'talosctl'],
    ['v1.11.6', 'talosctl'],
    [null, 'talosctl'],
    ['not a version', 'talosctl'],
  ])('with version %s is %s', (version, path) => {
    expect(chooseTalosctl(version, programs).path).toBe(path);
  });

  it('falls back to the first binary if there is no default, and throws if there is none', () => {
    expect(chooseTalosctl('v1.13.1', programs.slice(1)).path).toBe('/opt/talosctl-1.9');
    expect(() => chooseTalosctl('v1.13.1', [])).toThrow(RangeError);
  });
});
