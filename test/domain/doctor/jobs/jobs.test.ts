import { describe, expect, it } from 'vitest';
import { loadingState, withError } from '../../../../source/domain/base/loaded.ts';
import { listDecidingReadings } from '../../../../source/domain/doctor/deciding-readings.ts';
import { toFindingFault } from '../../../../source/domain/doctor/finding.ts';
import { selectLogsToRead } from '../../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf, homelabNodes } from '../../../helpers/cluster.ts';
import { type Case, doctorInput } from '../../../helpers/doctor.ts';
import { ago, causesOf, every, iso, talos } from '../../../helpers/doctor-findings.ts';
import { mutingFindings } from '../../../helpers/mutes.ts';
import { homelabNode } from '../../../helpers/nodes.ts';

const steady = every(0.25, 30, 0);
const textsOf = (wanted: Case) => causesOf(wanted).map(({ text }) => text);
const only = (text: string) => [expect.stringContaining(text)];

/** The logs of a node's pods, by workload. A # in a line differs each time. */
function logging(lines: Record<string, string>, times = steady) {
  const idOf = (name: string) => `kube-system/${name}-c5twl:${name}:0a1b`;
  const common = { isInPod: true, status: 'CONTAINER_RUNNING', namespace: 'k8s.io', name: '', image: '', pid: 1 };
  const logs = Object.entries(lines).map(([name, line]) => [
    `containerLog ${idOf(name)}`,
    times.flatMap((at, index) => line.split('\n').map((one) => `${iso(at)} stderr F ${one.replace('#', `${index}`)}`)),
  ]);
  return { pods: Object.keys(lines).map((name) => ({ ...common, id: idOf(name) })), ...Object.fromEntries(logs) };
}

const everywhere = (...input: Parameters<typeof logging>): Case => ({
  read: { ryzen: logging(...input), intel: logging(...input) },
});

it.each([
  ['cache.lan', 'the name cache.lan does not resolve'],
  ['docker.io', 'its name does not resolve'],
])('says which name fails if a pull from docker.io cannot look up %s', (name, reason) => {
  const value = ['a', 'b', 'c'].map((app) => ({
    ...{ namespace: 'apps', object: `Pod/${app}`, at: ago(20), reason: 'ErrImagePull' },
    message: `failed to pull and unpack image "docker.io/library/${app}:1": dial tcp: lookup ${name}: no such host`,
  }));
  expect(textsOf({ warnings: { status: 'ok', value, at: ago(0) } })).toEqual(only(reason));
});

const waitingPod = (id: string) => ({ id, node: 'ryzen', isReady: false, restarts: 0 });

const query = (name: string) =>
  `[ERROR] plugin/errors: 2 ${name}: read udp 10.244.0.2:5->169.254.116.108:53: i/o timeout`;
const klog = (message: string, error: string) =>
  `E0301 11:59:00.000001       1 a.go:7] "${message}" err=${JSON.stringify(error)}`;
const rejects = (error: string) => ({ 'kube-apiserver': klog('Unable to authenticate the request', error) });
const dial = (host: string) => klog('Failed to watch', `Get "https://${host}/api/v1/pods": dial tcp: i/o timeout`);
const lookup = (name: string, server: string) =>
  klog('failed', `lookup ${name} on ${server}:53: read udp: i/o timeout`);
const cannotList = (error: string) => ({
  'kube-apiserver': `cacher (a): unexpected ListAndWatch error: failed to list ${error}; reinitializing...`,
});

describe.each([
  ['from the host DNS', { coredns: query('h#.org. A') }],
  ['from the cluster DNS', { agent: lookup('a.org', '10.96.0.10') }],
  ['do not resolve on the host', { agent: lookup('h#.org', '127.0.0.53') }],
  ['the service address', { coredns: dial('10.96.0.1:443'), agent: dial('10.96.0.1:443') }],
  ['another issuer', rejects('invalid bearer token')],
  ['no longer valid', { ...rejects('token has expired'), coredns: klog('Failed to watch', 'Unauthorized') }],
  ['OIDC', { 'kube-apiserver': 'oidc authenticator: initializing plugin: 404 Not Found' }],
  ['cannot decrypt', { 'kube-apiserver': klog('failed to decrypt data', 'no matching prefix found') }],
  ['decrypt stored', cannotList('*core.Secret: unable to transform key "a"')],
  ['of the kind Secret', cannotList('*core.Secret: illegal base64 data at input byte 3')],
  ['webhook a.io', { 'kube-apiserver': 'Failed calling webhook, failing closed a.io: x509: certificate has expired' }],
])('a failing job: %s', (text, lines) => {
  it('is one problem while every pod is Ready', () => expect(textsOf(everywhere(lines))).toEqual(only(text)));

  it('is none if the errors are over, brief or rare', () => {
    for (const times of [every(0.25, 30, 6), every(0.1, 15, 0), every(5, 30, 0)]) {
      expect(textsOf(everywhere(lines, times))).toEqual([]);
    }
  });
});

