import { expect, it } from 'vitest';
import { debounceDeployState, getMachineDeployState } from '../../../source/domain/deploy/next-step.ts';

it.each([
  // With the talosconfig, without credentials, how long ago it was configured.
  ['answers', 'configured', null, 'member'],
  ['expired', 'configured', null, 'expired'],
  ['unknown', 'answers', null, 'waiting'],
  ['unknown', 'answers', 5000, 'installing'],
  ['unknown', 'answers', 90_000, 'returned'],
  ['unknown', 'configured', null, 'foreign'],
  ['unknown', 'configured', 5000, 'installing'],
  ['silent', 'silent', 16 * 60_000, 'late'],
  ['refused', 'refused', null, 'refused'],
  ['refused', 'refused', 5000, 'installing'],
  ['silent', 'silent', null, 'silent'],
  ['unknown', 'too old', null, 'too old'],
] as const)('with the talosconfig: %s, without: %s, configured %s ms ago: %s', (secure, insecure, since, situation) => {
  expect(getMachineDeployState(secure, insecure, since)).toBe(situation);
});

it.each([
  ['installing', 10_000, 'installing'],
  ['installing', null, 'installing'],
  ['installing', 16 * 60_000, 'late'],
  ['unknown', 10_000, 'installing'],
  ['failed', 10_000, 'install failed'],
  ['installed', 10_000, 'member'],
] as const)(
  'a machine that accepts the talosconfig with the installation %s after %s ms is %s',
  (installation, since, situation) => {
    expect(getMachineDeployState('answers', 'configured', since, installation)).toBe(situation);
  },
);

it('an installed machine does not revert to "installing" after a missed request', () => {
  expect(debounceDeployState('member', 'installing', 'silent')).toBe('member');
  expect(debounceDeployState('member', 'late', 'silent')).toBe('late');
  expect(debounceDeployState('waiting', 'installing', 'silent')).toBe('installing');
});
