import { expect, it } from 'vitest';
import { anonymize } from '../../../source/domain/share/anonymize.ts';

const hide = (text: string): string =>
  anonymize(text, { serials: ['PF3ABCDE9'], nodes: ['cp1.smith.co.uk', 'intel'], hosts: [] });

it.each([
  ['dial 85.214.7.9:6443 via 85.214.7.1, not 91.1.2.3/24.', 'dial 198.18.1.9:6443 via 198.18.1.1, not 198.18.2.3/24.'],
  ['85.214.7.9 is ip-85-214-7-9, 9.7.214.85.in-addr.arpa', '198.18.1.9 is ip-198-18-1-9, 9.1.18.198.in-addr.arpa'],
  ['ip-85-214-7-9, ip-10-0-0-9, app-1-12-3-4', 'ip-198-18-1-9, ip-10-0-0-9, app-1-12-3-4'],
  ['from 10.2.3.85.in-addr.arpa', 'from 10.1.18.198.in-addr.arpa'],
  ['[2a01:4f8:c0c:1::1]:443, 2A01:4F8:C0C:1:0:0:0:2: refused', '[2001:db8:1::1]:443, 2001:db8:1::2: refused'],
  ['addr:2a01:4f8:c0c:1:aa:bb:cc:dd/64 in 2a01:4f8:c0c:1::/64', 'addr:2001:db8:1::a:1/64 in 2001:db8:1::/64'],
  ['fe80::5054:ff:fe12:3456%eth0', 'fe80::a:1%eth0'],
  ['52:54:00:AB:34:56, 52-54-00-ab-34-56, enx525400ab3456', '02:00:00:00:00:01, 02-00-00-00-00-01, enx020000000001'],
  ['mac:52:54:00:ab:34:56: id 525400AB3456', 'mac:02:00:00:00:00:01: id 020000000001'],
  [
    'https://nas.smith.co.uk/x, NAS.Smith.co.uk., smith.co.uk',
    'https://host1.domain1.example/x, host1.domain1.example., domain1.example',
  ],
  ['cp1.smith.co.uk runs etcd-cp1.smith.co.uk', 'cp1.domain1.example runs etcd-cp1.domain1.example'],
  [
    '*.smith.de, ann@smith.de, smith-de-tls, /certs/smith.de.crt',
    '*.domain1.example, user@domain1.example, domain1-example-tls, /certs/domain1.example.crt',
  ],
  ['A nas.smith.com.apps.svc.cluster.local', 'A host1.domain1.example.apps.svc.cluster.local'],
  [
    'smith.duckdns.org, nas.smith.lan, https://smith.sh',
    'domain1.example, host1.domain2.example, https://domain3.example',
  ],
  [String.raw`a\nsmith.com, ?to=https%3A%2F%2Fsmith.com`, String.raw`a\n domain1.example, ?to=https://domain1.example`],
  ['usb 1-1: SerialNumber: 4C530001, board pf3abcde9', 'usb 1-1: SerialNumber: SERIAL2, board SERIAL1'],
  ['/dev/disk/by-id/nvme-Samsung_SSD_980_S64DNF0R123456-part2', '/dev/disk/by-id/nvme-Samsung_SSD_980_SERIAL2-part2'],
  ['wwn-0x5002538e40a1b2c3, eui.0025385b71b07e2f', 'wwn-0xSERIAL2, eui.SERIAL3'],
  ['ll header: 00000000: ff ff ff ff ff ff 3c ec ef 4a 91 d7 08 00', 'll header: 00000000: [bytes hidden]'],
  ['3c:ec:ef:4a:91:d7 is 3cec.ef4a.91d7.', '02:00:00:00:00:01 is 020000000001.'],
  ['smith.de has iqn.2020-01.de.smith.nas:disk1', 'domain1.example has iqn.2020-01.example.domain1:disk1'],
  ['{Src:2a01:4f8:1:2:3:4:5:6 eth0:2a01:4f8:1:2::1}', '{Src:2001:db8:1::a:1 eth0:2001:db8:1::1}'],
  ['ata-Samsung_SSD_S64DNF0R1: gone', 'ata-Samsung_SSD_SERIAL2: gone'],
  ['usb-ConBee_II_DE2412345-if00-port0', 'usb-ConBee_II_SERIAL2-if00-port0'],
  ['nqn.2014-08.org.nvmexpress:980M.2:S64DNF0R1, gone', 'nqn.2014-08.org.nvmexpress:980M.2:SERIAL2, gone'],
  [
    "disk.serial != 'AB123' && disk.serial.endsWith('CD456')",
    "disk.serial != 'SERIAL2' && disk.serial.endsWith('SERIAL3')",
  ],
  [String.raw`ATTRS{serial}==\"AB123\"`, String.raw`ATTRS{serial}==\"SERIAL2\"`],
  ['smith.de has ou=people,dc=smith,dc=de', 'domain1.example has ou=people,dc=domain1,dc=example'],
  ['/update?domains=smith&a=1', '/update?domains=host1&a=1'],
  ['cluster.proxy.smith.de, ResolverConfig: jones.name', 'host1.domain1.example, ResolverConfig: domain2.example'],
  ['fw 85.214.7.9', 'fw 198.18.1.9'],
  ['2000::1 3fff::1', '2001:db8:1::1 2001:db8:2::1'],
  ['2a01:4f8:1:2:0:0:77:1 and 2a01:4f8:1:3:0:0:77:1', '2001:db8:1::a:1 and 2001:db8:2::a:1'],
  ['2a01:4f8:1:2:3:4:5::', '2001:db8:1::a:1'],
  ['dial 2a01:4f8:1:2:3:4:5:6:443', 'dial 2001:db8:1::a:1:443'],
  ['serial: AB123, serial: AB123-XY9', 'serial: SERIAL2, serial: SERIAL3'],
  ['ann@smith.sh, iqn.2020-01.sh.jones:a', 'user@domain1.example, iqn.2020-01.example.domain2:a'],
  ['intel.lan and cp1.lan', 'intel.domain1.example and cp1.domain1.example'],
  ['/certs/nas.smith.lan.crt', '/certs/host1.domain1.example.crt'],
  ['nas.smith.home.arpa', 'host1.domain1.example'],
  [
    'hcloud://58211234, hrobot://2345678, "server_id":58211234',
    'hcloud://SERIAL2, hrobot://SERIAL3, "server_id":SERIAL2',
  ],
  ['server 58211234 not found, instanceID=7712345', 'server SERIAL2 not found, instanceID=SERIAL3'],
  ['vps-85-214-7-9, k8s1-91-1-2-3-tls', 'vps-198-18-1-9, k8s1-198-18-2-3-tls'],
  ['lookup smith.sh: no such host; smith.sh is down', 'lookup domain1.example: no such host; domain1.example is down'],
  [
    '"host":"smith.sh" *.horvat.rs "A IN jones.md. udp',
    '"host":"domain1.example" *.domain2.example "A IN domain3.example. udp',
  ],
  ['cloud.smith.photography', 'host1.domain1.example'],
])('replaces what is private in %s', (text, expected) => {
  expect(hide(text)).toBe(expected);
});

