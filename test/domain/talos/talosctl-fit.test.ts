import { expect, it } from 'vitest';
import { judgeTalosctl } from '../../../source/domain/talos/talosctl-fit.ts';

it.each([
  ['v1.15.0', 'v1.13.3', 'v1.13.14', 'works'],
  ['v1.15.0', 'v1.13.14', 'v1.14.9', 'works'],
  ['v1.15.0', 'v1.14.9', 'v1.15.0', 'works'],
  ['v1.14.9', 'v1.12.12', 'v1.13.14', 'works'],
  ['v1.14.9', 'v1.14.9', 'v1.15.0', 'works'],
  ['v1.16.0', 'v1.15.0', 'v1.16.0', 'works'],
  ['v1.15.0', 'v1.12.12', 'v1.13.14', 'cannot pull'],
  ['v1.16.0', 'v1.9.5', 'v1.9.6', 'cannot pull'],
  ['v1.15.0', 'v1.13.3', 'v1.12.12', 'untested'],
  ['v1.14.9', 'v1.11.6', 'v1.12.12', 'untested'],
  ['v1.13.3', 'v1.14.9', 'v1.15.0', 'untested'],
  ['v1.16.0', 'v1.14.9', 'v1.15.0', 'untested'],
  ['v1.15.0', 'unknown', 'v1.15.0', 'untested'],
])('talosctl %s, from Talos %s to %s: %s', (talosctl, from, to, fit) => {
  expect(judgeTalosctl(talosctl, from, to)).toBe(fit);
});
