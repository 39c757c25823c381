import { describe, expect, it } from 'vitest';
import type { ReadingValues } from '../../../source/domain/base/freshness.ts';
import { parseBoots } from '../../../source/domain/timeline/boots.ts';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { doctorReport } from '../../../source/views/doctor.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { ago, causesOf, every, iso, noticesOf, talos } from '../../helpers/doctor-findings.ts';
import { mutingFindings } from '../../helpers/mutes.ts';
import { homelabNode, ok, readAt } from '../../helpers/nodes.ts';

function report(wanted: Case) {
  const input = { ...doctorInput(wanted), nodes: [], now: readAt };
  return {
    head: doctorReport.head(input)[0],
    foot: doctorReport.foot?.(input).join('\n'),
    json: doctorReport.json(input),
    exitCode: doctorReport.exitCode(input),
  };
}

const onRyzen = (ryzen: Partial<ReadingValues>): Case => ({ read: { ryzen } });
const withRyzen = (...facts: Parameters<typeof homelabNode> extends [unknown, ...infer Rest] ? Rest : never) =>
  clusterOf([homelabNode('ryzen', ...facts), ...homelabNodes.slice(1)]);
const kernel = (level: string, minutes: number, text: string) => `kern: ${level}: [${iso(minutes)}]: ${text}`;
const etcd = (minutes: number, msg: string, took: string) =>
  JSON.stringify({ level: 'warn', ts: iso(minutes), msg, took });
const controller = (minutes: number, text: string, name: string, error: string, link?: string) =>
  talos(minutes, `${text} ${JSON.stringify({ controller: name, error, link })}`);
const failedRun = (minutes: number) => ({
  namespace: 'default',
  object: `Job/ddns-${29_400_000 + minutes}`,
  reason: 'BackoffLimitExceeded',
  message: 'Job has reached the specified backoff limit',
  at: ago(minutes),
  lastAt: ago(minutes),
});

const storm = (text: string) => every(1, 8).map((at) => kernel('err', at, text));
const oops = kernel('alert', 2, 'BUG: kernel NULL pointer dereference, address: 0000000000000010');
const routeExists = every(1, 30).map((at) =>
  controller(at, 'controller failed', 'network.RouteSpecController', 'file exists'),
);
const eth0 = { address: '192.168.1.101/24', link: 'eth0', family: 'inet4', scope: 'global', flags: [] };
const ignoredRenewal = 'got an error while processing the request: no matching response packet received';
const lostQuery =
  'error serving dns request {"component": "dns-resolve-cache", "error": "read udp 192.168.1.101:58451->192.168.1.1:53: i/o timeout"}';
const correctedError = 'pcieport 0000:00:1c.0: AER: PCIe Bus Error: severity=Corrected, type=Data Link Layer';

describe('a cluster that works has exit code 0', () => {
  it.each<[string, Case, readonly string[]]>([
    [
      'a DHCP server that ignores renewals',
      onRyzen({
        addresses: [eth0],
        kernelLog: every(8, 15).map((at) =>
          controller(at, 'DHCP request/renew failed', 'network.OperatorSpecController', ignoredRenewal, 'eth0'),
        ),
      }),
      [],
    ],
    [
      'one kernel warning',
      onRyzen({ kernelLog: [kernel('warning', 20, 'WARNING: CPU: 2 PID: 5273 at en_tx.c:469')] }),
      [],
    ],
    [
      'Secure Boot with eBPF',
      onRyzen({ kernelLog: storm('Lockdown: bpftool: use of bpf to read kernel RAM is restricted') }),
      [],
    ],
    [
      'one pause of etcd',
      onRyzen({ etcdLog: every(0, 8, 4).map((at) => etcd(at, 'apply request took too long', '616ms')) }),
      [],
    ],
    [
      'an etcd on a busy machine',
      onRyzen({ etcdLog: every(1, 8).map((at) => etcd(at, 'apply request took too long', '1.2s')) }),
      ['etcd-slow'],
    ],
    [
      'an etcd on a consumer SSD',
      onRyzen({ etcdLog: every(1 / 6, 60).map((at) => etcd(at, 'apply request took too long', '152.562377ms')) }),
      [],
    ],
    [
      'a name server that loses a query now and then',
      onRyzen({ kernelLog: every(5, 13).map((at) => talos(at, lostQuery)) }),
      [],
    ],
    [
      'corrected PCIe errors',
      onRyzen({ kernelLog: every(2, 30).map((at) => kernel('warning', at, correctedError)) }),
      [],
    ],
    ['a job that failed once', { warnings: ok([failedRun(45)]) }, ['application']],
    ['a route that exists already', onRyzen({ kernelLog: routeExists }), ['controller']],
    ['an unknown kernel error', onRyzen({ kernelLog: storm('frob0: queue overrun') }), ['kernel']],
    [
      'a virtual machine that was paused',
      onRyzen({ kernelLog: [kernel('emerg', 5, 'watchdog: BUG: soft lockup - CPU#1 stuck for 26s!')] }),
      ['kernel'],
    ],
    [
      'a certificate with three weeks left',
      { cluster: clusterOf(homelabNodes, { certificateNotAfter: ago(-21 * 24 * 60) }) },
      ['talosconfig'],
    ],
  ])('with %s', (_, wanted, notices) => {
    expect(report(wanted)).toMatchObject({
      head: 'doctor: nothing is wrong',
      exitCode: 0,
      json: { troubles: [], notices: notices.map((name) => ({ name, gravity: 'notice' })) },
    });
    const cluster = { ...doctorInput(wanted).cluster, clock: ago(-15) };
    expect(causesOf({ ...wanted, cluster })).toEqual([]);
  });

  it('and lists each notice on one line', () => {
    expect(report(onRyzen({ kernelLog: routeExists })).foot).toMatch(/^notice: ryzen: .*file exists\nchecked/);
  });
});

