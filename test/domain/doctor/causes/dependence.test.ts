import { describe, expect, it } from 'vitest';
import { minuteMs } from '../../../../source/domain/base/duration.ts';
import type { ReadingValues } from '../../../../source/domain/base/freshness.ts';
import type { FindingName } from '../../../../source/domain/cluster/status/finding-kinds.ts';
import { hasStopped } from '../../../../source/domain/doctor/causes/bystanders.ts';
import { dependsOn } from '../../../../source/domain/doctor/causes/dependence.ts';
import { completeFinding, type DoctorFinding } from '../../../../source/domain/doctor/finding.ts';
import { findRestartLoop } from '../../../../source/domain/doctor/machine/service-loop.ts';
import type { NetworkLink } from '../../../../source/domain/tabs/network.ts';
import { selectDiagnosedNodes, selectDiagnosis } from '../../../../source/state/doctor/select-diagnosis.ts';
import { addresses, type Case, doctorInput } from '../../../helpers/doctor.ts';
import { about } from '../../../helpers/doctor-findings.ts';
import { readAt } from '../../../helpers/nodes.ts';

const ago = (minutes: number): number => readAt - minutes * minuteMs;

const finding = (name: FindingName, more: Partial<DoctorFinding> = {}): DoctorFinding =>
  completeFinding({ name, severity: 'bad', text: '', next: '', ...more }, 'a');

const quoting = (text: string) => ({ quotesError: true, evidence: [{ label: 'log', text }] }) as const;
const crash = (more: Partial<DoctorFinding> = {}) => finding('service', { ...about('service:kubelet'), ...more });
const pod = (more: Partial<DoctorFinding> = {}) => finding('application', { node: null, pods: ['shop/web'], ...more });
const pull = (text: string) => finding('image-pull', { node: null, evidence: [{ label: 'event', text }] });

const lowerKinds = [
  'network-card',
  'link',
  'route',
  'dns',
  'clock',
  'disk',
  'file-system',
  'disk-full',
  'out-of-memory',
  'memory',
  'kernel',
  'hardware',
] as const;
const listCauses = (effect: DoctorFinding, more: Partial<DoctorFinding> = {}) =>
  lowerKinds.filter((name) => dependsOn(effect, finding(name, more)));

describe('what quotes its own error', () => {
  it.each([
    ['failed to parse kubelet flag: unknown flag: --max-podz', []],
    ['dial tcp 10.5.0.1:6443: connect: no route to host', ['network-card', 'link', 'route']],
    ['lookup registry.lab.test on 127.0.0.53:53: server misbehaving', ['network-card', 'link', 'route', 'dns']],
    ['x509: certificate has expired or is not yet valid', ['clock']],
    ['mkdir /var/lib/kubelet/pods: read-only file system', ['disk', 'file-system']],
    ['write /var/lib/kubelet/x: no space left on device', ['disk-full']],
    ['fork/exec: cannot allocate memory', ['out-of-memory', 'memory']],
  ])('depends only on the faults that give "%s"', (error, causes) => {
    expect(listCauses(crash({ ...quoting(error), since: ago(1) }), { since: ago(2) })).toEqual(causes);
  });

  it('includes a service that waits for a device', () => {
    expect(
      listCauses(finding('extension', { severity: 'warning', text: 'Waiting for file "/dev/kfd" to exist' })),
    ).toEqual([]);
  });

  it('includes a failing controller', () => {
    expect(listCauses(finding('controller', { severity: 'warning' }))).toEqual([]);
  });

  it('includes a failing job of the cluster, which a setting may still explain', () => {
    const job = finding('api-access', { ...about('job:tokens') });
    expect([dependsOn(job, finding('setting')), dependsOn(job, finding('service'))]).toEqual([true, false]);
  });
});

