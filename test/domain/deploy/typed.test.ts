import { expect, it } from 'vitest';
import { parseEndpointHost, withLeadingV } from '../../../source/domain/deploy/addresses.ts';

it.each([
  ['192.168.1.50', '192.168.1.50'],
  ['https://192.168.1.50:6443', '192.168.1.50'],
  ['k8s.home.lan:6443/', 'k8s.home.lan'],
  ['https://[fd00::50]:6443', 'fd00::50'],
  ['fd00::6443', 'fd00::6443'],
  ['k8s.home.lan:8443', 'k8s.home.lan:8443'],
])('extracts the endpoint host from %s', (typed, host) => expect(parseEndpointHost(typed)).toBe(host));

it('adds a missing leading v to a version', () => {
  expect(['1.13.3', 'v1.13.3', 'newest'].map(withLeadingV)).toEqual(['v1.13.3', 'v1.13.3', 'newest']);
});