it('a job that keeps failing is listed as an application problem, with exit code 1', () => {
  expect(report({ warnings: ok([15, 10, 5].map(failedRun)) })).toMatchObject({
    head: 'doctor: 1 application problem, and none with the cluster',
    exitCode: 1,
    json: { troubles: [{ name: 'application', text: 'job default/ddns has failed 3 times' }] },
  });
});

it('only slow writes lead to advice about the disk', () => {
  const logOf = (msg: string) => onRyzen({ etcdLog: every(1, 6).map((at) => etcd(at, msg, '1.5s')) });
  expect(causesOf(logOf('slow fdatasync'))[0]?.next).toContain('faster disk');
  expect(noticesOf(logOf('apply request took too long'))[0]?.next).not.toContain('faster');
});

describe('when the kubelet is down', () => {
  const kubelet = {
    id: 'kubelet',
    state: 'Running',
    health: 'Fail',
    message: '',
    changedAt: ago(4),
  } as const;
  const cluster = withRyzen({ services: [kubelet] });

  it('a notice from the same node is quoted as evidence', () => {
    const quotes = (name: string) =>
      causesOf({ cluster, read: { [name]: { kernelLog: storm('frob0: queue overrun') } } })[0]?.evidence;
    expect(quotes('ryzen')).toEqual([{ label: 'notice', text: expect.stringContaining('frob0: queue overrun') }]);
    expect(quotes('intel')).toEqual([]);
  });

  it('a log without an error is not quoted', () => {
    const lines = [JSON.stringify({ ts: ago(1), msg: 'Starting kubelet', v: 0 })];
    const { json } = report({ cluster, read: { ryzen: { ['serviceLog kubelet' as 'serviceLog']: lines } } });
    expect(json).toMatchObject({
      troubles: [{ evidence: [{ label: 'kubelet log', text: 'has no recent error' }] }],
    });
  });
});

it('a client-side timeout is not blamed on an etcd member that Talos reports as healthy', () => {
  const error = { kind: 'timeout', message: 'no response within 5 s', hint: null } as const;
  const cluster = withRyzen({ etcdStatus: { status: 'failed', at: readAt, error } });
  expect(causesOf({ cluster })).toMatchObject([{ name: 'unknown', next: expect.stringContaining('this computer') }]);
});

it('a crash-looping API server is reported soon after boot, even if the kubelet lists no pods', () => {
  const machineStatus = { stage: 'running', ready: true, unmetConditions: [], bootMarker: iso(2) };
  const id = 'kube-system/kube-apiserver-ryzen';
  const pods = [
    { id, isInPod: false, status: 'SANDBOX_READY' },
    { id: `${id}:kube-apiserver:d1312397765b`, isInPod: true, status: 'CONTAINER_EXITED' },
  ];
  const after = (pause: string) => {
    const err = `failed to "StartContainer" for "kube-apiserver" with CrashLoopBackOff: "back-off ${pause} restarting failed container=kube-apiserver pod=kube-apiserver-ryzen_kube-system(2183e316)"`;
    const log = [JSON.stringify({ ts: ago(0.1), msg: 'Error syncing pod, skipping', err })];
    const ryzen = { staticPods: [], pods, 'serviceLog kubelet': log } as never;
    return report({ cluster: withRyzen({ machineStatus }), read: { ryzen } });
  };
  expect(['10s', '40s', '1m20s'].map((pause) => after(pause).exitCode)).toEqual([0, 1, 1]);
  expect(after('40s').json).toMatchObject({
    troubles: [{ text: 'kube-apiserver keeps crashing' }],
    starting: [],
  });
});

