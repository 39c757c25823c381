import { expect, it } from 'vitest';
import { diffDerivedValues, extractDerivedValues } from '../../../source/domain/convert/derived.ts';

const pod = (command: readonly string[], version = '1') => [
  {
    id: 'kube-apiserver',
    spec: {
      metadata: { annotations: { 'talos.dev/config-version': version } },
      spec: {
        containers: [{ name: 'kube-apiserver', command: ['/usr/local/bin/kube-apiserver', ...command] }],
      },
    },
  },
];
const digest = (secret: string): string => `#${secret.length}`;
const derived = (...command: readonly string[]) => extractDerivedValues('staticpods', pod(command), digest);
const place = 'static pods kube-apiserver: spec.containers[kube-apiserver].command';

it('compares arguments by name, and leaves out what each boot changes', () => {
  const before = derived('--profiling=false', '--secure-port=6443');
  const after = extractDerivedValues('staticpods', pod(['--secure-port=6443', '--profiling=true'], '7'), digest);
  expect(diffDerivedValues(before, after)).toEqual([{ place: `${place} --profiling`, before: 'false', after: 'true' }]);
  expect(diffDerivedValues(before, derived('--profiling=false'))).toEqual([
    { place: `${place} --secure-port`, before: '6443', after: null },
  ]);
});

it('treats equivalent arguments of the old and new form as equal', () => {
  const before = derived('--anonymous-auth=false');
  expect(diffDerivedValues(before, derived('--authentication-config=/a.yaml'))).toEqual([]);
  expect(diffDerivedValues(before, derived())).toHaveLength(1);
});

it('compares entire lists, including the values of a repeated argument', () => {
  const servers = (...list: readonly string[]) =>
    extractDerivedValues('resolverspecs.net.talos.dev', [{ id: 'resolvers', spec: { dnsServers: list } }], digest);
  expect(diffDerivedValues(servers('1.1.1.1', '9.9.9.9'), servers('9.9.9.9'))).toEqual([
    { place: 'name servers resolvers: dnsServers', before: '1.1.1.1, 9.9.9.9', after: '9.9.9.9' },
  ]);
  expect(diffDerivedValues(derived('--a=1', '--a=2'), derived('--a=3', '--a=2'))).toEqual([
    { place: `${place} --a`, before: '1, 2', after: '3, 2' },
  ]);
});

it('identifies a route by its fields, because Talos 1.15 changes its ID', () => {
  const to = { family: 'inet4', gateway: '10.0.0.1', outLinkName: 'eth0', table: 'main', priority: 1024 };
  const routes = (id: string, protocol = 'static') =>
    extractDerivedValues(
      'routespecs.net.talos.dev',
      [
        { id: `${id}inet4/10.0.0.1//1024`, spec: { ...to, dst: '', protocol } },
        { id: `${id}inet6/fe80::1//1024`, spec: { ...to, family: 'inet6', gateway: 'fe80::1', dst: '' } },
      ],
      digest,
    );
  expect(diffDerivedValues(routes('layer/'), routes('layer/eth0/'))).toEqual([]);
  expect(diffDerivedValues(routes('layer/'), routes('layer/eth0/', 'boot'))).toEqual([
    { place: 'routes 10.0.0.1 eth0 main 1024 inet4: protocol', before: 'static', after: 'boot' },
  ]);
});

it('keeps only a digest of a secret', () => {
  const parameter = { id: 'proc.sys.net.ipv4.tcp_fastopen_key', spec: { value: 'abcdef' } };
  expect(Object.values(extractDerivedValues('kernelparamspecs.runtime.talos.dev', [parameter], digest))).toEqual([
    'hidden, #6',
  ]);
  const found = extractDerivedValues('kubeletspecs', [{ id: 'kubelet', spec: { password: 'abcdef' } }], digest);
  expect(found).toEqual({ 'kubelet kubelet: password': 'hidden, #6' });
});

it('reports a new label as a single difference', () => {
  const label = extractDerivedValues(
    'nodelabelspecs.k8s.talos.dev',
    [{ id: 'gpu', spec: { key: 'gpu', value: 'i915' } }],
    () => 'digest',
  );
  expect(diffDerivedValues({}, label)).toEqual([{ place: 'labels gpu: value', before: null, after: 'i915' }]);
});

const one = (type: string, id: string, spec: unknown) => extractDerivedValues(type, [{ id, spec }], (secret) => secret);

it('accepts another port for the static pods after a reboot, but no other host', () => {
  const kubelet = (staticPodURL: string) => one('kubeletspecs', 'kubelet', { config: { staticPodURL } });
  const before = kubelet('http://127.0.0.1:34487');
  expect(diffDerivedValues(before, kubelet('http://127.0.0.1:43271'))).toEqual([]);
  expect(diffDerivedValues(before, kubelet('http://10.0.0.1:43271'))).toHaveLength(1);
  expect(diffDerivedValues(before, kubelet(''))).toHaveLength(1);
});

it('accepts the trusted certificates that the new API server gets, but no other volume', () => {
  const server = (path: string) =>
    one('staticpods', 'kube-apiserver', {
      spec: {
        containers: [{ name: 'kube-apiserver', volumeMounts: [{ name: 'ca-roots', mountPath: path, readOnly: true }] }],
        volumes: [{ name: 'ca-roots', hostPath: { path } }],
      },
    });
  const before = one('staticpods', 'kube-apiserver', { spec: { containers: [{ name: 'kube-apiserver' }] } });
  expect(diffDerivedValues(before, server('/etc/ssl/certs'))).toEqual([]);
  expect(diffDerivedValues(before, server('/var/certs'))).toHaveLength(2);
  expect(diffDerivedValues(server('/var/certs'), server('/etc/ssl/certs'))).toHaveLength(2);
  expect(diffDerivedValues(server('/etc/ssl/certs'), before)).toHaveLength(5);
});

it('accepts that the virtual IP moves to another node, but not that it is unconfigured', () => {
  const operator = one('operatorspecs.net.talos.dev', 'vip/eth0/10.0.0.9', { vip: { ip: '10.0.0.9' } });
  const address = (cidr: string) => one('addressspecs.net.talos.dev', `eth0/${cidr}`, { address: cidr });
  const holder = { ...operator, ...address('10.0.0.9/32') };
  expect(diffDerivedValues(holder, operator)).toEqual([]);
  expect(diffDerivedValues(operator, holder)).toEqual([]);
  expect(diffDerivedValues(holder, {})).toHaveLength(2);
  expect(diffDerivedValues({ ...holder, ...address('10.0.0.5/32') }, operator)).toHaveLength(1);
  // A record from before operators were compared.
  expect(diffDerivedValues(address('10.0.0.9/32'), operator)).toEqual([]);
});

it('accepts new KubeSpan peers and a new SideroLink key, but not on a link of the user', () => {
  const link = (name: string, privateKey: string, endpoint: string) =>
    one('linkspecs.net.talos.dev', name, { wireguard: { privateKey, peers: [{ endpoint }] } });
  expect(diffDerivedValues(link('kubespan', 'a', 'x:1'), link('kubespan', 'a', 'y:1'))).toEqual([]);
  expect(diffDerivedValues(link('kubespan', 'a', 'x:1'), link('kubespan', 'b', 'x:1'))).toHaveLength(1);
  expect(diffDerivedValues(link('siderolink', 'a', 'x:1'), link('siderolink', 'b', 'x:1'))).toEqual([]);
  expect(diffDerivedValues(link('wg0', 'a', 'x:1'), link('wg0', 'b', 'y:1'))).toHaveLength(2);
});