describe('without an error of its own', () => {
  const fromMachine = ['disk', 'file-system', 'disk-full', 'out-of-memory', 'memory', 'kernel', 'hardware'];

  it('what waits depends on everything below it, except names', () => {
    expect(listCauses(finding('kubernetes'))).toEqual(lowerKinds.filter((name) => name !== 'dns'));
  });

  it('the clock depends on names', () => {
    expect(listCauses(finding('clock', { key: 'clock:sync' }))).toContain('dns');
  });

  it('a crash depends on the machine, and on the network only if both began together', () => {
    expect(listCauses(crash())).toEqual(fromMachine);
    expect(listCauses(crash({ since: ago(1) }), { since: ago(2) })).toContain('route');
  });

  it.each([
    [ago(10), ago(12), true],
    [ago(10), ago(6), true],
    [ago(10), ago(4), false],
    [ago(10), ago(71), false],
    [ago(10), null, false],
    [null, ago(12), false],
  ])('a pod that fails since %s depends on a route that is lost since %s: %s', (since, lostAt, wanted) => {
    expect(dependsOn(pod({ since }), finding('route', { since: lostAt, mayBeOlder: true }))).toBe(wanted);
  });
});

it.each([
  ['Back-off pulling image "web:2"', ['dns', 'disk-full']],
  ['ghcr.io/shop/mailer:2.4: NotFound', []],
  ['dial tcp: lookup registry.lab.test on 127.0.0.53:53: server misbehaving', ['dns']],
  ['failed to extract layer: no space left on device', ['disk-full']],
])('a pull that fails with "%s" depends on %j', (error, causes) => {
  expect(listCauses(pull(error)).filter((name) => name === 'dns' || name === 'disk-full')).toEqual(causes);
});

it.each([
  ['once, 9 minutes ago', [9], false],
  ['once, 11 minutes ago', [11], true],
  ['every minute until 11 minutes ago', [14, 13, 12, 11], true],
  ['every 8 minutes until 15 minutes ago', [31, 23, 15], false],
  ['every 8 minutes until 17 minutes ago', [33, 25, 17], true],
  ['twice, far apart', [100, 11], true],
  ['every 8 minutes, with several lines each', [31, 31, 31, 23, 23, 23, 15, 15, 15], false],
  ['never', [], false],
])('what has happened %s is judged by its own rhythm', (_, minutes, wanted) => {
  expect(hasStopped(minutes.map(ago), readAt)).toBe(wanted);
});

function diagnose(wanted: Case) {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState);
}

