import { expect, it } from 'vitest';
import {
  type AddressHints,
  getAddressProximity,
  rankAddresses,
} from '../../../../source/domain/cluster/inventory/choose-address.ts';

const noHints: AddressHints = { shared: new Set(), etcdHosts: new Set(), near: [] };
const virtual = '192.168.1.100';
const own = '192.168.1.102';
const storage = '10.9.0.2';

it.each([
  ['as listed without any hint', {}, virtual],
  ['the one that etcd lists, rather than a virtual IP', { etcdHosts: new Set([own]) }, own],
  ['never one that two machines list', { shared: new Set([virtual, storage]) }, own],
  ['one near the nodes that are reachable', { near: ['10.9.0.1'] }, storage],
  [
    'a reachable one, also where etcd has a network of its own',
    { near: [own], etcdHosts: new Set([storage]) },
    virtual,
  ],
])('picks the first address: %s', (_, hints, first) => {
  expect(rankAddresses([virtual, storage, own], { ...noHints, ...hints })[0]).toBe(first);
});

it('ranks two addresses too, and prefers the same network to the same site', () => {
  expect(rankAddresses(['192.168.2.5', own], { ...noHints, near: ['192.168.1.1'] })).toEqual([own, '192.168.2.5']);
});

it.each([
  ['192.168.1.1', '192.168.1.200', 2],
  ['192.168.1.1', '192.168.2.1', 1],
  ['192.168.1.1', '10.0.0.1', 0],
  ['fd00:1:2:3::1', 'fd00:1:2:3:4::9', 2],
  ['fd00::1', 'fd00::2', 2],
  ['fd00:1:2:3::1', 'fd00:1:2:4::1', 1],
  ['fd00::1', '192.168.1.1', 0],
  ['fd00::3:4:5:6:7', 'fd00:0:0:3:4:5:6:8', 2],
  ['a.b.c.lan', 'a.b.c.home', 0],
  ['ryzen.lan', '192.168.1.1', 0],
])('%s and %s have proximity %i', (a, b, expected) => {
  expect(getAddressProximity(a, b)).toBe(expected);
});