describe('a reboot initiated by Talos', () => {
  const boot = (minutes: number) => [
    kernel('notice', minutes, 'Linux version 6.18.9-talos'),
    talos(minutes, 'boot sequence: 9 phase(s)'),
  ];
  const lastBoot = (...end: string[]) =>
    parseBoots([...boot(80), ...end.map((text) => talos(11, text)), ...boot(10)].join('\n')).at(-1);
  const timedOut = ['task startAllServices (1/1): failed: context deadline exceeded', 'boot sequence: failed'];

  it('is detected after a failed boot or upgrade, unless a request cancelled the boot', () => {
    expect(lastBoot(...timedOut)).toMatchObject({
      cause: 'failed',
      detail: 'its boot failed, at startAllServices',
    });
    expect(
      lastBoot('upgrade request received', 'upgrade sequence: 12 phase(s)', 'upgrade sequence: failed'),
    ).toMatchObject({ cause: 'failed', detail: 'its upgrade failed' });
    expect(lastBoot('reboot via API received', ...timedOut, 'reboot sequence: 10 phase(s)')?.cause).toBe('requested');
  });

  it('is not blamed on the hardware', () => {
    const machineStatus = { stage: 'booting', ready: false, unmetConditions: [], bootMarker: iso(1) };
    const { cluster, viewState } = doctorInput({ cluster: withRyzen({ machineStatus }) });
    const stops = new Map([[addresses.ryzen, [{ ...lastBoot(...timedOut), at: ago(1) }] as never]]);
    const found = selectDiagnosis(cluster, { ...viewState, stops }).groups.find(
      ({ cause }) => cause.name === 'reboots',
    );
    expect(found?.cause.text).toBe('Talos rebooted itself: its boot failed, at startAllServices');
    expect(found?.cause.next).not.toMatch(/power|cooling|memory/);
  });

  it.each([
    ['an older Talos', { from: 'v1.13.3', to: 'v1.12.4', at: ago(10) }, 'warning'],
    ['a newer Talos', { from: 'v1.12.4', to: 'v1.13.3', at: ago(10) }, 'notice'],
    ['the Talos that it went back to yesterday', { from: 'v1.13.3', to: 'v1.12.4', at: ago(1440) }, 'notice'],
  ])('after a failed upgrade, into %s', (_, change, severity) => {
    const { cluster, viewState } = doctorInput({ cluster: withRyzen({}, { versionChange: { ...change, by: null } }) });
    const failed = lastBoot('upgrade request received', 'upgrade sequence: 12 phase(s)', 'upgrade sequence: failed');
    const stops = new Map([[addresses.ryzen, [{ ...failed, at: ago(10), version: null }] as never]]);
    const { groups, notices } = selectDiagnosis(cluster, { ...viewState, stops });
    const found = [...groups, ...notices].find(({ cause }) => cause.name === 'reboots')?.cause;
    expect(found?.severity).toBe(severity);
    expect(found?.text.startsWith('Talos fell back from v1.13.3 to v1.12.4')).toBe(severity === 'warning');
  });
});

describe('muting', () => {
  it('a finding on one node keeps it visible on others, and counts it as muted', () => {
    const exam = { timeStatus: { synced: false, syncDisabled: false } };
    const read = { ryzen: exam, intel: exam };
    const incidents = mutingFindings(causesOf({ read }));
    expect(report({ read, incidents }).json).toMatchObject({
      troubles: [{ names: ['intel'] }],
      muted: { clock: 1 },
    });
  });

  it('one kernel message does not mute a different one', () => {
    const incidents = mutingFindings(noticesOf(onRyzen({ kernelLog: storm('frob0: queue overrun') })));
    const left = (text: string) => noticesOf({ ...onRyzen({ kernelLog: storm(text) }), incidents }).length;
    expect([left('frob0: queue overrun'), left('frob0: link training')]).toEqual([0, 1]);
  });

  it('never hides a kernel oops, even as the effect of a muted cause', () => {
    const kernelLog = [kernel('err', 3, 'Memory failure: 0x1234: recovery action for dirty LRU page: Failed'), oops];
    expect(causesOf({ ...onRyzen({ kernelLog }), muted: ['kernel', 'hardware'] })).toMatchObject([
      { key: 'kernel:oops:' },
    ]);
  });
});