it.each([
  ['one name that times out', { coredns: query('a.org. A') }],
  ['names without a domain', { coredns: query('pod-#. A') }],
  ['a list that etcd delays', cannotList('*core.Pod: etcdserver: request timed out')],
  ['a leftover custom resource', cannotList('a.io/v1, Kind=A: conversion webhook failed')],
  ['reverse lookups', { coredns: query('#.in-addr.arpa. PTR') }],
  ['AAAA queries alone', { coredns: query('h#.org. AAAA') }],
  ['lost queries among good ones', { coredns: `${query('h#.org. A')}\n[INFO] "A IN a.org." NOERROR qr,rd,ra 5` }],
  ['one blocked domain', { agent: lookup('h#.a.org', '127.0.0.53') }],
  ['a client with an old token', rejects('[invalid bearer token, service account token has expired]')],
  ['another server with an API', { agent: dial('stats.example.org') }],
  ['an optional webhook', { 'kube-apiserver': 'Failed calling webhook, failing open a.io: timeout' }],
])('ignores %s', (_, lines) => expect(textsOf(everywhere(lines))).toEqual([]));

describe('the other replicas', () => {
  it('show that one client has a bad token', () => {
    const lines = rejects('invalid bearer token');
    expect(textsOf({ read: { ryzen: logging(lines), intel: logging(lines, []) } })).toEqual([]);
  });

  it('are named if one fails all the time', () => {
    const lines = { coredns: query('h#.org. A') };
    const [cause] = causesOf({ read: { ryzen: logging(lines, every(0.05, 120, 0)), intel: logging(lines, []) } });
    expect(cause?.evidence?.map(({ text }) => text)).toContain('coredns on ryzen, but not on intel');
    expect(cause?.source).toEqual({ reading: 'containerLog', argument: 'kube-system/coredns-c5twl:coredns:0a1b' });
    expect(cause && listDecidingReadings(cause)).toEqual([cause?.source]);
  });

  it.each([
    [dial('10.96.0.1:443'), 2],
    ['started', 0],
  ])('are read only on a suspicion: %s', (agent, count) => {
    const ryzen = logging({ agent });
    const { cluster, viewState } = doctorInput({ read: { ryzen, intel: { pods: ryzen.pods } } });
    expect(selectLogsToRead(cluster, viewState, 1)).toHaveLength(count);
  });
});

describe('the start of a failing job', () => {
  function listStarts(effectMinutes: number, ...earlier: string[]) {
    const read = logging({ agent: lookup('h#.org', '127.0.0.53') });
    read[`containerLog ${read.pods[0].id}`].unshift(...earlier);
    const message = 'lookup a.org: i/o timeout';
    const value = [
      { namespace: 'a', object: 'Job/a', at: ago(effectMinutes), lastAt: ago(0), reason: 'FailedCreate', message },
    ];
    const warnings = { status: 'ok', value, at: ago(0) } as const;
    return causesOf({ read: { ryzen: read, intel: read }, warnings }).map(({ since }) => since);
  }
  const calm = `${iso(90)} stderr F started`;

  it('is its first error', () => expect(listStarts(9, calm)).toEqual([ago(7.25)]));
  it('keeps an older problem apart', () => expect(listStarts(60, calm)).toEqual([ago(60), ago(7.25)]));
  it('is unknown if the log is cut and an effect is older', () => expect(listStarts(60)).toEqual([null]));
});