it.each([
  '192.168.1.5 10.244.0.0/16 172.16.0.1 100.64.0.7 127.0.0.1 169.254.116.108 0.0.0.0 255.255.255.0 224.0.0.18 1.1.1.1',
  'fd00:1::5 ::1 fe80::1 2027-01-01T20:48:35.123Z 0000:00:1f.6 ff:ff:ff:ff:ff:ff std::vector',
  'v1.13.9 Linux 6.12.48-talos v2.1.5.1 595.58.03 1.2.3.4.5',
  'ghcr.io/siderolabs/kubelet registry.k8s.io/pause node.kubernetes.io/unreachable nvidia.com/gpu driver.longhorn.io',
  'kubelet.go:12 libz.so libz.so.1 run.sh config.yaml k8s.NodeApplyController io.containerd.runc.v2',
  'machine.network.interfaces machine.network metadata.name net.ipv4.ip_forward net.core.rmem_max cluster.local',
  'web.apps.svc.cluster.local kubernetes.default.svc db.home.svc.cluster.local',
  'SerialNumber: 0000:00:14.0, SerialNumber=3, serial: unknown',
  '"mount_request.id": "STATE" iqn.2019-10.io.longhorn:pvc-1 nqn.2014-08.org.nvmexpress:uuid',
  '172.31.255.1 100.127.0.1 300.1.2.3 85.1.2.256',
  '4000::1 fd00::ff:1:2 fd00::1:fe00:2 2a01:4f8 2a01::1::2',
  'serial: A123',
  'server-id=1 server 10.0.0.1:50000 instance id 42 http://10001.invalid-host observer 1234567 server 100000ms server 50000',
  'backup-2027-01-03-12-30-45-123 T12-30-45-123 12-30-45-59 driver-150-58-03-1 10-244-0-77 pvc-85-214-7-9-1',
  'host /run/start.sh failed, lookup in setup.py, run.sh:443, *.sh, hostPath: init.sh, zone: metadata.yaml',
  'FWVersion(20.00.07.00), firmware 14.32.10.10, bios 08.37.00.00',
  'machine.network.kubespan.enabled cluster.network.cni.name machine.time.servers machine.sysctls["net.core.rmem_max"]',
  'cluster.etcd.ca.crt machine.install.diskSelector.name VethConfig veth0: peer.name machine.sysctls["kernel.pty.nr"]',
  'time.cloudflare.com io.cilium.k8s agent.cilium.io',
  'config.local.yaml app.photography.enabled https://libz.so.internal-build',
])('leaves %s as it is', (text) => {
  expect(hide(text)).toBe(text);
});

