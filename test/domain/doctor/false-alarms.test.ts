import { describe, expect, it } from 'vitest';
import { selectDiagnosis } from '../../../source/state/doctor/select-diagnosis.ts';
import { clusterOf, homelabNodes } from '../../helpers/cluster.ts';
import { addresses, type Case, doctorInput } from '../../helpers/doctor.ts';
import { pastChange, succeeded } from '../../helpers/history.ts';
import { failingContact, homelabNode, readAt } from '../../helpers/nodes.ts';

const minute = 60_000;
const hour = 60 * minute;

const examine = (wanted: Case) => {
  const { cluster, viewState } = doctorInput(wanted);
  return selectDiagnosis(cluster, viewState);
};

const reported = (wanted: Case): readonly string[] =>
  examine(wanted).groups.map(({ cause, nodes }) => `${nodes.join() || 'cluster'}: ${cause.text}`);

const bootedFor = (ms: number) => ({
  machineStatus: {
    stage: 'running',
    ready: true,
    unmetConditions: [],
    bootMarker: new Date(readAt - ms).toISOString(),
  },
});

it('a machine booting after a power cut gets only a notice about the unexpected stop', () => {
  const kubernetes = { name: 'm1mac', ready: false, cordoned: false };
  const m1mac = homelabNode('m1mac', { ...bootedFor(minute), kubernetes });
  const { cluster, viewState } = doctorInput({ cluster: clusterOf([...homelabNodes.slice(0, 2), m1mac]) });
  const stops = new Map([[addresses.m1mac, [{ at: readAt - minute, detail: null }] as never]]);
  const { groups, notices, starting } = selectDiagnosis(cluster, { ...viewState, stops });
  expect([groups, notices.map(({ cause }) => cause.name), starting]).toEqual([[], ['reboots'], ['m1mac']]);
});

describe('machines that have just started', () => {
  const all = (ms: number) =>
    clusterOf((['ryzen', 'intel', 'm1mac'] as const).map((name) => homelabNode(name, bootedFor(ms))));
  const oneOf = (ms: number) => clusterOf([...homelabNodes.slice(0, 2), homelabNode('m1mac', bootedFor(ms))]);

  it.each<readonly [string, (ms: number) => Case]>([
    [
      'the virtual IP, which comes with etcd',
      (ms) => ({
        cluster: all(ms),
        read: {
          ryzen: { addresses: [], sharedAddresses: [{ address: '192.168.1.100', link: 'enp1s0' }] },
          intel: { addresses: [], sharedAddresses: [] },
          m1mac: { addresses: [], sharedAddresses: [] },
        },
      }),
    ],
    [
      'the name servers',
      (ms) => ({
        cluster: oneOf(ms),
        read: { m1mac: { nameServers: [{ address: '192.168.1.1:53', isHealthy: false }] } },
      }),
    ],
    [
      'KubeSpan, which others say of it',
      (ms) => ({
        cluster: oneOf(ms),
        read: { ryzen: { kubeSpanPeers: [{ name: 'm1mac', state: 'down', handshakeAt: readAt - minute }] } },
      }),
    ],
  ])('get a grace period for %s', (_, wanted) => {
    expect(reported(wanted(minute))).toEqual([]);
    expect(reported(wanted(hour))).toHaveLength(1);
  });
});

describe('a Kubernetes warning event', () => {
  const message = 'pods "web-1" is forbidden: violates PodSecurity "baseline:latest"';
  const refused = { namespace: 'media', object: 'Job/web', reason: 'FailedCreate', message };
  const saidAgo = (ms: number): Case => ({
    warnings: {
      status: 'ok',
      value: [{ ...refused, at: readAt - 2 * hour, lastAt: readAt - ms }],
      at: readAt,
    },
  });

  it('is ignored if it has not recurred recently', () => {
    expect(reported(saidAgo(5 * minute))).toEqual(['cluster: Kubernetes keeps warning: FailedCreate']);
    expect(reported(saidAgo(50 * minute))).toEqual([]);
  });
});

describe('a file system', () => {
  const mount = (place: string, usedPercent: number) => ({
    mounts: [{ device: '/dev/sdb1', place, totalBytes: 1e11, availableBytes: 1e9, usedPercent }],
  });
  const pods = '/var/lib/kubelet/pods/5b1c/volumes/kubernetes.io~csi/pvc-1/mount';

  it('for user data may be 90 percent full, and is never blamed for a failed Talos service', () => {
    expect(reported({ read: { intel: mount(pods, 90) } })).toEqual([]);
    expect(reported({ read: { intel: mount('/var', 90) } })).toHaveLength(1);
    const failed = {
      id: 'kubelet',
      state: 'Failed',
      health: '?',
      message: 'Failed',
      changedAt: readAt,
    } as const;
    const cluster = clusterOf([homelabNodes[0], homelabNode('intel', { services: [failed] }), homelabNodes[2]]);
    expect(reported({ cluster, read: { intel: mount(pods, 99) } })).toHaveLength(2);
    expect(reported({ cluster, read: { intel: mount('/var', 99) } })).toHaveLength(1);
  });
});

describe('a machine that does not respond', () => {
  const silent = { contact: { ...failingContact(3), since: readAt - 5000 } };
  const unheard = homelabNode('m1mac', { machineStatus: { status: 'loading' } }, silent);
  const object = { name: 'm1mac', role: 'controlplane', ready: false, addresses: [addresses.m1mac] } as const;
  const since = (changedAt: number | null, changes: Case['changes'] = []) =>
    examine({
      changes,
      cluster: clusterOf([...homelabNodes.slice(0, 2), unheard], {
        kubernetesNodes: { status: 'ok', at: readAt, value: [{ ...object, changedAt }] },
      }),
    }).groups[0]?.cause;

  it('counts as down from when Kubernetes lost it, not from when talos-tui started', () => {
    expect(since(readAt - 3 * hour)?.since).toBe(readAt - 3 * hour);
    expect(since(null)?.since).toBeNull();
  });

  it('is not reported during a talos-tui reboot, even if Kubernetes lost it earlier', () => {
    const rebootedAgo = (ms: number) =>
      since(readAt - 3 * hour, [pastChange(readAt - ms, addresses.m1mac, 'reboot')])?.name;
    expect([rebootedAgo(minute), rebootedAgo(20 * minute)]).toEqual([undefined, 'not-responding']);
  });

  it('is reported as off if talos-tui shut it down', () => {
    const at = readAt - 3 * hour;
    const change = pastChange(at, addresses.m1mac, 'shutdown --wait=true', succeeded);
    const off = 'is off: it was shut down with talos-tui';
    expect(since(at + minute, [change])).toMatchObject({ text: off, since: at, severity: 'warning' });
    // It was on again in between.
    expect(since(readAt - hour, [change])?.text).toMatch(/^not responding/);
    expect(since(at + minute, [pastChange(at, addresses.m1mac, 'reboot')])?.text).toMatch(/^not resp/);
  });
});

it('a stopped static pod is ignored during a talos-tui reboot, unless that fails or overruns', () => {
  const stopped = {
    id: 'kube-system/kube-scheduler-m1mac',
    phase: 'Running',
    isReady: false,
    unmet: [],
    restarts: 0,
    images: [],
  };
  const after = (minutes: number, end?: { outcome: string }) =>
    reported({
      read: { m1mac: { staticPods: [stopped] } },
      changes: [pastChange(readAt - minutes * minute, addresses.m1mac, 'reboot', end)],
    });
  expect([after(1), after(1, { outcome: 'exit code 1' }), after(20)].map(({ length }) => length)).toEqual([0, 1, 1]);
});