describe('image pulls', () => {
  function failing(error: string, ...namespaces: string[]): Case {
    const value = namespaces.flatMap((namespace) => {
      const common = { namespace, object: 'Pod/a', at: ago(30) };
      const message = `failed to pull and unpack image "docker.io/library/${namespace}:1": ${error}`;
      return [
        {
          ...common,
          reason: 'ImagePullBackOff',
          message: `ImagePullBackOff: Back-off pulling image "${namespace}:1"`,
          pod: waitingPod(`${namespace}/a`),
        },
        { ...common, reason: 'Failed', message, lastAt: ago(25) },
      ];
    });
    return { warnings: { status: 'ok', value, at: ago(0) } };
  }

  it('are one problem for a registry, but not for missing tags', () => {
    expect(textsOf(failing('429 Too Many Requests', 'a', 'b'))).toEqual(only('docker.io: its rate limit'));
    expect(causesOf(failing('not found', 'a', 'b'))).toMatchObject([{ name: 'application' }]);
  });

  it('are no problem of the registry if it refuses only one image', () => {
    expect(causesOf(failing('pull access denied', 'a'))).toMatchObject([{ name: 'application' }]);
  });

  it('have their cause found in the middle of a long error, and do not explain rejected tokens', () => {
    const pulls = failing(`${'a '.repeat(200)}toomanyrequests${' b'.repeat(200)}`, 'a', 'b');
    const texts = textsOf({ ...pulls, ...everywhere(rejects('invalid bearer token')) });
    expect(texts).toEqual([...only('rate limit'), ...only('rejects credentials')]);
  });

  it.each([
    ['missing protocol scheme', 'https://'],
    ['x509: certificate signed by unknown authority', 'Add the registry’s CA'],
    ['not found', 'the tag exists'],
  ])('by Talos itself get the remedy for their error: %s', (error, remedy) => {
    const kernelLog = [talos(5, `retrying error: failed to pull image "a.io/installer:1": ${error}`)];
    expect(causesOf({ read: { ryzen: { kernelLog } } }).map(({ next }) => next)).toEqual(only(remedy));
  });

  it('are no problem if the caller has cancelled the pull', () => {
    const kernelLog = [talos(5, 'retrying error: failed to pull image "a.io/installer:1": context canceled')];
    expect(causesOf({ read: { ryzen: { kernelLog } } })).toEqual([]);
  });

  it('stay muted once their cause is known', () => {
    const incidents = mutingFindings(causesOf(failing('not found', 'a')));
    expect(textsOf({ ...failing('429 Too Many Requests', 'a'), incidents })).toEqual([]);
  });
});

describe("Talos' controllers", () => {
  const failing = (controller: string, error: string): Case => ({
    read: {
      ryzen: { kernelLog: steady.map((at) => talos(at, `controller failed ${JSON.stringify({ controller, error })}`)) },
    },
  });

  it('show a setting that is not applied, which is muted like their notices', () => {
    const wanted = failing('k8s.NodeApplyController', 'node "a" is not allowed to modify taints');
    expect(textsOf(wanted)).toEqual(only('its own taints'));
    expect(causesOf(wanted).map(toFindingFault)).toMatchObject([{ level: 'notice' }]);
    expect(textsOf(failing('network.RouteSpecController', 'file exists'))).toEqual([]);
    expect(textsOf(failing('hardware.SystemInfoController', 'no SMBIOS'))).toEqual([]);
  });

  it.each([
    ['network is unreachable', 'Correct the gateway'],
    ['invalid argument', 'No fix is known for this error'],
  ])('give the remedy for a setting during the boot too: %s', (error, remedy) => {
    const ryzen = homelabNode('ryzen', {
      machineStatus: { stage: 'booting', ready: false, unmetConditions: [], bootMarker: iso(60) },
    });
    const wanted = failing('network.RouteSpecController', `error adding route: ${error}`);
    const cluster = clusterOf([ryzen, ...homelabNodes.slice(1)]);
    expect(causesOf({ ...wanted, cluster })[0]?.next).toContain(remedy);
  });

  it.each([
    ['192.168.1.102', 'lacks the port 6443'],
    ['lb.example.org', 'cannot reach'],
  ])('and this computer have one problem with the endpoint %s', (host, text) => {
    const error = { kind: 'refused', message: 'refused', hint: null } as const;
    const cluster = clusterOf(homelabNodes, { kubernetesNodes: withError(loadingState, error, ago(0)) });
    const wanted = failing('k8s.EndpointController', `Get "https://${host}/api/v1": connection refused`);
    expect(textsOf({ ...wanted, cluster })).toEqual(only(text));
  });
});
