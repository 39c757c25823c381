import { expect, it } from 'vitest';
import { readLinks } from '../../../../source/talosctl/parse/network.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { causesOf, every, iso, noticesOf, talos } from '../../../helpers/doctor-findings.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

it('a route that cannot be added explains why a machine waits for its network', () => {
  const unmetConditions = [{ name: 'network', reason: 'waiting on: connectivity' }];
  const machineStatus = { stage: 'running', ready: false, unmetConditions, bootMarker: iso(900) };
  const cluster = clusterOf([homelabNode('ryzen', { machineStatus }), ...homelabNodes.slice(1)]);
  const failed = 'controller failed {"controller": "network.RouteSpecController", "error": "no gateway"}';
  const kernelLog = every(1, 8).map((at) => talos(at, failed));
  expect(causesOf({ cluster, read: { ryzen: { kernelLog } } })).toMatchObject([{ name: 'link' }]);
  expect(causesOf({ cluster })[0]?.next).toContain('no default route');
});

it('a port is a problem at half duplex, or with an address but no signal', () => {
  const keysOf = (spec: object, link = 'eth1') => {
    const links = readLinks([{ metadata: { id: 'eth1' }, spec: { type: 'ether', ...spec } }] as never);
    const own = [{ address: '10.9.0.1/24', link, family: 'inet4', scope: 'global', flags: [] }] as never;
    return causesOf({ read: { ryzen: { links, addresses: own } } }).map(({ key }) => key);
  };
  const half = { operationalState: 'up', speedMbit: 100, duplex: 'Half' };
  const unplugged = { ...half, operationalState: 'down' };
  expect([keysOf(half), keysOf(unplugged)]).toEqual([['duplex:eth1'], ['no signal:eth1']]);
  expect([...keysOf({ ...half, speedMbit: 2500 }), ...keysOf(unplugged, 'eth0')]).toEqual([]);
});

it('a virtual IP that the platform keeps refusing is a notice', () => {
  const failed = 'campaign failure {"controller": "network.OperatorSpecController", "error": "IP not found"}';
  const kernelLog = every(0.5, 8).map((at) => talos(at, failed));
  expect(noticesOf({ read: { ryzen: { kernelLog } } })[0]?.text).toContain('IP not found');
});

it('an overlay network whose MTU is too large for KubeSpan is a notice', () => {
  const withMtu = (mtu: number) => {
    const specs = Object.entries({ kubespan: 1420, 'flannel.1': mtu });
    const links = readLinks(specs.map(([id, size]) => ({ metadata: { id }, spec: { mtu: size } })) as never);
    return noticesOf({ read: { ryzen: { links } } }).map(({ name }) => name);
  };
  expect([withMtu(1450), withMtu(1370)]).toEqual([['mtu'], []]);
});