describe('a hanging network card', () => {
  const link = (name: string, index: number, more: Partial<NetworkLink> = {}) =>
    ({
      name,
      index,
      type: 'ether',
      kind: '',
      operationalState: 'up',
      hasCarrier: true,
      masterIndex: null,
      ...more,
    }) as NetworkLink;
  const bond = link('bond0', 3, { kind: 'bond' });

  function examine(minutesAgo: number, main: string, links: readonly NetworkLink[], more: object = {}) {
    const kernelLog = [
      `kern: crit: [${new Date(ago(minutesAgo)).toISOString()}]: e1000e eno1: Detected Hardware Unit Hang`,
    ];
    const own = [{ address: `${addresses.ryzen}/24`, link: main, scope: 'global', family: 'inet4', flags: [] }];
    const nameServers = [{ address: '192.0.2.53:53', isHealthy: false }];
    return diagnose({
      read: { ryzen: { kernelLog, links, addresses: own, nameServers, ...more } as unknown as Partial<ReadingValues> },
    });
  }
  const isCause = (...args: Parameters<typeof examine>) =>
    !examine(...args).groups.some(({ cause }) => cause.name === 'dns');

  it.each([
    ['it has the node’s address', 'eno1', [link('eno1', 2)], true],
    ['another has', 'eno2', [link('eno1', 2), link('eno2', 4)], false],
    ['it is part of the bond', 'bond0', [link('eno1', 2, { masterIndex: 3 }), bond], true],
    ['it is part of another bond', 'eno2', [link('eno1', 2, { masterIndex: 3 }), bond, link('eno2', 4)], false],
    ['its VLAN has the address', 'eno1.20', [link('eno1', 2), link('eno1.20', 5, { kind: 'vlan' })], true],
    [
      'the VLAN of another has',
      'eno2.20',
      [link('eno1', 2), link('eno2', 4), link('eno2.20', 5, { kind: 'vlan' })],
      false,
    ],
    ['the VLAN’s parent is unknown', 'enxab12.20', [link('eno1', 2), link('enxab12.20', 5, { kind: 'vlan' })], true],
    ['it has been renamed', 'eno2', [link('eno2', 4)], true],
  ])('is weighed as the cause of silent name servers when %s', (_, main, links, wanted) => {
    expect(isCause(1, main, links)).toBe(wanted);
  });

  it('explains them if it has the default route', () => {
    const routes = [{ destination: null, table: 'main', family: 'inet4', link: 'eno1', metric: 1 }];
    expect(isCause(1, 'eno2', [link('eno1', 2), link('eno2', 4)], { routes })).toBe(true);
  });

  const twoCards = [link('eno1', 2), link('eno2', 4)];
  const route = (name: string, destination: string | null, metric = 1024, family = 'inet4') => ({
    destination,
    table: 'main',
    family,
    link: name,
    metric,
  });

  it.each([
    ['the route to the server', [route('eno1', '192.0.2.0/24')], true],
    ['a route to another network', [route('eno1', '192.0.3.0/24')], false],
    ['a default route that loses to the other card’s', [route('eno1', null, 2048)], false],
    ['only the default route of IPv6', [route('eno1', null, 1, 'inet6')], false],
  ])('is weighed as their cause when it is a second card with %s', (_, own, wanted) => {
    expect(isCause(1, 'eno2', twoCards, { routes: [route('eno2', null), ...own] })).toBe(wanted);
  });

  it.each([
    ['another has the default route', [route('eno2', null)], false],
    ['the node is left without a default route', [], true],
  ])('is weighed as their cause when it is missing and %s', (_, routes, wanted) => {
    const wantedLinks = [{ name: 'eno1', isPhysical: true, layer: 'configuration' }];
    expect(isCause(1, 'eno2', [link('eno2', 4)], { kernelLog: [], wantedLinks, routes })).toBe(wanted);
  });

  it.each([
    ['192.0.2.7/24', true],
    ['10.6.0.22/24', false],
  ])('is weighed as their cause when it has no signal and the address %s', (address, wanted) => {
    const links = [link('eno1', 2, { operationalState: 'down', hasCarrier: false }), link('eno2', 4)];
    const own = [
      { address: `${addresses.ryzen}/24`, link: 'eno2', scope: 'global', flags: [] },
      { address, link: 'eno1', scope: 'global', flags: [] },
    ];
    expect(isCause(1, 'eno2', links, { kernelLog: [], addresses: own })).toBe(wanted);
  });

  it('is a notice once it is over, and is quoted only if it carries the traffic', () => {
    const main = examine(15, 'eno1', [link('eno1', 2)]);
    const spare = examine(15, 'eno2', [link('eno1', 2), link('eno2', 4)]);
    expect(main.notices.map(({ cause }) => cause.name)).toContain('network-card');
    expect(main.groups.map(({ cause }) => cause.name)).toEqual(['dns']);
    const isQuoted = ({ groups }: typeof main) => JSON.stringify(groups[0]?.cause.evidence).includes('eno1');
    expect([isQuoted(main), isQuoted(spare)]).toEqual([true, false]);
  });
});

describe('a spare card', () => {
  const spare = finding('network-card', {
    topic: { kind: 'link', name: 'eno2', spareSubnets: ['10.6.0.22/24', 'fd00:6::/64'] },
  });

  it.each(['clock', 'image-pull', 'etcd-peers', 'service'] as const)(
    'explains %s only by an address behind it',
    (name) => {
      const hosts = ['10.6.0.1', '[fd00:6::1]', '10.5.0.1', '[fd00:5::1]', 'example.com'];
      const explained = hosts.filter((host) =>
        dependsOn(finding(name, quoting(`dial tcp ${host}:443: timeout`)), spare),
      );
      expect(explained).toEqual(['10.6.0.1', '[fd00:6::1]']);
    },
  );

  it.each(['virtual-ip', 'bond'] as const)('explains %s only if that is set up on it', (name) => {
    expect(
      ['eno2', 'eno3'].map((link) => dependsOn(finding(name, { topic: { kind: 'link', name: link } }), spare)),
    ).toEqual([true, false]);
  });
});