it.each(['172.15.0.1', '172.32.0.1', '173.16.0.1', '100.63.0.1', '100.128.0.1', '101.64.0.1', '223.0.0.1'])(
  'replaces %s, which lies just outside a private range',
  (address) => expect(hide(address)).toBe('198.18.1.1'),
);

it('gives each of 500 networks a stand-in of its own', () => {
  const addresses = Array.from({ length: 500 }, (_, at) => `85.${Math.floor(at / 250)}.${at % 250}.1`);
  const standIns = hide(addresses.join(' ')).split(' ');
  expect(new Set(standIns).size).toBe(500);
  expect(standIns.filter((one) => !/^198\.1[89]\./.test(one))).toEqual([]);
});

it.each([
  ['talos.nowak.pl, nowak.pl', 'host1.domain1.example, domain1.example'],
  ['talos.jones.net and status.jones.systems', 'host1.domain1.example and host2.domain2.example'],
  ['nas.horvat.rs: horvat.rs', 'host1.domain1.example: domain1.example'],
  ['horvat.rs/asset: a', 'domain1.example/asset: a'],
  ['nas.jones.dev has cloud.jones.dev-tls', 'host1.domain1.example has cloud.domain1.example-tls'],
  ['?uuid=9558ba85-22d5-4fe5-ba14-a96f4367a76b&serial=KQQODBN', '?uuid=SERIAL2&serial=SERIAL3'],
])('replaces %s, though it looks like a file, a setting or a word', (text, expected) => {
  expect(hide(text)).toBe(expected);
});

it.each(['java.net.ConnectException', 'serial: UNKNOWN', 'volume uuid=9558ba85-22d5', 'spec.template.metadata.name'])(
  'leaves %s, which names nobody',
  (text) => expect(hide(text)).toBe(text),
);

it.each([
  ['static-159-69-208-181', 'static-198-18-1-181'],
  ['talos-48210BA0A3C0', 'talos-020000000001'],
  ['ip-10-0-1-7', 'ip-10-0-1-7'],
  ['talos-a3c-x7k', 'talos-a3c-x7k'],
])('calls the node %s %s, although its address appears nowhere else', (name, expected) => {
  expect(anonymize(`etcd-${name} runs`, { serials: [], nodes: [name], hosts: [] })).toBe(`etcd-${expected} runs`);
});

it.each([
  ['k8s.horvat.rs', 'horvat.rs horvat-cp1 github.com/Horvat/ops', 'domain1.example domain1-cp1 github.com/domain1/ops'],
  ['k8s.home-cluster.net', 'home-cluster is up', 'home-cluster is up'],
  ['k8s.etcd.me', 'etcd is up', 'etcd is up'],
  ['ghcr.io', 'ghcr.io horvat', 'ghcr.io horvat'],
])("with the cluster's own host %s, turns %s into %s", (host, text, expected) => {
  expect(anonymize(text, { serials: [], nodes: [], hosts: [host] })).toBe(expected);
});

it.each([
  [['talos-pf3abcde9', 'talos-7xk2m93.lan', 'gpu-rtx4090'], 'talos-SERIAL1 talos-SERIAL2 gpu-rtx4090'],
  [['talos-node01', 'talos-7xk2m93', 'k8snode1'], 'talos-node01 talos-7xk2m93 k8snode1'],
])('hides the serial number of a silent node only if another is named after its own: %j', (nodes, expected) => {
  const text = nodes.map((name) => name.split('.')[0]).join(' ');
  expect(anonymize(text, { serials: ['PF3ABCDE9'], nodes, hosts: [] })).toBe(expected);
});
