import { expect, it } from 'vitest';
import { isInSubnet } from '../../../source/domain/base/subnet.ts';

it.each([
  ['10.6.0.1', '10.6.0.22/24', true],
  ['10.6.1.1', '10.6.0.22/24', false],
  ['10.6.1.1', '10.6.0.0/23', true],
  ['10.6.0.1', '10.6.0.2', false],
  ['10.6.0.1', '0.0.0.0/0', true],
  ['10.6.0.1', '::/0', false],
  ['fd00:6::1', 'FD00:0006::/64', true],
  ['fd00:7::1', 'fd00:6::/64', false],
  ['10.6.0.1', '10.6.0.1', true],
  ['10.6.0.1', '10.6.0.1/33', false],
  ['7', '0.0.0.0/0', false],
  ['example.com', '0.0.0.0/0', false],
])('%s is in %s: %s', (address, subnet, wanted) => {
  expect(isInSubnet(address, subnet)).toBe(wanted);
});