it('a full partition of etcd explains etcd, but not the kubelet', () => {
  const full = finding('disk-full', { ...about('full:/var/lib/etcd') });
  expect([dependsOn(crash({ ...about('service:etcd') }), full), dependsOn(crash(), full)]).toEqual([true, false]);
});

it('gives no start time to silent name servers', () => {
  const [group] = diagnose({
    read: { ryzen: { nameServers: [{ address: '192.0.2.53:53', isHealthy: false }] } },
  }).groups;
  expect(group?.cause.name).toBe('dns');
  expect(group?.cause.since ?? null).toBeNull();
});

describe('a restart loop', () => {
  const message = 'Error running Containerd(kubelet), going to restart forever: task "kubelet" failed: exit code 1';
  const exits = (...minutes: number[]) => minutes.map((one) => ({ state: 'Waiting', message, at: ago(one) }));

  function getStart(events: readonly object[]) {
    const read = { 'serviceHistory kubelet': { events } } as Partial<ReadingValues>;
    const { cluster, viewState } = doctorInput({ read: { ryzen: read } });
    const machine = selectDiagnosedNodes(cluster, viewState).find(({ node }) => node.address === addresses.ryzen);
    const service = { id: 'kubelet', state: 'Waiting', health: 'Fail', message, changedAt: readAt } as const;
    return machine && findRestartLoop(service, machine)?.since;
  }

  it('begins anew after a long pause', () => {
    expect(getStart(exits(0, 0.1, 0.2, 0.3, 0.4, 12, 12.1, 12.2))).toBe(ago(0.4));
  });

  it.each([
    ['goes on through missing events', 0.5, 12],
    ['begins anew if the service has run in between', 11.9, 0.4],
  ])('%s', (_, startedAgo, since) => {
    const start = { state: 'Running', message: 'Started task kubelet (PID 7)', at: ago(startedAgo) };
    expect(getStart([...exits(0, 0.1, 0.2, 0.3, 0.4), start, ...exits(12)])).toBe(ago(since));
  });

  it('begins anew after a start on request', () => {
    const start = { state: 'Starting', message: 'Starting service', at: ago(0.25) };
    expect(getStart([...exits(0, 0.1, 0.2), start, ...exits(0.3, 0.4)])).toBe(ago(0.2));
  });

  it('goes on through gaps like its own', () => {
    expect(getStart(exits(0, 4, 8, 20))).toBe(ago(20));
  });
});

describe('if no cause is found', () => {
  const pod = {
    id: 'shop/web-1',
    node: 'intel',
    isReady: false,
    restarts: 6,
    waiting: 'CrashLoopBackOff',
    lastExit: { code: 1, container: '' },
  };
  const warning = { namespace: 'shop', object: 'Pod/web-1', reason: 'CrashLoopBackOff', message: '', at: ago(12), pod };
  const getRuledOut = (intel: Partial<ReadingValues>) => {
    const { groups } = diagnose({
      read: { intel },
      warnings: { status: 'ok', value: [warning], at: readAt } as NonNullable<Case['warnings']>,
    });
    return groups.find(({ cause }) => cause.name === 'application')?.ruledOut;
  };

  it('the doctor says which parts are fine, and which it has not read', () => {
    const ruledOut = getRuledOut({});
    expect(ruledOut?.fine.join()).toMatch(/disks, services and kernel log/);
    expect(ruledOut?.notChecked.join()).toMatch(/own log.*network/);
  });

  it('a part with a problem is not called fine', () => {
    const mounts = [
      {
        device: '/dev/sdb1',
        place: '/var/mnt/media',
        totalBytes: 1e11,
        usedBytes: 1e11,
        availableBytes: 0,
        usedPercent: 100,
      },
    ];
    expect(JSON.stringify(getRuledOut({ mounts } as Partial<ReadingValues>))).toContain(
      '"the services and kernel log of intel"',
    );
  });
});
